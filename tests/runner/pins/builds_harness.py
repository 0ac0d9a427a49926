"""Tests an app beside its siblings as the runner does, with repositories in folders and without a bot."""

import os
from copy import replace
from pathlib import Path
from types import SimpleNamespace

from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.folder import Folder
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.git.project_files import read_project_files
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.addresses import GitHost
from bot.runner.libraries.private import GitDependencies
from bot.runner.libraries.siblings import Sibling
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.libraries.unmerged import list_sibling_pins
from bot.runner.parts import RunnerParts
from bot.runner.testing.commit_tests import CommitTester
from bot.toolchains.project_command import place_in_root
from tests.runner.git.origin import commit_files, run_git_command
from tests.toolchains.kits.kit import Kit


class BuildBench:
    """The repository ``app``, whose first commit is its base, and libraries whose newest commits are its siblings."""

    def __init__(self, kit: Kit, folder: Path) -> None:
        self.kit = kit
        self.folder = folder
        self.siblings: dict[str, Sibling] = {}
        self.target: CheckoutTarget | None = None
        self._ids: dict[str, int] = {}
        self._builds_file = folder / "built"
        self._builds_file.touch()
        profile = AgentLaunchProfile(
            "bench",
            setup=place_in_root(*kit.setup),
            test=place_in_root(*kit.test),
            environment=kit.environment | {"BUILT": str(self._builds_file)},
        )
        runner_folder = Folder(folder / "runner").create()
        pulls = SimpleNamespace(token=lambda: "the-runners-token")
        workspaces = WorkspaceStore(runner_folder.work_folder, pulls, os.environ)
        self.parts = RunnerParts(
            profile=profile,
            bot=None,
            folder=runner_folder,
            pulls=pulls,
            workspaces=workspaces,
            environment=os.environ,
            report=print,
        )

    @property
    def tester(self) -> CommitTester:
        return CommitTester(self.parts, self.parts.folder.get_issue_files("acme/app#1"), self.folder / "log")

    def configure(self, **keys) -> None:
        self.parts = replace(self.parts, profile=replace(self.parts.profile, **keys))

    def list_builds(self) -> list[str]:
        """List the words that builds have added to the file that the variable ``BUILT`` names."""
        return self._builds_file.read_text().split()

    async def commit(self, name: str, files: dict[str, str]) -> None:
        origin = self.folder / name
        run_git_command(self.folder, "init", "--initial-branch=main", name)
        commit_files(origin, files)
        number = self._ids.setdefault(name, len(self._ids) + 1)
        remote = RemoteRepository(id=number, clone_url=origin.as_uri(), default_branch="main")
        clone = self.parts.workspaces.get_clone(remote)
        commit = await clone.fetch_tip(remote, "")
        if name == "app":
            base = self.target.base if self.target else BaseCommit("acme/app", remote, "main", commit)
            self.target = CheckoutTarget("1t", "work", commit, base)
        else:
            self.siblings[name] = Sibling(
                name, clone, commit, f"acme/{name}", remote, is_unmerged=True, pull_numbers=(1,)
            )

    async def gather(self, *, as_local_builds: bool = False) -> Surroundings:
        clone = self.parts.workspaces.get_clone(self.target.base.remote)
        files = await read_project_files(clone.git, self.target.commit)
        siblings = [*self.siblings.values()]
        pinned = await list_sibling_pins(self.parts.profile, "acme/app", files, siblings)
        linked = Surroundings(files, siblings, pinned, GitDependencies(GitHost.of("https://example.test/acme/app")))
        return replace(linked, unmerged_libraries=(), local_builds=pinned) if as_local_builds else linked

    async def check_tests_pass(self) -> None:
        run = await self.tester.run(self.target, await self.gather())
        assert run.has_passed, self.tester.log.read_text()
