"""Handles the box that takes a sentence or a pasted plan.

The first submission shows what ecos would write, and for which repositories. The second writes it, unless the
person has changed something. Each answer has the box again, with what was typed. Without planning, the second
one is the approval, so the first also shows the preflight.
"""

import asyncio
from typing import TypedDict

import structlog

from bot.basics.errors import Outage, UserMistake
from bot.dashboard.page import BotParts, Forbidden, FormPage, Request, Viewer
from bot.dashboard.starting.command_forms import handle_command_buttons, save_edited_commands
from bot.dashboard.starting.command_rows import restore_edited_commands
from bot.dashboard.starting.plan_files import SPLIT_REFUSAL_TEXTS, adapt_refusal_to_sandbox
from bot.dashboard.starting.preflight import PreflightCard, describe_preflight
from bot.dashboard.translation import message
from bot.features.agents.plan_files.arguments import TypedPlan, TypedPlanPreview
from bot.features.agents.plan_files.master_issue import PlanFile
from bot.features.agents.plan_files.refusal import FileRefusalReason, FileRefused
from bot.features.agents.plan_files.service.starting import start_without_plan
from bot.features.agents.plan_files.service.typed import prepare_typed_plan
from bot.features.agents.plan_files.service.writing import REQUIRED_PERMISSION, write_master_issue
from bot.features.agents.split.choice.words import join_repository_names, split_repository_names
from bot.features.agents.split_drafts.names import can_file_issues
from bot.features.plans.drafts.table import list_open_drafts
from bot.github.writes.marker import hash_text
from bot.record.draft import DraftPurpose
from bot.record.inbound import DashboardCommandSubmitted

TYPED_PLAN_ROUTE = "/actions/new-plan"
MAX_ROLE_LOOKUPS = 10
"""The most roles that the home page asks GitHub for, to decide whether it shows the box."""
_NOT_WRITTEN_TEXT = message(
    "The issue could not be written. Check that the repository has issues turned on, and try again."
)
_REFUSAL_TEXTS = {
    FileRefusalReason.NO_RIGHT: message("You need write access in the repository of the issue:"),
    FileRefusalReason.NO_TEXT: message("Say what you want in a few words, or paste a plan."),
    FileRefusalReason.TOO_LARGE: message(
        "A sentence can have 4,000 characters, and a plan of several lines 100,000. Shorten this text."
    ),
    FileRefusalReason.NO_PLAN: message("This does not look like a plan. Describe the work, in prose or in a list."),
    FileRefusalReason.NO_REPOSITORY: message("Which repositories are meant? Name them below."),
    FileRefusalReason.UNKNOWN_REPOSITORY: message(
        "ecos can file issues in no repository of this name, or in several. "
        "Correct its spelling, or write it as OWNER/NAME:"
    ),
    FileRefusalReason.UNKNOWN_LANGUAGE: message("ecos does not know this language. The nearest name is:"),
    FileRefusalReason.NOT_SEARCHED: message(
        "No runner could search the repositories. Start `ecos up` or `ecos run`, or name them below."
    ),
    FileRefusalReason.NO_MATCH: message(
        "This matches no repository that can get an issue. Archived ones and forks are left out. Change it below:"
    ),
    FileRefusalReason.TOO_MANY_REPOSITORIES: message(
        "A plan can have 200 repositories. Divide them by patterns or topics. Repositories that match:"
    ),
    FileRefusalReason.PRIVATE_NAME: message(
        "The issue would be public, and your text names a private repository. "
        "Leave the name out, or choose that repository too:"
    ),
    FileRefusalReason.ISSUE_TOO_LONG: message("This is too long for one issue. Shorten it, or have it planned."),
    FileRefusalReason.NO_WORK: SPLIT_REFUSAL_TEXTS[FileRefusalReason.NO_WORK],
    FileRefusalReason.TOO_MANY_ISSUES: SPLIT_REFUSAL_TEXTS[FileRefusalReason.TOO_MANY_ISSUES],
}


class TypedPlanPage(TypedDict):
    text: str
    repositories: str
    known: list[str]
    """The repositories that can be chosen."""
    preview: TypedPlanPreview | None
    is_plan: bool
    preflight: PreflightCard | None
    shown: str
    """The hash of what the preview shows."""
    error: str
    subject: str


async def may_type_plan(viewer: Viewer) -> bool:
    """Tell whether the viewer gets the box. It is hidden from those who are known to write in no repository."""
    if viewer.user is None:
        return False
    for repo in sorted(viewer.sees)[:MAX_ROLE_LOOKUPS]:
        if await viewer.has_permission(REQUIRED_PERMISSION, repo):
            return True
    return len(viewer.sees) > MAX_ROLE_LOOKUPS


