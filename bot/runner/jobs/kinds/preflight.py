"""Checks this machine for a preflight: profiles, test commands, the runner's token, the disk and the battery."""

import asyncio
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from copy import replace
from functools import cache, partial
from itertools import chain
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import RepoName
from bot.config.variables import get_data_dir
from bot.github import reader
from bot.github.files.git_objects import read_tree_entries
from bot.github.objects import GitHubShape
from bot.github.port import Call
from bot.github.shared_reads import MAX_READERS_AT_ONCE
from bot.runner.agents.installed_programs import explain_hidden_programs
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import UnknownScript, build_plain_profile, load_profiles
from bot.runner.agents.usable_programs import is_program_usable
from bot.runner.agents.variables.gathering import list_missing_variables
from bot.runner.git.clone import BareClone
from bot.runner.git.program import GitFailed
from bot.runner.github.pulls import UnreadableRepository
from bot.runner.jobs.session import JobSession
from bot.runner.parts import RunnerParts
from bot.runner.profiles.changes import reload_accepted_commands, report_notice
from bot.runner.profiles.command_proposals import fetch_proposal
from bot.runner.profiles.recorded import load_local_script, load_recorded_profile
from bot.runner.profiles.renames import follow_renames_of_bot
from bot.runner.profiles.saved_commands import describe_commands
from bot.runner.testing.base_results import digest_conditions, has_base_commands
from bot.runner_api.jobs import MACHINE_PROFILE
from bot.runner_api.preflight.jobs import BaseState, MachineCheckInput, MachineReport
from bot.runner_api.preflight.report import BaseTest, CommandSource, ExpectedReviewer, PreflightObstacle, Problem
from bot.runner_api.preflight.rights import check_token_scopes
from bot.runner_api.preflight.time_limit import compute_check_seconds, run_quick_check
from bot.system.battery import is_on_battery
from bot.system.disk import BYTES_PER_MB, measure_disk_space
from bot.toolchains.file_checks.file_kinds import has_only_documents, is_document
from bot.toolchains.proposals.selection import CommandList, Selection

MAX_PARALLEL_REPOSITORIES = 8
_TEST_PATH_PATTERN = re.compile(r"(?:^|[/_.-])tests?(?:$|[/_.-])", re.IGNORECASE)
"""Matches a path that may be that of a test, also in a language whose tests ecos does not know."""
_REFUSAL_PATTERN = re.compile(r"error: 40[13]|authentication failed|not found", re.IGNORECASE)
"""Matches git's words for a lack of rights, as opposed to an outage."""


async def run_job(session: JobSession) -> None:
    """Report the obstacles, and the base branches that can be tested.

    No code of a repository runs. Raises Outage.
    """
    await session.report(await check_machine(session.parts, session.read_input(MachineCheckInput)))


async def check_machine(parts: RunnerParts, job_input: MachineCheckInput) -> MachineReport:
    """Check the runner's profile or, for the operator's machine, those that are likely to work."""
    is_operators_machine = parts.profile.name == MACHINE_PROFILE
    obstacles: list[PreflightObstacle] = []
    profiles = [parts.profile.with_accepted(await reload_accepted_commands(parts))]
    try:
        obstacles += _check_disks(parts.folder.root, *([get_data_dir(parts.settings)] if is_operators_machine else ()))
        if is_operators_machine:
            await follow_renames_of_bot(parts.bot, parts.settings, partial(report_notice, parts))
            profiles = await asyncio.to_thread(_load_likely_profiles, parts, job_input)
    except Misconfigured as error:
        problem = Problem.NO_SCRIPT if isinstance(error, UnknownScript) else Problem.BROKEN_PROFILE
        return MachineReport(findings=(*obstacles, PreflightObstacle(problem, detail=str(error))))
    # No code runs on a guess, which may lack a wrapper.
    is_only_profile = len(profiles) == 1 and bool(profiles[0].name)
    is_choice_known = is_only_profile or not is_operators_machine or job_input.are_connected
    test_bases = job_input.test_bases and is_choice_known and not obstacles
    with TemporaryDirectory(prefix="ecos-check-", ignore_cleanup_errors=True) as scratch:
        empty_clone = BareClone(Path(scratch), parts.workspaces.git, parts.pulls.token)
        checker = _ProfileChecker(replace(job_input, test_bases=test_bases), empty_clone)
        obstacles += chain.from_iterable(
            await asyncio.gather(*(checker.check_profile(replace(parts, profile=profile)) for profile in profiles))
        )
    if await asyncio.to_thread(is_on_battery):
        obstacles.append(PreflightObstacle(Problem.ON_BATTERY))
    return MachineReport(
        commands=tuple(
            describe_commands(profile, name, parts.settings) for profile in profiles for name in job_input.repositories
        ),
        findings=tuple(obstacles),
        reviewers=tuple(ExpectedReviewer(profile.name, profile.reviewer) for profile in profiles if profile.reviewer),
        bases=tuple(sorted(checker.bases, key=lambda base: (base.test.profile, base.test.repository))),
    )


