"""Finds the files from which an agent started, so that a merge of the base or a revert is not taken for its change."""

from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass

from bot.record.reverts import MergedChange
from bot.runner.git.clone import BareClone
from bot.runner.git.fixed_answers import ask_once, read_tree_id
from bot.runner.git.fresh_checkout import CheckoutTarget, check_out_fresh
from bot.runner.git.rebasing import apply_and_commit
from bot.runner.git.reverting import list_commits_to_revert, revert_commits, revert_merges
from bot.runner.git.tree_entries import TreeEntry, read_entries
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.testing.earlier_tests.tree import replace_entries


@dataclass(frozen=True, slots=True)
class StartFinder:
    """Builds scratch commits in the checkout that ``target`` names. Its methods raise Outage and OSError."""

    workspaces: WorkspaceStore
    target: CheckoutTarget

    @property
    def _clone(self) -> BareClone:
        return self.workspaces.get_clone(self.target.base.remote)

    async def find_starts(self, commit: str) -> Sequence[str]:
        """Return the parent of ``commit``, or the merge of its parents.

        A merge with conflicts gives two commits, one for each side, since the tests of both must still pass.
        """
        parent, *merged = (await ask_once(self._clone.git, "rev-parse", f"{commit}^@", about=[commit])).split()
        if not merged:
            return [parent]
        starts = {}
        for side in ("theirs", "ours"):
            start = await self._merge(parent, merged[0], side)
            starts[await read_tree_id(self._clone.git, start)] = start
        return [*starts.values()]

    async def add_base(self, commit: str) -> str:
        """Return ``commit`` with what the base has changed since."""
        base = self.target.base.commit
        if await self._clone.is_ancestor(base, commit):
            return commit
        return await self._merge(commit, base, "theirs")

    async def remove_issue(self, start: str, issue: int) -> str:
        """Return ``start`` without the work of a dropped ``issue``. A file with a conflict is as on the base."""
        git = self._clone.git
        base = self.target.base.commit
        commits = await list_commits_to_revert(git, start, base, issue)
        if not commits:
            return start
        async with check_out_fresh(self.workspaces, self.target, ()) as checkout:
            reverted, conflicts = await revert_commits(checkout.tree, start, commits)
            await self._clone.import_commit(checkout.git, checkout.folder.tree, self.target.branch)
        base_entries = await read_entries(git, base)
        entries = {path: base_entries.get(path) for path in conflicts}
        return await replace_entries(git, reverted, entries)

    async def remove_merges(self, start: str, changes: Sequence[MergedChange]) -> str:
        """Return ``start`` without the merged ``changes``. A file with a conflict stays, since it has later work."""
        async with check_out_fresh(self.workspaces, self.target, ()) as checkout:
            reverted, conflicts = await revert_merges(checkout.tree, start, changes)
            await self._clone.import_commit(checkout.git, checkout.folder.tree, self.target.branch)
        if not conflicts:
            return reverted
        entries = await read_entries(self._clone.git, start)
        return await replace_entries(self._clone.git, reverted, {path: entries.get(path) for path in conflicts})

    async def _merge(self, ours: str, theirs: str, side: str) -> str:
        """Merge two commits, and resolve each conflict for ``side``. A file that either has deleted is gone."""
        target = replace(self.target, commit=ours)
        async with check_out_fresh(self.workspaces, target, ()) as checkout:
            command = ("merge", "--no-ff", "--no-commit", f"--strategy-option={side}", theirs)
            merge, conflicts = await apply_and_commit(checkout.tree, ours, *command)
            await self._clone.import_commit(checkout.git, checkout.folder.tree, target.branch)
        deleted: dict[str, TreeEntry | None] = {
            path: None for path, conflict in conflicts.items() if conflict.is_deleted
        }
        return await replace_entries(self._clone.git, merge, deleted) if deleted else merge
