"""The titles that searches have read, in memory. Other pages use them too: beside a busy thread, each query is slow."""

import threading
from collections.abc import Iterable, Sequence

from bot.dashboard.filters import Term, searchable
from bot.dashboard.page import Parts
from bot.record.snapshots import ItemSnapshot
from bot.vocabulary import TextId

BATCH = 500
"""Titles that are read at once. The bot cannot read the ledger meanwhile."""


class Titles:
    """A title may have been erased since it was read. The cache checks those that a page has used."""

    def __init__(self, parts: Parts) -> None:
        self._parts = parts
        self._lock = threading.Lock()
        self._plain: dict[TextId, str] = {}
        self._searchable: dict[TextId, str] = {}

    def known(self, text: TextId) -> str | None:
        return self._plain.get(text)

    def forget(self, texts: Iterable[TextId]) -> None:
        for one in texts:
            if self._plain.pop(one, None) is not None:
                self._searchable[one] = ""

    def having(self, term: Term, items: Iterable[ItemSnapshot]) -> list[ItemSnapshot]:
        """The ``items`` that ``term`` finds, in any order. Call it in a thread."""
        word = term.word
        names = term.names
        repos = term.repos
        title_of = self._searchable.get
        found = list[ItemSnapshot]()
        unread = list[ItemSnapshot]()
        for one in items:
            if (title := title_of(one.title)) is None:
                unread.append(one)
            elif word in title or (names and one.id in names) or (repos and one.id.repo in repos):
                found.append(one)
        if not unread:
            return found
        with self._lock:
            self._read(unread)
        return found + self.having(term, unread)

    def _read(self, items: Sequence[ItemSnapshot]) -> None:
        current = self._parts.state.items
        if len(self._searchable) > 1.1 * len(current):
            for old in self._searchable.keys() - {one.title for one in current.values()}:
                del self._searchable[old]
                self._plain.pop(old, None)
        missing = [one.title for one in items if one.title not in self._searchable]
        for start in range(0, len(missing), BATCH):
            texts = self._parts.ledger.texts(batch := missing[start : start + BATCH])
            self._plain.update(texts)
            self._searchable.update((one, searchable(texts.get(one, ""))) for one in batch)
