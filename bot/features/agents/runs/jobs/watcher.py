"""Checks the board of jobs regularly, and logs which jobs no runner takes."""

from collections import deque

from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.agents.runs.jobs.waits import RETURN_CHECKS, JobWaitSeen, settle_wait
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.jobs.board import CHECK_INTERVAL
from bot.orchestrator.jobs.job import JobView, Readiness
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.job_waits import JOB_WAITS, JobWait
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.pull_tests import PULL_TESTS
from bot.state.model import State

TIME_FOR_RUNNERS = Duration(30_000)
"""The time that a new leader leaves to the runners to connect."""


def _select_if_jobs_may_wait(state: State) -> State | None:
    return state if any(table.of(state) for table in (MERGE_REQUESTS, PULL_TESTS, DROPS, JOB_WAITS)) else None


class JobWatcher(FeatureWorker):
    """The background worker that checks the board of jobs regularly, while anything is on it or may change."""

    def __init__(self, context: WorkerContext, gather_dependencies: GatherDependencies) -> None:
        super().__init__(context, gather_dependencies)
        self._started_at = context.now
        self._seen: dict[IssueId, deque[JobWait]] = {}
        """What the last checks have seen of the job that holds up each pull request."""
        self._last_causes: dict[IssueId, str] = {}

    async def run(self) -> None:
        context = self._context
        board = context.job_board
        change_signal = context.watch_state(_select_if_jobs_may_wait)
        board.on_change = change_signal.set
        are_waits_settled = _select_if_jobs_may_wait(context.state) is None
        next_check = Instant(context.now + CHECK_INTERVAL)
        while True:
            if context.now >= next_check:
                board.check()
                are_waits_settled = await self._log_waits()
                next_check = Instant(context.now + CHECK_INTERVAL)
            if board.is_idle and are_waits_settled:
                await change_signal.wait()
                next_check = Instant(context.now + CHECK_INTERVAL)
            else:
                await change_signal.wait(next_check)
            are_waits_settled = _select_if_jobs_may_wait(context.state) is None

    def _inspect_awaited_jobs(self) -> None:
        """Add to ``_seen`` how the next job of each pull request stands, and forget the jobs that have ended."""
        context = self._context
        board = context.job_board
        earlier, self._seen = self._seen, {}
        for job in board.list_jobs(JobView(context.state, context.words, context.now)):
            if job.awaited_since is None or job.readiness is not Readiness.READY:
                continue
            if job.item and job.item in context.state.items and job.item not in self._seen:
                obstacle = board.explain_wait(job)
                takers = board.list_takers_lacking(job, obstacle)
                closest = min((taker.agent for taker in takers if job.item.repo in taker.works), default="")
                wait = JobWait(job.kind, job.owners[0], job.awaited_since, obstacle, closest)
                seen = earlier.get(job.item)
                if not (seen and seen[-1].is_for_same_job(wait)):
                    seen = deque(maxlen=RETURN_CHECKS)
                seen.append(wait)
                self._seen[job.item] = seen

    async def _log_waits(self) -> bool:
        """Log the waits that have changed, and return whether further checks would change nothing by themselves."""
        context = self._context
        is_starting = 0 <= context.now - self._started_at < TIME_FOR_RUNNERS
        self._inspect_awaited_jobs()
        waiting_causes = context.state.waiting_causes
        self._last_causes = {pull: cause for pull, cause in self._last_causes.items() if cause in waiting_causes}
        is_settled = True
        for pull in sorted({*self._seen, *JOB_WAITS.of(context.state)}):
            stored = JOB_WAITS.of(context.state).get(pull)
            seen = [*self._seen.get(pull, ())]
            wait = settle_wait(stored, seen) if seen else None
            is_settled &= stored == (seen[-1] if seen else None)
            is_too_early = is_starting and wait is not None and wait.obstacle is not None
            if wait != stored and not (is_too_early or context.is_upgrading or pull in self._last_causes):
                cause = self._last_causes[pull] = f"job-wait:{pull.repo}/{pull.number}@{context.state.applied_index}"
                await context.propose(Received(JobWaitSeen(pull, wait)), cause)
        return is_settled
