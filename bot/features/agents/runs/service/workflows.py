"""Takes the diffs of workflows from runners, and shows and approves them for the terminal."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.features.agents.runs.facts import EndCalled
from bot.features.agents.runs.workflows.arguments import ApproveWorkflowDiffs, ListWorkflowDiffs, WaitingDiff
from bot.features.agents.runs.workflows.facts import WorkflowApprovalCalled
from bot.features.agents.runs.workflows.waiting import find_shown_diffs, group_diffs, list_waiting_issues, name_version
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.clients import AgentAttemptEnding
from bot.record.text import Text
from bot.state.feature_tables.kept_workflows import WorkflowDiff
from bot.text.exact_diff import digest_exact_diff, is_spelled_out


def add_workflow_diff(calls: Calls, call: EndCalled, diff: str) -> tuple[EndCalled, list[Text]]:
    """Return ``call`` extended by the diff that needs an approval, and the text to store. Raises UserMistake."""
    if call.ending is not AgentAttemptEnding.AWAITS_APPROVAL:
        return call, []
    if not (diff and is_spelled_out(diff)):
        raise UserMistake("nothing was done: give the diff of the workflows, with its hidden characters spelled out")
    text = calls.build_text(diff, call.item)
    return replace(call, workflow_diff=WorkflowDiff(text.id, digest_exact_diff(diff))), [text]


def list_diffs(caller: Caller, request: ListWorkflowDiffs) -> tuple[WaitingDiff, ...]:
    work = caller.build_work_model()
    issues = list_waiting_issues(caller.resolve_item(request.item), work)
    return tuple(
        WaitingDiff(
            issues=tuple(str(caller.format_item_name(issue)) for issue in group.issues),
            versions=tuple(name_version(issue, work.state) for issue in group.issues),
            agent_diff=group.text,
        )
        for group in group_diffs(issues, work.state, caller.get_stored_text)
    )


async def approve_diffs(calls: Calls, caller: Caller, request: ApproveWorkflowDiffs) -> int:
    """Approve the diffs that the operator was shown, and return their number. Raises UserMistake and Outage."""
    item = caller.resolve_item(request.item)
    shown = find_shown_diffs(item, request.versions, caller.build_work_model())
    if not shown:
        raise UserMistake("nothing was approved, since a diff has changed or no longer waits: run the command again")
    await calls.submit_and_await_decision(WorkflowApprovalCalled(item, DASHBOARD_OPERATOR, shown))
    return len(shown)
