"""The runner's own bare clone of a repository. No agent writes to it, so work is checked and pushed from here.

``refs/remotes/origin/`` has GitHub's state, and ``refs/heads/`` has the work of agents. No object is ever
pruned: working trees borrow the objects, and the reflog has the commits that an agent has rewritten.
"""

import asyncio
import base64
import itertools
import re
from collections.abc import Callable, Iterable
from pathlib import Path, PurePosixPath

from bot.basics.branch_names import BRANCH_PREFIX
from bot.basics.errors import Outage
from bot.config.lenient_text import decode_leniently
from bot.runner.git.diff import read_diff
from bot.runner.git.fixed_answers import ask_once
from bot.runner.git.program import Git, GitFailed, sanitize_message, split_nul_separated
from bot.runner.git.record import WorkspaceRecord
from bot.runner.github.remote import RemoteRepository
from bot.runner.github.sender import READ_PAUSES_SECONDS
from bot.system.files import remove_file, remove_tree, replace_file
from bot.system.private_files import make_private_folder
from bot.text.secrets import SecretScanner

ORIGIN_REF_PREFIX = "refs/remotes/origin/"
"""The prefix of the refs that mirror GitHub's branches."""
_PULL_TEMPLATE_PATTERN = re.compile(r"(?:\.github/|docs/)?pull_request_template(?:\.md|\.txt)?", re.IGNORECASE)
_CONTENT_REJECTION_PATTERN = re.compile(
    r"\bGH00[1289]\b|push protection|contain secrets|file (?:path|size|extension)|too large", re.IGNORECASE
)
"""Matches those of GitHub's reasons for rejecting a push that an agent can fix by changing files.

A rule about addresses, signatures or branch names is not such a reason.
"""
_CANNOT_NEGOTIATE_PATTERN = re.compile("requires protocol v2|does not support wait-for-done")
_PASSING_FAILURE_PATTERN = re.compile(
    r"returned error: 5\d\d|RPC failed; (?:HTTP 5|curl)|Empty reply|Connection (?:was )?reset|early EOF"
)
_MAX_REASON_CHARACTERS = 3_000
_CLONE_SETTINGS = {
    "core.logAllRefUpdates": "always",
    "gc.autoDetach": "false",
    "gc.pruneExpire": "never",
    "gc.reflogExpire": "never",
    "gc.reflogExpireUnreachable": "never",
    "gc.packRefs": "false",
}
_NETWORK_SETTINGS = {
    "credential.helper": "",
    "http.followRedirects": "false",
    "http.lowSpeedLimit": "1",
    "http.lowSpeedTime": "60",
    "push.followTags": "false",
    "push.gpgSign": "false",
}


def add_credentials(git: Git, remote: RemoteRepository, token: str) -> Git:
    """Return ``git`` with the token and the settings for talking to ``remote``."""
    credentials = base64.b64encode(f"x-access-token:{token}".encode()).decode()
    url = remote.clone_url
    header = {f"http.{url}.extraHeader": f"Authorization: Basic {credentials}"}
    # The longest `insteadOf` rule wins. The user's own may lead to SSH, which would wait for a passphrase.
    no_rewriting = {f"url.{url}.insteadOf": url, f"url.{url}.pushInsteadOf": url}
    return git.with_settings(_NETWORK_SETTINGS | header | no_rewriting)


def is_passing_git_failure(failure: GitFailed) -> bool:
    """Return whether git failed because of an error of the server or a broken connection."""
    return _PASSING_FAILURE_PATTERN.search(failure.errors) is not None


async def read_remote(git: Git, *arguments: str) -> str:
    """Run a command that only reads from GitHub, and repeat it after an error that may pass."""
    for seconds in READ_PAUSES_SECONDS:
        try:
            return await git(*arguments)
        except GitFailed as failure:
            if not is_passing_git_failure(failure):
                raise
        await asyncio.sleep(seconds)
    return await git(*arguments)


