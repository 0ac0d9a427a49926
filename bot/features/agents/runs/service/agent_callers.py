"""Builds the caller that has the rights of a runner's agent. The functions raise UserMistake."""

from copy import replace as replace_fields

from bot.api.caller import Caller, build_caller
from bot.basics.errors import UserMistake
from bot.config.values import quote_for_error
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import ApiTokenGrant
from bot.record.policy import AGENT_NAME_PATTERN
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.claims import ClaimHolder


def validate_profile_name(profile: str) -> str:
    if not AGENT_NAME_PATTERN.fullmatch(profile):
        raise UserMistake(
            f"{quote_for_error(profile)} is no name for a profile: use a to z, digits and '-', and not terminal or stop"
        )
    return profile


def require_registered_profile(caller: Caller, profile: str) -> str:
    if find_agent_by_name(profile, caller.state) is None:
        raise UserMistake(f"there is no agent {quote_for_error(profile)}; `ecos run --agent NAME` adds one")
    return profile


async def build_agent_caller(caller: Caller, profile: str, slot: str = "") -> Caller:
    """Return a caller with the rights of the profile's agent, in the given slot.

    The terminal also acts as the profile's agent, so that the rules for agents apply to it.
    """
    is_terminal = caller.grant == OPERATOR_GRANT
    name = require_registered_profile(caller, profile) if is_terminal else caller.grant.name
    agent = await build_caller(ApiTokenGrant(name, agent=True, instance=slot), caller.access, caller.ports)
    return replace_fields(agent, for_terminal=is_terminal)


async def build_agent_caller_for_dry_run(caller: Caller, profile: str) -> Caller:
    """Return a caller like ``build_agent_caller`` does, but also accept a profile that is not registered.

    This is for the operations that a dry run calls too, since a dry run does not register its profile.
    """
    if caller.grant == OPERATOR_GRANT and find_agent_by_name(profile, caller.state) is None:
        return replace_fields(caller, holder=ClaimHolder(validate_profile_name(profile)), for_terminal=True)
    return await build_agent_caller(caller, profile)
