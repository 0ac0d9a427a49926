"""Adds GitHub's diffs and checks, and the viewer's buttons to the review of a plan."""

import asyncio
from dataclasses import dataclass

from bot.basics.vocabulary import IssueId, Permission, RepoId
from bot.dashboard.cache import PageCache
from bot.dashboard.hidden_characters import reveal_hidden_characters
from bot.dashboard.page import BotParts, Page, Request, Viewer
from bot.dashboard.questions import describe_open_question
from bot.dashboard.review.branches import add_branches
from bot.dashboard.review.changes import DiffFetcher
from bot.dashboard.review.feedback.rows import PageFeedback
from bot.dashboard.review.feedback.showing import describe_feedback
from bot.dashboard.review.finding_places import FindingPlace, list_finding_places
from bot.dashboard.review.outlook import try_fetch_listing
from bot.dashboard.review.overview import Overview, build_overview
from bot.dashboard.review.proofs import (
    fit_plan_review,
    fit_proofs,
    fit_warnings,
    list_readable_pin_repos,
    may_read_code,
)
from bot.dashboard.review.rows import PullRow, UnchangedRow, build_pull_row, find_named_item
from bot.dashboard.review.sections import list_page_sections
from bot.dashboard.review.story import StoryTeller
from bot.dashboard.review.warning_controls import WarningControl, list_warning_controls
from bot.dashboard.review.workflows import WaitingWorkflows, describe_waiting_workflows
from bot.dashboard.translation import message
from bot.features.agents.tools.answering import MAX_ANSWER_LENGTH
from bot.features.oversight.review.builder import describe_review
from bot.features.oversight.review.data import Review, UnchangedIssue
from bot.features.oversight.review.groups import name_equal_diffs
from bot.features.oversight.review.issue_review import list_verdicts
from bot.features.oversight.review.pin_review import describe_pins
from bot.features.oversight.review.sections import Section
from bot.features.pulls.merging.findings.listing import (
    MergeScope,
    build_known_requested_pulls,
    foresee_scope,
    list_warnings,
)
from bot.features.pulls.merging.pins.pin_test_install_texts import (
    PinReader,
)
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.tools.service import JudgedListing
from bot.record.plain import from_plain, to_plain
from bot.state.feature_tables.merges import MergeStage
from bot.state.feature_tables.repairs import get_right_to_ask


@dataclass(kw_only=True)
class ReviewPage(Review):
    overview: Overview
    sections: list[Section]
    finding_places: list[FindingPlace]
    warning_controls: list[WarningControl]
    remarking: PageFeedback
    workflows: WaitingWorkflows
    known_heads: list[str]
    is_plan: bool
    longest: int
    """The most characters of a request for changes."""


async def load_review(plan: IssueId, viewer: Viewer, parts: BotParts, *, keeps_backticks: bool = False) -> Review:
    """Return what ecos itself knows of the review of ``plan``."""

    def compute(reader: Viewer) -> object:
        language = reader.audience.state.policy.language
        return to_plain(describe_review(plan, reader.audience, language, reader.live, keeps_backticks=keeps_backticks))

    variant = "review with code" if keeps_backticks else "review"
    cached = await parts.get_shared(PageCache).get_or_compute(plan, viewer, compute, variant)
    return from_plain(Review, cached)  # A copy, which the caller may change.


async def may_fetch_code(repo: RepoId, viewer: Viewer) -> bool:
    return _is_served(repo, viewer) and await may_read_code(repo, viewer)


def _is_served(repo: RepoId, viewer: Viewer) -> bool:
    state = viewer.audience.state
    # The pages of a scan ask GitHub nothing.
    is_scan = state.app is not None and state.app.is_accountless_scan
    return state.repositories[repo].installation is not None and not is_scan


async def _show_review(viewer: Viewer, request: Request) -> ReviewPage:
    plan = viewer.find_item(**request.path)
    keeps_backticks = not request.twin  # The JSON has plain text.
    judged = await try_fetch_listing(plan, viewer, request.parts)
    review = await _describe_current_review(plan, judged, viewer, request.parts, keeps_backticks=keeps_backticks)
    stored_heads = _list_heads(review)
    await _fit_to_viewer(review, plan, viewer)
    rows = {find_named_item(row.item, viewer): build_pull_row(row) for row in review.pull_requests}
    for pull, row in rows.items():
        await _prepare_row(row, pull, viewer)
        await _fit_pins(row, pull, plan, viewer, keeps_backticks=keeps_backticks)
    fetches = [(row, pull) for pull, row in rows.items() if row.may_read_code]
    _, remarking = await asyncio.gather(
        add_branches(fetches, plan, viewer, request),
        describe_feedback(viewer, request, plan, [pull for _, pull in fetches]),
    )
    listing, _ = judged or (None, None)
    teller = StoryTeller(viewer, request.parts, listing.comments if listing else None)
    for pull, row in rows.items():
        await teller.add_stories(row, pull)
        fit_proofs(row)
    review.pull_requests = [*rows.values()]
    review.equal_diffs = name_equal_diffs({pull: row.head or "" for row, pull in fetches if row.diff}, viewer.audience)
    review.verdicts = list_verdicts(rows.values())
    is_plan = plan in viewer.audience.work.masters
    overview = await build_overview(plan, review, rows, judged, viewer, keeps_backticks=keeps_backticks)
    # The other warnings have their controls in their own sections, or below their diffs.
    warnings = [
        (f"{warning.item.repository}/{warning.item.number}", warning.kind)
        for warning in review.warnings
        if not (warning.is_in_verdict or review.has_own_section(warning))
    ]
    return ReviewPage(
        **vars(review),
        overview=overview,
        sections=list_page_sections(review, overview, viewer.audience.state.policy.language),
        finding_places=list_finding_places(rows.values()),
        warning_controls=await list_warning_controls(warnings, plan, viewer),
        remarking=remarking,
        workflows=await describe_waiting_workflows(plan, viewer),
        known_heads=sorted({*stored_heads, *_list_heads(review)}),
        is_plan=is_plan,
        longest=MAX_ANSWER_LENGTH,
    )


