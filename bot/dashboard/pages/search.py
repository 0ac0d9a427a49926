"""The search page, which finds items in all repositories.

Items that the search names by their number come first, then those found by their title, then those found by their
description. Within each group, the open ones come first, and among these the last changed.
"""

import heapq
from collections.abc import Iterator, Sequence
from copy import replace
from functools import partial
from itertools import islice
from typing import TypedDict
from urllib.parse import urlencode

from bot.basics.vocabulary import IssueId, ItemKind, ItemState
from bot.dashboard.cache import PageCache
from bot.dashboard.descriptions import DescriptionCache, find_excerpt
from bot.dashboard.filters import FilterForm, ItemFilters, normalize_for_search
from bot.dashboard.page import BotParts, Page, Request, Viewer, format_iso_time
from bot.dashboard.paging import ROWS_PER_PAGE, parse_page_number
from bot.dashboard.titles import TitleCache
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem
from bot.record.snapshots import ItemSnapshot
from bot.state.feature_tables.taken import find_taken_reason
from bot.work.plan import is_finished_plan


class ResultRow(TypedDict):
    item: NamedItem
    excerpt: str | None
    """The line of its description that was found, if its title lacks a word."""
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
    compute = partial(_build_search_results, filters, page, request.parts)
    return await request.parts.get_shared(PageCache).get_or_compute((filters, page), viewer, compute, "search")


def _build_search_results(filters: ItemFilters, page: int, parts: BotParts, viewer: Viewer) -> SearchPage:
    """Build one page of search results. There is no total, since that could need the status of every item."""
    audience = viewer.audience
    matches = filter(replace(filters, q="").build_predicate(audience), _iter_ranked_candidates(filters, parts, viewer))
    items = [*islice(matches, (page - 1) * ROWS_PER_PAGE, page * ROWS_PER_PAGE + 1)]
    terms = filters.build_search_terms(audience.state)
    rows = []
    for item in items[:ROWS_PER_PAGE]:
        # The caches may still have a text that is erased, so the texts are read again.
        title = normalize_for_search(audience.get_title_text(item) or "")
        words = [term.word for term in terms if not term.matches(item, title)]
        excerpt = _read_excerpt(item, words, parts, viewer) if words else None
        if excerpt or not words:
            rows.append(_build_result_row(item, excerpt, viewer))

    def build_page_link(target_page: int) -> str:
        return f"?{urlencode({**filters.query, 'page': target_page})}"

    return {
        "filters": filters.build_form_data(audience, audience.state.repositories),
        "rows": rows,
        "previous": build_page_link(page - 1) if page > 1 else None,
        "next": build_page_link(page + 1) if len(items) > ROWS_PER_PAGE else None,
    }


def _read_excerpt(item: IssueId, words: Sequence[str], parts: BotParts, viewer: Viewer) -> str | None:
    """Return the line of the description of ``item`` that shows ``words``, or None unless it has them all."""
    body = viewer.audience.state.items[item].body
    if body is None:
        return None
    description = viewer.audience.words(body)
    if description is None:
        parts.get_shared(DescriptionCache).forget(body)
        return None
    return find_excerpt(description, words)


def _iter_ranked_candidates(filters: ItemFilters, parts: BotParts, viewer: Viewer) -> Iterator[IssueId]:
    """Yield the items that match all words of the search, in the order of the results.

    Most items that fail another filter are left out, but not all. Descriptions are read only if the titles do not
    fill the page.
    """
    titles = parts.get_shared(TitleCache)
    # Terms that name items come first, since they match few.
    terms = sorted(filters.build_search_terms(viewer.audience.state), key=lambda term: not term.names)
    named = {item for term in terms for item in term.names}
    candidates = by_title = [*filters.find_candidates(viewer.audience.work)]
    for term in terms:
        by_title = titles.find_matching_items(term, by_title)
    if named:
        yield from _iter_by_rank([item for item in by_title if item.id in named])
    yield from (item for item in _iter_by_rank(by_title) if item not in named)
    if not terms:
        return
    found = {item.id for item in by_title}
    matches = [item for item in candidates if item.body and item.id not in found]
    for term in terms:
        in_title = {item.id for item in titles.find_matching_items(term, matches)}
        described = zip(matches, parts.get_shared(DescriptionCache).read_words(matches), strict=True)
        matches = [item for item, words in described if term.word in words or item.id in in_title]
    yield from _iter_by_rank(matches)


def _iter_by_rank(items: Sequence[ItemSnapshot]) -> Iterator[IssueId]:
    """Yield the open ``items`` and then the others, each with the last changed first."""
    for is_open in (True, False):
        heap = [
            (-item.updated_at, item.id.repo, -item.id.number, item.id)
            for item in items
            if (item.state is ItemState.OPEN) is is_open
        ]
        heapq.heapify(heap)  # sorting would hold the event loop, even in a thread
        while heap:
            yield heapq.heappop(heap)[-1]


def _build_result_row(item: IssueId, excerpt: str | None, viewer: Viewer) -> ResultRow:
    audience = viewer.audience
    described = viewer.describe_item(item)
    snapshot = audience.state.items[item]
    taken_by = find_taken_reason(item, audience.state)
    is_plan = item in audience.work.masters
    return {
        "item": described,
        "excerpt": excerpt,
        "status": audience.work.get_status(item).value,
        "can_be_closed": is_finished_plan(item, audience.work),
        "pull": snapshot.kind is ItemKind.PULL_REQUEST,
        "plan": f"/masters/{described.repository}/{item.number}" if is_plan else None,
        "by": taken_by.by if taken_by and taken_by.by else None,
        "updated": format_iso_time(snapshot.updated_at),
    }


PAGES = (Page("/search", message("Search"), "search/results.html", show_search),)