async def handle_typed_plan(viewer: Viewer, request: Request) -> str | FormPage:
    """Show what the typed text would become, or have it split and return the path of its draft."""
    names = split_repository_names(request.form.get("repositories", ""))
    is_plan = "no_plan" not in request.form or request.form.get("do") == "plan"
    typed = TypedPlan(request.form.get("text", ""), names, is_plan=is_plan)
    if not (is_plan or viewer.operates):
        raise Forbidden(message("Only the person who runs ecos may start agents."))
    try:
        # The second click of a double click waits here, and then finds the issue and its draft.
        async with request.parts.get_shared(_create_lock):
            return await _preview_or_split(viewer, request, typed)
    except FileRefused as refusal:
        text = _REFUSAL_TEXTS.get(refusal.reason, _NOT_WRITTEN_TEXT)
        error = adapt_refusal_to_sandbox(text, refusal.reason, viewer)
        status = 403 if refusal.reason is FileRefusalReason.NO_RIGHT else 400
        return _show_box(viewer, typed, status=status, error=error, subject=refusal.subject)
    except UserMistake as mistake:
        return _show_box(viewer, typed, status=400, error=str(mistake))
    except Outage as outage:
        # Its text may name what the viewer may not see.
        structlog.get_logger().warning(f"dashboard: {outage}")
        error = message("GitHub or a part of ecos does not answer. Try again in a minute.")
        return _show_box(viewer, typed, status=503, error=error)


def _create_lock(parts: BotParts) -> asyncio.Lock:
    return asyncio.Lock()


async def _preview_or_split(viewer: Viewer, request: Request, typed: TypedPlan) -> str | FormPage:
    assert viewer.user is not None
    calls = request.parts.calls
    file, preview = await prepare_typed_plan(calls, typed, viewer.sees, is_operator=viewer.operates)
    home = preview.repositories[0]
    if not (await viewer.role(file.target)).is_at_least(REQUIRED_PERMISSION):
        raise FileRefused("", FileRefusalReason.NO_RIGHT, "that needs write access", home)
    if not file.is_plan:
        return await _check_or_start(viewer, request, typed, file, preview)
    if request.form.get("shown") != hash_text(preview.terms):
        return _show_box(viewer, typed, preview=preview)
    if preview.issue and preview.is_filed and not preview.draft:
        return f"/issues/{preview.issue.replace('#', '/')}"
    item = await write_master_issue(calls, viewer.user, file)
    if not (preview.draft or preview.is_filed):
        words = ("split",) if typed.is_plan else ("split", "--no-plan")
        await calls.submit_and_await_decision(DashboardCommandSubmitted(item, viewer.user, words))
    splits = [*list_open_drafts(item, request.parts.state, DraftPurpose.SPLIT)]
    return f"/drafts/{splits[-1]}" if splits else f"/issues/{home}/{item.number}"


async def _check_or_start(
    viewer: Viewer, request: Request, typed: TypedPlan, file: PlanFile, preview: TypedPlanPreview
) -> str | FormPage:
    """Save the test commands. Then start the agent if that button was pressed, or else show the preflight."""
    assert viewer.user is not None
    parts = request.parts
    form = request.form
    home = preview.repositories[0]
    save_commands = handle_command_buttons if "commands" in form else save_edited_commands
    error = ""
    try:
        await save_commands(viewer, request)
    except UserMistake as mistake:
        error = str(mistake)
    if not error and form.get("do") == "start" and form.get("shown") == hash_text(preview.terms):
        item = await start_without_plan(parts.calls, viewer.user, file)
        return f"/issues/{home}/{item.number}?then=review"
    preflight = await describe_preflight(viewer, None, parts, repository=home)
    if preflight and error:
        preflight["repositories"] = restore_edited_commands(preflight["repositories"], form)
    return _show_box(viewer, typed, preview=preview, preflight=preflight, status=400 if error else 200, error=error)


def _show_box(
    viewer: Viewer,
    typed: TypedPlan,
    *,
    preview: TypedPlanPreview | None = None,
    preflight: PreflightCard | None = None,
    status: int = 200,
    error: str = "",
    subject: str = "",
) -> FormPage:
    state = viewer.audience.state
    known = (repo for repo in viewer.sees if can_file_issues(repo, state))
    data: TypedPlanPage = {
        "text": typed.text,
        "repositories": join_repository_names(preview.repositories if preview else typed.repositories),
        "known": sorted(str(state.repositories[repo].snapshot.name) for repo in known),
        "preview": preview,
        "is_plan": typed.is_plan,
        "preflight": preflight,
        "shown": hash_text(preview.terms) if preview else "",
        "error": error,
        "subject": subject,
    }
    title = message("New plan") if typed.is_plan else message("Without planning")
    return FormPage("plan_files/typed.html", title, data, status)
