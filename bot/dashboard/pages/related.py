"""The newest open issues, each with its most similar items and its likely master issue."""

import heapq
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from bot.dashboard.actions import decided
from bot.dashboard.cache import Cache
from bot.dashboard.page import Data, Forbidden, Page, Parts, Request, Viewer
from bot.dashboard.translation import message
from bot.errors import UserMistake
from bot.features.suggestions.search import SuggestionSearch
from bot.features.suggestions.verdicts import VERDICTS, SuggestionAnswered
from bot.orchestrator.say.audience import get_other_end
from bot.orchestrator.say.item_terms import get_creation_sort_key
from bot.record.link import Link
from bot.state.visibility import may_link_items
from bot.text.words import extract_keywords
from bot.vocabulary import IssueId, ItemKind, ItemState, Permission, Relation

ISSUES = 20
_RELATIONS = {
    "related": Relation.RELATES,
    "duplicate": Relation.DUPLICATES,
    "reject": Relation.RELATES,
}
_NO_RIGHT = message(
    "As for /ecos link, you need triage rights in one item's repository, where the other may be named."
)
_RECORD: Data = {
    **dict.fromkeys(("threshold", "precision", "lower_bound")),
    **dict.fromkeys(("tuned", "tested", "answered", "right", "answers_needed", "bound_needed"), 0),
    **dict.fromkeys(("searched", "days")),
}
"""Released fields about a test of the search, which is not made any more."""


async def _data(viewer: Viewer, request: Request) -> Data:
    """A verdict shows at once, even where pages may lag."""
    name = "related", len(VERDICTS.of(viewer.audience.state))
    return await request.parts.kept(Cache).get(name, viewer, partial(_issues, request.parts))


def _issues(parts: Parts, viewer: Viewer) -> Data:
    state = viewer.audience.state
    issues = (
        one
        for one in state.items.values()
        if (one.kind, one.state) == (ItemKind.ISSUE, ItemState.OPEN)
        and state.repositories[one.id.repo].installation is not None
    )
    # The cache checks at each request that the texts which were read still exist. Only those that are shown need that.
    search = SuggestionSearch(replace(viewer.audience, words=parts.ledger.text))
    newest = heapq.nlargest(ISSUES, issues, key=get_creation_sort_key)
    return {"issues": [_issue(one.id, search, viewer) for one in newest]}


def _issue(item: IssueId, search: SuggestionSearch, viewer: Viewer) -> Data:
    found = search.find_suggestions(item)
    return {
        "item": viewer.item(item),
        "master": viewer.item(found.master) if found.master else None,
        "reason": found.reason.value if found.reason else None,
        "similar": [_similar(item, other, score, viewer) for other, score in found.similar],
    }


def _similar(item: IssueId, other: IssueId, score: float, viewer: Viewer) -> Data:
    """``pair``: for the form; ``None`` if they are linked, or cannot be."""
    state = viewer.audience.state
    ends = (viewer.item(item), viewer.item(other))
    linked = any(
        get_other_end(link, item) == other for link in viewer.audience.list_visible_links(item)
    )
    offered = not linked and (
        may_link_items(state, item, other) or may_link_items(state, other, item)
    )
    pair = " ".join(f"{one['repository']}/{one['number']}" for one in ends) if offered else None
    return {"other": ends[1], "score": round(score, 3), "linked": linked, "pair": pair}


def _offered(data: Data) -> Iterator[Data]:
    for issue in data["issues"]:
        yield from ({"item": issue["item"], **one} for one in issue["similar"] if one["pair"])


async def _with_released_fields(viewer: Viewer, request: Request) -> Data:
    data = await _data(viewer, request)
    verdicts = VERDICTS.of(viewer.audience.state).values()
    accepted = [
        one.accepted for one in verdicts if all(map(viewer.audience.can_see_item, one.pair))
    ]
    return {
        **data,
        "status": "shown",
        "record": {**_RECORD, "accepted": accepted.count(True), "rejected": accepted.count(False)},
        "suggestions": [{**one, "words": _shared(one)} for one in _offered(data)],
    }


def _shared(pair: Data) -> list[str]:
    """The words of the first title that the other has too."""
    theirs = {*extract_keywords(pair["other"]["title"])}
    return [
        word
        for word in pair["item"]["title"].split()
        if theirs.intersection(extract_keywords(word))
    ]


async def _answer(viewer: Viewer, request: Request) -> None:
    """Takes only a pair that the page offers."""
    pair = request.form.get("pair", "")
    verdict = request.form.get("verdict", "")
    if verdict not in _RELATIONS:
        raise UserMistake(message("The verdict must be one of: related, duplicate, reject."))
    if pair not in (one["pair"] for one in _offered(await _data(viewer, request))):
        raise UserMistake(message("This pair is not suggested at present. Load the page again."))
    source, target = (viewer.find(*end.split("/")) for end in pair.split())
    assert viewer.user is not None
    link = Link(source, _RELATIONS[verdict], target)
    place = await _place(viewer, source, target)
    inbound = SuggestionAnswered(place, link, verdict != "reject", viewer.user)
    if await decided(request.parts, inbound):
        raise Forbidden(_NO_RIGHT)


async def _place(viewer: Viewer, source: IssueId, target: IssueId) -> IssueId:
    """The end where the viewer could write ``/ecos link``. The decision asks GitHub again."""
    for here, there in ((source, target), (target, source)):
        named = may_link_items(viewer.audience.state, here, there)
        if named and (await viewer.role(here.repo)).is_at_least(Permission.TRIAGE):
            return here
    raise Forbidden(_NO_RIGHT)


PAGES = (
    Page("/related", message("Related"), "related.html", _data, menu=35, action=_answer),
    Page("/suggestions", message("Related"), "related.html", _with_released_fields, action=_answer),
)