class BranchMissing(GitFailed):
    """GitHub has no branch of the name on which work is to be based."""

    def __init__(self, remote: RemoteRepository, branch: str) -> None:
        self.configured_base = branch if branch == remote.configured_base else ""
        """The missing branch, if it is the one that the policy names."""
        advice = ": push it, or correct `base_branches` in ecosystem.yml" if self.configured_base else ""
        super().__init__(f"its repository has no branch {branch}{advice}")


class ConfiguredBaseMissing(Outage):
    """A workspace cannot be prepared, since GitHub lacks the ``branch`` that the policy names as the base."""

    def __init__(self, message: str, branch: str) -> None:
        super().__init__(message)
        self.branch = branch


class PushRejected(GitFailed):
    """GitHub answered a push, and did not accept the commit."""

    @property
    def is_stale(self) -> bool:
        """Whether the push was rejected because the branch on GitHub has changed."""
        return "[rejected]" in self.output or "cannot lock ref" in self.output + self.errors

    def is_about_content(self, paths: Iterable[str]) -> bool:
        """Return whether GitHub's reason for the rejection is about files, or names one of ``paths``."""
        words = set(re.findall(r"[\w./-]*[./][\w./-]*\w", self.errors))
        return bool(_CONTENT_REJECTION_PATTERN.search(self.errors)) or not words.isdisjoint(paths)

    def describe_reason(self, secrets: SecretScanner) -> str:
        """Return GitHub's own explanation of the rejection as one line, with ``secrets`` masked."""
        lines = (line for line in secrets.mask(self.errors).splitlines() if line.startswith("remote:"))
        words = filter(None, (sanitize_message(line.removeprefix("remote:")).strip("—- ") for line in lines))
        return " ".join(words)[:_MAX_REASON_CHARACTERS]


