"""Handles the forms that pause a profile, resume it, and set one of its limits."""

import msgspec

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Permission
from bot.dashboard.controls import RAISABLE_LIMITS
from bot.dashboard.page import BotParts, Forbidden, NotFound, Request, Viewer
from bot.dashboard.runs.access import can_see_profile, is_profile_owner, list_profile_repositories
from bot.dashboard.submitting import submit_for_decision
from bot.dashboard.translation import message
from bot.features.agents.runs.facts import LimitsCalled
from bot.features.agents.runs.service.units import convert_limits_to_settings
from bot.record.policy import Agent
from bot.runner_api.runs import ProfileLimits
from bot.state.feature_tables.agents import find_agent_by_name


def _find_profile(viewer: Viewer, request: Request) -> Agent:
    agent = find_agent_by_name(request.form.get("profile", ""), request.parts.state)
    if agent is None or not can_see_profile(viewer, agent, request.parts):
        raise NotFound
    return agent


async def handle_limit(viewer: Viewer, request: Request) -> None:
    """Set the limit that the form names, as ``ecos run set`` does. Only the profile's owner may spend more."""
    agent = _find_profile(viewer, request)
    if not is_profile_owner(viewer, agent, request.parts):
        raise Forbidden(message("Only the profile’s user, or whoever runs ecos, may change its limits."))
    name = request.form.get("limit", "")
    if name not in RAISABLE_LIMITS:
        raise NotFound
    try:
        limits = msgspec.convert({name: float(request.form.get("value", ""))}, ProfileLimits, strict=False)
    except ValueError, msgspec.ValidationError:
        raise UserMistake(message("This is not a valid limit. Go back and enter another number.")) from None
    call = LimitsCalled(agent.name, convert_limits_to_settings(limits), unset=(), paused=None, by_agent=False)
    await submit_for_decision(request.parts, call)


async def handle_pause(viewer: Viewer, request: Request, *, paused: bool) -> None:
    """Pause or resume the profile that the form names.

    Anybody with write access in all of the profile's repositories can pause it. Only its owner can resume it,
    since that spends money.
    """
    parts = request.parts
    agent = _find_profile(viewer, request)
    if not is_profile_owner(viewer, agent, parts) and not (
        paused and await _can_write_profile_repositories(viewer, agent, parts)
    ):
        raise Forbidden(
            message(
                "To pause a profile, you need write access in all its repositories. "
                "Only its user, or whoever runs ecos, resumes it."
            )
        )
    await submit_for_decision(parts, LimitsCalled(agent.name, (), (), paused, by_agent=False))


async def _can_write_profile_repositories(viewer: Viewer, agent: Agent, parts: BotParts) -> bool:
    for repo in list_profile_repositories(agent, parts):
        if not (await viewer.role(repo)).is_at_least(Permission.WRITE):
            return False
    return True
