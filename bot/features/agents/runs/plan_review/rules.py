"""Decides whether the review of a plan begins, and records how it has ended. Pure."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.agents.runs.bookings.decisions import book_job, decide_job_use, record_reviewer_limits
from bot.features.agents.runs.bookings.facts import JobBooked, JobCharged, JobUseCalled
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.plan_review.facts import (
    PlanReviewCalled,
    PlanReviewChanged,
    PlanReviewReported,
)
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.state.feature_tables.accounts import PROFILES_PLACEHOLDER_ITEM, find_job_booking, list_job_bookings
from bot.state.feature_tables.bookings import JobBooking, Usage
from bot.state.feature_tables.merges import MERGE_REQUESTS, find_merge_request
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReview, PlanReviewStage, PullHeads
from bot.state.keys import make_item_key
from bot.state.model import State

MAX_REVIEWS_PER_RUN = 3
"""How often the same pull requests are reviewed as a whole, however often they change."""
RETRY_DELAY = Duration(10 * 60_000)
"""How long a failed review waits, so that a short outage does not use up all tries."""


def decide_plan_review(inbound: Inbound, situation: Situation) -> Decision:
    """Begin the review of a plan, or record its result. This must run before the rule that charges its job."""
    state = situation.known
    match inbound:
        case PlanReviewCalled():
            facts = decide_start(inbound, state, situation.now)
        case PlanReviewReported():
            facts = _decide_result(inbound, state, situation.now)
        case JobUseCalled(has_ended=True):
            return Decision(_decide_end(inbound, state, situation.now))
        case _:
            return EMPTY_DECISION
    return Decision((*facts, TerminalCommandAnswered(())))


def count_begun_reviews(earlier: PlanReview | None, heads: PullHeads) -> int:
    """Count the reviews of these pull requests. Those of a later round of the plan start from 0."""
    return earlier.number if earlier and dict(earlier.heads).keys() & dict(heads) else 0


def is_retry_due(review: PlanReview, now: Instant) -> bool:
    if review.awaits_consent:  # No runner takes the job before it may have the commits.
        return True
    return review.stage is PlanReviewStage.FAILED and now - review.ended >= RETRY_DELAY


def may_review_follow(earlier: PlanReview | None, heads: PullHeads, now: Instant) -> bool:
    """Return whether ``heads`` may get a review after ``earlier``."""
    if earlier is None or not earlier.number:
        return True
    is_new = earlier.stage is not PlanReviewStage.RUNNING and earlier.heads != heads
    is_due = is_new or is_retry_due(earlier, now)
    return is_due and count_begun_reviews(earlier, heads) < MAX_REVIEWS_PER_RUN


def is_merge_requested(plan: IssueId, heads: PullHeads, state: State) -> bool:
    """Return whether ecos is to merge the plan or one of its open pull requests, however long that has to wait."""
    request = MERGE_REQUESTS.of(state).get(plan)
    merges = filter(None, (find_merge_request(pull, state) for pull, _ in heads))
    return bool(request and request.waiting_pulls) or any(not requested.has_stopped for _, requested in merges)


def decide_start(call: PlanReviewCalled, state: State, now: Instant) -> tuple[Fact, ...]:
    """Return the facts that begin the review or say why it waits. There are none if that is no news."""
    earlier = PLAN_REVIEWS.of(state).get(call.item)
    review = replace(call.review, total=earlier.total if earlier else Usage())
    budget = build_budget(review.profile, state, now, call.declared)
    is_reviewing = any(job.reviewed_plan for job in budget.account.jobs)
    if call.item not in state.items or is_reviewing or not may_review_follow(earlier, review.heads, now):
        return ()
    if is_merge_requested(call.item, review.heads, state):
        return ()
    begun_count = count_begun_reviews(earlier, review.heads)
    if review.stage is PlanReviewStage.RUNNING and (budget.is_paused or budget.find_spent_daily_limit()):
        review = replace(review, stage=PlanReviewStage.WAITS_FOR_LIMIT)
    if review.stage is not PlanReviewStage.RUNNING:
        review = replace(review, name="")
        # Outdated findings say more than the reason why there are no new ones.
        return () if begun_count or review == earlier else (PlanReviewChanged(call.item, review),)
    if earlier and begun_count and earlier.findings:  # Only a later result shows that they are fixed.
        review = replace(review, findings=earlier.findings, earlier_repos=earlier.earlier_repos or earlier.repos)
    return (
        *record_reviewer_limits(call.author, review.profile, call.declared, state),
        PlanReviewChanged(call.item, replace(review, number=begun_count + 1)),
        JobBooked(JobBooking(book_job(review.name, budget), call.item, call.author)),
    )


def _find_booked_review(lease: str, state: State) -> tuple[IssueId, PlanReview] | None:
    booking = find_job_booking(lease, state)
    plan = booking.reviewed_plan if booking else None
    review = PLAN_REVIEWS.of(state).get(plan) if plan else None
    return (plan, review) if plan and review else None


def _decide_result(call: PlanReviewReported, state: State, now: Instant) -> tuple[Fact, ...]:
    booked = _find_booked_review(call.name, state)
    use = decide_job_use(JobUseCalled(call.profile, call.name, call.time, call.cost, has_ended=False), state, now)
    if booked is None or use is None:
        return ()
    plan, review = booked
    if review.stage is not PlanReviewStage.RUNNING or call.stage is PlanReviewStage.RUNNING:
        return (use,)
    if call.stage is PlanReviewStage.DONE:
        review = replace(review, findings=call.findings, earlier_repos=())
    elif call.stage is PlanReviewStage.UNVOUCHED:  # Its agent has not begun, so no try is used up.
        review = replace(review, number=review.number - 1)
    return use, PlanReviewChanged(plan, replace(review, stage=call.stage, ended=now))


def _decide_end(call: JobUseCalled, state: State, now: Instant) -> tuple[Fact, ...]:
    """Add the charge to the plan's total. A review without a result has failed."""
    booked = _find_booked_review(call.token, state)
    charged = decide_job_use(call, state, now)
    if booked is None or not isinstance(charged, JobCharged):
        return ()
    plan, review = booked
    if review.stage is PlanReviewStage.RUNNING:
        review = replace(review, stage=PlanReviewStage.FAILED, ended=Instant(0) if call.is_lost else now)
    return (PlanReviewChanged(plan, replace(review, total=review.total + charged.usage)),)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PlanReviewCalled | PlanReviewReported | JobUseCalled):
        plans = filter(None, (booking.reviewed_plan for booking in list_job_bookings(state)))
        yield from map(make_item_key, (PROFILES_PLACEHOLDER_ITEM, inbound.item, *plans))


NEEDS = DecisionNeeds(_list_read_keys)
