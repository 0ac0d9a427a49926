"""Defines the calls and facts of a plan's review, and how the facts change the state. Pure."""

from bot.frozen import replace
from bot.orchestrator.say.log_text import LogDescription
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.attempts import (
    PROFILE_ACCOUNTS,
    PROFILES_PLACEHOLDER_ITEM,
    LimitSettings,
    PlanReviewBooking,
    ReviewCharge,
    add_usage_today,
    get_profile_account,
)
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReview, PlanReviewStage
from bot.state.fold.facts import FactFold
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId, TextId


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
    """Reports what the review ``name`` by ``profile`` has used so far, and how far it is."""

    profile: str
    name: str
    stage: PlanReviewStage
    time: int
    cost: int | None
    findings: TextId | None = None
    item: IssueId = PROFILES_PLACEHOLDER_ITEM
    """The call belongs to the accounts, so that it is charged also if its plan is gone."""


@kind("plan-review-changed")
class PlanReviewChanged(Fact):
    """The review of the plan ``item`` has begun, has ended, or cannot begin."""

    item: IssueId
    review: PlanReview


@kind("plan-review-booked")
class PlanReviewBooked(Fact):
    """The review of a plan has begun or reported its use."""

    booking: PlanReviewBooking


@kind("plan-review-charged")
class PlanReviewCharged(Fact):
    """The review of ``plan`` has ended, and counts for the reviewer's day."""

    plan: IssueId
    charge: ReviewCharge


def _fold_changed(branch: State, fact: PlanReviewChanged, index: Index, now: Instant) -> None:
    PLAN_REVIEWS.put(branch, fact.item, fact.review, index)


def _fold_booked(branch: State, fact: PlanReviewBooked, index: Index, now: Instant) -> None:
    profile = fact.booking.review.profile
    account = replace(get_profile_account(profile, branch), plan_review=fact.booking)
    PROFILE_ACCOUNTS.put(branch, profile, account, index)


def _fold_charged(branch: State, fact: PlanReviewCharged, index: Index, now: Instant) -> None:
    charge = fact.charge
    account = add_usage_today(get_profile_account(charge.profile, branch), charge.usage, now)
    PROFILE_ACCOUNTS.put(branch, charge.profile, replace(account, plan_review=None), index)


FOLDS = (
    FactFold(PlanReviewChanged, _fold_changed),
    FactFold(PlanReviewBooked, _fold_booked),
    FactFold(PlanReviewCharged, _fold_charged),
)
LOG_DESCRIPTIONS = (
    LogDescription(
        PlanReviewCalled, lambda call, log: f"a runner asked to review the plan {log.format_item(call.item)}"
    ),
    LogDescription(
        PlanReviewReported, lambda call, log: f"{call.profile} has reviewed a plan for {call.time // 1000} s"
    ),
    LogDescription(
        PlanReviewChanged, lambda fact, log: f"the review of {log.format_item(fact.item)}: {fact.review.stage}"
    ),
    LogDescription(PlanReviewBooked, lambda fact, log: f"{fact.booking.review.profile} reviews a plan"),
    LogDescription(PlanReviewCharged, lambda fact, log: f"the review of a plan is charged to {fact.charge.profile}"),
)
