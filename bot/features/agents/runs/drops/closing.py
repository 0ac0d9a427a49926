"""Closes a dropped issue as not planned, and then the pull requests that have no other work."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId, ItemState
from bot.github.port import Call
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.issue_state import define_state_write
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.joint_runs import has_state
from bot.state.model import State
from bot.work.endings import is_dropped


@kind("close-dropped")
class CloseDropped(Action):
    """The action that closes ``item``, which is the dropped ``issue`` or a pull request with only its work."""

    item: IssueId
    issue: IssueId


def close_dropped_items(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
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


def _is_still_due(action: CloseDropped, audience: Audience) -> bool:
    return action.issue in DROPS.of(audience.state) and not is_dropped(action.item, audience.state)


def _build_close_call(task: WriteTask) -> Call:
    action = task.action
    assert isinstance(action, CloseDropped), "no other action is written here"
    body = {"state": "closed"}
    if action.item == action.issue:
        body["state_reason"] = "not_planned"
    return Call(task.installation, "PATCH", build_thread_path(task), body=body)


WRITE_KIND = define_state_write(
    CloseDropped,
    _is_still_due,
    lambda action, log: f"close the dropped {log.format_item(action.item)}",
    _build_close_call,
)
