"""Reads one list of a repository as far back as it has changed, and remembers what it showed."""

from collections.abc import Awaitable, Callable
from dataclasses import replace
from hashlib import sha256
from typing import Generic, TypeVar

from bot.frozen import dataclass, field
from bot.github import reader
from bot.github.changes import ChangeList, Listed
from bot.github.port import Answer, Call, Outcome
from bot.orchestrator.runtime.limits import PollingSettings
from bot.vocabulary import FOREVER, Instant

T = TypeVar("T")
Send = Callable[[Call], Awaitable[Outcome]]
NOT_MODIFIED = 304
MOST_SEARCHED = 1_000
"""Entries that are read in search of one that only the list's count shows. GitHub lists no more workflow runs."""


@dataclass(frozen=True, slots=True)
class Changed(Generic[T]):
    """``new``: the entries that were not seen like this before, oldest first. ``first``: the whole first page.

    ``whole``: there is no further page. ``keep`` is to be called once ``new`` is in the log.
    """

    new: list[Listed[T]] = field(default_factory=list)
    first: list[Listed[T]] | None = None
    whole: bool = False
    keep: Callable[[], None] = lambda: None


class ListReader(Generic[T]):
    """``time`` returns the time by which an entry is sorted.

    ``since``: entries from then on are read when the list changes. It moves only then, so that a list which lags
    behind loses nothing. ``complete``: up to when all changes are in the log. ``asked``: when it was last read.
    """

    def __init__(self, kind: ChangeList[T], time: Callable[[T], Instant], since: Instant) -> None:
        self.kind = kind
        self.since = since
        self.complete = since
        self.asked = Instant(0)
        self.refused_until = Instant(0)
        self._time = time
        self._etag = ""
        self._seen: set[bytes] = set()
        self._count: int | None = None
        """The number of all entries, if the list says it."""

    async def read(self, send: Send, call: Call, pace: PollingSettings, now: Instant) -> Changed[T]:
        """Raises Outage."""
        outcome = await send(replace(call, etag=self._etag))
        if isinstance(outcome, Answer) and outcome.status == NOT_MODIFIED:
            return Changed(keep=lambda: self.skip(pace, now))
        entries = first = page = self.kind.page(outcome)
        etag = outcome.headers.get("etag", "") if isinstance(outcome, Answer) else ""
        onward = reader.next_page(call, outcome)
        whole = onward is None
        count = _read_count(outcome)
        while onward is not None and page and self._needs_more(entries, count):
            outcome = await send(onward)
            page = self.kind.page(outcome)
            onward = reader.next_page(call, outcome)
            entries = entries + page
        until = now - pace.wait if pace.is_beside_webhooks else FOREVER
        recent = [entry for entry in reversed(entries) if self._time(entry.read) >= self.since]
        ripe = {_version(e): e for e in recent if self._time(e.read) <= until}

        def keep() -> None:
            waiting = any(self._time(entry.read) > until for entry in recent)
            self._etag = "" if waiting else etag
            self._seen = {*ripe}
            self._count = count
            self.skip(pace, now)
            self.since = self.complete

        new = [entry for version, entry in ripe.items() if version not in self._seen]
        return Changed(new, first, whole, keep)

    def _needs_more(self, entries: list[Listed[T]], count: int | None) -> bool:
        """Whether the next page may have changes: the last entry is recent, or the list grew by more than was found."""
        if self._time(entries[-1].read) >= self.since:
            return True
        if count is None or self._count is None or len(entries) >= MOST_SEARCHED:
            return False
        recent = (entry for entry in entries if self._time(entry.read) >= self.since)
        return sum(_version(entry) not in self._seen for entry in recent) < count - self._count

    def skip(self, pace: PollingSettings, now: Instant) -> None:
        """Note that there is nothing more to read ``now``."""
        self.asked = now
        self.complete = Instant(max(self.complete, now - pace.wait - pace.overlap))


def _read_count(outcome: Outcome) -> int | None:
    match outcome:
        case Answer(body={"total_count": int(count)}):
            return count
        case _:
            return None


def _version(entry: Listed[T]) -> bytes:
    return sha256(repr(entry.read).encode()).digest()
