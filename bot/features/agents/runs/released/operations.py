"""Defines the released operations for jobs. The runner of this version calls none of them."""

from bot.api.operation import HandlerParts, Operation
from bot.features.agents.runs.operations import IDEMPOTENT, READS, RUNNER
from bot.features.agents.runs.released import arguments as types
from bot.features.agents.runs.released.handlers import ReleasedJobHandlers
from bot.runner_api.drops import ReportRevert
from bot.runner_api.merge_tests import ReportMergeTest
from bot.runner_api.pins import ReportPins


def _get_handlers(parts: HandlerParts) -> "ReleasedJobHandlers":
    return parts[ReleasedJobHandlers]


CHORES = Operation(
    name="runs.chores",
    params=types.ListChores,
    result=types.Chores,
    handler=lambda bot: _get_handlers(bot).list_chores,
    effect=READS,
    right=RUNNER,
)
REPORT_PINS = Operation(
    name="runs.report_pins",
    params=ReportPins,
    result=bool,
    handler=lambda bot: _get_handlers(bot).record_pins,
    effect=IDEMPOTENT,
    right=RUNNER,
)
OFFER_MERGE_TESTS = Operation(
    name="runs.offer_merge_tests",
    params=types.OfferMergeTests,
    result=bool,
    handler=lambda bot: _get_handlers(bot).record_merge_test_registration,
    effect=IDEMPOTENT,
    right=RUNNER,
)
REPORT_MERGE_TEST = Operation(
    name="runs.report_merge_test",
    params=ReportMergeTest,
    result=bool,
    handler=lambda bot: _get_handlers(bot).record_merge_test,
    effect=IDEMPOTENT,
    right=RUNNER,
)
REPORT_REVERT = Operation(
    name="runs.report_revert",
    params=ReportRevert,
    result=bool,
    handler=lambda bot: _get_handlers(bot).record_revert,
    effect=IDEMPOTENT,
    right=RUNNER,
)
TAKE_READING = Operation(
    name="runs.take_reading",
    params=types.TakeReading,
    result=types.TakeReadingResult,
    handler=lambda bot: _get_handlers(bot).take_reading,
)
REPORT_READING = Operation(
    name="runs.report_reading",
    params=types.ReportReading,
    result=types.ReportReadingResult,
    handler=lambda bot: _get_handlers(bot).record_reading,
    effect=IDEMPOTENT,
)
TAKE_PLAN_REVIEW = Operation(
    name="runs.take_plan_review",
    params=types.TakePlanReview,
    result=types.TakePlanReviewResult,
    handler=lambda bot: _get_handlers(bot).take_plan_review,
    effect=IDEMPOTENT,
    right=RUNNER,
)
REPORT_PLAN_REVIEW = Operation(
    name="runs.report_plan_review",
    params=types.ReportPlanReview,
    result=bool,
    handler=lambda bot: _get_handlers(bot).record_plan_review,
    effect=IDEMPOTENT,
    right=RUNNER,
)
