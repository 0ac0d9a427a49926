"""Finds the open plan to which an item likely belongs, by words and time. The answer may be "no plan".

An item matches a plan in one of three ways:

- It is a pull request with the words of an open issue of the plan.
- Its title has the words of a task or sentence of the plan. Time does not matter then.
- It resembles the plan and one of its parts. Little resemblance is enough if its author has just been filing the
  plan's work, and much is needed otherwise.

Each similarity is divided by the least that is enough, so a score of 1 or more is a match. Nothing that the audience
may not see changes a score. The first ranking of a cache reads thousands of texts, so run it in a thread.
"""

import heapq
from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import partial
from math import exp, fsum, hypot, log, sqrt
from operator import attrgetter, itemgetter

from bot.basics.record import Record, replace
from bot.basics.vocabulary import DAY, HOUR, Instant, IssueId, ItemKind, ItemState, Relation, UserId
from bot.features.plans.suggestions.answers import RefusedPairs
from bot.features.plans.suggestions.term_cache import ItemTerms, PlanTerms, TermCache, Terms
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.item_terms import list_searched_items
from bot.record.snapshots import ItemSnapshot
from bot.record.text import Span
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import find_line_mentions
from bot.text.relations import build_grammar_settings
from bot.work.endings import is_dropped
from bot.work.graph import find_reachable
from bot.work.reverts import is_revert
from bot.work.suggestions import find_wholes

__all__ = ["PlanMatch", "PlanRanking", "TermCache"]

MIN_SIMILARITY_TO_ISSUE = 0.45
"""The least similarity at which a pull request is suggested for an open issue."""
MIN_SIMILARITY_TO_PASSAGE = 0.6
"""The least similarity of a title to a task or sentence that is a match by itself."""
MIN_RESEMBLANCE = 0.085
"""The least resemblance to a plan and its parts, for an item that directly follows its author's work on the plan."""
WEIGHT_WITHOUT_MOMENTUM = 0.15
"""How much resemblance counts in a plan that rests."""
MOMENTUM_OF_OTHERS = 0.1
"""The most momentum that an item gets from work that other people have filed."""
SITTING = HOUR
"""About how long somebody goes on filing the parts of one plan."""
FOLLOW_UP = 3 * DAY
"""About how long the work on a plan's part leads to further issues."""
MIN_SHARED_TERMS = 2
"""One shared word, such as "release" or "fix", is chance."""
ASSUMED_OTHER_ITEMS = 20
"""What is added to the number of items. Otherwise any shared word would seem common in a tracker of three."""
MAX_EXISTING_WORK = 10
MAX_COMPARED_PLANS = 5
"""With how many plans an item is compared in full. An estimate chooses them."""
MAX_COMPARED_ITEMS = 200
"""How many existing items are compared in full with a new plan."""

_WORK_RELATIONS = (Relation.PART_OF, Relation.IMPLEMENTS)

_Vector = Mapping[str, float]
"""The TF-IDF weights of a text's terms, with a length of 1."""


class PlanMatch(Record):
    """An item that is likely a plan's work, with what it matches. That may be the whole plan."""

    item: IssueId
    plan: IssueId
    score: float
    """At least 1. The higher, the likelier."""
    passage: Span | None = None
    """The task or sentence of the plan's description that the item matches."""
    part: IssueId | None = None
    """The work of the plan that the item resembles."""
    implements_part: bool = False
    """Whether the item is a pull request that is suggested for the open issue ``part``, and not for the plan itself."""


