"""Handles the dashboard's forms, which are defined in ``actions.html``.

Each handler checks the viewer's role again. Most forms are decided like the matching comment command.
"""

import asyncio
from collections.abc import Awaitable, Callable
from functools import partial

from bot.basics.errors import Outage, UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission, TextId
from bot.dashboard.drafts import forms as draft_forms
from bot.dashboard.issue.link_forms import LINK_FORMS
from bot.dashboard.operation import Operation
from bot.dashboard.page import BotParts, Forbidden, FormNotice, FormPage, Request, Viewer
from bot.dashboard.parked_forms import handle_parked_choice
from bot.dashboard.plan_closing import handle_plan_closing
from bot.dashboard.profile_forms import handle_limit, handle_pause
from bot.dashboard.review.dropping import handle_drop
from bot.dashboard.review.feedback.forms import FEEDBACK_BUTTONS
from bot.dashboard.review.progress import READ_ROUTE, VIEWED_ROUTE, handle_read, handle_viewed
from bot.dashboard.review.reverting import handle_revert
from bot.dashboard.review.workflows import handle_workflow_approval
from bot.dashboard.runs.access import may_start_agents
from bot.dashboard.starting.adoption import handle_adoption
from bot.dashboard.starting.buttons import (
    act_as_operator,
    record_together_choice,
)
from bot.dashboard.starting.plan_files import SPLIT_REFUSAL_TEXTS, adapt_refusal_to_sandbox, find_file
from bot.dashboard.starting.typed_plan import TYPED_PLAN_ROUTE, handle_typed_plan
from bot.dashboard.submitting import (
    DECISION_TIMEOUT_SECONDS,
    PageOutdated,
    authorize_form_item,
    format_item_path,
    raise_if_refused,
    submit_for_decision,
)
from bot.dashboard.suggestions import handle_suggestions
from bot.dashboard.translation import message
from bot.features.agents.claims.hold_facts import AnswerSubmitted, NoChangeConfirmed
from bot.features.agents.claims.rules import identify_wait_for_person
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.plan_files.service.writing import REQUIRED_PERMISSION, split_file
from bot.features.agents.runs.bookings.limits import is_base_failing
from bot.features.agents.runs.consent.facts import build_consent_call
from bot.features.agents.runs.service.requesting import TextNotApproved, request_run
from bot.features.agents.split.open_lines import list_lines_without_work
from bot.features.agents.tools.answering import MAX_ANSWER_LENGTH
from bot.features.oversight.awareness.signal import AwarenessRuleId
from bot.features.pulls.checks.commands import WAIVE_PERMISSION
from bot.record.inbound import DashboardCommandSubmitted, FeatureInbound
from bot.record.payload import UnparkChoice
from bot.record.text import Span, Text
from bot.state.feature_tables.consent import find_time_of_last_request
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.run_requests import RunRequest
from bot.system.tasks import wait_for
from bot.work.runnable import is_plan, list_issues_to_request

_NO_OPEN_LINES_MESSAGE = message(
    "Nothing to propose from a checklist: this issue has no unticked line that lacks an issue. "
    "A draft appears only if a language model finds other work."
)


async def _submit_or_raise(viewer: Viewer, request: Request, inbound: FeatureInbound, *texts: Text) -> None:
    """Submit ``inbound`` to the bot, and raise UserMistake or Forbidden if the decision refuses it."""
    answers = await submit_for_decision(request.parts, inbound, *texts)
    raise_if_refused(answers, inbound.item, viewer)


async def _handle_stop(viewer: Viewer, request: Request) -> None:
    assert viewer.user is not None
    item = await authorize_form_item(viewer, request)
    await _submit_or_raise(viewer, request, DashboardCommandSubmitted(item, viewer.user, ("stop",)))


async def _handle_release(viewer: Viewer, request: Request) -> None:
    """End an issue's wait for a person, but only the wait that the page showed.

    It never takes the issue away from whoever has claimed it.
    """
    assert viewer.user is not None
    item = await authorize_form_item(viewer, request)
    shown_version = TextId(request.form.get("version", ""))
    if shown_version != identify_wait_for_person(item, request.parts.state):
        raise PageOutdated
    await _submit_or_raise(viewer, request, DashboardCommandSubmitted(item, viewer.user, ("release",), shown_version))


