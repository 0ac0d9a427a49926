"""Finds similar items with SQLite's FTS5, in a thread.

Each index holds one viewer's items, so that hidden ones change no word's weight. It is in memory, for one trial only.
"""

import asyncio
import heapq
import time
from collections import Counter
from collections.abc import Callable, Hashable, Iterable
from contextlib import closing
from dataclasses import dataclass, field
from functools import partial

import apsw

from bot.dashboard.threads import Jobs, in_thread
from bot.features.suggestions.ranking import Trial, Verdict, try_out, words_of
from bot.orchestrator.say.audience import Audience
from bot.vocabulary import IssueId

ITEMS = 10_000
COMMON = 100
"""A word that more items have is not searched for. This bounds the cost of a search."""
VIEWS = 32
LONGEST = 60.0
"""Seconds after which a trial is given up."""
TIMEOUT = 5.0
"""Seconds that a page waits for its first trial."""
REST = 100
"""A result is kept so many times as long as it took, and at most ``OLDEST`` seconds."""
OLDEST = 600.0

_CREATE = """PRAGMA temp_store = MEMORY;
    CREATE VIRTUAL TABLE items USING fts5(words, content='', tokenize=ascii)"""
_SEARCH = "SELECT rowid, bm25(items) FROM items(?) ORDER BY rowid != ?, 2, rowid LIMIT 50"


def trial_of(audience: Audience, verdicts: Iterable[Verdict]) -> Trial | None:
    """``None`` if it takes too long."""
    deadline = time.monotonic() + LONGEST
    newest = heapq.nlargest(
        ITEMS,
        audience.state.items.values(),
        key=lambda one: (one.created_at, one.id.number, one.id.repo),
    )
    rows = {one.id: row for row, one in enumerate(newest)}
    texts, counts = list[str](), Counter[str]()

    def check_time() -> None:
        if time.monotonic() > deadline:
            raise TimeoutError

    def search(item: IssueId) -> list[tuple[IssueId, float]]:
        check_time()
        rare = [f'"{word}"' for word in texts[rows[item]].split() if counts[word] <= COMMON]
        if len(rare) <= 1:
            return []
        (_, own), *others = index.execute(_SEARCH, (" OR ".join(rare), rows[item]))
        return [(newest[row].id, round(score / own, 3)) for row, score in others]

    with closing(apsw.Connection(":memory:")) as index:
        try:
            for item in newest:
                check_time()
                counts.update(words := words_of(item, audience))
                texts.append(" ".join(words))
            index.execute(_CREATE)
            with index:
                index.executemany("INSERT INTO items(rowid, words) VALUES (?, ?)", enumerate(texts))
            return try_out(audience, [*rows], search, {one.pair for one in verdicts})
        except TimeoutError:
            return None


@dataclass(slots=True)
class Trials:
    """The last result for each of ``VIEWS`` views. One trial runs at a time, and none waits without a request."""

    _kept: dict[Hashable, tuple[float, Trial | None]] = field(default_factory=dict)
    _jobs: Jobs[None] = field(default_factory=lambda: Jobs(at_once=1))

    async def of(self, view: Hashable, run: Callable[[], Trial | None]) -> Trial | None:
        """Raises TimeoutError while there is no result for ``view`` yet."""
        try:
            async with asyncio.timeout(TIMEOUT):
                if view not in self._kept or self._kept[view][0] < time.monotonic():
                    await self._jobs.run(view, partial(self._run, view, run))
        except TimeoutError:
            if view not in self._kept:
                raise
        return self._kept[view][1]

    async def _run(self, view: Hashable, run: Callable[[], Trial | None]) -> None:
        began = time.monotonic()
        trial = await in_thread(run)
        now = time.monotonic()
        self._kept.pop(view, None)
        self._kept[view] = (now + min(OLDEST, REST * (now - began)), trial)
        if len(self._kept) > VIEWS:
            del self._kept[next(iter(self._kept))]
