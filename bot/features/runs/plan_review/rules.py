"""Decides whether the review of a plan begins, what it may use, and what it is charged. Pure."""

from collections.abc import Iterator

from bot.features.runs.limits import build_budget
from bot.features.runs.plan_review.facts import (
    PlanReviewBooked,
    PlanReviewCalled,
    PlanReviewChanged,
    PlanReviewCharged,
    PlanReviewReported,
)
from bot.features.runs.readings.facts import MAX_READING_TIME
from bot.features.runs.readings.review_rules import build_review_charge, record_reviewer_limits
from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.state.feature_tables.attempts import (
    PROFILE_ACCOUNTS,
    PROFILES_PLACEHOLDER_ITEM,
    PlanReviewBooking,
    ReviewBooking,
    Run,
    Usage,
    get_profile_account,
)
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReview, PlanReviewStage, PullHeads
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.vocabulary import Duration, Instant

MAX_REVIEWS_PER_RUN = 3
"""How often the same pull requests are reviewed as a whole, however often they change."""
RETRY_DELAY = Duration(10 * 60_000)
"""How long a failed review waits, so that a short outage does not use up all tries."""


def decide_plan_review(inbound: Inbound, situation: Situation) -> Decision:
    """Begin the review of a plan, or record its use and its result."""
    match inbound:
        case PlanReviewCalled():
            facts = decide_start(inbound, situation.known, situation.now)
        case PlanReviewReported():
            facts = _decide_report(inbound, situation.known, situation.now)
        case _:
            return EMPTY_DECISION
    return Decision((*facts, TerminalCommandAnswered(())))


def list_bookings(state: State) -> list[PlanReviewBooking]:
    """List the reviews of plans that run now."""
    accounts = sorted(PROFILE_ACCOUNTS.of(state).items())
    return [account.plan_review for _, account in accounts if account.plan_review]


def count_begun_reviews(earlier: PlanReview | None, heads: PullHeads) -> int:
    """Count the reviews of these pull requests. Those of a later round of the plan start from 0."""
    return earlier.number if earlier and dict(earlier.heads).keys() & dict(heads) else 0


def is_retry_due(review: PlanReview, now: Instant) -> bool:
    return review.stage is PlanReviewStage.FAILED and now - review.ended >= RETRY_DELAY


def may_review_follow(earlier: PlanReview | None, heads: PullHeads, now: Instant) -> bool:
    """Return whether ``heads`` may get a review after ``earlier``."""
    if earlier is None or not earlier.number:
        return True
    is_new = earlier.stage is not PlanReviewStage.RUNNING and earlier.heads != heads
    is_due = is_new or is_retry_due(earlier, now)
    return is_due and count_begun_reviews(earlier, heads) < MAX_REVIEWS_PER_RUN


def decide_start(call: PlanReviewCalled, state: State, now: Instant) -> tuple[Fact, ...]:
    """Return the facts that begin the review or say why it waits. There are none if that is no news."""
    earlier = PLAN_REVIEWS.of(state).get(call.item)
    review = replace(call.review, total=earlier.total if earlier else Usage())
    budget = build_budget(review.profile, state, now, call.declared)
    if call.item not in state.items or budget.account.plan_review or not may_review_follow(earlier, review.heads, now):
        return ()
    begun_count = count_begun_reviews(earlier, review.heads)
    is_paused = budget.pause is not None and budget.pause.only is None
    if review.stage is PlanReviewStage.RUNNING and (is_paused or budget.find_spent_daily_limit()):
        review = replace(review, stage=PlanReviewStage.WAITS_FOR_LIMIT)
    if review.stage is not PlanReviewStage.RUNNING:
        review = replace(review, name="")
        # Outdated findings say more than the reason why there are no new ones.
        return () if begun_count or review == earlier else (PlanReviewChanged(call.item, review),)
    most_time, most_cost = budget.compute_allowance(Run(now))
    booking = ReviewBooking(
        name=review.name,
        profile=review.profile,
        seen=now,
        most_time=MAX_READING_TIME if most_time is None else min(most_time, MAX_READING_TIME),
        most_cost=most_cost,
    )
    return (
        *record_reviewer_limits(call.author, review.profile, call.declared, state),
        PlanReviewChanged(call.item, replace(review, number=begun_count + 1)),
        PlanReviewBooked(PlanReviewBooking(call.item, call.author, booking)),
    )


def _decide_report(call: PlanReviewReported, state: State, now: Instant) -> tuple[Fact, ...]:
    booking = get_profile_account(call.profile, state).plan_review
    if booking is None or booking.review.name != call.name:
        return ()
    use = replace(booking.review, seen=now, time=max(call.time, booking.review.time), cost=call.cost)
    if call.stage is PlanReviewStage.RUNNING:
        return (PlanReviewBooked(replace(booking, review=use)),)
    charged = PlanReviewCharged(booking.plan, build_review_charge(use))
    if (review := PLAN_REVIEWS.of(state).get(booking.plan)) is None:
        return (charged,)
    review = replace(
        review, stage=call.stage, ended=now, findings=call.findings, total=review.total + charged.charge.usage
    )
    return charged, PlanReviewChanged(booking.plan, review)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PlanReviewCalled | PlanReviewReported):
        plans = (booking.plan for booking in list_bookings(state))
        yield from map(make_item_key, (PROFILES_PLACEHOLDER_ITEM, inbound.item, *plans))


NEEDS = DecisionNeeds(_list_read_keys)
