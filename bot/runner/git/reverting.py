"""Takes work out of a branch: the commits of one issue on a plan's branch, or merged pull requests."""

from collections.abc import Sequence
from copy import replace

from bot.record.reverts import MergedChange
from bot.runner.git.diff import ABSENT_MODE, read_diff
from bot.runner.git.issue_trailers import read_branch_commits
from bot.runner.git.program import Git
from bot.runner.git.rebasing import apply_and_commit, read_object_ids
from bot.runner.git.record import FileConflict, WorkspaceRecord
from bot.runner.git.tree import WorkingTree
from bot.runner.git.tree_entries import TreeEntry, read_entries
from bot.runner.git.union_files import resolve_union_conflicts
from bot.text.issue_commits import DROP_TRAILER, BranchCommit, list_commits_in_effect


async def list_commits_to_revert(git: Git, head: str, base: str, issue: int) -> list[BranchCommit]:
    """List the commits of ``issue`` that are in effect on the branch at ``head``, oldest first.

    A repair of the whole pull request stays, although it names the issue in whose run it was made.
    """
    commits = list_commits_in_effect(await read_branch_commits(git, head, base))
    return [commit for commit in commits if issue in commit.list_issues() and not commit.repairs_whole_pull]


def build_revert_message(commits: Sequence[BranchCommit], issue: int) -> str:
    """Return the message of the commit that reverts ``commits``, in git's own words."""
    lines = "\n".join(f"This reverts commit {commit.sha}." for commit in commits)
    return f'Revert "{commits[0].subject}"\n\n{lines}\n\n{DROP_TRAILER}: {issue}'


async def revert_commits(
    tree: WorkingTree, head: str, commits: Sequence[BranchCommit]
) -> tuple[str, dict[str, FileConflict]]:
    """Check out ``head`` without the work of ``commits``. Return that scratch commit, and its conflicts.

    ``git revert`` of a merge would also take out the base, or bring back a conflict. So this builds what each
    commit would be without the issue, and carries that difference on to the next.
    """
    conflicts: dict[str, FileConflict] = {}

    async def merge_base(onto: str, base: str) -> str:
        await tree.check_out(onto, clean=False)
        commit, new_conflicts = await apply_and_commit(tree, onto, "merge", "--no-ff", "--no-commit", base)
        conflicts.update(new_conflicts)
        return commit

    async def apply_undo(onto: str, undo: str) -> str:
        await tree.check_out(onto, clean=False)
        commit, new_conflicts = await _apply_undo_commit(tree, onto, undo)
        conflicts.update(new_conflicts)
        return commit

    undo = ""
    for commit in commits:
        without_issue, *merged = (await tree.git("rev-parse", f"{commit.sha}^@")).split()
        if undo:
            without_issue = await apply_undo(without_issue, undo)
        for base in merged:
            without_issue = await merge_base(without_issue, base)
        undo = await _build_undo_commit(tree, commit.sha, without_issue)
    reverted = await apply_undo(head, undo)
    return reverted, await _read_remaining_conflicts(tree, conflicts)


async def revert_merges(
    tree: WorkingTree, head: str, changes: Sequence[MergedChange]
) -> tuple[str, dict[str, FileConflict]]:
    """Check out ``head`` without ``changes``, which are the newest first. Return that commit, and its conflicts."""
    conflicts: dict[str, FileConflict] = {}
    await tree.check_out(head, clean=False)
    for change in changes:
        undo = await _build_undo_commit(tree, change.after, change.before)
        head, new_conflicts = await _apply_undo_commit(tree, head, undo)
        conflicts.update(new_conflicts)
    return head, await _read_remaining_conflicts(tree, conflicts)


async def select_fetched_changes(git: Git, changes: Sequence[MergedChange]) -> list[MergedChange]:
    """Select those of ``changes`` whose commits git has. A rewritten branch may have lost some."""
    return [
        change
        for change in changes
        if await git("rev-parse", "--quiet", "--verify", f"{change.after}^{{commit}}", ok=(0, 1))
    ]


async def list_unreverted_paths(git: Git, changes: Sequence[MergedChange], commit: str) -> list[str]:
    """List the paths that ``commit`` still has exactly as ``changes``, the newest first, have made them."""
    merged: dict[str, TreeEntry] = {}
    earlier: dict[str, TreeEntry] = {}
    for change in changes:
        for path, file in (await read_diff(git, change.before, change.after)).items():
            merged.setdefault(path, TreeEntry(file.new_mode, file.new_id))
            earlier[path] = TreeEntry(file.old_mode, file.old_id)
    entries = await read_entries(git, commit) if merged else {}

    def is_as_merged(path: str) -> bool:
        return entries[path] == merged[path] if path in entries else merged[path].mode == ABSENT_MODE

    return [path for path in merged if merged[path] != earlier[path] and is_as_merged(path)]


async def _apply_undo_commit(tree: WorkingTree, head: str, undo: str) -> tuple[str, dict[str, FileConflict]]:
    async with tree.disable_merge_drivers():
        commit, conflicts = await apply_and_commit(tree, head, "cherry-pick", "--no-commit", undo)
    return await resolve_union_conflicts(tree, commit, conflicts)


async def _build_undo_commit(tree: WorkingTree, with_work: str, without_work: str) -> str:
    """Return a commit on top of ``with_work`` that has the files of ``without_work``."""
    options = ("-p", with_work, "-m", "Without the dropped work")
    return (await tree.git("commit-tree", *options, f"{without_work}^{{tree}}")).strip()


async def _read_remaining_conflicts(tree: WorkingTree, conflicts: dict[str, FileConflict]) -> dict[str, FileConflict]:
    """Return those of several steps' ``conflicts`` whose files still exist, each with its present content."""
    return {
        path: replace(conflicts[path], content=object_id, is_with_base=False)
        for path, object_id in (await read_object_ids(tree, conflicts)).items()
    }


async def restart_with_revert(tree: WorkingTree, record: WorkspaceRecord, issue: int | None) -> WorkspaceRecord:
    """Make the revert of ``issue`` part of a workspace's unpublished work, and return the updated record.

    Work on the revert of another issue is given up, since that was reopened or is out by now.
    """
    commit = record.commit
    conflicts = dict(record.conflicts)
    if record.reverted_issue:
        commit = record.start
        conflicts = {path: conflict for path, conflict in conflicts.items() if conflict.is_with_base}
        await tree.check_out(commit, clean=False)
    if issue and (commits := await list_commits_to_revert(tree.git, record.pushed, record.base, issue)):
        commit, new_conflicts = await revert_commits(tree, commit, commits)
        conflicts |= new_conflicts
    return replace(record, commit=commit, conflicts=conflicts, reverted_issue=issue, set_up=False)


async def describe_revert(git: Git, record: WorkspaceRecord) -> str:
    """Return the commit message for a workspace's unpublished revert, or "" if it has none."""
    issue = record.reverted_issue
    if issue and (commits := await list_commits_to_revert(git, record.pushed, record.base, issue)):
        return build_revert_message(commits, issue)
    return ""
