"""Caches recent texts in memory, since the texts of a webhook are needed right after it is committed."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from itertools import islice

from bot.basics.vocabulary import TextId
from bot.record.text import Text

MAX_CACHE_CHARS = 2_000_000
"""The size of the cache, in characters."""
MAX_CACHED_TEXT_CHARS = 20_000
"""The longest text that is cached, in characters."""


class TextCache:
    """A cache in front of ``read``, which returns a text of the side table, or None once the text is erased.

    The owner must evict texts that are erased.
    """

    def __init__(self, read: Callable[[TextId], str | None]) -> None:
        self._read = read
        self._contents: dict[TextId, str] = {}
        self._total_chars = 0
        self.eviction_count = 0
        """A counter that grows with each eviction, and so whenever texts may have been erased."""

    def __call__(self, text: TextId) -> str | None:
        content = self._contents.get(text)
        if content is None:
            content = self._read(text)
            if content is not None:
                self._store_text(text, content)
        return content

    @contextmanager
    def open_thread_reader(self) -> Iterator[Callable[[TextId], str | None]]:
        """Provide a function with which another thread can read texts.

        The texts that it reads are added to the cache at the end, unless texts were erased meanwhile.
        """
        newly_read = dict[TextId, str | None]()
        evictions_before = self.eviction_count
        yield lambda text: self._contents.get(text) or newly_read.setdefault(text, self._read(text))
        if evictions_before != self.eviction_count:
            return
        for text, content in newly_read.items():
            if content and text not in self._contents:
                self._store_text(text, content)

    def add_texts(self, texts: Iterable[Text]) -> None:
        """Cache texts that are on their way into the side table."""
        for text in texts:
            self._store_text(text.id, text.content)

    def evict_texts(self, texts: Iterable[TextId]) -> None:
        self.eviction_count += 1
        for text in texts:
            self._total_chars -= len(self._contents.pop(text, ""))

    def _store_text(self, text: TextId, content: str) -> None:
        """Cache one text unless it is too long. If the cache is then too large, evict the oldest quarter of
        its texts.
        """
        if len(content) > MAX_CACHED_TEXT_CHARS:
            return
        self._contents[text] = content
        self._total_chars += len(content)
        if self._total_chars > MAX_CACHE_CHARS:
            self.evict_texts([*islice(self._contents, len(self._contents) // 4 + 1)])
