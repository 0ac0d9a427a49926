"""Defines the calls and facts of a plan's review, and how the facts change the state. Pure."""

from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.orchestrator.say.log_text import LogDescription
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.accounts import PROFILES_PLACEHOLDER_ITEM
from bot.state.feature_tables.bookings import LimitSettings
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReview, PlanReviewStage
from bot.state.fold.facts import FactFold
from bot.state.model import State

PLAN_REVIEW_KIND = "plan_review"
"""The only kind of job that has an agent and outlasts its leader."""


@kind("plan-review-called")
class PlanReviewCalled(FeatureInbound):
    """A runner of ``author`` asks to begin ``review`` of the plan ``item``. Its stage may say why it cannot."""

    item: IssueId
    author: str
    review: PlanReview
    declared: LimitSettings
    """The limits of the reviewer's file."""


@kind("plan-review-reported")
class PlanReviewReported(FeatureInbound):
    """Reports the result of the review ``name`` by ``profile``, and what it has used so far."""

    profile: str
    name: str
    stage: PlanReviewStage
    """Only version 0.3.0 also reported a review that is still running."""
    time: int
    cost: int | None
    findings: TextId | None = None
    item: IssueId = PROFILES_PLACEHOLDER_ITEM


@kind("plan-review-changed")
class PlanReviewChanged(Fact):
    """The review of the plan ``item`` has begun, has ended, or cannot begin."""

    item: IssueId
    review: PlanReview


def _fold_changed(branch: State, fact: PlanReviewChanged, index: Index, now: Instant) -> None:
    PLAN_REVIEWS.put(branch, fact.item, fact.review, index)


FOLD = FactFold(PlanReviewChanged, _fold_changed)
LOG_DESCRIPTIONS = (
    LogDescription(
        PlanReviewCalled, lambda call, log: f"a runner asked to review the plan {log.format_item(call.item)}"
    ),
    LogDescription(PlanReviewReported, lambda call, log: f"{call.profile} has reviewed a plan"),
    LogDescription(
        PlanReviewChanged, lambda fact, log: f"the review of {log.format_item(fact.item)}: {fact.review.stage}"
    ),
)
