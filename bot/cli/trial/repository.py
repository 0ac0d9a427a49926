"""Checks that a repository is free for a trial, and pushes the tutorial's first code to it."""

import hashlib
import re
from dataclasses import dataclass
from pathlib import Path

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import RepoName, Visibility
from bot.cli.trial.example import LIBRARY, build_example, is_trial_title, list_written_files
from bot.github import reader
from bot.github.objects import GitHubRepository, GitHubShape
from bot.github.port import Call
from bot.github.pulls import Send
from bot.runner.git.author import UserCommitMaker
from bot.runner.git.program import Git, GitFailed
from bot.runner.github.remote import RemoteRepository

MARK_FILE = "ecos-trial.txt"
_MARK = "`ecos doctor --trial` uses this repository as {role}. Its last run has the number {run}.\n"
_MARK_PATTERN = re.compile(_MARK.format(role=r"(\w+)", run=r"(\d{1,3})"))
_README = re.compile(r"readme(\.(md|txt|rst))?", re.IGNORECASE)
_IGNORE_FILE = {".gitignore": "__pycache__/\n"}
_PATHS_WITH_VARYING_CONTENT = (MARK_FILE, ".gitmodules", LIBRARY)


class RepositoryRefused(UserMistake):
    """The repository may have the person's own work."""

    def __init__(self, name: RepoName, reason: str) -> None:
        super().__init__(
            f"{name} {reason}, so nothing was written. Name a new private repository with at most a README."
        )


class _Item(GitHubShape):
    number: int
    title: str


async def check_settings_and_items(send: Send, name: RepoName) -> RepoName:
    """Return GitHub's spelling of ``name``. Raises UserMistake if the repository is not free for a trial."""
    path = reader.build_repository_path(name)
    outcome = await send(Call(None, "GET", path))
    repository = reader.parse_if_present(outcome, GitHubRepository, str(name))
    if repository is None:
        raise UserMistake(f"{name} is missing, or your token does not reach it: create it, or add it to the token.")
    snapshot = repository.to_snapshot()
    if snapshot.name.casefold() != name.casefold():
        raise UserMistake(f"{name} is now called {snapshot.name}: use that name.")
    if snapshot.visibility is not Visibility.PRIVATE:
        raise RepositoryRefused(name, "is not private")
    if repository.archived or repository.fork or repository.has_issues is False:
        raise RepositoryRefused(name, "is archived, is a fork, or has issues turned off")
    call: Call | None = Call(None, "GET", f"{path}/issues", (("state", "all"), ("per_page", "100")))
    while call:
        page = await send(call)
        for item in reader.parse_answer(page, list[_Item], f"the issues of {name}"):
            if not is_trial_title(item.title):
                raise RepositoryRefused(name, f"has the issue or pull request #{item.number}, which no trial made")
        call = reader.build_next_page_call(call, page)
    return snapshot.name


@dataclass
class TrialRepository:
    """One of the two repositories, with a bare clone in ``folder``."""

    name: RepoName
    role: str
    remote: RemoteRepository
    folder: Path
    git: Git
    """It has the credentials for ``remote``."""
    head: str = ""
    """The newest commit of the default branch. An empty repository has none."""
    last_run: int = 0

    async def clone_and_check(self) -> None:
        """Clone the repository. Raises UserMistake if it has anything but a README and the work of earlier trials."""
        # The filter keeps this short if a large repository is named by mistake.
        options = ("--bare", "--template=", "--filter=blob:limit=64k")
        await self.git.in_folder(self.folder.parent)("clone", *options, "--", self.remote.clone_url, self.folder.name)
        self.git = self.git.in_folder(self.folder, GIT_DIR=str(self.folder))
        refs = await self.git("for-each-ref", "--format=%(refname) %(objectname)")
        commits_by_ref = dict(line.split(" ") for line in refs.splitlines())
        self.head = commits_by_ref.pop(f"refs/heads/{self.remote.default_branch}", "")
        if self.head:
            self.last_run = await self._read_last_run()
        for ref in commits_by_ref:
            if not (self.last_run and ref.startswith("refs/heads/ecos/")):
                raise RepositoryRefused(self.name, f"has the branch or tag {ref.split('/', 2)[2]}, which no trial made")
        if self.head:
            await self._check_files()

    async def _read_last_run(self) -> int:
        mark = _MARK_PATTERN.fullmatch(await self.git("cat-file", "blob", f"{self.head}:{MARK_FILE}", ok=(0, 128)))
        if mark and mark[1] != self.role:
            raise UserMistake(f"{self.name} had the other role in an earlier trial: name the two in the same order.")
        return int(mark[2]) if mark else 0

    async def _check_files(self) -> None:
        """Check each version of each file, on all branches."""
        written = (*_IGNORE_FILE.items(), *list_written_files(self.role, self.last_run))
        own_versions = {(path, _compute_blob_id(text)) for path, text in written}
        commits = await self.git("rev-list", "--all")
        changes = await self.git("diff-tree", "--stdin", "--root", "-r", "-m", "-z", "--diff-filter=d", stdin=commits)
        for blob, path in re.findall(r" (\w+) [A-Z]\0([^\0]+)\0", changes):
            is_own = path in _PATHS_WITH_VARYING_CONTENT or (path, blob) in own_versions
            if not (_README.fullmatch(path) or (self.last_run and is_own)):
                raise RepositoryRefused(self.name, f"has a commit with a file {path} that no trial wrote")

    async def push_first_code(self, run: int, library: TrialRepository | None = None) -> None:
        """Add one commit with the tutorial's code to the default branch. It pins ``library``, if that is given."""
        mark = _MARK.format(role=self.role, run=run)
        files = {**build_example(run)["files"][self.role], **_IGNORE_FILE, MARK_FILE: mark}
        entries = []
        if library:
            files[".gitmodules"] = f'[submodule "{LIBRARY}"]\n\tpath = {LIBRARY}\n\turl = {library.remote.clone_url}\n'
            entries.append(f"160000 {library.head}\t{LIBRARY}\n")
        for path, text in files.items():
            blob = await self.git("hash-object", "-w", "--stdin", stdin=text)
            entries.append(f"100644 {blob.strip()}\t{path}\n")
        await self.git("read-tree", self.head or "--empty")
        await self.git("update-index", "--index-info", stdin="".join(entries))
        tree = (await self.git("write-tree")).strip()
        author = UserCommitMaker(self.git, self.folder, self.remote.clone_url)
        self.head = await author.create_commit(tree, [self.head] if self.head else [], f"Begin ecos trial {run}")
        branch = self.remote.default_branch
        try:
            await self.git("push", "--", self.remote.clone_url, f"{self.head}:refs/heads/{branch}")
        except GitFailed as failure:
            raise Outage(
                f"`git push` to {branch} of {self.name} has failed ({failure}). "
                "The token must be allowed to write contents, and no rule may protect that branch."
            ) from None


def _compute_blob_id(text: str) -> str:
    content = text.encode()
    return hashlib.sha1(b"blob %d\0%b" % (len(content), content), usedforsecurity=False).hexdigest()
