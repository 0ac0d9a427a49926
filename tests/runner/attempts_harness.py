"""Runs tests and ``ecos run`` in a lab with real git, and reads the results of its attempts."""

import asyncio
import json
from asyncio.subprocess import PIPE, STDOUT
from collections.abc import Awaitable, Callable
from pathlib import Path

from bot.lab.runs.lab import PROFILE, Lab, Runner, run_lab
from tests.end_to_end.process import get_fork_client_command


def run_test_in_lab(test: Callable[[Lab], Awaitable[None]]) -> Callable[[Path], None]:
    """Decorate an async test so that it runs with a fresh lab, and fails if the lab reports a fault."""

    def run(tmp_path: Path) -> None:
        async def play() -> None:
            async with run_lab(tmp_path) as lab:
                await test(lab)
                assert lab.faults() == []

        asyncio.run(play())

    return run


async def run_runner_cli(lab: Lab, *arguments: str) -> tuple[int | None, str]:
    """Run ``ecos run`` with ``arguments`` as a process, and return its exit code and output."""
    command = (*await asyncio.to_thread(get_fork_client_command), "run", *arguments)
    process = await asyncio.create_subprocess_exec(*command, env=lab.environment(), stdout=PIPE, stderr=STDOUT)
    output, _ = await process.communicate()
    return process.returncode, output.decode()


async def run_with_lab_profile(lab: Lab, *arguments: str) -> tuple[int | None, str]:
    """Run ``ecos run`` with the lab's profile as a person does, without ``--json``. Return exit code and output."""
    await lab.stage.rest()
    (profiles := lab.folder / "profiles.yml").write_text(json.dumps(lab.profiles), "utf-8")
    path_options = ("--profiles", str(profiles), "--folder", str(lab.folder / "runner"))
    return await run_runner_cli(lab, *arguments, "--agent", PROFILE, *path_options)


def list_attempt_endings(runner: Runner, item: str) -> list[str]:
    """Return how each attempt of ``runner`` on ``item`` ended, in order."""
    return [event["ending"] for event in runner.events if event["item"] == item and event["ending"]]


def find_workspace_files(lab: Lab, name: str) -> list[Path]:
    """Return the files called ``name`` in all workspaces of the runner."""
    return [file for git in lab.folder.glob("runner/work/*/w*/*/.git") for file in git.parent.glob(name)]
