"""What the review of an attempt's work may use, and what it is charged."""

import pytest

from bot.basics.record import replace
from bot.features.agents.runs.bookings.decisions import (
    MAX_READING_TIME,
    MAX_REVIEWS_PER_ATTEMPT,
    ReviewRefusal,
    book_review,
    charge_lost_review,
    decide_booking_call,
)
from bot.features.agents.runs.bookings.facts import ReviewStartCalled, ReviewUseCalled
from bot.features.agents.runs.bookings.metering import LOG_INTERVAL, compute_reservation
from bot.features.agents.runs.facts import EndCalled
from bot.features.agents.runs.rules import decide_runner_call
from bot.record.clients import AgentAttemptEnding as Ending
from bot.state.feature_tables.accounts import ProfilePause, find_booking, get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.bookings import Booking, Charge, Usage
from tests.features.agents.runs.booking_harness import (
    PROFILE,
    TOKEN,
    book,
    build_account_row,
    build_attempt,
    build_run_row,
    build_running_state,
)
from tests.state.harness import ISSUE, NOW, OTHER_ISSUE, add_rows, apply_facts, build_situation

START = ReviewStartCalled(ISSUE, PROFILE, TOKEN, "first", "judge", (), time=10, cost=20)
REVIEW = Booking("first", "judge", NOW, most_time=100, most_cost=50)


def build_judge_row(limits=None, **fields):
    return build_account_row(limits, "judge", **fields)


def decide(state, *calls):
    for call in calls:
        rule = decide_runner_call if isinstance(call, EndCalled) else decide_booking_call
        state = apply_facts(state, rule(call, build_situation(state)).facts)
    return state


@pytest.mark.parametrize(
    ("author_limits", "row", "change", "allowance"),
    [
        ({}, build_judge_row(), {}, (MAX_READING_TIME, None)),
        # The issue has used 4 and 8, of which reviews 1 and 2. A review gets half of the money that is left.
        ({"minutes": 100, "dollars": 100}, build_judge_row(), {}, (86, 36)),
        ({}, build_judge_row({"minutes": 100, "dollars": 100}), {}, (99, 49)),
        ({}, build_judge_row(), {"declared": (("dollars", 10),)}, (MAX_READING_TIME, 4)),
        ({}, build_judge_row({"daily_minutes": 100, "daily_dollars": 100}, today=Usage(0, 0, 5, 10)), {}, (95, 45)),
        ({"daily_minutes": 100, "daily_dollars": 100}, build_judge_row(), {"reviewer": PROFILE}, (90, 40)),
        ({"minutes": 13}, build_judge_row(), {}, ReviewRefusal.TIME),
        ({"dollars": 29}, build_judge_row(), {}, ReviewRefusal.MONEY),
        ({"dollars": 100}, build_judge_row(), {"cost": None}, ReviewRefusal.MONEY),
        ({}, build_judge_row(pause=ProfilePause()), {}, ReviewRefusal.PAUSED),
        ({}, build_judge_row(pause=ProfilePause(Ending.AGENT_FAILED, only=OTHER_ISSUE)), {}, (MAX_READING_TIME, None)),
    ],
)
def test_review_may_use_what_the_issue_and_the_reviewers_own_limits_leave(author_limits, row, change, allowance):
    booking = book(most_cost=92)
    run = build_run_row(build_attempt(), used=Usage(time=4, cost=8, review_time=1, review_cost=2))
    state = add_rows(build_running_state(booking, author_limits), row, run)

    booked = book_review(replace(START, **change), booking, state, NOW)

    is_refused = isinstance(booked, ReviewRefusal)
    assert (booked if is_refused else (booked.review.most_time, booked.review.most_cost)) == allowance


@pytest.mark.parametrize(
    ("earlier", "is_booked"), [(MAX_REVIEWS_PER_ATTEMPT - 1, True), (MAX_REVIEWS_PER_ATTEMPT, False)]
)
def test_attempt_gets_a_limited_number_of_reviews(earlier, is_booked):
    run = build_run_row(build_attempt(reviews=(Charge("judge", 0, 0),) * earlier))
    state = decide(add_rows(build_running_state(), run), START)
    assert bool(find_booking(PROFILE, TOKEN, state).review) is is_booked


@pytest.mark.parametrize(
    ("fields", "charge"),
    [
        ({"seen": 0}, (0, None, False)),
        ({"time": 5, "cost": 7, "seen": NOW - 3}, (8, 7, False)),
        ({"time": 5, "seen": 0}, (100, 50, True)),
        ({"time": 105, "most_cost": None}, (105, None, False)),
        ({"time": 5, "seen": 0, "most_time": 10**9}, (5 + LOG_INTERVAL, 50, True)),
    ],
)
def test_lost_review_is_charged_the_most_that_it_can_have_used(fields, charge):
    [charged] = charge_lost_review(PROFILE, book(review=replace(REVIEW, **fields)), NOW)
    assert charged.charge == Charge("judge", *charge)


@pytest.mark.parametrize(
    ("call", "charged"),
    [
        (ReviewUseCalled(ISSUE, PROFILE, TOKEN, "first", 9, 8, has_ended=True), (9, 8)),
        (ReviewUseCalled(ISSUE, PROFILE, TOKEN, "first", 1, None, has_ended=True), (5, 50)),
        (ReviewUseCalled(ISSUE, PROFILE, TOKEN, "first", 9, 8, has_ended=False), (0, 0)),
        (ReviewUseCalled(ISSUE, PROFILE, TOKEN, "other", 9, 8, has_ended=True), (0, 0)),
        (START, (0, 0)),
        (replace(START, name="second"), (5, 50)),
        (EndCalled(ISSUE, PROFILE, TOKEN, Ending.VANISHED), (5, 50)),
    ],
)
def test_review_is_charged_once_to_the_issue_and_to_the_reviewers_day(call, charged):
    state = decide(build_running_state(book(review=replace(REVIEW, time=5))), call, call)

    used = AGENT_RUNS.of(state)[ISSUE].used
    today = get_profile_account("judge", state).today
    assert len(AGENT_RUNS.of(state)[ISSUE].attempts[0].reviews) == any(charged)
    assert (used.time, used.cost) == (used.review_time, used.review_cost) == (today.time, today.cost) == charged


@pytest.mark.parametrize(("reviewer", "left"), [(PROFILE, (91, 192)), ("judge", (100, 200))])
def test_review_by_the_authors_profile_is_taken_out_of_the_attempts_reservation(reviewer, left):
    state = build_running_state(book(most_time=100, most_cost=200, review=replace(REVIEW, profile=reviewer)))
    state = decide(state, ReviewUseCalled(ISSUE, PROFILE, TOKEN, "first", 9, 8, has_ended=True))
    booking = find_booking(PROFILE, TOKEN, state)
    assert (booking.most_time, booking.most_cost) == left


@pytest.mark.parametrize(("time", "cost", "reserved"), [(5, None, (100, 50)), (105, 60, (105, 60))])
def test_review_reserves_its_allowance_or_all_that_it_has_overspent(time, cost, reserved):
    reservation = compute_reservation(replace(REVIEW, time=time, cost=cost))
    assert (reservation.time, reservation.cost) == reserved


@pytest.mark.parametrize(("reviewer", "stored"), [("judge", (("dollars", 10),)), (PROFILE, ())])
def test_limits_of_the_reviewers_file_are_stored_but_never_in_place_of_the_authors(reviewer, stored):
    state = decide(build_running_state(), replace(START, reviewer=reviewer, declared=(("dollars", 10),)))
    assert get_profile_account(reviewer, state).declared == stored
