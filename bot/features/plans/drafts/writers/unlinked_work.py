"""Finds the items that may be a plan's work although nobody has linked them to it. Pure.

It uses only what the plan's readers may see (P6).
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from bot.basics.vocabulary import IssueId, Relation
from bot.features.plans.suggestions.answers import RefusedPairs
from bot.features.plans.suggestions.plan_search import rank_items_for_plan
from bot.features.plans.suggestions.ranking import PlanRanking, TermCache
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.work.endings import is_dropped
from bot.work.graph import find_reachable
from bot.work.reverts import is_revert
from bot.work.suggestions import find_wholes

MAX_CANDIDATES = 200
"""The most unlinked items that a search gives to a crew."""
MAX_MENTIONED_BY_WORK = 40
"""The most items that are candidates only because the plan's work mentions them."""


@dataclass(frozen=True, slots=True)
class UnlinkedWork:
    """The result of a search for the work of a plan."""

    candidates: tuple[IssueId, ...]
    """The items that a draft may propose to link, the likeliest first."""
    item_count: int
    """The number of items that were searched."""
    repository_count: int
    refused_count: int
    """The number of items that a person has unlinked from the plan, or rejected for it."""
    lacks_search_words: bool = False
    """Whether most items are in another language than the plan, and no model has written search words in theirs."""
    suggested: frozenset[IssueId] = frozenset()
    """The items that match the plan by the ranking of suggestions."""
    mentioned: frozenset[IssueId] = frozenset()
    """The items that the plan or its work mentions, or that mention the plan, as far as that hints at work."""
    other_work: frozenset[IssueId] = frozenset()
    """The items that the plan lists under a heading such as "Related"."""
    outsiders: tuple[IssueId, ...] = ()
    """The ``suggested`` items that are no candidates, since outsiders wrote them."""


def search_unlinked_work(plan: IssueId, passages: Iterable[str], audience: Audience) -> UnlinkedWork:
    """Rank the items that are not tied to ``plan``: its matches, what it and its work mention, then all others.

    Dropped items and reverts are left out, and so are those that a person has unlinked from the plan, or rejected
    for it. This is slow, and it does not check who wrote an item.
    """
    state = audience.state
    cache = TermCache()
    searched = rank_items_for_plan(plan, passages, audience, cache)
    ranking = PlanRanking(audience, cache, extra_plan=plan)
    matches = [match.item for match in ranking.find_existing_work(plan)]
    is_open_master = plan in audience.work.masters and audience.work.is_open(plan)
    tied_items = find_tied_items(plan, audience)
    refused_pairs = RefusedPairs(state)
    untied = [
        item for item in searched if item not in tied_items and not (is_dropped(item, state) or is_revert(item, state))
    ]
    allowed = [item for item in untied if not refused_pairs.has_pair(item, plan)]
    mentioned_by_plan = set(_list_neighbours((plan,), audience))
    own_work = _find_own_work(plan, audience)
    mentioned_by_work = set(_list_neighbours(own_work, audience)) - mentioned_by_plan
    mentioned = mentioned_by_plan.union(_list_items_named_by(own_work, audience)).intersection(allowed)
    ranked = (
        *(item for item in matches if is_open_master and item in allowed),
        *(item for item in allowed if item in mentioned_by_plan),
        *[item for item in allowed if item in mentioned_by_work][:MAX_MENTIONED_BY_WORK],
        *allowed,
    )
    return UnlinkedWork(
        candidates=tuple(dict.fromkeys(ranked)),
        item_count=len(searched),
        repository_count=len({plan.repo, *(item.repo for item in searched)}),
        refused_count=len(untied) - len(allowed),
        suggested=frozenset(matches),
        mentioned=frozenset(item for item in mentioned if not _is_work_of_another_time_or_plan(item, plan, audience)),
        other_work=ranking.find_other_work(plan),
    )


def _is_work_of_another_time_or_plan(item: IssueId, plan: IssueId, audience: Audience) -> bool:
    """Return whether ``item`` had ended before ``plan`` was opened, or is another plan or the work of one."""
    work = audience.work
    if not work.is_open(item) and audience.get_state_change_time(item) < audience.state.items[plan].created_at:
        return True
    plans_above = set(find_reachable(plan, work.find_containing_items))
    other_wholes = {item, *find_wholes(item, work)} - {plan, *plans_above}
    # Without a bot, no other issue is tracked as a master issue.
    return any(whole in work.masters or work.find_parts(whole) for whole in other_wholes)


def find_tied_items(plan: IssueId, audience: Audience) -> set[IssueId]:
    """Return the items whose place beside ``plan`` somebody has stated, so that a draft proposes no link for them.

    These are its work, the plans above it, and all that has another relation with it, with their parts. A mere
    mention ties nothing, and neither does a pull request's title.
    """
    work = audience.work
    state = audience.state
    related = {
        get_other_end(link, plan)
        for link in audience.list_visible_links(plan)
        if link.relation is not Relation.RELATES and not state.links[link].is_inferred
    }
    plans_above = set(find_reachable(plan, work.find_containing_items))
    # The other parts of a plan above this one may still do what this one asks for.
    parts_of_related = (part for item in related - plans_above for part in work.find_parts(item))
    return {plan, *_find_own_work(plan, audience), *plans_above, *related, *parts_of_related}


def _find_own_work(plan: IssueId, audience: Audience) -> list[IssueId]:
    """List the work of ``plan`` at any depth, with the pull requests that close or implement a piece of it."""
    work = audience.work

    def list_work_of(item: IssueId) -> Sequence[IssueId]:
        pulls = () if item == plan else work.get_neighbours(item).closing_or_implementing_items
        return [*work.find_child_work_items(item), *pulls]

    return list(find_reachable(plan, list_work_of))


def _list_neighbours(items: Iterable[IssueId], audience: Audience) -> Iterator[IssueId]:
    """Yield the items that have a confirmed link of any kind with one of ``items``."""
    for item in items:
        yield from (get_other_end(link, item) for link in audience.list_visible_links(item))


def _list_items_named_by(work: Iterable[IssueId], audience: Audience) -> Iterator[IssueId]:
    """Yield the items that a piece of ``work`` mentions, or that have a stated relation with one."""
    for piece in work:
        for link in audience.list_visible_links(piece):
            # Later bugs and features cite a plan's work as their background, as in "broken since #12".
            if link.source == piece or link.relation is not Relation.RELATES:
                yield get_other_end(link, piece)
