"""Runs an agent, and starts it again in the same workspace when an outage of its gateway has cut it off.

To its caller this is one run with one allowance, so an outage uses up no attempt and fails no job.
"""

import asyncio
import time
from collections.abc import Sequence
from copy import replace

from bot.runner.agents import supervise
from bot.runner.agents.activity import show_wait_for_gateway
from bot.runner.agents.cost_estimate import estimate_cost
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import add_to_log
from bot.runner.agents.loops.watch import list_written_files
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.blame.agent_errors import may_have_lost_gateway
from bot.runner.gateway.address import find_gateway
from bot.runner.gateway.watch import GatewayWatch
from bot.runner.prompts.interruption import render_interruption_section
from bot.system.tasks import cancel_and_wait

MAX_RESTARTS = 12
"""After this many restarts, a failure is judged as any other. The task itself may bring the gateway down."""
MAX_WAIT_SECONDS = 30 * 60
"""After this wait the agent is started although the probe still fails, since only the agent can refute the probe."""


async def run_agent_through_outages(launch_spec: LaunchSpec, prompt: str, progress: ProgramProgress) -> ProgramEnding:
    """Run the agent as :func:`supervise.run_agent` does. ``progress`` gets the time and the cost of all its starts."""
    gateway = await asyncio.to_thread(find_gateway, launch_spec)
    if gateway is None:
        return await supervise.run_agent(launch_spec, prompt, progress)
    run = _ResumedRun(GatewayWatch(gateway, launch_spec.profile.name), progress)
    progress.estimate_dollars = run.estimate_cost_so_far
    try:
        return await run.run_to_end(launch_spec, prompt)
    finally:
        run.settle_cost()


class _ResumedRun:
    """All starts of an agent for one task."""

    def __init__(self, watch: GatewayWatch, progress: ProgramProgress) -> None:
        self._watch = watch
        self._progress = progress
        self._starts: list[ProgramProgress] = []
        """The time and the cost of each start that has ended."""
        self._running_spec: LaunchSpec | None = None

    async def run_to_end(self, launch_spec: LaunchSpec, prompt: str) -> ProgramEnding:
        progress = self._progress
        started_at = time.time()
        note = ""
        while True:
            outage_count = self._watch.outage_count
            ending = await self._run_once(launch_spec, prompt + note)
            if not await self._was_cut_off(ending, launch_spec, outage_count):
                return ending
            written_files = await asyncio.to_thread(list_written_files, launch_spec.workspace, started_at)
            if written_files or progress.has_called_tool:
                note = render_interruption_section(written_files)
            if self._starts[-1].dollars is None and not progress.may_have_reached_model:
                self._starts[-1].dollars = 0
            silent_seconds = progress.silent_seconds
            self._book_starts()
            if not self._limit_to_remainder(launch_spec):
                return replace(ending, kind="limit", detail="the agent had used up its allowance before an outage")
            add_to_log(
                launch_spec.log, f"--- an outage of {self._watch.gateway.name} cut the agent off, so it starts again"
            )
            with show_wait_for_gateway(self._watch.gateway.name, silent_seconds):
                await self._watch.wait_for_return(MAX_WAIT_SECONDS)
            launch_spec = (
                self._limit_to_remainder(launch_spec) or launch_spec
            )  # A person may have changed a limit meanwhile.

    async def _run_once(self, launch_spec: LaunchSpec, prompt: str) -> ProgramEnding:
        progress = self._progress
        watch_task = asyncio.create_task(self._watch.watch_silences(progress))
        self._running_spec = launch_spec
        try:
            return await supervise.run_agent(launch_spec, prompt, progress)
        finally:
            self._starts.append(self._measure_start(launch_spec))
            self._running_spec = None
            await cancel_and_wait(watch_task)

    def _measure_start(self, launch_spec: LaunchSpec) -> ProgramProgress:
        """Return the time and the cost of the latest start alone."""
        progress = self._progress
        seconds = progress.alive - progress.earlier_seconds
        return ProgramProgress(alive=seconds, dollars=progress.own_dollars, most_dollars=launch_spec.dollars)

    async def _was_cut_off(self, ending: ProgramEnding, launch_spec: LaunchSpec, earlier_outage_count: int) -> bool:
        """Return whether the start that ended with ``ending`` has failed because the gateway was down."""
        watch = self._watch
        progress = self._progress
        is_probe_refuted = len(self._starts) > 1 and progress.has_called_tool and not watch.has_answered
        if len(self._starts) > MAX_RESTARTS or is_probe_refuted:
            return False
        if progress.outage and ending.kind in ("silent", "crashed"):
            return True
        if not may_have_lost_gateway(ending, launch_spec):
            return False
        has_met_outage = ending.kind != "silent" and watch.outage_count > earlier_outage_count
        return has_met_outage or await watch.check()

    def _book_starts(self) -> None:
        """Let the next start count on top of the earlier ones. The silence of an outage is not charged."""
        progress = self._progress
        costs = [start.dollars for start in self._starts]
        progress.earlier_dollars = sum(filter(None, costs))
        progress.seconds = progress.earlier_seconds = progress.alive
        progress.dollars = progress.earlier_dollars or (None if None in costs else 0)
        progress.own_dollars = 0
        progress.outage = None

    def _limit_to_remainder(self, launch_spec: LaunchSpec) -> LaunchSpec | None:
        """Return ``launch_spec`` with the time and money that are left, or ``None`` if either is used up."""
        progress = self._progress
        minutes = None if progress.most_seconds is None else (progress.most_seconds - progress.alive) / 60
        dollars = None if progress.most_dollars is None else progress.most_dollars - (progress.dollars or 0)
        if any(remainder is not None and remainder <= 0 for remainder in (minutes, dollars)):
            return None
        if dollars:  # A start that reported no cost is taken to have spent half of what it had.
            dollars /= 2 ** sum(start.dollars is None for start in self._starts)
        return replace(launch_spec, minutes=minutes, dollars=dollars)

    def estimate_cost_so_far(self) -> float | None:
        """Return what the run is charged if its runner is lost now, or ``None`` if that needs no estimate."""
        running = [self._measure_start(self._running_spec)] if self._running_spec else []
        return _estimate_total_cost([*self._starts, *running])

    def settle_cost(self) -> None:
        """Add an estimate for each start that reported no cost. If none has reported any, the cost is unknown."""
        if any(start.dollars is None for start in self._starts):
            self._progress.dollars = _estimate_total_cost(self._starts)
        self._starts.clear()  # The estimate is now part of the cost.


def _estimate_total_cost(starts: Sequence[ProgramProgress]) -> float | None:
    """Return the cost of ``starts`` if some have reported a cost and others have not, or else ``None``."""
    reported = [start for start in starts if start.dollars]
    unreported = [start for start in starts if start.dollars is None]
    if not (reported and unreported):
        return None
    dollars = sum(start.dollars or 0 for start in reported)
    seconds = sum(start.alive for start in reported)
    estimate = sum(estimate_cost(start, seconds, dollars) for start in unreported)
    remainder = max(max(start.most_dollars or 0 for start in starts) - dollars, 0)
    return dollars + min(estimate, remainder)
