"""Finds where agents' work waits for a person, and no other entry of the brief says so."""

from collections import defaultdict
from collections.abc import Collection, Hashable

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.turn import DAILY_LIMITS, Mover, Turn, TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.oversight.awareness.open_work import OpenWork
from bot.state.feature_tables.approvals import needs_approval
from bot.state.feature_tables.run_requests import RUN_REQUESTS, lacks_required_label
from bot.work.endings import is_done
from bot.work.suggestions import list_model_links

_CAUSES_WITH_OWN_ENTRY = frozenset(
    {
        TurnCause.STANDS_BACK,
        TurnCause.QUESTION,
        TurnCause.NO_CHANGE,
        TurnCause.DROP_PROPOSED,
        TurnCause.GIVEN_BACK,
        TurnCause.STOPPED,
        TurnCause.MANUAL_STEP,
        TurnCause.DROPPED,
        TurnCause.REVIEW,
        TurnCause.UNREPAIRED,
        TurnCause.PIN,
        TurnCause.UNTAKEN_JOB,
        TurnCause.NOT_ALLOWED,
        TurnCause.LASTING_FAULT,
        TurnCause.PROPOSAL,
        TurnCause.MERGE_STOPPED,
    }
)
"""The causes that the brief reports at any item, whether or not agents were asked to work on it."""
CAUSES_OF_RUNNERS = frozenset(
    {
        TurnCause.NO_RUNNER,
        TurnCause.NO_SCRIPT,
        TurnCause.DISK,
        TurnCause.PAUSED,
        TurnCause.OPEN_PULL_REQUESTS,
        TurnCause.PASSED_OVER,
        *DAILY_LIMITS,
    }
)
"""The causes whose remedy is the same for all issues that they hold up."""


def group_stalls(
    finder: TurnFinder, work: OpenWork, paused_profiles: Collection[str], within: Collection[IssueId] | None
) -> dict[tuple[Hashable, ...], list[Turn]]:
    """Return the turns of a person that need an entry, grouped by what they have in common.

    ``paused_profiles`` have an entry already. With ``within``, only those items count.
    """
    items = finder.asked_work if within is None else finder.asked_work.intersection(within)
    groups = defaultdict[tuple[Hashable, ...], list[Turn]](list)
    for turn in map(finder.find_turn, sorted(items)):
        if turn.mover is not Mover.PERSON or _is_kept_from_agents(turn, work):
            continue
        if not _has_other_entry(turn, work, paused_profiles):
            groups[turn.cause, _find_common_subject(turn, work)].append(turn)
    return groups


def _is_kept_from_agents(turn: Turn, work: OpenWork) -> bool:
    """Return whether a person works on an issue that was never meant for agents, and that blocks nothing."""
    return (
        turn.cause is TurnCause.ASSIGNED
        and lacks_required_label(turn.item, work.state)
        and turn.item not in RUN_REQUESTS.of(work.state)
        and not any(map(work.model.list_items_blocked_by, (turn.item, *work.model.find_ancestors(turn.item))))
    )


def _has_other_entry(turn: Turn, work: OpenWork, paused_profiles: Collection[str]) -> bool:
    item = turn.item
    if turn.cause in (TurnCause.PAUSED, *DAILY_LIMITS):
        return turn.profile in paused_profiles
    if turn.cause is TurnCause.UNAPPROVED:
        return needs_approval(item, work.state)
    if turn.cause is TurnCause.BASE:
        return any(reported.repo == item.repo for reported in work.runner_faults)
    if turn.cause is TurnCause.NOT_CLOSED and work.get_plan_items(item):
        # A finished plan that holds up nothing is only a reminder, as `closable`.
        model = work.model
        if not any(is_done(part, work.state) for part in work.get_plan_items(item)):
            return False  # One whose work is all dropped gets no such reminder.
        if list_model_links(item, model):
            return False  # Nor does one that cannot be closed before a person has checked a model's links.
        return not (model.list_items_blocked_by(item) or model.list_open_containing_items(item))
    return turn.cause in _CAUSES_WITH_OWN_ENTRY


def _find_common_subject(turn: Turn, work: OpenWork) -> Hashable:
    """Return what the turns with this cause must share to have one entry: a pull request, profile, plan or item."""
    if turn.cause is TurnCause.NO_RUNNER:
        return turn.pull or ""
    if turn.cause in CAUSES_OF_RUNNERS:
        return turn.profile
    if turn.cause is TurnCause.HELD:
        plan_hold = work.model.find_plan_hold(turn.item)
        return plan_hold.items[0] if plan_hold else turn.item
    return turn.pull or min(work.model.find_containing_items(turn.item), default=turn.item)
