"""The workspace of an issue, from its first attempt to its removal.

Each step may be killed at any moment, and repeated. Each first commits what an agent has left, so nothing is lost.
"""

import asyncio
import re
import unicodedata
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, replace
from pathlib import Path

import msgspec

from bot.errors import Outage, UserMistake
from bot.runner.git.clone import ORIGIN, PREFIX, Changes, Clone
from bot.runner.git.program import Git, GitFailed, names, shown
from bot.runner.git.tree import Tree
from bot.runner.pulls import Pulls, Remote
from bot.system.files import remove_file, remove_tree, replace_file
from bot.system.private_files import make_private_folder
from bot.system.terminal import join
from bot.vocabulary import IssueRef

SLUG_LENGTH = 40
PUSHES = 3
"""How often a push is tried while people add commits to the branch."""
_NO_BRANCH = re.compile(
    r'[\x00-\x20\x7f~^:?*\[\\<>|"]|\.\.|@\{|//|(^|/)\.|\.lock(/|$)|^[-/]|[/.]$|^@?$|^HEAD$'
)
_NOBODY = {"user.name": "ecos", "user.email": "ecos@localhost"}


class NeedsPerson(UserMistake):
    """The work is kept, and is not pushed. The message is for the terminal: it names a folder of this machine."""


class ForeignCommits(NeedsPerson):
    """Commits that came to the branch meanwhile conflict with the work. A later attempt gets the conflicts."""


@dataclass(slots=True)
class _Record:
    """``commit``: the branch's when the runner last saw it; ``pushed``: the one on GitHub.

    ``busy``: all work is in ``commit``, and the files may be half written.
    """

    ref: IssueRef
    remote: Remote
    branch: str
    commit: str = ""
    pushed: str = ""
    busy: bool = False
    set_up: bool = False


def branch_for(number: int, title: str) -> str:
    letters = unicodedata.normalize("NFKD", title).encode("ascii", "ignore").decode().lower()
    slug = "-".join(re.findall("[a-z0-9]+", letters))[:SLUG_LENGTH]
    return f"{PREFIX}{number}-{slug}".rstrip("-")


class Workspaces:
    """Several slots and several runners may share ``folder``."""

    def __init__(self, folder: Path, pulls: Pulls, environment: Mapping[str, str]) -> None:
        self._folder, self._pulls, self.git = folder.absolute(), pulls, Git.of_user(environment)
        self._clones: dict[int, Clone] = {}
        self._user: dict[str, str] | None = None

    async def of(self, ref: IssueRef, title: str, branch: str | None = None) -> "Workspace":
        """Nothing is written yet. ``branch`` is that of the issue's pull request, if it has one. Raises Outage."""
        remote = await self._pulls.remote(ref.repo)
        for name in (remote.default_branch, branch):
            if name is not None and _NO_BRANCH.search(name):
                raise Outage(f"the runner cannot use the branch {shown(name)} of {ref.repo}")
        record = _Record(ref, remote, branch or branch_for(ref.number, title))
        return Workspace(self, self._clone(remote), record, given=branch is not None)

    def kept(self) -> list["Workspace"]:
        records = (_read(path) for path in sorted(self._folder.glob("[0-9]*/[0-9]*.json")))
        return [Workspace(self, self._clone(one.remote), one) for one in records if one]

    def _clone(self, remote: Remote) -> Clone:
        if remote.id not in self._clones:
            folder = self._folder / str(remote.id)
            self._clones[remote.id] = Clone(folder, self.git, self._pulls.token)
        return self._clones[remote.id]

    async def user(self) -> dict[str, str]:
        """The settings of the user that a workspace gets. They are read outside of any checkout."""
        if self._user is None:
            git = self.git.at(self._folder, GIT_DIR=str(self._folder / "none"))
            keys = r"^(user\.(name|email)|core\.excludesfile)$"
            found = names(await git("config", "-z", "--get-regexp", keys, ok=(0, 1)))
            pairs = (one.partition("\n") for one in found)
            self._user = _NOBODY | {key: value for key, _, value in pairs if value}
        return self._user


def _read(path: Path) -> _Record | None:
    """``None`` also for a file that a power loss has damaged: the branch is then found in the clone."""
    with suppress(FileNotFoundError, msgspec.DecodeError):
        return msgspec.json.decode(path.read_bytes(), type=_Record)
    return None


