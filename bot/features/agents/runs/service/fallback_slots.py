"""Lets a slot ask for work in the name of each fallback of its profile, with that one's rights and limits."""

from contextlib import suppress
from copy import replace as replace_fields

from bot.api.caller import Caller, build_caller
from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.features.agents.runs.service.known_runners import describe_runner
from bot.features.agents.runs.turns.live_facts import Runner
from bot.record.clients import ApiTokenGrant
from bot.runner_api import runs as types


class FallbackSlot(Record):
    """A slot as an instance of a fallback's agent."""

    caller: Caller
    request: types.Next
    runner: Runner


async def build_fallback_slots(caller: Caller, request: types.Next) -> list[FallbackSlot]:
    """Return the slot of ``caller`` for each fallback that may work on what it asks for. Raises UserMistake."""
    if request.fallbacks and not caller.for_terminal:
        raise UserMistake("an agent's token cannot act for another agent: leave out `fallbacks`")
    names = [request.profile, *(fallback.profile for fallback in request.fallbacks)]
    if len({*names}) < len(names):
        raise UserMistake("name each profile once, as `profile` or in `fallbacks`")
    slots = []
    for fallback in request.fallbacks:
        own_request = request.for_fallback(fallback)
        grant = ApiTokenGrant(fallback.profile, agent=True, instance=caller.holder.instance)
        with suppress(UserMistake):  # Its agent was removed, or may not see the plan.
            agent = await build_caller(grant, caller.access, caller.ports)
            agent = replace_fields(agent, for_terminal=True)
            slots.append(FallbackSlot(agent, own_request, describe_runner(agent, own_request)))
    return slots
