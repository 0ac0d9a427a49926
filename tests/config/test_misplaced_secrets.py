"""A secret that was given to the wrong variable is in no error, and an address with a password is not repeated."""

import os

import pytest

from bot.config.settings import read_settings
from bot.config.variables import VARIABLES
from bot.crews.settings import ModelSettings
from bot.errors import Misconfigured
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
        "PRIVATE_KEY",
        "WEBHOOK_SECRET",
    )
]
"""The others take any text."""
SHORT = "s3cret"
"""Too short to be told from a word."""


def shown(secret: str, text: str) -> bool:
    """Whether a line of ``secret`` stands there, or the beginning of one."""
    lines = secret.replace("\\n", "\n").splitlines()
    return any(line[:12] in text for line in lines if not line.startswith("-----"))


@pytest.mark.parametrize("name", CHECKED)
@pytest.mark.parametrize("secret", MISPLACED)
def test_no_error_shows_a_secret_that_belongs_elsewhere(name: str, secret: str) -> None:
    rest = {key: value for key, value in SOUND.items() if key != "ECOS_PRIVATE_KEY"}
    with pytest.raises(Misconfigured) as refused:
        read_settings(rest | {"ECOS_PRIVATE_KEY_PATH": os.devnull, name: MISPLACED[secret]})

    assert name in str(refused.value)
    assert not shown(MISPLACED[secret], str(refused.value))


@pytest.mark.parametrize("name", ["ECOS_PRIVATE_KEY_PATH", "ECOS_LLM_KEY_FILE"])
@pytest.mark.parametrize("secret", [*MISPLACED.values(), SHORT, f"/{SHORT}"])
def test_a_key_in_the_place_of_its_path_is_told_and_not_shown(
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
        assert not shown(secret, told.out + told.err)


@pytest.mark.parametrize(
    "login",
    ["user:s3cret", "s3cret", "user:s3cret/s3cret", "user:1/s3cret", ":s3cret", "a:s3cret#"],
)
def test_a_password_in_githubs_address_is_refused_and_not_shown(login: str) -> None:
    with pytest.raises(Misconfigured) as refused:
        read_settings(SOUND | {"ECOS_GITHUB_API_URL": f"https://{login}@github.example/api/v3"})

    assert str(refused.value) == (
        "ECOS_GITHUB_API_URL has a user name or a password in it, and ecos signs in as the App alone: "
        "give an address such as https://api.github.com"
    )


def test_a_password_in_a_models_address_is_kept_and_not_shown(ecos: Ecos) -> None:
    address = "http://user:s3cret@127.0.0.1:9/v1"
    given = {"ECOS_LLM": "openai/own", "ECOS_LLM_BASE_URL": address}

    read = read_settings(SOUND | given)
    looked = ecos("doctor", **given, ECOS_CREW_PYTHON="/nowhere/python")

    assert read.crews is not None
    assert read.crews.model.base_url == address
    assert "s3cret" not in repr(read)
    assert "openai/own at http://127.0.0.1:9/v1 is asked " in looked.out
    assert "s3cret" not in looked.out


def test_a_models_address_that_is_none_is_not_shown_with_its_password() -> None:
    with pytest.raises(Misconfigured, match=r"ECOS_LLM_BASE_URL is \(not shown") as refused:
        read_settings(SOUND | {"ECOS_LLM_BASE_URL": "http://user:s3cret@[x"})

    assert "s3cret" not in str(refused.value)


def test_a_word_that_servers_take_for_a_key_is_no_secret() -> None:
    assert ModelSettings(key="ollama").redact_secrets("as ollama says") == "as ollama says"
    assert ModelSettings(key="s3cret").redact_secrets("as s3cret says") == "as (removed) says"


def test_the_password_of_a_proxy_is_not_told_either() -> None:
    told = ModelSettings().redact_secrets("ProxyError: http://user:s3cret@proxy:3128 refuses")

    assert told == "ProxyError: http://(removed)@proxy:3128 refuses"
