"""Decides which events are news to one reader. Time is passed in."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field

from bot.basics.vocabulary import DAY, Duration, Instant, RepoId
from bot.features.oversight.awareness.news.events import Event

LASTING_AFTER = Duration(2 * 60_000)
"""How long a fault must last to be worth a message. A runner tries again after one minute."""
FAULT_MEMORY = Duration(5 * 60_000)
"""How long a fault must have been gone to count as a new one when it returns."""
EVENT_MEMORY = Duration(30 * DAY)


@dataclass(slots=True)
class ToldCause:
    """A cause that needs no further message."""

    repo: RepoId | None
    memory: Duration
    """How long the cause must have been gone before it is news again."""
    gone_since: Instant | None = None


@dataclass(slots=True)
class NewsRecord:
    """What a reader has been told. Its owner stores it, so that a restart repeats nothing."""

    since: Instant
    """When messages to this reader were turned on."""
    told: dict[str, ToldCause] = field(default_factory=dict)
    known_repos: set[RepoId | None] = field(default_factory=set)
    """The repositories that were looked at since then. None stands for what concerns no repository."""


class NewsTracker:
    """The events that one reader is still to be told of. An event that ends before it is told is dropped."""

    def __init__(self, record: NewsRecord) -> None:
        self.record = record
        self._ripe_events: list[Event] = []
        self._first_seen: dict[str, Instant] = {}

    def observe(self, events: Sequence[Event], synced_repos: Collection[RepoId], now: Instant) -> None:
        """Take note of all current ``events``. Nothing is concluded about repositories outside ``synced_repos``."""
        repos = {None, *synced_repos}
        events = [event for event in events if event.repo in repos]
        self._skip_backlog(events)
        self.record.known_repos |= repos
        self._first_seen = {key: self._first_seen.get(key, now) for event in events for key in event.keys}
        self._forget_ended_causes(repos, now)
        self._ripe_events = [event for event in events if self._is_ripe(event, now)]

    def has_untold_event(self) -> bool:
        return bool(self._first_seen.keys() - self.record.told.keys())

    def list_due_events(self) -> list[Event]:
        return [event for event in self._ripe_events if event.keys - self.record.told.keys()]

    def measure_age(self, event: Event, now: Instant) -> Duration:
        """Return for how long all causes of the current ``event`` have been observed."""
        return Duration(now - max(self._first_seen[key] for key in event.keys))

    def mark_told(self, event: Event) -> None:
        memory = FAULT_MEMORY if event.is_fault else EVENT_MEMORY
        for key in event.keys:
            self.record.told[key] = ToldCause(event.repo, memory)

    def _skip_backlog(self, events: Iterable[Event]) -> None:
        for event in events:
            is_old = event.since is None or event.since < self.record.since
            if is_old and event.repo not in self.record.known_repos:
                self.mark_told(event)

    def _is_ripe(self, event: Event, now: Instant) -> bool:
        if not event.is_fault:
            return True
        return self.measure_age(event, now) >= LASTING_AFTER and not event.is_being_retried

    def _forget_ended_causes(self, repos: Collection[RepoId | None], now: Instant) -> None:
        for key, cause in list(self.record.told.items()):
            if key in self._first_seen or cause.repo not in repos:
                cause.gone_since = None
            elif cause.gone_since is None:
                cause.gone_since = now
            elif now - cause.gone_since >= cause.memory:
                del self.record.told[key]
