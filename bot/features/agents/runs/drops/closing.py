"""Closes a dropped issue as not planned, and then the pull requests that have no other work.

The pull request of a script is also closed if a person gives it up by closing its issue.
"""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, IssueRef, ItemState
from bot.features.agents.runs.drops.given_up import find_given_up_pull, may_close_with_issue
from bot.github.changes import build_pull_call
from bot.github.objects import Pull, parse_shape
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, postpone_or_give_up, send_and_classify
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.single_call import send_prepared_call
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.issue_state import define_state_write
from bot.orchestrator.act.write_kind import WriteKind
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.clients import AgentAttemptEnding
from bot.record.inbound import Inbound
from bot.record.kind import kind
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.drops import DROPS, IssueDrop
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State
from bot.work.endings import is_dropped


@kind("close-dropped")
class CloseDropped(Action):
    """The action that closes ``item``, which is the dropped ``issue`` or a pull request with only its work."""

    item: IssueId
    issue: IssueId
    head: str = ""
    """If nobody dropped ``issue`` by command, the only commit at which the pull request may be closed."""

    @classmethod
    def define_write(cls) -> WriteKind[CloseDropped]:
        return replace(
            define_state_write(
                cls,
                _is_still_due,
                lambda action, log: f"close the dropped {log.format_item(action.item)}",
                _build_close_call,
            ),
            perform=_close_unless_changed,
        )


def close_dropped_items(inbound: Inbound, situation: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield the actions that close what a decision has made due."""
    before = changes.before
    after = changes.after
    for issue in sorted(
        {*changes.faces, *DROPS.find_changed_keys(before, after), *AGENT_RUNS.find_changed_keys(before, after)}
    ):
        if (drop := DROPS.of(after).get(issue)) is None:
            if pull := find_given_up_pull(issue, before, after):
                yield CloseDropped(pull, issue, after.head_commits[pull])
            continue
        earlier = DROPS.of(before).get(issue)
        is_repeated = earlier is not None and earlier.at == drop.at
        handled = _list_items_to_close(issue, before) if is_repeated else ()
        for item in _list_items_to_close(issue, after):
            if item not in handled:
                yield CloseDropped(item, issue)


def _list_items_to_close(issue: IssueId, state: State) -> tuple[IssueId, ...]:
    drop = DROPS.of(state)[issue]
    if drop.plan:
        # An attempt may have opened its pull request just before it was stopped.
        return issue, *sorted({*drop.pulls_to_close, *_list_late_pulls(issue, drop, state)})
    # An open issue whose pull request is closed would go back to an agent.
    if has_state(issue, ItemState.OPEN, state):
        return (issue,)
    return issue, *drop.pulls_to_close


def _list_late_pulls(issue: IssueId, drop: IssueDrop, state: State) -> tuple[IssueId, ...]:
    run = AGENT_RUNS.of(state).get(issue)
    if run is None or run.pull is None or not run.attempts:
        return ()
    last = run.attempts[-1]
    has_opened_it = last.ending is AgentAttemptEnding.PULL_REQUEST and not last.repairs
    return (run.pull,) if has_opened_it and (last.ended or 0) >= drop.at else ()


def _is_still_due(action: CloseDropped, audience: Audience) -> bool:
    state = audience.state
    if action.head:
        return may_close_with_issue(action.item, action.issue, state)
    drop = DROPS.of(state).get(action.issue)
    if drop is None:
        return False
    if action.item not in state.items or has_state(action.item, ItemState.OPEN, state):
        return True
    # Of a plan, what was finished meanwhile stays so.
    return not (drop.plan or is_dropped(action.item, state))


def _build_close_call(task: WriteTask) -> Call:
    action = task.action
    assert isinstance(action, CloseDropped), "no other action is written here"
    body = {"state": "closed"}
    if action.item == action.issue:
        body["state_reason"] = "not_planned"
    return Call(task.installation, "PATCH", build_thread_path(task), body=body)


async def _close_unless_changed(task: WriteTask) -> WriteResult:
    """Send the planned call, unless the pull request got a commit or has ended since ecos read it."""
    action = task.action
    assert isinstance(action, CloseDropped), "no other action is written here"
    if action.head:
        call = build_pull_call(task.installation, IssueRef(task.repo, action.item.number))
        response = await send_and_classify(task, call, lambda body: parse_shape(body, Pull, "a pull request"))
        if not isinstance(response, CallSuccess):
            return postpone_or_give_up(task, response)
        shown: Pull = response.body
        if shown.state != "open" or shown.head is None or shown.head.sha != action.head:
            return WritePerformed(0, as_of=task.as_of, already=True)
    return await send_prepared_call(task)
