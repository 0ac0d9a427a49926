"""Finds the pull requests that wait for a person's review."""

from collections.abc import Iterable

from bot.features.awareness.open_work import OpenWork
from bot.orchestrator.say.plan_order import compute_merge_order
from bot.state.feature_tables.merges import find_merge_request
from bot.state.feature_tables.repairs import (
    is_agent_pull,
    is_repair_given_up,
    list_open_repair_requests,
    list_repair_causes,
)
from bot.state.feature_tables.runs import Blame, blame_failure, list_failed_head_runs
from bot.state.model import State
from bot.vocabulary import IssueId
from bot.work.reasons import Status

ORDERED = 50
"""So many are put in merge order, which is slow. The others follow by rank."""


def find_reviews(items: Iterable[IssueId], work: OpenWork) -> list[IssueId]:
    """Find the pull requests among ``items`` that are to be reviewed, in merge order.

    Where that leaves a choice: those of agents, those for a plan, people's, the newest.
    """
    state = work.state
    pulls = {item for item in items if _awaits_review(item, work)}
    if len(pulls) < 2:
        return [*pulls]
    planned = work.under(filter(work.audience.is_open, work.masters))

    def rank(pull: IssueId) -> tuple[object, ...]:
        known = state.items[pull]
        closes = work.model.get_neighbours(pull).closes
        unplanned = planned.isdisjoint((pull, *closes))
        return not is_agent_pull(pull, state), unplanned, known.author.bot, -known.created_at, pull

    ranked = sorted(pulls, key=rank)
    order = compute_merge_order(ranked[:ORDERED], work.audience, rank)
    ordered = [step.item for step in (*order.free, *order.stopped) if step.item in pulls]
    return [*dict.fromkeys(ordered + ranked)]


def _awaits_review(pull: IssueId, work: OpenWork) -> bool:
    """Tell whether it is a reviewer's turn. Agents hand in their work as drafts.

    Whoever asked for a merge is to see what has become of it.
    """
    state = work.state
    known = state.items.get(pull)
    if known is None or not known.is_open_pull or pull.repo not in work.watched:
        return False
    if find_merge_request(pull, state):
        return True
    if is_agent_pull(pull, state):
        if (
            list_repair_causes(pull, state)
            or is_repair_given_up(pull, state)
            or _waits_for_ci(pull, state)
        ):
            return False
    elif known.draft and not known.author.bot:
        return False
    sent_back = any(request.reviewer for request in list_open_repair_requests(pull, state))
    return not sent_back and work.model.get_status(pull) is not Status.ON_HOLD


def _waits_for_ci(pull: IssueId, state: State) -> bool:
    """Tell whether a check did not start, or failed because of the base. The cause has a line of its own."""
    blames = {blame_failure(run) for run in list_failed_head_runs(pull, state)}
    return bool(blames - {Blame.WORK, Blame.DEPENDENCY_UNMERGED})
