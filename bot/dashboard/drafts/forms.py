"""Handles the buttons of a draft's page. If one fails, the page comes back with all that the person typed."""

from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from functools import partial

import structlog

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import DraftId, TextId
from bot.dashboard.drafts.editor import Problem, describe_mistakes
from bot.dashboard.drafts.ended import NOT_OPEN_MESSAGE, build_ended_page
from bot.dashboard.drafts.page import (
    DRAFT_PAGE,
    describe_draft,
    list_saved_problems,
    narrow_to_readers,
    read_draft_text,
)
from bot.dashboard.drafts.typed_input import TypedInput, read_typed_input
from bot.dashboard.page import Forbidden, FormNotice, FormPage, NotFound, Request, Viewer
from bot.dashboard.starting.adoption import handle_adoption
from bot.dashboard.starting.buttons import get_together_choice, record_together_choice
from bot.dashboard.starting.command_forms import handle_command_buttons, save_edited_commands
from bot.dashboard.starting.command_rows import restore_edited_commands
from bot.dashboard.submitting import (
    DECISION_TIMEOUT_SECONDS,
    PageOutdated,
    authorize_form_item,
    format_item_path,
    raise_if_refused,
    submit_for_decision,
)
from bot.dashboard.threads import run_in_thread
from bot.dashboard.translation import message
from bot.features.agents.split.editing import DraftFields, write_fields
from bot.features.agents.split.feedback_text import MAX_PLAN_FEEDBACK_LENGTH
from bot.features.agents.split.planner_choice import has_planner
from bot.features.agents.split.writer import COMMENT_PADDING
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.comment import parse_split_draft
from bot.features.agents.split_drafts.texts import SplitRefused
from bot.features.plans.drafts.comment_check import find_placement_flaw, find_text_flaw, is_same_text
from bot.features.plans.drafts.comment_editing import DraftCommentEditSubmitted
from bot.features.plans.drafts.handlers import APPROVAL_PERMISSION, make_draft_id
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft, find_revision
from bot.record.action import make_action_id
from bot.record.draft import DraftAuthorKind, DraftPurpose
from bot.record.inbound import Actor, DashboardCommandSubmitted
from bot.record.message import MistakeKind
from bot.record.policy import AGENT_NAME_PATTERN
from bot.record.text import Span
from bot.system.tasks import wait_for

_CHANGED_MESSAGE = message(
    "This has changed since you loaded the page. What you typed is kept below, and is not saved yet. Read it again."
)
_ENDED_MESSAGE = message("This has changed since you loaded the page: the draft is no longer open.")
_OUTAGE_MESSAGE = message(
    "GitHub or a part of ecos does not answer, so this is not confirmed. "
    "What you typed is kept below. Try again in a minute."
)
_HIDDEN_TEXT_MESSAGE = message("Remove what GitHub could hide: `<!`, `<?`, link definitions and invisible characters.")
SAVED_MESSAGE = message("Your changes are saved, also in the comment on GitHub.")
_SAVED_WITH_PROBLEMS_MESSAGE = message("Saved, but the draft cannot be approved until you fix the errors below.")
_WORDS_NOT_SAVED_MESSAGE = message(
    "Your edits are saved. Answers and feedback are not: they count only if you ask for a revision now."
)
_PLAN_ANEW_FEEDBACK = "The last draft only follows the outline. Read the code, and plan the work properly."


class _Refused(UserMistake):
    """Raised with the problems of single issues of a draft."""

    def __init__(self, problems: Sequence[Problem]) -> None:
        super().__init__(problems[0].text)
        self.problems = problems


@dataclass(frozen=True, slots=True)
class _Submission:
    """A submitted form of an open draft, from somebody who may approve that."""

    viewer: Viewer
    user: Actor
    request: Request
    name: DraftId
    draft: Draft
    shown: TextId
    """The version that the page showed."""
    typed: TypedInput


type _Outcome = str | FormNotice | FormPage
"""The path or the page that follows a button."""
_Button = Callable[[_Submission], Awaitable[_Outcome]]


