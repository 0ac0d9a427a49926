"""The time and the cost of a review count against the limits, and are shown apart."""

import pytest

from bot.record.clients import AgentAttemptEnding
from bot.record.draft import CrewFault
from bot.runner_api import runs
from bot.runner_api.reviews import BeginReview
from bot.runner_api.run_listing import Set
from tests.features.agents.claims.harness import MINUTE, build_grant
from tests.features.agents.runs.review_harness import begin_review, get_profile_row, report_review
from tests.features.agents.runs.run_harness import PROFILE, RunHarness


def test_review_uses_its_attempts_reservation_and_takes_nothing_from_another_slot():
    harness = RunHarness(2)
    harness.limit(daily_minutes=240, daily_attempts=2)
    first = harness.job()
    second = harness.job(2)

    allowance = begin_review(harness, first)

    assert (allowance.seconds, allowance.dollars) == (1800, None)
    assert harness.beat(second, 200).seconds_left == second.seconds_left - 200
    report_review(harness, first, 600)
    assert harness.beat(second, 200).seconds_left == second.seconds_left - 200
    assert harness.beat(first, 60).seconds_left == first.seconds_left - 660
    assert begin_review(harness, second, seconds=7100).seconds == 100
    assert get_profile_row(harness).attempts == 2


def test_review_by_another_profile_counts_once_for_the_issue_and_for_the_reviewers_day():
    harness = RunHarness()
    harness.limit(dollars=5)
    job = harness.job()

    for _ in range(2):
        assert begin_review(harness, job, reviewer="critic", dollars=1).dollars == 2
    for _ in range(2):
        report_review(harness, job, 120, 0.5)

    assert harness.beat(job, 60, 1).dollars_left == 3.5
    harness.deliver(job)
    [run] = harness.listing().runs
    assert (run.attempts, run.seconds, run.dollars) == (1, 180, 1.5)
    assert (run.review_seconds, run.review_dollars) == (120, 0.5)
    critic = get_profile_row(harness, "critic")
    assert (critic.attempts, critic.dollars, critic.review_dollars) == (0, 0.5, 0.5)
    assert get_profile_row(harness).dollars == 1


def test_parallel_reviews_cannot_exceed_the_reviewers_day():
    harness = RunHarness(3)
    limits = runs.ProfileLimits(daily_minutes=40)

    allowances = [begin_review(harness, harness.job(slot), reviewer="critic", limits=limits) for slot in (1, 2, 3)]

    assert [allowance.seconds for allowance in allowances] == [1800, 600, 0]
    assert allowances[2].fault is CrewFault.AGENT_LIMIT
    assert get_profile_row(harness, "critic").limits.daily_minutes == 40


@pytest.mark.parametrize("is_resumed", [False, True])
def test_review_of_a_lost_runner_is_charged_its_allowance(is_resumed):
    harness = RunHarness()
    harness.limit(dollars=5)
    job = harness.job()
    begin_review(harness, job, dollars=1)
    assert report_review(harness, job, 10, is_last=False)

    if is_resumed:
        harness.wait(MINUTE)
        assert begin_review(harness, job, name="second", dollars=1).dollars == 1
    harness.wait(20 * MINUTE)

    [run] = harness.listing().runs
    assert run.ending is AgentAttemptEnding.VANISHED
    assert (run.review_seconds, run.dollars, run.assumed_dollars) == (40, 3, 2)
    assert get_profile_row(harness).reviewing == 0


def test_author_that_may_have_spent_all_dollars_gets_advice_in_place_of_a_review():
    harness = RunHarness()
    harness.limit(dollars=5)

    assert "Limit its minutes" in begin_review(harness, harness.job()).detail


@pytest.mark.long
def test_pause_of_the_reviewer_stops_its_review_and_refuses_the_next():
    harness = RunHarness()
    job = harness.job()
    begin_review(harness, job, reviewer="critic")

    harness.ask(Set("critic", paused=True))

    assert not report_review(harness, job, 5, is_last=False)
    assert begin_review(harness, job, name="second", reviewer="critic").fault is CrewFault.AGENT_PAUSED


def test_agents_token_books_a_review_only_on_its_own_profile():
    harness = RunHarness()
    job = harness.job()
    request = BeginReview(PROFILE, job.token, "first", "critic", runs.ProfileLimits(), 60, 0)

    harness.run(harness.request(build_grant(PROFILE), request))
    report_review(harness, job, 30)

    assert [(row.name, row.review_seconds) for row in harness.listing().profiles] == [(PROFILE, 30)]
