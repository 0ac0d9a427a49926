"""Ends an attempt that changes a workflow or a local action: it waits for an approval, or for a push by hand."""

from contextlib import suppress

from bot.basics.errors import Outage
from bot.record.clients import AgentAttemptEnding
from bot.runner.git.push_errors import WorkflowsUnapproved
from bot.runner.git.workflows import needs_workflow_right
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult
from bot.runner_api.preflight.report import Problem
from bot.runner_api.preflight.rights import check_token_scopes
from bot.runner_api.runs import AttemptSpec
from bot.text.exact_diff import MAX_EXACT_DIFF_CHARS


async def keep_workflows(parts: RunnerParts, spec: AttemptSpec, refusal: WorkflowsUnapproved) -> AttemptResult:
    if obstacle := await _find_obstacle_to_approval(parts, spec, refusal):
        return AttemptResult(AgentAttemptEnding.WORKFLOW_FILES, f"{obstacle}, and {refusal}")
    command = f"ecos approve --workflows '{spec.item}'"
    detail = f"its change of a workflow or local action is not pushed until a person has approved it with `{command}`"
    return AttemptResult(AgentAttemptEnding.AWAITS_APPROVAL, detail, workflow_diff=refusal.diff)


async def _find_obstacle_to_approval(parts: RunnerParts, spec: AttemptSpec, refusal: WorkflowsUnapproved) -> str:
    # A diff is shown whole or not at all, so it is neither cut nor masked.
    if len(refusal.diff) > MAX_EXACT_DIFF_CHARS:
        return "the diff is too long for an approval"
    if parts.gather_secrets(spec).find_known_secret_values(refusal.diff):
        return "the diff would show a secret"
    if not needs_workflow_right(refusal.paths):
        return ""
    with suppress(Outage):  # Then the push will tell.
        obstacles = await check_token_scopes(parts.pulls.github.send)
        if any(obstacle.problem is Problem.NO_WORKFLOW_SCOPE for obstacle in obstacles):
            return "the token lacks the scope `workflow`"
    return ""
