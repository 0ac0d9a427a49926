"""Finds the plans whose text and comments the agent of an issue gets, and the links that lead to them."""

from itertools import islice, pairwise, permutations

from bot.basics.vocabulary import IssueId, Relation
from bot.record.link import Link
from bot.state.model import LinkRecord
from bot.work.graph import find_reachable
from bot.work.status import WorkModel

MAX_PLANS = 3
MAX_ANCESTORS = 1_000


def list_surrounding_items(item: IssueId, work: WorkModel) -> list[IssueId]:
    """List the parents of ``item``, then the plans that contain it or wait for it, and then all others that do."""
    reachable = find_reachable(item, lambda ancestor: _list_items_above(ancestor, work))
    ancestors = [*islice(reachable, MAX_ANCESTORS)]
    plans = filter(work.masters.__contains__, ancestors)
    return [*dict.fromkeys((*sorted(work.find_parents(item)), *plans, *ancestors))]


def list_nearest_plans(item: IssueId, work: WorkModel) -> list[IssueId]:
    parents = work.find_parents(item)
    return [plan for plan in list_surrounding_items(item, work) if plan in parents or plan in work.masters][:MAX_PLANS]


def list_links_to_plan(item: IssueId, plan: IssueId, work: WorkModel) -> list[LinkRecord]:
    """List the confirmed links along one shortest path from ``item`` to ``plan``."""
    state = work.state
    links: list[Link] = []
    for lower, upper in pairwise(_find_path(item, plan, work)):
        candidates = (
            Link(one, relation, other) for one, other in permutations((lower, upper)) for relation in Relation
        )
        direct = [link for link in candidates if link in state.links and state.links[link].is_confirmed]
        # A duplicate or an inherited blocker leads there without a link between the two.
        links += direct or (*state.list_links_in_effect(lower), *state.list_links_in_effect(upper))
    return [state.links[link] for link in links if state.links[link].is_confirmed]


def _find_path(item: IssueId, plan: IssueId, work: WorkModel) -> tuple[IssueId, ...]:
    """Return the items from ``item`` to ``plan``, or nothing if it is no longer a plan of ``item``."""
    if plan in work.find_parents(item):
        return item, plan
    paths: dict[IssueId, tuple[IssueId, ...]] = {item: (item,)}
    queue = [item]
    for lower in queue:
        for upper in _list_items_above(lower, work):
            if upper == plan:
                return *paths[lower], plan
            if upper not in paths:
                paths[upper] = (*paths[lower], upper)
                queue.append(upper)
    return ()


def _list_items_above(item: IssueId, work: WorkModel) -> tuple[IssueId, ...]:
    return *work.list_open_containing_items(item), *work.list_items_blocked_by(item)
