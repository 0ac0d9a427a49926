"""The page of one issue, which shows what ecos knows about it, and what a person can start there."""

from typing import TypedDict

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId, Permission
from bot.dashboard.controls import Control, iter_turn_controls, select_usable_controls, shows_commands
from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.issue.description import has_section_edited_on_github, render_description
from bot.dashboard.issue.labels import LabelNames
from bot.dashboard.issue.links import ChangeNotice, IssueLinks, describe_change, describe_links
from bot.dashboard.issue.similar import (
    LikelyPlanRow,
    SimilarItemFinder,
    SimilarRow,
    describe_likely_plans,
    describe_similar_items,
)
from bot.dashboard.operation import Operation
from bot.dashboard.page import BotParts, Page, Request, Viewer
from bot.dashboard.questions import QuestionRow, describe_open_question
from bot.dashboard.runs.access import may_start_agents
from bot.dashboard.runs.pages import describe_run
from bot.dashboard.runs.rows import AttemptRow, RunRow
from bot.dashboard.starting.buttons import (
    StartButtons,
    act_as_operator,
    offer_buttons,
)
from bot.dashboard.threads import run_in_thread
from bot.dashboard.translation import message
from bot.features.agents.runs.bookings.limits import is_base_failing
from bot.features.agents.runs.service.issue_text import hash_issue_text, is_text_trusted
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.agents.runs.turns.texts import TurnDescription, describe_turn
from bot.features.agents.tools.answering import MAX_ANSWER_LENGTH
from bot.features.oversight.review.data import NamedItem, RevertRow
from bot.features.oversight.review.reverts import describe_reverts
from bot.features.pulls.merging.request.repair_advice import may_offer_repair
from bot.github.own.attribution import OTHER_ECOS_ACCOUNT, PLACEHOLDER_SLUG
from bot.github.own.seal import find_seal
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.snapshots import Actor
from bot.record.text import read_span
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import ClaimStage, find_closing_pull
from bot.state.feature_tables.plan_feedback import list_early_feedback
from bot.state.feature_tables.repair_causes import find_issue_for_repair, list_open_repair_requests
from bot.state.feature_tables.repairs import get_right_to_ask, is_persons_pull
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from bot.text.advice import fit_on_one_line, get_fact, list_command_lines
from bot.text.hidden_text import strip_hidden_text
from bot.text.markdown.strip import strip_markdown
from bot.work.plan import is_finished_plan
from bot.work.reasons import WorkStatus
from bot.work.repairs import takes_early_feedback
from bot.work.runnable import is_plan, list_issues_to_request
from bot.work.status import is_open_issue_in_served_repo
from bot.work.suggestions import find_wholes, list_newest_suggestions
from bot.work.texts import render_reason

_REVIEW_CAUSES = (TurnCause.REVIEW, TurnCause.CHECKS_PENDING)
_CAUSES_WITH_OWN_CONTROL = (
    TurnCause.QUESTION,
    TurnCause.NO_CHANGE,
    TurnCause.DROP_PROPOSED,
    TurnCause.UNREPAIRED,
    TurnCause.DROPPED,
    TurnCause.PROPOSAL,
)
"""The causes for which another part of the page has the control, such as the box for an answer, or Unlink."""
_OPERATIONS_IN_HEADER = (Operation.RUN, Operation.SPLIT)


class ShownText(TypedDict):
    item: NamedItem
    author: str | None
    text: str
    version: str


class ApprovalPage(ShownText):
    may_approve: bool


class ClosingPullRow(TypedDict):
    """The pull request of an issue, with what the form to ask for changes needs."""

    item: NamedItem
    changes_asked: bool
    wishes: list[str]
    may_ask: bool
    longest: int


class TurnAdvice(TypedDict):
    """What happens next at an issue, as its page shows it."""

    fact: str
    commands: list[str]
    """The labelled commands for what the viewer has no control for."""
    controls: list[Control]


class IssuePage(ShownText):
    status: str
    reasons: list[str]
    plans: list[NamedItem]
    """The plans whose work the issue is, the nearest first."""
    labels: list[str]
    unnamed_labels: int
    description_html: str
    has_edited_section: bool
    links: IssueLinks
    change: ChangeNotice | None
    likely_plans: list[LikelyPlanRow]
    suggested_items: int
    """How many items are suggested for it, if it is a plan."""
    similar: list[SimilarRow]
    reverts: list[RevertRow]
    turn: TurnDescription | None
    turn_advice: TurnAdvice | None
    is_plan: bool
    can_be_closed: bool
    buttons: StartButtons
    base_fails: bool
    requested: bool
    has_profiles: bool
    may_stop: bool
    may_remark: bool
    """Whether the viewer can send feedback to the agent at work, although there is no pull request yet."""
    remarks: list[str]
    """What people have asked of its agent before there was a pull request, oldest first."""
    longest: int
    """The most characters of one feedback text."""
    question: QuestionRow | None
    pull_request: ClosingPullRow | None
    run: RunRow | None
    attempts: list[AttemptRow]
    awaits_review: bool
    opens_review: bool
    """Whether the viewer has just started the issue, so that the page gives way to the review once that is due."""


