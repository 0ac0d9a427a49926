"""Which leases a new leader has."""

import pytest

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.watcher import restore_leases
from bot.orchestrator.jobs.board import JobBoard, Lease
from bot.state.feature_tables.bookings import Booking, JobBooking
from tests.features.agents.runs.booking_harness import build_account_row
from tests.orchestrator.jobs.harness import build_job, build_taker
from tests.state.harness import API, ISSUE, NOW, build_state

USE = Booking("lease", "judge", NOW, most_time=100, most_cost=50)


@pytest.mark.parametrize(
    ("booking", "agent", "is_lost"),
    [
        (JobBooking(USE), "judge", True),
        (JobBooking(USE, ISSUE, "ada"), "ada", False),
        (JobBooking(USE, IssueId(API, 404), "ada"), "ada", True),
    ],
)
def test_only_the_review_of_an_existing_plan_goes_on_under_a_new_leader(booking, agent, is_lost):
    board = JobBoard()

    restore_leases(board, build_state(build_account_row(profile="judge", jobs=(booking,))))

    assert [(lease.token, lease.taker.agent, lease.is_lost) for lease in board.leases.values()] == [
        ("lease", agent, is_lost)
    ]


def test_leader_that_comes_back_has_none_of_its_earlier_leases():
    board = JobBoard()
    state = build_state()
    restore_leases(board, state)
    board.add_lease(Lease("1", build_job(), build_taker()))

    restore_leases(board, state)
    assert board.leases
    state.term += 2
    restore_leases(board, state)
    assert not board.leases
