"""Decides what the review of an attempt's work may use, and what it is charged. Pure."""

from collections.abc import Iterator
from enum import Enum, auto

from bot.basics.frozen import replace
from bot.basics.vocabulary import Duration, Instant
from bot.features.agents.runs.limits import build_budget
from bot.features.agents.runs.reviews.facts import (
    ReviewBooked,
    ReviewCharged,
    ReviewerLimitsDeclared,
    ReviewStartCalled,
    ReviewUseCalled,
)
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.state.feature_tables.accounts import PROFILES_PLACEHOLDER_ITEM, find_booking, get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS, find_attempt
from bot.state.feature_tables.bookings import AttemptBooking, Booking, Charge, LimitSettings, pick_larger_cost
from bot.state.keys import make_item_key
from bot.state.model import State

MAX_READING_TIME = Duration(30 * 60_000)
"""The longest time of a review, or of a job's agent."""
LOG_INTERVAL = Duration(30_000)
"""How much time these may use before that is written to the log."""
MAX_REVIEWS_PER_ATTEMPT = 10
"""An attempt needs two, and more only if its runner restarts or its branch moves."""
COST_DIVISOR = 2
"""A review gets the remaining money divided by this. It may report no cost, and the author may have to mend."""


class ReviewRefusal(Enum):
    """The reasons why a review may not begin."""

    PAUSED = auto()
    TIME = auto()
    MONEY = auto()
    TOO_MANY = auto()


def decide_review_call(inbound: Inbound, situation: Situation) -> Decision:
    """Book a review that the limits allow, or record what it has used."""
    match inbound:
        case ReviewStartCalled():
            facts = _decide_start(inbound, situation)
        case ReviewUseCalled():
            facts = _decide_use(inbound, situation)
        case _:
            return EMPTY_DECISION
    return Decision((*facts, TerminalCommandAnswered(())))


def _decide_start(call: ReviewStartCalled, situation: Situation) -> tuple[Fact, ...]:
    booking = find_booking(call.profile, call.token, situation.known)
    if booking is None or (booking.review and booking.review.name == call.name):
        return ()
    if lost := charge_lost_review(call.profile, booking, situation.now):
        return *lost, *_decide_start(call, situation.with_facts_applied(lost))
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


def book_review(
    call: ReviewStartCalled, booking: AttemptBooking, state: State, now: Instant
) -> AttemptBooking | ReviewRefusal:
    """Return ``booking`` with the review that ``call`` asks for, or the reason why it gets none."""
    author = build_budget(call.profile, state, now, booking.declared)
    reviewer = author if call.reviewer == call.profile else build_budget(call.reviewer, state, now, call.declared)
    if reviewer.pause and reviewer.pause.only is None:
        return ReviewRefusal.PAUSED
    attempt = find_attempt(AGENT_RUNS.of(state).get(booking.item), call.profile, call.token)
    if attempt and len(attempt.reviews) >= MAX_REVIEWS_PER_ATTEMPT:
        return ReviewRefusal.TOO_MANY
    booking = replace(booking, time=max(call.time, booking.time), cost=pick_larger_cost(call.cost, booking.cost))
    time_left = reviewer.compute_left_for_review("minutes", author, booking)
    cost_left = reviewer.compute_left_for_review("dollars", author, booking)
    review = Booking(
        name=call.name,
        profile=call.reviewer,
        seen=now,
        most_time=MAX_READING_TIME if time_left is None else min(time_left, MAX_READING_TIME),
        most_cost=None if cost_left is None else cost_left // COST_DIVISOR,
    )
    if review.most_time == 0:
        return ReviewRefusal.TIME
    return ReviewRefusal.MONEY if review.most_cost == 0 else replace(booking, review=review)


def _decide_use(call: ReviewUseCalled, situation: Situation) -> tuple[Fact, ...]:
    booking = find_booking(call.profile, call.token, situation.known)
    if booking is None or booking.review is None or booking.review.name != call.name:
        return ()
    review = replace(booking.review, seen=situation.now, time=max(call.time, booking.review.time), cost=call.cost)
    if call.has_ended:
        return (ReviewCharged(booking.item, call.profile, call.token, build_review_charge(review)),)
    return (ReviewBooked(booking.item, call.profile, replace(booking, review=review)),)


def charge_lost_review(profile: str, booking: AttemptBooking, now: Instant) -> tuple[Fact, ...]:
    """Return the fact that ends the review of ``booking``, if it has one."""
    if (review := booking.review) is None:
        return ()
    charge = build_review_charge(replace(review, time=estimate_lost_time(review, now)))
    return (ReviewCharged(booking.item, profile, booking.token, charge),)


def estimate_lost_time(review: Booking, now: Instant) -> int:
    """Return the most time that an agent can have used whose end was never reported."""
    unlogged_time = min(now - review.seen, LOG_INTERVAL, review.most_time - review.time)
    return review.time and review.time + max(0, unlogged_time)


def is_worth_logging(time: int, cost: int | None, booking: Booking) -> bool:
    """Return whether a runner that is lost after this report would be charged too little without it."""
    has_begun = time > 0 and not booking.time
    return has_begun or time - booking.time >= LOG_INTERVAL or cost != booking.cost


def build_review_charge(review: Booking) -> Charge:
    # As in an attempt, an agent that ran and reported no cost is charged its allowance.
    if review.cost is None and review.time and review.most_cost is not None:
        return Charge(review.profile, review.time, review.most_cost, estimated=True)
    return Charge(review.profile, review.time, review.cost)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, ReviewStartCalled | ReviewUseCalled):
        yield make_item_key(PROFILES_PLACEHOLDER_ITEM)
        if booking := find_booking(inbound.profile, inbound.token, state):
            yield make_item_key(booking.item)  # It may have been transferred.


NEEDS = DecisionNeeds(_list_read_keys)