async def _handle_form(press: _Button, viewer: Viewer, request: Request) -> _Outcome:
    """Check the viewer's access and run a button. Return the path to go to, or the page with the problems."""
    assert viewer.user is not None
    name = DraftId(request.form.get("draft", ""))
    shown = TextId(request.form.get("version", ""))
    typed = await run_in_thread(read_typed_input, request.form, viewer.audience.words(shown) or "")
    problems: Sequence[Problem]
    status = 400
    try:
        item = await authorize_form_item(viewer, request, APPROVAL_PERMISSION)
        draft = OPEN_DRAFTS.of(request.parts.state).get(name)
        if draft is not None and draft.item == item:
            return await press(
                _Submission(
                    viewer=viewer, user=viewer.user, request=request, name=name, draft=draft, shown=shown, typed=typed
                )
            )
        problems = [Problem(_ENDED_MESSAGE)]
    except Forbidden, NotFound:
        raise
    except PageOutdated:
        problems = [Problem(_CHANGED_MESSAGE)]
    except _Refused as refusal:
        problems = refusal.problems
    except UserMistake as mistake:
        problems = [Problem(str(mistake))]
    except (Outage, TimeoutError) as outage:
        structlog.get_logger().warning(f"dashboard: a draft's form is not decided yet: {outage!r}")
        problems = [Problem(_OUTAGE_MESSAGE)]
        status = 503
    return replace(await _show_form_again(name, viewer, request, typed, problems), status=status)


async def _show_form_again(
    name: DraftId, viewer: Viewer, request: Request, typed: TypedInput, problems: Sequence[Problem]
) -> FormPage:
    """Return the draft's page with ``typed`` in its form, or else a page from which that can be copied."""
    page = None
    with suppress(Outage):
        page = await describe_draft(name, viewer, request.parts, typed, problems)
    if page is None or page.text is None:
        error = problems[0].text if problems else _OUTAGE_MESSAGE
        return await build_ended_page(name, viewer, request.parts, typed, error)
    if page.preflight and problems:
        page.preflight["repositories"] = restore_edited_commands(page.preflight["repositories"], request.form)
    return FormPage(DRAFT_PAGE.template, DRAFT_PAGE.title, page, 200)


async def _save_draft(form: _Submission) -> _Outcome:
    await save_edited_commands(form.viewer, form.request)
    return await _save_edited_issues(form)


async def _save_edited_issues(form: _Submission) -> _Outcome:
    """Save the edits. What is typed or chosen, and is no part of the draft, stays in the form."""
    await _store_edits(form)
    typed = form.typed
    preselected = await get_together_choice(form.viewer, form.draft.item)
    has_problems = await _has_saved_problems(form)
    if not typed.words_for_planner and typed.together in (None, preselected):
        path = f"/drafts/{form.name}"
        return FormNotice(_SAVED_WITH_PROBLEMS_MESSAGE, path) if has_problems else path
    page = await _show_form_again(form.name, form.viewer, form.request, typed, ())
    saved = _SAVED_WITH_PROBLEMS_MESSAGE if has_problems else SAVED_MESSAGE
    return replace(page, confirmation=_WORDS_NOT_SAVED_MESSAGE if typed.words_for_planner else saved)


async def _has_saved_problems(form: _Submission) -> bool:
    state = form.request.parts.state
    draft = OPEN_DRAFTS.of(state).get(form.name)
    if draft is None or draft.purpose is not DraftPurpose.SPLIT:
        return False
    return bool(await run_in_thread(list_saved_problems, draft, state, narrow_to_readers(form.viewer, draft.item)))


async def _change_commands(form: _Submission) -> _Outcome:
    """Do what a button beside the test commands says, and save the edits."""
    await handle_command_buttons(form.viewer, form.request)
    outcome = await _save_edited_issues(form)
    return f"{outcome}#preflight" if isinstance(outcome, str) else outcome


async def _adopt_and_save(form: _Submission) -> _Outcome:
    """Let ecos keep GitHub up to date, and save the edits."""
    await handle_adoption(form.viewer, form.request)
    return await _save_draft(form)


