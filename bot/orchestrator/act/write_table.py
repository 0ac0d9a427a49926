"""Registers a ``WriteKind`` for each kind of write that the core makes on GitHub. Features add their own.

A test fails if a class of action or an aspect has none.
"""

from copy import replace
from typing import Any

from bot.basics.registry import Registry, cache_until_registries_change
from bot.github.writes.clean_up import clean_up_transferred_issue, settle_clean_up
from bot.github.writes.reaction import add_reaction, remove_reaction
from bot.github.writes.reply import post_reply, settle_reply, withdraw_reply
from bot.github.writes.restoration import restore_overwritten_edit, settle_restoration
from bot.github.writes.task import WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs import correction, edit_conflict, reply_limit
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import TEXTS
from bot.record.action import (
    Action,
    ActionKind,
    CleanUpAfterTransfer,
    React,
    Reply,
    Restore,
    Unreact,
    WithdrawOwnComment,
    get_action_kind,
)
from bot.record.comment import describe_comment
from bot.record.kind import ALL_KINDS, CLASS_BY_KIND
from bot.record.log_text import LogFormatter
from bot.state.maintained_aspects import find_maintained_comment


def render_restore_task(task: WriteTask, action: Restore, audience: Audience) -> WriteTask:
    """Return ``task`` with the edit to restore, and with the notice that edits crossed.

    The notice is left out in a muted thread, and once a doubt about the edit is settled.
    """
    omits_notice = audience.get_mute_end(action.item) is not None
    omits_notice |= action.doubted and not edit_conflict.is_latest_human_text(action, audience.state)
    # An edit that a newer one has superseded may replace only itself, so the thread gets the notice instead.
    replaced_text = action.text if edit_conflict.is_superseded(action, audience.state) else action.over
    return replace(
        task,
        text=None if omits_notice else str(TEXTS[audience.language].edits_crossed()),
        restored="" if action.text is None else audience.words(action.text),
        over="" if replaced_text is None else audience.words(replaced_text),
    )


def _get_restore_target(action: Restore) -> str:
    """Return the target of a ``Restore``. A doubted one waits long and leaves the body alone, so it gets its
    own target.
    """
    return make_item_target("doubt" if action.doubted else "body")(action)


def _describe_reaction(action: React | Unreact, log: LogFormatter) -> str:
    item = log.format_item(action.item)
    location = f"{describe_comment(action.comment)} of {item}" if action.comment else item
    verb = "react with" if isinstance(action, React) else "take back the reaction"
    return f"{verb} {action.reaction.value} to {location}"


def _describe_withdrawal(action: WithdrawOwnComment, log: LogFormatter) -> str:
    item = log.format_item(action.item)
    if action.until is not None:
        return f"delete the replies that came with {item}, which may name something hidden"
    return f"delete our comment {action.comment} of {item}, which does not apply any more"


WRITE_KINDS = Registry[WriteKind[Any]](
    WriteKind(
        action=Reply,
        target=make_item_target("replies"),
        priority=WritePriority.ANSWER,
        late_write_harm=LateWriteHarm.TWIN,
        perform=post_reply,
        settle=settle_reply,
        describe=lambda action, log: f"reply in {log.format_item(action.item)}",
        render=lambda task, action, audience: replace(task, text=replies.render_reply(action.messages, audience)),
        render_preview=lambda action, audience: replies.render_reply(action.messages, audience),
        earliest_time=lambda action, context: reply_limit.compute_earliest_reply_time(
            action, context.state, context.now
        ),
        skip_if_unneeded=correction.skip_obsolete_reply,
    ),
    WriteKind(
        action=React,
        target=make_item_target("reactions"),
        priority=WritePriority.MARK,
        late_write_harm=LateWriteHarm.NONE,
        perform=add_reaction,
        describe=_describe_reaction,
    ),
    WriteKind(
        action=Unreact,
        target=make_item_target("reactions"),
        priority=WritePriority.MARK,
        late_write_harm=LateWriteHarm.NONE,
        perform=remove_reaction,
        describe=_describe_reaction,
    ),
    WriteKind(
        action=WithdrawOwnComment,
        target=make_item_target("withdrawals"),
        priority=WritePriority.ONCE,
        late_write_harm=LateWriteHarm.NONE,
        perform=withdraw_reply,
        describe=_describe_withdrawal,
    ),
    WriteKind(
        action=CleanUpAfterTransfer,
        target=make_item_target("links"),  # the old roll-up is deleted before a new one is written
        priority=WritePriority.ONCE,
        late_write_harm=LateWriteHarm.NONE,
        perform=clean_up_transferred_issue,
        settle=settle_clean_up,
        describe=lambda action, log: (
            f"delete what we had written in {log.format_item(action.item)} before it was moved there"
        ),
        render=lambda task, action, audience: replace(
            task, comment=find_maintained_comment(action.item, audience.state)
        ),
    ),
    WriteKind(
        action=Restore,
        target=_get_restore_target,
        priority=WritePriority.ONCE,
        late_write_harm=LateWriteHarm.TWIN,
        perform=restore_overwritten_edit,
        settle=settle_restoration,
        describe=lambda action, log: (
            f"put back what a person wrote in the body of {log.format_item(action.item)} while we did"
        ),
        render=render_restore_task,
    ),
)


def list_write_kinds() -> list[WriteKind[Any]]:
    """Return the rows of ``WRITE_KINDS``, and then what the classes of actions define themselves."""
    record_types = (CLASS_BY_KIND[kind] for kind in sorted(ALL_KINDS.rows))
    defined = (record_type.define_write() for record_type in record_types if hasattr(record_type, "define_write"))
    return [*WRITE_KINDS.rows, *defined]


@cache_until_registries_change
def index_write_kinds() -> dict[ActionKind, WriteKind[Any]]:
    """Return all write kinds, keyed by the class and the aspect of their action."""
    return {(write_kind.action, write_kind.aspect): write_kind for write_kind in list_write_kinds()}


def get_write_kind(action: Action) -> WriteKind[Any]:
    """Return the ``WriteKind`` that says how ``action`` is performed."""
    return index_write_kinds()[get_action_kind(action)]
