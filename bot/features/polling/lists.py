"""Reads one list of a repository as far back as it has changed, and remembers what it showed."""

from collections.abc import Awaitable, Callable
from dataclasses import replace
from hashlib import sha256
from typing import Generic, TypeVar

from bot.frozen import dataclass, field
from bot.github import reader
from bot.github.changes import ChangeList, Listed
from bot.github.port import Answer, Call, Outcome
from bot.orchestrator.runtime.limits import Polling
from bot.vocabulary import FOREVER, Instant

T = TypeVar("T")
Send = Callable[[Call], Awaitable[Outcome]]
NOT_MODIFIED = 304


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
        self.since = self.complete = since
        self.asked = self.refused_until = Instant(0)
        self._time = time
        self._etag = ""
        self._seen: set[bytes] = set()

    async def read(self, send: Send, call: Call, pace: Polling, now: Instant) -> Changed[T]:
        """Raises Outage."""
        outcome = await send(replace(call, etag=self._etag))
        if isinstance(outcome, Answer) and outcome.status == NOT_MODIFIED:
            return Changed(keep=lambda: self.skip(pace, now))
        entries = first = page = self.kind.page(outcome)
        etag = outcome.headers.get("etag", "") if isinstance(outcome, Answer) else ""
        onward = reader.next_page(call, outcome)
        whole = onward is None
        while onward is not None and page and self._time(page[-1].read) >= self.since:
            outcome = await send(onward)
            page, onward = self.kind.page(outcome), reader.next_page(call, outcome)
            entries = entries + page
        until = now - pace.wait if pace.beside_webhooks else FOREVER
        recent = [entry for entry in reversed(entries) if self._time(entry.read) >= self.since]
        ripe = {_version(e): e for e in recent if self._time(e.read) <= until}

        def keep() -> None:
            waiting = any(self._time(entry.read) > until for entry in recent)
            self._etag, self._seen = "" if waiting else etag, {*ripe}
            self.skip(pace, now)
            self.since = self.complete

        new = [entry for version, entry in ripe.items() if version not in self._seen]
        return Changed(new, first, whole, keep)

    def skip(self, pace: Polling, now: Instant) -> None:
        """Note that there is nothing more to read ``now``."""
        self.asked = now
        self.complete = Instant(max(self.complete, now - pace.wait - pace.overlap))


def _version(entry: Listed[T]) -> bytes:
    return sha256(repr(entry.read).encode()).digest()
