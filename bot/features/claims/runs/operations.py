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
    name="runs.is_plan",
    params=types.IsPlan,
    result=bool,
    handler=lambda bot: _runs(bot).is_plan,
    effect=READS,
    right=RUNNER,
    slow=True,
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
    name="runs.next",
    params=types.Next,
    result=types.NextResult,
    handler=lambda bot: _runs(bot).next,
    effect=AGAIN,
    right=RUNNER,
)
PREVIEW = Operation(
    name="runs.preview",
    params=types.Next,
    result=types.Preview,
    handler=lambda bot: _runs(bot).preview,
    effect=READS,
    right=RUNNER,
    slow=True,
)
BEAT = Operation(
    name="runs.beat",
    params=types.Beat,
    result=types.BeatResult,
    handler=lambda bot: _runs(bot).beat,
    effect=AGAIN,
    right=RUNNER,
)
END = Operation(
    name="runs.end",
    params=types.End,
    result=types.EndResult,
    handler=lambda bot: _runs(bot).end,
    effect=AGAIN,
    right=RUNNER,
)
BASE = Operation(
    name="runs.base",
    params=types.BaseReport,
    result=bool,
    handler=lambda bot: _runs(bot).note_base,
    effect=AGAIN,
    right=RUNNER,
)
SIBLINGS = Operation(
    name="runs.siblings",
    params=types.ListSiblings,
    result=types.Siblings,
    handler=lambda bot: _runs(bot).siblings,
    effect=READS,
    right=RUNNER,
)
LIST = Operation(
    name="runs.list",
    params=types.List,
    result=types.Listing,
    handler=lambda bot: _runs(bot).listing,
    effect=READS,
    right=RUNNER,
)
SET = Operation(
    name="runs.set",
    params=types.Set,
    result=types.ProfileRow,
    handler=lambda bot: _runs(bot).set,
    effect=AGAIN,
    right=RUNNER,
)
