"""The page that lists the newest open issues, each with its most similar items and its likely plan."""

import heapq
from typing import Literal, TypedDict

from bot.basics.vocabulary import IssueId, ItemKind, ItemState
from bot.dashboard.cache import PageCache
from bot.dashboard.issue.links import ChangeNotice, describe_change
from bot.dashboard.issue.similar import (
    LikelyPlanRow,
    SimilarItemFinder,
    SimilarRow,
    describe_likely_plans,
    describe_similar_items,
)
from bot.dashboard.page import Page, Request, Viewer
from bot.dashboard.submitting import format_item_path
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem
from bot.features.plans.suggestions.search import Found
from bot.orchestrator.say.item_terms import get_creation_sort_key

MAX_LISTED_ISSUES = 20


class NewIssueRow(TypedDict):
    item: NamedItem
    path: str
    """Names the issue in a form."""
    master: NamedItem | None
    reason: Literal["linked", "words"] | None
    likely_plans: list[LikelyPlanRow]
    similar: list[SimilarRow]


class RelatedPage(TypedDict):
    issues: list[NewIssueRow]
    change: ChangeNotice | None


async def _show_related(viewer: Viewer, request: Request) -> RelatedPage:
    parts = request.parts
    newest = await parts.get_shared(PageCache).get_or_compute("related", viewer, _list_newest_issues)
    results = zip(newest, await parts.get_shared(SimilarItemFinder).find(newest, viewer), strict=True)
    known_items = viewer.audience.state.items
    return {
        "issues": [await _build_issue_row(item, found, viewer) for item, found in results if item in known_items],
        "change": await describe_change(request.query, viewer),
    }


def _list_newest_issues(viewer: Viewer) -> tuple[IssueId, ...]:
    state = viewer.audience.state
    issues = (
        snapshot
        for snapshot in state.items.values()
        if (snapshot.kind, snapshot.state) == (ItemKind.ISSUE, ItemState.OPEN)
        and state.repositories[snapshot.id.repo].installation is not None
    )
    return tuple(snapshot.id for snapshot in heapq.nlargest(MAX_LISTED_ISSUES, issues, key=get_creation_sort_key))


async def _build_issue_row(item: IssueId, found: Found, viewer: Viewer) -> NewIssueRow:
    likely_plans = await describe_likely_plans(item, found, viewer)
    current_plan = viewer.describe_item(found.current_plan) if found.current_plan else None
    return {
        "item": viewer.describe_item(item),
        "path": format_item_path(viewer, item),
        "master": likely_plans[0]["plan"] if likely_plans else current_plan,
        "reason": "words" if likely_plans else "linked" if current_plan else None,
        "likely_plans": likely_plans,
        "similar": await describe_similar_items(item, found, viewer),
    }


PAGES = (Page("/related", message("Similar issues"), "related.html", _show_related, menu=35, on_laptop=False),)
