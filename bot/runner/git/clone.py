"""The runner's own bare clone of a repository. No agent writes here, so here work is judged and pushed.

``refs/remotes/origin/`` is GitHub's state, and ``refs/heads/`` the work of agents. No object is ever pruned: working
trees borrow them, and the reflog has the commits that an agent has rewritten.
"""

import asyncio
import base64
import itertools
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from bot.runner.git.program import Git, GitFailed, names, shown, together
from bot.runner.pulls import Remote
from bot.system.files import remove_file, remove_tree, replace_file

PREFIX = "ecos/"
"""Of the branches that the runner names."""
ORIGIN = "refs/remotes/origin/"
MERGED = "Bring in "
"""Begins the subject of a merge that had no conflicts, and so is no work of an agent."""
_MOST_JUDGED = 16
_WORKFLOWS = ":(icase).github/workflows"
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
}


@dataclass(frozen=True, slots=True)
class Changes:
    """What the branch has at ``commit``.

    ``files`` differ from the default branch, and ``conflicts`` are those among them that still have conflict markers.
    ``unpushed``: GitHub lacks the commit. ``edited``: it lacks more than merges that the runner made.
    ``workflows``: the workflow files that a push would change, in any commit.
    ``lfs``: changed files of Git LFS, which are only in the workspace.
    """

    commit: str
    files: tuple[str, ...]
    unpushed: bool
    edited: bool
    workflows: tuple[str, ...]
    conflicts: tuple[str, ...]
    lfs: tuple[str, ...] = ()


