"""Finds the items that are most similar to a given one, and its likely master issue.

The search is pure but slow, so run it in a thread.
"""

from itertools import islice

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.features.plans.suggestions.answers import RefusedPairs
from bot.features.plans.suggestions.ranking import MIN_RESEMBLANCE, PlanMatch, PlanRanking, TermCache
from bot.orchestrator.say.audience import Audience

MAX_SIMILAR_ITEMS = 5


class Found(Record):
    """The similar items and the plan that a search found for one item."""

    similar: tuple[tuple[IssueId, float], ...] = ()
    """The similar items with their scores, best first."""
    current_plan: IssueId | None = None
    """The open plan whose work the item is already."""
    match: PlanMatch | None = None
    """The likely plan of an item that has none."""


class SuggestionSearch:
    """A search for similar items and master issues among all that ``audience`` may see.

    A pair that somebody has rejected or unlinked is not suggested. ``cache`` and ``min_resemblance`` are as for
    ``PlanRanking``.
    """

    def __init__(
        self, audience: Audience, cache: TermCache | None = None, *, min_resemblance: float = MIN_RESEMBLANCE
    ) -> None:
        self._audience = audience
        self._refused_pairs = RefusedPairs(audience.state)
        self._cache = cache or TermCache()
        self._index = self._cache.build_index(audience)
        self._ranking = PlanRanking(audience, self._cache, min_resemblance=min_resemblance)

    def find_suggestions(self, item: IssueId) -> Found:
        """Return the items that are most similar to ``item``, and its current or likely plan."""
        if (snapshot := self._audience.state.items.get(item)) is None:
            return Found()
        scored_items = self._index.search(self._cache.read_item(snapshot, self._audience.words).count())
        similar = (
            (other, score)
            for other, score in scored_items
            if other != item and not self._refused_pairs.has_pair(item, other)
        )
        return Found(
            similar=tuple(islice(similar, MAX_SIMILAR_ITEMS)),
            current_plan=self._ranking.find_current_plan(item),
            match=self._ranking.find_plan(item),
        )
