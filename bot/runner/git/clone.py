"""The runner's own bare clone of a repository. No agent writes here, so here work is checked and pushed.

``refs/remotes/origin/`` is GitHub's state, and ``refs/heads/`` the work of agents. No object is ever pruned: working
trees borrow them, and the reflog has the commits that an agent has rewritten.
"""

import asyncio
import base64
import itertools
import re
from collections.abc import Callable, Iterable
from pathlib import Path

from bot.config.plain_text import decode_leniently
from bot.runner.git.diff import read_diff
from bot.runner.git.program import Git, GitFailed, names, shown
from bot.runner.git.record import Record
from bot.runner.pulls import Remote
from bot.system.files import remove_file, remove_tree, replace_file
from bot.system.private_files import make_private_folder
from bot.text.secrets import Secrets

PREFIX = "ecos/"
"""Of the branches that the runner names."""
ORIGIN = "refs/remotes/origin/"
_TEMPLATE = re.compile(r"(?:\.github/|docs/)?pull_request_template(?:\.md|\.txt)?", re.IGNORECASE)
_ABOUT_CONTENT = re.compile(
    r"\bGH00[1289]\b|push protection|contain secrets|file (?:path|size|extension)|too large",
    re.IGNORECASE,
)
"""GitHub's reasons that an agent can remove. A rule about addresses, signatures or branch names is none."""
_CANNOT_NEGOTIATE = re.compile("requires protocol v2|does not support wait-for-done")
_LONGEST_REASON = 3_000
_SETTINGS = {
    "core.logAllRefUpdates": "always",
    "gc.autoDetach": "false",
    "gc.pruneExpire": "never",
    "gc.reflogExpire": "never",
    "gc.reflogExpireUnreachable": "never",
    "gc.packRefs": "false",
}
_NETWORK = {
    "credential.helper": "",
    "http.followRedirects": "false",
    "http.lowSpeedLimit": "1",
    "http.lowSpeedTime": "60",
    "push.followTags": "false",
    "push.gpgSign": "false",
}


class PushRejected(GitFailed):
    """GitHub answered, and did not take the commit."""

    @property
    def is_stale(self) -> bool:
        """Whether the branch on GitHub has changed."""
        return "[rejected]" in self.output or "cannot lock ref" in self.output + self.errors

    def is_about_content(self, paths: Iterable[str]) -> bool:
        """Whether the reason is about files, or names one of ``paths``."""
        words = set(re.findall(r"[\w./-]*[./][\w./-]*\w", self.errors))
        return bool(_ABOUT_CONTENT.search(self.errors)) or not words.isdisjoint(paths)

    def describe(self, secrets: Secrets) -> str:
        lines = (
            line for line in secrets.mask(self.errors).splitlines() if line.startswith("remote:")
        )
        words = filter(None, (shown(line.removeprefix("remote:")).strip("—- ") for line in lines))
        return " ".join(words)[:_LONGEST_REASON]


