"""Defines the write that closes or reopens an issue, which several features' actions share."""

from collections.abc import Callable
from copy import replace

from bot.github.port import Call
from bot.github.writes.single_call import (
    build_close_issue_call,
    resend_prepared_call,
    send_prepared_call,
    skip_if_no_call,
)
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.log_text import LogFormatter


def define_state_write[ActionType: Action](
    action_type: type[ActionType],
    is_due: Callable[[ActionType, Audience], bool],
    describe: Callable[[ActionType, LogFormatter], str],
    build_call: Callable[[WriteTask], Call] = build_close_issue_call,
) -> WriteKind[ActionType]:
    """Return the kind of write that sets an issue's state, by default to completed, if that ``is_due`` still."""

    def attach_call(task: WriteTask, action: ActionType, audience: Audience) -> WriteTask:
        return replace(task, write_input=build_call(task)) if is_due(action, audience) else task

    return WriteKind(
        action=action_type,
        target=make_item_target("state"),
        priority=WritePriority.GATE,
        late_write_harm=LateWriteHarm.NONE,
        perform=send_prepared_call,
        settle=resend_prepared_call,
        describe=describe,
        render=attach_call,
        skip_if_unneeded=lambda task, _: skip_if_no_call(task),
    )
