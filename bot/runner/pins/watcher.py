"""Decides when each pin job is tried, and keeps two processes of one machine from trying the same."""

import time
from collections.abc import Iterable
from contextlib import closing
from dataclasses import dataclass, field

from bot.backoff import compute_backoff
from bot.errors import Outage
from bot.features.runs.pin_arguments import PinJob
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.pins.job import EarlierTries, run_pin_job
from bot.vocabulary import PinStage

MIN_PAUSE_SECONDS = 5.0
"""The pause between two looks for a release while a merge waits, and the first pause after a fault."""
UNHURRIED_PAUSE_SECONDS = 60.0
"""The pause between two looks for a release while no merge waits."""
MAX_PAUSE_SECONDS = 300.0


@dataclass(slots=True)
class _JobHistory:
    """What this process remembers of its tries of one job."""

    job: PinJob
    """The job as it was at the last try."""
    tried_at: float = 0
    """The monotonic time at which the last try ended."""
    repeats: int = 0
    """How often in a row the job was the same after a try."""
    has_reported_outage: bool = False
    tries: EarlierTries = field(default_factory=EarlierTries)

    def is_renewed_by(self, job: PinJob) -> bool:
        """Return whether ``job`` is for another commit than the last try, or a person has asked for it again."""
        was_due = (self.job.stage, self.job.head, self.job.libraries) == (
            job.stage,
            job.head,
            job.libraries,
        )
        return job.stage is PinStage.DUE and not was_due


class PinWatcher:
    """Tries pin jobs: a new one at once, and one that waits after a pause."""

    def __init__(self) -> None:
        self._histories: dict[str, _JobHistory] = {}

    def select_due(self, jobs: Iterable[PinJob]) -> list[PinJob]:
        """Return those of ``jobs`` that it is time to try, and forget the jobs that have ended."""
        current = {job.pull_request: job for job in jobs}
        self._histories = {pull: row for pull, row in self._histories.items() if pull in current}
        return [job for job in current.values() if self._is_due(job)]

    def _is_due(self, job: PinJob) -> bool:
        history = self._histories.get(job.pull_request)
        if history is None or history.is_renewed_by(job):
            return True
        if job.stage is PinStage.RELEASE:
            pause = MIN_PAUSE_SECONDS if job.is_awaited else UNHURRIED_PAUSE_SECONDS
        else:
            pause = compute_backoff(MIN_PAUSE_SECONDS, history.repeats, MAX_PAUSE_SECONDS)
        return time.monotonic() >= history.tried_at + pause

    async def try_job(self, parts: RunnerParts, job: PinJob) -> None:
        """Try ``job`` once, unless another process is at it. An outage is reported, and not raised."""
        history = self._histories.get(job.pull_request)
        if history is None or history.is_renewed_by(job):
            history = self._histories[job.pull_request] = _JobHistory(job)
        try:
            files = parts.folder.get_issue_files(job.pull_request)
            if lock := files.try_lock():
                with closing(lock):
                    await run_pin_job(parts, job, history.tries)
                    files.remove()
                is_repeated = job.stage is history.job.stage and job.stage is not PinStage.RELEASE
                history.repeats = history.repeats + 1 if is_repeated else 0
        except (Outage, OSError) as error:
            history.repeats += 1
            if not history.has_reported_outage:
                history.has_reported_outage = True
                detail = f"The pins of {job.pull_request} wait: {error}. Trying again."
                parts.report(
                    RunnerEvent(event="notice", detail=parts.gather_secrets().mask(detail))
                )
        history.job = job
        history.tried_at = time.monotonic()