async def _show_issue(viewer: Viewer, request: Request) -> IssuePage:
    parts = request.parts
    item = viewer.find_item(**request.path)
    audience = viewer.audience
    work = viewer.audience.work
    standing = work.explain_status(item)
    language = audience.state.policy.language
    reasons = (
        render_reason(reason, audience.render_short_name, language, audience.words)
        for reason in standing.reasons
        if not (reason.taken and reason.taken.stage is ClaimStage.IN_REVIEW)  # The status says that.
    )
    has_work = bool(list_issues_to_request(item, work))
    buttons = await offer_buttons(viewer, item, has_work_to_run=has_work)
    runs_alone = buttons["run"] and not is_plan(item, work)
    is_waiting = standing.status in (WorkStatus.READY, WorkStatus.BLOCKED)
    is_requested = is_waiting and item in RUN_REQUESTS.of(audience.state)
    may_triage = await viewer.has_permission(Permission.TRIAGE, item.repo)
    details = await describe_run(viewer, parts, item) if item in AGENT_RUNS.of(audience.state) else None
    # An edit after the request withdraws the approval, and Run then asks for it again.
    is_withdrawn = is_requested and await _needs_approval(viewer, item, parts)
    turn, advice = await run_in_thread(_describe_turn, viewer, item)
    if advice:
        usable = await select_usable_controls(advice["controls"], viewer, parts)
        advice["controls"] = [control for control in usable if control.operation not in _OPERATIONS_IN_HEADER]
        if not await shows_commands(usable, viewer.describe_item(item), viewer):
            advice["commands"] = []
    shown_text = _describe_text(viewer, item, with_note=False)
    labels = await parts.get_shared(LabelNames).find_labels(item)
    (found,) = await parts.get_shared(SimilarItemFinder).find((item,), viewer)
    return {
        **shown_text,
        "plans": [viewer.describe_item(whole) for whole in find_wholes(item, work) if whole in work.masters],
        "labels": labels.names,
        "unnamed_labels": labels.unnamed_count,
        "description_html": await run_in_thread(render_description, item, shown_text["text"], viewer),
        "has_edited_section": has_section_edited_on_github(item, viewer),
        "links": await describe_links(item, viewer),
        "change": await describe_change(request.query, viewer),
        "likely_plans": await describe_likely_plans(item, found, viewer),
        "suggested_items": len(list_newest_suggestions(item, work)),
        "similar": [row for row in await describe_similar_items(item, found, viewer) if not row["linked"]],
        "status": standing.status.value,
        "reasons": [strip_markdown(reason) for reason in reasons],
        "reverts": describe_reverts(item, audience, language),
        "turn": turn,
        "turn_advice": advice,
        "awaits_review": turn is not None and turn["cause"] in _REVIEW_CAUSES,
        "opens_review": request.query.get("then") == "review" and work.is_open(item),
        "is_plan": item in work.masters,
        "can_be_closed": is_finished_plan(item, work),
        "buttons": buttons | {"run": buttons["run"] or is_withdrawn},
        "base_fails": runs_alone and is_base_failing(item.repo, parts.state),
        "requested": is_requested and not is_withdrawn,
        "has_profiles": may_triage and bool(PROFILE_ACCOUNTS.of(parts.state)),
        "may_stop": is_requested and may_triage,
        "may_remark": may_triage
        and standing.status is WorkStatus.IN_PROGRESS
        and takes_early_feedback(item, audience.state),
        # Feedback may come from the terminal, or from a thread that the issue's readers cannot see.
        "remarks": _read_early_feedback(viewer, item) if may_triage else [],
        "longest": MAX_ANSWER_LENGTH,
        "question": await describe_open_question(viewer, item),
        "pull_request": await _describe_pull(viewer, item),
        "run": details.run if details else None,
        "attempts": details.attempts if details else [],
    }


def _read_early_feedback(viewer: Viewer, item: IssueId) -> list[str]:
    audience = viewer.audience
    texts = (read_span(feedback.words, audience.words) for feedback in list_early_feedback(item, audience.state))
    return [reveal_hidden_characters(text) for text in texts if text]


