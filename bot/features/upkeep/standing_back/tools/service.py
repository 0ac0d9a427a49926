"""Puts the operator's request to take over into the log."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.features.upkeep.standing_back.facts import TakeOverAsked
from bot.messaging.jsonrpc import Nothing
from bot.state.feature_tables.standing_back import find_rival


async def ask_to_take_over(calls: Calls, caller: Caller, _: Nothing) -> bool:
    """Take over if this installation stands back, and return whether it did stand back. Raises Outage."""
    rival = find_rival(caller.state)
    if rival is not None:
        await calls.submit_and_await_decision(TakeOverAsked(rival.item))
    return rival is not None