class Clone:
    """Methods with a ``git`` argument need the lock of the issue whose branch they change."""

    def __init__(self, folder: Path, git: Git, token: Callable[[], str]) -> None:
        self.folder, self.path = folder, folder / "git"
        self._git, self._token = git, token
        self._turn, self._moments = asyncio.Lock(), itertools.count()
        self._fetched: dict[tuple[str, ...], tuple[int, dict[str, str]]] = {}
        self._judged: dict[tuple[str, str, str], Changes] = {}

    def _here(self, git: Git) -> Git:
        return git.at(self.folder, GIT_DIR=str(self.path)).with_settings(_SETTINGS)

    def _online(self, git: Git, remote: Remote) -> Git:
        secret = base64.b64encode(f"x-access-token:{self._token()}".encode()).decode()
        url = remote.clone_url
        header = {f"http.{url}.extraHeader": f"Authorization: Basic {secret}"}
        # The longest rule wins. The user's may lead to SSH, which would wait for a passphrase.
        same = {f"url.{url}.insteadOf": url, f"url.{url}.pushInsteadOf": url}
        return self._here(git).with_settings(_NETWORK | header | same)

    async def fetch(self, remote: Remote, branch: str) -> dict[str, str]:
        """The commit of each ref, once GitHub's are fetched. Slots that wait together share one fetch."""
        others = () if branch.startswith(PREFIX) else (f"{branch}*",)
        wanted, asked = (remote.default_branch, f"{PREFIX}*", *others), next(self._moments)
        async with self._turn:
            if self._fetched.get(wanted, (-1,))[0] < asked:
                began = next(self._moments)
                async with self._git.locked(self.folder / "git.lock") as git:
                    self._fetched[wanted] = began, await self._fetch(git, remote, wanted)
            return self._fetched[wanted][1]

    async def _fetch(self, git: Git, remote: Remote, wanted: tuple[str, ...]) -> dict[str, str]:
        if not self.path.exists():
            new = self.path.with_suffix(".new")
            remove_tree(new)
            await git.at(self.folder)("init", "--bare", "--template=", new.name)
            replace_file(new, self.path)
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
        listed = await self._here(git)("for-each-ref", "--format=%(refname) %(objectname)")
        return dict(line.split(" ") for line in listed.split("\n") if line)

    def _unlock(self, *patterns: str) -> None:
        for pattern in patterns:
            for stale in list(self.path.glob(pattern)):
                remove_file(stale)

    async def take(self, git: Git, tree: Path, branch: str) -> None:
        """Fetch the branch from a working tree."""
        remove_file(self.path / f"refs/heads/{branch}.lock")
        await self._take(git, tree, f"+refs/heads/{branch}:refs/heads/{branch}")

    async def take_the_rest(self, git: Git, tree: Path, branch: str) -> None:
        """Fetch the other branches and the stash of a working tree that is about to go."""
        kept = f"refs/kept/{tree.name}"
        self._unlock(f"{kept}/**/*.lock")
        specs = (f"+refs/heads/*:{kept}/heads/*", f"+refs/stash*:{kept}/stash*")
        await self._take(git, tree, *specs, f"^refs/heads/{branch}")

    async def _take(self, git: Git, tree: Path, *specs: str) -> None:
        local = self._here(git).with_settings({"protocol.file.allow": "always"})
        options = ("--quiet", "--no-tags", "--no-prune", "--no-write-fetch-head")
        await local("fetch", *options, "--", str(tree / ".git"), *specs)

    async def forget(self, branch: str, pushed: str) -> None:
        """Delete the branch if all of it was pushed, and pack the objects if that is due."""
        async with self._turn, self._git.locked(self.folder / "git.lock") as locked:
            git, ref = self._here(locked), f"refs/heads/{branch}"
            self._unlock("*.lock")
            remove_file(self.path / f"{ref}.lock")
            if pushed and not await git("rev-list", "-1", "--ignore-missing", ref, f"^{pushed}"):
                await git("update-ref", "-d", ref)
            await git("gc", "--auto", "--quiet")

    async def judge(self, commit: str, base: str, pushed: str) -> Changes:
        """``pushed`` is the branch's commit on GitHub, or empty. An answer holds until the base moves."""
        try:
            tip = (self.path / ORIGIN / base).read_text("ascii").strip()
        except OSError:  # the ref is packed, or a fetch replaces it
            return await self._judge(commit, ORIGIN + base, pushed)
        key = commit, tip, pushed
        if (changes := self._judged.get(key)) is None:
            changes = self._judged[key] = await self._judge(*key)
            if len(self._judged) > _MOST_JUDGED:
                del self._judged[next(iter(self._judged))]
        return changes

    async def _judge(self, commit: str, base: str, pushed: str) -> Changes:
        git = self._here(self._git)
        new = (commit, "--not", base, *([pushed] if pushed else []), "--")
        listing = ("--name-only", "--no-renames", "-z")
        each = ("--format=", "--full-history", "-c", "--no-show-signature", "--no-follow")
        marker = f"^>>>>>>> ({ORIGIN}|origin/|refs/heads/)"
        differing, commits, logged, found = await together(
            git("diff-tree", "-r", *listing, "--merge-base", base, commit),
            git("rev-list", "--format=%s", *new),
            git("log", *each, *listing, *new, _WORKFLOWS),
            git("grep", "-lIzE", "--no-color", marker, commit, "--", ok=(0, 1)),
        )
        files, subjects, workflows = names(differing), commits.split("\n")[1::2], names(logged)
        if not subjects:
            return Changes(commit, files, False, False, (), ())
        # A merge that keeps one side's old version changes the file, though no commit shows it.
        if suspects := [name for name in files if name.lower().startswith(".github/workflows/")]:
            since = ("diff-tree", "-r", *listing, pushed or base, commit, "--", _WORKFLOWS)
            workflows += tuple(name for name in names(await git(*since)) if name in suspects)
        marked = {name.partition(":")[2] for name in names(found)}
        return Changes(
            commit,
            files,
            unpushed=True,
            edited=not all(subject.startswith(MERGED) for subject in subjects),
            workflows=tuple(sorted(set(workflows))),
            conflicts=tuple(name for name in files if name in marked),
        )

    async def push(self, git: Git, remote: Remote, commit: str, branch: str) -> bool:
        """Never forced. False if GitHub's branch has commits that ``commit`` lacks."""
        spec = f"{commit}:refs/heads/{branch}"
        try:
            await self._online(git, remote)("push", "--porcelain", "--", remote.clone_url, spec)
        except GitFailed as failure:
            if "[rejected]" in failure.output:
                return False
            reasons = (line for line in failure.output.split("\n") if line.startswith("!"))
            why = "".join(line.split("\t")[-1] for line in reasons)
            raise GitFailed(shown(f"{failure} {why}")) from None
        return True