class PlanRanking:
    """Compares items with the open plans that ``audience`` sees. With a ``cache``, only changed texts are read.

    A lower ``min_resemblance`` finds more of a plan's work, and far more that is not. An ``extra_plan`` is
    compared like an open plan, even if it is closed or no master issue.
    """

    def __init__(
        self,
        audience: Audience,
        cache: TermCache | None = None,
        *,
        min_resemblance: float = MIN_RESEMBLANCE,
        extra_plan: IssueId | None = None,
    ) -> None:
        state = audience.state
        self._min_resemblance = min_resemblance
        self._audience = audience
        self._work = audience.work
        self._items = state.items
        self._repos = frozenset(filter(self._work.sees, state.repositories))
        self._served_repos = frozenset(
            repo for repo in self._repos if state.repositories[repo].installation is not None
        )
        self._cache = cache or TermCache()
        self._open_plans = frozenset(filter(self._work.is_open, self._work.masters))
        if extra_plan is not None:
            self._open_plans |= {extra_plan}
        self._cache.update(state, self._repos if self._open_plans else frozenset(), audience.words)
        self._item_count = self._cache.count_items(self._repos) + ASSUMED_OTHER_ITEMS
        self._refused_pairs = RefusedPairs(state)
        self._rarities: dict[str, float] = {}
        self._vectors: dict[Terms, _Vector] = {}
        self._parts: dict[IssueId, list[ItemSnapshot]] = {}
        self._filing_times: dict[UserId, list[Instant]] = {}
        self._linked_items: dict[IssueId, list[ItemSnapshot]] = {}
        self._other_work: dict[IssueId, frozenset[IssueId]] = {}

    def find_plan(self, item: IssueId) -> PlanMatch | None:
        """Return the likeliest open plan of ``item``, or None if it has none, or is some plan's work already."""
        if not self._is_free(item):
            return None
        snapshot = self._items[item]
        plans = heapq.nlargest(MAX_COMPARED_PLANS, sorted(self._open_plans), key=partial(self._estimate, snapshot))
        matches = (self._match(snapshot, plan) for plan in plans)
        return max(filter(None, matches), key=attrgetter("score"), default=None)

    def find_existing_work(self, plan: IssueId) -> list[PlanMatch]:
        """Return the items that match the open ``plan`` and are no plan's work yet, the best first."""
        if plan not in self._open_plans:
            return []
        free = (item for item in list_searched_items(self._audience) if self._is_free(item.id))
        likeliest = heapq.nlargest(MAX_COMPARED_ITEMS, free, key=lambda item: self._estimate(item, plan))
        matches = (self._match(item, plan) for item in likeliest)
        return heapq.nlargest(MAX_EXISTING_WORK, filter(None, matches), key=attrgetter("score"))

    def find_current_plan(self, item: IssueId) -> IssueId | None:
        """Return the nearest open plan whose work ``item`` is, or for whose work it is a pull request."""
        return next(filter(self._open_plans.__contains__, find_wholes(item, self._work)), None)

    def find_other_work(self, plan: IssueId) -> frozenset[IssueId]:
        """Return the items that ``plan`` lists under a heading such as "Related" or "Out of scope"."""
        if plan not in self._other_work:
            state = self._audience.state
            where = state.repositories[plan.repo].snapshot
            grammar = name_lookup.get_thread_grammar(state, state.app, where) if state.app else build_grammar_settings()
            document = parse_markdown(self._read_plan(plan).other_work)
            mentions = (
                found.mention for line in document.lines for found in find_line_mentions(line, document.source, grammar)
            )
            resolved = (name_lookup.look_up_mention(mention, where, state) for mention in mentions)
            self._other_work[plan] = frozenset(item for _, item in filter(None, resolved))
        return self._other_work[plan]

    def _is_free(self, item: IssueId) -> bool:
        """Return whether ``item`` may be suggested for any plan."""
        masters = self._work.masters
        if item.repo not in self._served_repos or item not in self._items or item in masters:
            return False
        if is_revert(item, self._audience.state):
            return False
        return not is_dropped(item, self._audience.state) and masters.isdisjoint(find_wholes(item, self._work))

    def _estimate(self, item: ItemSnapshot, plan: IssueId) -> float:
        """Estimate the score of ``item`` for ``plan``, without weighing the words of other items or judging links."""
        terms = self._read_item(item)
        vector = self._weigh(terms.whole)
        linked_items = self._list_linked_items(plan)
        to_plan = _estimate_similarity(vector, self._read_plan(plan).vocabulary)
        to_parts = (_estimate_similarity(vector, self._read_item(linked).vocabulary) for linked in linked_items)
        to_part = max(to_parts, default=to_plan)
        by_issue = to_part / MIN_SIMILARITY_TO_ISSUE if item.kind is ItemKind.PULL_REQUEST else 0.0
        by_passage = self._match_passage(item, plan)
        by_resemblance = self._score_resemblance(to_plan, to_part, self._compute_momentum(item, plan, linked_items))
        return max(by_issue, by_passage.score if by_passage else 0.0, by_resemblance)

    def _match(self, item: ItemSnapshot, plan: IssueId) -> PlanMatch | None:
        """Return how ``item`` matches ``plan``, or None if it does not, or may not be suggested for it."""
        ways = (self._match_open_issue, self._match_passage, self._match_resemblance)
        matches = [match for way in ways if (match := way(item, plan)) and match.score >= 1]
        if not matches or self._has_other_place(item.id, plan):
            return None
        # The most specific match says best what the item is for.
        best = replace(matches[0], score=max(match.score for match in matches))
        targets = (plan, best.part) if best.part and best.implements_part else (plan,)
        return None if any(self._refused_pairs.has_pair(item.id, target) for target in targets) else best

    def _has_other_place(self, item: IssueId, plan: IssueId) -> bool:
        """Return whether somebody has said that ``item`` is something else to ``plan``, such as its blocker."""
        neighbours = self._work.get_neighbours(plan)
        related = (*neighbours.needs, *neighbours.needed_by, *neighbours.originals, *neighbours.duplicates)
        return item in related or item in find_wholes(plan, self._work) or item in self.find_other_work(plan)

    def _match_open_issue(self, item: ItemSnapshot, plan: IssueId) -> PlanMatch | None:
        if item.kind is not ItemKind.PULL_REQUEST:
            return None
        terms = self._read_item(item)
        matches = []
        for part in self._list_parts(plan):
            if self._is_open_issue(part.id):
                part_terms = self._read_item(part)
                similarity = max(
                    self._compare(terms.title, part_terms.title), self._compare(terms.whole, part_terms.whole)
                )
                score = similarity / MIN_SIMILARITY_TO_ISSUE
                matches.append(PlanMatch(item.id, plan, score, part=part.id, implements_part=True))
        return max(matches, key=attrgetter("score"), default=None)

    def _match_passage(self, item: ItemSnapshot, plan: IssueId) -> PlanMatch | None:
        """Compare the title of ``item`` with the title and with each passage of ``plan``."""
        title = self._read_item(item).title
        vector = self._weigh(title)
        vocabulary = self._read_plan(plan).vocabulary
        # No passage can be more similar than this, which rules out nearly all plans.
        if hypot(*(vector[term] for term in vector if term in vocabulary)) < MIN_SIMILARITY_TO_PASSAGE:
            return None
        to_title = self._compare(title, self._read_item(self._items[plan]).title)
        to_passage, passage = self._find_closest_passage(title, plan)
        score = max(to_title, to_passage) / MIN_SIMILARITY_TO_PASSAGE
        if passage is None or to_title > to_passage:
            return PlanMatch(item.id, plan, score)
        if score >= 1 and item.kind is ItemKind.PULL_REQUEST and (issue := self._find_open_issue_of(passage, plan)):
            return PlanMatch(item.id, plan, score, part=issue, implements_part=True)
        return PlanMatch(item.id, plan, score, passage)

    def _find_open_issue_of(self, passage: Span, plan: IssueId) -> IssueId | None:
        """Return the open issue that the task at ``passage`` stands for, if any."""
        entries = self._work.list_plan_work_entries(plan)
        items = (item for entry in entries if entry.start <= passage.start < entry.end for item in entry.items)
        return next(filter(self._is_open_issue, items), None)

    def _is_open_issue(self, item: IssueId) -> bool:
        return self._work.counts_as_open(item) and self._items[item].kind is ItemKind.ISSUE

    def _match_resemblance(self, item: ItemSnapshot, plan: IssueId) -> PlanMatch | None:
        terms = self._read_item(item).whole
        parts = self._list_parts(plan)
        to_plan = self._compare(terms, self._read_plan(plan).whole)
        to_parts = ((self._compare(terms, self._read_item(part).whole), part.id) for part in parts)
        to_part, part = max(to_parts, default=(to_plan, None))
        score = self._score_resemblance(to_plan, to_part, self._compute_momentum(item, plan, parts))
        if score < 1:
            return None
        to_passage, passage = self._find_closest_passage(terms, plan)
        # A confirmed item becomes the work of its passage. "Redeem gift cards" must not settle "Store gift cards".
        if to_passage >= MIN_SIMILARITY_TO_PASSAGE:
            return PlanMatch(item.id, plan, score, passage)
        return PlanMatch(item.id, plan, score, part=part if to_part else None)

    def _score_resemblance(self, to_plan: float, to_part: float, momentum: float) -> float:
        weight = WEIGHT_WITHOUT_MOMENTUM + (1 - WEIGHT_WITHOUT_MOMENTUM) * momentum
        return (to_plan + to_part) / 2 * weight / self._min_resemblance

    def _find_closest_passage(self, terms: Terms, plan: IssueId) -> tuple[float, Span | None]:
        """Return the similarity and the place of the passage of ``plan`` that is closest to ``terms``."""
        passages = (passage for passage in self._read_plan(plan).passages if passage.names_work)
        similarities = ((self._compare(terms, passage.terms), passage.span) for passage in passages)
        similarity, span = max(similarities, key=itemgetter(0), default=(0.0, None))
        return similarity, span if similarity else None

    def _compute_momentum(self, item: ItemSnapshot, plan: IssueId, parts: Iterable[ItemSnapshot]) -> float:
        """Return 1 if the author of ``item`` filed the plan or a part right beside it, and down to 0 otherwise.

        It falls with the time between the two, and with each other issue that the author filed in that time.
        """
        work = (self._items[plan], *parts)
        moments = [item.created_at]
        if item.state is ItemState.MERGED:
            moments.append(self._audience.get_state_change_time(item.id))
        rest = min(abs(moment - piece.created_at) for moment in moments for piece in work)
        of_others = MOMENTUM_OF_OTHERS * exp(-rest / FOLLOW_UP)
        author = item.author.id
        own_times = [piece.created_at for piece in work if piece.author.id == author]
        if not own_times:
            return of_others
        spans = (sorted((moment, own_time)) for moment in moments for own_time in own_times)
        start, end = min(spans, key=lambda span: span[1] - span[0])
        if author not in self._filing_times:
            self._filing_times[author] = self._cache.list_filing_times(author, self._repos)
        filing_times = self._filing_times[author]
        other_issues = max(0, bisect_left(filing_times, end) - bisect_right(filing_times, start))
        nearness = (exp((start - end) / SITTING) + exp((start - end) / FOLLOW_UP)) / 2
        return max(of_others, nearness / (1 + other_issues))

    def _list_linked_items(self, plan: IssueId) -> Sequence[ItemSnapshot]:
        """List the visible items whose links may make them work of ``plan``. That is far quicker than to judge them."""
        links_of = self._audience.state.links_of

        def list_children(item: IssueId) -> list[IssueId]:
            links = links_of.get(item, ())
            children = [link.source for link in links if link.target == item and link.relation in _WORK_RELATIONS]
            if item == plan:
                children += (link.target for link in links)  # Its description may list them.
            return [child for child in children if child.repo in self._repos]

        if plan not in self._linked_items:
            self._linked_items[plan] = [*filter(None, map(self._items.get, find_reachable(plan, list_children)))]
        return self._linked_items[plan]

    def _list_parts(self, plan: IssueId) -> Sequence[ItemSnapshot]:
        """List the work of ``plan`` at any depth. An open plan inside it keeps its own work."""

        def list_children(item: IssueId) -> Iterable[IssueId]:
            return self._work.find_child_work_items(item) if item == plan or item not in self._open_plans else ()

        if plan not in self._parts:
            parts = sorted(part for part in find_reachable(plan, list_children) if part not in self._open_plans)
            self._parts[plan] = [*filter(None, map(self._items.get, parts))]
        return self._parts[plan]

    def _read_item(self, item: ItemSnapshot) -> ItemTerms:
        return self._cache.read_item(item, self._audience.words)

    def _read_plan(self, plan: IssueId) -> PlanTerms:
        return self._cache.read_plan(self._items[plan], self._audience.words)

    def _compare(self, terms: Terms, other_terms: Terms) -> float:
        """Return the cosine of two texts, or 0 if they share too few terms."""
        vector = self._weigh(terms)
        shared = vector.keys() & other_terms
        if len(shared) < MIN_SHARED_TERMS:
            return 0.0
        other_vector = self._weigh(other_terms)
        return fsum(vector[term] * other_vector[term] for term in shared)

    def _weigh(self, terms: Terms) -> _Vector:
        if (vector := self._vectors.get(terms)) is None:
            weights = {term: (1 + log(count)) * self._compute_rarity(term) for term, count in Counter(terms).items()}
            length = hypot(*weights.values())
            vector = self._vectors[terms] = {term: weight / length for term, weight in weights.items()}
        return vector

    def _compute_rarity(self, term: str) -> float:
        if (rarity := self._rarities.get(term)) is None:
            item_count = self._cache.count_items_with_term(term, self._repos)
            rarity = self._rarities[term] = log(self._item_count / max(1, item_count))
        return rarity


def _estimate_similarity(vector: _Vector, terms: Collection[str]) -> float:
    """Return the cosine of ``vector`` and a text all of whose ``terms`` weigh the same."""
    shared = vector.keys() & terms
    return fsum(map(vector.__getitem__, shared)) / sqrt(len(terms)) if shared else 0.0
