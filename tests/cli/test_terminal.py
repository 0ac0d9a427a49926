"""The output of commands on a terminal and in a pipe."""

import os
import pty
import re
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest

from bot.cli.output import styled
from bot.cli.scan import screen
from bot.work.breakdown import OpenParts, WorkApart
from tests.cli.conftest import Ecos, strip_terminal_styles
from tests.cli.played import PlayedStory

COLOUR = re.compile(r"\x1b\[(?:[0-9]+;)*3[0-7]")
HOSTILE = "[red]a[/red] :smile: \x1b[2J\nb"
OTHER_COUNTS = {
    "criteria": 0,
    "also_open": 0,
    "suggestions": 0,
    "open_parts": dict.fromkeys(OpenParts.__annotations__, 0),
    "not_in_total": dict.fromkeys(WorkApart.__annotations__, 0),
}


@pytest.fixture
def folder(small: PlayedStory) -> Path:
    """It has a plan. These commands only read it."""
    return small.folder


def on_terminal(folder: Path, *arguments: str, **variables: str) -> str:
    ours, theirs = pty.openpty()
    given = {"ECOS_DATA_DIR": str(folder), "TERM": "xterm", "COLUMNS": "100", "NO_COLOR": ""}
    command = [sys.executable, "-m", "bot", *arguments]
    shown = b""
    with subprocess.Popen(command, stdout=theirs, env=os.environ | given | variables):
        os.close(theirs)
        with suppress(OSError), os.fdopen(ours, "rb", 0) as output:  # Linux ends it with EIO
            while more := output.read(4096):
                shown += more
    return shown.decode()


@pytest.mark.long
def test_status_shows_the_plans_with_colour_and_links(folder: Path) -> None:
    shown = on_terminal(folder, "status")

    assert re.search(r"(?m)^docs#3 .* [█░]{10} \d+/\d+", strip_terminal_styles(shown))
    assert re.search(r"\x1b\]8;[^;]*;http://127.0.0.1:\d+/octo/docs/issues/3", shown)
    assert COLOUR.search(shown)
    assert "batched" not in shown


@pytest.mark.long
def test_status_all_shows_roll_up_and_links_without_raw_markdown(folder: Path) -> None:
    shown = on_terminal(folder, "status", "docs#3", "--all", NO_COLOR="1")

    assert re.match(r"docs#3 .*\n[█░]{10} ", strip_terminal_styles(shown))
    assert "• " in shown
    assert "as of entry" in shown
    assert not re.search(r"\*\*|`", shown)
    assert not COLOUR.search(shown)


def test_help_is_coloured_unless_no_color_is_set(folder: Path) -> None:
    assert COLOUR.search(on_terminal(folder, "--help"))
    assert "\x1b" not in on_terminal(folder, "--help", NO_COLOR="1")


def test_piped_status_prints_plain_summary_and_plan_progress_in_fixed_order(ecos: Ecos) -> None:
    everything, plan = ecos("status").out, ecos("status", "docs#3", "--all").out

    assert re.search(r"(?s)^ecos knows .*\n  batched .*\n  as of .*\nPlans .*docs#3", everything)
    assert re.search(r"(?s)^  docs#3 [^\n]*\n +[█░]{10}.*\ndocs#3 `.*as of entry \d+\n$", plan)
    assert "\x1b" not in everything + plan