async def _approve_draft(form: _Submission) -> str:
    """Save the edits, approve exactly that version, and return the path of the plan."""
    if form.typed.words_for_planner:
        raise UserMistake(
            message(
                "The planner has not seen your answers or feedback. "
                "Ask for a revision, or empty those fields and approve."
            )
        )
    await save_edited_commands(form.viewer, form.request)
    version = await _store_edits(form)
    await _require_scripts(form, version)
    parts = form.request.parts
    plan = form.draft.item
    if form.typed.together is not None:
        # First, since a runner may take the issues as soon as they are filed.
        await record_together_choice(plan, form.viewer, parts, together=form.typed.together)
    command = DashboardCommandSubmitted(plan, form.user, ("approve", form.name), version)
    answers = await submit_for_decision(parts, command)
    for answer in answers:
        if isinstance(answer, SplitRefused):
            mistakes = describe_mistakes(answer.mistakes, narrow_to_readers(form.viewer, plan))
            raise _Refused([Problem(message("It is not approved, and nothing was filed.")), *mistakes])
    raise_if_refused(answers, plan, form.viewer)
    section = "masters" if plan in form.viewer.audience.work.masters else "issues"
    return f"/{section}/{format_item_path(form.viewer, plan)}"


async def _require_scripts(form: _Submission, version: TextId) -> None:
    """Refuse a script that ``ecos up`` lacks. A server cannot tell, and the approval refuses a malformed name."""
    preflight = form.request.parts.preflight
    if not (preflight and preflight.editor and form.draft.purpose is DraftPurpose.SPLIT):
        return
    for issue in parse_split_draft(form.viewer.audience.words(version) or "").issues:
        if AGENT_NAME_PATTERN.fullmatch(issue.script) and not await preflight.editor.has_script(issue.script):
            text = message("Nothing was filed, since profiles.yml has no script of this name. Correct it.")
            raise _Refused([Problem(text, issue.key)])


async def _reject_draft(form: _Submission) -> str:
    if form.draft.body != form.shown:
        raise PageOutdated
    command = DashboardCommandSubmitted(form.draft.item, form.user, ("reject", form.name), form.shown)
    raise_if_refused(await submit_for_decision(form.request.parts, command), command.item, form.viewer)
    return "/"


async def _revise_draft(form: _Submission) -> str:
    """Save the edits, give the answers and the feedback to the planner, and return the path of the new draft."""
    calls = form.request.parts.calls
    words = form.typed.words_for_planner
    await _require_editable(form)
    if not has_planner(calls.ports, form.draft.agent):
        raise UserMistake(message("A revision needs a planner: your coding agent, or a model."))
    if not words and form.draft.engine is DraftAuthorKind.TEMPLATE:
        words = _PLAN_ANEW_FEEDBACK  # As feedback, it keeps the planner and the person's edits.
    if not words:
        raise UserMistake(message("Answer a question, or say what the planner should change."))
    if len(words) > MAX_PLAN_FEEDBACK_LENGTH:
        raise UserMistake(
            message("Shorten your answers and feedback: with their questions, they may have 6,000 characters.")
        )
    if "<!--" in words:  # The planner would not get what follows.
        raise UserMistake(_HIDDEN_TEXT_MESSAGE)
    await save_edited_commands(form.viewer, form.request)
    version = await _store_edits(form)
    plan = form.draft.item
    text = calls.build_text(words, plan)
    command = DashboardCommandSubmitted(plan, form.user, ("split",), version, Span(text.id, 0, len(text.content)))
    cause, answers = await wait_for(calls.submit_and_await_decision(command, text), DECISION_TIMEOUT_SECONDS)
    raise_if_refused(answers, plan, form.viewer)
    return f"/drafts/{make_draft_id(cause, plan)}"