def _load_likely_profiles(parts: RunnerParts, job_input: MachineCheckInput) -> list[AgentLaunchProfile]:
    """Load the profiles of the bot's runners on this machine, or else the user's own. Raises Misconfigured.

    A user without any gets a profile that has only the accepted commands.
    """
    settings = parts.settings
    recorded = [*filter(None, (load_recorded_profile(name, parts.folder, settings) for name in job_input.profiles))]
    recorded = [profile for profile in recorded if not profile.script]
    recorded += (load_local_script(name, parts.folder, settings) for name in job_input.scripts)
    # The bot also knows a profile that has only planned, or looked for commands.
    if recorded or job_input.are_connected:
        return recorded
    own = [profile for profile in load_profiles(None, settings).values() if not (profile.is_shipped or profile.script)]
    return own or [build_plain_profile("", settings)]


class _ProfileChecker:
    """Checks profiles in the repositories of ``job_input``, and collects the base branches to test."""

    def __init__(self, job_input: MachineCheckInput, empty_clone: BareClone) -> None:
        self.bases: list[BaseState] = []
        self._input = job_input
        self._empty_clone = empty_clone
        self._seconds = compute_check_seconds(len(job_input.repositories))
        self._deadline = asyncio.get_running_loop().time() + self._seconds
        # Proposals take many requests, and must not keep the other checks waiting.
        self._proposal_slots = asyncio.Semaphore(MAX_PARALLEL_REPOSITORIES)
        self._git_slots = asyncio.Semaphore(MAX_PARALLEL_REPOSITORIES)
        self._request_slots = asyncio.Semaphore(MAX_READERS_AT_ONCE)

    async def check_profile(self, parts: RunnerParts) -> list[PreflightObstacle]:
        """Check the profile's commands and programs, and what the runner's token may do."""
        names = self._input.repositories
        checks = asyncio.gather(
            asyncio.to_thread(_check_programs, parts, names),
            run_quick_check("GitHub", check_token_scopes(parts.pulls.github.send)),
            *(run_quick_check(name, self._check_repository(parts, name), self._seconds) for name in names),
        )
        without_tests = filter(parts.profile.lacks_tests, names)
        lacks = asyncio.gather(*(self._note_lack_of_tests(parts, name) for name in without_tests))
        results, untested = await asyncio.gather(checks, lacks)
        secrets = parts.gather_secrets()
        return [
            *untested,
            *(replace(obstacle, detail=secrets.mask(obstacle.detail)) for obstacle in chain.from_iterable(results)),
        ]

    async def _check_repository(self, parts: RunnerParts, name: str) -> list[PreflightObstacle]:
        """Check that git may push to the repository ``name``, and note its base branch."""
        profile = parts.profile
        try:
            async with self._request_slots:
                remote = await parts.pulls.fetch_repository(RepoName(*name.split("/")))
                branch = remote.base_branch
                is_to_be_tested = self._input.test_bases and has_base_commands(profile, name)
                if is_to_be_tested and (commit := await _fetch_tip(parts, name, branch)):
                    test = BaseTest(profile.name, name, branch)
                    self.bases.append(BaseState(test, await digest_conditions(parts, name, commit)))
            async with self._git_slots:
                await self._empty_clone.check_push_access(remote)
        except (GitFailed, UnreadableRepository) as refusal:
            if isinstance(refusal, GitFailed) and not _REFUSAL_PATTERN.search(str(refusal)):
                raise
            return [PreflightObstacle(Problem.NO_PUSH, name, str(refusal))]
        return []

    async def _note_lack_of_tests(self, parts: RunnerParts, repository: str) -> PreflightObstacle:
        """Return the obstacle for a repository without a test command. If GitHub lists no files, it has code."""
        base = self._input.configured_bases.get(repository) or "HEAD"
        call = Call(
            None, "GET", f"/repos/{repository}/git/trees/{reader.quote_path_segment(base)}", (("recursive", "1"),)
        )
        paths: list[str] = []
        with suppress(Outage, TimeoutError):
            async with asyncio.timeout(self._seconds), self._request_slots:
                outcome = await parts.pulls.github.send(call)
            paths = [entry.path for entry in read_tree_entries(outcome) or () if entry.is_regular_file]
        obstacle = PreflightObstacle(Problem.NO_TESTS, repository)
        if has_only_documents(paths):
            return replace(obstacle, has_only_documents=True)
        selection = await self._fetch_proposal(parts, repository)
        if selection is None or selection.commands.test:
            return obstacle
        if selection.missing_programs:
            return replace(obstacle, command_source=CommandSource.PROGRAM, detail=", ".join(selection.missing_programs))
        code_paths = (path for path in paths if not is_document(path))
        test_file = next(iter(selection.unrun_tests or filter(_TEST_PATH_PATTERN.search, code_paths)), "")
        source = CommandSource.SEARCH if test_file or not paths else CommandSource.NONE
        return replace(obstacle, command_source=source, detail=test_file)

    async def _fetch_proposal(self, parts: RunnerParts, repository: str) -> Selection | None:
        """Fetch what ``ecos run tests`` would propose, or return None if GitHub does not answer in time."""
        has_program = cache(partial(is_program_usable, environment=parts.environment))
        repo = RepoName(*repository.split("/"))
        with suppress(Outage, TimeoutError):
            async with asyncio.timeout_at(self._deadline), self._proposal_slots:
                base = self._input.configured_bases.get(repository, "")
                return await fetch_proposal(parts.pulls.github, repo, has_program, CommandList((), ()), base)
        return None


