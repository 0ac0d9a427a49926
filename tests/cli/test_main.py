"""The CLI itself: its arguments and help, and how errors become messages and exit codes."""

import re
import runpy
import sys
from copy import replace
from pathlib import Path

import click
import pytest

from bot import __version__
from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Language
from bot.cli import main as terminal
from bot.cli.group import HELP_WIDTH
from bot.cli.index import COMMANDS_BY_NAME
from bot.cli.plans.comment_commands import catalogue_command
from bot.commands import catalogue
from bot.commands.command_spec import CommandPlace
from bot.features.pulls.merging.outside.texts import TEXTS as OUTSIDE_USERS_TEXTS
from bot.features.upkeep.mute import commands as mute_commands
from tests.cli.conftest import Ecos
from tests.lab.sandbox.client import private_key


def test_help_describes_everyday_commands_and_names_all_others(ecos: Ecos) -> None:
    told = ecos("--help")

    assert told.code == 0
    everyday, _, others = told.out.partition("order of use:\n")[2].partition("\nOther commands:\n")
    names = [line.split()[0] for line in everyday.splitlines()]
    assert names[:6] == ["demo", "scan", "up", "status", "split", "approve"]
    assert len(names) == 18
    assert all(f"  ecos {name}" in everyday for name in names)
    assert COMMANDS_BY_NAME.keys() - names <= set(re.findall(r"\w+", others))
    assert COMMANDS_BY_NAME["untrack"].summary not in told.out
    assert max(map(len, told.out.splitlines())) <= HELP_WIDTH
    assert ecos("help") == told


def test_help_all_describes_every_command_also_those_of_the_catalogue(ecos: Ecos) -> None:
    lines = ecos("help", "--all").out.splitlines()

    described = {" ".join(line.split()) for line in lines}
    assert {f"{entry.name} {entry.summary}" for entry in COMMANDS_BY_NAME.values()} <= described
    assert {
        row.name for row in catalogue.list_command_specs() if CommandPlace.TERMINAL in row.places
    } <= COMMANDS_BY_NAME.keys()
    assert max(map(len, lines)) <= HELP_WIDTH


def test_list_of_subcommands_cuts_no_sentence_off(ecos: Ecos) -> None:
    listed = " ".join(ecos("help", "jobs").out.split())

    assert "or that are dead because they have used up their attempts." in listed


def test_help_of_a_subcommand_shows_only_its_own_examples(ecos: Ecos) -> None:
    assert ecos("help", "log", "backup").out.endswith("Example:\n    ecos log backup backup.sqlite\n")
    assert ecos("help", "backup").out.endswith("Example:\n    ecos backup backup.sqlite\n")


@pytest.mark.parametrize("words", ["serve", "link", "agent add", "mute"])
def test_help_subcommand_prints_same_text_as_help_option(ecos: Ecos, words: str) -> None:
    told = ecos("help", *words.split())

    assert told.out.startswith(f"Usage: ecos {words} ")
    assert told == ecos(*words.split(), "--help")


def test_help_for_misspelt_command_suggests_correct_name(ecos: Ecos) -> None:
    assert "Did you mean serve" in ecos("help", "serv").err


def test_new_catalogue_entry_automatically_becomes_cli_command(monkeypatch: pytest.MonkeyPatch) -> None:
    row = catalogue.find_command_spec("link")
    assert row is not None
    # "mute" is for threads only; here it is a row for the terminal, too, with the texts of that command
    mute = replace(row, value=type("Mute", (), {"__module__": mute_commands.__name__}))
    rows = (mute, *catalogue.list_command_specs())
    monkeypatch.setattr("bot.cli.plans.comment_commands.list_command_specs", lambda: rows)

    made = catalogue_command("mute")

    assert made is not None
    assert made.get_short_help_str().startswith("Stop writing in this thread.")


@pytest.mark.parametrize(
    ("typed", "meant"),
    [("doctr", "doctor or docs"), ("Stauts", "status"), ("sandbix", "sandbox"), ("résumé", "docs --summary")],
)
def test_misspelt_command_suggests_closest_matches(ecos: Ecos, typed: str, meant: str) -> None:
    told = ecos(typed)

    assert told.code == 2
    assert f"No such command '{typed}'. Did you mean {meant}" in told.err


def test_suggested_command_works_in_cmd_which_passes_single_quotes_on(ecos: Ecos) -> None:
    told = ecos("plan", "'WAZAA#29'")

    assert told.code == 0
    assert told == ecos("plan", "WAZAA#29")


def test_only_an_item_loses_its_single_quotes() -> None:
    items = ["api#1", "my-org/web_app.js#12"]
    other_words = ["'text'", "'see api#1'", "'api#1", "api#1'", "'api#1's'"]

    assert [terminal.unquote_item(f"'{item}'") for item in items] == items
    assert [*map(terminal.unquote_item, other_words)] == other_words


