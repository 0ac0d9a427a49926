"""Manages the workspace of an issue, from its first attempt to its removal.

The workspace is scratch: its commits are never pushed. Each push is one new commit, built in the runner's
clone from the files that were checked and tested. Each step may be killed at any moment, and repeated. Each
step first commits what an agent has left, so nothing is lost.
"""

import asyncio
import secrets
import time
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import asynccontextmanager
from copy import deepcopy
from dataclasses import replace
from pathlib import Path

from bot.basics.errors import Outage
from bot.record.proof import UnpublishedChange, UnpublishedReason
from bot.runner.git import rebasing, reverting, starting_over
from bot.runner.git.author import UserCommitMaker
from bot.runner.git.branches import (
    build_branch_name,
    check_not_rejected,
    choose_branch,
    find_base_branch,
    find_base_of_pull,
    list_earlier_branches,
)
from bot.runner.git.changes import CheckedChanges
from bot.runner.git.check import MAX_FINDINGS_PER_MESSAGE, PathProblem, PublishRules, check_changes, describe_findings
from bot.runner.git.clone import ORIGIN_REF_PREFIX, BareClone, PushRejected
from bot.runner.git.diff import read_diff, read_diff_digest
from bot.runner.git.intent import WorkIntent
from bot.runner.git.issue_trailers import add_issue_trailer, find_joined_issues, read_branch_commits
from bot.runner.git.litter import find_litter
from bot.runner.git.program import Git, GitFailed, sanitize_message
from bot.runner.git.push_errors import (
    ContentRefused,
    ForeignCommitsConflict,
    NeedsPerson,
    PlanBranchConflict,
    PullClosed,
    ResultOutdated,
    WorkflowsUnapproved,
)
from bot.runner.git.record import WorkspaceRecord, read_record, write_record
from bot.runner.git.served import ServedCopy
from bot.runner.git.tidying import tidy_commit
from bot.runner.git.tree import WorkingTree
from bot.runner.git.unpublished.ignored import find_changed_products, judge_ignored_files
from bot.runner.git.unpublished.shelved import find_shelved_work
from bot.runner.git.unpublished.unseen import find_converted_line_ends, find_unseen_changes
from bot.runner.git.unpublished_ledger import make_printable
from bot.runner.git.work_folder import SPARE_TREE_NAME, Copy, WorkFolder, name_test_checkout
from bot.runner.git.workflows import (
    find_guarded_changes,
    lacks_workflow_right,
    needs_workflow_right,
    read_workflow_diff,
)
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.remote import RemoteRepository
from bot.system.files import remove_file, remove_tree, replace_file
from bot.system.terminal import shell_join
from bot.text.exact_diff import digest_exact_diff
from bot.text.issue_commits import make_subject_distinct
from bot.toolchains.toolchain import LINKS_FOLDER

Refs = Mapping[str, str]
"""The commit id of each git ref."""


