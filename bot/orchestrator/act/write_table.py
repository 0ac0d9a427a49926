"""The table of writes: one row for each kind of write that ecos makes on GitHub. Features add their own.

A test fails for a class of action or an aspect without a row.
"""

from dataclasses import replace
from typing import Any

from bot.github.writes.clean_up import clean_up, settle_clean_up
from bot.github.writes.reaction import reaction, unreaction
from bot.github.writes.reply import reply, settle_reply, withdrawal
from bot.github.writes.restoration import restoration, settle_restoration
from bot.github.writes.task import Task
from bot.orchestrator.act.write_kind import Harm, Urgency, WriteKind, place
from bot.orchestrator.inputs import correction, edit_conflict, reply_limit
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import LogText
from bot.orchestrator.say.wording import TEXTS
from bot.record.action import (
    Action,
    ActionKind,
    CleanUp,
    React,
    Reply,
    Restore,
    Unreact,
    Withdraw,
    get_action_kind,
)
from bot.record.comment import describe_comment
from bot.registry import Registry, derived
from bot.state.kept import find_maintained_comment


def restored(task: Task, action: Restore, audience: Audience) -> Task:
    """``task`` with the edit to restore and the notice. No notice in a muted thread, or once a doubt is settled."""
    silent = audience.silent_until(action.item) is not None
    silent |= action.doubted and not edit_conflict.stands(action, audience.state)
    # An edit that a newer one has superseded may replace only itself, so the thread gets the notice instead.
    over = action.text if edit_conflict.is_superseded(action, audience.state) else action.over
    return replace(
        task,
        text=None if silent else str(TEXTS[audience.language].edits_crossed()),
        restored="" if action.text is None else audience.words(action.text),
        over="" if over is None else audience.words(over),
    )


def _restored(action: Restore) -> str:
    """The target of a restore. A doubted one waits long and leaves the body alone, so it gets its own target."""
    return place("doubt" if action.doubted else "body")(action)


def _reacted(action: React | Unreact, log: LogText) -> str:
    item = log.item(action.item)
    where = f"{describe_comment(action.comment)} of {item}" if action.comment else item
    given = "react with" if isinstance(action, React) else "take back the reaction"
    return f"{given} {action.reaction.value} to {where}"


def _withdrawn(action: Withdraw, log: LogText) -> str:
    item = log.item(action.item)
    if action.until is not None:
        return f"delete the replies that came with {item}, which may name something hidden"
    return f"delete our comment {action.comment} of {item}, which does not apply any more"


WRITES = Registry[WriteKind[Any]](
    WriteKind(
        action=Reply,
        target=place("replies"),
        urgency=Urgency.ANSWER,
        late_duplicate=Harm.TWIN,
        perform=reply,
        settle=settle_reply,
        describe=lambda action, log: f"reply in {log.item(action.item)}",
        worded=lambda task, action, audience: replace(
            task, text=replies.reply(action.messages, audience)
        ),
        shown=lambda action, audience: replies.reply(action.messages, audience),
        rested=lambda action, context: reply_limit.room_at(action, context.state, context.now),
        idle=correction.needless,
    ),
    WriteKind(
        action=React,
        target=place("reactions"),
        urgency=Urgency.MARK,
        late_duplicate=Harm.NONE,
        perform=reaction,
        describe=_reacted,
    ),
    WriteKind(
        action=Unreact,
        target=place("reactions"),
        urgency=Urgency.MARK,
        late_duplicate=Harm.NONE,
        perform=unreaction,
        describe=_reacted,
    ),
    WriteKind(
        action=Withdraw,
        target=place("withdrawals"),
        urgency=Urgency.ONCE,
        late_duplicate=Harm.NONE,
        perform=withdrawal,
        describe=_withdrawn,
    ),
    WriteKind(
        action=CleanUp,
        target=place("links"),  # the old roll-up is deleted before a new one is written
        urgency=Urgency.ONCE,
        late_duplicate=Harm.NONE,
        perform=clean_up,
        settle=settle_clean_up,
        describe=lambda action, log: (
            f"delete what we had written in {log.item(action.item)} before it was moved there"
        ),
        worded=lambda task, action, audience: replace(
            task, comment=find_maintained_comment(action.item, audience.state)
        ),
    ),
    WriteKind(
        action=Restore,
        target=_restored,
        urgency=Urgency.ONCE,
        late_duplicate=Harm.TWIN,
        perform=restoration,
        settle=settle_restoration,
        describe=lambda action, log: (
            f"put back what a person wrote in the body of {log.item(action.item)} while we did"
        ),
        worded=restored,
    ),
)


@derived
def writes() -> dict[ActionKind, WriteKind[Any]]:
    """All rows, by the kind of their action."""
    return {(row.action, row.aspect): row for row in WRITES.rows}


def row_of(action: Action) -> WriteKind[Any]:
    return writes()[get_action_kind(action)]
