"""How many replies a thread gets within an hour, and what happens to further ones.

Pure. A command beyond the limit is carried out, and its reactions show the result. A reply that comes later than its
command, such as a draft, has no reaction, so it waits until the limit allows it. At most once an hour, a notice says
that the limit is reached.
"""

from bot.orchestrator.inputs.decision import Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Reply
from bot.record.fact import ReplyWithheld
from bot.record.message import LimitReached, Message
from bot.state.feature_tables.silence import get_silence_end
from bot.state.fold.outbox import REPLY_BUDGET_WINDOW, list_recent_reply_times
from bot.state.model import State
from bot.state.pending import is_recent
from bot.vocabulary import Instant, IssueId

REPLY_BUDGET = 20
"""The most replies that one thread gets within an hour."""


def has_room(item: IssueId, situation: Situation) -> bool:
    """Whether one more reply may be written in the thread of ``item`` now."""
    return len(list_recent_reply_times(situation.known, item, situation.now)) < REPLY_BUDGET


def notice(item: IssueId, situation: Situation) -> tuple[Reply, ...]:
    """The notice that the limit is reached, unless it was written within the last hour."""
    noticed_at = situation.known.limited.get(item, Instant(0))
    if is_recent(noticed_at, situation.now, REPLY_BUDGET_WINDOW):
        return ()
    return (Reply(item, (LimitReached(),)),)


def room_at(reply: Reply, state: State, now: Instant) -> Instant:
    """When ``reply``, which is counted already, may be written; 0 for at once, as for most."""
    recent = list_recent_reply_times(state, reply.item, now)
    if not any(message.waits for message in reply.messages) or len(recent) <= REPLY_BUDGET:
        return Instant(0)
    return Instant(recent[-REPLY_BUDGET - 1] + REPLY_BUDGET_WINDOW)


def replying(item: IssueId, message: Message, situation: Situation) -> Decision:
    """Write ``message`` in the thread, unless it is muted; if the limit of replies is reached, later."""
    if get_silence_end(item, situation.known) > situation.now:
        return Decision((ReplyWithheld(item, muted=True),))
    late = () if has_room(item, situation) else notice(item, situation)
    return Decision((), (*late, Reply(item, (message,))))
