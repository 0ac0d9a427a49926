"""Defines the API operations behind the commands ``ecos team`` and ``ecos crewai``."""

from bot.api.arguments import JsonObject, NameArguments
from bot.api.operation import HandlerParts, Operation, OperationEffect
from bot.features.agents.teams.model import AssignTasks, FormTeam, ProfileChange, RosterRow
from bot.features.agents.teams.staffing import StaffingService
from bot.messaging.jsonrpc import Nothing
from bot.record.policy import WorkerSkillProfile


def _get_staffing(parts: HandlerParts) -> StaffingService:
    return parts[StaffingService]


READS = OperationEffect.READS
IDEMPOTENT = OperationEffect.IDEMPOTENT

FORM = Operation("team.form", FormTeam, JsonObject, lambda bot: _get_staffing(bot).form_team, READS, slow=True)
ASSIGN = Operation(
    "team.assign", AssignTasks, JsonObject, lambda bot: _get_staffing(bot).assign_tasks, IDEMPOTENT, slow=True
)
SET = Operation(
    "team.set", ProfileChange, WorkerSkillProfile, lambda bot: _get_staffing(bot).roster.set_profile, IDEMPOTENT
)
RESET = Operation("team.reset", NameArguments, str, lambda bot: _get_staffing(bot).roster.reset_profile)
LIST = Operation(
    "team.list", Nothing, list[RosterRow], lambda bot: _get_staffing(bot).roster.list_rows, READS, slow=True
)
