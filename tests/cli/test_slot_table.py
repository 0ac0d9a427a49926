"""Tests that the live table of ``ecos run`` names the command of a job."""

import asyncio
from pathlib import Path
from types import SimpleNamespace

import pytest
from rich.console import Console

from bot.cli.agents.run_screen import build_slot_table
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
        console.print(build_slot_table(SimpleNamespace(attempts={})))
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
