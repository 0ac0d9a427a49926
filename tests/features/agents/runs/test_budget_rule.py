"""What the limits of a profile still allow."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import ItemState
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.service.units import (
    compute_remaining,
    convert_dollars_to_cost,
    convert_limits_to_settings,
)
from bot.features.agents.runs.turn import TurnCause
from bot.record.clients import AgentAttemptEnding as Ending
from bot.record.policy import Agent, WorkerSkillProfile
from bot.runner_api.runs import ProfileLimits
from bot.state.feature_tables.accounts import ProfilePause, RunnerBackoff
from bot.state.feature_tables.attempts import Run
from bot.state.feature_tables.bookings import Booking, Usage
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from tests.features.agents.runs.booking_harness import (
    PROFILE,
    RUNNER,
    add_pull_to_repair,
    book,
    build_account_row,
    build_attempt,
    build_run_row,
)
from tests.state.harness import (
    ANNA,
    API,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    PULL,
    TODAY,
    WEB,
    WEB_ISSUE,
    build_state,
    change_item,
)

DOLLARS = {"dollars": 200, "daily_dollars": 1_000}
MINUTES = {"minutes": 200, "daily_minutes": 1_000}
RED_BASE = {"backoffs": (RunnerBackoff(RUNNER, API, Ending.BASE_FAILED, 1, 0, since=5),)}
OTHER_FAULTS = (
    RunnerBackoff(RUNNER, WEB, Ending.BASE_FAILED, 1, 0),
    RunnerBackoff("desktop", API, Ending.PUSH_FAILED, 1, 0),
)


def build_own_budget(limits=None, *rows, **account):
    return build_budget(PROFILE, build_state(build_account_row(limits, **account), *rows), NOW)


def book_with_review(reviewer, **fields):
    return book(OTHER_ISSUE, 11, review=Booking("first", reviewer, NOW, 30, 40, time=3, cost=4), **fields)


def test_chosen_limits_count_before_those_of_the_file_and_those_before_the_defaults():
    state = build_state(build_account_row({"dollars": 1}, declared=(("dollars", 2), ("slots", 5))))

    assert build_budget(PROFILE, state, NOW).limits == {"slots": 5, "attempts": 3, "minutes": 7_200_000, "dollars": 1}
    assert build_budget(PROFILE, state, NOW, declared=()).limits["slots"] == 1


def test_minutes_and_dollars_are_stored_as_milliseconds_and_millionths():
    limits = ProfileLimits(attempts=2, minutes=1, daily_dollars=0.5)

    assert dict(convert_limits_to_settings(limits)) == {"attempts": 2, "minutes": 60_000, "daily_dollars": 500_000}
    assert [convert_dollars_to_cost(dollars) for dollars in (None, 0, 1.5)] == [None, 0, 1_500_000]
    assert [compute_remaining(50, used, 10) for used in (None, 20, 60)] == [5, 3, 0]
    assert compute_remaining(None, 20, 10) is None


@pytest.mark.parametrize(
    ("limits", "account", "obstacle"),
    [
        ({}, {"today": Usage(99, time=10**9, cost=10**9)}, None),
        ({"daily_attempts": 3}, {"today": Usage(2)}, None),
        ({"daily_attempts": 3}, {"today": Usage(3)}, TurnCause.DAILY_ATTEMPTS),
        ({"daily_attempts": 3}, {"today": Usage(2), "running": (book(),)}, TurnCause.DAILY_ATTEMPTS),
        ({"daily_attempts": 3}, {"today": Usage(3), "day": TODAY - 1}, None),
        ({"daily_attempts": 3}, {"today": Usage(3), "day": TODAY + 1}, TurnCause.DAILY_ATTEMPTS),
        # An attempt needs a twentieth of its allowance, and a quarter while another runs.
        (DOLLARS, {"today": Usage(cost=990)}, None),
        (DOLLARS, {"today": Usage(cost=991)}, TurnCause.DAILY_DOLLARS),
        (DOLLARS, {"today": Usage(cost=750), "running": (book(most_cost=200),)}, None),
        (DOLLARS, {"today": Usage(cost=751), "running": (book(most_cost=200),)}, TurnCause.DAILY_DOLLARS),
        (MINUTES, {"today": Usage(time=990)}, None),
        (MINUTES, {"today": Usage(time=991)}, TurnCause.DAILY_MINUTES),
        (DOLLARS | {"dollars": 5_000}, {"today": Usage(cost=950)}, None),
        ({"daily_dollars": 10}, {"today": Usage(cost=10)}, TurnCause.DAILY_DOLLARS),
        ({}, {"pause": ProfilePause()}, TurnCause.PAUSED),
        ({}, {"pause": ProfilePause(Ending.QUOTA, NOW + 1)}, TurnCause.PAUSED),
        ({}, {"pause": ProfilePause(Ending.QUOTA, NOW)}, None),
        ({}, {"pause": ProfilePause(Ending.AGENT_FAILED, NOW + 1, only=ISSUE)}, None),
        ({}, {"backoffs": (RunnerBackoff(RUNNER, None, Ending.NO_PROGRAM, 1, NOW + 1),)}, TurnCause.BACKOFF),
        ({}, {"backoffs": (RunnerBackoff(RUNNER, None, Ending.NO_PROGRAM, 1, NOW),)}, None),
        ({}, {"backoffs": (RunnerBackoff("desktop", None, Ending.NO_PROGRAM, 1, NOW + 1),)}, None),
        ({}, {"backoffs": (RunnerBackoff(RUNNER, API, Ending.CLONE_FAILED, 1, NOW + 1),)}, None),
    ],
)
def test_runner_starts_nothing_at_a_daily_limit_or_in_a_pause(limits, account, obstacle):
    assert build_own_budget(limits, **account).find_runner_obstacle(RUNNER) is obstacle


@pytest.mark.parametrize(("capacity", "pause"), [(0, ProfilePause()), (1, None)])
def test_capacity_of_zero_in_the_roster_is_a_persons_pause(capacity, pause):
    state = build_state(agents=(Agent(PROFILE),), profiles=(WorkerSkillProfile(PROFILE, capacity=capacity),))
    assert build_budget(PROFILE, state, NOW).pause == pause


@pytest.mark.parametrize(
    ("own", "others", "exhausted"),
    [
        ((), (), TurnCause.DAILY_DOLLARS),
        ((book(),), (), None),
        ((), (book_with_review(PROFILE),), None),
        ((), (book_with_review("other"),), TurnCause.DAILY_DOLLARS),
    ],
)
def test_day_is_exhausted_only_once_nothing_runs_that_may_leave_some_of_it(own, others, exhausted):
    other = build_account_row(profile="other", running=others)
    budget = build_own_budget(DOLLARS, other, today=Usage(cost=1_000), running=own)
    assert budget.exhausted_daily_limit is exhausted


@pytest.mark.parametrize(
    ("account", "is_named", "request_made", "obstacle"),
    [
        ({}, False, None, None),
        ({"pause": ProfilePause(Ending.AGENT_FAILED, NOW + 1, only=ISSUE)}, True, None, TurnCause.PAUSED),
        ({"pause": ProfilePause(Ending.AGENT_FAILED, NOW + 1, only=OTHER_ISSUE)}, False, None, None),
        ({"backoffs": (RunnerBackoff(RUNNER, API, Ending.PUSH_FAILED, 1, NOW + 1),)}, True, None, TurnCause.BACKOFF),
        ({"backoffs": (RunnerBackoff(RUNNER, WEB, Ending.PUSH_FAILED, 1, NOW + 1),)}, False, None, None),
        (RED_BASE, True, None, None),
        (RED_BASE, False, None, TurnCause.BASE),
        (RED_BASE, False, RunRequest(ANNA, despite_base=True, at=5), None),
        (RED_BASE, False, RunRequest(ANNA, despite_base=True, at=4), TurnCause.BASE),
        (RED_BASE, False, RunRequest(ANNA, at=5), TurnCause.BASE),
        (
            {"backoffs": (*OTHER_FAULTS, *RED_BASE["backoffs"])},
            False,
            RunRequest(ANNA, despite_base=True, at=4),
            TurnCause.BASE,
        ),
    ],
)
def test_fault_holds_an_issue_unless_a_person_asks_despite_a_red_base(account, is_named, request_made, obstacle):
    rows = [(RUN_REQUESTS, ISSUE, request_made)] if request_made else []
    budget = build_own_budget({}, *rows, **account)
    assert budget.find_issue_obstacle(RUNNER, ISSUE, is_named=is_named) is obstacle


@pytest.mark.parametrize(
    ("limits", "account", "closed", "obstacle"),
    [
        ({"slots_per_repository": 2}, {}, 0, None),
        ({"slots_per_repository": 2}, {"running": (book(),)}, 0, TurnCause.SLOTS_PER_REPOSITORY),
        ({"slots_per_repository": 2}, {"running": (book(WEB_ISSUE),)}, 0, None),
        ({"open_pull_requests": 2}, {"opened": 5}, 4, None),
        ({"open_pull_requests": 2}, {"opened": 5}, 3, TurnCause.OPEN_PULL_REQUESTS),
        ({"open_pull_requests": 2}, {"opened": 5}, None, None),
        ({"open_pull_requests": 2}, {"opened": 1, "running": (book(),)}, 0, TurnCause.OPEN_PULL_REQUESTS),
        ({"open_pull_requests": 2}, {"opened": 1, "running": (book(is_repair=True),)}, 0, None),
        ({"open_pull_requests": 2}, {"opened": 1, "running": (book(shares_pull=True),)}, 0, None),
    ],
)
def test_repository_is_full_by_the_attempts_of_all_profiles_or_by_own_pull_requests(limits, account, closed, obstacle):
    other = build_account_row(profile="other", running=(book(OTHER_ISSUE, 11),))
    assert build_own_budget(limits, other, **account).find_repository_obstacle(API, closed) is obstacle


PUSH_FAILED = build_attempt(ending=Ending.PUSH_FAILED, time=5)


@pytest.mark.parametrize(
    ("used", "attempts", "is_repair", "need"),
    [
        (Usage(2, 9, time=189, cost=94), (), False, None),
        (Usage(attempts=3), (), False, "attempts"),
        (Usage(9, 1), (), True, None),
        (Usage(repairs=2), (), True, "turns"),
        (Usage(time=190), (), False, "minutes"),
        (Usage(cost=95), (), True, "dollars"),
        # Finished work needs no agent to be published.
        (Usage(cost=100), (PUSH_FAILED,), False, None),
        (Usage(cost=100), (build_attempt(ending=Ending.BUG_AFTER_WORK, time=5),), False, None),
        (Usage(cost=100), (PUSH_FAILED, build_attempt(ending=Ending.BUG)), False, None),
        (Usage(cost=100), (PUSH_FAILED, build_attempt(ending=Ending.STOPPED)), False, None),
        (Usage(cost=100), (PUSH_FAILED, build_attempt(ending=Ending.STOPPED, time=1)), False, "dollars"),
        (Usage(cost=100), (PUSH_FAILED, build_attempt(ending=Ending.CRASHED)), False, "dollars"),
    ],
)
def test_issue_needs_a_person_once_its_attempts_time_or_money_are_used_up(used, attempts, is_repair, need):
    budget = build_own_budget({"minutes": 200, "dollars": 100})
    assert budget.find_need_for_person(Run(NOW, attempts, used=used), is_repair=is_repair) == need


@pytest.mark.parametrize(
    ("pull_state", "is_repair", "need"), [("closed", False, "rejected"), ("closed", True, None), ("open", False, None)]
)
def test_new_attempt_after_a_rejected_pull_request_needs_a_person(pull_state, is_repair, need):
    budget = build_budget(PROFILE, change_item(build_state(), PULL, state=ItemState(pull_state)), NOW)
    assert budget.find_need_for_person(Run(NOW, pull=PULL), is_repair=is_repair) == need


@pytest.mark.parametrize(
    ("limits", "used", "account", "allowance"),
    [
        ({}, Usage(time=200_000, cost=5), {}, (7_000_000, None)),
        ({"minutes": 100, "dollars": 50}, Usage(time=30, cost=60), {}, (70, 0)),
        (MINUTES | DOLLARS, Usage(), {"today": Usage(time=900, cost=950)}, (100, 50)),
        # Without a limit for an issue, each slot has its share of the day.
        ({"minutes": 9, "daily_dollars": 1_000, "slots": 3}, Usage(cost=5), {}, (9, 334)),
    ],
)
def test_attempt_may_use_what_is_left_for_its_issue_and_for_the_day(limits, used, account, allowance):
    assert build_own_budget(limits, **account).compute_allowance(Run(NOW, used=used)) == allowance


@pytest.mark.parametrize(
    ("own", "others", "reserved"),
    [
        (book(most_time=10, most_cost=20, time=1, cost=2), None, (10, 20)),
        (book(most_time=10, most_cost=20, time=15, cost=25), None, (15, 25)),
        (book(most_time=10, most_cost=20, earlier_cost=50), None, (10, 50)),
        (None, book(most_time=10, most_cost=20), (0, 0)),
        (None, book_with_review(PROFILE, most_time=90, most_cost=90), (30, 40)),
        (book_with_review("other", most_time=10, most_cost=20, cost=2), None, (10, 20)),
        (book_with_review(PROFILE, most_time=10, most_cost=20, time=1, cost=2), None, (31, 42)),
        (book_with_review(PROFILE, most_time=80, most_cost=90, time=1, cost=2), None, (80, 90)),
    ],
)
def test_running_attempt_or_review_reserves_all_that_it_may_use_or_has_used(own, others, reserved):
    other = build_account_row(profile="other", running=(others,) if others else ())
    limits = {"minutes": 100, "daily_minutes": 100, "dollars": 100, "daily_dollars": 100}
    time, cost = build_own_budget(limits, other, running=(own,) if own else ()).compute_allowance(Run(NOW))
    assert (100 - time, 100 - cost) == reserved


def test_running_attempt_keeps_its_share_of_the_day_when_slots_are_added():
    own = book(most_time=2_000_000, most_cost=900)
    limits = {"daily_minutes": 8_000_000, "daily_dollars": 1_000, "slots": 4}
    budget = build_own_budget(limits, running=(own, book(OTHER_ISSUE, 11, most_time=5_000_000, most_cost=50)))

    assert budget.compute_allowance(Run(NOW), own) == (2_000_000, 900)
    assert budget.compute_allowance(Run(NOW)) == (200_000, 50)


@pytest.mark.parametrize(
    ("key", "ending", "began", "obstacle"),
    [
        ("asked", Ending.BASE_FAILED, NOW - 1, None),
        ("asked", Ending.BASE_FAILED, NOW, TurnCause.BASE),
        ("asked", Ending.CRASHED, NOW, None),
        ("conflicts", Ending.CRASHED, NOW, TurnCause.BASE),
    ],
)
def test_requested_repair_starts_once_on_a_red_base(key, ending, began, obstacle):
    first = replace(build_attempt(ending=Ending.BASE_FAILED), began=1)
    run = build_run_row(first, replace(first, ending=ending, began=began))
    budget = build_budget(PROFILE, add_pull_to_repair(build_state(build_account_row(**RED_BASE), run), key), NOW)
    assert budget.find_issue_obstacle(RUNNER, ISSUE, is_named=False) is obstacle
