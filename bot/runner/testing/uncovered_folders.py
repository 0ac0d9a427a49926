"""Reads which of the projects that a commit changes no test command covers."""

import asyncio
from collections.abc import Sequence

from bot.runner.git.program import Git, split_nul_separated
from bot.runner.git.tree_entries import read_contents, read_entries
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.change import CommitFiles
from bot.toolchains.uncovered_projects import list_uncovered_folders


async def read_uncovered_folders(git: Git, commit: str, commands: Sequence[ProjectCommand]) -> tuple[str, ...]:
    """Return the folders of the projects that ``commit`` changes, and ``commands`` do not cover. Raises Outage."""
    entries = await read_entries(git, commit)
    # What a merge takes over from one of its parents is not its own change.
    changed = await git("diff-tree", "-r", "-z", "-c", "--name-only", "--no-commit-id", "--no-renames", commit)
    files = CommitFiles({*entries})
    while True:
        folders = await asyncio.to_thread(list_uncovered_folders, commands, files, split_nul_separated(changed))
        unread = files.requested - files.contents.keys()
        if not unread:
            return folders
        files.contents.update(await read_contents(git, entries, unread))
