"""Runs the agent of a planner or a reviewer within its allowance, and takes its answer."""

from collections.abc import Iterator
from contextlib import contextmanager
from copy import replace
from itertools import takewhile

from bot.record.draft import CrewFault
from bot.record.readings import ANSWER_FILE, ReadingInput, ReadingResult
from bot.runner.agents import launch
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.cost_estimate import estimate_cost
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.blame.probe import does_probe_fail_alike
from bot.runner.gateway.resuming import run_agent_through_outages
from bot.runner.git.program import Git
from bot.runner.prompts.task import ONE_TURN_RULE
from bot.runner.reading.answer_file import read_answer_file
from bot.system.files import remove_tree

DOLLAR_SHARE_PER_RUN = 0.75
"""The part of the remaining money that one run gets. It may report no cost, and a correction may follow."""


class ReadingAgent:
    """All runs of an agent for one reading, which share ``most_seconds`` and ``most_dollars``."""

    def __init__(self, git: Git, most_seconds: float, most_dollars: float | None) -> None:
        self._git = git
        self._most_seconds = most_seconds
        self._most_dollars = most_dollars
        self._runs: list[ProgramProgress] = []

    @property
    def seconds_used(self) -> float:
        return sum(run.counted_seconds for run in self._runs)

    @property
    def seconds_left(self) -> float:
        return self._most_seconds - self.seconds_used

    @property
    def dollars_to_charge(self) -> float | None:
        """The cost to tell the bot, or None if it must assume the whole allowance."""
        earlier_runs = [*takewhile(lambda run: run.dollars is not None, self._runs)]
        is_unknown = len(earlier_runs) < len(self._runs) and not any(run.dollars for run in earlier_runs)
        return None if is_unknown and self._most_dollars is not None else self._sum_dollars()

    @property
    def last_line(self) -> str:
        return self._runs[-1].line if self._runs else ""

    def _sum_dollars(self) -> float:
        """Return the cost of all runs, with an estimate for each one that has reported none."""
        reported_seconds = reported_dollars = estimated_dollars = 0.0
        for run in self._runs:
            if run.dollars is None:
                estimated_dollars += estimate_cost(run, reported_seconds, reported_dollars)
            else:
                reported_seconds += run.alive
                reported_dollars += run.estimate_dollars() or run.dollars
        return reported_dollars + estimated_dollars

    def _allot_next_run(self, launch_spec: launch.LaunchSpec) -> launch.LaunchSpec | None:
        """Return the launch spec with the time and money for one more run, or None if either is used up."""
        minutes = self.seconds_left / 60
        dollars = self._most_dollars
        if dollars is not None:
            dollars -= self._sum_dollars()
            dollars *= DOLLAR_SHARE_PER_RUN
        if minutes <= 0 or (dollars is not None and dollars <= 0):
            return None
        return replace(launch_spec, minutes=minutes, dollars=dollars)

    @contextmanager
    def _count_run(self, launch_spec: launch.LaunchSpec) -> Iterator[ProgramProgress]:
        """Yield the progress of a new run of the agent, which counts against the allowance."""
        progress = ProgramProgress(most_dollars=launch_spec.dollars)
        self._runs.append(progress)
        try:
            yield progress
        except CannotStart:
            progress.dollars = 0
            raise

    async def ask(
        self, launch_spec: launch.LaunchSpec, job_input: ReadingInput, answer_name: str = ANSWER_FILE
    ) -> ReadingResult:
        """Run the agent within what is left of the allowance, and return its answer. Raises CannotStart and OSError."""
        if (run_spec := self._allot_next_run(launch_spec)) is None:
            return ReadingResult(job_input.number, fault=CrewFault.AGENT_LIMIT)
        answer_file = run_spec.workspace / answer_name
        remove_tree(answer_file)
        with self._count_run(run_spec) as progress:
            ending = await run_agent_through_outages(run_spec, f"{job_input.prompt}\n{ONE_TURN_RULE}\n", progress)
        result = read_answer_file(answer_file, job_input.number)
        if result.fault is not CrewFault.NO_ANSWER_FILE:
            return result
        if ending.kind == "limit":
            return replace(result, fault=CrewFault.AGENT_LIMIT, detail=ending.detail)
        if ending.kind == "looped":  # It has reached its model, so a trivial task would show nothing.
            return replace(result, fault=CrewFault.AGENT_FAILED, detail=ending.detail)
        is_cost_assumed = progress.dollars is None and run_spec.dollars is not None
        if is_cost_assumed and await self._does_probe_fail_alike(run_spec, ending):
            progress.dollars = 0  # It did not reach its model.
            detail = f"{ending.detail}, and does no better on a trivial task"
            return replace(result, fault=CrewFault.AGENT_FAILED, detail=detail)
        if ending.kind == "exited":
            return result
        return replace(result, fault=CrewFault.AGENT_FAILED, detail=ending.detail)

    async def _does_probe_fail_alike(self, launch_spec: launch.LaunchSpec, ending: ProgramEnding) -> bool:
        """Give the agent the trivial task, as an attempt does, and return whether that fails like ``ending``."""
        if (run_spec := self._allot_next_run(launch_spec)) is None:
            return False
        with self._count_run(run_spec) as progress:
            if not await does_probe_fail_alike(run_spec, ending, self._git, progress):
                return False
        progress.dollars = progress.dollars or 0
        return True
