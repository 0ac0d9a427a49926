"""Finds items in all repositories: those named by their number first, then the open ones, the last changed first."""

import heapq
import threading
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import islice
from urllib.parse import urlencode

from bot.dashboard.cache import Cache
from bot.dashboard.filters import Filters, Term, searchable
from bot.dashboard.page import Data, Page, Parts, Request, Viewer, iso
from bot.dashboard.paging import ROWS, number
from bot.dashboard.translation import message
from bot.record.snapshots import ItemSnapshot
from bot.state.feature_tables.claims import taken
from bot.vocabulary import IssueId, ItemKind, ItemState, TextId

BATCH = 500
"""Titles that are read at once. The bot cannot read the ledger meanwhile."""
_Titled = Iterable[tuple[ItemSnapshot, str]]


class Titles:
    """All titles, as :func:`searchable` makes them. One may have been erased since it was read. Use it in a thread."""

    def __init__(self, parts: Parts) -> None:
        self._parts, self._lock = parts, threading.Lock()
        self._known: dict[TextId, str] = {}

    def of(self, items: Sequence[ItemSnapshot]) -> list[str]:
        with self._lock:
            try:
                return [self._known[one.title] for one in items]
            except KeyError:
                self._read(items)
                return [self._known[one.title] for one in items]

    def _read(self, items: Sequence[ItemSnapshot]) -> None:
        known, current = self._known, self._parts.state.items
        if len(known) > 1.1 * len(current):
            kept = (one.title for one in current.values())
            known = self._known = {one: known[one] for one in kept if one in known}
        missing = [one.title for one in items if one.title not in known]
        for start in range(0, len(missing), BATCH):
            texts = self._parts.ledger.texts(batch := missing[start : start + BATCH])
            known.update((one, searchable(texts.get(one, ""))) for one in batch)


async def search(viewer: Viewer, request: Request) -> Data:
    filters, page = Filters.of(request.query), number(request, "page", 1)
    compute = partial(_results, filters, page, request.parts.kept(Titles))
    return await request.parts.kept(Cache).get((filters, page), viewer, compute, "search")


def _results(filters: Filters, page: int, titles: Titles, viewer: Viewer) -> Data:
    """There is no total, since that could need the status of every item."""
    audience = viewer.audience
    found = filter(replace(filters, q="").passes(audience), _candidates(filters, titles, viewer))
    items = [*islice(found, (page - 1) * ROWS, page * ROWS + 1)]

    def link(to: int) -> str:
        return f"?{urlencode({**filters.query, 'page': to})}"

    return {
        "filters": filters.data(audience),
        "rows": [_row(one, viewer) for one in filter(filters.passes(audience), items[:ROWS])],
        "previous": link(page - 1) if page > 1 else None,
        "next": link(page + 1) if len(items) > ROWS else None,
    }


def _candidates(filters: Filters, titles: Titles, viewer: Viewer) -> Iterator[IssueId]:
    """The items with all words of the search, in order. Most that fail another filter are left out."""
    state, named = viewer.audience.state, set[IssueId]()
    items = filters.candidates(state)
    if terms := filters.terms(state):
        pairs: _Titled = zip(items, titles.of(items), strict=True)
        for term in terms:
            named |= term.names
            pairs = _having(pairs, term)
        items = [one for one, _ in pairs]
    first = [one for one in items if one.id in named] if named else []
    for group in (first, items):
        for is_open in (True, False):
            heap = [
                (-one.updated_at, one.id.repo, -one.id.number, one.id)
                for one in group
                if (one.state is ItemState.OPEN) is is_open
            ]
            heapq.heapify(heap)  # sorting would hold the event loop, even in a thread
            ordered = (heapq.heappop(heap)[-1] for _ in range(len(heap)))
            yield from (one for one in ordered if group is first or one not in named)


def _having(pairs: _Titled, term: Term) -> _Titled:
    word, names = term.word, term.names
    return (pair for pair in pairs if word in pair[1] or (names and pair[0].id in names))


def _row(item: IssueId, viewer: Viewer) -> Data:
    audience, shown = viewer.audience, viewer.item(item)
    known, held = audience.state.items[item], taken(item, audience.state)
    is_plan = item in audience.work.masters
    return {
        "item": shown,
        "status": audience.work.status(item).value,
        "pull": known.kind is ItemKind.PULL_REQUEST,
        "plan": f"/masters/{shown['repository']}/{item.number}" if is_plan else None,
        "by": held.by if held and held.by else None,
        "updated": iso(known.updated_at),
    }


PAGES = (Page("/search", message("Search"), "search/results.html", search),)
