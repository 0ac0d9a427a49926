"""Reads which of the projects that a commit changes no test command covers."""

from collections.abc import Sequence

from bot.runner.git.program import Git, split_nul_separated
from bot.runner.git.tree_entries import inspect_files
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.uncovered_projects import list_uncovered_folders


async def read_uncovered_folders(git: Git, commit: str, commands: Sequence[ProjectCommand]) -> tuple[str, ...]:
    """Return the folders of the projects that ``commit`` changes, and ``commands`` do not cover. Raises Outage."""
    # What a merge takes over from one of its parents is not its own change.
    output = await git("diff-tree", "-r", "-z", "-c", "--name-only", "--no-commit-id", "--no-renames", commit)
    changed = split_nul_separated(output)
    return await inspect_files(git, commit, lambda files: list_uncovered_folders(commands, files, changed))
