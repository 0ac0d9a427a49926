"""Commits and checks what an agent has changed, and lists the changes that no commit has."""

import asyncio
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from copy import replace

from bot.record.proof import UnpublishedChange, UnpublishedReason
from bot.runner.git.changes import CheckedChanges
from bot.runner.git.check import PathProblem, check_changes, excuse_restored_content
from bot.runner.git.diff import read_diff
from bot.runner.git.intent import WorkIntent
from bot.runner.git.local_files import list_edited_files
from bot.runner.git.program import Git
from bot.runner.git.reverting import list_unreverted_paths, select_fetched_changes
from bot.runner.git.unpublished.ignored import find_changed_products, judge_ignored_files
from bot.runner.git.unpublished.unseen import find_converted_line_ends, find_unseen_changes
from bot.runner.git.unpublished_ledger import make_printable
from bot.runner.git.workspace_steps.base import WorkspaceBase


class CollectingSteps(WorkspaceBase):
    """The steps that turn the files of a workspace into checked changes."""

    @asynccontextmanager
    async def edit_index(self) -> AsyncIterator[Git]:
        """Yield a ``Git`` for changes of index and files, and commit the index as it is, with no guess at modes."""
        async with self._run_locked_step("change the files of") as git:
            tree = await self._sync_tree_and_record(git)
            self._save_record(busy=True)
            yield tree.git
            commit = await tree.commit_index("Unpublished work", self._record.commit, ())
            await self._store_commit_and_record(git, replace(self._record, commit=commit))

    async def collect_changes(self) -> CheckedChanges:
        """Commit what the agent has left, fetch it into the clone, and check it there."""
        async with self._run_locked_step("collect the work on") as git:
            tree = await self._sync_tree_and_record(git)
            record = self._record
            unseen = await find_unseen_changes(tree, self.path)
            if record.intent.changes_line_ends:
                unseen |= await find_converted_line_ends(tree)
            for path in unseen.keys() - record.unpublished.of_set_up:
                record.unpublished.note_undone([path], unseen[path])
            old_commits = {record.start, record.base, *record.parents}
            diffs = {old: await read_diff(self._clone.git, old, record.commit) for old in old_commits}
            workspace_problems = tree.uncommittable_paths | {
                path: PathProblem.DELETED if conflict.is_deleted else PathProblem.CONFLICT
                for path, conflict in record.conflicts.items()
            }
            diffs_by_parent = {parent: diffs[parent] for parent in record.parents}
            rules = replace(self._rules, siblings=self.siblings)
            problems = await check_changes(self._clone.git, diffs_by_parent, workspace_problems, rules)
            if problems and (reverted := await select_fetched_changes(self._clone.git, self.changes_to_revert)):
                for change in reverted:
                    diffs_by_parent[change.before] = await read_diff(self._clone.git, change.before, record.commit)
                remaining = await excuse_restored_content(self._clone.git, problems, diffs_by_parent, rules)
                problems = {**workspace_problems, **remaining}
            record.has_sibling_path = PathProblem.SIBLING_PATH in problems.values()
            self._save_record(busy=record.busy)
            unpublished = tuple(diffs[record.start])
            is_edited = bool(unpublished) or record.had_conflicts or record.intent.restarts_checks
            if self.has_started_over and self.has_published_work:
                # What the branch has already needs no second approval, and even an empty result replaces that.
                unpublished = tuple(path for path in unpublished if path in diffs[record.pushed])
                is_edited = True
            return CheckedChanges(
                commit=record.commit,
                files=tuple(diffs[record.base]),
                unpublished=unpublished,
                edited=is_edited,
                problems=problems,
            )

    async def has_changed_since(self, commit: str) -> bool:
        """Return whether the files differ from those of ``commit``, which is an earlier value of :attr:`commit`."""
        async with self._run_locked_step("collect the work on") as git:
            await self._sync_tree_and_record(git)
            return bool(await read_diff(self._clone.git, commit, self.commit))

    async def list_kept_paths(self) -> tuple[str, ...]:
        """List the files that the unpublished work of earlier attempts changes. It leaves the index as it is."""
        if not self.has_unpublished_commit:
            return ()
        return tuple(await read_diff(self._clone.git, self.start_commit, self.commit))

    def get_intent(self, repair_number: int) -> WorkIntent:
        return self._record.intent if self._record.intent.turn == repair_number else WorkIntent(repair_number)

    async def save_intent(self, intent: WorkIntent) -> None:
        """Store what was said about the work. It decides what :meth:`collect_changes` takes for work."""
        async with self._run_locked_step("record the task of"):
            self._record.intent = intent
            self._save_record(busy=self._record.busy)

    async def take_return_of_shelved_work(self, repair_number: int) -> bool:
        """Return whether the agent must get back what it has left in a stash or on another branch."""
        async with self._run_locked_step("look at the work on") as git:
            if (await self._open_tree(git)).has_other_work():
                await self._sync_tree_and_record(git)
                is_due = self._record.unpublished.take_return(repair_number)
                self._save_record(busy=False)
                return is_due
            return False

    async def list_unpublished(self, earlier: Sequence[UnpublishedChange] = ()) -> tuple[UnpublishedChange, ...]:
        """List all that agents have changed, and that the collected work lacks. ``earlier`` is the last push's list."""
        async with self._run_locked_step("look at the work on") as git:
            tree = await self._open_tree(git)
            record = self._record
            ledger = record.unpublished
            ledger.note_undone(await self._work_folder.find_edits(git), UnpublishedReason.OTHER_REPOSITORY)
            ignored = {*await tree.list_untracked("--ignored")}
            on_disk = await asyncio.to_thread(judge_ignored_files, self.path, ignored.difference(record.installed))
            if ledger.set_up_ended_ns:
                products = ignored.intersection(record.installed)
                on_disk |= await asyncio.to_thread(find_changed_products, self.path, products, ledger.set_up_ended_ns)
            on_disk = {path: reason for path, reason in on_disk.items() if path not in record.local_files}
            on_disk |= dict.fromkeys(list_edited_files(self.path, record.local_files), UnpublishedReason.IGNORED)
            on_disk = make_printable(on_disk)
            ledger.seen_on_disk.update(on_disk)
            self._save_record(busy=record.busy)
            changed = await read_diff(self._clone.git, record.start, record.commit) if earlier else {}
            reverted = await select_fetched_changes(self._clone.git, self.changes_to_revert)
            unreverted = await list_unreverted_paths(self._clone.git, reverted, record.commit)
            on_disk |= make_printable(dict.fromkeys(unreverted, UnpublishedReason.NOT_REVERTED))
            return ledger.list_changes(on_disk, earlier, changed)
