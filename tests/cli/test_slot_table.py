"""Tests that the live table of ``ecos run`` names the command of a job, and keeps logged lines above itself."""

import asyncio
import io
import logging
import re
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
import structlog
from rich.console import Console

from bot.cli.agents.run_screen import build_slot_table, show_slot_table
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.logs import configure_logs_for_person
from bot.cli.output.redaction import SecretRedactor
from bot.runner.agents.activity import ActivityTracker
from bot.runner.agents.supervise import run_commands
from bot.system.tasks import cancel_and_wait
from bot.toolchains.project_command import ProjectCommand
from tests.runner.agents.jobs import add_environment_variables, build_agent_job, wait_until

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
KEY = "sk-0123456789abcdefghijklmnop"


def render_table() -> str:
    console = Console(width=200)
    with console.capture() as capture:
        console.print(build_slot_table(SimpleNamespace(attempts={}, idle_message="")))
    return " ".join(capture.get().split())


async def test_table_shows_the_command_of_a_job_with_a_moving_clock_and_no_secret(tmp_path: Path) -> None:
    job = add_environment_variables(build_agent_job(tmp_path, command=["a"], variables=["API_KEY"]), API_KEY=KEY)
    command = ProjectCommand(("sh", "-c", "sleep 600", KEY))
    with ActivityTracker("acme/api#3", print, job_kind="merge_test").follow_programs():
        task = asyncio.create_task(run_commands(job, "the test command", (command,)))
        await wait_until(lambda: "running for" in render_table() and "for 0 s" not in render_table())
        shown = render_table()
        await cancel_and_wait(task, repeat_seconds=5)
        assert "running for" not in render_table()
    assert "api#3 merge test running for" in shown
    assert "s: sh -c 'sleep 600'" in shown
    assert KEY not in shown


class Screen(io.StringIO):
    def isatty(self) -> bool:
        return True


async def say_below_live_table(monkeypatch: pytest.MonkeyPatch, screen: Screen, errors: io.StringIO) -> None:
    """Write to standard error in each way that the bot does, while the table is on ``screen``."""
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.setattr(sys, "stdout", screen)
    monkeypatch.setattr(sys, "stderr", errors)
    configure_logs_for_person(SecretRedactor([]))
    try:
        async with show_slot_table(SimpleNamespace(attempts={}, idle_message="")):
            await wait_until(lambda: "AGENT" in screen.getvalue())
            structlog.get_logger().warning("said by [the] bot")
            await asyncio.to_thread(logging.getLogger("elsewhere").warning, "said by a library")
            print_safe_text("said by a command", err=True)
    finally:
        structlog.reset_defaults()
        logging.basicConfig(handlers=[], force=True)


async def test_logged_lines_erase_the_live_table_and_take_its_place(monkeypatch: pytest.MonkeyPatch) -> None:
    screen = Screen()

    await say_below_live_table(monkeypatch, screen, errors=screen)

    after_erasing = re.findall(r"\r\x1b\[2K(?:[\d:]+  )?said by (.*)\n", screen.getvalue())
    assert after_erasing == ["[the] bot", "a library", "a command"]


async def test_logged_lines_go_to_a_redirected_standard_error_while_the_table_is_shown(monkeypatch) -> None:
    screen, file = Screen(), io.StringIO()

    await say_below_live_table(monkeypatch, screen, errors=file)

    assert file.getvalue().count("said by") == 3
    assert "said by" not in screen.getvalue()