def test_large_plan_is_truncated_to_screen_height_with_rows_of_each_open_status(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(screen, "is_stdout_terminal", lambda: True)
    monkeypatch.setenv("LINES", "24")
    monkeypatch.setenv("COLUMNS", "80")
    item = {"item": "acme/api#1", "url": "https://github.com/", "title": "Long " * 40}
    sizes = {"in_progress": 1, "waiting": 200, "ready": 200, "on_hold": 1, "done": 50}
    work = {
        key: [item | {"status": key, "reasons": ["why " * 30]}] * sizes.get(key, 0)
        for key in (*sizes, "tasks", "goals", "uncounted_ticked", "uncounted_pulls", "dropped")
    }
    counts = {key: len(rows) for key, rows in work.items()} | OTHER_COUNTS
    item |= {"status": "in progress", "can_be_closed": False}

    counts["not_in_total"] = {"tasks": 0, "subtasks": 0, "blockers": 1, "dropped": 0}
    plan = {"total": 452, "activity": "live", "state": "open", "work": work}

    screen.show_roll_up(item | counts | plan, whole=False)

    lines = capsys.readouterr().out.splitlines()
    assert len(lines) < 24
    assert {line[:7] for line in lines} >= {"in prog", "waiting", "ready  ", "on hold"}
    assert lines[-1] == "436 more: ecos status 'api#1' --all"


def test_plan_without_open_work_shows_its_finished_work(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(screen, "is_stdout_terminal", lambda: True)
    item = {"item": "acme/api#1", "url": "https://github.com/", "title": "Harvest"}
    work = {
        key: []
        for key in (
            "in_progress",
            "waiting",
            "ready",
            "on_hold",
            "tasks",
            "goals",
            "uncounted_ticked",
            "uncounted_pulls",
            "dropped",
        )
    }
    work["done"] = [item | {"title": "Store harvests", "status": "done", "reasons": []}] * 3
    counts = {key: len(rows) for key, rows in work.items()} | OTHER_COUNTS
    item |= {"status": "in progress", "can_be_closed": True}
    plan = {"total": 3, "activity": "live", "state": "open", "work": work}

    screen.show_roll_up(item | counts | plan, whole=False)

    shown = capsys.readouterr().out
    assert shown.count("Store harvests") == 3
    assert "more:" not in shown


def test_markup_and_escape_codes_in_user_text_are_not_interpreted(capsys: pytest.CaptureFixture[str]) -> None:
    styled.print_table(("title",), [(HOSTILE,)])
    styled.print_markdown(f"`{HOSTILE}`\n\n<details><summary>More</summary>\n\nFolded\n\n</details>")

    shown = capsys.readouterr().out
    assert shown.count("[red]a[/red] :smile: ·[2J b") == 2
    assert re.search(r"More\s+Folded", shown)


@pytest.mark.parametrize("line", ["status", "brief", "ready", "why api#1", "track api#1", "drafts"])
def test_commands_in_empty_folder_suggest_scan_or_demo(
    ecos: Ecos, line: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)

    told = ecos(*line.split(), ECOS_DATA_DIR="")

    assert re.search(r"`ecos scan OWNER`\n.*`ecos demo`", told.err)


def test_inline_html_in_markdown_is_stripped_without_extra_blank_lines(capsys: pytest.CaptureFixture[str]) -> None:
    styled.print_markdown("Costs <span>$</span>2 in x#<!-- -->2, `<sub>`\n\n<sub>Small</sub>")

    lines = [line.strip() for line in capsys.readouterr().out.splitlines()]
    assert lines == ["Costs $2 in x#2, <sub>", "", "Small"]


@pytest.mark.long
def test_status_works_when_stdout_encoding_is_not_utf_8(folder: Path) -> None:
    given = {"ECOS_DATA_DIR": str(folder), "PYTHONIOENCODING": "cp1252"}

    shown = subprocess.check_output([sys.executable, "-m", "bot", "status"], env=os.environ | given)

    assert b"0 of 1 done" in shown


def test_table_on_narrow_terminal_does_not_truncate_ids(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("COLUMNS", "40")
    row = ("3845090c", "acme/api#1234", "eventual-consistency", "2025-11-04T10:00Z")

    styled.print_table(("session", "item", "strategy", "opened"), [row])

    assert tuple(capsys.readouterr().out.splitlines()[1].split()) == row


def test_unlink_hint_is_printed_as_quoted_shell_command(capsys: pytest.CaptureFixture[str]) -> None:
    styled.print_markdown("Undo: `/ecos unlink api#3 from web#6`.")

    assert "Undo: ecos unlink 'api#3' from 'web#6'." in capsys.readouterr().out


def test_a_title_that_looks_like_a_command_is_not_rewritten(capsys: pytest.CaptureFixture[str]) -> None:
    styled.print_markdown("api#3 `/ecos link #12 fails` is open")

    assert "/ecos link #12 fails" in capsys.readouterr().out


def test_open_task_is_not_shown_as_done_when_ticked_task_has_same_title(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(screen, "is_stdout_terminal", lambda: True)
    work: dict[str, list[dict[str, str]]] = {"tasks": [{"title": "Test"}], "done": [{"title": "Test"}]}
    work |= {
        key: []
        for key in (
            "in_progress",
            "waiting",
            "ready",
            "on_hold",
            "goals",
            "uncounted_ticked",
            "uncounted_pulls",
            "dropped",
        )
    }
    plan = {"item": "acme/api#1", "url": "https://github.com/", "title": "Plan", "state": "open"}
    plan |= {"status": "in progress", "can_be_closed": False}
    counts = {key: len(rows) for key, rows in work.items()} | OTHER_COUNTS

    screen.show_roll_up({**plan, **counts, "total": 2, "activity": "live", "work": work})

    rows = [line.split() for line in capsys.readouterr().out.splitlines()[-2:]]
    assert rows == [["not", "filed", "yet", "Test"], ["done", "Test"]]
