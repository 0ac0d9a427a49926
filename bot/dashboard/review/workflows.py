"""The part of a review that shows the waiting changes of workflows, and the form that approves them."""

from collections.abc import Iterable
from dataclasses import dataclass

from bot.basics.vocabulary import IssueId
from bot.dashboard.operation import Operation
from bot.dashboard.page import Forbidden, FormNotice, Request, Viewer
from bot.dashboard.review.proofs import may_read_code
from bot.dashboard.submitting import PageOutdated, find_item_by_path, format_item_path, submit_for_decision
from bot.dashboard.translation import message
from bot.features.agents.runs.workflows.facts import WorkflowApprovalCalled
from bot.features.agents.runs.workflows.waiting import find_shown_diffs, group_diffs, list_waiting_issues, name_version
from bot.features.oversight.review.data import NamedItem


@dataclass(frozen=True)
class WorkflowChange:
    issues: list[NamedItem]
    agent_diff: str


@dataclass(frozen=True)
class WaitingWorkflows:
    changes: list[WorkflowChange]
    versions: list[str]
    """What the form approves. It is empty if the viewer may not."""


async def describe_waiting_workflows(plan: IssueId, viewer: Viewer) -> WaitingWorkflows:
    audience = viewer.audience
    readable = [issue for issue in list_waiting_issues(plan, audience.work) if await may_read_code(issue.repo, viewer)]
    groups = group_diffs(readable, audience.state, audience.words)
    shown = [issue for group in groups for issue in group.issues]
    return WaitingWorkflows(
        changes=[WorkflowChange([*map(viewer.describe_item, group.issues)], group.text) for group in groups],
        versions=[name_version(issue, audience.state) for issue in shown] if await _may_write(shown, viewer) else [],
    )


async def _may_write(issues: Iterable[IssueId], viewer: Viewer) -> bool:
    return all([await viewer.has_permission(Operation.APPROVE_WORKFLOWS.permission, issue.repo) for issue in issues])


async def handle_workflow_approval(viewer: Viewer, request: Request) -> FormNotice:
    """Approve the diffs that the form's page has shown, unless one of them has changed."""
    assert viewer.user is not None
    plan = find_item_by_path(viewer, request.form.get("item", ""))
    shown = find_shown_diffs(plan, request.form.get("versions", "").split(), viewer.audience.work)
    for repo in sorted({diff.issue.repo for diff in shown} or {plan.repo}):
        if not (await viewer.role(repo)).is_at_least(Operation.APPROVE_WORKFLOWS.permission):
            raise Forbidden(message("To approve these diffs, you need write access to each of their repositories."))
    if not shown:
        raise PageOutdated
    await submit_for_decision(request.parts, WorkflowApprovalCalled(plan, viewer.user, shown))
    notice = message("The diffs are approved. A runner will push the work.")
    return FormNotice(notice, f"/review/{format_item_path(viewer, plan)}")
