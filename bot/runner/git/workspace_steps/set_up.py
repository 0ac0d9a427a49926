"""Puts siblings and dependencies into a workspace, and tells the set-up's files from the agent's work."""

import asyncio
import time
from collections.abc import Mapping, Sequence

from bot.record.proof import UnpublishedReason
from bot.runner.git import rebasing
from bot.runner.git.local_files import (
    LocalFiles,
    UnplacedFile,
    digest_placed_files,
    list_edited_files,
    remove_local_files,
    write_local_files,
)
from bot.runner.git.program import Git
from bot.runner.git.served import ServedCopy
from bot.runner.git.unpublished.unseen import find_unseen_changes
from bot.runner.git.unpushed_secrets import refuse_unpushed_secrets
from bot.runner.git.work_folder import SPARE_TREE_NAME, Copy
from bot.runner.git.workspace_steps.removal import RemovalSteps
from bot.system.files import remove_tree, replace_file


class SetUpSteps(RemovalSteps):
    """The steps before and after the set-up commands of a profile."""

    async def place_siblings(self, copies: Sequence[Copy], unmerged_libraries: Sequence[Copy] = ()) -> None:
        """Put exactly these ``copies`` beside the workspace, and undo what agents have changed in them.

        If they or the ``unmerged_libraries`` among them have changed, the set-up has to run again.
        """
        async with self._run_locked_step("place the other checkouts of") as git:
            record = self._record
            edits = await self._work_folder.find_edits(git, copies)
            record.unpublished.note_undone(edits, UnpublishedReason.OTHER_REPOSITORY)
            commits = tuple(copy.commit for copy in copies)
            linked_commits = tuple(copy.commit for copy in unmerged_libraries)
            has_changed = (commits, linked_commits) != (record.siblings, record.stand_ins)
            record.set_up &= not has_changed
            self._save_record(busy=record.busy)
            if has_changed and record.siblings:
                # A package manager would keep what it has built from the earlier files.
                await self._remove_installed_files(git)
                await asyncio.to_thread(self._work_folder.remove_copies)
            await self._make_room_for(git, copies)
            record.set_up &= await self._work_folder.sync_copies(git, copies)
            record.siblings = commits
            record.stand_ins = linked_commits
            self._save_record(busy=record.busy)

    async def place_local_files(self, files: LocalFiles) -> UnplacedFile | None:
        """Give the workspace exactly these local ``files``, or say why that is impossible.

        If it had others, or an agent has changed them, the set-up has to run again.
        """
        if not (files.digest or self._record.local_files or self._record.local_files_digest):
            return None
        async with self._run_locked_step("place the local files of") as git:
            record = self._record
            is_intact = digest_placed_files(self.path, record.local_files) == record.local_files
            if is_intact and record.local_files_digest == files.digest:
                return None
            record.set_up = False
            record.unpublished.note_undone(list_edited_files(self.path, record.local_files), UnpublishedReason.IGNORED)
            self._save_record(busy=record.busy)
            tree = await self._open_tree(git)
            if record.local_files_digest != files.digest:  # A build may have their values, or another person's code.
                await self._remove_installed_files(git)
                if files.withheld_names:  # An agent may have left a copy, such as .env.backup, or have staged one.
                    await tree.git("clean", "-fdqX")
                    await refuse_unpushed_secrets(self._clone, tree.git, record.parents, self._rules)
            await remove_local_files(tree, self.path, {*record.local_files, *files.withheld})
            # The paths are recorded first, so that no kill leaves a file of which the record knows nothing.
            record.local_files = dict.fromkeys((file.path for file in files.given), "")
            record.local_files_digest = ""
            self._save_record(busy=record.busy)
            unplaced = await write_local_files(tree, self.path, files.given)
            record.local_files = {} if unplaced else digest_placed_files(self.path, record.local_files)
            record.local_files_digest = "" if unplaced else files.digest
            self._save_record(busy=record.busy)
            return unplaced

    async def write_dependency_files(self, served: Sequence[ServedCopy], link_files: Mapping[str, str]) -> None:
        """Write the copies of private dependencies and the files of a link, after :meth:`place_siblings`."""
        async with self._run_locked_step("serve the dependencies of") as git:
            (await self._open_tree(git)).write_dependency_files(served, link_files)

    async def write_builds(self, archives: Mapping[str, bytes]) -> None:
        """Give the workspace its own copies of the siblings' ``archives``."""
        async with self._run_locked_step("copy the other checkouts' builds for") as git:
            (await self._open_tree(git)).write_builds(archives)

    async def _make_room_for(self, git: Git, copies: Sequence[Copy]) -> None:
        """Move the working tree if it has the name of a copy, or if an earlier version made it outside its folder.

        The files that its set-up installed are removed, since they may name the old path.
        """
        is_name_taken = self.path.name.casefold() in (copy.name.casefold() for copy in copies)
        if is_name_taken or (copies and self.path == self._path_stem):
            await self._remove_installed_files(git)
            target = self._work_folder.path / SPARE_TREE_NAME
            target.parent.mkdir(exist_ok=True)
            await asyncio.to_thread(remove_tree, target)
            replace_file(self.path, target)

    async def begin_set_up(self) -> None:
        """Prepare the files for the set-up commands. Whatever is written from now on is not part of the work."""
        async with self._run_locked_step("set up") as git:
            self._save_record(busy=True)
            tree = await self._open_tree(git)
            await tree.check_out(self.commit_to_set_up, clean=False)
            self._untracked_before_set_up = {*await tree.list_untracked(), *await tree.list_untracked("--ignored")}

    async def finish_set_up(self, *, must_run_again: bool = False) -> None:
        """Record that the set-up has ended without a failure that stops the work.

        The files that it has added stay, and git ignores them. Its changes to other files are undone.
        """
        async with self._run_locked_step("record the set-up of") as git:
            tree = await self._open_tree(git)
            await tree.check_out(self._record.commit, clean=False)
            tree.ignore_paths({*await tree.list_untracked()} - self._untracked_before_set_up)
            installed = {*await tree.list_untracked("--ignored")} - self._untracked_before_set_up
            self._record.installed = tuple(sorted(installed.union(self._record.installed)))
            await self._work_folder.record_built_files(git)
            self._record.unpublished.of_set_up = {*await find_unseen_changes(tree, self.path)}
            self._record.submodule_heads = await tree.read_submodule_heads()
            self._record.unpublished.set_up_ended_ns = time.time_ns()
            self._record.local_files = digest_placed_files(self.path, self._record.local_files)
            self._record.set_up = not must_run_again
            await rebasing.mark_conflicts_in_index(tree, self._record)
            self._save_record(busy=False)

    async def undo_set_up(self) -> None:
        """Remove what a failed set-up has written, so that an agent can work here."""
        async with self._run_locked_step("undo the set-up of") as git:
            await rebasing.mark_conflicts_in_index(await self._sync_tree_and_record(git), self._record)
            self._save_record(busy=False)
