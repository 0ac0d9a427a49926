"""What all steps of a workspace share: its record, its lock and its working tree."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from copy import replace
from pathlib import Path

from bot.basics.errors import Outage
from bot.record.reverts import MergedChange
from bot.runner.git import rebasing
from bot.runner.git.author import UserCommitMaker
from bot.runner.git.check import PublishRules
from bot.runner.git.clone import BareClone, BranchMissing, ConfiguredBaseMissing
from bot.runner.git.diff import read_diff
from bot.runner.git.kept_work import describe_kept_work
from bot.runner.git.program import Git, GitFailed, sanitize_message
from bot.runner.git.record import WorkspaceRecord, read_record, write_record
from bot.runner.git.tidying import tidy_commit
from bot.runner.git.tree import WorkingTree
from bot.runner.git.unpublished.shelved import find_shelved_work
from bot.runner.git.work_folder import WorkFolder
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.remote import RemoteRepository


class WorkspaceBase:
    """The state of a workspace, and the means to keep its record and its files in step."""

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
        self._shared_branch = record.joint_branch
        self._clone = clone
        self._author = UserCommitMaker(self._git, self._clone.path, record.remote.clone_url)
        self._untracked_before_set_up = set[str]()
        self.ref = record.ref
        self.wanted_base = record.remote.base_branch
        """The branch from which :meth:`prepare` starts work that has not begun."""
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
        self.changes_to_revert: tuple[MergedChange, ...] = ()
        """The merged pull requests that the issue takes back, the newest first."""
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
        self.base = self._record.base_of_new_pull if self._record.commit else self.wanted_base
        """The branch into which the work goes. Each look at GitHub sets it to that of its pull request."""

    def replace_rules(self, rules: PublishRules) -> None:
        self._rules = rules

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
        return self._shared_branch or self._record.branch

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
        return self.ref.number in self.joined_issues if self._shared_branch else bool(self._record.pushed)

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

    def _describe_kept_work(self) -> str:
        return describe_kept_work("The work", self.path, self._git.environment)

    @asynccontextmanager
    async def _run_locked_step(self, activity: str) -> AsyncIterator[Git]:
        """Lock the workspace, reload its record, and yield a ``Git`` that holds the lock.

        An error of git or of the file system is raised as an Outage whose message names ``activity``.
        """
        try:
            self._clone.make_folder()
            async with self._git.take_lock(self._path_stem.with_suffix(".lock")) as git:
                self._load_record()
                yield git
        except (GitFailed, OSError) as error:
            kept_note = f". {self._describe_kept_work()}" if self.path.exists() else ""
            message = f"cannot {activity} {self.ref}: {sanitize_message(str(error))}{kept_note}"
            if isinstance(error, BranchMissing) and error.configured_base:
                raise ConfiguredBaseMissing(message, error.configured_base) from None
            raise Outage(message) from None

    async def _open_tree(self, git: Git) -> WorkingTree:
        """Return the working tree, after making its ``.git`` safe for the runner's git."""
        if self.path != self._path_stem:
            self._work_folder.create()
        intent = self._record.intent
        rules = replace(self._rules, named_files=intent.named_files, changes_modes=intent.changes_modes)
        # The profile may no longer list a file that is still here.
        rules = replace(rules, local_paths=(*rules.local_paths, *self._record.local_files))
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
            subject = await tree.find_own_subject(record.commit, commit)
            record.intent = replace(record.intent, subject=self._rules.secrets.mask(subject))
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
