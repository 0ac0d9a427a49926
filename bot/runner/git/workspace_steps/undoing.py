"""Takes changes out of a workspace: an agent's work, or the files that tests have written."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from copy import deepcopy, replace

from bot.record.proof import UnpublishedReason
from bot.runner.git import starting_over
from bot.runner.git.diff import read_diff
from bot.runner.git.record import WorkspaceRecord
from bot.runner.git.workspace_steps.base import WorkspaceBase


class UndoingSteps(WorkspaceBase):
    """The steps that return a workspace to earlier files."""

    async def discard_work(self) -> tuple[str, ...]:
        """Undo all unpublished work, and return the files that still have conflicts with the base."""
        async with self._run_locked_step("discard the work on") as git:
            record = self._record
            self._save_record(busy=True)
            tree = await self._open_tree(git)
            await tree.check_out(record.start, clean=True)
            conflicts = {path: conflict for path, conflict in record.conflicts.items() if conflict.is_with_base}
            clean = replace(
                record,
                commit=record.start,
                conflicts=conflicts,
                had_conflicts=bool(conflicts),
                reverted_issue=None,
                set_up=False,
            )
            await self._store_commit_and_record(git, clean)
            return tuple(conflicts)

    async def start_over(self) -> bool:
        """Take the issue's published work out of the files, and return whether conflicts have prevented that.

        The workspace must have no unpublished work. The next push replaces the earlier work with one new commit.
        """
        async with self._run_locked_step("check out the base of") as git:
            record = self._record
            start: str | None = record.start
            if record.pushed:
                self._save_record(busy=True)
                tree = await self._open_tree(git)
                keeps_other_work = self.has_work_of_other_issues
                start = await starting_over.check_out_start(tree, record, keeps_other_work=keeps_other_work)
            if start is None:
                return True
            await self._store_commit_and_record(git, starting_over.start_record_over(record, start))
            return False

    def copy_record(self) -> WorkspaceRecord:
        """Return the state of the collected work, for :meth:`return_to`."""
        return deepcopy(self._record)

    async def return_to(self, earlier: WorkspaceRecord) -> None:
        """Undo all changes and rebases since ``earlier``. Nothing may have been pushed since."""
        async with self._run_locked_step("restore the work on") as git:
            if not self._record.commit:  # The workspace was removed.
                return
            self._save_record(busy=True)
            tree = await self._open_tree(git)
            await tree.check_out(earlier.commit, clean=False)
            await tree.git("clean", "-ffdq", "--exclude=[Nn][Uu][Ll]")  # The second -f removes nested repositories.
            await tree.names.align_disk()
            restored = replace(earlier, set_up=False, installed=self._record.installed)
            restored.unpublished = self._record.unpublished
            restored.unpublished.note_undone(await self._list_edits_since(earlier), UnpublishedReason.FIX_TAKEN_BACK)
            await self._store_commit_and_record(git, restored)

    async def _list_edits_since(self, earlier: WorkspaceRecord) -> set[str]:
        """List the files that the work has changed since ``earlier``, without those that a rebase has brought."""
        git = self._clone.git
        own_paths = {path for row in (earlier, self._record) for path in await read_diff(git, row.start, row.commit)}
        return own_paths.intersection(await read_diff(git, earlier.commit, self.commit))

    @asynccontextmanager
    async def discard_test_writes(self, commit: str = "") -> AsyncIterator[None]:
        """Discard the files that are written inside the block, except those that git ignores.

        Use this around tests and reviews, after :meth:`collect_changes`. With ``commit``, the block sees its files.
        """
        async with self._run_locked_step("test") as git:
            self._save_record(busy=True)
            if commit:
                await (await self._open_tree(git)).check_out(commit, clean=False)
        try:
            yield
        finally:  # Also after a stop, or what a person then edits here would be discarded too.
            async with self._run_locked_step("clean up after the tests of") as git:
                await self._sync_tree_and_record(git)
