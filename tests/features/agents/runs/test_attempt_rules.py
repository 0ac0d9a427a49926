"""When an attempt starts, what it is charged, and who may change limits."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, IssueId, ItemState, Relation
from bot.features.agents.runs import rules
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.bookings.metering import estimate_lost_time
from bot.features.agents.runs.facts import BaseCalled, BeatCalled, EndCalled, LimitsCalled, StartCalled
from bot.features.agents.runs.service.heartbeats import _should_log_heartbeat
from bot.features.agents.runs.turns.guard import count_closed_pulls
from bot.record.clients import AgentAttemptEnding as Ending
from bot.state.feature_tables.accounts import ProfilePause, RunnerBackoff, get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, find_intervention_reason
from bot.state.feature_tables.bookings import Usage
from bot.state.feature_tables.claims import CLAIMS, Claim, ClaimHolder
from tests.features.agents.runs.booking_harness import (
    LASTING,
    PROFILE,
    RUNNER,
    SLOT,
    TOKEN,
    add_pull_to_repair,
    book,
    build_account_row,
    build_attempt,
    build_run_row,
    build_running_state,
)
from tests.state.harness import (
    API,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    PULL,
    TODAY,
    add_link,
    add_rows,
    apply_facts,
    build_situation,
    build_state,
    change_item,
)

START = StartCalled(ISSUE, SLOT, RUNNER, (("dollars", 100), ("minutes", 200)), LASTING, "digest")
CRASHED = build_attempt(ending=Ending.CRASHED)
OTHERS_CLAIM = (CLAIMS, ISSUE, Claim(ClaimHolder("other"), 11, LASTING, NOW))


def decide(state, *calls):
    """Return the state after the decisions about ``calls``."""
    for call in calls:
        state = apply_facts(state, rules.decide_runner_call(call, build_situation(state)).facts)
    return state


def end(ending, **fields):
    return EndCalled(ISSUE, PROFILE, TOKEN, Ending(ending), **fields)


def get_account(state):
    return get_profile_account(PROFILE, state)


def get_run(state):
    return AGENT_RUNS.of(state)[ISSUE]


def test_attempt_starts_with_its_claim_and_with_what_the_limits_of_its_file_leave():
    state = decide(build_state(build_run_row(CRASHED, used=Usage(1, time=20, cost=30), total=Usage(9))), START)

    (booking,) = get_account(state).running
    assert (booking.most_time, booking.most_cost, booking.declared) == (180, 70, START.declared)
    assert booking.token == CLAIMS.of(state)[ISSUE].token == get_run(state).attempts[-1].token


START_OBSTACLES = {
    "busy slot": build_account_row(running=(book(OTHER_ISSUE),)),
    "pause": build_account_row(pause=ProfilePause()),
    "daily limit": build_account_row({"daily_attempts": 1}, today=Usage(1)),
    "open pull requests": build_account_row({"open_pull_requests": 1}, opened=1),
    "red base": build_account_row(backoffs=(RunnerBackoff(RUNNER, API, Ending.BASE_FAILED, 1, NOW),)),
    "attempt of another profile": build_account_row(profile="other", running=(book(),)),
    "claim": OTHERS_CLAIM,
    "stop": build_run_row(need=InterventionReason.STOPPED),
    "attempts": build_run_row(CRASHED, used=Usage(3)),
    "dollars": build_run_row(CRASHED, used=Usage(cost=100)),
}


@pytest.mark.parametrize("obstacle", START_OBSTACLES)
def test_no_attempt_starts_against_a_limit_a_fault_a_stop_or_other_work(obstacle):
    assert not rules.decide_attempt_start(START, build_state(START_OBSTACLES[obstacle]), NOW).facts


@pytest.mark.parametrize(("need", "is_asked"), [("attempts", True), ("dollars", False)])
def test_start_at_a_limit_posts_only_the_question_that_was_written_for_that_limit(need, is_asked):
    call = replace(START, need=InterventionReason(need), question="question")
    state = decide(build_state(START_OBSTACLES["attempts"]), call)
    assert find_intervention_reason(ISSUE, state) == (need if is_asked else None)


def test_answered_question_gives_an_issue_its_limits_again():
    state = build_state(build_run_row(CRASHED, used=Usage(3, cost=100), need=InterventionReason.ATTEMPTS))
    assert get_account(decide(state, START)).running[0].most_cost == 100


@pytest.mark.parametrize(
    ("pull", "pull_state", "rows", "closed"),
    [(PULL, "open", (), 4), (PULL, "merged", (), 5), (IssueId(API, 77), "open", (OTHERS_CLAIM,), 4)],
)
def test_pull_request_counts_as_open_until_ecos_has_seen_it_end(pull, pull_state, rows, closed):
    account = build_account_row({"open_pull_requests": 1}, opened=5)
    state = change_item(
        build_state(account, build_run_row(CRASHED, pull=pull), *rows), PULL, state=ItemState(pull_state)
    )
    assert count_closed_pulls(build_budget(PROFILE, state, NOW)) == closed


@pytest.mark.parametrize(("time", "cost", "recorded"), [(9, 8, (9, 8)), (1, 1, (5, 4)), (1, None, (5, 4))])
def test_heartbeat_never_lowers_the_use_and_brings_the_limits_of_now(time, cost, recorded):
    state = build_running_state(book(time=5, cost=4, most_cost=90, seen=0), {"minutes": 20, "dollars": 10})

    (booking,) = get_account(decide(state, BeatCalled(ISSUE, PROFILE, TOKEN, time, cost))).running

    assert (booking.time, booking.cost) == recorded
    assert (booking.most_time, booking.most_cost, booking.largest_allowance, booking.seen) == (20, 10, 90, NOW)


def test_heartbeat_renews_no_claim_that_has_gone_to_another():
    state = add_rows(build_running_state(), OTHERS_CLAIM)
    assert decide(state, BeatCalled(ISSUE, PROFILE, TOKEN, 9, 8)).tables == state.tables


@pytest.mark.parametrize(
    ("old", "new", "is_logged"),
    [
        ({}, {"seen": NOW + 59_999}, False),
        ({}, {"seen": NOW + 60_000}, True),
        ({}, {"seen": NOW - 1}, True),
        ({}, {"time": 1}, True),
        ({"time": 1}, {"time": 9}, False),
        ({}, {"cost": 0}, True),
        ({"most_time": 1}, {"most_time": 2}, True),
        ({"most_cost": 1}, {"most_cost": 2}, True),
        ({"cost": 1, "most_cost": 100}, {"cost": 6}, False),
        ({"cost": 1, "most_cost": 100}, {"cost": 7}, True),
    ],
)
def test_heartbeat_is_logged_if_a_killed_runner_would_else_be_charged_too_little(old, new, is_logged):
    assert _should_log_heartbeat(book(**old), book(**old | new)) is is_logged


@pytest.mark.parametrize(
    ("booking", "time"),
    [
        (book(seen=0), 0),
        (book(time=5, seen=NOW - 7), 12),
        (book(time=5, seen=NOW + 7), 5),
        (book(time=5, seen=0), 60_005),
        (book(time=5, seen=0, most_time=9), 9),
        (book(time=5, seen=0, most_time=3), 5),
    ],
)
def test_lost_attempt_is_charged_the_longest_time_that_its_agent_can_have_worked(booking, time):
    assert estimate_lost_time(booking, NOW) == time


@pytest.mark.parametrize(
    ("booking", "call", "charge"),
    [
        (book(time=5, cost=4, most_cost=90), end("crashed", time=9, cost=8), (9, 8, False)),
        (book(time=5, cost=4, most_cost=90), end("crashed", time=1, cost=1), (5, 4, False)),
        (book(most_cost=90), end("crashed", time=1, cost=0), (1, 0, False)),
        (book(most_cost=90), end("crashed", time=1), (1, 90, True)),
        (book(most_cost=10, earlier_cost=90), end("crashed", time=1), (1, 90, True)),
        (book(most_cost=90), end("crashed"), (0, None, False)),
        (book(most_cost=90), end("sign-in", time=1), (1, None, False)),
        (book(most_cost=90), end("quota", time=1), (1, None, False)),
        (book(), end("crashed", time=1), (1, None, False)),
    ],
)
def test_agent_that_ran_and_reported_no_cost_is_charged_its_allowance(booking, call, charge):
    state = decide(build_running_state(booking, today=Usage(time=100, cost=100)), call)

    run = get_run(state)
    today = get_account(state).today
    (attempt,) = run.attempts
    assert (attempt.time, attempt.cost, attempt.estimated) == charge
    assert (run.used.time, run.used.cost) == (today.time - 100, today.cost - 100) == (charge[0], charge[1] or 0)
    assert run.total == run.used
    assert get_account(state).running == ()


@pytest.mark.parametrize(
    ("call", "is_repair", "of_issue", "of_day"),
    [
        (end("crashed"), False, Usage(attempts=1), 1),
        (end("crashed"), True, Usage(repairs=1), 1),
        (end("pull-request", pull=PULL), False, Usage(attempts=1), 1),
        (end("stopped"), False, Usage(), 1),
        (end("asked"), True, Usage(), 1),
        (end("agent-failed"), False, Usage(), 1),
        (end("quota"), False, Usage(), 0),
        (end("base-failed"), False, Usage(), 0),
    ],
)
def test_attempt_counts_against_its_issue_only_if_the_work_was_the_cause(call, is_repair, of_issue, of_day):
    state = decide(build_running_state(book(is_repair=is_repair)), call)

    account = get_account(state)
    assert (get_run(state).used, account.today.attempts) == (of_issue, of_day)
    assert account.opened == bool(call.pull)
    assert (ISSUE in CLAIMS.of(state)) == bool(call.pull)
    assert bool(account.pause) == (call.ending in ("agent-failed", "quota"))
    assert bool(account.backoffs) == (call.ending == "base-failed")


@pytest.mark.parametrize(
    ("ending", "limits", "need"),
    [
        ("crashed", {"attempts": 2}, None),
        ("crashed", {"attempts": 1}, "attempts"),
        ("crashed", {"dollars": 5}, "dollars"),
        ("workflow-files", {}, "workflow-files"),
        ("foreign-commits", {}, "foreign-commits"),
        *((ending, {"dollars": 5}, None) for ending in ("pull-request", "stopped", "quota")),
    ],
)
def test_failed_attempt_needs_a_person_at_a_limit_and_for_a_workflow_or_foreign_commits(ending, limits, need):
    ended = rules.build_attempt_ended(end(ending, cost=5), book())
    assert rules.find_need_after_attempt(ended, book(), build_running_state(limits=limits), NOW) == need


@pytest.mark.parametrize(
    ("attempt", "reported", "of_issue", "of_day"),
    [
        ({"cost": 50}, 60, 60, 60),
        ({"cost": 50}, 40, 50, 50),
        ({"cost": 50, "estimated": True}, 40, 40, 40),
        ({"cost": 50, "estimated": True}, None, 50, 50),
        ({"cost": 50, "estimated": True, "ended": NOW - DAY}, 40, 40, 50),
        ({"cost": 50, "ended": NOW - DAY}, 60, 60, 60),
    ],
)
def test_late_report_of_a_cost_replaces_an_estimate_or_a_lower_cost(attempt, reported, of_issue, of_day):
    used = Usage(cost=50)
    run = build_run_row(replace(CRASHED, **{"ended": NOW} | attempt), used=used, total=used)

    state = decide(build_state(build_account_row(today=used), run), end("crashed", cost=reported))

    assert get_run(state).used.cost == get_run(state).total.cost == of_issue
    assert get_account(state).today.cost == of_day


@pytest.mark.parametrize(("reported", "used"), [(40, 7), (60, 17)])
def test_late_report_refunds_nothing_of_the_limits_that_a_person_gave_since(reported, used):
    attempts = replace(CRASHED, cost=50, estimated=True), replace(CRASHED, token=11, cost=7)
    state = build_state(build_run_row(*attempts, used=Usage(cost=7), total=Usage(cost=57)))
    assert get_run(decide(state, end("crashed", cost=reported))).used.cost == used


@pytest.mark.parametrize(
    ("attempt", "left"),
    [
        *((build_attempt(ending=Ending(name)), (1, 2)) for name in ("no-change", "crashed", "silent", "tests-failed")),
        (build_attempt(ending=Ending.REFUSED), (2, 2)),
        (replace(CRASHED, profile="other"), (2, 2)),
        (build_attempt(ending=Ending.PULL_REQUEST, broke_off=True), (2, 2)),
        (build_attempt(ending=Ending.PULL_REQUEST, repairs=("conflicts",)), (2, 2)),
        (build_attempt(ending=Ending.PULL_REQUEST, repairs=("conflicts",), broke_off=True), (2, 1)),
    ],
)
def test_attempt_that_an_outage_can_have_ended_is_given_back_once_but_not_its_cost(attempt, left):
    call = EndCalled(OTHER_ISSUE, PROFILE, 11, Ending.AGENT_FAILED, given_back=((ISSUE, TOKEN),) * 2)
    state = decide(build_state(build_run_row(attempt, used=Usage(2, 2, 5, 7))), call, call)
    assert get_run(state).used == Usage(*left, 5, 7)


@pytest.mark.parametrize(
    ("pause", "change", "may_agent"),
    [
        (None, {"limits": (("dollars", 9),)}, True),
        (None, {"limits": (("dollars", 10), ("daily_dollars", 99))}, True),
        (None, {"limits": (("dollars", 11), ("attempts", 1))}, False),
        (None, {"limits": (("attempts", 4),)}, False),
        (None, {"unset": ("dollars",)}, False),
        (None, {"paused": True}, True),
        (ProfilePause(), {"limits": (("dollars", 9),)}, True),
        (ProfilePause(), {"paused": False}, False),
        (ProfilePause(Ending.QUOTA, NOW + 1), {"paused": False}, True),
    ],
)
def test_agent_may_only_tighten_its_limits_and_the_operator_may_change_all(pause, change, may_agent):
    state = build_state(build_account_row({"dollars": 10}, pause=pause))
    call = replace(LimitsCalled(PROFILE, (), (), None, by_agent=False), **change)

    assert rules.decide_limits_change(call, state, NOW)
    assert bool(rules.decide_limits_change(replace(call, by_agent=True), state, NOW)) is may_agent


@pytest.mark.parametrize(
    ("paused", "pause"), [(None, QUOTA := ProfilePause(Ending.QUOTA)), (True, ProfilePause()), (False, None)]
)
def test_change_of_limits_keeps_the_limits_and_the_pause_that_it_does_not_name(paused, pause):
    state = build_state(build_account_row({"dollars": 10, "minutes": 5, "slots": 2}, pause=QUOTA))

    account = get_account(decide(state, LimitsCalled(PROFILE, (("slots", 3),), ("minutes",), paused, by_agent=False)))

    assert (dict(account.chosen), account.pause) == ({"dollars": 10, "slots": 3}, pause)


@pytest.mark.parametrize(("turns", "is_started"), [(1, True), (2, False)])
def test_repair_starts_despite_the_limits_of_attempts_and_pull_requests_until_its_turns_are_used(turns, is_started):
    account = build_account_row({"open_pull_requests": 1}, opened=1)
    run = build_run_row(CRASHED, used=Usage(3, turns), total=Usage(9, 9), pull=PULL)
    state = decide(add_pull_to_repair(build_state(account, run)), replace(START, pull=PULL))
    assert [booking.is_repair for booking in get_account(state).running] == [True] * is_started


def test_no_attempt_starts_in_a_plan_that_a_person_has_stopped():
    table, _, stopped = START_OBSTACLES["stop"]
    state = add_link(build_state((table, OTHER_ISSUE, stopped)), ISSUE, Relation.PART_OF, OTHER_ISSUE)
    assert not rules.decide_attempt_start(START, state, NOW).facts


def test_heartbeat_and_end_change_only_their_own_attempt_and_reset_no_day_after_the_clock_was_set_back():
    earlier = replace(CRASHED, token=9, cost=3)
    other = book(OTHER_ISSUE, 11)
    run = build_run_row(earlier, build_attempt(), used=Usage(cost=3), total=Usage(cost=50), pull=PULL)
    state = add_rows(build_running_state(), build_account_row(running=(other, book()), day=TODAY + 1), run)

    state = decide(
        state, BeatCalled(ISSUE, PROFILE, TOKEN, 1, 1), end("pull-request", cost=4, pull=PULL), end("crashed", cost=5)
    )

    account = get_account(state)
    run = get_run(state)
    assert (account.running, account.day, account.opened) == ((other,), TODAY + 1, 0)
    assert [attempt.cost for attempt in run.attempts] == [3, 5]
    assert (run.used.cost, run.total.cost) == (8, 55)


@pytest.mark.parametrize(("rows", "need"), [((), "workflow-files"), ((OTHERS_CLAIM,), None)])
def test_end_of_an_attempt_posts_its_question_unless_the_issue_has_gone_to_another(rows, need):
    call = end("workflow-files", need=InterventionReason.WORKFLOW_FILES, question="question")
    state = decide(add_rows(build_running_state(), *rows), call)
    assert (find_intervention_reason(ISSUE, state), ISSUE in CLAIMS.of(state)) == (need, bool(rows))


@pytest.mark.parametrize(("repairs", "turns"), [(("dependency-changed",), 0), (("dependency-changed", "conflicts"), 1)])
def test_repair_that_only_ran_the_tests_again_uses_no_turn(repairs, turns):
    state = decide(build_running_state(book(is_repair=True), repairs=repairs), end("pull-request", pull=PULL))
    assert get_run(state).used.repairs == turns


def test_base_that_passes_again_lets_attempts_start():
    state = decide(build_state(START_OBSTACLES["red base"]), BaseCalled(PROFILE, RUNNER, API, None), START)
    assert get_account(state).running
