"""Reads one list of a repository as far back as it has changed, and remembers what it showed."""

from collections.abc import Awaitable, Callable
from copy import replace
from hashlib import sha256

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import FOREVER, Instant
from bot.github import reader
from bot.github.changes import ListEndpoint, ListEntry
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.orchestrator.runtime.limits import PollingSettings

Send = Callable[[Call], Awaitable[Outcome]]
NOT_MODIFIED = 304
MAX_SEARCHED_ENTRIES = 1_000
"""The most entries that are read in search of a new one that only the list's total count reveals.

GitHub lists no more workflow runs than this.
"""


class ListChanges[T](Record):
    """What one read of a list found."""

    new: list[ListEntry[T]] = field(default_factory=list)
    """The entries that were not seen in this form before, oldest first."""
    first: list[ListEntry[T]] | None = None
    """The whole first page, or ``None`` if the list was unchanged or was not read."""
    whole: bool = False
    """Whether the first page is the whole list."""
    keep: Callable[[], None] = lambda: None
    """The callback that saves the reader's progress. It is to be called once ``new`` is in the log."""


class ListReader[T]:
    """Reads one list of a repository again and again, and returns the entries that changed in between."""

    def __init__(self, kind: ListEndpoint[T], get_entry_time: Callable[[T], Instant], since: Instant) -> None:
        """Create a reader. ``get_entry_time`` returns the time by which an entry is sorted."""
        self.kind = kind
        self.since = since
        """The time from which on entries are read when the list changes.

        It advances only when the list changes, so that a list which lags behind loses nothing.
        """
        self.complete_until = since
        """The time up to which all changes of the list are in the log."""
        self.polled_at = Instant(0)
        """When the list was last read."""
        self.refused_until = Instant(0)
        self._get_entry_time = get_entry_time
        self._etag = ""
        self._seen_versions: set[bytes] = set()
        self._total_count: int | None = None
        """The number of all entries, if the list reports it."""

    async def read_changes(self, send: Send, call: Call, pace: PollingSettings, now: Instant) -> ListChanges[T]:
        """Fetch the list as far back as it has changed, and return the entries not seen before. Raises Outage.

        Beside webhooks, very recent entries are left for a later read, since their webhooks may still come.
        """
        outcome = await send(replace(call, etag=self._etag))
        if isinstance(outcome, GitHubAnswer) and outcome.status == NOT_MODIFIED:
            return ListChanges(keep=lambda: self.mark_up_to_date(pace, now))
        entries = first_page = page = self.kind.parse_page(outcome)
        etag = outcome.headers.get("etag", "") if isinstance(outcome, GitHubAnswer) else ""
        next_call = reader.build_next_page_call(call, outcome)
        is_single_page = next_call is None
        count = _parse_total_count(outcome)
        while next_call is not None and page and self._needs_next_page(entries, count):
            outcome = await send(next_call)
            page = self.kind.parse_page(outcome)
            next_call = reader.build_next_page_call(call, outcome)
            entries = entries + page
        until = now - pace.wait if pace.is_beside_webhooks else FOREVER
        recent = [entry for entry in reversed(entries) if self._get_entry_time(entry.read) >= self.since]
        due_entries = {_hash_entry(entry): entry for entry in recent if self._get_entry_time(entry.read) <= until}

        def save_progress() -> None:
            has_deferred_entries = any(self._get_entry_time(entry.read) > until for entry in recent)
            self._etag = "" if has_deferred_entries else etag
            self._seen_versions = {*due_entries}
            self._total_count = count
            self.mark_up_to_date(pace, now)
            self.since = self.complete_until

        new_entries = [entry for version, entry in due_entries.items() if version not in self._seen_versions]
        return ListChanges(new_entries, first_page, is_single_page, save_progress)

    def _needs_next_page(self, entries: list[ListEntry[T]], count: int | None) -> bool:
        """Return whether the next page may have changes: the last entry is recent, or the list grew by more
        than was found.
        """
        if self._get_entry_time(entries[-1].read) >= self.since:
            return True
        if count is None or self._total_count is None or len(entries) >= MAX_SEARCHED_ENTRIES:
            return False
        recent = (entry for entry in entries if self._get_entry_time(entry.read) >= self.since)
        return sum(_hash_entry(entry) not in self._seen_versions for entry in recent) < count - self._total_count

    def mark_up_to_date(self, pace: PollingSettings, now: Instant) -> None:
        """Record that the list has nothing more to read at the time ``now``."""
        self.polled_at = now
        self.complete_until = Instant(max(self.complete_until, now - pace.wait - pace.overlap))


def _parse_total_count(outcome: Outcome) -> int | None:
    match outcome:
        case GitHubAnswer(body={"total_count": int(count)}):
            return count
        case _:
            return None


def _hash_entry[T](entry: ListEntry[T]) -> bytes:
    """Return a hash of the parsed entry, which tells one version of it from another."""
    return sha256(repr(entry.read).encode()).digest()
