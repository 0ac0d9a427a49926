"""Gives an agent a trivial task in a scratch repository, to see whether it can work at all."""

import asyncio
import os
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from bot.runner.agents import launch, supervise
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.blame.agent_errors import FailureSignature, build_agent_failure_signature, is_same_error
from bot.runner.git.litter import find_litter
from bot.runner.git.program import NULL_DEVICE, Git
from bot.system.files import remove_tree
from bot.system.private_files import make_private_folder

PROBE_FILE_NAME = "ecos-trial.txt"
PROBE_PROMPT = f"""\
# Your task: a trial

This only checks that you can work. Create the file `{PROBE_FILE_NAME}` in the current folder, \
with the single word "ok".
Do nothing else, and then exit.
"""
PROBE_MINUTES = 10
"""The time that the probe may take, in addition to the time for which the profile lets an agent stay silent."""
_README = "README.md"
_README_TEXT = b"A scratch repository.\n"
_AUTHOR_SETTINGS = {"user.name": "ecos", "user.email": "ecos@localhost"}


@dataclass(frozen=True, slots=True)
class ProbeOutcome:
    """How the agent ended the trivial task, and whether it changed any file."""

    ended: ProgramEnding
    has_changes: bool


def prepare_probe(launch_spec: launch.LaunchSpec) -> launch.LaunchSpec:
    """Return ``launch_spec`` with folders of its own, so that the probe touches nothing of the issue's work."""
    folder = launch_spec.folder / "trial"
    max_minutes = PROBE_MINUTES + launch_spec.profile.silence / 60
    minutes = max_minutes if launch_spec.minutes is None else min(launch_spec.minutes, max_minutes)
    return replace(
        launch_spec, folder=folder, workspace=folder / "work", minutes=minutes, siblings=(), failed_output=None
    )


async def run_probe(launch_spec: launch.LaunchSpec, git: Git, progress: ProgramProgress) -> FailureSignature | None:
    """Run the trivial task with a launch spec from :func:`prepare_probe`, and return how the agent failed.

    The result is ``None`` if the agent changed anything, however it ended.
    """
    outcome = await run_in_scratch_repository(launch_spec, git, progress)
    return None if outcome.has_changes else build_agent_failure_signature(outcome.ended, launch_spec)


async def does_probe_fail_alike(
    launch_spec: launch.LaunchSpec, ending: ProgramEnding, git: Git, progress: ProgramProgress
) -> bool:
    """Return whether the trivial task fails like ``ending``. The agent has then not reached its model."""
    failure = await run_probe(prepare_probe(launch_spec), git, progress)
    return bool(failure and is_same_error(failure, build_agent_failure_signature(ending, launch_spec)))


async def run_in_scratch_repository(
    launch_spec: launch.LaunchSpec, git: Git, progress: ProgramProgress
) -> ProbeOutcome:
    """Create the scratch repository anew, and run the agent there with the trivial task."""
    await supervise.end_leftover_processes(launch_spec)
    await _create_scratch_repository(launch_spec, git)
    ending = await supervise.run_agent(launch_spec, PROBE_PROMPT, progress)
    return ProbeOutcome(ending, await asyncio.to_thread(_has_changes, launch_spec.workspace))


async def _create_scratch_repository(launch_spec: launch.LaunchSpec, git: Git) -> None:
    await asyncio.to_thread(remove_tree, launch_spec.workspace)
    for folder in (launch_spec.folder.parent, launch_spec.folder, launch_spec.workspace):
        make_private_folder(folder)
    (launch_spec.workspace / _README).write_bytes(_README_TEXT)
    scratch_git = git.in_folder(launch_spec.workspace, GIT_CONFIG_GLOBAL=NULL_DEVICE, GIT_CONFIG_NOSYSTEM="1")
    await scratch_git("init", "--quiet", "--template=", "--initial-branch=main")
    for key, value in _AUTHOR_SETTINGS.items():
        await scratch_git("config", key, value)
    await scratch_git("add", _README)
    await scratch_git("commit", "--quiet", "--message", "Begin")


def _has_changes(workspace: Path) -> bool:
    """Return whether the agent has added or removed files in the scratch repository, or resized its README.

    The files are inspected without git, which would obey what the agent has written into ``.git``.
    """
    files = set[str]()
    for folder, folders, names in os.walk(workspace):
        folders[:] = [name for name in folders if name != ".git"]
        files.update(Path(folder, name).relative_to(workspace).as_posix() for name in names)
    if files.difference(find_litter(files)) != {_README}:
        return True
    return (workspace / _README).lstat().st_size != len(_README_TEXT)