def _describe_turn(viewer: Viewer, item: IssueId) -> tuple[TurnDescription | None, TurnAdvice | None]:
    """Describe what happens next at ``item``. The advice has the controls for a viewer with all access."""
    audience = viewer.audience
    finder = TurnFinder(audience.work, viewer.live)
    description = describe_turn(item, finder, audience, audience.state.policy.language)
    if description is None or (turn := finder.find_turn(item)) is None:
        return None, None
    words = description["words"]
    advice = TurnAdvice(
        fact=get_fact(words),
        commands=[] if turn.cause in _CAUSES_WITH_OWN_CONTROL else list_command_lines(words),
        controls=[*iter_turn_controls(turn, viewer)],
    )
    return description | {"words": fit_on_one_line(str(words))}, advice


async def _show_text_to_approve(viewer: Viewer, request: Request) -> ApprovalPage:
    """Return the data of the page on which a person approves an issue's text for agents.

    This page is not live, so that its form names the text that was read.
    """
    item = viewer.find_item(**request.path)
    text_data = _describe_text(viewer, item, with_note=True)
    return {**text_data, "may_approve": await _needs_approval(viewer, item, request.parts)}


def _describe_text(viewer: Viewer, item: IssueId, *, with_note: bool) -> ShownText:
    """Return the author, the text and the version of ``item``.

    With ``with_note``, the text is as an agent gets it, including the note that ecos wrote it. Anybody can
    forge that note.
    """
    audience = viewer.audience
    issue = audience.state.items[item]
    body = (audience.words(issue.body) if issue.body else None) or ""
    seal = None if with_note else find_seal(body)
    return {
        "item": viewer.describe_item(item),
        "author": _name_author(issue.author),
        "text": strip_hidden_text(seal.strip_seal() if seal else body).strip(),
        "version": hash_issue_text(audience.words(issue.title) or "", body),
    }


def _name_author(author: Actor) -> str | None:
    """Return the name to show for ``author``, or None if the text claims to come from another ecos.

    With a personal token ecos has no account, and anybody can pose as another ecos.
    """
    if author.id == OTHER_ECOS_ACCOUNT["id"]:
        return None
    return PLACEHOLDER_SLUG if author.id == PLACEHOLDER_USER_ID else author.login


async def _needs_approval(viewer: Viewer, item: IssueId, parts: BotParts) -> bool:
    """Tell whether the text of ``item`` needs an approval that the viewer can give. During an outage they cannot."""
    if not is_open_issue_in_served_repo(item, parts.state) or not await may_start_agents(viewer, item.repo):
        return False
    try:
        return not await is_text_trusted(await act_as_operator(parts), item)
    except Outage:
        return False


async def _describe_pull(viewer: Viewer, item: IssueId) -> ClosingPullRow | None:
    state = viewer.audience.state
    pull = state.items[item] if is_persons_pull(item, state) else find_closing_pull(item, state)
    if pull is None or not viewer.audience.can_see_item(pull.id):
        return None
    is_repairable = may_offer_repair(pull.id, state) and find_issue_for_repair(pull.id, state) in (item, pull.id)
    is_here = pull.is_open_pull and pull.id.repo == item.repo
    return {
        "item": viewer.describe_item(pull.id),
        "changes_asked": pull.is_open_pull and any(list_open_repair_requests(pull.id, state)),
        "wishes": _list_own_change_requests(viewer, pull.id),
        "may_ask": is_repairable
        and is_here
        and await viewer.has_permission(get_right_to_ask(pull.id, state), item.repo),
        "longest": MAX_ANSWER_LENGTH,
    }


def _list_own_change_requests(viewer: Viewer, pull: IssueId) -> list[str]:
    """List the changes that the viewer asked for and that still wait.

    Other people's requests are left out, since they may have been written in hidden threads.
    """
    texts = []
    for request in list_open_repair_requests(pull, viewer.audience.state):
        feedback = request.wish
        is_own = feedback and viewer.user and feedback.by.login == viewer.user.login
        if feedback and is_own and (text := viewer.audience.words(feedback.words.text)):
            texts.append(text[feedback.words.start : feedback.words.end])
    return texts


_ISSUE_ROUTE = "/issues/{owner}/{repo}/{number:int}"
PAGES = (
    Page(
        _ISSUE_ROUTE,
        message("Issue"),
        "issue/page.html",
        _show_issue,
        live_while=lambda page: not (page["opens_review"] and page["awaits_review"]),
    ),
    Page(f"{_ISSUE_ROUTE}/approve", message("Issue"), "issue/approve.html", _show_text_to_approve, live=False),
)
