"""Notes which updates of an item are only a bot's comment or label. It runs before the item is updated."""

from bot.orchestrator.inputs.decision import NOTHING, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import IdleObserved
from bot.record.inbound import CommentDeleted, CommentWritten, Inbound, ItemChange, ItemWritten
from bot.state.feature_tables.activity import IDLE_PERIODS, get_last_activity_time
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.model import State

_Update = CommentWritten | CommentDeleted | ItemWritten


def activity(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, _Update):
        return NOTHING
    state = situation.known
    item = inbound.item.id
    at = inbound.item.updated_at
    known = state.items.get(item)
    imported = getattr(inbound, "imported", False)
    if known is None or imported or inbound.source.sender.id == situation.me:
        return NOTHING
    if _is_remark(inbound, state):
        newer = at > known.updated_at
        return (
            Decision((IdleObserved(item, get_last_activity_time(known, state), at),))
            if newer
            else NOTHING
        )
    idle = IDLE_PERIODS.of(state).get(item)
    if idle is not None and idle.since < at <= idle.until:  # the bot's webhook arrived first
        return Decision((IdleObserved(item, at, idle.until),))
    return NOTHING


def _is_remark(update: _Update, state: State) -> bool:
    """Whether a bot's update is no progress. Its pushes, edits, assignments and closings are, as is an agent's."""
    sender = update.source.sender
    if not sender.bot or find_agent_by_bot_login(sender.login, state):
        return False
    if not isinstance(update, ItemWritten):
        return True
    pushed = update.head not in (None, state.heads.get(update.item.id, update.head))
    return update.change is ItemChange.OTHER and not pushed and not update.assignee
