"""Defines the operations on runs that only the terminal calls. Those of runners are in ``bot/runner_api/``."""

from functools import partial

from bot.api.calls import Calls
from bot.api.operation import CallerRight, Handler, HandlerParts, Operation, OperationEffect
from bot.features.agents.runs.head_tests.arguments import AskForHeadTest
from bot.features.agents.runs.service.handlers import RunService
from bot.features.agents.runs.service.jobs.head_tests import ask_for_head_test
from bot.features.agents.runs.workflows import arguments as workflows
from bot.runner_api import consent, drops, inspection
from bot.runner_api import runs as types


def _get_run_service(parts: HandlerParts) -> RunService:
    return parts[RunService]


def _make_test_handler(parts: HandlerParts) -> Handler[AskForHeadTest, bool]:
    return partial(ask_for_head_test, parts[Calls])


READS = OperationEffect.READS
IDEMPOTENT = OperationEffect.IDEMPOTENT
RUNNER = CallerRight.RUNNER

IS_PLAN = Operation(
    name="runs.is_plan",
    params=inspection.IsPlan,
    result=bool,
    handler=lambda bot: _get_run_service(bot).is_plan,
    effect=READS,
    right=RUNNER,
    slow=True,
)
INSPECT = Operation(
    "runs.inspect",
    inspection.Inspect,
    inspection.InspectionResult,
    lambda bot: _get_run_service(bot).inspect_issues,
    READS,
    slow=True,
)
REQUEST = Operation("runs.request", types.Request, str, lambda bot: _get_run_service(bot).request_run, IDEMPOTENT)
ALLOW = Operation(
    "runs.allow", consent.Allow, consent.AllowResult, lambda bot: _get_run_service(bot).allow_work, IDEMPOTENT
)
TOGETHER = Operation(
    "runs.together", types.Together, str, lambda bot: _get_run_service(bot).set_run_together, IDEMPOTENT
)
PREVIEW = Operation(
    name="runs.preview",
    params=types.Next,
    result=types.DryRunResult,
    handler=lambda bot: _get_run_service(bot).preview_attempts,
    effect=READS,
    right=RUNNER,
    slow=True,
)
DROP = Operation(
    name="runs.drop",
    params=drops.DropIssue,
    result=drops.DropPreview,
    handler=lambda bot: _get_run_service(bot).drop_issue,
    effect=IDEMPOTENT,
    slow=True,
)
FOLLOW_DROP = Operation(
    name="runs.follow_drop",
    params=drops.FollowDrop,
    result=drops.DropProgress,
    handler=lambda bot: _get_run_service(bot).follow_drop,
    effect=READS,
)
LIST_WORKFLOWS = Operation(
    name="runs.list_workflows",
    params=workflows.ListWorkflowDiffs,
    result=tuple[workflows.WaitingDiff, ...],
    handler=lambda bot: _get_run_service(bot).list_workflow_diffs,
    effect=READS,
)
APPROVE_WORKFLOWS = Operation(
    name="runs.approve_workflows",
    params=workflows.ApproveWorkflowDiffs,
    result=int,
    handler=lambda bot: _get_run_service(bot).approve_workflow_diffs,
)
TEST_HEAD = Operation("runs.test_head", AskForHeadTest, bool, _make_test_handler, IDEMPOTENT, slow=True)
