"""Decides which messages are due for one address. Time is passed in."""

from collections.abc import Collection, Sequence

from bot.backoff import compute_backoff
from bot.cli.notify.events import Event
from bot.cli.notify.record import AddressRecord, ToldCause
from bot.vocabulary import DAY, Duration, Instant, RepoId

LASTING_AFTER = Duration(2 * 60_000)
"""How long a fault must last to be worth a message. A runner tries again after one minute."""
FAULT_MEMORY = Duration(5 * 60_000)
"""How long a fault must have been gone to count as a new one when it returns."""
EVENT_MEMORY = Duration(30 * DAY)
FIRST_RETRY_DELAY = Duration(15_000)
MAX_RETRY_DELAY = Duration(15 * 60_000)
MAX_SINGLE_FAULTS = 3
"""If more faults of one kind are due at once, they share a message."""


class Outbox:
    """The events that one address is still to be told of. An event that ends before it is sent is dropped."""

    def __init__(self, record: AddressRecord) -> None:
        self.record = record
        self._ripe_events: list[Event] = []
        self._first_seen: dict[str, Instant] = {}
        self._failures = 0
        self._retry_at = Instant(0)

    def observe(self, events: Sequence[Event], synced_repos: Collection[RepoId], now: Instant) -> None:
        """Take note of all current ``events``. Nothing is concluded about repositories outside ``synced_repos``."""
        record = self.record
        repos = {None, *synced_repos}
        events = [event for event in events if event.repo in repos]
        for event in events:
            is_old = event.since is None or event.since < record.since
            if is_old and event.repo not in record.known_repos:
                self._mark_told(event)
        record.known_repos |= repos
        self._first_seen = {key: self._first_seen.get(key, now) for event in events for key in event.keys}
        self._forget_ended_causes(repos, now)
        self._ripe_events = [event for event in events if self._is_ripe(event, now)]

    def has_untold_event(self) -> bool:
        return bool(self._first_seen.keys() - self.record.told.keys())

    def take_next(self, now: Instant) -> list[Event]:
        """Return the events of the next message, if one is due. They count as told unless its sending fails."""
        due = [event for event in self._ripe_events if event.keys - self.record.told.keys()]
        if not due or now < self._retry_at:
            return []
        alike = [event for event in due if event.is_fault and event.kind == due[0].kind]
        taken = alike if len(alike) > MAX_SINGLE_FAULTS else due[:1]
        for event in taken:
            self._mark_told(event)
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

    def _mark_told(self, event: Event) -> None:
        memory = FAULT_MEMORY if event.is_fault else EVENT_MEMORY
        for key in event.keys:
            self.record.told[key] = ToldCause(event.repo, memory)

    def _is_ripe(self, event: Event, now: Instant) -> bool:
        if not event.is_fault:
            return True
        has_lasted = all(now - self._first_seen[key] >= LASTING_AFTER for key in event.keys)
        return has_lasted and not event.is_being_retried

    def _forget_ended_causes(self, repos: Collection[RepoId | None], now: Instant) -> None:
        for key, cause in list(self.record.told.items()):
            if key in self._first_seen or cause.repo not in repos:
                cause.gone_since = None
            elif cause.gone_since is None:
                cause.gone_since = now
            elif now - cause.gone_since >= cause.memory:
                del self.record.told[key]
