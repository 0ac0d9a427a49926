"""Defines what the bot must know of a kind of job."""

from collections.abc import Iterable
from typing import ClassVar

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.features.agents.runs.service.runner_calls import RunnerCalls
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView


def build_view(caller: Caller) -> JobView:
    return JobView(caller.state, caller.ports.history.get_text, caller.ports.now())


class JobKind[Result]:
    """A kind of job. A caller is the agent that has the lease, and may do the job. The coroutines raise Outage."""

    name: ClassVar[str]
    """The name of the module in ``bot/runner/jobs/kinds/`` that does such a job."""
    result_type: type[Result] | None = None

    def __init__(self, calls: Calls, runner_calls: RunnerCalls) -> None:
        self.calls = calls
        self.runner_calls = runner_calls

    def list_jobs(self, view: JobView) -> Iterable[Job]:
        """List the jobs that follow from the state."""
        raise NotImplementedError

    async def build_input(self, caller: Caller, lease: Lease) -> object | None:
        """Return what the runner needs to know, or None if the job cannot begin after all. An agent is booked here."""
        raise NotImplementedError

    async def record_result(self, caller: Caller, lease: Lease, result: Result) -> bool:
        """Record ``result``, and return whether it counts. A job may report several, and the same one twice."""
        raise NotImplementedError

    def is_wanted(self, caller: Caller, lease: Lease) -> bool:
        """Return whether the runner is to go on. It may have steps left when its job is no longer listed."""
        return True
