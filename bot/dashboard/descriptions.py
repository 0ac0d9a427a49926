"""Caches in memory the words of the descriptions that searches have read. A plan's tasks are lines of these."""

import re
import threading
from collections.abc import Sequence

from bot.basics.vocabulary import TextId
from bot.dashboard.filters import normalize_for_search
from bot.dashboard.page import BotParts
from bot.record.snapshots import ItemSnapshot
from bot.text.hidden_text import strip_invisible_characters
from bot.text.plain import truncate_line

DESCRIPTIONS_PER_BATCH = 200
"""The number of descriptions that one query reads. The bot cannot read the database meanwhile."""
MAX_EXCERPT_CHARS = 160
_CONTEXT_CHARS = 50
"""About how much of a long line an excerpt has before the word that was found."""
_HTML_COMMENT = re.compile(r"<!--.*?(?:-->|\Z)", re.DOTALL)
_ITEM_NUMBER = re.compile(r"(?:#|/issues/|/pull/)[0-9]+")
"""A search for a number means that item, and not all the others that mention it."""
_LINE_MARKER = re.compile(r"[\s>]*(?:#+ |(?:[-*+]|[0-9]+[.)]) +)?(?:\[[ xX]\] )?")


class DescriptionCache:
    """Holds each description's distinct words, normalized for searching.

    A description may have been erased since it was read, so a page reads those of its results again.
    """

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._lock = threading.Lock()
        self._words: dict[TextId, str] = {}

    def read_words(self, items: Sequence[ItemSnapshot]) -> list[str]:
        """Return the words of each item's description. This may read the database, so call it in a thread."""
        with self._lock:
            self._evict_unused()
            missing = [item.body for item in items if item.body and item.body not in self._words]
            for start in range(0, len(missing), DESCRIPTIONS_PER_BATCH):
                texts = self._parts.ledger.get_texts(batch := missing[start : start + DESCRIPTIONS_PER_BATCH])
                self._words.update((text_id, _list_words(texts.get(text_id, ""))) for text_id in batch)
            return [self._words[item.body] if item.body else "" for item in items]

    def forget(self, text: TextId) -> None:
        """Keep searches from matching the erased ``text``."""
        self._words[text] = ""

    def _evict_unused(self) -> None:
        current_items = self._parts.state.items
        if len(self._words) > 1.1 * len(current_items):
            for unused in self._words.keys() - {item.body for item in current_items.values()}:
                del self._words[unused]


def _list_words(description: str) -> str:
    """Return the distinct words of ``description`` in one string. No search word has a blank, so none is lost."""
    words = _normalize(_HTML_COMMENT.sub("", description)).split()
    return " ".join(dict.fromkeys(words))


def _normalize(text: str) -> str:
    return normalize_for_search(_ITEM_NUMBER.sub(" ", text))


def find_excerpt(description: str, words: Sequence[str]) -> str | None:
    """Return the line of ``description`` that has the most of the normalized ``words``, cut around the first.

    Return None if the description lacks one of them.
    """

    def count_words(text: str) -> int:
        normalized = _normalize(text)
        return sum(word in normalized for word in words)

    visible = _HTML_COMMENT.sub("", description)
    if count_words(visible) < len(words):
        return None
    line = max(visible.splitlines(), key=count_words, default="")
    parts = strip_invisible_characters(_LINE_MARKER.sub("", line, count=1)).split()
    first = next((index for index, part in enumerate(parts) if count_words(part)), 0)
    before = " ".join(parts[:first])
    if len(before) > _CONTEXT_CHARS:
        before = f"… {before[-_CONTEXT_CHARS:].partition(' ')[2]}"
    return truncate_line(" ".join((before, *parts[first:])).strip(), MAX_EXCERPT_CHARS)
