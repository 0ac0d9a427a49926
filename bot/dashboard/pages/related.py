"""The page that lists the newest open issues, each with its most similar items and its likely master issue."""

import heapq
from copy import replace
from functools import partial
from typing import Literal, TypedDict

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId, ItemKind, ItemState, Permission, Relation
from bot.dashboard.cache import PageCache
from bot.dashboard.page import BotParts, Forbidden, Page, Request, Viewer
from bot.dashboard.submitting import submit_for_decision
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem
from bot.features.plans.suggestions.answers import SUGGESTION_ANSWERS, SuggestionAnswered
from bot.features.plans.suggestions.search import SuggestionSearch
from bot.orchestrator.say.audience import get_other_end
from bot.orchestrator.say.item_terms import get_creation_sort_key
from bot.record.link import Link
from bot.state.visibility import may_link_items

MAX_LISTED_ISSUES = 20
_RELATION_BY_ANSWER = {"related": Relation.RELATES, "duplicate": Relation.DUPLICATES, "reject": Relation.RELATES}
_NO_RIGHT_TEXT = message(
    "As for /ecos link, you need triage rights in one item's repository, where the other may be named."
)


class SimilarRow(TypedDict):
    other: NamedItem
    score: float
    linked: bool
    pair: str | None
    """Names both items for the form. It is None if they are linked already, or cannot be linked."""


class NewIssueRow(TypedDict):
    item: NamedItem
    master: NamedItem | None
    reason: Literal["linked", "words"] | None
    similar: list[SimilarRow]


class RelatedPage(TypedDict):
    issues: list[NewIssueRow]


async def _show_related(viewer: Viewer, request: Request) -> RelatedPage:
    """Return the data of the page of related issues.

    The number of answers is part of the cache key, so an answer shows at once, even where pages may lag.
    """
    cache_key = "related", len(SUGGESTION_ANSWERS.of(viewer.audience.state))
    return await request.parts.get_shared(PageCache).get_or_compute(
        cache_key, viewer, partial(_describe_newest_issues, request.parts)
    )


def _describe_newest_issues(parts: BotParts, viewer: Viewer) -> RelatedPage:
    state = viewer.audience.state
    issues = (
        snapshot
        for snapshot in state.items.values()
        if (snapshot.kind, snapshot.state) == (ItemKind.ISSUE, ItemState.OPEN)
        and state.repositories[snapshot.id.repo].installation is not None
    )
    # The cache checks at each request that the texts which were read still exist. Only those that are shown need that.
    search = SuggestionSearch(replace(viewer.audience, words=parts.ledger.get_text))
    newest = heapq.nlargest(MAX_LISTED_ISSUES, issues, key=get_creation_sort_key)
    return {"issues": [_build_issue_row(snapshot.id, search, viewer) for snapshot in newest]}


def _build_issue_row(item: IssueId, search: SuggestionSearch, viewer: Viewer) -> NewIssueRow:
    result = search.find_suggestions(item)
    plan = result.match.plan if result.match else result.current_plan
    return {
        "item": viewer.describe_item(item),
        "master": viewer.describe_item(plan) if plan else None,
        "reason": "words" if result.match else "linked" if plan else None,
        "similar": [_build_similar_row(item, other, score, viewer) for other, score in result.similar],
    }


def _build_similar_row(item: IssueId, other: IssueId, score: float, viewer: Viewer) -> SimilarRow:
    """Describe ``other`` as an item that is similar to ``item``."""
    state = viewer.audience.state
    ends = (viewer.describe_item(item), viewer.describe_item(other))
    is_linked = any(get_other_end(link, item) == other for link in viewer.audience.list_visible_links(item))
    can_link = not is_linked and (may_link_items(state, item, other) or may_link_items(state, other, item))
    pair = " ".join(f"{end.repository}/{end.number}" for end in ends) if can_link else None
    return {"other": ends[1], "score": round(score, 3), "linked": is_linked, "pair": pair}


async def _handle_answer_form(viewer: Viewer, request: Request) -> None:
    """Record the viewer's answer about a pair of similar items. Only a pair that the page offers is accepted."""
    pair = request.form.get("pair", "")
    answer = request.form.get("verdict", "")
    if answer not in _RELATION_BY_ANSWER:
        raise UserMistake(message("The verdict must be one of: related, duplicate, reject."))
    issues = (await _show_related(viewer, request))["issues"]
    if not any(similar["pair"] == pair for issue in issues for similar in issue["similar"]):
        raise UserMistake(message("This pair is not suggested at present. Load the page again."))
    source, target = (viewer.find_item(*end.split("/")) for end in pair.split())
    assert viewer.user is not None
    link = Link(source, _RELATION_BY_ANSWER[answer], target)
    place = await _choose_linking_item(viewer, source, target)
    inbound = SuggestionAnswered(place, link, answer != "reject", viewer.user)
    if await submit_for_decision(request.parts, inbound):
        raise Forbidden(_NO_RIGHT_TEXT)


async def _choose_linking_item(viewer: Viewer, source: IssueId, target: IssueId) -> IssueId:
    """Return the end of the link at which the viewer could write ``/ecos link``. Raises Forbidden if there is none.

    The decision asks GitHub for the viewer's rights again.
    """
    for here, there in ((source, target), (target, source)):
        can_link = may_link_items(viewer.audience.state, here, there)
        if can_link and (await viewer.role(here.repo)).is_at_least(Permission.TRIAGE):
            return here
    raise Forbidden(_NO_RIGHT_TEXT)


PAGES = (
    Page(
        "/related",
        message("Related"),
        "related.html",
        _show_related,
        menu=35,
        on_laptop=False,
        action=_handle_answer_form,
    ),
)
