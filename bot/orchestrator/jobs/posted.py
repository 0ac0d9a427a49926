"""Defines a job that a part of the bot waits for. Any other job follows from the state."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass

from bot.basics.record import replace
from bot.basics.vocabulary import RepoId
from bot.orchestrator.jobs.job import Job
from bot.record.draft import CrewFault
from bot.state.feature_tables.consent import WorkRequest
from bot.state.model import State

ListRequests = Callable[[State], Iterable[WorkRequest]]


@dataclass(frozen=True, slots=True)
class JobFailure:
    """Why no runner will carry out any further input of a job."""

    fault: CrewFault
    detail: str = ""
    """The fault in words for the operator. They may name folders of the runner's machine."""


@dataclass(slots=True, eq=False, kw_only=True)
class PostedJob[Result]:
    """A job with its newest input and result. It is not in the log, so its poster posts it again after a restart."""

    job: Job
    job_input: object
    """The newest input, or a function that builds it for a runner that covers the given repositories."""
    result_type: type[Result]
    on_change: Callable[[], None]
    """Is called when the job is taken, has a result, or has ended."""
    uses_agent: bool = False
    """Whether its time and money count against the limits of the taker's agent."""
    waits_for_runner: bool = True
    """Whether the job waits a minute for a runner. If not, it fails at once unless the bot has a runner of its own."""
    waits_for_consent: bool = True
    """Whether the job waits without limit for a person to allow it. If not, it fails as if there were no runner."""
    list_requests: ListRequests = lambda _: ()
    """Lists the requests behind the job anew, since a person may allow them while it waits."""
    input_number: int = 1
    result: Result | None = None
    """The newest result of the newest input."""
    failure: JobFailure | None = None
    """Is set when the job has ended. If its runner had done all that it was to do, ``result`` still counts."""
    agent: str = ""
    """The agent that has taken the job last."""
    covered_repos: frozenset[RepoId] = frozenset()
    """The repositories of the runner that has taken it last."""
    lost_runners: int = 0
    checks: int = 0
    idle_checks: int = 0
    """For how many checks in a row no runner was there for it."""

    def build_input(self) -> object:
        """Return the newest input, for the runner that has taken the job last."""
        return self.job_input(self.covered_repos) if callable(self.job_input) else self.job_input

    def give_input(self, job_input: object) -> None:
        """Let the runner go on with ``job_input``. A runner that takes over begins with it."""
        # The input may repeat what the runner has answered, so the one that takes over must cover as much.
        self.job = replace(self.job, repos=self.job.repos | self.covered_repos)
        self.job_input = job_input
        self.input_number += 1
        self.result = None

    def end(self, fault: CrewFault, detail: str = "") -> None:
        self.failure = self.failure or JobFailure(fault, detail)
        self.on_change()
