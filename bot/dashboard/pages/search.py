"""The search page, which finds items in all repositories.

Items that the search names by their number come first, then the open ones. Within each group, the last
changed comes first.
"""

import heapq
from collections.abc import Iterator
from copy import replace
from functools import partial
from itertools import islice
from typing import TypedDict
from urllib.parse import urlencode

from bot.basics.vocabulary import IssueId, ItemKind, ItemState
from bot.dashboard.cache import PageCache
from bot.dashboard.filters import FilterForm, ItemFilters
from bot.dashboard.page import Page, Request, Viewer, format_iso_time
from bot.dashboard.paging import ROWS_PER_PAGE, parse_page_number
from bot.dashboard.titles import TitleCache
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem
from bot.state.feature_tables.taken import find_taken_reason
from bot.work.plan import is_finished_plan


class ResultRow(TypedDict):
    item: NamedItem
    status: str
    can_be_closed: bool
    pull: bool
    plan: str | None
    """The path of its page, if it is a plan."""
    by: str | None
    updated: str | None


class SearchPage(TypedDict):
    filters: FilterForm
    rows: list[ResultRow]
    previous: str | None
    next: str | None


async def show_search(viewer: Viewer, request: Request) -> SearchPage:
    filters = ItemFilters.from_query(request.query)
    page = parse_page_number(request, "page", 1)
    compute = partial(_build_search_results, filters, page, request.parts.get_shared(TitleCache))
    return await request.parts.get_shared(PageCache).get_or_compute((filters, page), viewer, compute, "search")


def _build_search_results(filters: ItemFilters, page: int, titles: TitleCache, viewer: Viewer) -> SearchPage:
    """Build one page of search results. There is no total, since that could need the status of every item."""
    audience = viewer.audience
    matches = filter(replace(filters, q="").build_predicate(audience), _iter_ranked_candidates(filters, titles, viewer))
    items = [*islice(matches, (page - 1) * ROWS_PER_PAGE, page * ROWS_PER_PAGE + 1)]

    def build_page_link(target_page: int) -> str:
        return f"?{urlencode({**filters.query, 'page': target_page})}"

    return {
        "filters": filters.build_form_data(audience, audience.state.repositories),
        "rows": [
            _build_result_row(item, viewer) for item in filter(filters.build_predicate(audience), items[:ROWS_PER_PAGE])
        ],
        "previous": build_page_link(page - 1) if page > 1 else None,
        "next": build_page_link(page + 1) if len(items) > ROWS_PER_PAGE else None,
    }


def _iter_ranked_candidates(filters: ItemFilters, titles: TitleCache, viewer: Viewer) -> Iterator[IssueId]:
    """Yield the items that match all words of the search, in the order of the results.

    Most items that fail another filter are left out, but not all.
    """
    state = viewer.audience.state
    named = set[IssueId]()
    matches = filters.find_candidates(viewer.audience.work)
    # Terms that name items come first, since they match few.
    for term in sorted(filters.build_search_terms(state), key=lambda search_term: not search_term.names):
        named |= term.names
        matches = titles.find_matching_items(term, matches)
    items = [*matches]
    named_items = [item for item in items if item.id in named] if named else []
    for group in (named_items, items):
        for is_open in (True, False):
            heap = [
                (-item.updated_at, item.id.repo, -item.id.number, item.id)
                for item in group
                if (item.state is ItemState.OPEN) is is_open
            ]
            heapq.heapify(heap)  # sorting would hold the event loop, even in a thread
            ordered = (heapq.heappop(heap)[-1] for _ in range(len(heap)))
            yield from (item_id for item_id in ordered if group is named_items or item_id not in named)


def _build_result_row(item: IssueId, viewer: Viewer) -> ResultRow:
    audience = viewer.audience
    described = viewer.describe_item(item)
    snapshot = audience.state.items[item]
    taken_by = find_taken_reason(item, audience.state)
    is_plan = item in audience.work.masters
    return {
        "item": described,
        "status": audience.work.get_status(item).value,
        "can_be_closed": is_finished_plan(item, audience.work),
        "pull": snapshot.kind is ItemKind.PULL_REQUEST,
        "plan": f"/masters/{described.repository}/{item.number}" if is_plan else None,
        "by": taken_by.by if taken_by and taken_by.by else None,
        "updated": format_iso_time(snapshot.updated_at),
    }


PAGES = (Page("/search", message("Search"), "search/results.html", show_search),)