class Clone:
    """Methods with a ``git`` argument need the lock of the issue whose branch they change."""

    def __init__(self, folder: Path, git: Git, token: Callable[[], str]) -> None:
        self.folder = folder
        self.path = folder / "git"
        self.plain_git = git
        """Bound to no repository."""
        self._token = token
        self._turn = asyncio.Lock()
        self._moments = itertools.count()
        self._fetched: dict[tuple[str, ...], tuple[int, dict[str, str]]] = {}
        self.git = self._here(git)
        """For commands that only read."""

    def make_folder(self) -> None:
        make_private_folder(self.folder.parent)
        make_private_folder(self.folder)

    def _here(self, git: Git) -> Git:
        return git.at(self.folder, GIT_DIR=str(self.path)).with_settings(_SETTINGS)

    def _online(self, git: Git, remote: Remote) -> Git:
        secret = base64.b64encode(f"x-access-token:{self._token()}".encode()).decode()
        url = remote.clone_url
        header = {f"http.{url}.extraHeader": f"Authorization: Basic {secret}"}
        # The longest `insteadOf` rule wins. The user's own may lead to SSH, which would wait for a passphrase.
        same = {f"url.{url}.insteadOf": url, f"url.{url}.pushInsteadOf": url}
        return self._here(git).with_settings(_NETWORK | header | same)

    async def fetch(self, remote: Remote, branch: str = PREFIX, base: str = "") -> dict[str, str]:
        """The commit of each ref, once GitHub's are fetched. Slots that wait together share one fetch."""
        # A pattern, unlike a name, may match nothing.
        others = (name for name in (branch, base) if name and name != remote.default_branch)
        patterns = (f"{name}*" for name in others if not name.startswith(PREFIX))
        wanted = (remote.default_branch, f"{PREFIX}*", *patterns)
        asked = next(self._moments)
        async with self._turn:
            if self._fetched.get(wanted, (-1,))[0] < asked:
                began = next(self._moments)
                async with self.plain_git.locked(self.folder / "git.lock") as git:
                    self._fetched[wanted] = began, await self._fetch(git, remote, wanted)
            refs = self._fetched[wanted][1]
        if base and ORIGIN + base not in refs:
            raise GitFailed(f"its repository has no branch {base}")
        return refs

    async def fetch_tip(self, remote: Remote, branch: str) -> str:
        """Return the newest commit of ``branch``, or else of the default branch; empty if there is neither.

        It fetches only if the clone is behind.
        """
        self.make_folder()
        if not self.path.exists():
            async with self.plain_git.locked(self.folder / "git.lock") as git:
                await self._create(git)
        wanted = {f"refs/heads/{name}": name for name in (branch, remote.default_branch) if name}
        listed = await self._online(self.plain_git, remote)(
            "ls-remote", "--", remote.clone_url, *wanted
        )
        tips = {ref: commit for commit, ref in map(str.split, listed.splitlines())}
        for ref, name in wanted.items():
            if ref in tips:
                refs = await self.read_refs()
                if refs.get(ORIGIN + name) != tips[ref]:
                    refs = await self.fetch(remote, name, name)
                return refs[ORIGIN + name]
        return ""

    async def _create(self, git: Git) -> None:
        if not self.path.exists():
            new = self.path.with_suffix(".new")
            remove_tree(new)
            await git.at(self.folder)("init", "--bare", "--template=", new.name)
            replace_file(new, self.path)

    async def _fetch(self, git: Git, remote: Remote, wanted: tuple[str, ...]) -> dict[str, str]:
        await self._create(git)
        self._unlock("*.lock", "refs/remotes/**/*.lock", "refs/tags/**/*.lock")
        specs = (f"+refs/heads/{name}:{ORIGIN}{name}" for name in wanted)
        options = ("--quiet", "--prune", "--no-write-fetch-head")
        try:
            await self._online(git, remote)("fetch", *options, "--", remote.clone_url, *specs)
        except GitFailed as failure:
            if "couldn't find remote ref" not in str(failure):
                raise
            raise GitFailed(
                f"its repository has no branch {remote.default_branch}: push a first commit"
            ) from None
        return await self.read_refs()

    async def read_refs(self) -> dict[str, str]:
        listed = await self.git("for-each-ref", "--format=%(refname) %(objectname)")
        return dict(line.split(" ") for line in listed.split("\n") if line)

    def _unlock(self, *patterns: str) -> None:
        for pattern in patterns:
            for stale in list(self.path.glob(pattern)):
                remove_file(stale)

    async def take(self, git: Git, tree: Path, branch: str) -> None:
        """Fetch the branch from a working tree."""
        remove_file(self.path / f"refs/heads/{branch}.lock")
        await self._take(git, tree, f"+refs/heads/{branch}:refs/heads/{branch}")

    async def take_the_rest(self, git: Git, tree: Path, record: Record) -> None:
        """Fetch the other branches and the stash of a working tree that is about to go."""
        kept = f"refs/kept/{record.ref.number}"
        self._unlock(f"{kept}/**/*.lock")
        specs = (f"+refs/heads/*:{kept}/heads/*", f"+refs/stash*:{kept}/stash*")
        await self._take(git, tree, *specs, f"^refs/heads/{record.branch}")

    async def _take(self, git: Git, tree: Path, *specs: str) -> None:
        local = self._here(git).with_settings({"protocol.file.allow": "always"})
        options = ("--quiet", "--no-tags", "--no-prune", "--no-write-fetch-head")
        await local("fetch", *options, "--", str(tree / ".git"), *specs)

    async def put_away(self, record: Record) -> str:
        """Delete the branch of a removed workspace. Returns the ref that keeps its unpublished work, if it has any.

        Work that was never pushed stays on its branch, where a later attempt finds it.
        """
        branch = f"refs/heads/{record.branch}"
        start = record.start or record.pushed
        kept = ""
        async with self._turn, self.plain_git.locked(self.folder / "git.lock") as locked:
            git = self._here(locked)
            self._unlock("*.lock", f"refs/kept/{record.ref.number}/*.lock")
            remove_file(self.path / f"{branch}.lock")
            if not start or await read_diff(git, start, record.commit):
                aside = f"refs/kept/{record.ref.number}/{record.commit[:12]}"
                kept = aside if record.pushed or record.sent else branch
                await git("update-ref", kept, record.commit)
            if kept != branch:
                await git("update-ref", "-d", branch)
            await git("gc", "--auto", "--quiet")
        return kept

    async def is_ancestor(self, older: str, newer: str) -> bool:
        return older == newer or not await self.git("rev-list", "-1", older, f"^{newer}")

    async def was_received(self, record: Record, tip: str) -> bool:
        """Whether GitHub got the commit that ``record`` has sent, even if the branch's ``tip`` no longer has it."""
        if tip and await self.is_ancestor(record.sent, tip):
            return True
        if record.joint_branch:  # Another issue's push may have won, or the round has ended.
            return False
        git = self._online(self.plain_git, record.remote).with_settings({"protocol.version": "2"})
        question = ("--negotiate-only", f"--negotiation-tip={record.sent}")
        try:
            common = await git("fetch", *question, "--", record.remote.clone_url)
        except GitFailed as failure:
            if not _CANNOT_NEGOTIATE.search(failure.errors):
                raise
            # This is a guess. A wrong yes drops work, but a wrong no undoes a person's change.
            return tip != record.pushed
        return record.sent in common.split()

    async def read_template(self, commit: str) -> str:
        """Read the template for pull requests from the first of the places where GitHub looks for it."""
        listed = await self.git("ls-tree", "-z", commit, "--", ".", ".github/", "docs/")
        rows = (row.partition("\t") for row in names(listed) if row.startswith("100"))
        paths = [path for _, _, path in rows if _TEMPLATE.fullmatch(path)]
        if not paths:
            return ""
        path = min(paths, key=lambda path: (path.startswith("docs/"), path))
        text = await self.git("cat-file", "blob", f"{commit}:{path}")
        return decode_leniently(text.encode(errors="surrogateescape"))

    async def rehearse_push(self, remote: Remote) -> None:
        """Raise GitFailed if the token may not push. Nothing is sent: GitHub refuses before it lists its branches."""
        await self._create(self.plain_git)
        no_refs = "refs/none/*:refs/none/*"
        await self._online(self.plain_git, remote)(
            "push", "--dry-run", "--", remote.clone_url, no_refs
        )

    async def push(self, git: Git, record: Record, commit: str) -> None:
        """Push ``commit``, which descends from the tip that ``record`` knows. Raises PushRejected."""
        ref = f"refs/heads/{record.joint_branch or record.branch}"
        # This forces nothing, since the commit descends from the expected tip. It refuses more than a plain push,
        # which would restore a branch that a person has just deleted or set back.
        unchanged = f"--force-with-lease={ref}:{record.pushed}"
        target = (record.remote.clone_url, f"{commit}:{ref}")
        try:
            await self._online(git, record.remote)("push", "--porcelain", unchanged, "--", *target)
        except GitFailed as failure:
            reasons = [
                line.split("\t")[-1] for line in failure.output.split("\n") if "rejected]" in line
            ]
            if not reasons:
                raise
            raise PushRejected(
                shown(f"{failure} {reasons[0]}"), failure.output, failure.errors
            ) from None
