"""Holds the readings that workers wait for, until runners have done them.

Only their cost is in the log. After a restart, the worker posts its job again.
"""

from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.record.draft import CrewFault
from bot.record.readings import ReadingJob, ReadingOrder, ReadingResult
from bot.vocabulary import Duration, Instant

CHECK_INTERVAL = Duration(5_000)
MAX_SILENT_CHECKS = 12
"""After this many checks without a runner, a reading fails. Checks are counted so that a sleep counts as one."""
MAX_SILENT_LOOKS = 2
"""The same for a reading of a runner's own, which the watcher of lost readings looks at less often."""


@dataclass(slots=True)
class Reading:
    """A job on the board, and how far its runner is."""

    job: ReadingJob
    signal: WakeSignal | None = None
    """What wakes the worker that gives the orders. A reading that a runner has begun itself has no worker."""
    on_taken: Callable[[], Awaitable[None]] | None = None
    is_reserved: bool = False
    """Whether the job is left to the command that asked for it. That ends with the first check."""
    token: str = ""
    """What identifies the runner that has taken the job."""
    order: ReadingOrder = ReadingOrder(0)
    result: ReadingResult | None = None
    failure: ReadingResult | None = None
    """Why no runner will carry out any further order."""
    silent_checks: int = 0

    @property
    def is_runners_own(self) -> bool:
        return self.signal is None

    def _wake_worker(self) -> None:
        if self.signal:
            self.signal.set()

    def hand_to(self, token: str) -> None:
        self.token = token
        self.silent_checks = 0
        self._wake_worker()

    def note_report(self, result: ReadingResult | None) -> None:
        self.silent_checks = 0
        if result is not None and result.number == self.order.number:
            self.result = result
            self._wake_worker()

    def fail(self, fault: CrewFault, detail: str = "") -> None:
        self.failure = ReadingResult(self.order.number, fault=fault, detail=detail)
        self._wake_worker()


class ReadingBoard:
    """The open readings of one replica, oldest first."""

    def __init__(self) -> None:
        self.readings: list[Reading] = []

    @contextmanager
    def post(self, reading: Reading) -> Iterator[None]:
        """Offer ``reading`` to runners. When the block ends, its runner is told to stop."""
        self.readings.append(reading)
        try:
            yield
        finally:
            self.readings.remove(reading)

    def add_runners_own(self, job: ReadingJob) -> Reading | None:
        """Add a reading that a runner has begun itself, unless its profile is busy. It stays while it reports."""
        if self._is_busy(job.profile):
            return None
        self.readings.append(Reading(job))
        return self.readings[-1]

    def end(self, reading: Reading, fault: CrewFault) -> None:
        """Note that no runner works on ``reading`` any more."""
        reading.fail(fault)
        if reading.is_runners_own and reading in self.readings:
            self.readings.remove(reading)

    def end_silent_own_readings(self) -> None:
        """Count a look at each reading of a runner's own, and end those that have been silent for too many."""
        for reading in [reading for reading in self.readings if reading.is_runners_own]:
            reading.silent_checks += 1
            if reading.silent_checks > MAX_SILENT_LOOKS:
                self.end(reading, CrewFault.AGENT_STOPPED)

    def find_taken(self, token: str) -> Reading | None:
        return next((reading for reading in self.readings if reading.token == token), None)

    def list_takeable(self) -> list[Reading]:
        """List the readings that wait for a runner. A profile does one at a time."""
        return [reading for reading in self.readings if not (reading.failure or self._is_busy(reading.job.profile))]

    def _is_busy(self, profile: str) -> bool:
        return any(reading.token and reading.job.profile == profile for reading in self.readings)

    async def order_step(
        self, reading: Reading, now: Callable[[], Instant], *, prompt: str = "", texts: tuple[str, ...] = ()
    ) -> ReadingResult:
        """Give the runner its next order, and wait for the result. It has a fault if no runner answers."""
        assert reading.signal
        assert reading.on_taken
        reading.order = ReadingOrder(reading.order.number + 1, prompt, texts)
        reading.result = None
        was_taken = bool(reading.token)
        while (result := reading.result or reading.failure) is None:
            await reading.signal.wait(Instant(now() + CHECK_INTERVAL))
            reading.is_reserved = False
            if reading.token and not was_taken:
                was_taken = True
                await reading.on_taken()
            if reading.token or not self._is_busy(reading.job.profile):
                reading.silent_checks += 1
            if reading.silent_checks > MAX_SILENT_CHECKS:
                reading.fail(CrewFault.AGENT_STOPPED if was_taken else CrewFault.NO_RUNNER)
        return result
