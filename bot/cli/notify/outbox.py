"""Decides which messages are due for one address. Time is passed in."""

from collections.abc import Sequence

from bot.basics.backoff import compute_backoff
from bot.basics.vocabulary import Duration, Instant
from bot.cli.notify.record import AddressRecord
from bot.features.oversight.awareness.news.events import Event
from bot.features.oversight.awareness.news.tracker import NewsTracker

FIRST_RETRY_DELAY = Duration(15_000)
MAX_RETRY_DELAY = Duration(15 * 60_000)
MAX_SINGLE_FAULTS = 3
"""If more faults of one kind are due at once, they share a message."""


class Outbox(NewsTracker):
    """Groups the news for one address into messages, and has those that failed sent again."""

    record: AddressRecord

    def __init__(self, record: AddressRecord) -> None:
        super().__init__(record)
        self._failures = 0
        self._retry_at = Instant(0)

    def take_next(self, now: Instant) -> list[Event]:
        """Return the events of the next message, if one is due. They count as told unless its sending fails."""
        due = self.list_due_events()
        if not due or now < self._retry_at:
            return []
        alike = [event for event in due if event.is_fault and event.kind == due[0].kind]
        taken = alike if len(alike) > MAX_SINGLE_FAULTS else due[:1]
        for event in taken:
            self.mark_told(event)
        return taken

    def close(self) -> None:
        """Hand out no further message. What is still due goes out after the next start."""
        self._ripe_events = []

    def record_success(self) -> None:
        self.record.failure = None
        self._failures = 0

    def record_failure(self, events: Sequence[Event], reason: str, now: Instant) -> None:
        """Make ``events`` due again, after a pause that doubles with each failure."""
        for event in events:
            for key in event.keys:
                self.record.told.pop(key, None)
        self.record.failure = reason
        delay = compute_backoff(FIRST_RETRY_DELAY, self._failures, MAX_RETRY_DELAY)
        self._retry_at = Instant(now + delay)
        self._failures += 1
