"""Caches in memory the titles that searches have read.

Other pages use them too, because each query of the ledger is slow beside a busy thread.
"""

import threading
from collections.abc import Iterable, Sequence

from bot.basics.vocabulary import TextId
from bot.dashboard.filters import SearchTerm, normalize_for_search
from bot.dashboard.page import BotParts
from bot.record.snapshots import ItemSnapshot

TITLES_PER_BATCH = 500
"""The number of titles that one query reads. The bot cannot read the ledger meanwhile."""


class TitleCache:
    """Holds the titles of items, both as written and normalized for searching.

    A title may have been erased since it was read. The page cache checks that for the titles that a page has
    used.
    """

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._lock = threading.Lock()
        self._plain_titles: dict[TextId, str] = {}
        self._normalized_titles: dict[TextId, str] = {}

    def get_cached(self, text: TextId) -> str | None:
        return self._plain_titles.get(text)

    def forget(self, texts: Iterable[TextId]) -> None:
        """Remove erased titles, so that pages do not show them and searches do not match them."""
        for text_id in texts:
            if self._plain_titles.pop(text_id, None) is not None:
                self._normalized_titles[text_id] = ""

    def find_matching_items(self, term: SearchTerm, items: Iterable[ItemSnapshot]) -> list[ItemSnapshot]:
        """Return the ``items`` that ``term`` matches, in any order. This may read the ledger, so call it in a
        thread.
        """
        word = term.word
        names = term.names
        repos = term.repos
        title_of = self._normalized_titles.get
        matches = list[ItemSnapshot]()
        unread = list[ItemSnapshot]()
        for item in items:
            if (title := title_of(item.title)) is None:
                unread.append(item)
            elif word in title or (names and item.id in names) or (repos and item.id.repo in repos):
                matches.append(item)
        if not unread:
            return matches
        with self._lock:
            self._load_titles(unread)
        return matches + self.find_matching_items(term, unread)

    def _load_titles(self, items: Sequence[ItemSnapshot]) -> None:
        """Read the missing titles of ``items`` from the ledger. First evict unused titles if there are too many."""
        current_items = self._parts.state.items
        if len(self._normalized_titles) > 1.1 * len(current_items):
            for unused_title in self._normalized_titles.keys() - {item.title for item in current_items.values()}:
                del self._normalized_titles[unused_title]
                self._plain_titles.pop(unused_title, None)
        missing = [item.title for item in items if item.title not in self._normalized_titles]
        for start in range(0, len(missing), TITLES_PER_BATCH):
            texts = self._parts.ledger.get_texts(batch := missing[start : start + TITLES_PER_BATCH])
            self._plain_titles.update(texts)
            self._normalized_titles.update((text_id, normalize_for_search(texts.get(text_id, ""))) for text_id in batch)
