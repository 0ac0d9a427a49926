"""Limits how many replies a thread gets within an hour, and decides what happens to further ones.

A command beyond the limit is carried out, and its reactions show the result. A reply that comes later than
its command, such as a draft, has no reaction, so it waits until the limit allows it. At most once an hour, a
notice says that the limit is reached. All functions are pure.
"""

from bot.basics.vocabulary import Instant, IssueId
from bot.orchestrator.inputs.decision import Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Reply
from bot.record.fact import ReplyWithheld
from bot.record.message import HourlyReplyLimitReached, Message
from bot.state.feature_tables.silence import get_silence_end
from bot.state.fold.outbox import REPLY_BUDGET_WINDOW, list_recent_reply_times
from bot.state.model import State
from bot.state.pending import is_recent

MAX_REPLIES_PER_HOUR = 20
"""The most replies that one thread gets within an hour."""


def has_room_for_reply(item: IssueId, situation: Situation) -> bool:
    """Return whether the hourly limit allows one more reply in the thread of ``item`` now."""
    return len(list_recent_reply_times(situation.known, item, situation.now)) < MAX_REPLIES_PER_HOUR


def build_limit_notice(item: IssueId, situation: Situation) -> tuple[Reply, ...]:
    """Return the reply that says that the limit is reached, or nothing if one was written within the last hour."""
    noticed_at = situation.known.reply_limit_noticed_at.get(item, Instant(0))
    if is_recent(noticed_at, situation.now, REPLY_BUDGET_WINDOW):
        return ()
    return (Reply(item, (HourlyReplyLimitReached(),)),)


def compute_earliest_reply_time(reply: Reply, state: State, now: Instant) -> Instant:
    """Return when the hourly limit allows ``reply`` to be written, or 0 for at once, as for most replies.

    The state already counts ``reply`` among the recent replies.
    """
    recent = list_recent_reply_times(state, reply.item, now)
    if not any(message.waits for message in reply.messages) or len(recent) <= MAX_REPLIES_PER_HOUR:
        return Instant(0)
    return Instant(recent[-MAX_REPLIES_PER_HOUR - 1] + REPLY_BUDGET_WINDOW)


def decide_reply(item: IssueId, message: Message, situation: Situation) -> Decision:
    """Return the decision to write ``message`` in the thread of ``item``, or to withhold it if the thread is muted.

    If the limit of replies is reached, the message is written later.
    """
    if get_silence_end(item, situation.known) > situation.now:
        return Decision((ReplyWithheld(item, muted=True),))
    limit_notices = () if has_room_for_reply(item, situation) else build_limit_notice(item, situation)
    return Decision((), (*limit_notices, Reply(item, (message,))))