@pytest.mark.parametrize("words", [("mute",), ("mute", "for", "3d"), ("unmute",)])
def test_comment_only_command_on_cli_tells_user_to_write_it_in_the_issue(ecos: Ecos, words: tuple[str, ...]) -> None:
    told = ecos(*words)

    assert told.code == 1
    assert f"write /ecos {words[0]} in the issue or pull request that it is about" in told.err


@pytest.mark.slow
def test_help_examples_quote_shell_special_characters(ecos: Ecos) -> None:
    rows = [row for row in catalogue.list_command_specs() if CommandPlace.TERMINAL in row.places]
    told = "\n".join(ecos(row.name, "--help").out for row in rows)
    typed = [line.strip() for line in told.splitlines() if line.lstrip().startswith("ecos ")]

    assert "ecos link 'web#7' depends-on 'api#12'" in typed
    assert "Usage: ecos link [OPTIONS] ITEM RELATION OTHER" in told
    assert [line for line in typed if set(re.sub("'.*?'", "", line)) & set("#*<>")] == []


@pytest.mark.parametrize("line", ["why", "erase", "research --issue", "approve --workflows", "orders --end", "drop"])
def test_missing_item_argument_hints_that_shell_treats_hash_as_comment(ecos: Ecos, line: str) -> None:
    told = ecos(*line.split())

    assert told.code == 2
    assert "If you typed #12: a shell takes that for a comment." in told.err
    assert "#12" not in ecos("parked", "retry").err


@pytest.mark.parametrize(
    "words", [(), ("nonsense",), ("status", "--nonsense"), ("receive",), ("rebuild",), ("log", "nonsense")]
)
def test_wrong_usage_exits_2_with_message_and_no_traceback(ecos: Ecos, words: tuple[str, ...]) -> None:
    told = ecos(*words)

    assert told.code == 2
    assert told.err
    assert "Traceback" not in told.err
    assert told.out == ""


@pytest.mark.parametrize("word", ["status", "why", "parked", "rebuild"])
def test_missing_ledger_error_names_ecos_data_dir_variable(ecos: Ecos, word: str) -> None:
    more = {"why": ["WAZAA#29"], "rebuild": ["--check"]}.get(word, [])

    told = ecos(word, *more, ECOS_DATA_DIR="/nowhere")

    assert told.code == 2
    assert re.fullmatch(r"ECOS_DATA_DIR: .*\n(  .*: `ecos .*`\n)+", told.err)


def test_cli_ignores_clicks_automatic_environment_variables(ecos: Ecos, monkeypatch: pytest.MonkeyPatch) -> None:
    plain = ecos("version")
    for name in ("_ECOS_COMPLETE", "ECOS_VERSION_HELP", "ECOS_STATUS_JSON"):
        monkeypatch.setenv(name, "bash_source")

    assert ecos("version") == plain
    assert "{" not in ecos("status").out


def test_broken_invariant_exits_70_with_traceback_and_redacted_secrets(
    ecos: Ecos, monkeypatch: pytest.MonkeyPatch
) -> None:
    @click.command("version")
    def breaks() -> None:
        raise BrokenInvariant(f"it was a secret for webhooks, {private_key()}")

    monkeypatch.setattr("bot.cli.about.version_command", breaks)

    told = ecos("version", ECOS_WEBHOOK_SECRET="old, a secret for webhooks")

    assert told.code == 70
    assert "Traceback" in told.err
    assert "ecos stopped: it was (removed), (removed)" in told.err
    assert "secret" not in told.err.replace("a secret", "")


def test_running_bot_package_as_main_executes_the_cli(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(sys, "argv", ["ecos", "version"])
    monkeypatch.delitem(sys.modules, "bot.__main__", raising=False)  # Another test imports every module.
    with pytest.raises(SystemExit) as ended:
        runpy.run_module("bot", run_name="__main__")

    assert ended.value.code == 0
    assert capfd.readouterr().out.startswith(f"ecos {__version__}, fold ")


@pytest.mark.slow
@pytest.mark.parametrize("damage", ["open", "no setting"])
def test_damaged_settings_file_fails_only_commands_that_need_settings(ecos: Ecos, folder: Path, damage: str) -> None:
    file = folder / "ecos.env"
    file.write_text("damaged" if damage == "no setting" else "ECOS_PORT=1")
    file.chmod(0o644 if damage == "open" else 0o600)

    for words in ("--help", "version", "serve --help", "status", "log verify"):
        assert ecos(*words.split()).code == 0
    told = ecos("serve")
    assert (told.code, str(file) in told.err) == (2, True)
    assert f"wrong  settings: {file}" in (found := ecos("doctor").out)
    assert "ECOS_APP_ID" not in found


@pytest.mark.parametrize("language", Language)
def test_suggested_list_of_repositories_has_quotes_that_each_shell_removes(language: Language) -> None:
    advice = OUTSIDE_USERS_TEXTS[language].how_to_add(plan="api#1", repositories="acme/web,acme/app", is_comment=False)

    assert """`ecos split 'api#1' --repository "acme/web,acme/app"`""" in advice
