"""Finds the pull requests whose pins a runner is about to try, so that their review can wait for the result."""

from bot.basics.vocabulary import Index, IssueId
from bot.orchestrator.jobs.board import JobBoard
from bot.orchestrator.jobs.job import Job, JobView
from bot.orchestrator.jobs.rights import find_job_obstacle
from bot.state.feature_tables.merge_tests import has_fault_since
from bot.state.feature_tables.pin_test_installs import is_test_install_due
from bot.state.model import State


class ComingTestInstalls:
    """Asks the board of jobs. It lists them once for each state, since clients ask several times a second."""

    def __init__(self, board: JobBoard) -> None:
        self._board = board
        self._state: State | None = None
        self._jobs: list[Job] = []

    def list_pulls(self, view: JobView) -> frozenset[IssueId]:
        """List the pull requests with a test install that a connected runner may take. A fault may last, so
        it ends that.
        """
        if self._board.is_idle:
            return frozenset()
        if view.state is not self._state:
            self._state = view.state
            self._jobs = self._list_jobs(view)
        return frozenset(job.item for job in self._jobs if job.item and self._has_runner(job))

    def _list_jobs(self, view: JobView) -> list[Job]:
        state = view.state
        due = {pull for pull in state.head_commits if is_test_install_due(pull, state)}
        due = {pull for pull in due if not has_fault_since(pull, Index(0), state)}
        jobs = self._board.list_jobs(view) if due else []
        return [job for job in jobs if job.kind == "pin_trial" and job.item in due]

    def _has_runner(self, job: Job) -> bool:
        board = self._board
        busy = (lease.taker for lease in board.leases.values() if not lease.is_lost)
        return any(
            find_job_obstacle(job, taker) is None and not board.has_failed(taker, job)
            for taker in (*board.takers, *busy)
        )
