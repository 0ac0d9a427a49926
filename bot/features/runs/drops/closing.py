"""Closes a dropped issue as not planned, and then the pull requests that have no other work."""

from collections.abc import Iterator
from dataclasses import replace

from bot.github.port import Call
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.single_call import send_planned_call, skip_if_no_call_planned
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import (
    LateWriteHarm,
    WriteKind,
    WritePriority,
    make_item_target,
)
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.joint_runs import has_state
from bot.state.model import State
from bot.vocabulary import IssueId, ItemState
from bot.work.endings import is_dropped


@kind("close-dropped")
class CloseDropped(Action):
    """The action that closes ``item``, which is the dropped ``issue`` or a pull request with only its work."""

    item: IssueId
    issue: IssueId


def close_dropped_items(
    inbound: Inbound, situation: Situation, changes: DecisionChanges
) -> Iterator[Action]:
    """Yield the actions that close what a decision has made due."""
    before = changes.before
    after = changes.after
    for issue in sorted({*changes.faces, *DROPS.find_changed_keys(before, after)}):
        if (drop := DROPS.of(after).get(issue)) is None:
            continue
        earlier = DROPS.of(before).get(issue)
        is_repeated = earlier is not None and earlier.at == drop.at
        handled = _list_items_to_close(issue, before) if is_repeated else ()
        for item in _list_items_to_close(issue, after):
            if item not in handled:
                yield CloseDropped(item, issue)


def _list_items_to_close(issue: IssueId, state: State) -> tuple[IssueId, ...]:
    # An open issue whose pull request is closed would go back to an agent.
    if has_state(issue, ItemState.OPEN, state):
        return (issue,)
    return issue, *DROPS.of(state)[issue].pulls_to_close


def _attach_close_call(task: WriteTask, action: CloseDropped, audience: Audience) -> WriteTask:
    """Return ``task`` with the call that closes the item, unless it is dropped, or the issue was reopened."""
    state = audience.state
    if action.issue not in DROPS.of(state) or is_dropped(action.item, state):
        return task
    body = {"state": "closed"}
    if action.item == action.issue:
        body["state_reason"] = "not_planned"
    return replace(task, plan=Call(task.installation, "PATCH", build_thread_path(task), body=body))


WRITE_KIND = WriteKind(
    action=CloseDropped,
    target=make_item_target("state"),
    urgency=WritePriority.GATE,
    late_duplicate=LateWriteHarm.NONE,
    perform=send_planned_call,
    describe=lambda action, log: f"close the dropped {log.format_item(action.item)}",
    worded=_attach_close_call,
    idle=lambda task, _: skip_if_no_call_planned(task),
)
