"""Whose turn a job is, and what becomes of it when its runner falls silent."""

import pytest

from bot.orchestrator.jobs.board import (
    MAX_ABSENT_CHECKS,
    MAX_FAULTS,
    MAX_LOST_RUNNERS,
    MAX_PAUSE,
    MAX_SILENT_CHECKS,
    MIN_PAUSE,
    JobBoard,
    Lease,
)
from bot.orchestrator.jobs.job import JobView, Readiness
from bot.orchestrator.jobs.posted import JobFailure, PostedJob
from bot.record.draft import CrewFault
from bot.state.feature_tables.standing_back import RIVAL, SINGLE_ROW_KEY, RivalInstallation
from tests.orchestrator.jobs.harness import build_job, build_taker
from tests.state.harness import API, DOCS, NOW, WEB, build_state

JOB = build_job()
ADA = build_taker()
BOB = build_taker("bob", takes_all_jobs=True)
VIEW = JobView(build_state(), lambda _: None, NOW)


def build_board(*takers, leases=()):
    board = JobBoard()
    for taker in takers:
        board.connect(taker)
    for lease in leases:
        board.add_lease(lease)
    return board


def build_posted(job=JOB, **fields):
    return PostedJob(job=job, job_input="first", result_type=str, on_change=lambda: None, **fields)


def check(board, times):
    for _ in range(times):
        board.check()


@pytest.mark.parametrize(
    ("taker", "connected", "leases", "is_turn"),
    [
        (ADA, [BOB], [], True),
        (build_taker("bob"), [], [], False),
        (BOB, [], [], True),
        (BOB, [ADA], [], False),
        (BOB, [build_taker(works=frozenset())], [], True),
        (BOB, [build_taker("eve", takes_all_jobs=True)], [], True),
        (ADA, [], [Lease("1", JOB, BOB)], False),
        (ADA, [], [Lease("1", JOB, BOB, is_lost=True)], False),
        (ADA, [], [Lease("1", build_job(kind="revert"), BOB)], False),
        (ADA, [], [Lease("1", build_job(subject="other"), BOB)], True),
        (ADA, [], [Lease("1", build_job(subject="other"), build_taker(runner="desktop"))], False),
        (ADA, [], [Lease("1", build_job(subject="other", kind="revert"), ADA)], True),
    ],
)
def test_job_goes_to_its_owner_first_and_to_one_runner_at_a_time(taker, connected, leases, is_turn):
    assert build_board(taker, *connected, leases=leases).is_turn_of(taker, JOB, NOW) == is_turn


@pytest.mark.parametrize(
    ("readiness", "taker", "is_turn"),
    [
        (Readiness.BETTER_LATER, {}, False),
        (Readiness.BETTER_LATER, {"stays": False}, True),
        (Readiness.RESERVED, {"stays": False}, False),
        (Readiness.RESERVED, {"only": {JOB.subject}}, True),
        (Readiness.COMING, {"stays": False, "only": {JOB.subject}}, False),
    ],
)
def test_job_that_is_not_ready_goes_only_to_a_runner_that_ends_or_has_asked_for_it(readiness, taker, is_turn):
    assert JobBoard().is_turn_of(build_taker(**taker), build_job(readiness=readiness), NOW) == is_turn


@pytest.mark.parametrize(
    ("tries", "job", "taker", "elapsed", "is_turn"),
    [
        ([JOB], JOB, ADA, MIN_PAUSE - 1, False),
        ([JOB], JOB, ADA, MIN_PAUSE, True),
        ([JOB], JOB, ADA, -1, True),
        ([JOB], JOB, build_taker(runner="desktop"), 0, True),
        ([JOB, JOB], JOB, ADA, MIN_PAUSE, False),
        ([JOB, JOB], JOB, ADA, 2 * MIN_PAUSE, True),
        ([build_job(version="old"), JOB], JOB, ADA, MIN_PAUSE, True),
        ([JOB], build_job(version="new"), ADA, 0, True),
        ([JOB], build_job(version="new", is_retry=True), ADA, 0, False),
        ([JOB, JOB], build_job(pause=7), ADA, 7, True),
        ([build_job(pause=7)] * 9, build_job(is_retry=True), ADA, MIN_PAUSE, True),
    ],
)
def test_runner_pauses_longer_after_each_try_of_the_same_job(tries, job, taker, elapsed, is_turn):
    board = build_board(ADA)
    for tried in tries:
        board.add_lease(lease := Lease("1", tried, ADA))
        board.end_try(lease, NOW)
        board.connect(ADA)

    assert board.is_turn_of(taker, job, NOW + elapsed) == is_turn


@pytest.mark.parametrize(("listed", "is_turn"), [([JOB], False), ([], True)])
def test_pause_ends_when_the_job_is_done(listed, is_turn):
    board = build_board(ADA)
    board.sources = [lambda _: listed]
    board.end_try(Lease("1", JOB, ADA), NOW)

    assert board.list_jobs(VIEW) == listed
    assert board.is_turn_of(ADA, JOB, NOW) == is_turn