class Workspace:
    """The working tree in which agents work on one issue, with the steps that prepare, check and publish the work.

    Call :meth:`prepare` first, and call any method only while no agent runs here. The methods raise Outage.
    """

    def __init__(
        self,
        clone: BareClone,
        pulls: PullRequestClient,
        record: WorkspaceRecord,
        rules: PublishRules,
        *,
        is_repair: bool = False,
    ) -> None:
        self._pulls = pulls
        self._git = clone.unbound_git
        self._record = record
        self._rules = rules
        self._is_repair = is_repair
        self._wanted_branch = record.joint_branch or record.branch
        self._joint_branch = record.joint_branch
        self._clone = clone
        self._author = UserCommitMaker(self._git, self._clone.path, record.remote.clone_url)
        self._untracked_before_set_up = set[str]()
        self.ref = record.ref
        self.base = record.remote.default_branch
        self._work_folder = WorkFolder(self._clone, self.ref.number, self.ref.repo.name)
        self._path_stem = self._clone.folder / str(self.ref.number)
        """The path that, with different suffixes, names the files about the workspace.

        Earlier versions of ecos had the workspace itself at this path.
        """
        self.joined_issues: dict[int, str] = {}
        """The numbers of the issues that have work on the plan's branch, in the order in which they joined,
        each with its newest commit.
        """
        self.issue_to_revert: int | None = None
        """The dropped issue whose work :meth:`prepare` takes out of the files."""
        self.repairs_whole_pull = False
        self.is_persons_pull = False
        """Whether ``ref`` is the pull request itself. Its branch may have others, with other bases."""
        self.removed_commits: tuple[str, ...] = ()
        """The commits on the plan's branch whose work the bot has found to be taken out."""
        self.shared_objects_folder = self._clone.path / "objects"
        """The clone's folder of git objects, which the working tree borrows."""
        self.set_aside_location = ""
        """Where the unpublished work of a removed workspace or an ended pull request is kept; empty if there
        was none.
        """
        self._record_file = self._path_stem.with_suffix(".json")
        self._trash_folder = self._path_stem.with_suffix(".old")
        self._load_record()

    @property
    def path(self) -> Path:
        """The folder of the working tree.

        A workspace that an earlier version of ecos made stays in its old place until it gets siblings.
        """
        return self._path_stem if self._path_stem.exists() else self._work_folder.tree

    @property
    def siblings(self) -> tuple[Path, ...]:
        """The folders of the sibling repositories that are copied beside the working tree."""
        return self._work_folder.list_copies()

    @property
    def issues(self) -> tuple[int, ...]:
        """The numbers of the issues whose work is in the workspace's files."""
        return tuple(sorted({self.ref.number, *self.joined_issues}))

    @property
    def branch(self) -> str:
        """The name of the work's branch on GitHub.

        :meth:`prepare` may change it, if it finds an earlier branch or needs a new one.
        """
        if self._is_repair:
            return self._wanted_branch
        return self._joint_branch or self._record.branch

    @property
    def published_commit(self) -> str:
        """The commit on GitHub that has the issue's newest work."""
        return self.joined_issues.get(self.ref.number, self._record.pushed)

    @property
    def needs_setup(self) -> bool:
        return not self._record.set_up

    @property
    def commit(self) -> str:
        """The commit that has the workspace's files as the runner last saw them."""
        return self._record.commit

    @property
    def has_unpublished_commit(self) -> bool:
        """Whether :attr:`commit` has work of earlier attempts that was not pushed."""
        return self._record.commit != self._record.start

    @property
    def has_published_work(self) -> bool:
        """Whether the branch on GitHub has work on this issue."""
        return self.ref.number in self.joined_issues if self._joint_branch else bool(self._record.pushed)

    @property
    def has_work_of_other_issues(self) -> bool:
        return bool(self.joined_issues.keys() - {self.ref.number})

    @property
    def has_started_over(self) -> bool:
        """Whether the unpublished work is a script's result, which began with :meth:`start_over`."""
        return bool(self._record.result_parents)

    @property
    def had_conflicts(self) -> bool:
        """Whether the unpublished work began with conflicts, even if they are resolved by now."""
        return self._record.had_conflicts

    @property
    def commit_to_set_up(self) -> str:
        """The commit whose files the set-up gets.

        It could not read a file with conflict markers, and a refused path to a sibling would hide that sibling's pin.
        """
        record = self._record
        is_unfit = record.conflicts or record.has_sibling_path
        return (record.pushed or record.base) if is_unfit else record.commit

    @property
    def head_commit(self) -> str:
        """The newest commit of the branch on GitHub, as the runner last saw it."""
        return self._record.pushed

    @property
    def base_commit(self) -> str:
        """The commit of :attr:`base` that the work builds on."""
        return self._record.base

    @property
    def start_commit(self) -> str:
        """The commit on which the unpublished work began."""
        return self._record.start

    @property
    def merges_base(self) -> bool:
        """Whether the branch on GitHub lacks commits of the base, which a push would bring."""
        return len(self._record.parents) > 1

    @property
    def remote(self) -> RemoteRepository:
        return self._record.remote

    def _load_record(self) -> None:
        if stored_record := read_record(self._record_file):
            self._record = replace(stored_record, ref=self.ref, remote=self._record.remote)

    def _save_record(self, *, busy: bool) -> None:
        """Save the record. ``busy`` says that the files may be half written from now on."""
        self._record.busy = busy
        self._record.shows_conflicts &= not busy
        write_record(self._record_file, self._record)

    @asynccontextmanager
    async def _run_locked_step(self, activity: str) -> AsyncIterator[Git]:
        """Lock the workspace, reload its record, and yield a ``Git`` that holds the lock.

        An error of git or of the file system is raised as an Outage whose message names ``activity``.
        """
        try:
            self._clone.make_folder()
            async with self._git.hold_lock(self._path_stem.with_suffix(".lock")) as git:
                self._load_record()
                yield git
        except (GitFailed, OSError) as error:
            kept_note = f". The work is kept in {self.path}" if self.path.exists() else ""
            raise Outage(f"cannot {activity} {self.ref}: {sanitize_message(str(error))}{kept_note}") from None

    async def _open_tree(self, git: Git) -> WorkingTree:
        """Return the working tree, after making its ``.git`` safe for the runner's git."""
        if self.path != self._path_stem:
            self._work_folder.create()
        intent = self._record.intent
        rules = replace(self._rules, named_files=intent.named_files, changes_modes=intent.changes_modes)
        tree = WorkingTree(self.path, self._record.branch, git, rules)
        settings = await self._author.read_workspace_settings()
        tree.sanitize_git_folder(self._clone.path, self._record.remote.clone_url, settings)
        return tree

    async def _sync_tree_and_record(self, git: Git) -> WorkingTree:
        """Make the record's commit match the workspace's files, and make sure that the clone has that commit.

        Files that are missing or may be half written are restored from the record. Otherwise, what the agent
        has left is committed.
        """
        record = self._record
        is_gone = not self.path.exists()
        if record.busy or is_gone:
            record.set_up &= not is_gone
            self._save_record(busy=True)
            tree = await self._open_tree(git)
            await tree.check_out(record.commit, clean=not is_gone)
            record.submodule_heads = await tree.read_submodule_heads()
            self._save_record(busy=False)
            return tree
        tree = await self._open_tree(git)
        unmerged = await rebasing.read_unmerged_entries(tree)
        await rebasing.record_remaining_conflicts(tree, record, unmerged)
        self._save_record(busy=False)
        await rebasing.clear_unmerged_entries(tree, unmerged)
        heads = await tree.read_submodule_heads()
        if record.submodule_heads is not None:
            tree.moved_submodules = {path for path, _ in heads.items() - record.submodule_heads.items()}
        commit = await tree.commit_files(record.commit, record.start)
        if tree.has_agent_committed and not record.intent.subject:
            record.intent = replace(record.intent, subject=await tree.find_own_subject(record.commit, commit))
        if record.unpublished.undone:
            record.unpublished.forget_undone(await read_diff(tree.git, record.commit, commit))
        if record.start:
            commit = await tidy_commit(tree, record, commit)
        record.unpublished.shelved = await find_shelved_work(tree, replace(record, commit=commit))
        await rebasing.drop_edited_conflicts(tree, record)
        await self._store_commit_and_record(git, replace(record, commit=commit, submodule_heads=heads))
        return tree

    async def _store_commit_and_record(self, git: Git, record: WorkspaceRecord) -> None:
        """Fetch the commit of ``record`` into the clone if it is new, and save ``record`` as the current record."""
        if record.commit != self._record.commit:
            await self._clone.import_branch(git, self.path, record.branch)
        self._record = record
        self._save_record(busy=False)

    async def prepare(self, *, keeps_result: bool = False) -> tuple[str, ...]:
        """Create the workspace, or rebase its work onto what GitHub has now, and return the files with conflicts.

        A script's result is never rebased. It stays only with ``keeps_result``, and if nothing has moved.
        Raises PullClosed as well as Outage.
        """
        async with self._run_locked_step("clone and check out") as git:
            branch, refs = await self._choose_branch()
            if self._record.commit and self._record.branch != branch:
                await self._remove_while_locked(git)
            if not self._record.commit:
                self._initialize_record(branch, refs)
            tree = await self._sync_tree_and_record(git)
            await self._rebase_if_outdated(git, tree, refs, keeps_result=keeps_result)
            if self.issue_to_revert != self._record.reverted_issue:
                self._save_record(busy=True)
                reverted = await reverting.restart_with_revert(tree, self._record, self.issue_to_revert)
                await self._store_commit_and_record(git, reverted)
            await rebasing.mark_conflicts_in_index(tree, self._record)
            self._save_record(busy=False)
            return tuple(self._record.conflicts)

    async def _choose_branch(self) -> tuple[str, Refs]:
        """Choose the workspace's branch, set ``base``, and return the branch together with the fetched refs."""
        if self._joint_branch:
            return self._record.branch, await self._refresh_from_github()
        if self.is_persons_pull:  # People use a name again, and in ways that git cannot keep side by side.
            return build_branch_name(self.ref.number, ""), await self._refresh_from_github()
        if self._is_repair:
            return self.branch, await self._refresh_from_github()
        remote = self._record.remote
        refs = await self._clone.fetch(remote)
        current_branches = [self._record.branch] if self._record.commit else []
        earlier_branches = (*current_branches, *list_earlier_branches(refs, self.ref.number))
        branch, self.base = await choose_branch(self._pulls, self.ref, remote, earlier_branches, self._wanted_branch)
        if self.base != remote.default_branch or branch != self._wanted_branch:
            refs = await self._clone.fetch(remote, branch, self.base)
        return branch, refs

    async def _refresh_from_github(self) -> Refs:
        """Set ``base`` to the pull request's current base, fetch both branches, and return the refs.

        Work that has not yet joined a plan's branch moves on to the branch of the next round once that pull
        request has ended. Raises PullClosed.
        """
        pulls = self._pulls
        remote = self._record.remote
        base: str | None
        if self._joint_branch and not self._is_repair:
            self._joint_branch, base = await choose_branch(pulls, self.ref, remote, (), self._wanted_branch)
        elif self.is_persons_pull:
            base = await find_base_of_pull(pulls, self.ref, remote, self.branch)
        else:
            base = await find_base_branch(pulls, self.ref, remote, self.branch)
        if base is None:
            raise PullClosed("its pull request was closed meanwhile")
        self.base = base
        return await self._clone.fetch(self._record.remote, self.branch, base)

    def _initialize_record(self, branch: str, refs: Refs) -> None:
        """Set the first commit of a new workspace in its record.

        That is the work that this machine still has, or else the tip of GitHub's branch, or else the base.
        """
        record = self._record
        record.branch = branch
        record.pushed = refs.get(ORIGIN_REF_PREFIX + self.branch, "")
        local_commit = refs.get(f"refs/heads/{branch}") if not record.pushed else None
        record.commit = local_commit or record.pushed or refs[ORIGIN_REF_PREFIX + self.base]
        if not local_commit and not self.path.exists():
            record.start = record.commit
            record.base = "" if record.pushed else record.commit

    async def _rebase_if_outdated(self, git: Git, tree: WorkingTree, refs: Refs, *, keeps_result: bool = False) -> None:
        """Rebase the work if the branch or the base on GitHub is no longer the commit that the work builds on."""
        self._record.joint_branch = self._joint_branch
        record = replace(self._record)
        tip = refs.get(ORIGIN_REF_PREFIX + self.branch, "")
        base = refs[ORIGIN_REF_PREFIX + self.base]
        was_received = bool(record.sent) and await self._clone.was_push_received(record, tip)
        is_result_given_up = self.has_started_over and not keeps_result
        if was_received or is_result_given_up or (tip, base) != (record.pushed, record.base):
            self._save_record(busy=True)
            if not record.start:
                default_tip = refs[ORIGIN_REF_PREFIX + record.remote.default_branch]
                record.start = await rebasing.recover_start_commit(tree, record, default_tip)
            if was_received:  # That work is published, and a person may have taken it back since.
                record.start = record.sent
                record.intent = replace(record.intent, restarts_checks=False)
            record.sent = ""
            if self.has_started_over:
                await tree.check_out(record.commit, clean=True)
                record = replace(record, commit=record.start, result_parents=())
            await self._store_commit_and_record(git, await rebasing.rebase_work(tree, record, tip, base, self.base))
        tree.write_remote_refs(refs, self.base, self.branch)
        tree.write_default_branch(refs, record.remote.default_branch)
        self.joined_issues = await find_joined_issues(self._clone.git, self._record, self.removed_commits)

    async def place_siblings(self, copies: Sequence[Copy], stand_ins: Sequence[Copy] = ()) -> None:
        """Put exactly these ``copies`` beside the workspace, and undo what agents have changed in them.

        If they or the ``stand_ins`` among them have changed, the set-up has to run again.
        """
        async with self._run_locked_step("place the siblings of") as git:
            record = self._record
            edits = await self._work_folder.find_edits(git, copies)
            record.unpublished.note_undone(edits, UnpublishedReason.OTHER_REPOSITORY)
            commits = tuple(copy.commit for copy in copies)
            linked_commits = tuple(copy.commit for copy in stand_ins)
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

    async def write_dependency_files(self, served: Sequence[ServedCopy], link_files: Mapping[str, str]) -> None:
        """Write the copies of private dependencies and the files of a link, after :meth:`place_siblings`."""
        async with self._run_locked_step("serve the dependencies of") as git:
            (await self._open_tree(git)).write_dependency_files(served, link_files)

    async def write_builds(self, archives: Mapping[str, bytes]) -> None:
        """Give the workspace its own copies of the siblings' ``archives``."""
        async with self._run_locked_step("copy the siblings' builds for") as git:
            (await self._open_tree(git)).write_builds(archives)

    async def _remove_installed_files(self, git: Git) -> None:
        tree = await self._open_tree(git)
        await asyncio.to_thread(remove_tree, self.path / LINKS_FOLDER)
        for path in self._record.installed:
            await tree.git("--literal-pathspecs", "clean", "-fdqX", "--", path)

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

    @asynccontextmanager
    async def lock_plan_branch(self, first_name: str) -> AsyncIterator[None]:
        """Hold the lock that keeps other work on this machine from joining the plan's branch at the same time.

        ``first_name`` is the name of that branch in its first round, so the lock covers all rounds.
        """
        lock_file = self._clone.folder / f"{first_name.rpartition('/')[2]}.lock"
        async with self._git.hold_lock(lock_file):
            yield

    async def rebase_onto_newest_tip(self) -> bool:
        """Rebase the collected work onto the newest tip of its branch, and return whether it had to move.

        Raises the same exceptions as :meth:`publish`.
        """
        async with self._run_locked_step("fetch the branch of") as git:
            refs = await self._refresh_from_github()
            if await self._is_up_to_date(refs):
                return False
            await self._rebase_finished_work(git, refs)
            return True

    async def begin_set_up(self) -> None:
        """Prepare the files for the set-up commands. Whatever is written from now on is not part of the work."""
        async with self._run_locked_step("set up") as git:
            self._save_record(busy=True)
            tree = await self._open_tree(git)
            await tree.check_out(self.commit_to_set_up, clean=False)
            self._untracked_before_set_up = {*await tree.list_untracked(), *await tree.list_untracked("--ignored")}

    async def finish_set_up(self) -> None:
        """Record that the set-up has succeeded.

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
            self._record.set_up = True
            await rebasing.mark_conflicts_in_index(tree, self._record)
            self._save_record(busy=False)

    async def undo_set_up(self) -> None:
        """Remove what a failed set-up has written, so that an agent can work here."""
        async with self._run_locked_step("undo the set-up of") as git:
            await rebasing.mark_conflicts_in_index(await self._sync_tree_and_record(git), self._record)
            self._save_record(busy=False)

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
            workspace_findings = tree.uncommittable_paths | {
                path: PathProblem.DELETED if conflict.is_deleted else PathProblem.CONFLICT
                for path, conflict in record.conflicts.items()
            }
            diffs_by_parent = {parent: diffs[parent] for parent in record.parents}
            rules = replace(self._rules, siblings=self.siblings)
            findings = await check_changes(self._clone.git, diffs_by_parent, workspace_findings, rules)
            record.has_sibling_path = PathProblem.SIBLING_PATH in findings.values()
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
                findings=findings,
            )

    async def has_changed_since(self, commit: str) -> bool:
        """Return whether the files differ from those of ``commit``, which is an earlier value of :attr:`commit`."""
        async with self._run_locked_step("collect the work on") as git:
            await self._sync_tree_and_record(git)
            return bool(await read_diff(self._clone.git, commit, self.commit))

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
            restored.unpublished.note_undone(await self._list_edits_since(earlier), UnpublishedReason.MEND_TAKEN_BACK)
            await self._store_commit_and_record(git, restored)

    async def _list_edits_since(self, earlier: WorkspaceRecord) -> set[str]:
        """List the files that the work has changed since ``earlier``, without those that a rebase has brought."""
        git = self._clone.git
        own_paths = {path for row in (earlier, self._record) for path in await read_diff(git, row.start, row.commit)}
        return own_paths.intersection(await read_diff(git, earlier.commit, self.commit))

    def get_intent(self, turn: int) -> WorkIntent:
        return self._record.intent if self._record.intent.turn == turn else WorkIntent(turn)

    async def save_intent(self, intent: WorkIntent) -> None:
        """Store what was said about the work. It decides what :meth:`collect_changes` takes for work."""
        async with self._run_locked_step("record the task of"):
            self._record.intent = intent
            self._save_record(busy=self._record.busy)

    async def take_return_of_shelved_work(self, turn: int) -> bool:
        """Return whether the agent must get back what it has left in a stash or on another branch."""
        async with self._run_locked_step("look at the work on") as git:
            if (await self._open_tree(git)).has_other_work():
                await self._sync_tree_and_record(git)
                is_due = self._record.unpublished.take_return(turn)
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
            on_disk = make_printable(on_disk)
            ledger.seen_on_disk.update(on_disk)
            self._save_record(busy=record.busy)
            changed = await read_diff(self._clone.git, record.start, record.commit) if earlier else {}
            return ledger.list_changes(on_disk, earlier, changed)

    async def read_diff_digest(self, commit: str) -> str:
        """Return the digest of what ``commit`` would bring into the default branch; empty for another base."""
        if self.base != self.remote.default_branch:
            return ""
        return await read_diff_digest(self._clone.git, self._record.base, commit)

    async def read_pull_template(self) -> str:
        """Read the repository's template for pull requests; empty if it has none."""
        return await self._clone.read_pull_template(self._record.base)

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

    def raise_for_findings(self, changes: CheckedChanges) -> None:
        """Raise ContentRefused if the check has found any problem in ``changes``."""
        if changes.findings:
            raise ContentRefused(describe_findings(changes.findings, self._rules.secrets))

    async def publish(self, changes: CheckedChanges, commit: str) -> bool:
        """Push ``commit``, which :meth:`build_commit` made of ``changes``, and return whether the work is published.

        The result is False if people changed the branch or its base meanwhile. The work was then rebased, and
        must be collected and tested again. Besides Outage, this raises ContentRefused, PullClosed,
        PlanBranchConflict, ResultOutdated and NeedsPerson.
        """
        self.raise_for_findings(changes)
        async with self._run_locked_step("push the branch of") as git:
            refs = await self._refresh_from_github()
            if changes.commit == self.commit and await self._is_up_to_date(refs):
                if not commit or await self._push(git, changes, commit):
                    return True
                refs = await self._refresh_from_github()
            await self._rebase_finished_work(git, refs)
            return False

    async def _rebase_finished_work(self, git: Git, refs: Refs) -> None:
        """Rebase finished work onto ``refs``.

        Raises PullClosed, ResultOutdated, and for conflicts PlanBranchConflict or ForeignCommitsConflict.
        """
        if self._joint_branch != self._record.joint_branch:
            await check_not_rejected(self._pulls, self.ref, self._record.joint_branch)
        if self.has_started_over:
            raise ResultOutdated(f"{self.branch} or its base has changed meanwhile, so the script must run again")
        tree = await self._sync_tree_and_record(git)
        finished_record = replace(self._record, set_up=False)
        await self._rebase_if_outdated(git, tree, refs)
        self._save_record(busy=False)
        if not self._record.conflicts:
            return
        files = sanitize_message(", ".join(self._record.conflicts))
        problem = f"new commits on {self.branch} conflict in {files}"
        if self._joint_branch:
            # More may join before its agent's turn. Undo the rebase, so that the agent gets one set of markers.
            self._save_record(busy=True)
            await tree.check_out(finished_record.commit, clean=False)
            await self._store_commit_and_record(git, finished_record)
            raise PlanBranchConflict(f"{problem}, which its agent will resolve")
        raise ForeignCommitsConflict(f"{problem}. The work is kept in {self.path}")

    async def _is_up_to_date(self, refs: Refs) -> bool:
        """Return whether GitHub's branch is still where the work began, and its base has at most gained commits."""
        if self._joint_branch != self._record.joint_branch:
            return False
        if refs.get(ORIGIN_REF_PREFIX + self.branch, "") != self._record.pushed:
            return False
        return await self._clone.is_ancestor(self._record.base, refs[ORIGIN_REF_PREFIX + self.base])

    async def _push(self, git: Git, changes: CheckedChanges, commit: str) -> bool:
        """Push ``commit``. Return False if the branch changed or its pull request ended meanwhile."""
        record = self._record
        if self.branch == record.remote.default_branch:
            raise GitFailed("it is the default branch")
        record.sent = commit
        self._save_record(busy=record.busy)
        if guarded := await find_guarded_changes(self._clone.git, commit, changes.unpublished):
            diff = await read_workflow_diff(self._clone.git, record.start, commit, guarded)
            if digest_exact_diff(diff) != self._rules.approved_workflows:
                raise WorkflowsUnapproved(self._describe_push_by_hand(guarded, commit), diff, guarded)
        try:
            await self._clone.push(git, record, commit, self.branch)
        except PushRejected as rejection:
            if needs_workflow_right(guarded) and lacks_workflow_right(rejection):
                advice = self._describe_push_by_hand(guarded, commit)
                raise NeedsPerson(f"the token may not change workflows, and {advice}") from None
            record.sent = ""
            self._save_record(busy=record.busy)
            if rejection.is_stale:
                return False
            if rejection.is_about_content(changes.unpublished):
                raise ContentRefused(
                    f"GitHub refused the push: {rejection.describe_reason(self._rules.secrets)}"
                ) from None
            raise
        if self._joint_branch and not await find_base_branch(self._pulls, self.ref, record.remote, self.branch):
            return False  # Its pull request has just ended, perhaps without this commit.
        self._record = replace(
            record,
            commit=commit,
            pushed=commit,
            start=commit,
            sent="",
            had_conflicts=False,
            intent=replace(record.intent, restarts_checks=False),
            reverted_issue=None,
            result_parents=(),
        )
        self._record.unpublished.note_push()
        self._save_record(busy=True)
        (await self._open_tree(git)).move_branch_to(commit)
        self._save_record(busy=record.busy)
        self.joined_issues = await find_joined_issues(self._clone.git, self._record, self.removed_commits)
        return True

    async def build_commit(self, changes: CheckedChanges, message: str) -> str:
        """Create the commit that would publish ``changes``, and return its id, or "" if GitHub has them already.

        On a plan's branch, a clean merge of the base becomes a separate commit, so that the issue's commit
        has only the issue's work. Raises SigningFailed as well as Outage.
        """
        is_merge_wanted = self.merges_base and (self._is_repair or not self._joint_branch)
        if not (changes.edited or is_merge_wanted):
            return ""
        message = self._rules.secrets.mask(message)
        record = self._record
        parents = record.parents
        if self._joint_branch:
            if record.pushed and (record.intent.subject or record.intent.title):
                commits = await read_branch_commits(self._clone.git, record.pushed, record.base)
                message = make_subject_distinct(message, commits)
            revert_message = await reverting.describe_revert(self._clone.git, record)
            # With this issue's trailer, dropping it too would bring the reverted work back.
            message = revert_message or add_issue_trailer(
                message, self.ref.number, repairs_whole_pull=self.repairs_whole_pull
            )
            replaces_work = self.has_started_over and self.has_published_work
            if self.merges_base and changes.edited and not (record.had_conflicts or replaces_work):
                subject = f"Merge branch '{self.base}'"
                parents = (await self._author.create_commit(f"{record.start}^{{tree}}", parents, subject),)
        return await self._author.create_commit(changes.tree, parents, message)

    def _describe_push_by_hand(self, paths: Sequence[str], commit: str) -> str:
        target = (self._record.remote.clone_url, f"{commit}:refs/heads/{self.branch}")
        command = shell_join(("git", f"--git-dir={self._clone.path}", "push", *target))
        names = sanitize_message(", ".join(paths[:MAX_FINDINGS_PER_MESSAGE]))
        if unnamed := paths[MAX_FINDINGS_PER_MESSAGE:]:
            names += f" and {len(unnamed)} more"
        return f"the work on {self.ref} changes {names}. Review it in {self.path}, and push it yourself: {command}"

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

    async def remove(self) -> None:
        """Remove the workspace. Unpublished work stays on this machine, and ``set_aside_location`` says where."""
        async with self._run_locked_step("remove the workspace of") as git:
            if self._record_file.exists():
                await self._remove_while_locked(git)

    async def _remove_while_locked(self, git: Git) -> None:
        await asyncio.to_thread(remove_tree, self._trash_folder)
        if self.path.exists():
            tree = await self._sync_tree_and_record(git)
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
