"""Gives an agent a trivial task in a scratch repository, to see whether it can work at all."""

import asyncio
import os
from dataclasses import dataclass, replace
from pathlib import Path

from bot.runner.agents import launch, supervise
from bot.runner.blame.likeness import Failure, describe_agent_failure
from bot.runner.git.litter import find_litter
from bot.runner.git.program import NOTHING, Git
from bot.system.files import remove_tree
from bot.system.private_files import make_private_folder

FILE = "ecos-trial.txt"
PROMPT = f"""\
# Your task: a trial

This only checks that you can work. Create the file `{FILE}` in the current folder, with the single word "ok".
Do nothing else, and then exit.
"""
MINUTES = 10
"""What the task may take, beyond the profile's time of silence."""
_README = "README.md"
_README_TEXT = b"A scratch repository.\n"
_AUTHOR = {"user.name": "ecos", "user.email": "ecos@localhost"}


@dataclass(frozen=True, slots=True)
class Outcome:
    ended: supervise.Ending
    has_changes: bool


def prepare_trial(job: launch.Job) -> launch.Job:
    """Return ``job`` with folders of its own, so that the trial touches nothing of the issue's work."""
    folder = job.folder / "trial"
    longest = MINUTES + job.profile.silence / 60
    minutes = longest if job.minutes is None else min(job.minutes, longest)
    return replace(job, folder=folder, workspace=folder / "work", minutes=minutes, siblings=())


async def run_trial(job: launch.Job, git: Git, progress: supervise.Progress) -> Failure | None:
    """Run the trial of :func:`prepare_trial`. Returns ``None`` if the agent changed anything, however it ended."""
    outcome = await give_task(job, git, progress)
    return None if outcome.has_changes else describe_agent_failure(outcome.ended, job)


async def give_task(job: launch.Job, git: Git, progress: supervise.Progress) -> Outcome:
    """Make the scratch repository anew, and run the agent there."""
    await supervise.end_leftovers(job)
    await _make_repository(job, git)
    ended = await supervise.run_agent(job, PROMPT, progress)
    return Outcome(ended, await asyncio.to_thread(_has_changes, job.workspace))


async def _make_repository(job: launch.Job, git: Git) -> None:
    await asyncio.to_thread(remove_tree, job.workspace)
    for folder in (job.folder.parent, job.folder, job.workspace):
        make_private_folder(folder)
    (job.workspace / _README).write_bytes(_README_TEXT)
    here = git.at(job.workspace, GIT_CONFIG_GLOBAL=NOTHING, GIT_CONFIG_NOSYSTEM="1")
    await here("init", "--quiet", "--template=", "--initial-branch=main")
    for key, value in _AUTHOR.items():
        await here("config", key, value)
    await here("add", _README)
    await here("commit", "--quiet", "--message", "Begin")


def _has_changes(workspace: Path) -> bool:
    """Look at the files without git, which would obey what the agent has written into ``.git``."""
    files = set[str]()
    for folder, folders, names in os.walk(workspace):
        folders[:] = [name for name in folders if name != ".git"]
        files.update(Path(folder, name).relative_to(workspace).as_posix() for name in names)
    if files.difference(find_litter(files)) != {_README}:
        return True
    return (workspace / _README).lstat().st_size != len(_README_TEXT)
