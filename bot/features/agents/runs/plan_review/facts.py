"""Defines the calls and facts of a plan's review, and how the facts change the state. Pure."""

from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.accounts import PROFILES_PLACEHOLDER_ITEM
from bot.state.feature_tables.bookings import LimitSettings
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReview, PlanReviewStage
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

    def describe(self, log: LogFormatter) -> str:
        return f"a runner asked to review the plan {log.format_item(self.item)}"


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

    def describe(self, log: LogFormatter) -> str:
        return f"{self.profile} has reviewed a plan"


@kind("plan-review-changed")
class PlanReviewChanged(Fact):
    """The review of the plan ``item`` has begun, has ended, or cannot begin."""

    item: IssueId
    review: PlanReview

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        PLAN_REVIEWS.put(branch, self.item, self.review, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the review of {log.format_item(self.item)}: {self.review.stage}"
