"""The operations of ``ecos team`` and ``ecos crewai``."""

from typing import TYPE_CHECKING

from bot.api.arguments import JsonObject, Named
from bot.api.operation import Effect, Operation, Parts
from bot.features.claims.teams.model import AssignTasks, FormTeam, ProfileChange, RosterRow
from bot.messaging.jsonrpc import Nothing
from bot.record.policy import Profile

if TYPE_CHECKING:
    from bot.features.claims.teams.staffing import Staffing


def _teams(parts: Parts) -> "Staffing":
    from bot.features.claims.teams.staffing import Staffing

    return parts[Staffing]


READS = Effect.READS
IDEMPOTENT = Effect.IDEMPOTENT

FORM = Operation("team.form", FormTeam, JsonObject, lambda bot: _teams(bot).form, READS, slow=True)
ASSIGN = Operation(
    "team.assign", AssignTasks, JsonObject, lambda bot: _teams(bot).assign, IDEMPOTENT, slow=True
)
SET = Operation("team.set", ProfileChange, Profile, lambda bot: _teams(bot).roster.set, IDEMPOTENT)
RESET = Operation("team.reset", Named, str, lambda bot: _teams(bot).roster.reset)
LIST = Operation(
    "team.list", Nothing, list[RosterRow], lambda bot: _teams(bot).roster.rows, READS, slow=True
)
