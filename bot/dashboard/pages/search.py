"""Finds items in all repositories: those named by their number first, then the open ones, the last changed first."""

import heapq
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from itertools import islice
from urllib.parse import urlencode

from bot.dashboard.cache import Cache
from bot.dashboard.filters import Filters
from bot.dashboard.page import Data, Page, Request, Viewer, iso
from bot.dashboard.paging import ROWS, number
from bot.dashboard.titles import Titles
from bot.dashboard.translation import message
from bot.state.feature_tables.claims import find_taken_reason
from bot.vocabulary import IssueId, ItemKind, ItemState


async def search(viewer: Viewer, request: Request) -> Data:
    filters = Filters.of(request.query)
    page = number(request, "page", 1)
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
        "filters": filters.data(audience, audience.state.repositories),
        "rows": [_row(one, viewer) for one in filter(filters.passes(audience), items[:ROWS])],
        "previous": link(page - 1) if page > 1 else None,
        "next": link(page + 1) if len(items) > ROWS else None,
    }


def _candidates(filters: Filters, titles: Titles, viewer: Viewer) -> Iterator[IssueId]:
    """The items with all words of the search, in order. Most that fail another filter are left out."""
    state = viewer.audience.state
    named = set[IssueId]()
    found = filters.candidates(viewer.audience.work)
    for term in sorted(filters.terms(state), key=lambda one: not one.names):  # numbers find few
        named |= term.names
        found = titles.having(term, found)
    items = [*found]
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


def _row(item: IssueId, viewer: Viewer) -> Data:
    audience = viewer.audience
    shown = viewer.item(item)
    known = audience.state.items[item]
    held = find_taken_reason(item, audience.state)
    is_plan = item in audience.work.masters
    return {
        "item": shown,
        "status": audience.work.get_status(item).value,
        "pull": known.kind is ItemKind.PULL_REQUEST,
        "plan": f"/masters/{shown['repository']}/{item.number}" if is_plan else None,
        "by": held.by if held and held.by else None,
        "updated": iso(known.updated_at),
    }


PAGES = (Page("/search", message("Search"), "search/results.html", search),)
