"""Closes an issue as completed once a person has confirmed that it needs no change.

Its question stays open until the issue is closed, so no agent starts meanwhile, and a refused write hides nothing.
"""

from dataclasses import replace

from bot.github.writes.single_call import (
    build_close_issue_call,
    resend_planned_call,
    send_planned_call,
    skip_if_no_call_planned,
)
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import (
    LateWriteHarm,
    WriteKind,
    WritePriority,
    make_item_target,
)
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.kind import kind
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.vocabulary import IssueId, TextId


@kind("close-unchanged")
class CloseUnchanged(Action):
    """The action that closes ``item``, since a person agrees with ``question`` that it needs no change."""

    item: IssueId
    question: TextId


def _attach_close_call(task: WriteTask, action: CloseUnchanged, audience: Audience) -> WriteTask:
    """Return ``task`` with the call that closes the issue, unless somebody has answered or closed it since."""
    question = find_unconfirmed_no_change(action.item, audience.state)
    if question is None or question.text != action.question:
        return task
    return replace(task, plan=build_close_issue_call(task))


WRITE_KIND = WriteKind(
    action=CloseUnchanged,
    target=make_item_target("state"),
    urgency=WritePriority.GATE,
    late_duplicate=LateWriteHarm.NONE,
    perform=send_planned_call,
    settle=resend_planned_call,
    describe=lambda action, log: f"close {log.format_item(action.item)}, which needs no change",
    worded=_attach_close_call,
    idle=lambda task, _: skip_if_no_call_planned(task),
)