class BareClone:
    """The runner's bare clone of one repository, which fetches from GitHub and pushes to it.

    A method with a ``git`` argument needs a ``git`` that holds the lock of the issue whose branch it changes.
    """

    def __init__(self, folder: Path, git: Git, token: Callable[[], str]) -> None:
        self.folder = folder
        self.path = folder / "git"
        self.unbound_git = git
        """A ``Git`` that is bound to no repository."""
        self._get_token = token
        self._lock = asyncio.Lock()
        self._logical_clock = itertools.count()
        """A counter that orders the requests for a fetch and the starts of fetches."""
        self._last_fetches: dict[tuple[str, ...], tuple[int, dict[str, str]]] = {}
        """For each set of branch patterns, the count at which its last fetch began, and the refs after that fetch."""
        self.git = self._bind_to_clone(git)
        """A ``Git`` that is bound to this clone and holds no lock, for commands that only read."""

    def make_folder(self) -> None:
        make_private_folder(self.folder.parent)
        make_private_folder(self.folder)

    def _bind_to_clone(self, git: Git) -> Git:
        return git.in_folder(self.folder, GIT_DIR=str(self.path)).with_settings(_CLONE_SETTINGS)

    def _bind_with_credentials(self, git: Git, remote: RemoteRepository) -> Git:
        return add_credentials(self._bind_to_clone(git), remote, self._get_token())

    async def _read_remote(self, git: Git, remote: RemoteRepository, *arguments: str) -> str:
        return await read_remote(self._bind_with_credentials(git, remote), *arguments)

    async def fetch(self, remote: RemoteRepository, branch: str = BRANCH_PREFIX, base: str = "") -> dict[str, str]:
        """Fetch from GitHub, and return the commit of each ref of the clone.

        The default branch, the repository's base, the runner's branches, ``branch`` and ``base`` are fetched.
        Slots that wait together share one fetch.
        """
        # A pattern, unlike a name, may match nothing.
        other_branches = (
            name for name in dict.fromkeys((remote.base_branch, branch, base)) if name and name != remote.default_branch
        )
        patterns = (f"{name}*" for name in other_branches if not name.startswith(BRANCH_PREFIX))
        branch_patterns = (remote.default_branch, f"{BRANCH_PREFIX}*", *patterns)
        requested_at = next(self._logical_clock)
        async with self._lock:
            if self._last_fetches.get(branch_patterns, (-1,))[0] < requested_at:
                started_at = next(self._logical_clock)
                async with self.unbound_git.take_lock(self.folder / "git.lock") as git:
                    self._last_fetches[branch_patterns] = (
                        started_at,
                        await self._fetch_branches(git, remote, branch_patterns),
                    )
            refs = self._last_fetches[branch_patterns][1]
        if base and ORIGIN_REF_PREFIX + base not in refs:
            raise BranchMissing(remote, base)
        return refs

    async def fetch_tip(self, remote: RemoteRepository, branch: str) -> str:
        """Return the newest commit of ``branch``, or else of the repository's base; empty if it has no commits.

        It fetches only if the clone is behind. Raises BranchMissing if the policy names a base that GitHub lacks.
        """
        self.make_folder()
        if not self.path.exists():
            async with self.unbound_git.take_lock(self.folder / "git.lock") as git:
                await self._create_if_missing(git)
        branches_by_ref = {f"refs/heads/{name}": name for name in (branch, remote.base_branch) if name}
        output = await self._read_remote(
            self.unbound_git, remote, "ls-remote", "--", remote.clone_url, *branches_by_ref
        )
        tips = {ref: commit for commit, ref in map(str.split, output.splitlines())}
        for ref, name in branches_by_ref.items():
            if ref in tips:
                refs = await self.read_refs()
                if refs.get(ORIGIN_REF_PREFIX + name) != tips[ref]:
                    refs = await self.fetch(remote, name, name)
                return refs[ORIGIN_REF_PREFIX + name]
        if remote.configured_base:
            raise BranchMissing(remote, remote.configured_base)
        return ""

    async def fetch_everything(self, remote: RemoteRepository) -> dict[str, str]:
        """Fetch all branches and tags under their own names, and return the refs. This is only for a mirror."""
        self.make_folder()
        async with self.unbound_git.take_lock(self.folder / "git.lock") as git:
            await self._create_if_missing(git)
            self._remove_stale_locks("*.lock", "refs/**/*.lock")
            refspecs = ("+refs/heads/*:refs/heads/*", "+refs/tags/*:refs/tags/*")
            options = ("--quiet", "--prune", "--no-write-fetch-head")
            await self._read_remote(git, remote, "fetch", *options, "--", remote.clone_url, *refspecs)
            return await self.read_refs()

    async def list_remote_tags(self, remote: RemoteRepository) -> dict[str, str]:
        """Return the object of each tag on GitHub, by its ref, without fetching anything."""
        output = await self._read_remote(
            self.unbound_git, remote, "ls-remote", "--tags", "--refs", "--", remote.clone_url
        )
        return {ref: target for target, ref in map(str.split, output.splitlines())}

    async def _create_if_missing(self, git: Git) -> None:
        if not self.path.exists():
            temporary_path = self.path.with_suffix(".new")
            remove_tree(temporary_path)
            await git.in_folder(self.folder)("init", "--bare", "--template=", temporary_path.name)
            replace_file(temporary_path, self.path)

    async def _fetch_branches(
        self, git: Git, remote: RemoteRepository, branch_patterns: tuple[str, ...]
    ) -> dict[str, str]:
        await self._create_if_missing(git)
        self._remove_stale_locks("*.lock", "refs/remotes/**/*.lock", "refs/tags/**/*.lock")
        for folder in (folder for name in branch_patterns for folder in PurePosixPath(name).parents):
            # A deleted branch `docs` would be in the way of `docs/intro`, whose pattern does not prune it.
            if (self.path / ORIGIN_REF_PREFIX / folder).is_file():
                await self._bind_to_clone(git)("update-ref", "-d", f"{ORIGIN_REF_PREFIX}{folder}")
        refspecs = (f"+refs/heads/{name}:{ORIGIN_REF_PREFIX}{name}" for name in branch_patterns)
        options = ("--quiet", "--prune", "--no-write-fetch-head")
        try:
            await self._read_remote(git, remote, "fetch", *options, "--", remote.clone_url, *refspecs)
        except GitFailed as failure:
            if "couldn't find remote ref" not in str(failure):
                raise
            raise GitFailed(f"its repository has no branch {remote.default_branch}: push a first commit") from None
        return await self.read_refs()

    async def read_refs(self) -> dict[str, str]:
        output = await self.git("for-each-ref", "--format=%(refname) %(objectname)")
        return dict(line.split(" ") for line in output.split("\n") if line)

    def _remove_stale_locks(self, *patterns: str) -> None:
        for pattern in patterns:
            for lock_file in list(self.path.glob(pattern)):
                remove_file(lock_file)

    async def import_branch(self, git: Git, tree: Path, branch: str) -> None:
        """Fetch ``branch`` from the working tree at ``tree`` into this clone."""
        remove_file(self.path / f"refs/heads/{branch}.lock")
        await self._fetch_from_tree(git, tree, f"+refs/heads/{branch}:refs/heads/{branch}")

    async def import_commit(self, git: Git, tree: Path, branch: str) -> None:
        """Fetch the commit of ``branch`` from the working tree at ``tree``, without giving it a ref here."""
        await self._fetch_from_tree(git, tree, f"refs/heads/{branch}")

    async def import_other_refs(self, git: Git, tree: Path, record: WorkspaceRecord) -> None:
        """Fetch the other branches and the stash of a working tree that is about to be removed."""
        ref_prefix = f"refs/kept/{record.ref.number}"
        self._remove_stale_locks(f"{ref_prefix}/**/*.lock")
        refspecs = (f"+refs/heads/*:{ref_prefix}/heads/*", f"+refs/stash*:{ref_prefix}/stash*")
        await self._fetch_from_tree(git, tree, *refspecs, f"^refs/heads/{record.branch}")

    async def copy_commit(self, source: BareClone, commit: str) -> None:
        """Fetch ``commit`` from another clone, without giving it a ref here."""
        async with self.unbound_git.take_lock(self.folder / "git.lock") as git:
            # Older protocols give out only the commits that have a ref.
            await self._fetch_locally(git.with_settings({"protocol.version": "2"}), source.path, commit)

    async def _fetch_from_tree(self, git: Git, tree: Path, *refspecs: str) -> None:
        await self._fetch_locally(git, tree / ".git", *refspecs)

    async def _fetch_locally(self, git: Git, git_folder: Path, *refspecs: str) -> None:
        local_git = self._bind_to_clone(git).with_settings({"protocol.file.allow": "always"})
        options = ("--quiet", "--no-tags", "--no-prune", "--no-write-fetch-head")
        await local_git("fetch", *options, "--", str(git_folder), *refspecs)

    async def archive_branch(self, record: WorkspaceRecord) -> str:
        """Delete the branch of a removed workspace, and return the ref that keeps its unpublished work, if it has any.

        Work that was never pushed stays on its branch, where a later attempt finds it.
        """
        if not record.commit:  # Its clone was removed, with all work published.
            return ""
        branch = f"refs/heads/{record.branch}"
        start = record.start or record.pushed
        kept_ref = ""
        async with self._lock, self.unbound_git.take_lock(self.folder / "git.lock") as locked_git:
            git = self._bind_to_clone(locked_git)
            self._remove_stale_locks("*.lock", f"refs/kept/{record.ref.number}/*.lock")
            remove_file(self.path / f"{branch}.lock")
            if not start or await read_diff(git, start, record.commit):
                archive_ref = f"refs/kept/{record.ref.number}/{record.commit[:12]}"
                kept_ref = archive_ref if record.pushed or record.sent else branch
                await git("update-ref", kept_ref, record.commit)
            if kept_ref != branch:
                await git("update-ref", "-d", branch)
            await git("gc", "--auto", "--quiet")
        return kept_ref

    async def is_ancestor(self, older: str, newer: str) -> bool:
        return older == newer or not await self.git("rev-list", "-1", older, f"^{newer}")

    async def find_fork_point(self, commit: str, branch: str) -> str:
        """Return the newest commit in the history of ``commit`` that GitHub's ``branch`` has had, or "".

        The reflog also has the commits that a forced push has removed from ``branch``.
        """
        # Git exits with 128 if the branch is gone.
        output = await self.git("merge-base", "--fork-point", ORIGIN_REF_PREFIX + branch, commit, ok=(0, 1, 128))
        return output.strip()

    async def was_push_received(self, record: WorkspaceRecord, tip: str) -> bool:
        """Return whether GitHub received the commit ``record.sent``, even if the branch's ``tip`` no longer has it."""
        if tip and await self.is_ancestor(record.sent, tip):
            return True
        if record.joint_branch:  # Another issue's push may have won, or the round has ended.
            return False
        git = self._bind_with_credentials(self.unbound_git, record.remote).with_settings({"protocol.version": "2"})
        options = ("--negotiate-only", f"--negotiation-tip={record.sent}")
        try:
            common_commits = await git("fetch", *options, "--", record.remote.clone_url)
        except GitFailed as failure:
            if not _CANNOT_NEGOTIATE_PATTERN.search(failure.errors):
                raise
            # This is a guess. A wrong yes drops work, but a wrong no undoes a person's change.
            return tip != record.pushed
        return record.sent in common_commits.split()

    async def read_pull_template(self, commit: str) -> str:
        """Read the template for pull requests from the first of the places where GitHub looks for it."""
        output = await ask_once(self.git, "ls-tree", "-z", commit, "--", ".", ".github/", "docs/", about=[commit])
        rows = (row.partition("\t") for row in split_nul_separated(output) if row.startswith("100"))
        paths = [path for _, _, path in rows if _PULL_TEMPLATE_PATTERN.fullmatch(path)]
        if not paths:
            return ""
        path = min(paths, key=lambda path: (path.startswith("docs/"), path))
        text = await self.git("cat-file", "blob", f"{commit}:{path}")
        return decode_leniently(text.encode(errors="surrogateescape"))

    async def check_push_access(self, remote: RemoteRepository) -> None:
        """Raise GitFailed if the token may not push to ``remote``.

        Nothing is sent: GitHub refuses before it lists its branches.
        """
        async with self._lock:
            await self._create_if_missing(self.unbound_git)
        no_refs = "refs/none/*:refs/none/*"
        await self._bind_with_credentials(self.unbound_git, remote)(
            "push", "--dry-run", "--", remote.clone_url, no_refs
        )

    async def push(self, git: Git, record: WorkspaceRecord, commit: str, branch: str = "") -> None:
        """Push ``commit``, which must descend from ``record.pushed``. Raises PushRejected.

        ``branch`` is by default the one that ``record`` names.
        """
        ref = f"refs/heads/{branch or record.joint_branch or record.branch}"
        # This forces nothing, since the commit descends from the expected tip. It refuses more than a plain push,
        # which would restore a branch that a person has just deleted or set back.
        lease_option = f"--force-with-lease={ref}:{record.pushed}"
        target = (record.remote.clone_url, f"{commit}:{ref}")
        try:
            await self._bind_with_credentials(git, record.remote)("push", "--porcelain", lease_option, "--", *target)
        except GitFailed as failure:
            reasons = [line.split("\t")[-1] for line in failure.output.split("\n") if "rejected]" in line]
            if not reasons:
                raise
            raise PushRejected(sanitize_message(f"{failure} {reasons[0]}"), failure.output, failure.errors) from None
