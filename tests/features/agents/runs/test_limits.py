"""Limits hold over restarts, slots and issues, and only a person lifts them."""

from copy import replace
from random import Random

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY, Instant
from bot.lab.sandbox import acts
from bot.messaging.events.formats import format_timestamp
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.runner_api.run_listing import Set
from tests.features.agents.claims.harness import MINUTE, build_grant
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, RunHarness

long = pytest.mark.long


def test_parallel_attempts_share_the_daily_budget_and_deleting_an_issue_refunds_nothing() -> None:
    harness = RunHarness(4)
    harness.limit(dollars=4, daily_dollars=10)
    calls = [harness.start_call("terminal", harness.build_next_request(slot)) for slot in (1, 2, 3, 4)]
    results: list[runs.NextResult] = [harness.run(call) for call in calls]
    jobs = [result.job for result in results if result.job]
    assert sorted(job.dollars_left or 0 for job in jobs) == [2, 4, 4]
    for job in jobs:
        assert harness.beat(job, 5, job.dollars_left).stop is AgentAttemptEnding.LIMIT
        harness.end(job, AgentAttemptEnding.LIMIT)
    harness.act_and_settle(acts.DeleteIssue, "anna", harness.issue)
    harness.crash_and_restart()
    assert harness.next().reason == "daily_dollars"

    harness.wait(DAY)
    assert harness.job().dollars_left == 2


@pytest.mark.parametrize(
    ("limits", "started", "why"),
    [
        ({"slots": 2}, 2, "has 2 slots"),
        ({"slots_per_repository": 1}, 1, "slots-per-repository"),
        ({"open_pull_requests": 2}, 2, "open-pull-requests"),
        ({"daily_attempts": 3}, 3, "daily-attempts"),
        ({"daily_minutes": 2}, 2, "daily-minutes"),
    ],
)
def test_concurrent_job_requests_do_not_exceed_any_profile_limit(
    limits: dict[str, int], started: int, why: str
) -> None:
    harness = RunHarness(4)
    harness.limit(**limits)
    calls = [harness.start_call("terminal", harness.build_next_request(slot)) for slot in (1, 2, 3, 4)]
    results: list[runs.NextResult] = [harness.run(call) for call in calls]
    assert [why in result.message for result in results if not result.job] == [True] * (4 - started)


def test_open_pull_request_limit_blocks_new_jobs_until_a_merge() -> None:
    harness = RunHarness(2)
    harness.limit(open_pull_requests=1)
    harness.end(job := harness.job(), AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER)
    assert harness.next().job is None
    harness.act(harness.build_open_pull_act(job))
    harness.settle()
    assert harness.next().job is None
    harness.act_and_settle(acts.MergePull, "anna", f"WAZAA#{NUMBER}")
    assert harness.next().job


def test_lowering_the_time_limit_stops_a_running_agent() -> None:
    harness = RunHarness()
    job = harness.job()
    assert harness.beat(job, 90).stop is None
    harness.limit(minutes=1, slots=2)
    beat = harness.beat(job, 91)
    assert (beat.stop, beat.slots) == (AgentAttemptEnding.LIMIT, 2)
    assert harness.end(job, AgentAttemptEnding.LIMIT, seconds=91).asked


def test_agent_killed_before_reporting_its_cost_is_charged_its_full_budget() -> None:
    harness = RunHarness()
    harness.limit(dollars=3)
    harness.job()
    harness.beat(again := harness.job(), 1)  # the first answer was lost, so nothing ran
    assert again.dollars_left == 3

    resumed = harness.job()
    assert resumed.dollars is None
    harness.end(resumed, AgentAttemptEnding.CRASHED)
    assert (harness.listing().runs[0].dollars, harness.listing().runs[0].needs) == (3, "dollars")


def test_sign_in_and_quota_errors_pause_the_profile_and_use_no_attempt() -> None:
    harness = RunHarness()
    harness.limit(attempts=1, daily_attempts=1, dollars=1)
    harness.end(harness.job(), AgentAttemptEnding.QUOTA, seconds=1)
    assert "quota" in harness.next().message
    harness.wait(30 * MINUTE)
    harness.end(harness.job(), AgentAttemptEnding.SIGN_IN, seconds=1)
    assert "not signed in" in harness.next().message

    harness.run(harness.request(build_grant(PROFILE), Set(PROFILE, paused=False)))
    assert harness.job().dollars_left == 1


def test_machine_failures_put_only_that_runner_into_exponential_backoff() -> None:
    harness = RunHarness(2)
    for minutes in (1, 2, 4, 8):
        assert not harness.end(harness.job(), AgentAttemptEnding.CLONE_FAILED).asked
        harness.wait(minutes * MINUTE - 5_000)
        idle, retry = harness.next(), format_timestamp(Instant(harness.now + 5_000))[:16]
        assert idle.reason == "backoff"
        assert f"just failed. The next try is at {retry}" in idle.message
        harness.wait(5_000)
    harness.end(harness.job(), AgentAttemptEnding.NO_PROGRAM)
    assert harness.next().reason == "backoff"
    assert harness.job(runner="desktop")


