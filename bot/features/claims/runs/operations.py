"""The operations for runners. They are no tools, so MCP does not list them."""

from typing import TYPE_CHECKING

from bot.api.operation import Effect, Operation, Parts, Right
from bot.features.claims.runs import arguments as types

if TYPE_CHECKING:
    from bot.features.claims.runs.service.handlers import RunService


def _runs(parts: Parts) -> "RunService":
    from bot.features.claims.runs.service.handlers import RunService

    return parts[RunService]


READS = Effect.READS
AGAIN = Effect.IDEMPOTENT
RUNNER = Right.RUNNER

ENROLL = Operation("runs.enroll", types.Enroll, str, lambda bot: _runs(bot).enroll, AGAIN)
IS_PLAN = Operation(
    "runs.is_plan", types.IsPlan, bool, lambda bot: _runs(bot).is_plan, READS, RUNNER, slow=True
)
INSPECT = Operation(
    "runs.inspect",
    types.Inspect,
    types.Inspection,
    lambda bot: _runs(bot).inspect,
    READS,
    slow=True,
)
REQUEST = Operation("runs.request", types.Request, str, lambda bot: _runs(bot).request, AGAIN)
TOGETHER = Operation(
    "runs.together", types.Together, str, lambda bot: _runs(bot).choose_together, AGAIN
)
NEXT = Operation(
    "runs.next", types.Next, types.NextResult, lambda bot: _runs(bot).next, AGAIN, RUNNER
)
PREVIEW = Operation(
    "runs.preview",
    types.Next,
    types.Preview,
    lambda bot: _runs(bot).preview,
    READS,
    RUNNER,
    slow=True,
)
BEAT = Operation(
    "runs.beat", types.Beat, types.BeatResult, lambda bot: _runs(bot).beat, AGAIN, RUNNER
)
END = Operation("runs.end", types.End, types.EndResult, lambda bot: _runs(bot).end, AGAIN, RUNNER)
BASE = Operation(
    "runs.base", types.BaseReport, bool, lambda bot: _runs(bot).note_base, AGAIN, RUNNER
)
SIBLINGS = Operation(
    "runs.siblings",
    types.ListSiblings,
    types.Siblings,
    lambda bot: _runs(bot).siblings,
    READS,
    RUNNER,
)
LIST = Operation(
    "runs.list", types.List, types.Listing, lambda bot: _runs(bot).listing, READS, RUNNER
)
SET = Operation("runs.set", types.Set, types.ProfileRow, lambda bot: _runs(bot).set, AGAIN, RUNNER)
