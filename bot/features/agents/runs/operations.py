"""Defines the API operations that runners call. They are not tools for agents, so MCP does not list them."""

from typing import TYPE_CHECKING

from bot.api.operation import CallerRight, HandlerParts, Operation, OperationEffect
from bot.features.agents.runs.workflows import arguments as workflows
from bot.runner_api import drops, jobs, reviews
from bot.runner_api import pins as pin_arguments
from bot.runner_api import runs as types

if TYPE_CHECKING:
    from bot.features.agents.runs.service.handlers import RunService


def _get_run_service(parts: HandlerParts) -> "RunService":
    from bot.features.agents.runs.service.handlers import RunService

    return parts[RunService]


READS = OperationEffect.READS
IDEMPOTENT = OperationEffect.IDEMPOTENT
RUNNER = CallerRight.RUNNER

ENROLL = Operation("runs.enroll", types.Enroll, str, lambda bot: _get_run_service(bot).enroll_profile, IDEMPOTENT)
IS_PLAN = Operation(
    name="runs.is_plan",
    params=types.IsPlan,
    result=bool,
    handler=lambda bot: _get_run_service(bot).is_plan,
    effect=READS,
    right=RUNNER,
    slow=True,
)
INSPECT = Operation(
    "runs.inspect",
    types.Inspect,
    types.InspectionResult,
    lambda bot: _get_run_service(bot).inspect_issues,
    READS,
    slow=True,
)
REQUEST = Operation("runs.request", types.Request, str, lambda bot: _get_run_service(bot).request_run, IDEMPOTENT)
TOGETHER = Operation(
    "runs.together", types.Together, str, lambda bot: _get_run_service(bot).set_run_together, IDEMPOTENT
)
NEXT = Operation(
    name="runs.next",
    params=types.Next,
    result=types.NextResult,
    handler=lambda bot: _get_run_service(bot).get_next_job,
    effect=IDEMPOTENT,
    right=RUNNER,
)
PREVIEW = Operation(
    name="runs.preview",
    params=types.Next,
    result=types.DryRunResult,
    handler=lambda bot: _get_run_service(bot).preview_jobs,
    effect=READS,
    right=RUNNER,
    slow=True,
)
BEAT = Operation(
    name="runs.beat",
    params=types.Beat,
    result=types.BeatResult,
    handler=lambda bot: _get_run_service(bot).handle_heartbeat,
    effect=IDEMPOTENT,
    right=RUNNER,
)
APPEND_TRANSCRIPT = Operation(
    name="runs.append_transcript",
    params=types.AppendTranscript,
    result=bool,
    handler=lambda bot: _get_run_service(bot).append_transcript,
    effect=IDEMPOTENT,
    right=RUNNER,
)
END = Operation(
    name="runs.end",
    params=types.End,
    result=types.EndResult,
    handler=lambda bot: _get_run_service(bot).end_attempt,
    effect=IDEMPOTENT,
    right=RUNNER,
)
BASE = Operation(
    name="runs.base",
    params=types.BaseReport,
    result=bool,
    handler=lambda bot: _get_run_service(bot).record_base_result,
    effect=IDEMPOTENT,
    right=RUNNER,
)
SIBLINGS = Operation(
    name="runs.siblings",
    params=types.ListSiblings,
    result=types.SiblingRepositories,
    handler=lambda bot: _get_run_service(bot).list_sibling_repositories,
    effect=READS,
    right=RUNNER,
)
PRIVATE_DEPENDENCIES = Operation(
    name="runs.private_dependencies",
    params=pin_arguments.ListPrivateDependencies,
    result=tuple[pin_arguments.PrivateDependency, ...],
    handler=lambda bot: _get_run_service(bot).list_private_dependencies,
    effect=READS,
    right=RUNNER,
)
TAKE_JOB = Operation(
    name="runs.take_job",
    params=jobs.TakeJob,
    result=jobs.TakeResult,
    handler=lambda bot: _get_run_service(bot).take_job,
    effect=IDEMPOTENT,
    right=RUNNER,
)
REPORT_JOB = Operation(
    name="runs.report_job",
    params=jobs.ReportJob,
    result=jobs.ReportResult,
    handler=lambda bot: _get_run_service(bot).report_job,
    effect=IDEMPOTENT,
    right=RUNNER,
)
LIST = Operation(
    name="runs.list",
    params=types.List,
    result=types.RunListing,
    handler=lambda bot: _get_run_service(bot).list_runs,
    effect=READS,
    right=RUNNER,
)
SET = Operation(
    name="runs.set",
    params=types.Set,
    result=types.ProfileRow,
    handler=lambda bot: _get_run_service(bot).set_limits,
    effect=IDEMPOTENT,
    right=RUNNER,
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
BEGIN_REVIEW = Operation(
    name="runs.begin_review",
    params=reviews.BeginReview,
    result=reviews.ReviewAllowance,
    handler=lambda bot: _get_run_service(bot).begin_review,
    effect=IDEMPOTENT,
    right=RUNNER,
)
REPORT_REVIEW = Operation(
    name="runs.report_review",
    params=reviews.ReportReview,
    result=bool,
    handler=lambda bot: _get_run_service(bot).record_review_use,
    effect=IDEMPOTENT,
    right=RUNNER,
)
