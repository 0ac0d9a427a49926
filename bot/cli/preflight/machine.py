"""Checks this machine for a preflight: profiles, test commands, the runner's token and the disk."""

import asyncio
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import chain
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.cli.agents.repository_commands.base_results import has_base_commands
from bot.cli.agents.repository_commands.saving import describe_commands
from bot.cli.agents.run_control import locate_runner_folder
from bot.cli.agents.runner_parts import open_runner_parts
from bot.cli.preflight.base_tests import BaseTester
from bot.cli.preflight.command_changes import CommandChanger
from bot.config.variables import get_data_dir
from bot.errors import Misconfigured, Outage
from bot.features.preflight.report import (
    BaseTest,
    CommandChange,
    CommandSearch,
    PlannedReviewer,
    Preflight,
    PreflightFinding,
    Problem,
)
from bot.features.preflight.rights import check_token_scopes
from bot.features.preflight.texts import describe_base_test
from bot.features.preflight.tools.time_limit import run_quick_check
from bot.github import reader
from bot.github.objects import GitHubShape
from bot.github.port import Call
from bot.runner.agents.profiles import AgentLaunchProfile, load_accepted_tests, load_profiles
from bot.runner.folder import Folder
from bot.runner.git.clone import BareClone
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.program import GitFailed
from bot.runner.github.pulls import UnreadableRepository
from bot.runner.parts import RunnerParts
from bot.runner.profiles.recorded import load_recorded_profile
from bot.system.disk import BYTES_PER_MB, measure_disk_space
from bot.vocabulary import RepoName

MAX_PARALLEL_REPOSITORIES = 8
_REFUSAL_PATTERN = re.compile(r"error: 40[13]|authentication failed|not found", re.IGNORECASE)
"""Matches git's words for a lack of rights, as opposed to an outage."""


class LocalMachine:
    """Adds to the bot's preflight what only the runner's machine knows. ``tell`` prints the slow results."""

    def __init__(self, environment: Mapping[str, str], tell: Callable[[str], None] = lambda _: None) -> None:
        self._environment = environment
        self._tester = BaseTester(environment, lambda test: tell(describe_base_test(test)))
        self._changer = CommandChanger(environment, tell)
        self._git_slots = asyncio.Semaphore(MAX_PARALLEL_REPOSITORIES)

    def list_base_tests(self) -> tuple[BaseTest, ...]:
        return self._tester.list_tests()

    def list_searches(self) -> tuple[CommandSearch, ...]:
        return self._changer.list_searches()

    async def change_commands(self, change: CommandChange) -> None:
        """Do what the operator has asked for. Raises CommandsRefused and Misconfigured."""
        key = change.profile, change.repository
        test = next((test for test in self.list_base_tests() if (test.profile, test.repository) == key), None)
        await self._changer.change(change, test.commands if test else ())
        await self._tester.follow_profiles()

    async def aclose(self) -> None:
        await self._changer.aclose()
        await self._tester.aclose()

    async def add_checks(self, preflight: Preflight, *, test_bases: bool) -> Preflight:
        """Return ``preflight`` with this machine's commands and findings. The tests of the bases only start."""
        repositories = preflight.repositories
        findings = [*preflight.findings]
        profiles = []
        try:
            folder = locate_runner_folder(self._environment, None)
            low_disks = [*_check_disks(folder.root, get_data_dir(self._environment))]
            findings += low_disks
            profiles = await asyncio.to_thread(self._load_likely_profiles, preflight, folder)
            test_bases = test_bases and not low_disks and _is_choice_known(profiles, preflight)
            for profile in profiles:
                untested = filter(profile.lacks_tests, repositories)
                findings += (PreflightFinding(Problem.NO_TESTS, name) for name in untested)
                findings += await self._check_profile(profile, folder, repositories, test_bases=test_bases)
        except Misconfigured as error:
            findings.append(PreflightFinding(Problem.BROKEN_PROFILE, detail=str(error)))
        names = {profile.name for profile in profiles}
        return replace(
            preflight,
            commands=tuple(
                describe_commands(profile, name, self._environment) for profile in profiles for name in repositories
            ),
            findings=tuple(dict.fromkeys(findings)),
            base_tests=tuple(
                test
                for test in self.list_base_tests()
                if test_bases and test.profile in names and test.repository in repositories
            ),
            is_machine_checked=True,
            reviewers=tuple(
                PlannedReviewer(profile.name, profile.reviewer) for profile in profiles if profile.reviewer
            ),
        )

    def _load_likely_profiles(self, preflight: Preflight, folder: Folder) -> list[AgentLaunchProfile]:
        """Load the profiles of the bot's runners on this machine, or else the user's own. Raises Misconfigured.

        A user without any gets a profile that has only the accepted commands.
        """
        environment = self._environment
        names = (agent.profile for agent in preflight.agents)
        recorded = [*filter(None, (load_recorded_profile(name, folder, environment) for name in names))]
        # The bot also knows a profile that has only planned, or looked for commands.
        if recorded or any(agent.is_connected for agent in preflight.agents):
            return recorded
        own = [profile for profile in load_profiles(None, environment).values() if not profile.is_shipped]
        return own or [AgentLaunchProfile("", accepted=load_accepted_tests(environment))]

    async def _check_profile(
        self, profile: AgentLaunchProfile, folder: Folder, repositories: Sequence[str], *, test_bases: bool
    ) -> list[PreflightFinding]:
        """Check the profile's programs, and what the runner's token may do in ``repositories``."""
        try:
            async with open_runner_parts(self._environment, profile, folder) as parts:
                results = await asyncio.gather(
                    asyncio.to_thread(_check_programs, parts),
                    run_quick_check("GitHub", check_token_scopes(parts.pulls.github.send)),
                    *(
                        run_quick_check(name, self._check_repository(parts, name, test_base=test_bases))
                        for name in repositories
                    ),
                )
                secrets = parts.gather_secrets()
        except (Misconfigured, Outage) as error:
            return [PreflightFinding(Problem.NOT_CHECKED, "`ecos run`", str(error))]
        return [replace(finding, detail=secrets.mask(finding.detail)) for finding in chain.from_iterable(results)]

    async def _check_repository(self, parts: RunnerParts, name: str, *, test_base: bool) -> list[PreflightFinding]:
        """Check that git may push to the repository ``name``, and start the test of its default branch."""
        profile = parts.profile
        try:
            remote = await parts.pulls.fetch_repository(RepoName(*name.split("/")))
            branch = remote.default_branch
            if not has_base_commands(profile, name):
                self._tester.forget_test(profile.name, name)
            elif test_base and (commit := await _fetch_tip(parts, name, branch)):
                self._tester.start_test(profile, parts.folder, BaseCommit(name, remote, branch, commit))
            with TemporaryDirectory(prefix="ecos-check-", ignore_cleanup_errors=True) as scratch:
                clone = BareClone(Path(scratch), parts.workspaces.git, parts.pulls.token)
                async with self._git_slots:
                    await clone.check_push_access(remote)
        except (GitFailed, UnreadableRepository) as refusal:
            if isinstance(refusal, GitFailed) and not _REFUSAL_PATTERN.search(str(refusal)):
                raise
            return [PreflightFinding(Problem.NO_PUSH, name, str(refusal))]
        return []


