"""The page on which a person reads and approves one open draft, and edits it if it is a split.

The page is live only while a split is being written. So its text is the version that its form names.
"""

import re
from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass
from functools import partial

from bot.basics.vocabulary import DraftId, IssueId, Language, TextId
from bot.dashboard.drafts.editor import Editor, Problem, build_editor, describe_mistakes
from bot.dashboard.drafts.ended import NOT_OPEN_MESSAGE, build_approved_page, build_ended_page
from bot.dashboard.drafts.typed_input import TypedInput
from bot.dashboard.markdown import render_markdown
from bot.dashboard.page import BotParts, NotFoundWithPage, Page, Request, Viewer, format_iso_time
from bot.dashboard.starting.adoption import should_offer_adoption
from bot.dashboard.starting.buttons import get_together_choice
from bot.dashboard.starting.preflight import PreflightCard, describe_preflight
from bot.dashboard.submitting import format_item_path
from bot.dashboard.threads import run_in_thread
from bot.dashboard.translation import message
from bot.features.agents.split.approval import is_split_stale, list_issue_mistakes
from bot.features.agents.split.planner_choice import choose_planning_profile, has_planner
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.earlier_work.proposed import describe_proposed_waits
from bot.features.agents.split_drafts.earlier_work.waits import remove_waits
from bot.features.agents.split_drafts.inheritance import inherit_needs
from bot.features.agents.split_drafts.texts import TEXTS
from bot.features.oversight.review.data import NamedItem
from bot.features.plans.drafts.handlers import APPROVAL_PERMISSION
from bot.features.plans.drafts.session_quotes import are_quotes_outdated
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft, find_revision
from bot.features.plans.drafts.texts import can_be_approved, describe_activity
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftAuthorKind, DraftPurpose
from bot.state.model import State
from bot.text.earlier_wording import update_wording


@dataclass(frozen=True, slots=True)
class Writing:
    """Who writes a split that has no text yet, and how far that has got."""

    profile: str
    """The profile whose agent plans, if one does."""
    has_planner: bool
    activity: str
    revises: DraftId | None


@dataclass(frozen=True, slots=True)
class DraftPage:
    """The data of a draft's page."""

    draft: DraftId
    item: NamedItem
    target: str
    purpose: str
    asked: str | None
    url: str
    text: str | None
    """The draft in Markdown, if it is written and the viewer may read it."""
    can_approve: bool
    version: TextId | None
    problems: Sequence[Problem]
    together: bool | None = None
    preflight: PreflightCard | None = None
    waits: Sequence[str] = ()
    """What the ticked issues will wait for outside their plan."""
    offers_adoption: bool = False
    html: str = ""
    """The whole text, or of a split the introduction."""
    is_by_model: bool = False
    signature_html: str = ""
    """The paragraph of a split's introduction that says which model wrote it."""
    notes_html: str = ""
    """The rest of that introduction."""
    issues: Sequence[comment.WrittenIssue] = ()
    """The ticked issues, as an approval reads them."""
    unticked: Sequence[str] = ()
    dependencies: Sequence[comment.WrittenDependency] = ()
    """The ticked dependencies of existing issues."""
    ending: str = ""
    """What gets no issue, in HTML."""
    editor: Editor | None = None
    writing: Writing | None = None
    revision: DraftId | None = None
    """The draft that is being written to replace this one."""


async def _show_draft(viewer: Viewer, request: Request) -> DraftPage:
    name = DraftId(request.path["draft"])
    page = await describe_draft(name, viewer, request.parts, TypedInput())
    if page is None:
        ended = build_approved_page(name, viewer) or await build_ended_page(name, viewer, request.parts, TypedInput())
        raise NotFoundWithPage(NOT_OPEN_MESSAGE, ended)
    return page


async def read_draft_text(draft: Draft, viewer: Viewer) -> str | None:
    """Return the text of ``draft`` if the viewer may approve it and sees all that it cites."""
    audience = viewer.audience
    may_read_text = (
        await viewer.has_permission(APPROVAL_PERMISSION, draft.item.repo)
        and all(audience.can_see_item(cited.item) for cited in (*draft.cites, *draft.stands))
        and not are_quotes_outdated(draft, audience.state, audience.words)
    )
    return audience.words(draft.body) if may_read_text and draft.body else None


def narrow_to_readers(viewer: Viewer, item: IssueId) -> Audience:
    """Return the audience that sees only what both the viewer and the readers of ``item`` see."""
    audience = viewer.audience
    return replace(audience, where=audience.state.repositories[item.repo].snapshot)


