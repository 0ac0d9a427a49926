"""Tests variables as ``docker --env-file`` and systemd pass them, and that all invalid settings are reported
together.
"""

from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.cli.checkup.machine import check_settings
from bot.cli.main import main
from bot.config.normalization import normalize_environment, parse_webhook_secrets
from bot.config.settings import find_misspelt_variables, read_settings
from tests.webhooks.deliveries import build_comment_created_body

SOUND = {"ECOS_APP_ID": "7", "ECOS_PRIVATE_KEY": "a key", "ECOS_WEBHOOK_SECRET": "a secret"}


@pytest.mark.parametrize("around", ["{}", '"{}"', "'{}'", " {} ", "{}\r", "{}\n", "“{}”"])
def test_quotes_and_whitespace_around_environment_values_are_stripped(tmp_path: Path, around: str) -> None:
    policy = tmp_path / "ecosystem.yml"
    policy.write_text("owners: [octo]")
    plain = SOUND | {
        "ECOS_PORT": "8001",
        "ECOS_ECOSYSTEM": str(policy),
        "ECOS_DATA_DIR": str(tmp_path / "data"),
        "ECOS_LLM_DAY_BUDGET": "calls=1 tokens=1 seconds=1",
        "OPENAI_API_KEY": "sk-s3cret",
        "ECOS_LLM": "openai/some-model",
    }

    read = read_settings(normalize_environment({name: around.format(value) for name, value in plain.items()}))

    wanted = read_settings(plain)
    assert set(wanted.webhook_secrets) <= set(read.webhook_secrets)
    assert (read.port, read.policy, read.data_dir) == (8001, wanted.policy, wanted.data_dir)
    assert (read.private_key, read.crews) == (wanted.private_key, wanted.crews)


def test_quoted_webhook_secret_is_accepted_with_and_without_its_quotes() -> None:
    read = parse_webhook_secrets({"ECOS_WEBHOOK_SECRET": '"old",new'})

    assert {"old", '"old"', "new"} <= set(read)
    assert parse_webhook_secrets({"ECOS_WEBHOOK_SECRET": "old, new"}) == ("old", "new")


def test_tilde_in_path_setting_expands_to_home_unless_the_literal_folder_exists(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("HOME", str(tmp_path / "me"))
    monkeypatch.chdir(tmp_path)
    given = {"ECOS_DATA_DIR": "~/ecos", "ECOS_ECOSYSTEM": '""', "PATH": "~"}

    assert normalize_environment(given) == {
        "ECOS_DATA_DIR": str(tmp_path / "me/ecos"),
        "ECOS_ECOSYSTEM": "",
        "PATH": "~",
    }

    (tmp_path / "~" / "ecos").mkdir(parents=True)
    assert normalize_environment(given)["ECOS_DATA_DIR"] == "~/ecos", "an earlier ecos has its ledger there"


@pytest.mark.parametrize("command", ["serve", "receive"])
def test_all_invalid_settings_are_reported_together(
    tmp_path: Path, command: str, capsys: pytest.CaptureFixture[str]
) -> None:
    payload = tmp_path / "payload.json"
    payload.write_bytes(build_comment_created_body())
    words = {"receive": ["--event", "issue_comment", "--payload", str(payload), "--dry-run"]}
    given = {
        "ECOS_PRIVATE_KEY": "hunter2",
        "ECOS_GITHUB_API_URL": "github",
        "ECOS_HOST": "999.1.1.1",
        "ECOS_PORT": "http",
        "ECOS_ECOSYSTEM": "/nowhere.yml",
        "ECOS_LLM": "gpt",
        "ECOS_LLM_PRICE": "cheap",
        "ECOS_CREW_DEADLINE": "0",
        "ECOS_DATA_DIR": str(tmp_path / "data"),
    }

    assert main([command, *words.get(command, ())], given) == 2

    told = capsys.readouterr().err.splitlines()
    assert [line.split()[0].rstrip(":") for line in told] == [
        *("ECOS_APP_ID", "ECOS_GITHUB_API_URL", "ECOS_ECOSYSTEM", "ECOS_PRIVATE_KEY"),
        *("ECOS_WEBHOOK_SECRET", "ECOS_HOST", "ECOS_PORT"),
        *("ECOS_LLM", "ECOS_LLM_PRICE", "ECOS_CREW_DEADLINE"),
    ]
    assert all(": give " in line or ": name " in line or ": write " in line for line in told)
    assert "hunter2" not in "".join(told)


def test_uncreatable_data_folder_is_reported_with_the_other_invalid_settings(
    capsys: pytest.CaptureFixture[str],
) -> None:
    given = {"ECOS_DATA_DIR": "/dev/null/x", "ECOS_HOST": "999.1.1.1", "ECOS_WEBHOOK_SECRETS": "x"}

    assert main(["serve"], SOUND | given | {"ECOS_WEBHOOK_SECRET": ""}) == 2
    told = capsys.readouterr().err.splitlines()
    assert [line.split()[0].rstrip(":") for line in told] == [
        *("ECOS_PRIVATE_KEY", "ECOS_WEBHOOK_SECRET", "ECOS_HOST", "ECOS_DATA_DIR"),
        "ECOS_WEBHOOK_SECRETS",
    ]
    assert told[-1].endswith("do you mean ECOS_WEBHOOK_SECRET?")


@pytest.mark.parametrize("host", ["0", "127.1", "::1", "::", "localhost", "ecos_1.example"])
def test_listen_host_accepts_short_ipv4_ipv6_and_host_names(host: str) -> None:
    assert read_settings(SOUND | {"ECOS_HOST": host}).host == host


@pytest.mark.parametrize(
    ("name", "meant"),
    [
        ("ECOS_ECOSYTEM", "ECOS_ECOSYSTEM"),
        ("ECOS_PRIVATE_KEY_FILE", "ECOS_PRIVATE_KEY or ECOS_PRIVATE_KEY_PATH"),
        ("ECOS_DATA_DIRECTORY", "ECOS_DATA_DIR"),
    ],
)
def test_misspelt_environment_variable_gets_a_warning_with_a_suggestion(name: str, meant: str) -> None:
    advice = f"is no setting, so it is not read: do you mean {meant}?"

    assert list(find_misspelt_variables({name: "x", "ECOS_LONG": "1", "PATH": "x"})) == [(name, advice)]
    assert f"warn   {name}: {advice}" in [str(finding) for finding in check_settings({name: "x"}, running=False)]
    assert list(find_misspelt_variables({name: "x"} | dict.fromkeys(meant.split(" or "), "y"))) == []


def test_single_invalid_setting_gives_a_single_line_error() -> None:
    with pytest.raises(Misconfigured, match=r"\AECOS_APP_ID is not set: give the number [`;,\w ]+\Z"):
        read_settings(SOUND | {"ECOS_APP_ID": " "})
