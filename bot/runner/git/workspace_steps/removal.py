"""Removes a workspace or parts of it, and keeps the work that GitHub lacks."""

import asyncio
import secrets
from collections.abc import Sequence
from pathlib import Path

from bot.record.proof import UnpublishedReason
from bot.runner.git.diff import read_diff
from bot.runner.git.litter import find_litter
from bot.runner.git.local_files import remove_local_files
from bot.runner.git.program import Git
from bot.runner.git.record import WorkspaceRecord, read_record
from bot.runner.git.tree import WorkingTree
from bot.runner.git.unpublished.ignored import judge_ignored_files
from bot.runner.git.unpublished.unseen import find_unseen_changes
from bot.runner.git.work_folder import WorkFolder, name_test_checkout
from bot.runner.git.workspace_steps.base import WorkspaceBase
from bot.system.files import remove_file, remove_tree, replace_file
from bot.toolchains.toolchain import LINKS_FOLDER


class RemovalSteps(WorkspaceBase):
    """The steps that free the disk space of a workspace."""

    def was_renamed(self) -> bool:
        """Return whether an attempt has meanwhile taken the workspace under a new name of its repository."""
        stored_record = read_record(self._record_file)
        return stored_record is not None and stored_record.ref != self.ref

    async def remove_published_files(self) -> None:
        """Remove the working tree and its siblings. The record stays, so :meth:`prepare` brings them back.

        A tree that may have anything that GitHub lacks stays, and loses only packages, caches and siblings.
        """
        async with self._run_locked_step("remove the workspace of") as git:
            await asyncio.to_thread(remove_tree, self._trash_folder)
            if self.path.exists():
                tree = await self._sync_tree_and_record(git)
                await self._remove_local_files(tree)
                ignored = await tree.list_untracked("--ignored")
                if await self._may_have_unpublished_work(tree, ignored):
                    await self._remove_set_up_while_locked(git)
                    for path in find_litter(ignored):
                        await asyncio.to_thread(remove_tree, self.path / path)
                    return
            await self._remove_folders()

    async def _may_have_unpublished_work(self, tree: WorkingTree, ignored: Sequence[str]) -> bool:
        record = self._record
        start = record.start or record.pushed
        if not record.pushed or record.sent or record.conflicts or record.had_conflicts:
            return True
        # The runner does not see the commits and stashes of a submodule.
        if tree.uncommittable_paths or tree.has_other_work() or record.submodule_heads:
            return True
        reasons = judge_ignored_files(self.path, {*ignored}.difference(record.installed))
        unseen = {*await find_unseen_changes(tree, self.path)} - record.unpublished.of_set_up
        if unseen or {*reasons.values()} - {UnpublishedReason.BY_PRODUCT}:
            return True
        return start != record.commit and bool(await read_diff(self._clone.git, start, record.commit))

    async def remove_set_up_files(self) -> None:
        """Remove the siblings and what the set-up has installed. The next attempt sets up again."""
        async with self._run_locked_step("remove the packages of") as git:
            if self.path.exists():
                await self._remove_set_up_while_locked(git)

    async def _remove_set_up_while_locked(self, git: Git) -> None:
        self._record.set_up = False
        self._save_record(busy=self._record.busy)
        await self._remove_installed_files(git)
        await asyncio.to_thread(self._work_folder.remove_copies)

    async def _remove_local_files(self, tree: WorkingTree) -> None:
        """Remove the local files, so that a tree which is kept has no secrets. The next attempt places them again."""
        record = self._record
        if record.local_files:
            await remove_local_files(tree, self.path, record.local_files)
            record.local_files = {}
            record.local_files_digest = ""
            self._save_record(busy=record.busy)

    async def _remove_installed_files(self, git: Git) -> None:
        tree = await self._open_tree(git)
        await asyncio.to_thread(remove_tree, self.path / LINKS_FOLDER)
        for path in self._record.installed:
            await tree.git("--literal-pathspecs", "clean", "-fdqX", "--", path)

    async def remove(self) -> None:
        """Remove the workspace. Unpublished work stays on this machine, and ``set_aside_location`` says where."""
        async with self._run_locked_step("remove the workspace of") as git:
            if self._record_file.exists():
                await self._remove_while_locked(git)

    async def _remove_while_locked(self, git: Git) -> None:
        await asyncio.to_thread(remove_tree, self._trash_folder)
        if self.path.exists():
            tree = await self._sync_tree_and_record(git)
            await self._remove_local_files(tree)
            if tree.has_other_work():
                await self._clone.import_other_refs(git, self.path, self._record)
            if tree.uncommittable_paths:  # No commit has these files.
                self.set_aside_location = str(self._path_stem.with_suffix(f".kept-{secrets.token_hex(4)}"))
                replace_file(self.path, Path(self.set_aside_location))
        await self._remove_folders()
        if ref := await self._clone.archive_branch(self._record):
            self.set_aside_location = self.set_aside_location or f"{ref} of {self._clone.path}"
        remove_file(self._record_file)
        self._record = WorkspaceRecord(self.ref, self._record.remote, self.branch)

    async def _remove_folders(self) -> None:
        if self.path.exists():
            # Rename it first, since a half-deleted tree would look like the agent's work.
            await asyncio.to_thread(replace_file, self.path, self._trash_folder)
        await asyncio.to_thread(self._work_folder.remove)
        await asyncio.to_thread(remove_tree, self._trash_folder)
        # A runner that was killed during the tests has left their checkout.
        await asyncio.to_thread(WorkFolder(self._clone, name_test_checkout(self.ref.number)).remove)
