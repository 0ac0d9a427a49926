"""Shows the operator what an issue or a plan lacks before it can run, and records the request to run it.

The terminal and the dashboard share this code.
"""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.requests import RunCalled, ShownText
from bot.features.agents.runs.service.issue_text import hash_stored_issue_text, is_text_trusted
from bot.features.agents.runs.shared_run_facts import TogetherCalled
from bot.features.plans.drafts.table import list_open_drafts
from bot.record.draft import DraftPurpose
from bot.record.snapshots import Actor
from bot.runner_api import inspection
from bot.state.feature_tables.run_requests import RunRequest, lacks_required_label
from bot.state.feature_tables.shared_runs import get_stored_together_choice
from bot.work.manual_steps import MANUAL_STEP_LABEL, is_manual_step
from bot.work.runnable import is_plan, list_issues_to_run
from bot.work.shared_runs import find_other_plan_with_shared_run, map_issues_to_plans_with_shared_runs
from bot.work.status import WorkModel, can_work_go_on, is_open_issue_in_served_repo


class TextNotApproved(UserMistake):
    """Nobody with rights wrote the issue, and the operator has not approved its present text."""


class RunsWithOtherPlan(UserMistake):
    """An issue already belongs to the shared run of another plan. An issue can be in only one shared run."""


def explain_manual_step(caller: Caller, step: IssueId) -> str:
    """Return the message for an operator who asks to run the manual step ``step``."""
    return (
        f"{caller.format_item_name(step)} is a manual task, so no agent takes it. "
        f"Close it once it is done, or remove its label {MANUAL_STEP_LABEL} to give it to agents."
    )


async def describe_candidate(caller: Caller, item: IssueId) -> inspection.InspectedIssue:
    """Describe ``item`` with the label or approval that it lacks before an agent may take it. Raises Outage."""
    is_trusted = await is_text_trusted(caller, item)
    # No await follows, so the text and its digest belong to the same version of the issue.
    issue = caller.state.items.get(item)
    if issue is None:
        raise UserMistake(f"{caller.format_item_name(item)} is gone")
    text_digest = hash_stored_issue_text(caller, item)
    unapproved = None
    if not is_trusted:
        body = caller.get_stored_text(issue.body) or ""
        unapproved = inspection.UnapprovedText(issue.author.login, body, text_digest)
    return inspection.InspectedIssue(
        item=str(caller.format_item_name(item)),
        title=caller.get_stored_text(issue.title) or "",
        text_digest=text_digest,
        lacks_label=lacks_required_label(item, caller.state),
        unapproved=unapproved,
    )


async def request_run(
    calls: Calls, caller: Caller, item: IssueId, request: RunRequest, approved_digest: str = ""
) -> None:
    """Record the operator's request that an agent works on ``item``.

    ``approved_digest`` is the digest of the text that the operator has read. Raises UserMistake or Outage.
    """
    no_work_error = UserMistake(f"{caller.format_item_name(item)} is closed, or is no work for an agent")
    not_approved_error = TextNotApproved(
        f"the text of {caller.format_item_name(item)} is not approved as it is now: read it again"
    )
    if not is_open_issue_in_served_repo(item, caller.state):
        raise no_work_error
    if is_manual_step(item, caller.state):
        raise UserMistake(explain_manual_step(caller, item))
    shown_text = None
    if unapproved := (await describe_candidate(caller, item)).unapproved:
        if not approved_digest or approved_digest != unapproved.digest:
            raise not_approved_error
        issue = caller.state.items[item]
        shown_text = ShownText(issue.title, issue.body)
    _, refusals = await calls.submit_and_await_decision(RunCalled(item, request, shown_text))
    if refusals:
        raise (not_approved_error if is_open_issue_in_served_repo(item, caller.state) else no_work_error)


def _can_run_together(item: IssueId, work: WorkModel) -> bool:
    """Return whether ``item`` is an open plan, or becomes one when its split is approved."""
    return can_work_go_on(item, work.state) and (
        is_plan(item, work) or any(list_open_drafts(item, work.state, DraftPurpose.SPLIT))
    )


def preselect_together(plan: IssueId, work: WorkModel) -> bool | None:
    """Return the answer that a person is offered to whether ``plan`` runs together.

    That is the stored choice, and otherwise yes wherever it is possible. The result is None if there is
    nothing to choose, as for a part of a plan that runs together.
    """
    plans = map_issues_to_plans_with_shared_runs(work)
    if not _can_run_together(plan, work) or plans.get(plan, plan) != plan:
        return None
    if (stored := get_stored_together_choice(plan, work.state)) is not None:
        return stored
    return find_other_plan_with_shared_run(plan, work) is None


def validate_shared_run(caller: Caller, plan: IssueId) -> None:
    """Raise UserMistake unless the issues of ``plan`` can run together."""
    work = caller.build_work_model()
    name = caller.format_item_name(plan)
    if not _can_run_together(plan, work):
        raise UserMistake(f"{name} is no open plan: only the issues of a plan can run together")
    plans = map_issues_to_plans_with_shared_runs(work)
    for issue in list_issues_to_run(plan, work):
        if (other_plan := plans.get(issue, plan)) != plan:
            raise RunsWithOtherPlan(
                f"{caller.format_item_name(issue)} already runs together with {caller.format_item_name(other_plan)}: "
                f"end that first, with `ecos run {caller.format_item_name(other_plan)} --no-together`"
            )


async def set_run_together(calls: Calls, caller: Caller, plan: IssueId, by: Actor, together: bool) -> None:
    """Record whether the issues of ``plan`` run together. Raises UserMistake or Outage."""
    if together:
        validate_shared_run(caller, plan)
    await calls.submit_and_await_decision(TogetherCalled(plan, by, together))
