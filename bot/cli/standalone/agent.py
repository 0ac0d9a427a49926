"""Does the jobs of a standalone draft with an agent of this machine, in place of a runner and its bot."""

import asyncio
import secrets
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from copy import replace
from functools import partial
from typing import Any

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.agents.runner_folder import locate_runner_folder
from bot.cli.agents.runner_parts import open_runner_parts
from bot.cli.client.ledger import open_ledger_view_or_empty
from bot.cli.output.formatting import print_safe_text
from bot.cli.standalone.usage import build_budget_without_bot, read_usage_today, save_usage_today
from bot.features.agents.runs.bookings.decisions import book_job
from bot.features.agents.runs.bookings.facts import JobCharged
from bot.features.agents.runs.bookings.metering import compute_charge
from bot.features.agents.runs.service.units import compute_remaining, convert_dollars_to_cost
from bot.features.agents.runs.turn import TurnCause
from bot.orchestrator.jobs.board import JobBoard
from bot.orchestrator.jobs.posted import PostedJob
from bot.record.draft import CrewFault
from bot.record.readings import PlanningInput
from bot.runner.agents.fence.choices import read_choices
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.jobs.leftovers import use_job_files
from bot.runner.parts import RunnerParts
from bot.runner.profiles.enrolment import warn_of_missing_wrapper
from bot.runner.profiles.isolation import isolate_if_possible
from bot.runner.profiles.recorded import load_local_profile
from bot.runner.reading.agent import ReadingAgent
from bot.runner.reading.draft_writer import SplitDraftWriter
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, Booking, JobBooking, Usage
from bot.system.clock import wall_clock

POLL_INTERVAL_SECONDS = 0.1
_tell = partial(print_safe_text, err=True)


class StandaloneRunner:
    """Runs the agent of the profile ``name``. ``settings`` is the environment with the saved settings."""

    def __init__(self, name: str, settings: Mapping[str, str]) -> None:
        self.name = name
        self._settings = settings
        self._profile: AgentLaunchProfile | None = None

    async def check_profile(self) -> None:
        """Raise Misconfigured or UserMistake if the agent could not start."""
        async with self._open_parts():
            pass

    async def lacks_isolation(self) -> bool:
        """Return whether the agent would run without isolation, although the user has not chosen that.

        Raises Misconfigured.
        """
        profile = await self._load_profile()
        is_chosen = profile.declines_bubblewrap or read_choices(self._settings).answer is False
        return not (profile.has_wrapper or is_chosen)

    async def serve(self, board: JobBoard) -> None:
        """Do the jobs that are posted on ``board``, until this is cancelled."""
        while True:
            if posted := next((posted for posted in board.posted if not posted.failure), None):
                try:
                    await self._do_job(posted, board)
                except (Misconfigured, Outage, UserMistake, OSError) as error:
                    posted.end(CrewFault.AGENT_FAILED, str(error))
            await asyncio.sleep(POLL_INTERVAL_SECONDS)

    async def _load_profile(self) -> AgentLaunchProfile:
        if self._profile is None:
            load = partial(load_local_profile, self.name, locate_runner_folder(self._settings, None), self._settings)
            self._profile = await asyncio.to_thread(isolate_if_possible, load, self._settings, _tell)
        return self._profile

    @asynccontextmanager
    async def _open_parts(self) -> AsyncIterator[RunnerParts]:
        """Yield what the agent works with, inside bubblewrap if that works. Raises Misconfigured and UserMistake."""
        folder = locate_runner_folder(self._settings, None)
        profile = await self._load_profile()
        if profile.script:
            raise UserMistake(f"{self.name} is a script, and a draft needs an agent")
        try:
            folder = folder.create()
            folder.create_subfolders()
            async with open_runner_parts(self._settings, profile.without_steps(), folder, has_bot=False) as parts:
                parts.check_programs()
                warn_of_missing_wrapper(profile, folder, _tell)
                yield replace(parts, report=lambda event: _tell(event.detail))
        except OSError as error:
            raise Misconfigured(f"{folder.root} cannot be used: {error.strerror or error}") from None

    async def _do_job(self, posted: PostedJob[Any], board: JobBoard) -> None:
        # The lock of these files also keeps two commands from spending the same rest of the day's limits.
        async with (
            self._open_parts() as parts,
            use_job_files(parts, parts.folder.get_reading_files(self.name), parts.profile),
        ):
            usage_file = parts.folder.get_standalone_usage_file(self.name)
            now = wall_clock()
            used_before = read_usage_today(usage_file, Usage, now)
            with open_ledger_view_or_empty(self._settings) as ledger:
                budget = build_budget_without_bot(parts.profile, ledger.state, used_before, now)
            if obstacle := budget.find_job_obstacle():
                if obstacle is TurnCause.PAUSED:
                    posted.end(CrewFault.AGENT_PAUSED)
                else:
                    posted.end(CrewFault.AGENT_LIMIT, f"{self.name} has reached its limit {obstacle} for today")
                return
            use = book_job(secrets.token_hex(8), budget)
            # If this process is killed, the whole allowance stays spent.
            save_usage_today(usage_file, used_before + _compute_usage(replace(use, time=use.most_time)), now)
            dollars = compute_remaining(use.most_cost, 0, MICROS_PER_DOLLAR)
            agent = ReadingAgent(parts.workspaces.git, use.most_time / 1000, dollars)
            try:
                posted.agent = self.name
                posted.on_change()
                writer = SplitDraftWriter(parts, _read_input(posted).reading, agent, use.name)
                while posted in board.posted:
                    if posted.result is None:
                        posted.result = await writer.carry_out(_read_input(posted).step)
                        posted.on_change()
                    await asyncio.sleep(POLL_INTERVAL_SECONDS)
            finally:
                cost = convert_dollars_to_cost(agent.dollars_to_charge)
                use = replace(use, time=round(agent.seconds_used * 1000), cost=cost)
                save_usage_today(usage_file, used_before + _compute_usage(use), now)


def _read_input(posted: PostedJob[Any]) -> PlanningInput:
    job_input = posted.build_input()
    assert isinstance(job_input, PlanningInput), "a draft posts no other job"
    return job_input


def _compute_usage(use: Booking) -> Usage:
    """Return what a bot would charge for a job."""
    return JobCharged(JobBooking(use), compute_charge(use.profile, use)).usage
