"""Finds the items that are most similar to one, and its likely master issue. Pure, and slow: run it in a thread."""

from collections.abc import Iterator, Sequence
from enum import StrEnum
from itertools import chain, islice

from bot.features.suggestions.verdicts import VERDICTS
from bot.frozen import dataclass
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.item_terms import (
    extract_item_terms,
    get_creation_sort_key,
    list_item_terms,
)
from bot.record.snapshots import ItemSnapshot
from bot.text.hidden import without_hidden
from bot.text.tfidf import BODY, Index, Terms, terms
from bot.vocabulary import HOUR, IssueId, ItemKind
from bot.work.graph import find_reachable

SHOWN = 5
LIKELY = 0.17
"""The lowest score that points to a master issue."""
RECENT = 7 * 24 * HOUR
"""How long an author is taken to go on with the same plan."""
PLAN_LINES = 200
"""Lines of a master issue that are compared."""


class Reason(StrEnum):
    LINKED = "linked"
    """It is already part of the plan's work."""
    WORDS = "words"
    """It is similar to the plan, one of its lines, or some of its work."""
    PREVIOUS = "previous"
    """The author's previous issue in its repository is part of the plan's work."""


@dataclass(frozen=True, slots=True)
class Found:
    """``similar``: with their scores, best first. ``reason``: why it is ``master``."""

    similar: tuple[tuple[IssueId, float], ...] = ()
    master: IssueId | None = None
    reason: Reason | None = None


class Search:
    """Over all that ``audience`` may see. A pair that somebody rejected is not found."""

    def __init__(self, audience: Audience) -> None:
        self._audience = audience
        state = audience.state
        masters = filter(audience.can_see_item, audience.work.masters)
        self._masters = {*filter(audience.is_open, masters)}
        self._rejected = {one.pair for one in VERDICTS.of(state).values() if not one.accepted}
        lines = (line for plan in sorted(self._masters) for line in self._lines(state.items[plan]))
        self._index = Index(chain(list_item_terms(audience), lines))

    def find(self, item: IssueId) -> Found:
        if (known := self._audience.state.items.get(item)) is None:
            return Found()
        scores: dict[IssueId, float] = {}
        for other, score in self._index.search(extract_item_terms(known, self._audience)):
            scores.setdefault(other, score)  # a master issue has the score of its best line
        others = (one for one in scores.items() if self._is_offered(item, one[0]))
        best = [*islice(others, 10 * SHOWN)]
        return Found(tuple(best[:SHOWN]), *self._master(known, best))

    def _is_offered(self, item: IssueId, other: IssueId) -> bool:
        return other != item and frozenset((item, other)) not in self._rejected

    def _master(
        self, item: ItemSnapshot, best: Sequence[tuple[IssueId, float]]
    ) -> tuple[IssueId | None, Reason | None]:
        """Of the plans with similar words, the one that the author used last comes first."""
        if own := self._above(item.id):
            return own, Reason.LINKED
        if item.id in self._masters:
            return None, None
        plans = [self._plan(one) for one, score in best if score >= LIKELY]
        similar = [plan for plan in plans if plan and self._is_offered(item.id, plan)]
        previous = self._previous(item)
        last = self._plan(previous) if previous else None
        if similar:
            return last if last in similar else similar[0], Reason.WORDS
        return (last, Reason.PREVIOUS) if last and self._is_offered(item.id, last) else (None, None)

    def _plan(self, item: IssueId) -> IssueId | None:
        return item if item in self._masters else self._above(item)

    def _above(self, item: IssueId) -> IssueId | None:
        """The nearest open master issue of whose work ``item`` is a part."""
        wholes = find_reachable(
            item, lambda one: sorted(self._audience.work.find_containing_items(one))
        )
        return next(filter(self._masters.__contains__, wholes), None)

    def _previous(self, item: ItemSnapshot) -> IssueId | None:
        """The issue that the author opened last before ``item``, in its repository."""
        items = self._audience.state.items
        order = get_creation_sort_key(item)
        for number in range(item.id.number - 1, max(0, item.id.number - 1_000), -1):
            one = items.get(IssueId(item.id.repo, number))
            if one and one.kind is ItemKind.ISSUE and one.author.id == item.author.id:
                recent = (
                    item.created_at - one.created_at < RECENT and get_creation_sort_key(one) < order
                )
                return one.id if recent else None
        return None

    def _lines(self, plan: ItemSnapshot) -> Iterator[tuple[IssueId, Terms]]:
        """Its title and each line: a plan may be old, and an issue is about a small part of it."""
        title, body = (text and self._audience.words(text) for text in (plan.title, plan.body))
        lines = (title or "", *without_hidden(body or "").splitlines())
        found = (terms(line[:BODY]) for line in lines)
        usable_lines = (one for one in found if len(one) > 1)
        return ((plan.id, one) for one in islice(usable_lines, PLAN_LINES))