async def _handle_answer(viewer: Viewer, request: Request) -> None:
    """Submit the viewer's answer to an item's open question, unless the question has changed since the page
    was loaded.
    """
    assert viewer.user is not None
    item = await authorize_form_item(viewer, request)
    version = request.form.get("version")
    words = request.form.get("text", "").replace("\r\n", "\n").strip()
    if not 0 < len(words) <= MAX_ANSWER_LENGTH:
        raise UserMistake(message("An answer needs 1 to 4,000 characters. Go back and change it."))
    pending = find_open_question(item, request.parts.state)
    if pending is None or pending.text != version:
        raise PageOutdated
    text = request.parts.calls.build_text(words, item)
    await _submit_or_raise(viewer, request, AnswerSubmitted(item, viewer.user, pending.text, text.id), text)


async def _handle_confirmation(viewer: Viewer, request: Request) -> None:
    """Submit that the viewer agrees with the agent's reason, as the page showed it, why an issue needs no change."""
    assert viewer.user is not None
    item = await authorize_form_item(viewer, request)
    pending = find_open_question(item, request.parts.state)
    if pending is None or pending.text != request.form.get("version"):
        raise PageOutdated
    await _submit_or_raise(viewer, request, NoChangeConfirmed(item, viewer.user, pending.text))


async def _handle_silence(viewer: Viewer, request: Request, *, command: str) -> FormNotice | None:
    """Give ``command``, which is ``silence`` or ``unsilence``, for the form's rule and item."""
    assert viewer.user is not None
    item = await authorize_form_item(viewer, request)
    rule = request.form.get("rule", "")
    if rule not in AwarenessRuleId:
        raise PageOutdated
    duration = ("for", "14d") if command == "silence" and "for_good" not in request.form else ()
    await _submit_or_raise(viewer, request, DashboardCommandSubmitted(item, viewer.user, (command, rule, *duration)))
    return FormNotice(message("Hidden for good.")) if "for_good" in request.form else None


async def _handle_recurring_change_end(viewer: Viewer, request: Request) -> None:
    assert viewer.user is not None
    plan = await authorize_form_item(viewer, request, Operation.END_RECURRING_CHANGE.permission)
    await _submit_or_raise(viewer, request, DashboardCommandSubmitted(plan, viewer.user, ("orders", "--end")))


async def _handle_waiver(viewer: Viewer, request: Request) -> None:
    assert viewer.user is not None
    pull = await authorize_form_item(viewer, request, WAIVE_PERMISSION)
    await _submit_or_raise(viewer, request, DashboardCommandSubmitted(pull, viewer.user, ("waive",)))


async def _handle_track(viewer: Viewer, request: Request) -> str:
    """Make the form's item a master issue, and return the path of its page."""
    assert viewer.user is not None
    item = await authorize_form_item(viewer, request)
    await _submit_or_raise(viewer, request, DashboardCommandSubmitted(item, viewer.user, ("track",)))
    return f"/masters/{format_item_path(viewer, item)}"


async def _handle_split(viewer: Viewer, request: Request) -> FormNotice | str | None:
    """Ask for a split of the form's item. Return a notice if it has no open checklist lines to make issues from.

    A split for further repositories returns the path of the plan's page, which will show the draft.
    """
    assert viewer.user is not None
    item = await authorize_form_item(viewer, request)
    if repositories := request.form.get("repositories"):
        words = ("split", "--repository", repositories)
        await _submit_or_raise(viewer, request, DashboardCommandSubmitted(item, viewer.user, words))
        return f"/masters/{format_item_path(viewer, item)}"
    await _submit_or_raise(viewer, request, DashboardCommandSubmitted(item, viewer.user, ("split",)))
    return None if list_lines_without_work(item, viewer.audience) else FormNotice(_NO_OPEN_LINES_MESSAGE)


async def _handle_split_file(viewer: Viewer, request: Request) -> str:
    """Have a plan file split, and return the path of its master issue, whose page shows the draft."""
    assert viewer.user is not None
    repo, path = find_file(viewer, request.form)
    if not (await viewer.role(repo)).is_at_least(REQUIRED_PERMISSION):
        raise Forbidden(SPLIT_REFUSAL_TEXTS[FileRefusalReason.NO_RIGHT])
    try:
        item = await split_file(request.parts.calls, viewer.user, viewer.role, repo, path)
    except FileRefused as refusal:
        text = SPLIT_REFUSAL_TEXTS[refusal.reason]
        raise UserMistake(adapt_refusal_to_sandbox(text, refusal.reason, viewer)) from None
    return f"/issues/{format_item_path(viewer, item)}"


