"""How the minutes, seconds and dollars that a runner reports reach the log."""

from types import SimpleNamespace

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import Relation
from bot.features.agents.runs.service.endings import _find_attempts_by_token
from bot.features.agents.runs.service.heartbeats import _should_log_heartbeat
from bot.features.agents.runs.service.reviews import record_review_use
from bot.features.agents.runs.service.units import (
    compute_remaining,
    convert_dollars_to_cost,
    convert_limits_to_settings,
    convert_settings_to_limits,
)
from bot.features.agents.runs.watcher import STARTUP_GRACE_PERIOD, LostLeaseWatcher, build_vanished_end_call
from bot.github.port import GitHubAnswer
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.reviews import BeginReview, ReportReview
from bot.runner_api.runs import Beat, ProfileLimits
from bot.state.feature_tables.accounts import ProfilePause
from bot.state.feature_tables.bookings import Booking
from bot.state.feature_tables.claims import CLAIMS, Claim, ClaimStage
from tests.api.caller_harness import AccessHarness, RecordingCalls, build_agent_rows
from tests.features.agents.runs import run_harness
from tests.features.agents.runs.booking_harness import (
    LASTING,
    PROFILE,
    SLOT,
    TOKEN,
    book,
    build_account_row,
    build_attempt,
    build_run_row,
    build_running_state,
)
from tests.features.agents.runs.run_harness import RunHarness
from tests.features.pulls.merging.canned_harness import show_pull
from tests.state.harness import ISSUE, NOW, PULL, add_link, add_rows, build_state

pytestmark = pytest.mark.anyio


@pytest.mark.parametrize(
    ("name", "value", "stored"),
    [
        ("minutes", 1.5, 90_000),
        ("daily_minutes", 2, 120_000),
        ("dollars", 0.25, 250_000),
        ("daily_dollars", 3, 3_000_000),
        ("daily_dollars", 0, 0),
        ("daily_attempts", 4, 4),
    ],
)
def test_limit_is_stored_in_the_logs_unit_and_read_back(name, value, stored):
    limits = ProfileLimits(**{name: value})
    assert convert_limits_to_settings(limits) == ((name, stored),)
    assert convert_settings_to_limits({name: stored}) == limits


def test_cost_of_nothing_is_not_an_unknown_cost():
    assert [*map(convert_dollars_to_cost, (None, 0, 0.5))] == [None, 0, 500_000]


@pytest.mark.parametrize(
    ("limit", "used", "left"), [(None, 5, None), (0, None, 0), (30, None, 3), (30, 5, 2.5), (30, 31, 0)]
)
def test_overdrawn_limit_and_a_limit_of_zero_leave_nothing(limit, used, left):
    assert compute_remaining(limit, used, 10) == left


@pytest.mark.parametrize(
    ("old", "new", "is_logged"),
    [
        ({}, {"seen": NOW + 1, "time": 2, "cost": 15}, False),
        ({}, {"cost": 16}, True),
        ({}, {"seen": NOW + 60_000}, True),
        ({}, {"seen": NOW - 1}, True),
        ({}, {"most_cost": 200}, True),
        ({}, {"most_time": 200}, True),
        ({"time": 0}, {}, True),
        ({"cost": None}, {"cost": 0}, True),
        ({}, {"estimated_cost": 20}, True),
        ({"estimated_cost": 20}, {}, True),
    ],
)
def test_heartbeat_is_logged_if_a_lost_runner_would_else_be_charged_wrongly(old, new, is_logged):
    usual = book(time=1, cost=10, most_cost=100)
    assert _should_log_heartbeat(replace(usual, **old), replace(usual, **new)) is is_logged


def test_lost_runner_is_charged_the_time_since_its_last_heartbeat():
    call = build_vanished_end_call(PROFILE, book(time=5), NOW + 2)
    assert (call.ending, call.time) == (AgentAttemptEnding.VANISHED, 7)


async def test_runner_gives_back_only_the_attempts_that_it_names_of_its_own_profile():
    attempts = (build_attempt(1), build_attempt(2), replace(build_attempt(3), profile="other"))
    caller = await AccessHarness(build_state(*build_agent_rows(), build_run_row(*attempts))).build_caller()
    assert _find_attempts_by_token(caller, (2, 3)) == ((ISSUE, 2),)


@pytest.mark.parametrize(
    ("report", "pause", "logged", "may_go_on"),
    [
        (("first", 2, None, False), None, [], True),
        (("first", 2, 0.5, False), None, [(2_000, 500_000)], True),
        (("first", 2, None, True), None, [(2_000, None)], False),
        (("earlier", 2, 0.5, False), None, [], False),
        (("first", 2, None, False), ProfilePause(), [], False),
    ],
    ids=["no news", "new cost", "last", "of another review", "reviewer is paused"],
)
async def test_report_of_a_review_is_logged_if_it_has_news_and_a_pause_stops_it(report, pause, logged, may_go_on):
    review = Booking(name="first", profile="critic", most_time=60_000, most_cost=None, seen=NOW, time=1_000)
    rows = (*build_agent_rows(), build_account_row(profile="critic", pause=pause))
    caller = await AccessHarness(add_rows(build_running_state(book(review=review)), *rows)).build_caller()
    calls = RecordingCalls()

    assert await record_review_use(calls, caller, ReportReview(PROFILE, TOKEN, *report)) is may_go_on
    assert [(call.time, call.cost) for call in calls.submitted] == logged


