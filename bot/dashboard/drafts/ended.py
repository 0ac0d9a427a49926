"""Builds the page of a draft that is not open: how it ended, where to go on, and what the person had typed."""

from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import DraftId
from bot.crews import serialization
from bot.dashboard.drafts.typed_input import TypedInput
from bot.dashboard.page import BotParts, FormPage, Viewer
from bot.dashboard.submitting import format_item_path
from bot.dashboard.translation import message
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.plans.drafts.handlers import APPROVAL_PERMISSION
from bot.features.plans.drafts.inbounds import BRIEF_STEP, CrewReported, CrewStepped, make_step_cause
from bot.features.plans.drafts.table import SECTION_TABLES, list_open_drafts
from bot.features.plans.drafts.texts import explain_crew_fault
from bot.orchestrator.why.cause_history import read_cause_events
from bot.record.draft import CrewFault, DraftPurpose
from bot.record.draft_keys import make_report_cause
from bot.record.inbound import Inbound
from bot.record.payload import Received

NOT_OPEN_MESSAGE = message("This draft is not open, or you may not see it.")


@dataclass(frozen=True, slots=True)
class EndedDraft:
    """The data of ``draft/ended.html``."""

    error: str
    unsaved: Sequence[tuple[str, str]]
    """The name and typed value of each changed field."""
    wish: str
    """The answers and feedback that no draft follows."""
    fault: str = ""
    """Why no draft was written."""
    plan_path: str = ""
    draft_path: str = ""
    """The page of the draft that is open for the same plan."""


def build_approved_page(name: DraftId, viewer: Viewer) -> FormPage | None:
    """Return the page that says that the draft was approved, if it is the last one that a visible issue got."""
    state = viewer.audience.state
    items = [plan for plan, split in SPLITS.of(state).items() if split.draft == name and not split.undone]
    for table in SECTION_TABLES.values():
        items += [item for item, section in table.of(state).items() if section.approved_draft == name]
    if not items or items[0] not in state.items:
        return None
    page = "masters" if items[0] in viewer.audience.work.masters else "issues"
    plan_path = f"/{page}/{format_item_path(viewer, items[0])}"
    approved = EndedDraft(error=message("This draft is approved."), unsaved=(), wish="", plan_path=plan_path)
    return FormPage("draft/ended.html", message("Draft"), approved)


async def build_ended_page(
    name: DraftId, viewer: Viewer, parts: BotParts, typed: TypedInput, error: str = NOT_OPEN_MESSAGE
) -> FormPage:
    """Return the page for a draft that cannot be shown. It is the same for a hidden draft as for a missing one."""
    ended = EndedDraft(error, [*typed.changes.items()], typed.words_for_planner)
    state = viewer.audience.state
    report = _read_inbound(make_report_cause(name), parts)
    if (
        isinstance(report, CrewReported)
        and report.item in state.items
        and await viewer.has_permission(APPROVAL_PERMISSION, report.item.repo)
    ):
        open_splits = [*list_open_drafts(report.item, state, DraftPurpose.SPLIT)]
        ended = replace(
            ended,
            plan_path=f"/issues/{format_item_path(viewer, report.item)}",
            draft_path=f"/drafts/{open_splits[-1]}" if open_splits else "",
        )
        if report.fault is CrewFault.EMPTY:
            ended = replace(ended, error=message("ecos found nothing to propose."))
        elif report.body is None:
            fault = report.fault and explain_crew_fault(
                report.fault, report.flaws, state.policy.language, is_sandbox=state.is_sandbox, agent=report.agent
            )
            ended = replace(ended, error=message("No draft was written."), fault=str(fault or ""))
        if report.body is None:
            ended = replace(ended, wish=_read_plan_feedback(name, parts))
    return FormPage("draft/ended.html", message("Draft"), ended, 404)


def _read_plan_feedback(name: DraftId, parts: BotParts) -> str:
    """Return the feedback that the planner of a draft got, unless there was none or it is erased."""
    step = _read_inbound(make_step_cause(name, BRIEF_STEP), parts)
    text = parts.ledger.get_text(step.answer) if isinstance(step, CrewStepped) else None
    try:
        feedback = serialization.parse_brief(text or "").wish
    except serialization.MalformedJson:
        return ""
    return feedback.words if feedback else ""


def _read_inbound(cause: str, parts: BotParts) -> Inbound | None:
    payloads = (event.payload for event in read_cause_events(cause, parts.ledger))
    return next((payload.inbound for payload in payloads if isinstance(payload, Received)), None)