async def _handle_change_request(viewer: Viewer, request: Request) -> None:
    """Submit the viewer's request for changes as a ``repair`` command, with their text as its feedback."""
    assert viewer.user is not None
    item = await authorize_form_item(viewer, request)
    words = request.form.get("text", "").replace("\r\n", "\n").strip()
    if not 0 < len(words) <= MAX_ANSWER_LENGTH:
        raise UserMistake(message("A request needs 1 to 4,000 characters. Go back and change it."))
    text = request.parts.calls.build_text(words, item)
    remark = Span(text.id, 0, len(text.content))
    command = DashboardCommandSubmitted(item, viewer.user, ("repair",), remark=remark)
    await _submit_or_raise(viewer, request, command, text)


async def _handle_comment_sending(viewer: Viewer, request: Request) -> None:
    """Submit a ``repair`` command without words. Its agent gets the unanswered comments under their writers' names."""
    assert viewer.user is not None
    item = await authorize_form_item(viewer, request)
    await _submit_or_raise(viewer, request, DashboardCommandSubmitted(item, viewer.user, ("repair",)))


async def _handle_run(viewer: Viewer, request: Request) -> str | None:
    """Record that the operator wants agents to work on an issue, or on the issues of a plan. It starts no process."""
    assert viewer.user is not None
    if not viewer.operates:
        raise Forbidden(message("Only the person who runs ecos may start agents."))
    item = await authorize_form_item(viewer, request)
    parts = request.parts
    if is_plan(item, viewer.audience.work):
        await _record_consent(item, viewer, parts)
        if choice := request.form.get("together"):
            await record_together_choice(item, viewer, parts, together=choice == "yes")
        return await _request_plan_runs(item, viewer, parts)
    run_request = RunRequest(viewer.user, despite_base=is_base_failing(item.repo, parts.state))
    approved = request.form.get("approved", "")
    page = f"/issues/{format_item_path(viewer, item)}"
    if await _try_request_run(item, run_request, parts, approved):
        return page
    if approved:
        raise PageOutdated
    return f"{page}/approve"


async def _handle_allow(viewer: Viewer, request: Request) -> None:
    """Record that the viewer allows the request that waits at an item, unless another has come since the page."""
    item = await authorize_form_item(viewer, request)
    parts = request.parts
    if request.form.get("version") != str(find_time_of_last_request(item, parts.state)):
        raise PageOutdated
    await _record_consent(item, viewer, parts)


async def _record_consent(item: IssueId, viewer: Viewer, parts: BotParts) -> None:
    """Record that the viewer allows work on ``item``, and on those of its issues that they may triage."""
    assert viewer.user is not None
    call = build_consent_call(item, viewer.user, viewer.audience.work)
    issues = [issue for issue in call.parts if (await viewer.role(issue.repo)).is_at_least(Permission.TRIAGE)]
    await submit_for_decision(parts, replace(call, parts=tuple(issues)))


async def _request_plan_runs(plan: IssueId, viewer: Viewer, parts: BotParts) -> str | None:
    """Request agent runs for the waiting issues of ``plan``, without approving any issue's text.

    Return the path of the approval page for the first text that needs approval, or None if none does.
    """
    assert viewer.user is not None
    waiting = list_issues_to_request(plan, viewer.audience.work)
    issues = [issue for issue in waiting if await may_start_agents(viewer, issue.repo)]
    run_request = RunRequest(viewer.user)
    recorded = await asyncio.gather(*(_try_request_run(issue, run_request, parts) for issue in issues))
    unapproved = [issue for issue, is_done in zip(issues, recorded, strict=True) if not is_done]
    return f"/issues/{format_item_path(viewer, unapproved[0])}/approve" if unapproved else None


async def _try_request_run(item: IssueId, run_request: RunRequest, parts: BotParts, approved: str = "") -> bool:
    """Request an agent run for ``item``, and return whether the request was recorded.

    It is not recorded if the issue's text needs an approval. Raises Outage.
    """
    operator = await act_as_operator(parts)
    try:
        await wait_for(request_run(parts.calls, operator, item, run_request, approved), DECISION_TIMEOUT_SECONDS)
    except TextNotApproved:
        return False
    except TimeoutError:
        raise Outage("a form is not decided yet") from None
    return True