def test_agent_can_only_lower_limits_and_stored_limits_override_the_profile_file() -> None:
    harness = RunHarness()
    harness.ask(Set(PROFILE, runs.ProfileLimits(minutes=10), paused=True))
    for lifting in (
        Set(PROFILE, runs.ProfileLimits(minutes=11)),
        Set(PROFILE, unset=("minutes",)),
        Set(PROFILE, paused=False),
    ):
        with pytest.raises(UserMistake, match="can only lower"):
            harness.run(harness.request(build_grant(PROFILE), lifting))
    harness.run(harness.request(build_grant("ada"), Set(PROFILE, runs.ProfileLimits(minutes=1))))
    harness.run(harness.request(build_grant(PROFILE), Set(PROFILE, runs.ProfileLimits(minutes=5))))
    harness.ask(Set(PROFILE, paused=False))

    assert harness.job(limits=runs.ProfileLimits(minutes=500)).seconds_left == 300


@long
@pytest.mark.parametrize("seed", range(12))
def test_random_starts_ends_and_crashes_never_exceed_a_limit(seed: int) -> None:
    """Each agent uses a random part of what it is allowed. The test keeps its own books."""
    harness, dice = RunHarness(6), Random(seed)
    harness.limit(attempts=2, dollars=3, daily_dollars=11, slots_per_repository=3)
    jobs, spent = dict[int, runs.AttemptSpec](), dict[str, list[float]]()
    for _ in range(40):
        if job := jobs.pop(slot := dice.randint(1, 4), None):
            cost = round((job.dollars_left or 0) * dice.choice((0.2, 0.5, 1)), 6)
            known = dice.random() < 0.7
            spent.setdefault(job.item, []).append(cost if known else job.dollars_left or 0)
            harness.end(job, AgentAttemptEnding.CRASHED, seconds=1, dollars=cost if known else None)
        elif job := harness.next(slot, lasting=3_600).job:
            jobs[slot] = job
        if dice.random() < 0.1:
            harness.crash_and_restart()
            harness.settle()
        allowed = sum(job.dollars_left or 0 for job in jobs.values())
        assert sum(map(sum, spent.values())) + allowed < 11.001
        assert len({job.item for job in jobs.values()}) == len(jobs) <= 3
    assert len(spent) >= 3
    assert all(len(costs) <= 2 and sum(costs) < 3.001 for costs in spent.values())


def test_attempt_keeps_the_limits_from_the_profile_file_of_its_own_runner() -> None:
    harness = RunHarness(2)
    job = harness.job(limits=runs.ProfileLimits(dollars=2, attempts=1))
    other = harness.job(runner="desktop", limits=runs.ProfileLimits(minutes=1))

    beat = harness.beat(job, 90, 1)
    assert (beat.stop, beat.dollars_left) == (None, 1)
    assert harness.end(job, AgentAttemptEnding.CRASHED).asked
    assert not harness.end(other, AgentAttemptEnding.CRASHED).asked


@long
def test_an_issue_that_always_fails_on_a_machine_does_not_hold_up_its_repository() -> None:
    harness, taken = RunHarness(2), []
    for ending in (
        AgentAttemptEnding.PUSH_FAILED,
        AgentAttemptEnding.PUSH_FAILED,
        AgentAttemptEnding.ASKED,
        AgentAttemptEnding.PUSH_FAILED,
    ):
        taken.append((job := harness.job()).item.removeprefix("gerivdb/"))
        if ending is AgentAttemptEnding.ASKED:
            harness.comment_and_settle("anna", taken[-1], "/ecos stop")
        harness.end(job, ending)
        harness.wait(3 * MINUTE)
    first, second = harness.issues
    assert taken == [first, first, second, first]


def test_heartbeat_says_what_time_and_money_are_left() -> None:
    harness = RunHarness()
    harness.limit(minutes=1, dollars=4)
    beat = harness.beat(harness.job(), seconds=20, dollars=1.5)
    assert (beat.stop, beat.seconds_left, beat.dollars_left) == (None, 40, 2.5)


@pytest.mark.parametrize(("branch", "stop"), [(None, None), ("by-hand", AgentAttemptEnding.STOPPED)])
def test_attempt_spends_no_more_once_somebody_elses_pull_request_closes_its_issue(
    branch: str | None, stop: AgentAttemptEnding | None
) -> None:
    harness = RunHarness()
    opening = harness.build_open_pull_act(job := harness.job())
    harness.act(replace(opening, head=branch or opening.head))
    harness.settle()
    assert harness.beat(job).stop is stop
