"""Log lines are machine-readable and never contain a secret."""

import json
import logging
import re
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, cast

import pytest
import structlog

from bot.cli.main import main
from bot.cli.output.logs import configure_logs, configure_logs_for_person
from bot.cli.output.redaction import SecretRedactor, list_secret_settings
from bot.crews.settings import SECRET_PLACEHOLDER
from bot.github.port import GitHub
from bot.log.history import HistoryReader
from bot.log.port import Log
from bot.orchestrator.runtime.ports import Ports
from tests.cli.living import build_bot_environment
from tests.lab.sandbox.client import START, app_jwt, private_key

GUID = "72d3162e-cc78-11e3-81ab-4c9367dc0958"
SECRETS = {
    "key": private_key(),
    "key on one line": private_key().replace("\n", "\\n"),
    "half a key": private_key()[:200],
    "jwt": app_jwt(START),
    "installation token": "ghs_16C7e42F292c6912E7710c838347Ae178B4a",
    "personal token": "github_pat_11ABCDEFG0_xyz",
    "bearer": "Bearer abc.def-ghi",
    "webhook secret": "first secret",
    "webhook secret being changed": "second secret",
    "key of a model": "k-e-y of a provider",
    "key of a model in its file": "k-e-y in a file",
    "key in the place of its path": "k-e-y for a path",
    "password of a model's address": "pass/word",
    "login of any address": "://me:s3cret@elsewhere",
    "key of a provider by its looks": "sk-proj-abcdefgh",
}


Lines = Callable[[], list[dict[str, Any]]]


@pytest.fixture
def logged(capsys: pytest.CaptureFixture[str], tmp_path: Path) -> Iterator[Callable[[], Lines]]:
    """Set the logs up, and get a function that reads what was logged since."""

    def begin() -> Lines:
        (tmp_path / "key").write_text(SECRETS["key of a model in its file"])
        environment = {
            "ECOS_WEBHOOK_SECRET": "first secret, second secret",
            "ECOS_PRIVATE_KEY_PATH": SECRETS["key in the place of its path"],
            "ECOS_LLM_KEY_FILE": str(tmp_path / "key"),
            "ECOS_LLM_BASE_URL": "http://me:pass%2Fword@127.0.0.1/v1",
            "OPENAI_API_KEY": SECRETS["key of a model"],
        }
        configure_logs(SecretRedactor(list_secret_settings(environment)))
        return lambda: [json.loads(line) for line in capsys.readouterr().err.splitlines()]

    yield begin
    structlog.reset_defaults()
    logging.basicConfig(handlers=[], force=True)


@pytest.mark.parametrize("name", SECRETS)
def test_secrets_are_redacted_in_log_messages_nested_fields_and_exceptions(
    logged: Callable[[], Lines], name: str
) -> None:
    lines = logged()
    secret = SECRETS[name]
    hidden = secret.removeprefix("Bearer ").removeprefix("://").removesuffix("@elsewhere")
    structlog.get_logger().warning(f"it was {secret}!", also=[{"deep": secret}], odd={1: (secret,)})
    structlog.get_logger().error("raised", error=ValueError(secret))
    logging.getLogger("elsewhere").warning("a library says %s", secret)
    try:
        raise ValueError(secret)
    except ValueError:
        logging.getLogger("elsewhere").exception("it broke")

    told = lines()

    assert len(told) == 4
    text = json.dumps(told)
    assert hidden not in text
    assert json.dumps(hidden)[1:-1] not in text
    assert "PRIVATE KEY" not in text
    assert text.count(SECRET_PLACEHOLDER) >= 6


def test_token_is_redacted_in_warning_from_the_bots_main_loop(logged: Callable[[], Lines]) -> None:
    lines = logged()
    ports = Ports(lambda: START, cast(HistoryReader, None), cast(Log, None), cast(GitHub, None))
    ports.warn(f"GitHub said {SECRETS['installation token']}")

    (told,) = lines()

    assert (told["event"], told["level"]) == (f"GitHub said {SECRET_PLACEHOLDER}", "warning")


def test_log_fields_without_secrets_are_unchanged(logged: Callable[[], Lines]) -> None:
    lines = logged()
    structlog.get_logger().warning("gone wrong", status=502, tries=[1, None, True], who="anna")

    (told,) = lines()

    assert (told["event"], told["level"], told["status"]) == ("gone wrong", "warning", 502)
    assert (told["tries"], told["who"]) == ([1, None, True], "anna")


def test_empty_or_one_character_secret_is_not_redacted() -> None:
    assert SecretRedactor(["", "a"])("a cat") == "a cat"


@pytest.mark.parametrize("more", [{"delivery": GUID}, {"cause": f"4242:{GUID}"}, {"key": f"4242:{GUID}"}, {}])
def test_log_line_about_webhook_has_delivery_id_as_trace_field(
    logged: Callable[[], Lines], more: dict[str, str]
) -> None:
    lines = logged()
    structlog.get_logger().warning(f"4242:{GUID}: away" if not more else "away", **more)

    (told,) = lines()

    assert told["trace"] == GUID


def test_ecos_up_logs_plain_lines_without_secrets_into_a_pipe(logged, capsys):
    configure_logs_for_person(SecretRedactor(list_secret_settings({})), "told in another way")
    structlog.get_logger().info("routine")
    structlog.get_logger().info("your change is in force", is_for_person=True)
    structlog.get_logger().warning("told in another way")
    structlog.get_logger().warning("cannot connect to GitHub", attempt=2)
    logging.getLogger("elsewhere").warning("a library says %s", SECRETS["installation token"])

    lines = capsys.readouterr().err.splitlines()

    assert [line.partition("  ")[2] for line in lines] == [
        "your change is in force",
        "cannot connect to GitHub  attempt=2",
        f"a library says {SECRET_PLACEHOLDER}",
    ]


def test_serve_tells_its_doubts_in_plain_lines_on_a_terminal_and_as_json_in_a_pipe(
    logged, capsys, monkeypatch, tmp_path
):
    environment = build_bot_environment(tmp_path / "data", "http://127.0.0.1:1/api")
    environment["ECOS_ECOSYTEM"] = "ecosystem.yml"
    doubt = "is no setting, so it is not read: do you mean ECOS_ECOSYSTEM?"

    async def serve(*_):
        structlog.get_logger().info("leading", term=1)

    monkeypatch.setattr("bot.cli.admin.serve._serve_until_stopped", serve)

    main(["serve"], environment)
    piped = [json.loads(line) for line in capsys.readouterr().err.splitlines()]
    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    main(["serve"], environment)

    on_terminal = capsys.readouterr().err
    assert re.fullmatch(rf"\d\d:\d\d:\d\d  ECOS_ECOSYTEM: {re.escape(doubt)}\n", on_terminal)
    assert [line["event"] for line in piped] == ["ECOS_ECOSYTEM", "leading"]
    assert piped[0]["doubt"] == doubt
