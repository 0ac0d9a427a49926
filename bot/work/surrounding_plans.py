"""Finds the plans whose text and comments the agent of an issue gets."""

from itertools import islice

from bot.basics.vocabulary import IssueId
from bot.work.graph import find_reachable
from bot.work.status import WorkModel

MAX_PLANS = 3
MAX_ANCESTORS = 1_000


def list_surrounding_items(item: IssueId, work: WorkModel) -> list[IssueId]:
    """List the parents of ``item``, then the plans that contain it or wait for it, and then all others that do."""
    reachable = find_reachable(
        item, lambda ancestor: (*work.list_open_containing_items(ancestor), *work.list_items_blocked_by(ancestor))
    )
    ancestors = [*islice(reachable, MAX_ANCESTORS)]
    plans = filter(work.masters.__contains__, ancestors)
    return [*dict.fromkeys((*sorted(work.find_parents(item)), *plans, *ancestors))]


def list_nearest_plans(item: IssueId, work: WorkModel) -> list[IssueId]:
    parents = work.find_parents(item)
    return [plan for plan in list_surrounding_items(item, work) if plan in parents or plan in work.masters][:MAX_PLANS]
