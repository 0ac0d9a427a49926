"""Attempts reserve the day's minutes in shares, which their heartbeats extend."""

import random
from collections import Counter

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, IssueId
from bot.features.agents.runs.bookings.decisions import ReviewRefusal, book_review, decide_job_start
from bot.features.agents.runs.bookings.facts import JobStartCalled, ReviewStartCalled
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.facts import BeatCalled
from bot.features.agents.runs.rules import apply_heartbeat
from bot.state.feature_tables.attempts import AGENT_RUNS, Run
from bot.state.feature_tables.bookings import Usage
from tests.features.agents.runs.booking_harness import PROFILE, RUNNER, book, build_account_row, build_attempt
from tests.state.harness import API, TODAY, add_rows, build_state

MINUTE = 60_000


class Day:
    """The bookings of one profile during a day."""

    def __init__(self, minutes=240, slots=3, used_minutes=0):
        self.limits = {"daily_minutes": minutes * MINUTE, "slots": slots}
        self.now = TODAY * DAY
        self.used = used_minutes * MINUTE
        self.running = {}
        self.jobs = []
        self._runs = build_state()

    @property
    def state(self):
        account = {"today": Usage(time=self.used), "running": tuple(self.running.values()), "jobs": tuple(self.jobs)}
        return add_rows(self._runs, build_account_row(self.limits, **account))

    def start(self, token):
        budget = build_budget(PROFILE, self.state, self.now)
        if budget.find_runner_obstacle(RUNNER) is None:
            item = IssueId(API, token)
            self.running[token] = book(item, token, most_time=budget.compute_allowance(Run(self.now))[0])
            run = Run(self.now, (replace(build_attempt(token), began=self.now),))
            self._runs = add_rows(self._runs, (AGENT_RUNS, item, run))

    def beat(self, token, time):
        booking = self.running[token]
        call = BeatCalled(booking.item, PROFILE, token, time, None)
        self.running[token] = apply_heartbeat(call, booking, self.state, self.now)
        return self.running[token].most_time

    def start_job(self, name):
        if booked := decide_job_start(JobStartCalled(PROFILE, name, ()), self.state, self.now):
            self.jobs.append(booked.booking)

    def start_review(self, token):
        booking = self.running[token]
        call = ReviewStartCalled(booking.item, PROFILE, token, "first", PROFILE, (), booking.time, None)
        if not isinstance(booked := book_review(call, booking, self.state, self.now), ReviewRefusal):
            self.running[token] = booked


@pytest.mark.parametrize(("slots", "used_minutes"), [(3, 0), (3, 180), (12, 0)])
def test_all_slots_and_the_planner_get_a_share_of_the_day(slots, used_minutes):
    day = Day(slots=slots, used_minutes=used_minutes)
    for token in range(1, slots + 1):
        day.start(token)
    day.start_job("planning")

    assert len(day.running) == slots
    assert day.jobs[0].use.most_time >= 10 * MINUTE


@pytest.mark.parametrize("is_silent", [False, True])
def test_long_attempt_gets_all_minutes_of_its_issue_in_few_extensions(is_silent):
    day = Day()
    day.start(1)
    day.start(2)
    allowances = set()
    for minute in range(1, 120):
        day.now += MINUTE
        allowances.add(day.beat(1, MINUTE if is_silent else minute * MINUTE))
        assert max(allowances) > minute * MINUTE

    assert max(allowances) == 120 * MINUTE
    assert len(allowances) <= 6


def test_review_and_job_leave_time_to_extend_a_running_attempt():
    day = Day(minutes=30)
    day.start(1)
    day.start(2)
    day.start_job("planning")
    day.start_review(2)
    first_share = day.running[1].most_time
    day.now += first_share

    assert day.jobs
    assert day.running[2].review
    assert day.beat(1, first_share) > first_share


def test_daily_limit_holds_even_if_all_use_what_they_were_promised():
    seen = Counter()
    for seed in range(20):
        rng = random.Random(seed)
        day = Day(minutes=rng.choice([3, 30, 240]), slots=rng.randint(1, 6))
        for step in range(1, 100):
            day.now += rng.randrange(MINUTE)
            seen[take_random_step(day, rng, step)] += 1
            promised = [job.use.most_time for job in day.jobs]
            promised += (max(row.most_time, row.time + get_review_time(row)) for row in day.running.values())
            assert day.used + sum(promised) <= day.limits["daily_minutes"], f"seed {seed}, step {step}"
    assert min(seen["extended"], seen["stopped"]) > 10


def get_review_time(booking):
    return booking.review.most_time if booking.review else 0


def take_random_step(day, rng, step):
    booking = rng.choice([*day.running.values(), None])
    action = rng.choice(["beat"] * 6 + ["job", "review", "end"])
    if action == "job" and day.jobs:
        day.used += rng.randint(0, day.jobs.pop().use.most_time)
    elif action == "job":
        day.start_job(str(step))
    elif booking is None:
        day.start(step)
    elif action == "end" or booking.review:
        day.used += day.running.pop(booking.token).time + get_review_time(booking)
    elif action == "review":
        day.start_review(booking.token)
    else:
        time = rng.choice([booking.most_time, rng.randint(booking.time, booking.most_time)])
        allowance = day.beat(booking.token, time)
        assert allowance >= booking.most_time, "a promise was taken back"
        return "extended" if allowance > booking.most_time else "stopped" if allowance == time else "kept"
    return action
