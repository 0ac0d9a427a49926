"""Describes the review of a plan for the terminal and the dashboard. Pure."""

from typing import Literal

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.runs.consent.texts import explain_request_wait
from bot.features.agents.runs.plan_review.completion import stands_despite_repairs
from bot.features.pulls.merging.findings.reviewed_heads import has_outdated_result
from bot.features.pulls.merging.texts import TEXTS as MERGE_TEXTS
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.findings.stored import read_plan_objections
from bot.findings.wording import word_finding
from bot.orchestrator.say.audience import Audience
from bot.record.proof import ReviewObjection
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR
from bot.state.feature_tables.consent import RequestKind, RequestWait
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReview, PlanReviewStage
from bot.state.feature_tables.repairs import name_pull_maker
from bot.state.views import get_issue_ref
from bot.text.markdown.strip import strip_markdown
from bot.text.templates import Markdown, MessageTemplates
from bot.work.requests import list_plan_requests

TEXTS = MessageTemplates(__file__)
PlanReviewStatus = Literal["running", "nothing-found", "worth-a-look", "not-reviewed"]


class ReviewedHead(Record):
    pull_request: str
    commit: str


class PlanReviewReport(Record):
    """What a reader is told about the review of a plan."""

    profile: str
    status: PlanReviewStatus
    is_outdated: bool
    words: str
    """Sentences of ecos in plain text: the status with its reason, and what the review does not cover."""
    findings: tuple[ReviewObjection, ...]
    """A model's words. A place begins with the name of its repository."""
    heads: tuple[ReviewedHead, ...]
    seconds: float
    """The time of all reviews of the plan."""
    dollars: float | None
    """Their cost, if any was reported or assumed."""


def describe_plan_review(
    plan: IssueId, audience: Audience, language: Language, *, keeps_backticks: bool = False
) -> PlanReviewReport | None:
    """Describe the newest review of ``plan``, or return None if it has none that the audience may see."""
    state = audience.state
    review = PLAN_REVIEWS.of(state).get(plan)
    # The findings may quote any repository that the reviewer got.
    if review is None or not all(map(audience.may_read_code, review.quotable_repos)):
        return None
    objections = read_plan_objections(review, audience.words)
    if objections is None:
        return None
    visible = {pull: head for pull, head in review.heads if pull in state.items and audience.can_see_item(pull)}
    left_out = [str(get_issue_ref(state, pull)) for pull in visible if pull.repo not in review.repos]
    has_changed = has_outdated_result(plan, review, state, audience.words)
    if has_changed:
        objection = MERGE_TEXTS[language].outdated_objection()
    else:
        objection = Markdown(word_finding(Finding(FindingKind.PLAN_REVIEWER_OBJECTS), language).words)
    words = TEXTS[language].plan_review(
        profile=review.profile,
        stage=review.stage.value,
        awaits_consent=review.awaits_consent,
        wait=_explain_wait(plan, audience, language) if review.awaits_consent else "",
        objection=objection if objections else "",
        outdated=MERGE_TEXTS[language].outdated_review() if has_changed and not objections else "",
        only_repaired=has_changed and stands_despite_repairs(plan, review, state, audience.words),
        left_out=", ".join(left_out),
        in_thread=audience.where is not None,
    )
    return PlanReviewReport(
        profile=review.profile,
        status=_get_status(review),
        is_outdated=has_changed,
        words=strip_markdown(words, keeps_backticks=keeps_backticks),
        findings=objections,
        heads=tuple(
            ReviewedHead(str(get_issue_ref(state, pull)), head)
            for pull, head in visible.items()
            if pull.repo in review.repos
        ),
        seconds=review.total.time / 1000,
        dollars=review.total.cost / MICROS_PER_DOLLAR or None,
    )


def _explain_wait(plan: IssueId, audience: Audience, language: Language) -> str:
    """Say whose push holds up the review and how to allow it, or nothing once somebody has allowed it."""
    state = audience.state
    for push in list_plan_requests(plan, state, None):
        if push.kind is RequestKind.PUSH and push.head and not push.allowed_by:
            profile = name_pull_maker(push.item, state)
            wait = RequestWait(item=push.item, kind=push.kind, by=push.by, at=push.at, profile=profile, logins=())
            return explain_request_wait(plan, wait, audience, language)
    return ""


def _get_status(review: PlanReview) -> PlanReviewStatus:
    if review.findings:
        return "worth-a-look"
    if review.stage is PlanReviewStage.DONE:
        return "nothing-found"
    return "running" if review.stage is PlanReviewStage.RUNNING else "not-reviewed"
