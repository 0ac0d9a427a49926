"""Keeps recent texts in memory: those of a webhook are needed right after it is committed."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from itertools import islice

from bot.record.text import Text
from bot.vocabulary import TextId

MOST = 2_000_000
"""The size of the cache, in characters."""
LONGEST = 20_000
"""The longest text that is cached, in characters."""


class TextCache:
    """``read`` returns a text of the side table, or ``None`` once it is erased. Erased texts must be evicted."""

    def __init__(self, read: Callable[[TextId], str | None]) -> None:
        self._read = read
        self._kept: dict[TextId, str] = {}
        self._size = 0
        self.forgotten = 0
        """Grows whenever texts may have been erased."""

    def __call__(self, text: TextId) -> str | None:
        kept = self._kept.get(text)
        if kept is None:
            kept = self._read(text)
            if kept is not None:
                self._keep(text, kept)
        return kept

    @contextmanager
    def lent(self) -> Iterator[Callable[[TextId], str | None]]:
        """A reader for another thread. What it reads is kept at the end, unless texts were erased meanwhile."""
        read = dict[TextId, str | None]()
        forgotten = self.forgotten
        yield lambda text: self._kept.get(text) or read.setdefault(text, self._read(text))
        if forgotten != self.forgotten:
            return
        for text, content in read.items():
            if content and text not in self._kept:
                self._keep(text, content)

    def keep(self, texts: Iterable[Text]) -> None:
        """Keep texts that are on their way into the side table."""
        for text in texts:
            self._keep(text.id, text.content)

    def forget(self, texts: Iterable[TextId]) -> None:
        self.forgotten += 1
        for text in texts:
            self._size -= len(self._kept.pop(text, ""))

    def _keep(self, text: TextId, content: str) -> None:
        if len(content) > LONGEST:
            return
        self._kept[text] = content
        self._size += len(content)
        if self._size > MOST:
            self.forget([*islice(self._kept, len(self._kept) // 4 + 1)])
