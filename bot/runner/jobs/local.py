"""Offers the profiles of this machine, for the operator's commands that do jobs without a running runner."""

import asyncio
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from copy import replace
from dataclasses import dataclass, field
from functools import partial

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.record.previews import PREVIEW_KIND
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.connection import BotConnection
from bot.runner.folder import Folder
from bot.runner.github.pushes import TokenAccount
from bot.runner.jobs.leftovers import end_abandoned_jobs
from bot.runner.jobs.offered_profiles import FALLBACK_KINDS, offer_profile
from bot.runner.parts import RunnerParts
from bot.runner.profiles.enrolment import enroll_profile, warn_of_missing_wrapper
from bot.runner.profiles.isolation import isolate_if_possible
from bot.runner.profiles.recorded import load_local_profile, load_local_script
from bot.runner_api.consent import WorksFor
from bot.runner_api.jobs import MACHINE_PROFILE, MAX_PROFILES_PER_RUNNER, OfferedProfile, WaitingJob
from bot.runner_api.preflight.jobs import BASE_TEST_KIND, PREFLIGHT_KIND
from bot.runner_api.runs import MAX_OUTPUT_CHARS

_CHECK_KINDS = (PREFLIGHT_KIND, BASE_TEST_KIND)
MACHINE_KINDS = (*_CHECK_KINDS, PREVIEW_KIND)


@dataclass(slots=True, kw_only=True)
class LocalProfiles:
    """The profiles whose runners have run in ``folder``, and those that a person has chosen for a waiting job.

    They review no plans, since nobody has started them for that.
    """

    environment: Mapping[str, str]
    folder: Folder
    bot: BotConnection
    open_runner_parts: Callable[[AgentLaunchProfile], AbstractAsyncContextManager[RunnerParts]]
    tell: Callable[[str], None]
    machine_kinds: tuple[str, ...] = ()
    """The kinds of jobs for which the machine itself is offered. Their code finds out which profiles are meant."""
    offers_profiles: bool = True
    own_subjects: tuple[str, ...] = ()
    """The subjects of the jobs that the person has asked this very command to do."""
    _offered: dict[str, AgentLaunchProfile] = field(default_factory=dict)
    _account: TokenAccount | None = None
    _knows_account: bool = False
    _enrolled: set[str] = field(default_factory=set)
    _told: set[str] = field(default_factory=set)
    _tried: set[str] = field(default_factory=set)
    """The profiles for which this command has decided on bubblewrap."""

    async def list_offered_profiles(self, waiting: Sequence[WaitingJob]) -> list[OfferedProfile]:
        """Read the profiles anew, so that no job runs with a wrapper or commands that the user has replaced."""
        self._offered[MACHINE_PROFILE] = AgentLaunchProfile(MACHINE_PROFILE)
        machine = OfferedProfile(name=MACHINE_PROFILE, works_for=WorksFor(), kinds=self.machine_kinds)
        profiles = [machine] if self.machine_kinds else []
        if not self.offers_profiles:
            return profiles
        recorded = await asyncio.to_thread(self.folder.list_recorded_profiles)
        # Nobody has chosen the profile of such a job, so one of that name here would be a guess.
        waiting = [job for job in waiting if job.kind not in _CHECK_KINDS]
        # A connected runner comes first: a profile of its name that has never run here may lack its wrapper.
        chosen = [
            job.profile for job in waiting if job.is_personal and (job.obstacle or job.subject in self.own_subjects)
        ]
        loaded: dict[str, AgentLaunchProfile] = {}
        for name in [*dict.fromkeys((*chosen, *recorded))][: MAX_PROFILES_PER_RUNNER - len(profiles)]:
            own_jobs = [job for job in waiting if job.profile == name]
            must_be_script = name not in recorded and all(job.kind == PREVIEW_KIND for job in own_jobs)
            try:
                profile = await asyncio.to_thread(self._load_profile, name, must_be_script=must_be_script)
                await self._find_account(profile)
                if name in chosen:
                    await self._enroll(profile)
            except (Misconfigured, Outage, UserMistake, OSError) as error:
                profiles.append(OfferedProfile(name=name, works_for=WorksFor(), fault=str(error)[:MAX_OUTPUT_CHARS]))
                self._tell_of_fault([job for job in own_jobs if job.obstacle], error)
                continue
            loaded[name] = profile
            if name in recorded:
                profiles.append(offer_profile(profile, self._account))
            else:
                chosen_kinds = {job.kind for job in own_jobs if job.is_personal}
                profiles.append(offer_profile(profile, self._account, chosen_kinds))
        for fallback in [other for name in recorded if name in loaded for other in loaded[name].fallback_profiles]:
            if len(profiles) < MAX_PROFILES_PER_RUNNER and all(offered.name != fallback.name for offered in profiles):
                loaded[fallback.name] = fallback
                profiles.append(offer_profile(fallback, self._account, FALLBACK_KINDS))
        self._offered |= loaded
        await end_abandoned_jobs(self.folder, self._offered.values(), self.environment)
        return profiles

    def _load_profile(self, name: str, *, must_be_script: bool = False) -> AgentLaunchProfile:
        """Load a profile, inside bubblewrap if that works. Raises Misconfigured."""
        load = partial(load_local_script if must_be_script else load_local_profile, name, self.folder, self.environment)
        profile = load() if name in self._tried else isolate_if_possible(load, self.environment, self.tell)
        self._tried.add(name)
        return profile

    async def _find_account(self, profile: AgentLaunchProfile) -> None:
        """Ask GitHub once whose token this machine has. Raises Misconfigured and Outage."""
        if not self._knows_account:
            async with self.open_runner_parts(profile) as parts:
                self._account = await parts.pulls.fetch_own_account()
            self._knows_account = True

    async def _enroll(self, profile: AgentLaunchProfile) -> None:
        """Make sure that the bot knows ``profile``, and the user its risk. Raises Outage and OSError."""
        if profile.name not in self._enrolled:
            await enroll_profile(self.bot, profile, self.tell)
            self.folder.create().create_subfolders()
            warn_of_missing_wrapper(profile, self.folder, self.tell)
            self._enrolled.add(profile.name)

    def _tell_of_fault(self, jobs: Sequence[WaitingJob], error: Exception) -> None:
        for words in {
            f"{job.subject} waits until the profile {job.profile} can run: {error}" for job in jobs
        } - self._told:
            self._told.add(words)
            self.tell(words)

    @asynccontextmanager
    async def open_parts(self, profile: str) -> AsyncIterator[RunnerParts]:
        async with self.open_runner_parts(self._offered[profile]) as parts:
            yield replace(
                parts, report=lambda event: self.tell(event.detail), is_for_one_command=bool(self.own_subjects)
            )

    async def check_chosen(self, name: str) -> None:
        """Prepare the profile ``name`` for a job of its agent. Raises Misconfigured if that agent could not start."""
        try:
            profile = await asyncio.to_thread(self._load_profile, name)
            if profile.script:
                raise UserMistake(f"{name} is a script, and this needs an agent. To run it, split with --script {name}")
            async with self.open_runner_parts(profile.without_steps()) as parts:
                parts.check_programs()
            await self._enroll(profile)
        except OSError as error:
            raise Misconfigured(f"{self.folder.root} cannot be used: {error.strerror or error}") from None