class Workspace:
    """Call its methods only while no agent runs in it. They raise Outage. ``shared`` is what ``path`` borrows."""

    def __init__(
        self, owner: Workspaces, clone: Clone, record: _Record, *, given: bool = False
    ) -> None:
        self._owner, self._clone, self._record = owner, clone, record
        self._given = record.branch if given else None
        self.ref, self.base = record.ref, record.remote.default_branch
        self.path, self.shared = clone.folder / str(self.ref.number), clone.path / "objects"
        self._file = self.path.with_suffix(".json")
        self._load()

    @property
    def branch(self) -> str:
        """Final after :meth:`prepare`, which may find one that began under another title."""
        return self._given or self._record.branch

    @property
    def needs_setup(self) -> bool:
        return not self._record.set_up

    def _load(self) -> None:
        if stored := _read(self._file):
            stored.ref, stored.remote = self._record.ref, self._record.remote
            self._record = stored

    def _save(self, *, busy: bool) -> None:
        self._record.busy, new = busy, self._file.with_suffix(".new")
        if _read(self._file) != self._record:
            new.write_bytes(msgspec.json.encode(self._record))
            replace_file(new, self._file)

    @asynccontextmanager
    async def _step(self, what: str) -> AsyncIterator[Git]:
        try:
            make_private_folder(self._clone.folder.parent)
            make_private_folder(self._clone.folder)
            async with self._owner.git.locked(self.path.with_suffix(".lock")) as git:
                self._load()
                yield git
        except (GitFailed, OSError) as error:
            kept = f". The work is kept in {self.path}" if self.path.exists() else ""
            raise Outage(f"cannot {what} {self.ref}: {shown(str(error))}{kept}") from None

    async def _tree(self, git: Git) -> Tree:
        tree = Tree(self.path, self._record.branch, git)
        tree.secure(self._clone.path, await self._owner.user())
        return tree

    async def _settle(self, git: Git) -> Tree:
        """Afterwards the files, the tree's branch and the clone's branch are the same."""
        record, gone = self._record, not self.path.exists()
        tree = await self._tree(git)
        if record.busy or gone:
            record.set_up = record.set_up and not gone
            self._save(busy=True)
            await tree.check_out(record.commit, clean=True)
            self._save(busy=False)
            return tree
        message = f"Work on issue {self.ref.number}"
        commit, left = await tree.commit(message, record.commit)
        if left and (await tree.merge(left))[1]:
            await tree.commit(message, commit)
        if left:
            commit, _ = await tree.merge()
        await self._keep(git, commit)
        return tree

    async def _keep(self, git: Git, commit: str) -> None:
        if commit != self._record.commit:
            await self._clone.take(git, self.path, self._record.branch)
            self._record.commit = commit
        self._save(busy=False)

    async def prepare(self) -> tuple[str, ...]:
        """Make the workspace, or merge into it what is new on GitHub. Returns the files with conflicts."""
        async with self._step("clone and check out") as git:
            refs = await self._clone.fetch(self._record.remote, self.branch)
            if self._record.commit and self._record.branch != self.branch:
                await self._remove(git)
            if self._record.commit:
                tree = await self._settle(git)
            else:
                tree = await self._begin(git, refs)
            tree.show(refs, self.base, self.branch)
            if self._record.commit == refs[ORIGIN + self.base] and ORIGIN + self.branch not in refs:
                return ()
            conflicts = await self._merge(git, tree, refs, self.base)
            return conflicts or (await self._judge()).conflicts

    async def _begin(self, git: Git, refs: Mapping[str, str]) -> Tree:
        """From the work that this machine or GitHub has for the issue, else from the default branch."""
        record = self._record
        own = re.compile(f"(?:refs/heads/|{ORIGIN})({PREFIX}{self.ref.number}(?:-[a-z0-9-]+)?)")
        found = sorted((ref for ref in refs if own.fullmatch(ref)), key=lambda r: ORIGIN not in r)
        earlier = found[0].removeprefix("refs/heads/").removeprefix(ORIGIN) if found else None
        record.branch = self._given or earlier or record.branch
        if record.branch == self.base:
            raise Outage(f"the branch of {self.ref} is the default branch, which is never pushed")
        starts = (f"refs/heads/{record.branch}", ORIGIN + record.branch, ORIGIN + self.base)
        record.commit = next(refs[ref] for ref in starts if ref in refs)
        if self.path.exists():  # only its record was lost
            return await self._settle(git)
        self._save(busy=True)
        tree = await self._tree(git)
        await tree.check_out(record.commit, clean=False)
        self._save(busy=False)
        return tree

    async def _merge(
        self, git: Git, tree: Tree, refs: Mapping[str, str], *more: str
    ) -> tuple[str, ...]:
        """Merge GitHub's state of the branch, then ``more``. Conflicts stay in the files, for the agent."""
        record, theirs = self._record, refs.get(ORIGIN + self.branch, "")
        self._save(busy=True)
        if theirs and record.commit == record.pushed != theirs:
            await tree.check_out(theirs, clean=False)  # a person may have rewritten the branch
        record.pushed = theirs or record.pushed  # what a person has deleted is no new work
        branches = (self.branch, *more) if theirs else more
        commit, conflicts = await tree.merge(*(ORIGIN + branch for branch in branches))
        record.set_up &= commit == record.commit  # dependencies may have changed
        await self._keep(git, commit)
        return conflicts

    async def begin_set_up(self) -> None:
        """What is written from now on is no part of the work. A merge with conflicts is undone: prepare again later."""
        async with self._step("set up") as git:
            self._save(busy=True)
            await (await self._tree(git)).check_out(self._record.commit, clean=False)

    async def set_up_done(self) -> None:
        """Files that the set-up command has added stay, and are ignored. Its changes to the others are undone."""
        async with self._step("record the set-up of") as git:
            tree = await self._tree(git)
            await tree.check_out(self._record.commit, clean=False)
            await tree.ignore_untracked()
            self._record.set_up = True
            self._save(busy=False)

    async def collect(self) -> Changes:
        """Commit what the agent has left, fetch the branch into the clone, and look at it there."""
        async with self._step("collect the work on") as git:
            tree = await self._settle(git)
            return replace(await self._judge(), lfs=tree.changed_lfs)

    async def _judge(self) -> Changes:
        return await self._clone.judge(self._record.commit, self.base, self._record.pushed)

    @asynccontextmanager
    async def testing(self) -> AsyncIterator[None]:
        """After :meth:`collect`. What is written meanwhile is discarded, unless git ignores it."""
        async with self._step("test"):
            self._save(busy=True)
        yield
        async with self._step("clean up after the tests of") as git:
            await self._settle(git)

    async def push(self) -> None:
        """Push what :meth:`collect` saw. Commits that people have added are merged first. Raises NeedsPerson too."""
        async with self._step("push the branch of") as git:
            record = self._record
            for _ in range(PUSHES):
                await self._check()
                if await self._clone.push(git, record.remote, record.commit, self.branch):
                    record.pushed = record.commit
                    self._save(busy=record.busy)
                    return
                refs = await self._clone.fetch(record.remote, self.branch)
                tree = await self._settle(git)
                tree.show(refs, self.branch)
                if conflicts := await self._merge(git, tree, refs):
                    await tree.check_out(record.commit, clean=False)
                    raise ForeignCommits(
                        f"new commits on {self.branch} conflict in {shown(', '.join(conflicts))}. "
                        f"The work is kept in {self.path}"
                    )
            raise GitFailed("GitHub's branch changes all the time")

    async def _check(self) -> None:
        if self.branch == self.base:
            raise GitFailed("it is the default branch")
        if workflows := (await self._judge()).workflows:
            url = self._record.remote.clone_url
            command = join(("git", f"--git-dir={self._clone.path}", "push", url, self.branch))
            raise NeedsPerson(
                f"the work on {self.ref} changes {shown(', '.join(workflows))}. "
                f"Review it, and push it yourself: {command}"
            )

    async def remove(self) -> None:
        """Commits that were not pushed stay in the clone, on the branch or under ``refs/kept/``."""
        async with self._step("remove the workspace of") as git:
            if self._file.exists():
                await self._remove(git)

    async def _remove(self, git: Git) -> None:
        record, trash = self._record, self.path.with_suffix(".old")
        await asyncio.to_thread(remove_tree, trash)
        if self.path.exists():
            if (await self._settle(git)).has_other_work():
                await self._clone.take_the_rest(git, self.path, record.branch)
            replace_file(self.path, trash)  # half a tree would look like work
            await asyncio.to_thread(remove_tree, trash)
        await self._clone.forget(record.branch, record.pushed)
        remove_file(self._file)
        self._record = _Record(record.ref, record.remote, self.branch)
