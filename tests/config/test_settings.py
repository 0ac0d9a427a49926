"""Tests that each invalid environment variable gives one sentence that names the variable and the expected value."""

from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.config.settings import read_settings
from bot.text.relations import build_grammar_settings
from tests.text.statements import find_links

SOUND = {"ECOS_APP_ID": "7", "ECOS_PRIVATE_KEY": "a key", "ECOS_WEBHOOK_SECRET": "a secret"}
ENDLESS = "9" * 5_000
"""More digits than Python reads as a number."""


def test_unset_port_host_api_url_and_data_dir_get_their_defaults() -> None:
    read = read_settings(SOUND)

    assert (read.app_id, read.port, read.host) == (7, 8000, "127.0.0.1")
    assert (read.github_api_url, read.data_dir) == ("https://api.github.com", Path(".ecos"))


@pytest.mark.parametrize("port", ["0", "65535", "0008000"])
def test_port_number_in_range_is_accepted(port: str) -> None:
    assert read_settings(SOUND | {"ECOS_PORT": port}).port == int(port)


@pytest.mark.parametrize(
    ("name", "given", "told"),
    [
        ("ECOS_APP_ID", ENDLESS, "give a whole number from 1 to 9007199254740991"),
        ("ECOS_APP_ID", "0", "give a whole number from 1 to"),
        ("ECOS_APP_ID", "٣", "give a whole number"),
        ("ECOS_PORT", "65536", "is '65536': give a whole number from 0 to 65535"),
        ("ECOS_PORT", "-1", "give a whole number"),
        ("ECOS_CREW_DEADLINE", ENDLESS, "give a whole number from 1 to 86400"),
        ("ECOS_CREW_DEADLINE", "0", "is '0': give a whole number from 1 to 86400"),
        ("ECOS_LLM_PRICE", ENDLESS, "is not an amount in dollars: write it as 2.50"),
        ("ECOS_LLM_PRICE", f"1/{ENDLESS}", "is not an amount in dollars: write it as 2.50"),
        ("ECOS_LLM_RUN_BUDGET", f"calls={ENDLESS} tokens=1 seconds=1", "calls is '9"),
        ("ECOS_LLM_DAY_BUDGET", "calls=1 calls=2 tokens=1 seconds=1", "each once"),
        ("ECOS_GITHUB_API_URL", "http://[x", "give an address such as https://api.github.com"),
        ("ECOS_GITHUB_API_URL", "http://x:99999999", "give an address such as"),
        ("ECOS_GITHUB_API_URL", "http://x:0", "give an address such as"),
        ("ECOS_GITHUB_API_URL", "http://x y", "give an address such as"),
        ("ECOS_GITHUB_API_URL", "api.github.com", "give an address such as"),
        ("ECOS_LLM_BASE_URL", "nonsense", "give an address such as http://127.0.0.1:8080/v1"),
        ("ECOS_LLM_REPLAY", "/nope", "there is no folder /nope: name one that"),
        ("ECOS_LLM_REPLAY", "k" * 5_000, "there is no folder"),
        ("ECOS_LLM_RECORD", "/proc/x", "name a folder that the bot may make and fill"),
    ],
)
def test_invalid_setting_error_names_the_variable_and_the_expected_value(name: str, given: str, told: str) -> None:
    with pytest.raises(Misconfigured) as refused:
        read_settings(SOUND | {name: given})

    assert str(refused.value).startswith(name)
    assert told in str(refused.value)
    assert len(str(refused.value)) < 300, "what was given is not repeated whole"


def test_reading_settings_does_not_create_the_llm_record_folder(tmp_path: Path) -> None:
    read = read_settings(SOUND | {"ECOS_LLM_RECORD": str(tmp_path / "deep" / "down")})

    assert read.crews is not None
    assert read.crews.model.record == str(tmp_path / "deep" / "down")
    assert list(tmp_path.iterdir()) == []


def test_llm_replay_variable_sets_the_replay_folder(tmp_path: Path) -> None:
    read = read_settings(SOUND | {"ECOS_LLM_REPLAY": str(tmp_path)})

    assert read.crews is not None
    assert read.crews.model.replay == str(tmp_path)


@pytest.mark.parametrize(
    ("api", "pages"),
    [
        ("https://api.github.com", "https://redirect.github.com"),
        ("https://API.GitHub.com:443/", "https://redirect.github.com"),
        ("https://api.acme.ghe.com", "https://acme.ghe.com"),
        ("HTTPS://api.ACME.ghe.com:443/", "https://acme.ghe.com"),
        ("https://git.example/api/v3", "https://git.example"),
        ("https://Git.Example:443/API/v3/", "https://git.example"),
        ("https://api.example/api/v3", "https://api.example"),
        ("https://git.example:8443/api/v3", "https://git.example:8443"),
        ("http://git.example:80/api/v3", "http://git.example"),
        ("http://127.0.0.1:4000", "http://127.0.0.1:4000"),
        ("http://[::1]:4000", "http://[::1]:4000"),
    ],
)
def test_github_web_url_is_derived_from_any_spelling_of_the_api_url(api: str, pages: str) -> None:
    read = read_settings(SOUND | {"ECOS_GITHUB_API_URL": api})
    shown = pages.replace("redirect.", "")

    assert read.item_link_base_url == pages
    (claim,) = find_links(f"{shown}/o/r/issues/3", build_grammar_settings(hosts=(read.github_host,)))
    assert (claim.mention.owner, claim.mention.repo, claim.mention.number) == ("o", "r", 3)
