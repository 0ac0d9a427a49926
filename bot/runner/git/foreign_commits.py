"""Finds out whether a branch has work that no runner pushed."""

from collections.abc import Collection, Sequence

from bot.runner.git.diff import read_diff
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.scratch_merge import try_merge
from bot.runner.git.workspaces import WorkspaceStore


async def has_foreign_commit(
    workspaces: WorkspaceStore, base: BaseCommit, head: str, own_commits: Collection[str], excused_heads: Sequence[str]
) -> bool:
    """Return whether ``head`` has a commit that is none of ``own_commits``, and no clean merge of the base.

    The history up to each of ``excused_heads`` does not count. Raises Outage and OSError.
    """
    git = workspaces.get_clone(base.remote).git
    excluded = (f"^{commit}" for commit in (base.commit, *excused_heads))
    history = await git("rev-list", "--parents", "--ignore-missing", head, *excluded, "--")
    for commit, *parents in map(str.split, history.splitlines()):
        if commit not in own_commits and not await is_clean_merge_of_base(workspaces, base, commit, parents):
            return True
    return False


async def is_clean_merge_of_base(
    workspaces: WorkspaceStore, base: BaseCommit, commit: str, parents: Sequence[str]
) -> bool:
    clone = workspaces.get_clone(base.remote)
    if len(parents) != 2 or not await clone.is_ancestor(parents[1], base.commit):
        return False
    merged = await try_merge(workspaces, BaseCommit(base.repository, base.remote, base.branch, parents[1]), parents[:1])
    return merged is not None and not await read_diff(clone.git, merged, commit)
