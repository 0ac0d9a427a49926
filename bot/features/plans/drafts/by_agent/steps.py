"""Posts the work of an agent on one draft as a job, and gives its runner one input after the other."""

from collections.abc import Awaitable, Callable, Iterable, Iterator
from contextlib import contextmanager

from bot.basics.vocabulary import RepoId
from bot.orchestrator.jobs.job import Job
from bot.orchestrator.jobs.posted import PostedJob
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.record.draft import CrewFault
from bot.record.readings import PlanningInput, ReadingInput, ReadingJob, ReadingResult
from bot.state.feature_tables.consent import WorkRequest
from bot.state.feature_tables.job_waits import JobObstacle
from bot.state.model import State

CoveredRepos = frozenset[RepoId]
"""The repositories of the runner that gets an input. The input must tell it nothing of the others."""


class ReadingSteps:
    """The inputs of one reading. ``on_taken`` is awaited when the first runner has taken the job."""

    def __init__(
        self,
        job: Job,
        build_reading: Callable[[CoveredRepos], ReadingJob],
        context: WorkerContext,
        on_taken: Callable[[], Awaitable[None]],
        list_requests: Callable[[State], Iterable[WorkRequest]],
        *,
        waits_for_consent: bool = True,
    ) -> None:
        self._build_reading = build_reading
        self._board = context.job_board
        self._on_taken = on_taken
        self._signal = WakeSignal(context.scheduler)
        self._posted = PostedJob(
            job=job,
            job_input=None,
            input_number=0,
            result_type=ReadingResult,
            on_change=self._signal.set,
            uses_agent=True,
            waits_for_consent=waits_for_consent,
            list_requests=list_requests,
        )
        self._lost_runners_at_answer = 0

    @property
    def covered_repos(self) -> CoveredRepos:
        return self._posted.covered_repos

    @property
    def has_input(self) -> bool:
        return self._posted.input_number > 0

    @contextmanager
    def post(self) -> Iterator[None]:
        """Offer the job to runners. Its first input must follow before anything else is awaited."""
        with self._board.post(self._posted):
            yield

    async def ask_agent(self, render_prompt: Callable[[CoveredRepos], str]) -> ReadingResult:
        """Have the agent run once, and return its answer. The result has a fault if no runner answers."""
        result = await self._request_step(render_prompt, ())
        self._lost_runners_at_answer = self._posted.lost_runners
        return result

    async def find_quotes(self, texts: tuple[str, ...]) -> ReadingResult:
        """Have the runner find what ``texts``, which are from the agent's last answer, quote of its files."""
        result = await self._request_step(lambda _: "", texts)
        if self._posted.lost_runners > self._lost_runners_at_answer:  # Another runner lacks that one's local files.
            return ReadingResult(result.number, fault=CrewFault.AGENT_STOPPED)
        return result

    async def _request_step(
        self, render_prompt: Callable[[CoveredRepos], str], texts: tuple[str, ...]
    ) -> ReadingResult:
        posted = self._posted
        number = posted.input_number + 1

        def build_input(covered: CoveredRepos) -> PlanningInput:
            return PlanningInput(self._build_reading(covered), ReadingInput(number, render_prompt(covered), texts))

        posted.give_input(build_input)
        was_taken = bool(posted.agent)
        while posted.result is None:
            if failure := posted.failure:
                is_refused = self._board.explain_wait(posted.job) is JobObstacle.NOT_ALLOWED
                if failure.fault is CrewFault.NO_RUNNER and is_refused:
                    return ReadingResult(number, fault=CrewFault.AGENT_NOT_ALLOWED)
                return ReadingResult(number, fault=failure.fault, detail=failure.detail)
            await self._signal.wait()
            if posted.agent and not was_taken:
                was_taken = True
                await self._on_taken()
        return posted.result
