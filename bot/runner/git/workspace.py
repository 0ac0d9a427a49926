"""The workspace of an issue, from its first attempt to its removal.

The workspace is scratch: its commits are never pushed. Each push is one new commit, built in the runner's clone from
the files that were checked and tested. Each step may be killed at any moment, and repeated. Each first commits what an
agent has left, so nothing is lost.
"""

import asyncio
import secrets
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path

from bot.errors import Outage
from bot.runner.git import carrying
from bot.runner.git.author import Author
from bot.runner.git.branches import (
    check_not_rejected,
    choose_branch,
    find_base,
    list_earlier_branches,
)
from bot.runner.git.changes import Changes
from bot.runner.git.check import Problem, Rules, check_changes, describe_findings
from bot.runner.git.clone import ORIGIN, Clone, PushRejected
from bot.runner.git.diff import read_diff
from bot.runner.git.joint import list_joined, mark_message
from bot.runner.git.litter import find_source_files
from bot.runner.git.obstacles import ForeignCommits, JointConflict, NeedsPerson, PullClosed, Refused
from bot.runner.git.program import Git, GitFailed, shown
from bot.runner.git.record import Record, read_record, write_record
from bot.runner.git.room import Copy, Room
from bot.runner.git.tidying import tidy_commit
from bot.runner.git.tree import Tree
from bot.runner.pulls import Pulls, Remote
from bot.system.files import remove_file, remove_tree, replace_file
from bot.system.terminal import join

Refs = Mapping[str, str]


