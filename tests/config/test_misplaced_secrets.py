"""Tests that errors never show a secret that was put in the wrong variable, or the password in a URL."""

import os

import pytest

from bot.basics.errors import Misconfigured
from bot.config.settings import read_settings
from bot.config.variables import VARIABLES
from bot.crews.settings import ModelSettings
from tests.cli.conftest import Ecos
from tests.cli.conftest import ecos as ecos
from tests.cli.conftest import folder as folder
from tests.cli.conftest import life as life
from tests.lab.sandbox.client import private_key

SOUND = {"ECOS_APP_ID": "7", "ECOS_PRIVATE_KEY": "a key", "ECOS_WEBHOOK_SECRET": "a secret"}
MISPLACED = {
    "the App's key": private_key(),
    "the App's key on one line": private_key().replace("\n", "\\n"),
    "a model's key": "sk-proj-s3cret",
    "a model's key of real length": "sk-proj-s3cret" + "x7Q" * 12,
    "a webhook secret": "5f3a9c0e7b1d4f6a8c2e0b9d7f5a3c1e",
}
CHECKED = [
    row.name
    for row in VARIABLES
    if row.name.removeprefix("ECOS_")
    not in (
        "AGENT",
        "DATA_DIR",
        "HOST",
        "DASHBOARD_HOST",
        "DASHBOARD_OPERATORS",
        "CLIENT_SECRET",
        "MCP_HOSTS",
        "CREW_PYTHON",
        "LLM_RECORD",
        "NOTIFY_URL",  # Apprise checks it: see tests/cli/notify/test_address.py.
        "PRIVATE_KEY",
        "WEBHOOK_SECRET",
    )
]
"""The variables whose values are validated. The others accept any text."""
SHORT = "s3cret"
"""A secret that is too short to be distinguished from an ordinary word."""


def is_leaked(secret: str, text: str) -> bool:
    """Return whether ``text`` contains a line of ``secret``, or the beginning of such a line."""
    lines = secret.replace("\\n", "\n").splitlines()
    return any(line[:12] in text for line in lines if not line.startswith("-----"))


@pytest.mark.parametrize("name", CHECKED)
@pytest.mark.parametrize("secret", MISPLACED)
def test_error_does_not_leak_a_secret_put_in_the_wrong_variable(name: str, secret: str) -> None:
    rest = {key: value for key, value in SOUND.items() if key != "ECOS_PRIVATE_KEY"}
    with pytest.raises(Misconfigured) as refused:
        read_settings(rest | {"ECOS_PRIVATE_KEY_PATH": os.devnull, name: MISPLACED[secret]})

    assert name in str(refused.value)
    assert not is_leaked(MISPLACED[secret], str(refused.value))


@pytest.mark.slow
@pytest.mark.parametrize("name", ["ECOS_PRIVATE_KEY_PATH", "ECOS_LLM_KEY_FILE"])
@pytest.mark.parametrize("secret", [*MISPLACED.values(), SHORT, f"/{SHORT}"])
def test_key_given_instead_of_its_file_path_is_reported_without_leaking_the_key(
    ecos: Ecos, name: str, secret: str
) -> None:
    rest = {key: value for key, value in SOUND.items() if key != "ECOS_PRIVATE_KEY"}
    key = {} if name == "ECOS_PRIVATE_KEY_PATH" else {"ECOS_PRIVATE_KEY": private_key()}
    served = ecos("serve", **rest, **key, **{name: secret})
    looked = ecos("doctor", **rest, **key, **{name: secret})

    assert served.code == 2
    assert served.err.startswith(f"{name} names no file: give the path of the ")
    assert f"wrong  {name}: names no file: give the path of the " in looked.out
    for told in (served, looked):
        assert not is_leaked(secret, told.out + told.err)


@pytest.mark.parametrize(
    "login", ["user:s3cret", "s3cret", "user:s3cret/s3cret", "user:1/s3cret", ":s3cret", "a:s3cret#"]
)
def test_password_in_github_api_url_is_rejected_and_not_shown(login: str) -> None:
    with pytest.raises(Misconfigured) as refused:
        read_settings(SOUND | {"ECOS_GITHUB_API_URL": f"https://{login}@github.example/api/v3"})

    assert str(refused.value) == (
        "ECOS_GITHUB_API_URL has a user name or a password in it, and ecos signs in as the App alone: "
        "give an address such as https://api.github.com"
    )


def test_password_in_llm_base_url_is_accepted_and_not_shown(ecos: Ecos) -> None:
    address = "http://user:s3cret@127.0.0.1:9/v1"
    given = {"ECOS_LLM": "openai/own", "ECOS_LLM_BASE_URL": address}

    read = read_settings(SOUND | given)
    looked = ecos("doctor", **given, ECOS_CREW_PYTHON="/nowhere/python")

    assert read.crews is not None
    assert read.crews.model.base_url == address
    assert "s3cret" not in repr(read)
    assert "openai/own at http://127.0.0.1:9/v1 is asked " in looked.out
    assert "s3cret" not in looked.out


def test_malformed_llm_base_url_error_does_not_leak_the_password() -> None:
    with pytest.raises(Misconfigured, match=r"ECOS_LLM_BASE_URL is \(not shown") as refused:
        read_settings(SOUND | {"ECOS_LLM_BASE_URL": "http://user:s3cret@[x"})

    assert "s3cret" not in str(refused.value)


def test_placeholder_api_key_is_not_redacted_but_a_real_key_is() -> None:
    assert ModelSettings(key="ollama").redact_secrets("as ollama says") == "as ollama says"
    assert ModelSettings(key="s3cret").redact_secrets("as s3cret says") == "as (removed) says"


def test_proxy_password_is_redacted_from_error_messages() -> None:
    told = ModelSettings().redact_secrets("ProxyError: http://user:s3cret@proxy:3128 refuses")

    assert told == "ProxyError: http://(removed)@proxy:3128 refuses"
