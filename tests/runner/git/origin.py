"""A real git repository that stands in for the one on GitHub, with a person's checkout that pushes to it."""

import os
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

from bot.basics.vocabulary import IssueRef, RepoName
from bot.runner.git.workspace import Workspace
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.pulls import PullRequest
from bot.runner.github.remote import RemoteRepository

UNKNOWN_TOKEN = "ghp_" + "k3Zq8Lm2Vx7Rb4Nc9Td1" + "Hs6Wf5Jy0Pg8Ua2E"
"""A made-up secret that only its form gives away."""
TOKEN = "the-token-of-the-user"
REPO = RepoName("acme", "api")
ISOLATED_GIT_ENVIRONMENT = {**os.environ, "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}
"""The environment in which git ignores the user's and the system's configuration."""


def run_git_command(folder: Path, *arguments: str) -> str:
    """Run git in ``folder`` as the user Ann, assert that it succeeds, and return its stripped output."""
    command = ("git", "-c", "user.name=Ann", "-c", "user.email=ann@example.com", *arguments)
    process = subprocess.run(command, cwd=folder, env=ISOLATED_GIT_ENVIRONMENT, capture_output=True, check=False)
    assert process.returncode == 0, process.stderr
    return process.stdout.decode().strip()


def write_files(folder: Path, files: dict[str, str]) -> None:
    """Write ``files``, a map from path to text, below ``folder``. A text of None deletes the file."""
    for name, text in files.items():
        if text is None:
            (folder / name).unlink()
            continue
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(text.encode())


def commit_files(folder: Path, files: dict[str, str]) -> str:
    """Write ``files``, commit all changes in ``folder``, and return the commit's hash."""
    write_files(folder, files)
    run_git_command(folder, "add", "--all")
    run_git_command(folder, "commit", "--allow-empty", "-m", "Change files")
    return run_git_command(folder, "rev-parse", "HEAD")


async def publish_workspace(workspace, files=None):
    """Write ``files`` into the workspace, then collect and publish its changes until they are on the remote's tip."""
    write_files(workspace.path, files or {})
    while not await publish_changes(workspace, await workspace.collect_changes()):
        pass


async def publish_changes(workspace, changes):
    """Build the commit of ``changes`` and push it. Return whether the work is published."""
    return await workspace.publish(changes, await workspace.build_commit(changes, "Add it"))


@dataclass
class FakeGitOrigin:
    """A local bare repository that stands in for GitHub's, and answers the API requests that workspaces make."""

    folder: Path
    url: str = ""
    environment: dict[str, str] = field(default_factory=ISOLATED_GIT_ENVIRONMENT.copy)
    pulls: dict[str, PullRequest] = field(default_factory=dict)
    """The newest pull request of each branch, by the branch's name."""
    default_branch: str = "main"
    configured_base: str = ""

    def __post_init__(self) -> None:
        self.bare, self.person = self.folder / "origin.git", self.folder / "person"
        self.url = self.url or self.bare.as_uri()
        if not self.bare.exists():
            run_git_command(self.folder, "init", "--bare", "--template=", "-b", "main", self.bare.name)
            run_git_command(self.folder, "init", "--template=", "-b", "main", self.person.name)
            commit_files(self.person, {"a.txt": "one\n", ".github/workflows/ci.yml": "on: push\n"})
            run_git_command(self.person, "push", str(self.bare), "main")

    def token(self):
        return TOKEN

    async def fetch_repository(self, repo):
        return RemoteRepository(7, self.url, self.default_branch, self.configured_base)

    async def find_branch_pull(self, repo, branch):
        return self.pulls.get(branch)

    def runner(self) -> WorkspaceStore:
        """Return a runner's workspace manager that clones from this repository."""
        return WorkspaceStore(self.folder / "runner", self, self.environment)

    async def open_prepared_workspace(self, number=1, title="Add it", rules=None) -> Workspace:
        """Return the workspace for the issue ``number``, after preparing it and asserting that it has no conflicts."""
        workspace = await self.runner().open_for_issue(IssueRef(REPO, number), title, rules=rules)
        assert await workspace.prepare() == ()
        return workspace

    def configure(self, text):
        """Replace the user's global git configuration with ``text``."""
        write_files(self.folder, {"gitconfig": text})
        self.environment["GIT_CONFIG_GLOBAL"] = str(self.folder / "gitconfig")

    def files(self, branch):
        """List the files of ``branch``, without those under ``.github``."""
        return [
            name
            for name in run_git_command(self.bare, "ls-tree", "-r", "--name-only", branch).split()
            if ".github" not in name
        ]

    def push(self, branch: str, files: dict[str, str]) -> str:
        """Commit ``files`` on top of ``branch`` as a person, push the commit, and return its hash."""
        run_git_command(self.person, "fetch", str(self.bare), branch)
        run_git_command(self.person, "checkout", "--detach", "FETCH_HEAD")
        commit_hash = commit_files(self.person, files)
        run_git_command(self.person, "push", str(self.bare), f"HEAD:refs/heads/{branch}")
        return commit_hash

    def history(self, branch: str) -> list[str]:
        """Return the hashes of the commits of ``branch``, newest first."""
        return run_git_command(self.bare, "rev-list", branch).split()

    def branches(self) -> list[str]:
        """Return the names of all branches."""
        return run_git_command(self.bare, "branch", "--format=%(refname:short)").split()