class Workspace:
    """Call :meth:`prepare` first, and any method only while no agent runs here. They raise Outage."""

    def __init__(
        self, clone: Clone, pulls: Pulls, record: Record, rules: Rules, *, is_repair: bool = False
    ) -> None:
        self._pulls = pulls
        self._git = clone.plain_git
        self._record = record
        self._rules = rules
        self._is_repair = is_repair
        self._wanted_branch = record.joint_branch or record.branch
        self._joint_branch = record.joint_branch
        self._clone = clone
        self._author = Author(self._git, self._clone.path, record.remote.clone_url)
        self._before_set_up = set[str]()
        self.ref = record.ref
        self.base = record.remote.default_branch
        self._room = Room(self._clone, self.ref.number)
        self._stem = self._clone.folder / str(self.ref.number)
        """Names the files about the workspace. Earlier versions had the workspace itself here."""
        self.joined: dict[int, str] = {}
        """The issues on the plan's branch, each with its newest commit."""
        self.shared = self._clone.path / "objects"
        """The objects that ``path`` borrows."""
        self.set_aside = ""
        """Where the unpublished work of a removed workspace or an ended pull request is, if there was any."""
        self._file = self._stem.with_suffix(".json")
        self._load()

    @property
    def path(self) -> Path:
        """A workspace of an earlier version stays where it is until it gets siblings."""
        return self._stem if self._stem.exists() else self._room.tree

    @property
    def siblings(self) -> tuple[Path, ...]:
        return self._room.list_copies()

    @property
    def issues(self) -> tuple[int, ...]:
        """The issues whose work is in the files."""
        return tuple(sorted({self.ref.number, *self.joined}))

    @property
    def branch(self) -> str:
        """The one on GitHub. :meth:`prepare` may find an earlier branch or need a new one."""
        if self._is_repair:
            return self._wanted_branch
        return self._joint_branch or self._record.branch

    @property
    def published_commit(self) -> str:
        """The commit on GitHub that has the issue's newest work."""
        return self.joined.get(self.ref.number, self._record.pushed)

    @property
    def needs_setup(self) -> bool:
        return not self._record.set_up

    @property
    def commit(self) -> str:
        """The files when the runner last saw them."""
        return self._record.commit

    @property
    def base_commit(self) -> str:
        """The commit of :attr:`base` that the work builds on."""
        return self._record.base

    @property
    def merges_base(self) -> bool:
        """Whether the branch on GitHub lacks commits of the base, which a push would bring."""
        return len(self._record.parents) > 1

    @property
    def remote(self) -> Remote:
        return self._record.remote

    def _load(self) -> None:
        if stored := read_record(self._file):
            self._record = replace(stored, ref=self.ref, remote=self._record.remote)

    def _save(self, *, busy: bool) -> None:
        self._record.busy = busy
        self._record.shows_conflicts &= not busy
        write_record(self._file, self._record)

    @asynccontextmanager
    async def _step(self, what: str) -> AsyncIterator[Git]:
        try:
            self._clone.make_folder()
            async with self._git.locked(self._stem.with_suffix(".lock")) as git:
                self._load()
                yield git
        except (GitFailed, OSError) as error:
            kept = f". The work is kept in {self.path}" if self.path.exists() else ""
            raise Outage(f"cannot {what} {self.ref}: {shown(str(error))}{kept}") from None

    async def _open_tree(self, git: Git) -> Tree:
        self.path.parent.mkdir(exist_ok=True)
        tree = Tree(self.path, self._record.branch, git, self._rules)
        settings = await self._author.read_workspace_settings()
        tree.secure(self._clone.path, self._record.remote.clone_url, settings)
        return tree

    async def _settle(self, git: Git) -> Tree:
        """Afterwards the record's commit has the files of the workspace, and the clone has that commit."""
        record = self._record
        is_gone = not self.path.exists()
        if record.busy or is_gone:
            record.set_up &= not is_gone
            self._save(busy=True)
            tree = await self._open_tree(git)
            await tree.check_out(record.commit, clean=not is_gone)
            self._save(busy=False)
            return tree
        tree = await self._open_tree(git)
        unmerged = await carrying.read_unmerged(tree)
        await carrying.note_conflicts(tree, record, unmerged)
        self._save(busy=False)
        await carrying.clear_unmerged(tree, unmerged)
        commit = await tree.commit_files(record.commit, record.start)
        if record.start:
            commit = await tidy_commit(tree, record, commit)
        await carrying.drop_edited_conflicts(tree, record)
        await self._keep(git, replace(record, commit=commit))
        return tree

    async def _keep(self, git: Git, record: Record) -> None:
        if record.commit != self._record.commit:
            await self._clone.take(git, self.path, record.branch)
        self._record = record
        self._save(busy=False)

    async def prepare(self) -> tuple[str, ...]:
        """Make the workspace, or carry its work over to what GitHub has now.

        Returns the files with conflicts. Raises PullClosed too.
        """
        async with self._step("clone and check out") as git:
            branch, refs = await self._choose_branch()
            if self._record.commit and self._record.branch != branch:
                await self._remove(git)
            if not self._record.commit:
                self._begin(branch, refs)
            tree = await self._settle(git)
            await self._catch_up(git, tree, refs)
            await carrying.show_conflicts(tree, self._record)
            self._save(busy=False)
            return tuple(self._record.conflicts)

    async def _choose_branch(self) -> tuple[str, Refs]:
        """Choose the workspace's branch and set its base. Also returns GitHub's refs."""
        if self._joint_branch:
            return self._record.branch, await self._look_at_github()
        if self._is_repair:
            return self.branch, await self._look_at_github()
        remote = self._record.remote
        refs = await self._clone.fetch(remote)
        own = [self._record.branch] if self._record.commit else []
        earlier = (*own, *list_earlier_branches(refs, self.ref.number))
        branch, self.base = await choose_branch(
            self._pulls, self.ref, remote, earlier, self._wanted_branch
        )
        if self.base != remote.default_branch or branch != self._wanted_branch:
            refs = await self._clone.fetch(remote, branch, self.base)
        return branch, refs

    async def _look_at_github(self) -> Refs:
        """Set the base that the pull request has now, and fetch both branches. Raises PullClosed.

        Work that has not joined a plan's branch goes on to the next round once that pull request has ended.
        """
        pulls = self._pulls
        remote = self._record.remote
        base: str | None
        if self._joint_branch and not self._is_repair:
            self._joint_branch, base = await choose_branch(
                pulls, self.ref, remote, (), self._wanted_branch
            )
        else:
            base = await find_base(pulls, self.ref, remote, self.branch)
        if base is None:
            raise PullClosed("its pull request was closed meanwhile")
        self.base = base
        return await self._clone.fetch(self._record.remote, self.branch, base)

    def _begin(self, branch: str, refs: Refs) -> None:
        """Begin with the work that this machine still has, else with GitHub's branch, else with the base."""
        record = self._record
        record.branch = branch
        record.pushed = refs.get(ORIGIN + self.branch, "")
        kept = refs.get(f"refs/heads/{branch}") if not record.pushed else None
        record.commit = kept or record.pushed or refs[ORIGIN + self.base]
        if not kept and not self.path.exists():
            record.start = record.commit
            record.base = "" if record.pushed else record.commit

    async def _catch_up(self, git: Git, tree: Tree, refs: Refs) -> None:
        """Carry the work over, if the branch or the base on GitHub is not what it builds on."""
        self._record.joint_branch = self._joint_branch
        record = replace(self._record)
        tip = refs.get(ORIGIN + self.branch, "")
        base = refs[ORIGIN + self.base]
        was_received = bool(record.sent) and await self._clone.was_received(record, tip)
        if was_received or (tip, base) != (record.pushed, record.base):
            self._save(busy=True)
            if not record.start:
                default = refs[ORIGIN + record.remote.default_branch]
                record.start = await carrying.recover_start(tree, record, default)
            if was_received:  # That work is published, and a person may have taken it back since.
                record.start = record.sent
            record.sent = ""
            await self._keep(git, await carrying.carry_over(tree, record, tip, base, self.base))
        tree.show(refs, self.base, self.branch)
        self.joined = await list_joined(self._clone.git, self._record)

    async def place_siblings(self, copies: Sequence[Copy]) -> None:
        """Put exactly these copies beside the workspace. The set-up is due again if they have changed."""
        async with self._step("place the siblings of") as git:
            commits = tuple(copy.commit for copy in copies)
            is_built = await self._room.furnish(git, copies)
            if commits != self._record.siblings or not is_built:
                self._record.siblings = commits
                self._record.set_up = False
                self._save(busy=self._record.busy)
            if copies and self.path != self._room.tree:
                await self._move_into_room(git)

    async def _move_into_room(self, git: Git) -> None:
        """Move the workspace of an earlier version. What its set-up installed goes: it may name the old path."""
        tree = await self._open_tree(git)
        for path in self._record.installed:
            await tree.git("--literal-pathspecs", "clean", "-fdqX", "--", path)
        await asyncio.to_thread(remove_tree, self._room.tree)
        replace_file(self.path, self._room.tree)

    @asynccontextmanager
    async def joining(self, first_name: str) -> AsyncIterator[None]:
        """Wait until no other work on this machine joins the plan's branch, in any of its rounds."""
        lock = self._clone.folder / f"{first_name.rpartition('/')[2]}.lock"
        async with self._git.locked(lock):
            yield

    async def follow_branch(self) -> bool:
        """Carry the collected work over to the newest tip. Returns whether it moved. Raises as :meth:`publish`."""
        async with self._step("fetch the branch of") as git:
            refs = await self._look_at_github()
            if await self._builds_on(refs):
                return False
            await self._move_to(git, refs)
            return True

    async def begin_set_up(self) -> None:
        """What is written from now on is no part of the work."""
        async with self._step("set up") as git:
            self._save(busy=True)
            tree = await self._open_tree(git)
            record = self._record
            # A set-up could not read a file with conflict markers.
            sound = (record.pushed or record.base) if record.conflicts else record.commit
            await tree.check_out(sound, clean=False)
            self._before_set_up = {
                *await tree.list_untracked(),
                *await tree.list_untracked("--ignored"),
            }

    async def set_up_done(self) -> None:
        """Files that the set-up command has added stay, and are ignored. Its changes to the others are undone."""
        async with self._step("record the set-up of") as git:
            tree = await self._open_tree(git)
            await tree.check_out(self._record.commit, clean=False)
            tree.ignore({*await tree.list_untracked()} - self._before_set_up)
            installed = {*await tree.list_untracked("--ignored")} - self._before_set_up
            self._record.installed = tuple(sorted(installed.union(self._record.installed)))
            await self._room.note_built_files(git)
            self._record.set_up = True
            await carrying.show_conflicts(tree, self._record)
            self._save(busy=False)

    async def undo_set_up(self) -> None:
        """Remove what a set-up that failed has written, so that an agent can work here."""
        async with self._step("undo the set-up of") as git:
            await carrying.show_conflicts(await self._settle(git), self._record)
            self._save(busy=False)

    async def collect(self) -> Changes:
        """Commit what the agent has left, fetch it into the clone, and check it there."""
        async with self._step("collect the work on") as git:
            tree = await self._settle(git)
            record = self._record
            olds = {record.start, record.base, *record.parents}
            diffs = {old: await read_diff(self._clone.git, old, record.commit) for old in olds}
            in_workspace = tree.left_out | {
                path: Problem.DELETED if conflict.is_deleted else Problem.CONFLICT
                for path, conflict in record.conflicts.items()
            }
            from_parents = [diffs[parent] for parent in record.parents]
            return Changes(
                commit=record.commit,
                files=tuple(diffs[record.base]),
                unpublished=tuple(diffs[record.start]),
                edited=bool(diffs[record.start]) or record.had_conflicts,
                findings=await check_changes(
                    self._clone.git, from_parents, in_workspace, self._rules
                ),
            )

    async def has_changed_since(self, commit: str) -> bool:
        """Whether the files differ from those of an earlier :attr:`commit`."""
        async with self._step("collect the work on") as git:
            await self._settle(git)
            return bool(await read_diff(self._clone.git, commit, self.commit))

    async def find_ignored_sources(self) -> tuple[str, ...]:
        """Find the source files that an agent wrote and that git ignores. The tests see them, and GitHub will not."""
        async with self._step("look at the work on") as git:
            tree = await self._open_tree(git)
            ignored = await tree.list_untracked("--ignored")
            return find_source_files(self.path, {*ignored}.difference(self._record.installed))

    async def read_template(self) -> str:
        """Read the repository's template for pull requests; empty if it has none."""
        return await self._clone.read_template(self._record.base)

    @asynccontextmanager
    async def testing(self) -> AsyncIterator[None]:
        """After :meth:`collect`. What is written meanwhile is discarded, unless git ignores it."""
        async with self._step("test"):
            self._save(busy=True)
        yield
        async with self._step("clean up after the tests of") as git:
            await self._settle(git)

    def refuse_findings(self, changes: Changes) -> None:
        """Raise Refused if the check has found anything."""
        if changes.findings:
            raise Refused(describe_findings(changes.findings, self._rules.secrets))

    async def publish(self, changes: Changes, message: str) -> bool:
        """Push the tree of ``changes`` as one new commit.

        Returns False if people changed the branch or its base meanwhile. The work was then carried over, and must be
        collected and tested again. Raises Refused, PullClosed, JointConflict, NeedsPerson and SigningFailed too.
        """
        self.refuse_findings(changes)
        async with self._step("push the branch of") as git:
            refs = await self._look_at_github()
            if changes.commit == self.commit and await self._builds_on(refs):
                is_merge_wanted = self.merges_base and (self._is_repair or not self._joint_branch)
                is_published = not changes.edited and not is_merge_wanted
                if is_published or await self._push(git, changes, message):
                    return True
                refs = await self._look_at_github()
            await self._move_to(git, refs)
            return False

    async def _move_to(self, git: Git, refs: Refs) -> None:
        """Carry finished work over. Raises PullClosed, and for conflicts JointConflict or ForeignCommits."""
        if self._joint_branch != self._record.joint_branch:
            await check_not_rejected(self._pulls, self.ref, self._record.joint_branch)
        await self._catch_up(git, await self._settle(git), refs)
        self._save(busy=False)
        if not self._record.conflicts:
            return
        files = shown(", ".join(self._record.conflicts))
        problem = f"new commits on {self.branch} conflict in {files}"
        if self._joint_branch:
            raise JointConflict(f"{problem}, which its agent will resolve")
        raise ForeignCommits(f"{problem}. The work is kept in {self.path}")

    async def _builds_on(self, refs: Refs) -> bool:
        """Whether GitHub's branch is where the work began, and its base has at most grown."""
        if self._joint_branch != self._record.joint_branch:
            return False
        if refs.get(ORIGIN + self.branch, "") != self._record.pushed:
            return False
        return await self._clone.is_ancestor(self._record.base, refs[ORIGIN + self.base])

    async def _push(self, git: Git, changes: Changes, message: str) -> bool:
        record = self._record
        if self.branch == record.remote.default_branch:
            raise GitFailed("it is the default branch")
        commit = await self._build_commit(changes, self._rules.secrets.mask(message))
        record.sent = commit
        self._save(busy=record.busy)
        self._hold_workflows(changes, commit)
        try:
            await self._clone.push(git, record, commit)
        except PushRejected as rejection:
            record.sent = ""
            self._save(busy=record.busy)
            if rejection.is_stale:
                return False
            if rejection.is_about_content(changes.unpublished):
                raise Refused(
                    f"GitHub refused the push: {rejection.describe(self._rules.secrets)}"
                ) from None
            raise
        if self._joint_branch and not await find_base(
            self._pulls, self.ref, record.remote, self.branch
        ):
            return False  # Its pull request has just ended, perhaps without this commit.
        self._record = replace(
            record, commit=commit, pushed=commit, start=commit, sent="", had_conflicts=False
        )
        self._save(busy=True)
        (await self._open_tree(git)).point_at(commit)
        self._save(busy=record.busy)
        self.joined = await list_joined(self._clone.git, self._record)
        return True

    async def _build_commit(self, changes: Changes, message: str) -> str:
        """On a plan's branch, a clean merge of the base is a commit apart, so that the issue's has only its work."""
        record = self._record
        parents = record.parents
        if self._joint_branch:
            message = mark_message(message, self.ref.number, closes=not self._is_repair)
            if self.merges_base and changes.edited and not record.had_conflicts:
                subject = f"Merge branch '{self.base}'"
                parents = (await self._author.commit(f"{record.start}^{{tree}}", parents, subject),)
        return await self._author.commit(changes.tree, parents, message)

    def _hold_workflows(self, changes: Changes, commit: str) -> None:
        """Raise NeedsPerson if the work changes a workflow, which would run with the repository's secrets."""
        if workflows := [
            path for path in changes.unpublished if path.lower().startswith(".github/workflows/")
        ]:
            target = (self._record.remote.clone_url, f"{commit}:refs/heads/{self.branch}")
            command = join(("git", f"--git-dir={self._clone.path}", "push", *target))
            raise NeedsPerson(
                f"the work on {self.ref} changes {shown(', '.join(workflows))}. "
                f"Review it in {self.path}, and push it yourself: {command}"
            )

    async def remove(self) -> None:
        """Remove the workspace. Unpublished work stays on this machine, and ``set_aside`` says where."""
        async with self._step("remove the workspace of") as git:
            if self._file.exists():
                await self._remove(git)

    async def _remove(self, git: Git) -> None:
        trash = self._stem.with_suffix(".old")
        await asyncio.to_thread(remove_tree, trash)
        if self.path.exists():
            tree = await self._settle(git)
            if tree.has_other_work():
                await self._clone.take_the_rest(git, self.path, self._record)
            if tree.left_out:  # No commit has these files.
                self.set_aside = str(self._stem.with_suffix(f".kept-{secrets.token_hex(4)}"))
            # Rename it first, since a half-deleted tree would look like the agent's work.
            replace_file(self.path, Path(self.set_aside) if tree.left_out else trash)
            await asyncio.to_thread(remove_tree, trash)
        await asyncio.to_thread(self._room.remove)
        if ref := await self._clone.put_away(self._record):
            self.set_aside = self.set_aside or f"{ref} of {self._clone.path}"
        remove_file(self._file)
        self._record = Record(self.ref, self._record.remote, self.branch)
