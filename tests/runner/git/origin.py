"""A real git repository that stands for GitHub's, with a person who pushes to it."""

import os
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from bot.runner.git.workspace import Workspace
from bot.runner.git.workspaces import Workspaces
from bot.runner.pulls import PullRequest, RemoteRepository
from bot.vocabulary import IssueRef, RepoName

TOKEN = "the-token-of-the-user"
REPO = RepoName("acme", "api")
ENVIRONMENT = {**os.environ, "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}


def git(folder: Path, *arguments: str) -> str:
    command = ("git", "-c", "user.name=Ann", "-c", "user.email=ann@example.com", *arguments)
    done = subprocess.run(command, cwd=folder, env=ENVIRONMENT, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout.decode().strip()


def write(folder: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        if text is None:
            (folder / name).unlink()
            continue
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(text.encode())


def commit(folder: Path, files: dict[str, str]) -> str:
    write(folder, files)
    git(folder, "add", "--all")
    git(folder, "commit", "--allow-empty", "-m", "Change files")
    return git(folder, "rev-parse", "HEAD")


async def publish(work, files=None):
    """Write ``files``, and collect and publish until the push is on GitHub's tip."""
    write(work.path, files or {})
    while not await work.publish(await work.collect_changes(), "Add it"):
        pass


@dataclass
class Origin:
    """Also answers the requests to GitHub's API that workspaces make."""

    folder: Path
    url: str = ""
    environment: dict[str, str] = field(default_factory=ENVIRONMENT.copy)
    pulls: dict[str, PullRequest] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.bare, self.person = self.folder / "origin.git", self.folder / "person"
        self.url = self.url or self.bare.as_uri()
        if not self.bare.exists():
            git(self.folder, "init", "--bare", "--template=", "-b", "main", self.bare.name)
            git(self.folder, "init", "--template=", "-b", "main", self.person.name)
            commit(self.person, {"a.txt": "one\n", ".github/workflows/ci.yml": "on: push\n"})
            git(self.person, "push", str(self.bare), "main")

    def token(self):
        return TOKEN

    async def remote(self, repo):
        return msgspec.convert(
            {"id": 7, "clone_url": self.url, "default_branch": "main"}, RemoteRepository
        )

    async def newest(self, repo, branch):
        return self.pulls.get(branch)

    def runner(self) -> Workspaces:
        return Workspaces(self.folder / "runner", self, self.environment)

    async def prepared(self, number=1, title="Add it", rules=None) -> Workspace:
        workspace = await self.runner().open_for_issue(IssueRef(REPO, number), title, rules=rules)
        assert await workspace.prepare() == ()
        return workspace

    def configure(self, text):
        """Set the user's own git configuration."""
        write(self.folder, {"gitconfig": text})
        self.environment["GIT_CONFIG_GLOBAL"] = str(self.folder / "gitconfig")

    def files(self, branch):
        """List the files of ``branch``, without the workflow."""
        return [
            name
            for name in git(self.bare, "ls-tree", "-r", "--name-only", branch).split()
            if ".github" not in name
        ]

    def push(self, branch: str, files: dict[str, str]) -> str:
        git(self.person, "fetch", str(self.bare), branch)
        git(self.person, "checkout", "--detach", "FETCH_HEAD")
        made = commit(self.person, files)
        git(self.person, "push", str(self.bare), f"HEAD:refs/heads/{branch}")
        return made

    def history(self, branch: str) -> list[str]:
        return git(self.bare, "rev-list", branch).split()

    def branches(self) -> list[str]:
        return git(self.bare, "branch", "--format=%(refname:short)").split()
