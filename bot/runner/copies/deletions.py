"""Finds the files of a copy that a repository once had, and that its owner has deleted or renamed."""

from collections.abc import Collection

from bot.runner.copies.changes import PathChange, list_changes
from bot.runner.copies.paths import is_at_or_below
from bot.runner.copies.rules import SourceFiles
from bot.runner.git.program import Git
from bot.runner.pushes.ownership import COPY_TRAILER


async def find_own_deletions(git: Git, commit: str, absent_paths: Collection[str], source: SourceFiles) -> set[str]:
    """Return those of ``absent_paths`` that were there before ``commit``, unless their deletion followed the source.

    It did if the source lacked the file for a while too, and the deletion was made in that time, or by a copy.
    The deletion of a file's earlier name followed the source only if a copy made it.
    """
    root = source.source.path
    roots = {root if is_at_or_below(path, root) else path for path in absent_paths}
    last_changes: dict[str, PathChange] = {}
    for change in await list_changes(git, commit, roots, with_merges=False):
        if change.path in absent_paths:
            last_changes.setdefault(change.path, change)
    # If the last change of a file is no deletion, a merge has dropped it.
    deletions = [
        change
        for change in last_changes.values()
        if change.is_deletion and (change.path not in source.files or source.absences.get(change.path))
    ]
    copy_commits = await _select_copy_commits(git, {change.commit for change in deletions})
    followed_paths = {
        change.path
        for change in deletions
        if change.commit in copy_commits
        or any(change.time_seconds in absence for absence in source.absences.get(change.path, ()))
    }
    return last_changes.keys() - followed_paths


async def _select_copy_commits(git: Git, commits: Collection[str]) -> set[str]:
    if not commits:
        return set()
    options = ("--stdin", "--no-walk", "--fixed-strings", f"--grep={COPY_TRAILER}")
    return set((await git("rev-list", *options, stdin="".join(f"{commit}\n" for commit in commits))).split())
