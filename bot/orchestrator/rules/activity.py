"""Records which updates of an item are only a bot's comment or label, so that they do not count as progress.

This rule runs before the item is updated.
"""

from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import BotOnlyActivityObserved
from bot.record.inbound import CommentDeleted, CommentWritten, Inbound, ItemChange, ItemWritten
from bot.state.feature_tables.activity import IDLE_PERIODS, get_last_activity_time
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.model import State

_ItemUpdate = CommentWritten | CommentDeleted | ItemWritten


def track_idle_updates(inbound: Inbound, situation: Situation) -> Decision:
    """Record the period in which only bots updated an item, or shorten it if a late webhook shows real activity."""
    if not isinstance(inbound, _ItemUpdate):
        return EMPTY_DECISION
    state = situation.known
    item = inbound.item.id
    updated_at = inbound.item.updated_at
    known_item = state.items.get(item)
    imported = getattr(inbound, "imported", False)
    if known_item is None or imported or inbound.source.sender.id == situation.own_user:
        return EMPTY_DECISION
    if _is_idle_bot_update(inbound, state):
        is_newer = updated_at > known_item.updated_at
        return (
            Decision((BotOnlyActivityObserved(item, get_last_activity_time(known_item, state), updated_at),))
            if is_newer
            else EMPTY_DECISION
        )
    idle = IDLE_PERIODS.of(state).get(item)
    if idle is not None and idle.since < updated_at <= idle.until:  # the bot's webhook arrived first
        return Decision((BotOnlyActivityObserved(item, updated_at, idle.until),))
    return EMPTY_DECISION


def _is_idle_bot_update(update: _ItemUpdate, state: State) -> bool:
    """Return whether ``update`` is by a bot and is no progress, such as a comment or a label.

    A bot's pushes, edits, assignments and closings do count as progress, as does every update by an agent.
    """
    sender = update.source.sender
    if not sender.bot or find_agent_by_bot_login(sender.login, state):
        return False
    if not isinstance(update, ItemWritten):
        return True
    has_pushed = update.head not in (None, state.head_commits.get(update.item.id, update.head))
    return update.change is ItemChange.OTHER and not has_pushed and not update.assignee
