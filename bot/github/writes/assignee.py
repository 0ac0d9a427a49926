"""Adds and removes an assignee. An assignment that somebody else made is left alone.

https://docs.github.com/rest/issues/assignees
"""

from typing import Any

from bot.basics.vocabulary import IssueRef, UserId
from bot.github.changes import build_issue_events_call
from bot.github.objects import GitHubAccount, GitHubShape, parse_shape
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, RetryLater, fetch_pages_and_classify, postpone_or_give_up
from bot.github.writes.single_call import send_prepared_call
from bot.github.writes.task import FinalCheckResult, SettleResult, WritePerformed, WriteResult, WriteTask


class _AssignmentEvent(GitHubShape):
    """What an issue event says about an assignment. Its other fields are not read, so they may have any shape."""

    event: str
    actor: GitHubAccount | None = None
    assignee: GitHubAccount | None = None
    assigner: GitHubAccount | None = None
    """Who made or removed the assignment. For these events, GitHub may name the assignee as the ``actor``."""


async def write_assignee(task: WriteTask) -> WriteResult:
    """Send the call in ``task.write_input``, which adds or removes one assignee.

    Before a removal, GitHub is asked who made the assignment, since its webhook may not have arrived yet. If
    GitHub refuses to say, the assignment counts as ecos's own, as the state has it. GitHub has no conditional
    removal, so a person's assignment that is too new for both the events and a webhook can still be removed.
    """
    call = task.write_input
    assert isinstance(call, Call)
    if call.method == "DELETE" and call.body:
        issue = IssueRef(task.repo, task.action.item.number)
        events_call = build_issue_events_call(task.installation, issue)
        events = await fetch_pages_and_classify(task, events_call, _parse_events)
        if isinstance(events, RetryLater):
            return postpone_or_give_up(task, events)
        (login,) = call.body["assignees"]
        if isinstance(events, CallSuccess) and _is_assigned_by_other(login, events.body, task.me):
            return WritePerformed(events.status, as_of=task.as_of, already=True)
    return await send_prepared_call(task, needs_recheck=True)


async def settle_assignee(task: WriteTask) -> SettleResult:
    """Write the assignee once more, in case a late write has undone the change."""
    result = await write_assignee(task) if task.write_input else None
    return FinalCheckResult() if result is None or isinstance(result, WritePerformed) else result


def _parse_events(body: Any) -> list[_AssignmentEvent]:
    return parse_shape(body, list[_AssignmentEvent], "issue events")


def _is_assigned_by_other(login: str, events: tuple[_AssignmentEvent, ...], own_user: UserId) -> bool:
    """Return whether the last of ``events`` about ``login`` is an assignment that ecos did not make."""
    for event in reversed(events):
        assignee = event.assignee.login if event.assignee else None
        if assignee and assignee.casefold() == login.casefold():
            assigner = event.assigner or event.actor
            return event.event == "assigned" and (assigner is None or assigner.id != own_user)
    return False