async def _describe_current_review(
    plan: IssueId, judged: JudgedListing | None, viewer: Viewer, parts: BotParts, *, keeps_backticks: bool
) -> Review:
    """Describe the review of ``plan`` with what GitHub has said of its merge, if it was asked."""
    audience = viewer.audience
    if judged:
        listing, prediction = judged
        for pull, remote in listing.pulls.items():
            parts.get_shared(DiffFetcher).forget_other_head(pull, remote.head_commit)
        pulls = build_known_requested_pulls(prediction.listed, audience, prediction.reaches)
        scope = MergeScope(pulls, listing.observed, listing.comments)
        review = describe_review(
            plan,
            audience,
            audience.state.policy.language,
            viewer.live,
            prediction,
            scope=scope,
            keeps_backticks=keeps_backticks,
        )
    else:
        scope = foresee_scope(plan, predict_from_state(plan, audience), audience)
        review = await load_review(plan, viewer, parts, keeps_backticks=keeps_backticks)
    review.warnings = await fit_warnings(plan, list_warnings(scope, audience), viewer)
    return review


async def _fit_to_viewer(review: Review, plan: IssueId, viewer: Viewer) -> None:
    """Take what the viewer may not see out of ``review``, and reveal hidden characters in the rest."""
    for decision in review.decisions:
        decision.agent_decision = reveal_hidden_characters(decision.agent_decision)
    review.unchanged = [await _add_question(issue, viewer) for issue in review.unchanged]
    for issue in review.needed_no_change:
        may_read = await may_read_code(find_named_item(issue.item, viewer).repo, viewer)
        issue.agent_reason = reveal_hidden_characters(issue.agent_reason) if may_read else ""
    if review.plan_review:
        review.plan_review = await fit_plan_review(review.plan_review, plan, viewer)


async def _report_heads(viewer: Viewer, request: Request) -> str:
    """Return the heads that ecos has read, by which an open review notices new commits. GitHub is not asked."""
    review = await load_review(viewer.find_item(**request.path), viewer, request.parts, keeps_backticks=True)
    return ",".join(_list_heads(review))


def _list_heads(review: Review) -> list[str]:
    return [row.head for row in review.pull_requests if row.head]


async def _add_question(issue: UnchangedIssue, viewer: Viewer) -> UnchangedRow:
    question = await describe_open_question(viewer, find_named_item(issue.item, viewer))
    return UnchangedRow(issue.item, reveal_hidden_characters(issue.agent_reason), question)


async def _fit_pins(row: PullRow, pull: IssueId, plan: IssueId, viewer: Viewer, *, keeps_backticks: bool) -> None:
    """Take the names of packages and files out of ``row``, unless the viewer may read the code that they are from."""
    if row.pins is None:
        return
    audience = viewer.audience
    reader = PinReader(audience, audience.state.policy.language, await list_readable_pin_repos([pull], viewer))
    if not reader.may_see_names(pull):
        row.pins = describe_pins(
            pull, predict_from_state(plan, audience).listed, reader, keeps_backticks=keeps_backticks
        )


async def _prepare_row(row: PullRow, pull: IssueId, viewer: Viewer) -> None:
    """Add what the viewer may do to ``row``."""
    is_served = _is_served(pull.repo, viewer)
    row.may_read_code = await may_fetch_code(pull.repo, viewer)
    row.may_ask = row.repairable and await viewer.has_permission(
        get_right_to_ask(pull, viewer.audience.state), pull.repo
    )
    row.may_merge = is_served and await viewer.has_permission(Permission.WRITE, pull.repo)
    stage = row.merge.stage if row.merge else None
    row.is_being_merged = stage in (MergeStage.WAITING, MergeStage.MERGED)
    for pushed in row.list_pushed_commits():
        pushed.agent_summary = reveal_hidden_characters(pushed.agent_summary)


PAGES = (
    Page(
        "/review/{owner}/{repo}/{number:int}",
        message("Review"),
        "review/page.html",
        _show_review,
        live=False,  # What somebody has read must not change under their eyes.
        news=_report_heads,
    ),
)