def _is_choice_known(profiles: Sequence[AgentLaunchProfile], preflight: Preflight) -> bool:
    """Return whether ``profiles`` are those that will work. No code runs on a guess, which may lack a wrapper."""
    is_only_profile = len(profiles) == 1 and bool(profiles[0].command)
    return is_only_profile or any(agent.is_connected for agent in preflight.agents)


class _BranchCommit(GitHubShape):
    sha: str


class _ShownBranch(GitHubShape):
    commit: _BranchCommit | None = None


async def _fetch_tip(parts: RunnerParts, repository: str, branch: str) -> str | None:
    """Ask GitHub for the newest commit of ``branch``, which an empty repository lacks. Raises Outage."""
    call = Call(None, "GET", f"/repos/{repository}/branches/{reader.quote_path_segment(branch)}")
    shown = reader.parse_if_present(await parts.pulls.github.send(call), _ShownBranch, "a branch")
    return shown.commit.sha if shown and shown.commit else None


def _check_programs(parts: RunnerParts) -> list[PreflightFinding]:
    try:
        if parts.profile.command:
            parts.check_programs()
    except Misconfigured as error:
        return [PreflightFinding(Problem.BROKEN_PROFILE, parts.profile.name, str(error))]
    if reviewer := parts.profile.reviewer_profile:
        try:
            replace(parts, profile=reviewer).check_programs()
        except Misconfigured as error:
            return [PreflightFinding(Problem.BROKEN_REVIEWER, reviewer.name, str(error))]
    return []


def _check_disks(*folders: Path) -> Iterator[PreflightFinding]:
    """Yield a finding for the first of ``folders`` that has little room. They mostly share a disk."""
    for folder in folders:
        with suppress(OSError):
            if (space := measure_disk_space(folder)).is_low:
                megabytes = space.free_bytes // BYTES_PER_MB
                yield PreflightFinding(Problem.LOW_DISK, str(space.folder), str(megabytes))
                return
