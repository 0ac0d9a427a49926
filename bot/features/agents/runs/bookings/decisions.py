"""Decides the calls that book the agent of a review or a job, and that report its use. Pure.

An attempt is booked together with its claim, by ``runs/rules.py``.
"""

from collections.abc import Iterator
from enum import Enum, auto

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant
from bot.features.agents.runs.bookings.facts import (
    JobBooked,
    JobCharged,
    JobStartCalled,
    JobUseCalled,
    ReviewBooked,
    ReviewCharged,
    ReviewerLimitsDeclared,
    ReviewStartCalled,
    ReviewUseCalled,
)
from bot.features.agents.runs.bookings.limits import ProfileBudget, build_budget
from bot.features.agents.runs.bookings.metering import apply_report, compute_charge, estimate_lost_time
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.state.feature_tables.accounts import (
    PROFILES_PLACEHOLDER_ITEM,
    find_booking,
    find_job_booking,
    get_profile_account,
)
from bot.state.feature_tables.attempts import AGENT_RUNS, find_attempt
from bot.state.feature_tables.bookings import AttemptBooking, Booking, JobBooking, LimitSettings
from bot.state.keys import make_item_key
from bot.state.model import State

MAX_READING_TIME = Duration(30 * 60_000)
"""The longest time of a review, or of a job's agent."""
MAX_REVIEWS_PER_ATTEMPT = 10
"""An attempt needs two, and more only if its runner restarts or its branch moves."""
COST_DIVISOR = 2
"""A review gets the remaining money divided by this. It may report no cost, and the author may have to fix."""


class ReviewRefusal(Enum):
    """The reasons why a review may not begin."""

    PAUSED = auto()
    TIME = auto()
    MONEY = auto()
    TOO_MANY = auto()


def decide_booking_call(inbound: Inbound, situation: Situation) -> Decision:
    """Book a review or a job that the limits allow, or record what it has used."""
    state = situation.known
    now = situation.now
    facts: tuple[Fact | None, ...]
    match inbound:
        case ReviewStartCalled():
            facts = _decide_review_start(inbound, situation)
        case ReviewUseCalled():
            facts = (_decide_review_use(inbound, state, now),)
        case JobStartCalled():
            facts = (decide_job_start(inbound, state, now),)
        case JobUseCalled():
            facts = (decide_job_use(inbound, state, now),)
        case _:
            return EMPTY_DECISION
    return Decision((*filter(None, facts), TerminalCommandAnswered(())))


def _build_booking(name: str, budget: ProfileBudget, time: int | None, cost: int | None) -> Booking:
    most_time = MAX_READING_TIME if time is None else min(time, MAX_READING_TIME)
    return Booking(name=name, profile=budget.profile, seen=budget.now, most_time=most_time, most_cost=cost)


def book_job(lease: str, budget: ProfileBudget) -> Booking:
    """Return the time and the money that a job gets of ``budget``."""
    return _build_booking(lease, budget, *budget.compute_job_allowance())


def decide_job_start(call: JobStartCalled, state: State, now: Instant) -> JobBooked | None:
    """Book a job if the limits allow it. It needs no free slot, since a person waits for it."""
    budget = build_budget(call.profile, state, now, call.declared)
    if find_job_booking(call.token, state) or budget.find_job_obstacle():
        return None
    return JobBooked(JobBooking(book_job(call.token, budget), split_plan=call.split_plan))


def decide_job_use(call: JobUseCalled, state: State, now: Instant) -> JobBooked | JobCharged | None:
    """Record what a booked job has used, and charge that if it has ended."""
    if (job := find_job_booking(call.token, state)) is None:
        return None
    job = replace(job, use=apply_report(job.use, call.time, call.cost, now))
    return JobCharged(job, compute_charge(job.use.profile, job.use)) if call.has_ended else JobBooked(job)


def book_review(
    call: ReviewStartCalled, booking: AttemptBooking, state: State, now: Instant
) -> AttemptBooking | ReviewRefusal:
    """Return ``booking`` with the review that ``call`` asks for, or the reason why it gets none."""
    author = build_budget(call.profile, state, now, booking.declared)
    reviewer = author if call.reviewer == call.profile else build_budget(call.reviewer, state, now, call.declared)
    if reviewer.is_paused:
        return ReviewRefusal.PAUSED
    attempt = find_attempt(AGENT_RUNS.of(state).get(booking.item), call.profile, call.token)
    if attempt and len(attempt.reviews) >= MAX_REVIEWS_PER_ATTEMPT:
        return ReviewRefusal.TOO_MANY
    booking = apply_report(booking, call.time, call.cost, booking.seen)  # This call does not renew the claim.
    time_left = reviewer.compute_left_for_review("minutes", author, booking)
    cost_left = reviewer.compute_left_for_review("dollars", author, booking)
    review = _build_booking(call.name, reviewer, time_left, None if cost_left is None else cost_left // COST_DIVISOR)
    if review.most_time == 0:
        return ReviewRefusal.TIME
    return ReviewRefusal.MONEY if review.most_cost == 0 else replace(booking, review=review)


def _decide_review_start(call: ReviewStartCalled, situation: Situation) -> tuple[Fact, ...]:
    booking = find_booking(call.profile, call.token, situation.known)
    if booking is None or (booking.review and booking.review.name == call.name):
        return ()
    if lost := charge_lost_review(call.profile, booking, situation.now):
        return *lost, *_decide_review_start(call, situation.with_facts_applied(lost))
    booked = book_review(call, booking, situation.known, situation.now)
    facts = record_reviewer_limits(call.profile, call.reviewer, call.declared, situation.known)
    if isinstance(booked, ReviewRefusal):
        return facts
    return *facts, ReviewBooked(booking.item, call.profile, booked)


def record_reviewer_limits(author: str, reviewer: str, declared: LimitSettings, state: State) -> tuple[Fact, ...]:
    """Return the fact that stores the limits of the reviewer's file, if they are new."""
    if reviewer == author or get_profile_account(reviewer, state).declared == declared:
        return ()
    return (ReviewerLimitsDeclared(reviewer, declared),)


def _decide_review_use(call: ReviewUseCalled, state: State, now: Instant) -> ReviewBooked | ReviewCharged | None:
    booking = find_booking(call.profile, call.token, state)
    if booking is None or booking.review is None or booking.review.name != call.name:
        return None
    review = apply_report(booking.review, call.time, call.cost, now)
    if call.has_ended:
        return ReviewCharged(booking.item, call.profile, call.token, compute_charge(review.profile, review))
    return ReviewBooked(booking.item, call.profile, replace(booking, review=review))


def charge_lost_review(profile: str, booking: AttemptBooking, now: Instant) -> tuple[Fact, ...]:
    """Return the fact that ends the review of ``booking``, if it has one."""
    if (review := booking.review) is None:
        return ()
    review = replace(review, time=estimate_lost_time(review, now))
    return (ReviewCharged(booking.item, profile, booking.token, compute_charge(review.profile, review)),)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, ReviewStartCalled | ReviewUseCalled | JobStartCalled | JobUseCalled):
        yield make_item_key(PROFILES_PLACEHOLDER_ITEM)
    if isinstance(inbound, ReviewStartCalled | ReviewUseCalled) and (
        booking := find_booking(inbound.profile, inbound.token, state)
    ):
        yield make_item_key(booking.item)  # It may have been transferred.


NEEDS = DecisionNeeds(_list_read_keys)