class _BranchCommit(GitHubShape):
    sha: str


class _ShownBranch(GitHubShape):
    commit: _BranchCommit | None = None


async def _fetch_tip(parts: RunnerParts, repository: str, branch: str) -> str | None:
    """Ask GitHub for the newest commit of ``branch``, which an empty repository lacks. Raises Outage."""
    call = Call(None, "GET", f"/repos/{repository}/branches/{reader.quote_path_segment(branch)}")
    shown = reader.parse_if_present(await parts.pulls.github.send(call), _ShownBranch, "a branch")
    return shown.commit.sha if shown and shown.commit else None


def _check_programs(parts: RunnerParts, repositories: Sequence[str]) -> list[PreflightObstacle]:
    try:
        if parts.profile.command or parts.profile.is_built_in:
            parts.check_programs()
    except Misconfigured as error:
        return [PreflightObstacle(Problem.BROKEN_PROFILE, parts.profile.name, str(error))]
    hidden = explain_hidden_programs(parts.profile, parts.environment, repositories)
    obstacles = [PreflightObstacle(Problem.BROKEN_PROFILE, parts.profile.name, text) for text in hidden]
    obstacles += list_missing_variables(parts.profile, parts.environment)
    if reviewer := parts.profile.reviewer_profile:
        try:
            replace(parts, profile=reviewer).check_programs()
        except Misconfigured as error:
            obstacles.append(PreflightObstacle(Problem.BROKEN_REVIEWER, reviewer.name, str(error)))
    return obstacles


def _check_disks(*folders: Path) -> Iterator[PreflightObstacle]:
    """Yield an obstacle for the first of ``folders`` that has little room. They mostly share a disk."""
    for folder in folders:
        with suppress(OSError):
            if (space := measure_disk_space(folder)).is_low:
                megabytes = space.free_bytes // BYTES_PER_MB
                yield PreflightObstacle(Problem.LOW_DISK, str(space.folder), str(megabytes))
                return
