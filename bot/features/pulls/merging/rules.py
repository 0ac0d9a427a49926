"""Decides the merge calls from the terminal and the dashboard, and the steps of a request to merge. Pure."""

from collections.abc import Collection, Iterator

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.replies import MergeFinished
from bot.features.pulls.merging.request.facts import (
    MergeCalled,
    MergeCleared,
    MergeEnded,
    MergeHeadMoved,
    MergeReportDue,
    MergeReported,
    MergeRequested,
    MergeStepDue,
    MergeWaitChanged,
    MergeWaitNoted,
    find_requested_pull,
)
from bot.features.pulls.merging.workers.write import MergePull
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeStage
from bot.state.keys import make_item_key
from bot.state.model import State


def list_cancellations(item: IssueId, pulls: Collection[IssueId], state: State) -> tuple[MergeEnded, ...]:
    """List the facts that cancel the request for ``item``, and take ``item`` and its ``pulls`` out of all others."""
    return tuple(
        MergeEnded(requested_item, requested.pull, MergeStage.CANCELLED)
        for requested_item, request in sorted(MERGE_REQUESTS.of(state).items())
        for requested in request.waiting_pulls
        if item in (requested_item, requested.pull) or requested.pull in pulls
    )


def decide_merging(inbound: Inbound, situation: Situation) -> Decision:
    match inbound:
        case MergeCalled(item, request) if request is not None:
            return Decision((MergeRequested(item, request), TerminalCommandAnswered(())))
        case MergeCalled(item, _, pulls):
            return Decision((*list_cancellations(item, pulls, situation.known), TerminalCommandAnswered(())))
        case MergeStepDue():
            return _decide_step(inbound, situation.known)
        case MergeWaitChanged(item, at, pull, note, recheck):
            is_current = find_requested_pull(item, at, pull, situation.known) is not None
            return Decision((MergeWaitNoted(item, pull, note, recheck),) if is_current else ())
        case MergeReportDue(item):
            return _decide_report(item, situation)
        case _:
            return EMPTY_DECISION


def _decide_step(due: MergeStepDue, state: State) -> Decision:
    """Merge a waiting pull request, mark it as ready or take its new head, or else record how it ended."""
    requested = find_requested_pull(due.item, due.at, due.pull, state)
    if requested is None or requested.stage is not MergeStage.WAITING or due.old_head:
        return EMPTY_DECISION
    if due.new_head:
        return Decision((MergeHeadMoved(due.item, due.pull, due.new_head, due.merges_base),))
    if due.stage is MergeStage.WAITING:
        is_new_base = due.base_commit not in ("", requested.judged_base)
        cleared = (MergeCleared(due.item, due.pull, due.base_commit),) if is_new_base else ()
        return Decision(
            cleared, (MergePull(due.pull, due.item, due.at, due.is_draft, due.judged_at, is_behind=due.is_behind),)
        )
    return Decision((MergeEnded(due.item, due.pull, due.stage, due.note, due.merge_commit),))


def _decide_report(item: IssueId, situation: Situation) -> Decision:
    """Post the final report of the request for ``item``, once none of its pull requests waits."""
    request = MERGE_REQUESTS.of(situation.known).get(item)
    if request is None or request.waiting_pulls or request.is_reported:
        return EMPTY_DECISION
    reported = Decision((MergeReported(item),))
    if item not in situation.known.items:
        return reported
    return reported + decide_reply(item, MergeFinished(item, request.pulls), situation)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, MergeReportDue):
        yield make_item_key(inbound.item)


NEEDS = DecisionNeeds(_list_read_keys)