@pytest.mark.parametrize(
    ("connected", "leases", "obstacle"),
    [
        ([], [], "no-runner"),
        ([], [Lease("1", JOB, ADA)], None),
        ([], [Lease("1", JOB, ADA, is_lost=True)], "no-runner"),
        ([build_taker("eve")], [], "not-granted"),
        ([build_taker("eve"), build_taker(works=frozenset())], [], "repositories"),
        ([build_taker("eve"), BOB], [], None),
    ],
)
def test_wait_is_explained_by_the_runner_that_comes_closest(connected, leases, obstacle):
    assert build_board(*connected, leases=leases).explain_wait(JOB) == obstacle


@pytest.mark.parametrize(
    ("faults", "job", "obstacle"),
    [
        ([True] * MAX_FAULTS, JOB, "faults"),
        ([True] * (MAX_FAULTS - 1), JOB, None),
        ([True] * MAX_FAULTS + [False], JOB, None),
        ([True] * MAX_FAULTS, build_job(version="new"), None),
        ([True] * MAX_FAULTS, build_job(pause=7), None),
    ],
)
def test_owner_that_fails_at_each_try_keeps_trying_but_no_longer_holds_its_job(faults, job, obstacle):
    board = build_board(ADA)
    for has_fault in faults:
        board.end_try(Lease("1", JOB, ADA), NOW, has_fault=has_fault)

    assert board.is_turn_of(ADA, job, NOW + MAX_PAUSE)
    assert board.is_turn_of(BOB, job, NOW) == bool(obstacle)
    assert board.explain_wait(job) == obstacle
    board.add_lease(Lease("2", job, ADA))
    assert board.explain_wait(job) == obstacle


def test_token_does_not_replace_the_operators_runner_of_the_same_name():
    operators = build_taker(is_operators=True)
    board = build_board(operators, ADA)

    board.disconnect(ADA)

    assert board.takers == [operators]


def test_silent_runner_is_first_disconnected_and_then_loses_its_lease():
    lease = Lease("1", JOB, ADA)
    board = build_board(ADA, leases=[lease])

    check(board, MAX_ABSENT_CHECKS)
    assert board.takers == [ADA]
    check(board, 1)
    assert board.takers == []
    check(board, MAX_SILENT_CHECKS - MAX_ABSENT_CHECKS - 1)
    assert not lease.is_lost
    check(board, 1)
    assert lease.is_lost


def test_installation_that_stands_back_lists_no_job_of_its_state():
    board = JobBoard()
    board.sources = [lambda _: [JOB]]
    state = build_state((RIVAL, SINGLE_ROW_KEY, RivalInstallation(JOB.item, NOW)))

    assert board.list_jobs(JobView(state, lambda _: None, NOW)) == []


def test_posted_job_is_listed_first_until_it_fails_or_its_poster_leaves():
    other = build_job(subject="other")
    board = JobBoard()
    board.sources = [lambda _: [other]]

    with board.post(posted := build_posted()):
        assert (board.list_jobs(VIEW), board.find_posted(JOB)) == ([JOB, other], posted)
        posted.end(CrewFault.AGENT_LIMIT)
        posted.end(CrewFault.AGENT_STOPPED)
        assert (board.list_jobs(VIEW), board.find_posted(JOB)) == ([other], None)

    assert posted.failure == JobFailure(CrewFault.AGENT_LIMIT)
    assert board.is_idle


def test_posted_job_is_reserved_for_a_whole_interval_between_checks():
    board = JobBoard()
    with board.post(posted := build_posted(build_job(readiness=Readiness.RESERVED))):
        board.check()
        assert posted.job.readiness is Readiness.RESERVED
        board.check()
        assert posted.job.readiness is Readiness.READY


@pytest.mark.parametrize(("agent", "fault"), [("", CrewFault.NO_RUNNER), ("ada", CrewFault.AGENT_STOPPED)])
def test_posted_job_fails_if_no_runner_is_there_for_many_checks_in_a_row(agent, fault):
    board = JobBoard()
    with board.post(posted := build_posted(agent=agent)):
        check(board, MAX_SILENT_CHECKS)
        board.connect(ADA)
        board.check()
        board.disconnect(ADA)
        check(board, MAX_SILENT_CHECKS)
        assert posted.failure is None
        board.check()

    assert posted.failure == JobFailure(fault)


def test_posted_job_that_keeps_losing_its_runners_fails():
    board = JobBoard()
    posted = build_posted()
    for _ in range(MAX_LOST_RUNNERS + 1):
        assert posted.failure is None
        lease = Lease("1", JOB, ADA, posted)
        board.mark_lost(lease)
        board.mark_lost(lease)

    assert posted.failure == JobFailure(CrewFault.AGENT_STOPPED)


def test_later_order_goes_only_to_a_runner_that_covers_as_much_as_the_one_that_has_answered():
    posted = build_posted(covered_repos=frozenset([API, DOCS]), result="answer")

    posted.give_input(sorted)

    assert (posted.input_number, posted.result, posted.build_input()) == (2, None, [API, DOCS])
    assert posted.job.repos == {API, WEB, DOCS}
