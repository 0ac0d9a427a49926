"""A real git repository that stands for GitHub's, with a person who pushes to it."""

import os
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

from bot.github.port import Answer, Call, Outcome
from bot.runner.git.workspace import Workspace, Workspaces
from bot.runner.pulls import Pulls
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
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(text.encode())


def commit(folder: Path, files: dict[str, str]) -> str:
    write(folder, files)
    git(folder, "add", "--all")
    git(folder, "commit", "--allow-empty", "-m", "Change files")
    return git(folder, "rev-parse", "HEAD")


@dataclass
class Origin:
    """Also answers the one request to GitHub's API that workspaces make."""

    folder: Path
    url: str = ""
    environment: dict[str, str] = field(default_factory=ENVIRONMENT.copy)

    def __post_init__(self) -> None:
        self.bare, self.person = self.folder / "origin.git", self.folder / "person"
        self.url = self.url or self.bare.as_uri()
        if not self.bare.exists():
            git(self.folder, "init", "--bare", "--template=", "-b", "main", self.bare.name)
            git(self.folder, "init", "--template=", "-b", "main", self.person.name)
            commit(self.person, {"a.txt": "one\n", ".github/workflows/ci.yml": "on: push\n"})
            git(self.person, "push", str(self.bare), "main")

    async def send(self, call: Call) -> Outcome:
        return Answer(200, body={"id": 7, "clone_url": self.url, "default_branch": "main"})

    def runner(self) -> Workspaces:
        pulls = Pulls(self, "http://127.0.0.1", lambda: TOKEN)
        return Workspaces(self.folder / "runner", pulls, self.environment)

    async def prepared(self, number: int = 1, title: str = "Add it") -> Workspace:
        workspace = await self.runner().of(IssueRef(REPO, number), title)
        assert await workspace.prepare() == ()
        return workspace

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