async def _require_editable(form: _Submission) -> str:
    """Return the current text of the draft. Raises UserMistake if the viewer cannot change it now."""
    text = await read_draft_text(form.draft, form.viewer)
    if text is None or form.draft.purpose is not DraftPurpose.SPLIT:
        raise UserMistake(NOT_OPEN_MESSAGE)
    if find_revision(form.name, form.request.parts.state):
        raise UserMistake(
            message("A revision is being written, and would not have these changes. Make them in the new draft.")
        )
    return text


async def _store_edits(form: _Submission) -> TextId:
    """Make what the form shows the current version of the draft, and return that version.

    Raises PageOutdated if the draft has a change that the person has not seen.
    """
    changes = form.typed.changes
    if not changes:
        if form.draft.body != form.shown:
            raise PageOutdated
        return form.shown
    current_text = await _require_editable(form)
    if problems := [*_check_fields(changes)]:
        raise _Refused([Problem(message("Your changes are not saved yet.")), *problems])
    readers = narrow_to_readers(form.viewer, form.draft.item)
    shown_text = readers.words(form.shown) or ""
    text = await run_in_thread(write_fields, shown_text, changes, readers.language)
    if form.draft.body and is_same_text(text, current_text):  # The form was sent twice.
        return form.draft.body
    if form.draft.body != form.shown:
        raise PageOutdated
    if find_placement_flaw(text, COMMENT_PADDING):
        raise UserMistake(message("The draft would not fit into one comment on GitHub. Shorten some texts."))
    if find_text_flaw(text):
        raise UserMistake(_HIDDEN_TEXT_MESSAGE)
    return await wait_for(_write_on_github(form, text), DECISION_TIMEOUT_SECONDS)


def _check_fields(changes: DraftFields) -> Iterator[Problem]:
    """Yield a problem for each value that a draft cannot hold."""
    for name, value in changes.items():
        key, _, field = name.partition(".")
        if field == "title" and not value and key != comment.PLAN_KEY:
            yield Problem(message("It needs a title. To leave an issue out, untick it."), key)
        elif field == "passages" and not comment.are_passages_readable(value):
            yield Problem(message("Give the plan’s lines as numbers, such as `3-10, 14`."), key)
        elif find_text_flaw(value) is MistakeKind.DRAFT_HIDES:
            yield Problem(_HIDDEN_TEXT_MESSAGE, key)


async def _write_on_github(form: _Submission, words: str) -> TextId:
    """Have ``words`` written into the draft's comment, wait until they are the draft's, and return their version."""
    parts = form.request.parts
    plan = form.draft.item
    text = parts.calls.build_text(words, plan)
    edit = DraftCommentEditSubmitted(plan, form.name, form.user, form.shown, text.id)
    cause, answers = await parts.calls.submit_and_await_decision(edit, text)
    raise_if_refused(answers, plan, form.viewer)
    action_id = make_action_id(cause, 0)
    await parts.calls.replica.wait_until(lambda: action_id not in parts.state.outbox)
    draft = OPEN_DRAFTS.of(parts.state).get(form.name)
    if draft is None or draft.body is None:
        raise UserMistake(_ENDED_MESSAGE)
    if is_same_text(form.viewer.audience.words(draft.body), words):
        return draft.body
    if draft.body != form.shown:
        raise PageOutdated
    if any(isinstance(outcome, str) for outcome in parts.calls.list_outcomes(cause)):
        raise UserMistake(
            message(
                "GitHub refused the edit. Check that the draft’s comment still exists, and that ecos may write there."
            )
        )
    raise UserMistake(
        message(
            "Nothing is saved: the comment on GitHub is missing, or has an edit that ecos has not read yet. "
            "Try again in a few minutes."
        )
    )


DRAFT_BUTTONS = {
    "/actions/adopt-and-save": partial(_handle_form, _adopt_and_save),
    "/actions/approve": partial(_handle_form, _approve_draft),
    "/actions/reject": partial(_handle_form, _reject_draft),
    "/actions/save-draft": partial(_handle_form, _save_draft),
    "/actions/accept-tests": partial(_handle_form, _change_commands),
    "/actions/revise": partial(_handle_form, _revise_draft),
}
