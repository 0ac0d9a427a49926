"""Describes the items that are similar to an issue, and the plans to which it may belong."""

import threading
from collections.abc import Sequence
from copy import replace
from functools import partial
from typing import TypedDict

from cachetools import LRUCache

from bot.basics.vocabulary import IssueId, Permission, Relation, RepoId
from bot.dashboard.cache import PageCache
from bot.dashboard.issue.links import find_linking_item, offer_link
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.submitting import format_item_path
from bot.dashboard.suggestions import SuggestionRow, describe_suggestion
from bot.features.oversight.review.data import NamedItem
from bot.features.plans.suggestions.answers import SUGGESTION_ANSWERS
from bot.features.plans.suggestions.ranking import MIN_RESEMBLANCE, PlanMatch, TermCache
from bot.features.plans.suggestions.search import Found, SuggestionSearch
from bot.orchestrator.say.audience import get_other_end
from bot.record.link import Link
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS
from bot.state.visibility import may_link_items
from bot.work.linking import choose_work_link
from bot.work.suggestions import find_wholes, list_suggestions

MAX_CACHED_VIEWS = 4
"""For how many sets of visible repositories the terms of items are kept."""
MIN_SHOWN_RESEMBLANCE = 3 * MIN_RESEMBLANCE
"""The least resemblance of a likely plan. With less, two shared words suffice for issues of the same sitting."""
MIN_SHOWN_SIMILARITY = 0.2
"""The least score of a similar item. Below it, most items share one word by chance."""


class SimilarRow(TypedDict):
    other: NamedItem
    score: float
    linked: bool
    pair: str | None
    """Names both items for the form. It is None if they are linked already, or cannot be linked."""
    may_link: bool


class LikelyPlanRow(TypedDict):
    plan: NamedItem
    suggestion: SuggestionRow | None
    """What the issue matches, if the plan's page suggests it too."""
    link: str | None
    """Names the link that adds the issue to the plan. It is None if the viewer may not make it."""


class SimilarItemFinder:
    """Searches for similar items, and keeps their terms between requests."""

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._lock = threading.Lock()
        self._term_caches = LRUCache[frozenset[RepoId], TermCache](MAX_CACHED_VIEWS)

    async def find(self, items: tuple[IssueId, ...], viewer: Viewer) -> list[Found]:
        """Return the similar items and the plan of each of ``items``. The result may lag behind the state."""
        # With the number of answers in the key, an answer shows at once, even where pages may lag.
        key = items, len(SUGGESTION_ANSWERS.of(viewer.audience.state))
        cache = self._parts.get_shared(PageCache)
        return await cache.get_or_compute(key, viewer, partial(self._search, items), "similar")

    def _search(self, items: Sequence[IssueId], viewer: Viewer) -> list[Found]:
        # The page cache checks at each request that the texts which were read still exist. None is shown from here.
        audience = replace(viewer.audience, words=self._parts.ledger.get_text)
        with self._lock:
            terms = self._term_caches.setdefault(frozenset(audience.state.repositories), TermCache())
            search = SuggestionSearch(audience, terms, min_resemblance=MIN_SHOWN_RESEMBLANCE)
            return [search.find_suggestions(item) for item in items]


async def describe_similar_items(item: IssueId, found: Found, viewer: Viewer) -> list[SimilarRow]:
    """Describe the items that are similar to ``item``. A plan that is suggested for it has a row of its own.

    Left out is what belongs to ``item`` through other items, such as the pull request of one of a plan's issues.
    """
    work = viewer.audience.work
    plans = {*list_suggesting_plans(item, viewer), found.match and found.match.plan}
    rows = {
        other: await _describe_similar_item(item, other, score, viewer)
        for other, score in found.similar
        if score >= MIN_SHOWN_SIMILARITY and other in viewer.audience.state.items and other not in plans
    }
    return [
        row
        for other, row in rows.items()
        if row["linked"] or not (item in find_wholes(other, work) or other in find_wholes(item, work))
    ]


async def _describe_similar_item(item: IssueId, other: IssueId, score: float, viewer: Viewer) -> SimilarRow:
    state = viewer.audience.state
    is_linked = any(get_other_end(link, item) == other for link in viewer.audience.list_visible_links(item))
    can_link = not is_linked and (may_link_items(state, item, other) or may_link_items(state, other, item))
    return {
        "other": viewer.describe_item(other),
        "score": round(score, 3),
        "linked": is_linked,
        "pair": f"{format_item_path(viewer, item)} {format_item_path(viewer, other)}" if can_link else None,
        "may_link": can_link and await find_linking_item(Link(item, Relation.RELATES, other), viewer) is not None,
    }


def list_suggesting_plans(item: IssueId, viewer: Viewer) -> list[IssueId]:
    """List the plans whose pages suggest ``item``."""
    audience = viewer.audience
    stored = PLAN_SUGGESTIONS.of(audience.state)
    plans = sorted(plan for plan, rows in stored.items() if any(row.item == item for row in rows))
    return [plan for plan in plans if any(row.item == item for row in list_suggestions(plan, audience.work))]


async def describe_likely_plans(item: IssueId, found: Found, viewer: Viewer) -> list[LikelyPlanRow]:
    """Describe the plans whose pages suggest ``item``, or else the one that the search has found."""
    rows = [await _describe_suggesting_plan(item, plan, viewer) for plan in list_suggesting_plans(item, viewer)]
    match = found.match
    if rows or match is None or not {match.plan, match.part or item} <= viewer.audience.state.items.keys():
        return rows
    link = await offer_link(_choose_link(match, viewer), viewer)
    return [LikelyPlanRow(plan=viewer.describe_item(match.plan), suggestion=None, link=link)]


async def _describe_suggesting_plan(item: IssueId, plan: IssueId, viewer: Viewer) -> LikelyPlanRow:
    work = viewer.audience.work
    suggestion = next(row for row in list_suggestions(plan, work) if row.item == item)
    may_confirm = await viewer.has_permission(Permission.TRIAGE, plan.repo)
    return LikelyPlanRow(
        plan=viewer.describe_item(plan),
        suggestion=describe_suggestion(suggestion, plan, viewer),
        link=await offer_link(choose_work_link(item, plan, work), viewer) if may_confirm else None,
    )


def _choose_link(match: PlanMatch, viewer: Viewer) -> Link:
    if match.part and match.implements_part:
        return Link(match.item, Relation.IMPLEMENTS, match.part)
    return choose_work_link(match.item, match.plan, viewer.audience.work)
