"""Defines the API operations behind the commands ``ecos team`` and ``ecos crewai``."""

from typing import TYPE_CHECKING

from bot.api.arguments import JsonObject, Named
from bot.api.operation import Effect, HandlerParts, Operation
from bot.features.claims.teams.model import AssignTasks, FormTeam, ProfileChange, RosterRow
from bot.messaging.jsonrpc import Nothing
from bot.record.policy import Profile

if TYPE_CHECKING:
    from bot.features.claims.teams.staffing import Staffing


def _get_staffing(parts: HandlerParts) -> "Staffing":
    from bot.features.claims.teams.staffing import Staffing

    return parts[Staffing]


READS = Effect.READS
IDEMPOTENT = Effect.IDEMPOTENT

FORM = Operation(
    "team.form", FormTeam, JsonObject, lambda bot: _get_staffing(bot).form_team, READS, slow=True
)
ASSIGN = Operation(
    "team.assign",
    AssignTasks,
    JsonObject,
    lambda bot: _get_staffing(bot).assign_tasks,
    IDEMPOTENT,
    slow=True,
)
SET = Operation(
    "team.set",
    ProfileChange,
    Profile,
    lambda bot: _get_staffing(bot).roster.set_profile,
    IDEMPOTENT,
)
RESET = Operation("team.reset", Named, str, lambda bot: _get_staffing(bot).roster.reset_profile)
LIST = Operation(
    "team.list",
    Nothing,
    list[RosterRow],
    lambda bot: _get_staffing(bot).roster.list_rows,
    READS,
    slow=True,
)
