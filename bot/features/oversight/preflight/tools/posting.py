"""Posts a job whose first result ends it, and which no coroutine has to wait for."""

from collections.abc import Callable
from contextlib import ExitStack

from bot.features.oversight.preflight.reported import limit_size
from bot.orchestrator.jobs.board import JobBoard
from bot.orchestrator.jobs.job import Job, Taker
from bot.orchestrator.jobs.posted import JobFailure, PostedJob


class OneResultJob[Result]:
    """A job that is on ``board`` until it has a result or has failed. One of the two callbacks then gets that."""

    def __init__(
        self,
        board: JobBoard,
        job: Job,
        job_input: object,
        result_type: type[Result],
        *,
        on_result: Callable[[Result, Taker], None],
        on_failure: Callable[[JobFailure], None],
        uses_agent: bool = False,
    ) -> None:
        self._board = board
        self._on_result = on_result
        self._on_failure = on_failure
        self._posted = PostedJob(
            job=job, job_input=job_input, result_type=result_type, on_change=self._end_if_done, uses_agent=uses_agent
        )
        self._posting = ExitStack()
        self._posting.enter_context(board.post(self._posted))

    def withdraw(self) -> None:
        """Take the job from the board, which stops its runner."""
        self._posting.close()

    def _end_if_done(self) -> None:
        posted = self._posted
        if posted not in self._board.posted:
            return
        if posted.result is not None and (lease := self._board.find_lease(posted.job.subject)):
            self.withdraw()
            self._on_result(limit_size(posted.result), lease.taker)
        elif posted.failure:
            self.withdraw()
            self._on_failure(posted.failure)
