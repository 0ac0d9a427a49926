"""Tests the failing base branch of each waiting repository again, and tells the bot when it is fixed."""

import asyncio
import time
from collections.abc import Iterable
from copy import replace
from dataclasses import dataclass
from math import inf
from typing import Literal

from bot.basics.errors import Outage
from bot.basics.vocabulary import RepoName
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.installed_programs import digest_installed_programs
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.git.clone import ORIGIN_REF_PREFIX, BranchMissing
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.github.remote import RemoteRepository
from bot.runner.local_files.supply import supply_local_files
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.testing.baselines import run_suite_on_base
from bot.runner.testing.comparison import makes_work_wait
from bot.runner.testing.wording import explain_failed_run
from bot.runner_api import runs
from bot.runner_api.operations import BASE

MIN_FETCH_INTERVAL_SECONDS = 5
"""The shortest time between two fetches that look for a new commit on a base branch."""


@dataclass(slots=True)
class _WatchedBase:
    """What the runner remembers of one repository's failing base branch."""

    base: BaseCommit
    """The base as it was when it last failed."""
    profile: AgentLaunchProfile
    """The profile with which the base failed."""
    faults: int = 0
    """The bot's count of the repository's faults at the last try, so that each wait that ends leads to one try."""
    fetched: float = -inf
    """The monotonic time of the last fetch, in seconds."""
    programs: str = ""
    """The digest of the programs that were installed at the last look."""


class BaseBranchWatcher:
    """Tests failing base branches again until work can be compared with them. All slots of a runner share one watcher.

    A new runner tries each base at once, and again when its profile changes.
    """

    def __init__(self, parts: RunnerParts, runner: str) -> None:
        self._parts = parts
        self._runner = runner
        self._watched_bases: dict[str, _WatchedBase] = {}
        self._reported_as_untried: set[str] = set()
        """The repositories for which the user was already told that their base could not be tried."""
        self._lock = asyncio.Lock()

    @property
    def is_busy(self) -> bool:
        return self._lock.locked()

    def change_profile(self, profile: AgentLaunchProfile) -> None:
        self._parts = replace(self._parts, profile=profile)

    def note_failure(self, base: BaseCommit, profile: AgentLaunchProfile) -> None:
        """Remember that an attempt has just seen ``base`` fail."""
        self._watched_bases[base.repository] = _WatchedBase(base, profile)

    async def retry_bases(self, waiting_repositories: Iterable[runs.WaitingRepository]) -> bool:
        """Test each base that is due, or has a new commit or profile. Return whether any wait has ended."""
        if self.is_busy:
            return False
        has_recovered = False
        async with self._lock:
            for repository in waiting_repositories:
                try:
                    has_recovered |= await self._retry_base_if_due(repository)
                except (Outage, OSError, CannotStart) as error:
                    self._report_error(repository.name, error)
        return has_recovered

    def _report_error(self, name: str, error: Exception) -> None:
        """Tell the user why the base of the repository ``name`` could not be tested.

        Each round tries again, so only the first error in a row is reported.
        """
        if name not in self._reported_as_untried:
            self._reported_as_untried.add(name)
            detail = f"{name} still waits, since its base branch could not be tried: {error}"
            self._parts.report(RunnerEvent(event="notice", detail=self._parts.gather_secrets().mask(detail)))

    async def _retry_base_if_due(self, repository: runs.WaitingRepository) -> bool:
        """Test the repository's base if that is due, or if its commit, the profile, a local file or a program is new.

        Return whether its wait has ended.
        """
        name = repository.name
        profile = self._parts.profile
        if name not in self._watched_bases:
            remote = await self._fetch_remote(name)
            self.note_failure(BaseCommit(name, remote, remote.base_branch, commit=""), profile)
        watched = self._watched_bases[name]
        is_same_profile = profile == watched.profile
        if is_same_profile and time.monotonic() < watched.fetched + MIN_FETCH_INTERVAL_SECONDS:
            return False
        if not is_same_profile:
            watched.profile = profile
            watched.base = replace(watched.base, commit="")
        watched.fetched = time.monotonic()
        is_due = repository.is_due and repository.faults != watched.faults
        # The repository may have another base by now.
        remote = await self._fetch_remote(name) if is_due else watched.base.remote
        branch = remote.base_branch if watched.base.branch == watched.base.remote.base_branch else watched.base.branch
        base = await self._fetch_newest_base(replace(watched.base, remote=remote, branch=branch))
        base = await supply_local_files(self._parts, base)
        programs = await asyncio.to_thread(digest_installed_programs, self._parts.environment, profile)
        watched.programs = watched.programs or programs
        if base == watched.base and programs == watched.programs and not is_due:
            return False
        has_recovered = await self._test_base_and_report(base)
        self._reported_as_untried.discard(name)
        watched.base = base
        watched.programs = programs
        watched.faults = repository.faults
        return has_recovered

    async def _fetch_remote(self, name: str) -> RemoteRepository:
        return await self._parts.pulls.fetch_repository(RepoName(*name.split("/")))

    async def _fetch_newest_base(self, base: BaseCommit) -> BaseCommit:
        """Return ``base`` as GitHub has it now. The repository's base stands in for one that was deleted."""
        clone = self._parts.workspaces.get_clone(base.remote)
        clone.make_folder()  # A person may have removed the clone meanwhile.
        refs = await clone.fetch(base.remote, base.branch)
        branch = base.branch if ORIGIN_REF_PREFIX + base.branch in refs else base.remote.base_branch
        if ORIGIN_REF_PREFIX + branch not in refs:
            raise BranchMissing(base.remote, branch)
        return replace(base, branch=branch, commit=refs[ORIGIN_REF_PREFIX + branch])

    async def _test_base_and_report(self, base: BaseCommit) -> bool:
        """Test ``base``, report the result to the bot and to the user, and return whether work can go on."""
        parts = self._parts
        name = base.repository
        log = parts.folder.get_base_branch_files(name).log
        with_tests = not (parts.profile.tests_first or base.with_unmerged_libraries)
        run = await run_suite_on_base(parts, base, log, with_tests=with_tests)
        stage: Literal["setup-failed", "base-failed"] | None = None
        remedy = f"`ecos run tests {name} --ask-agent` lets the agent find commands that work."
        if run.missing_programs:
            remedy = f"Install {', '.join(f'`{program}`' for program in run.missing_programs)}."
        if run.set_up_failure and run.set_up_failure.local_file:
            remedy = "The runner tries again once that file or the profile changes."
        if makes_work_wait(run):
            stage = "setup-failed" if run.set_up_failure else "base-failed"
            detail = f"{name} still waits: on {base.branch}, {explain_failed_run(run)}. {remedy} The output is in {log}"
        elif not run.can_be_compared:
            detail = (
                f"{name} no longer waits, but its proposed commands do not work on {base.branch}, so work on code "
                f"is not checked. {remedy}"
            )
        elif not with_tests:
            detail = f"{name} no longer waits: its set-up works on {base.branch}."
        elif run.has_passed:
            detail = f"{name} no longer waits: {base.branch} passes."
        else:
            detail = f"{name} no longer waits: work can be compared with {base.branch}, although something fails there."
        await parts.bot.call(BASE, runs.BaseReport(parts.profile.name, self._runner, name, stage))
        parts.report(RunnerEvent(event="notice", detail=detail))
        return stage is None
