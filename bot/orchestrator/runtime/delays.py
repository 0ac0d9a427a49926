"""Records why and until when work is delayed, so that the terminal can show it.

The delays are kept only in memory. The work itself is in the log.
"""

from collections.abc import Mapping

from bot.basics.record import Record
from bot.basics.vocabulary import Instant

MIN_PRUNE_THRESHOLD = 1_000
"""Expired delays are not dropped until more than this many delays are stored."""


class WorkDelay(Record):
    """The reason why a piece of work waits, and the time until which it waits."""

    why: str
    until: Instant
    planned: bool = False
    """Whether the delay is intended, and not caused by a failure."""


class WorkDelays:
    """Stores the delay of each piece of work, by the name that :mod:`bot.state.backlog` gives the work.

    Expired delays are dropped when there are many.
    """

    def __init__(self) -> None:
        self._delays_by_work: dict[str, WorkDelay] = {}
        self._prune_threshold = MIN_PRUNE_THRESHOLD

    def record_delay(self, work: str, reason: str, until: Instant, now: Instant, *, planned: bool = False) -> None:
        self._delays_by_work[work] = WorkDelay(reason, until, planned)
        if len(self._delays_by_work) > self._prune_threshold:
            self._delays_by_work = dict(self.list_active(now))
            self._prune_threshold = max(MIN_PRUNE_THRESHOLD, 2 * len(self._delays_by_work))

    def list_active(self, now: Instant) -> Mapping[str, WorkDelay]:
        """Return the delays that have not expired at ``now``, by the name of their work."""
        return {work: delay for work, delay in self._delays_by_work.items() if delay.until > now}
