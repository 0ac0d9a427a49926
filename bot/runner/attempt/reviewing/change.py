"""Reads what a review is about from the runner's clone, which no reviewer changes."""

from collections.abc import Collection
from dataclasses import dataclass

from bot.runner.git.diff import SUBMODULE_MODE, read_blob_contents, read_diff
from bot.runner.git.issue_trailers import read_branch_commits
from bot.runner.git.program import Git
from bot.runner.git.tree_entries import read_entries
from bot.runner.git.workspace import Workspace
from bot.text.issue_commits import find_issue_commits

MAX_DIFF_CHARS = 2_000_000
_DIFF_COMMAND = ("diff-tree", "--patch", "--find-renames", "--no-commit-id")


@dataclass(frozen=True, slots=True)
class ReviewedChange:
    """All work on one issue, up to the unpublished ``commit``."""

    commit: str
    start: str
    """The commit from before that work."""
    diff: str


def get_start(workspace: Workspace, *, is_shared: bool) -> str:
    """Return the commit that has what others have done: the plan's branch, or else the base."""
    return workspace.start_commit if is_shared else workspace.base_commit


async def read_change(git: Git, workspace: Workspace, commit: str, *, is_shared: bool) -> ReviewedChange:
    """Read the issue's work, also that of earlier pushes. On a plan's branch, that of other issues is left out."""
    git = git.with_settings({"core.quotePath": "false"})
    start = get_start(workspace, is_shared=is_shared)
    diff = await git(*_DIFF_COMMAND, start, commit)
    if workspace.ref.number in workspace.joined_issues:
        commits = await read_branch_commits(git, workspace.head_commit, workspace.base_commit)
        pushed = find_issue_commits(commits, workspace.removed_commits)[workspace.ref.number]
        diff = "".join([await git(*_DIFF_COMMAND, "--cc", own) for own in pushed]) + diff
        start = (await git("rev-parse", f"{pushed[0]}^")).strip()
    return ReviewedChange(commit, start, cut_diff(diff, f"`git diff {start} HEAD` has it."))


async def copy_without_message(git: Git, commit: str) -> str:
    """Return a commit like ``commit`` without its author's subject, which could sway a reviewer."""
    parents = (word for parent in (await git("rev-parse", f"{commit}^@")).split() for word in ("-p", parent))
    git = git.with_settings({"user.name": "ecos", "user.email": "ecos@localhost"})
    return (await git("commit-tree", "--no-gpg-sign", *parents, "-m", "Work to review", f"{commit}^{{tree}}")).strip()


def cut_diff(diff: str, advice: str) -> str:
    """Return ``diff`` within its limit. ``advice`` tells the reviewer where the rest is."""
    if len(diff) <= MAX_DIFF_CHARS:
        return diff
    whole_lines = diff[:MAX_DIFF_CHARS].rpartition("\n")[0]
    return f"{whole_lines}\n(The rest is left out. {advice})\n"


async def count_lines(git: Git, change: ReviewedChange, paths: Collection[str]) -> dict[str, int]:
    """Count the lines of those of ``paths`` that are files of the commit. One that the work deletes has 0."""
    entries = await read_entries(git, change.commit)
    blobs = {path: entry.object_id for path, entry in entries.items() if path in paths and entry.mode != SUBMODULE_MODE}
    contents = await read_blob_contents(git, blobs.values())
    changed = await read_diff(git, change.start, change.commit)
    counts = {path: 0 for path in paths if path in changed}
    return counts | {path: len(contents[blob].splitlines()) for path, blob in blobs.items()}