FORM_HANDLERS: dict[str, Callable[[Viewer, Request], Awaitable[str | FormNotice | FormPage | None]]] = {
    "/actions/adopt": handle_adoption,
    "/actions/track": _handle_track,
    "/actions/waive": _handle_waiver,
    "/actions/close-plan": handle_plan_closing,
    "/actions/retry-parked": partial(handle_parked_choice, choice=UnparkChoice.RETRY),
    "/actions/drop-parked": partial(handle_parked_choice, choice=UnparkChoice.DROP),
    "/actions/confirm-suggestions": partial(handle_suggestions, command="confirm"),
    "/actions/reject-suggestion": partial(handle_suggestions, command="unlink"),
    **LINK_FORMS,
    "/actions/split": _handle_split,
    "/actions/split-file": _handle_split_file,
    TYPED_PLAN_ROUTE: handle_typed_plan,
    "/actions/run": _handle_run,
    "/actions/allow": _handle_allow,
    "/actions/send-comments": _handle_comment_sending,
    "/actions/changes": _handle_change_request,
    **FEEDBACK_BUTTONS,
    "/actions/approve-workflows": handle_workflow_approval,
    "/actions/drop": handle_drop,
    "/actions/revert": handle_revert,
    "/actions/stop": _handle_stop,
    "/actions/silence": partial(_handle_silence, command="silence"),
    "/actions/unsilence": partial(_handle_silence, command="unsilence"),
    "/actions/end-recurring-change": _handle_recurring_change_end,
    "/actions/release": _handle_release,
    "/actions/answer": _handle_answer,
    "/actions/confirm": _handle_confirmation,
    **draft_forms.DRAFT_BUTTONS,
    VIEWED_ROUTE: handle_viewed,
    READ_ROUTE: handle_read,
    "/actions/set-limit": handle_limit,
    "/actions/pause": partial(handle_pause, paused=True),
    "/actions/resume": partial(handle_pause, paused=False),
}
"""The handler for each form's path.

A handler returns the page to show next, or its path. If it returns a notice or ``None``, the page that had the
form is shown again.
"""
CONFIRMATIONS = {
    "/actions/adopt-and-save": message("ecos now keeps GitHub up to date."),
    "/actions/adopt": message("ecos now keeps GitHub up to date."),
    "/actions/run": message("A runner takes the work once it is ready and its text is approved."),
    "/actions/allow": message("Allowed. A runner takes the work as it stands."),
    "/actions/changes": message("Your request is saved. The agent gets it with its next attempt."),
    "/actions/send-comments": message("The agent gets the open comments and findings with its next attempt."),
    "/actions/answer": message("Your answer is saved. ecos posts it on the issue."),
    "/actions/confirm": message("Confirmed. ecos now closes the issue as completed."),
    "/actions/approve": message("The draft is approved. ecos now applies it on GitHub."),
    "/actions/retry-parked": message("ecos tries the webhook again."),
    "/actions/drop-parked": message("The webhook is dropped. It stays in the log."),
    "/actions/close-plan": message("The plan is closed on GitHub."),
    "/actions/confirm-suggestions": message("Confirmed. It now counts as the plan's work."),
    "/actions/reject-suggestion": message("Rejected. It will not be suggested for this plan again."),
    "/actions/reject": message("The draft is rejected."),
    "/actions/save-draft": draft_forms.SAVED_MESSAGE,
    "/actions/release": message("The issue no longer waits for you."),
    "/actions/stop": message("Stopped. No agent takes the issue until you let agents retry."),
    "/actions/pause": message("Paused. The agent takes no new work."),
    "/actions/resume": message("The agent tries again now."),
    "/actions/set-limit": message("The new limit is saved."),
    "/actions/waive": message("The pull request no longer waits for its dependencies."),
    "/actions/track": message("The issue is now a plan."),
    "/actions/silence": message("Hidden for two weeks."),
    "/actions/unsilence": message("It is no longer hidden."),
    "/actions/end-recurring-change": message("The change is no longer repeated."),
}
"""What the next page says after each action."""