async def describe_draft(
    name: DraftId, viewer: Viewer, parts: BotParts, typed: TypedInput, problems: Sequence[Problem] = ()
) -> DraftPage | None:
    """Return the page of a draft with ``typed`` in its form, or None if there is no such page."""
    # The viewer's state is from before a form's edit.
    draft = OPEN_DRAFTS.of(parts.state).get(name)
    if draft is None or draft.item not in viewer.audience.state.items:
        return None
    item = viewer.describe_item(draft.item)
    text = await read_draft_text(draft, viewer)
    page = DraftPage(
        draft=name,
        item=item,
        target=format_item_path(viewer, draft.item),
        purpose=draft.purpose.value,
        asked=format_iso_time(draft.at),
        url=f"{item.url}#issuecomment-{draft.comment}" if draft.comment else item.url,
        text=text,
        can_approve=can_be_approved(draft.purpose, text or ""),
        version=draft.body if text else None,
        problems=problems,
        is_by_model=draft.engine is DraftAuthorKind.CREW,
    )
    if draft.purpose is not DraftPurpose.SPLIT:
        html = await run_in_thread(render_markdown, text or "", parts.pages)
        return replace(page, html=html) if draft.body else None
    if draft.body is None:
        return replace(page, writing=_describe_writing(draft, viewer, parts))
    together = await get_together_choice(viewer, draft.item)
    page = replace(page, together=together if None in (together, typed.together) else typed.together)
    if not text:
        return page
    readers = narrow_to_readers(viewer, draft.item)
    build = partial(
        build_editor,
        is_from_outline=draft.engine is DraftAuthorKind.TEMPLATE,
        has_planner=has_planner(parts.calls.ports, draft.agent),
    )
    offers_adoption = should_offer_adoption(draft.item, viewer, parts)
    return replace(
        await run_in_thread(_add_saved_split, page, text, parts.pages),
        editor=await run_in_thread(build, text, draft.item, readers, typed),
        preflight=await describe_preflight(viewer, draft.item, parts, offers_adoption=offers_adoption),
        waits=await run_in_thread(describe_proposed_waits, text, draft.item, viewer.audience),
        offers_adoption=offers_adoption,
        problems=problems or await run_in_thread(list_saved_problems, draft, parts.state, readers),
        revision=find_revision(name, parts.state),
    )


def list_saved_problems(draft: Draft, state: State, readers: Audience) -> list[Problem]:
    """List why the saved version of a split could not be approved."""
    if is_split_stale(draft, state):
        return [
            Problem(
                message(
                    "The plan has changed since this draft was made, so it cannot be approved. "
                    "Reject it, and split the plan again."
                )
            )
        ]
    return [*describe_mistakes(list_issue_mistakes(draft, state, readers.words), readers)]


def _describe_writing(draft: Draft, viewer: Viewer, parts: BotParts) -> Writing:
    ports = parts.calls.ports
    return Writing(
        profile=choose_planning_profile(ports.planning_profile, draft.agent),
        has_planner=has_planner(ports, draft.agent),
        activity=str(describe_activity(draft, viewer.audience.language)),
        revises=draft.revises,
    )


def _extract_introduction(text: str) -> str:
    """Return what precedes the first checkbox or issue of a draft. A line of a diff can look like a checkbox."""
    for found in re.finditer(r"\n(`{3,})diff\n.*?\n\1(?=\n)|\n- \[|\n### ", text, re.DOTALL):
        if not found[1]:
            return text[: found.start()]
    return text


def _add_saved_split(page: DraftPage, text: str, github_url: str) -> DraftPage:
    """Add to ``page`` the introduction of a split, what an approval would file, and what gets no issue."""
    draft = comment.parse_split_draft(text)
    introduction = re.sub(r"\A#.*", "", update_wording(remove_waits(_extract_introduction(text)))).strip()
    for language in Language:  # The page has a field for feedback.
        introduction = introduction.replace(TEXTS[language].how_to_give_feedback(), "")
    signature, _, notes = introduction.partition("\n\n") if page.is_by_model else ("", "", introduction)
    needs = inherit_needs({issue.key: issue.needs for issue in draft.issues}, draft.unticked_needs)
    return replace(
        page,
        html=render_markdown(introduction, github_url),
        signature_html=render_markdown(signature, github_url),
        notes_html=render_markdown(comment.remove_plan_title(notes), github_url),
        issues=[replace(issue, needs=needs[issue.key]) for issue in draft.issues],
        unticked=sorted(draft.unticked),
        dependencies=[row for row in comment.parse_dependencies(text) if row.ticked],
        ending=render_markdown(comment.extract_closing_sections(text), github_url),
    )


DRAFT_PAGE = Page(
    "/drafts/{draft}", message("Draft"), "draft.html", _show_draft, live_while=lambda page: page.writing is not None
)
PAGES = (DRAFT_PAGE,)
