"""Merges commits in the runner's clone, only to learn which files that gives. Nothing of it is pushed."""

from collections.abc import Sequence

from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget, check_out_fresh
from bot.runner.git.own_commits import record_own_commits
from bot.runner.git.program import GitFailed
from bot.runner.git.rebasing import read_unmerged_entries
from bot.runner.git.workspaces import WorkspaceStore

_CHECKOUT_NAME = "merge"


async def try_merge(workspaces: WorkspaceStore, base: BaseCommit, heads: Sequence[str]) -> str | None:
    """Return the commit with ``heads`` merged into ``base``, or ``None`` if they conflict. Raises Outage, OSError."""
    clone = workspaces.get_clone(base.remote)
    commit = base.commit
    for head in heads:
        if await clone.is_ancestor(commit, head):
            commit = head
        elif merged := await _merge_in_checkout(workspaces, base, commit, head):
            commit = merged
            record_own_commits(clone.path, [merged])
        else:
            return None
    return commit


async def _merge_in_checkout(workspaces: WorkspaceStore, base: BaseCommit, commit: str, head: str) -> str | None:
    """Merge ``head`` into ``commit`` in a working tree, since the oldest supported git needs one for that."""
    target = CheckoutTarget(_CHECKOUT_NAME, base.branch, commit, base)
    async with check_out_fresh(workspaces, target, ()) as checkout:
        tree = checkout.tree
        # With a fixed time, the same merge has the same id, and what was built or tested with it still counts.
        time = (await tree.git("log", "-1", "--format=%cI", head)).strip()
        git = tree.git.in_folder(checkout.folder.tree, GIT_AUTHOR_DATE=time, GIT_COMMITTER_DATE=time)
        await tree.names.make_way_for(head)
        try:
            await git("merge", "--quiet", "--no-ff", "-m", f"Merge {head}", head)
        except GitFailed:
            if await read_unmerged_entries(tree):
                return None
            raise
        await checkout.clone.import_commit(checkout.git, checkout.folder.tree, base.branch)
        return (await git("rev-parse", "HEAD")).strip()