@pytest.mark.parametrize(
    ("stage", "active_since", "deadlines"),
    [
        (ClaimStage.CLAIMED, 0, []),
        (ClaimStage.IN_REVIEW, 0, [NOW + LASTING]),
        (ClaimStage.IN_REVIEW, NOW + LASTING, [NOW + LASTING + STARTUP_GRACE_PERIOD]),
    ],
)
def test_silent_attempt_is_lost_after_its_time_and_ecos_own_start_unless_its_claim_expires(
    stage, active_since, deadlines
):
    claim = Claim(SLOT, TOKEN, LASTING, NOW, stage)
    state = add_rows(build_running_state(), (CLAIMS, ISSUE, claim))
    watcher = LostLeaseWatcher(SimpleNamespace(state=state, inbounds={}, active_since=active_since), None)
    assert [deadline for deadline, *_ in watcher._list_deadlines()] == deadlines


def test_runner_keeps_to_its_own_dollars_and_the_operators_slots_and_pays_for_a_restart():
    harness = RunHarness(2)
    harness.limits = ProfileLimits(slots=2, dollars=2, minutes=10)
    harness.limit(slots=1)
    job = harness.job()
    assert harness.next(2).reason == "no-slot"
    assert harness.beat(job, 60, 1.5).dollars_left == 0.5

    harness.wait(10_000)
    assert harness.job().resumed

    answer = harness.beat(job, 60, 2)
    assert (answer.stop, round(answer.seconds_left)) == (AgentAttemptEnding.LIMIT, 530)


def start_silent_mend(estimated_dollars=2):
    """Return a harness and an attempt with $5, whose first run has cost $1 and whose mend has reported no cost."""
    harness = RunHarness()
    harness.limits = ProfileLimits(dollars=5)
    job = harness.job()
    harness.beat(job, 10, 1)
    answer = harness.ask(Beat(run_harness.PROFILE, job.token, 11, estimated_dollars=estimated_dollars))
    assert (answer.stop, answer.dollars_left) == (None, 4)
    return harness, job


def lose_runner_and_get_charge(harness):
    harness.wait(2 * LASTING)
    (run,) = harness.listing().runs
    return run.dollars


@pytest.mark.guard
@pytest.mark.parametrize(("estimated_dollars", "charged"), [(2, 2), (0.5, 1), (9, 5)])
def test_runner_that_is_lost_during_a_mend_is_charged_its_estimate_within_the_allowance(estimated_dollars, charged):
    harness, _ = start_silent_mend(estimated_dollars)
    assert lose_runner_and_get_charge(harness) == charged


@pytest.mark.guard
@pytest.mark.parametrize("told_by", ["heartbeat", "end", "late end"])
def test_cost_of_a_mend_replaces_its_estimate(told_by):
    harness, job = start_silent_mend()
    if told_by == "late end":
        assert lose_runner_and_get_charge(harness) == 2
    if told_by == "heartbeat":
        harness.beat(job, 12, 1.125)
    else:
        harness.end(job, AgentAttemptEnding.CRASHED, seconds=12, dollars=1.125)

    assert lose_runner_and_get_charge(harness) == 1.125


@pytest.mark.guard
@pytest.mark.parametrize(("ending", "assumed"), [("crashed", 2), ("quota", 0)])
def test_later_run_that_ends_without_a_cost_is_charged_its_estimate_unless_it_reached_no_model(ending, assumed):
    harness, job = start_silent_mend()
    assert harness.end(job, AgentAttemptEnding(ending), seconds=12).assumed_dollars == assumed
    assert harness.listing().runs[0].dollars == (assumed or 1)


@pytest.mark.guard
def test_review_gets_no_money_that_a_later_run_may_have_spent():
    harness, job = start_silent_mend()
    profile = run_harness.PROFILE
    request = BeginReview(profile, job.token, "first", profile, harness.limits, seconds=12, dollars=None)
    assert harness.ask(request).dollars == (5 - 2) / 2


@pytest.mark.guard
def test_runner_that_resumes_after_a_mend_without_a_cost_starts_from_the_estimate():
    harness, _ = start_silent_mend()
    resumed = harness.job()
    assert (resumed.resumed, resumed.dollars, resumed.dollars_left) == (True, 2, 3)


@pytest.mark.parametrize(("branch", "ending"), [("ecos/1-work", "pull-request"), ("annas-work", "vanished")])
async def test_lost_attempt_has_succeeded_only_if_the_closing_pull_request_is_from_its_branch(branch, ending):
    shown = show_pull(PULL)
    shown["head"]["ref"] = branch

    async def send(_):
        return GitHubAnswer(200, body=shown)

    state = add_link(build_running_state(), PULL, Relation.CLOSES, ISSUE)
    watcher = LostLeaseWatcher(SimpleNamespace(state=state, now=NOW, send=send), None)
    assert (await watcher._build_end_call(PROFILE, book())).ending == ending
