"""What the facts with which version 0.3 booked planners and reviewers do to an account."""

import pytest

from bot.basics.record import replace
from bot.features.agents.runs import retired_kinds
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.bookings import Booking, Charge, JobBooking, Usage
from tests.features.agents.runs.booking_harness import PROFILE, build_account_row
from tests.state.harness import ISSUE, NOW, apply_facts, build_state

USE = Booking("lease", PROFILE, NOW, most_time=100, most_cost=50, time=10, cost=5)
OTHER_JOB = JobBooking(replace(USE, name="other"))
OTHER_REVIEW = JobBooking(replace(USE, name="review"), ISSUE, "author")


@pytest.mark.parametrize(
    ("fact", "jobs", "usage"),
    [
        (
            retired_kinds.ReadingBooked(PROFILE, retired_kinds.ReadingBooking("lease", 100, 50, 10, 5)),
            {JobBooking(USE), OTHER_REVIEW},
            Usage(),
        ),
        (
            retired_kinds.ReadingBooked(PROFILE, None, Usage(attempts=1, cost=7)),
            {OTHER_REVIEW},
            Usage(attempts=1, cost=7),
        ),
        (
            retired_kinds.PlanReviewBooked(
                retired_kinds.PlanReviewBooking(ISSUE, "author", replace(OTHER_REVIEW.use, time=20))
            ),
            {OTHER_JOB, replace(OTHER_REVIEW, use=replace(OTHER_REVIEW.use, time=20))},
            Usage(),
        ),
        (
            retired_kinds.PlanReviewCharged(ISSUE, Charge(PROFILE, 20, 7)),
            {OTHER_JOB},
            Charge(PROFILE, 20, 7).review_usage,
        ),
    ],
)
def test_released_fact_replaces_only_the_booking_of_its_own_kind(fact, jobs, usage):
    state = apply_facts(build_state(build_account_row(jobs=(OTHER_JOB, OTHER_REVIEW))), [fact])

    account = get_profile_account(PROFILE, state)
    assert ({*account.jobs}, account.today) == (jobs, usage)
