"""What the agent of a job may use, and what it is charged."""

import pytest

from bot.basics.record import replace
from bot.features.agents.runs.bookings.decisions import MAX_READING_TIME, decide_booking_call
from bot.features.agents.runs.bookings.facts import JobStartCalled, JobUseCalled
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.bookings.metering import LOG_INTERVAL, is_worth_logging
from bot.features.agents.runs.watcher import build_lost_job_call
from bot.record.clients import AgentAttemptEnding as Ending
from bot.state.feature_tables.accounts import ProfilePause, get_profile_account
from bot.state.feature_tables.attempts import Run
from bot.state.feature_tables.bookings import Booking, JobBooking, Usage
from tests.features.agents.runs.booking_harness import PROFILE, book, build_account_row
from tests.state.harness import ISSUE, NOW, apply_facts, build_situation, build_state

START = JobStartCalled(PROFILE, "lease", (("dollars", 50),))
USE = Booking("lease", PROFILE, NOW, most_time=100, most_cost=50, time=5)
JOB = JobBooking(USE)
OTHER_JOB = JobBooking(replace(USE, name="other"))
OTHER_REVIEW = replace(OTHER_JOB, reviewed_plan=ISSUE)


def decide(state, *calls):
    for call in calls:
        state = apply_facts(state, decide_booking_call(call, build_situation(state)).facts)
    return get_profile_account(PROFILE, state)


@pytest.mark.parametrize(
    ("limits", "account", "allowance"),
    [
        ({}, {"running": (book(),)}, (MAX_READING_TIME, 50)),
        ({}, {"jobs": (JOB,)}, (100, 50)),
        ({"minutes": 70, "daily_dollars": 80}, {"jobs": (OTHER_JOB,)}, (70, 30)),
        ({"daily_dollars": 60}, {"jobs": (OTHER_REVIEW,)}, None),
        ({"daily_attempts": 1}, {"jobs": (OTHER_JOB,)}, None),
        ({"daily_attempts": 1}, {"jobs": (OTHER_REVIEW,)}, (MAX_READING_TIME, 50)),
        ({}, {"pause": ProfilePause()}, None),
        ({}, {"pause": ProfilePause(Ending.AGENT_FAILED, only=ISSUE)}, (MAX_READING_TIME, 50)),
    ],
)
def test_job_needs_no_slot_and_is_booked_once_within_the_limits_of_the_day(limits, account, allowance):
    jobs = decide(build_state(build_account_row(limits, **account)), START).jobs
    booked = [(job.use.most_time, job.use.most_cost) for job in jobs if job.use.name == START.token]
    assert booked == ([allowance] if allowance else [])


def test_running_job_reserves_its_allowance_against_attempts():
    state = build_state(build_account_row({"daily_minutes": 300, "daily_dollars": 80}, jobs=(JOB,)))
    assert build_budget(PROFILE, state, NOW).compute_allowance(Run(NOW)) == (200, 30)


@pytest.mark.parametrize(
    ("job", "call", "charged"),
    [
        (JOB, JobUseCalled(PROFILE, "lease", 9, 8, has_ended=True), Usage(1, time=9, cost=8)),
        (JOB, JobUseCalled(PROFILE, "lease", 1, None, has_ended=True), Usage(1, time=5, cost=50)),
        (JOB, build_lost_job_call(JOB, NOW + 3), Usage(1, time=8, cost=50)),
        (JOB, build_lost_job_call(JobBooking(replace(USE, cost=7)), NOW + 3), Usage(1, time=8, cost=7)),
        (JOB, JobUseCalled(PROFILE, "lease", 9, 0, has_ended=True), Usage(1, time=9, cost=0)),
        (JobBooking(replace(USE, time=0)), JobUseCalled(PROFILE, "lease", 0, None, has_ended=True), Usage()),
        (JobBooking(USE, ISSUE), JobUseCalled(PROFILE, "lease", 9, 8, has_ended=True), Usage(0, 0, 9, 8, 9, 8)),
    ],
)
def test_job_is_charged_once_and_counts_as_an_attempt_if_its_agent_ran_and_reviewed_no_plan(job, call, charged):
    account = decide(build_state(build_account_row(jobs=(job, OTHER_JOB))), call, call)
    assert (account.today, account.jobs) == (charged, (OTHER_JOB,))


def test_report_of_a_running_job_is_stored_and_not_charged_yet():
    state = build_state(build_account_row(jobs=(JOB, OTHER_JOB)))
    account = decide(state, JobUseCalled(PROFILE, "lease", 9, 8, has_ended=False))
    assert (account.today, account.jobs) == (Usage(), (OTHER_JOB, JobBooking(replace(USE, time=9, cost=8))))


@pytest.mark.parametrize(
    ("logged_time", "time", "cost", "is_logged"),
    [
        (0, 0, None, False),
        (0, 1, None, True),
        (5, 4 + LOG_INTERVAL, None, False),
        (5, 5 + LOG_INTERVAL, None, True),
        (5, 5, 1, True),
    ],
)
def test_report_is_logged_if_a_lost_runner_would_else_be_charged_too_little(logged_time, time, cost, is_logged):
    assert is_worth_logging(replace(USE, time=logged_time), time, cost) is is_logged
