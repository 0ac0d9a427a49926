"""Finds the items that are most similar to a given one, and its likely master issue.

The search is pure but slow, so run it in a thread.
"""

from collections.abc import Iterator, Sequence
from enum import StrEnum
from itertools import chain, islice

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import HOUR, IssueId, ItemKind
from bot.features.plans.suggestions.answers import RefusedPairs
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.item_terms import extract_item_terms, get_creation_sort_key, list_item_terms
from bot.record.snapshots import ItemSnapshot
from bot.text.hidden_text import strip_hidden_text
from bot.text.tfidf import MAX_BODY_CHARS, TermCounts, TfidfIndex, count_terms
from bot.work.graph import find_reachable

MAX_SIMILAR_ITEMS = 5
MIN_MASTER_SCORE = 0.17
"""The lowest similarity score at which an item points to a master issue."""
SAME_PLAN_WINDOW = 7 * 24 * HOUR
"""For how long after opening an issue its author is assumed to go on with the same plan."""
MAX_PLAN_LINES = 200
"""The most lines of a master issue that are compared."""


class MasterReason(StrEnum):
    """The reason why a master issue is suggested for an item."""

    LINKED = "linked"
    """The item is already part of the plan's work."""
    WORDS = "words"
    """The item is similar to the plan, to one of its lines, or to some of its work."""
    PREVIOUS = "previous"
    """The author's previous issue in its repository is part of the plan's work."""


@dataclass(frozen=True, slots=True)
class Found:
    """The similar items and the likely master issue that a search found for one item."""

    similar: tuple[tuple[IssueId, float], ...] = ()
    """The similar items with their scores, best first."""
    master: IssueId | None = None
    reason: MasterReason | None = None
    """The reason why ``master`` is suggested."""


class SuggestionSearch:
    """A search for similar items and master issues among all that ``audience`` may see.

    A pair that somebody has rejected or unlinked is not suggested.
    """

    def __init__(self, audience: Audience) -> None:
        self._audience = audience
        state = audience.state
        masters = filter(audience.can_see_item, audience.work.masters)
        self._open_masters = {*filter(audience.is_open, masters)}
        self._refused_pairs = RefusedPairs(state)
        lines = (line for plan in sorted(self._open_masters) for line in self._extract_line_terms(state.items[plan]))
        self._index = TfidfIndex(chain(list_item_terms(audience), lines))

    def find_suggestions(self, item: IssueId) -> Found:
        """Return the items that are most similar to ``item``, and its likely master issue."""
        if (snapshot := self._audience.state.items.get(item)) is None:
            return Found()
        scores: dict[IssueId, float] = {}
        for other, score in self._index.search(extract_item_terms(snapshot, self._audience)):
            scores.setdefault(other, score)  # a master issue has the score of its best line
        candidates = (scored for scored in scores.items() if self._may_suggest(item, scored[0]))
        best = [*islice(candidates, 10 * MAX_SIMILAR_ITEMS)]
        return Found(tuple(best[:MAX_SIMILAR_ITEMS]), *self._choose_master(snapshot, best))

    def _may_suggest(self, item: IssueId, other: IssueId) -> bool:
        """Return whether ``other`` may be suggested for ``item``: it is another item, and nobody refused the pair."""
        return other != item and not self._refused_pairs.has_pair(item, other)

    def _choose_master(
        self, item: ItemSnapshot, best: Sequence[tuple[IssueId, float]]
    ) -> tuple[IssueId | None, MasterReason | None]:
        """Return the likely master issue of ``item`` and the reason for it, or ``None`` for both.

        Of the plans with similar words, the one that the author used last comes first.
        """
        if current_master := self._find_master_above(item.id):
            return current_master, MasterReason.LINKED
        if item.id in self._open_masters:
            return None, None
        plans = [self._find_plan_of(candidate) for candidate, score in best if score >= MIN_MASTER_SCORE]
        similar_plans = [plan for plan in plans if plan and self._may_suggest(item.id, plan)]
        previous_issue = self._find_authors_previous_issue(item)
        previous_plan = self._find_plan_of(previous_issue) if previous_issue else None
        if similar_plans:
            return previous_plan if previous_plan in similar_plans else similar_plans[0], MasterReason.WORDS
        return (
            (previous_plan, MasterReason.PREVIOUS)
            if previous_plan and self._may_suggest(item.id, previous_plan)
            else (None, None)
        )

    def _find_plan_of(self, item: IssueId) -> IssueId | None:
        """Return ``item`` if it is an open master issue, and otherwise the nearest one above it, if any."""
        return item if item in self._open_masters else self._find_master_above(item)

    def _find_master_above(self, item: IssueId) -> IssueId | None:
        """Return the nearest open master issue of whose work ``item`` is a part, if any."""
        wholes = find_reachable(item, lambda part: sorted(self._audience.work.find_containing_items(part)))
        return next(filter(self._open_masters.__contains__, wholes), None)

    def _find_authors_previous_issue(self, item: ItemSnapshot) -> IssueId | None:
        """Return the issue that the author opened last before ``item`` in its repository, if that was recently."""
        items = self._audience.state.items
        sort_key = get_creation_sort_key(item)
        for number in range(item.id.number - 1, max(0, item.id.number - 1_000), -1):
            candidate = items.get(IssueId(item.id.repo, number))
            if candidate and candidate.kind is ItemKind.ISSUE and candidate.author.id == item.author.id:
                is_recent = (
                    item.created_at - candidate.created_at < SAME_PLAN_WINDOW
                    and get_creation_sort_key(candidate) < sort_key
                )
                return candidate.id if is_recent else None
        return None

    def _extract_line_terms(self, plan: ItemSnapshot) -> Iterator[tuple[IssueId, TermCounts]]:
        """Return the search terms of a plan's title and of each of its lines, each paired with the plan's id.

        The lines are indexed separately, since a plan may be old, and an issue is about a small part of it.
        """
        title, body = (text and self._audience.words(text) for text in (plan.title, plan.body))
        lines = (title or "", *strip_hidden_text(body or "").splitlines())
        terms_by_line = (count_terms(line[:MAX_BODY_CHARS]) for line in lines)
        usable_lines = (line_terms for line_terms in terms_by_line if len(line_terms) > 1)
        return ((plan.id, line_terms) for line_terms in islice(usable_lines, MAX_PLAN_LINES))
