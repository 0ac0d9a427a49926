"""The pull requests of one base take turns with tests and updates."""

import pytest

from bot.basics.vocabulary import HOUR, IssueId
from bot.features.pulls.merging.guards.base_queue import judge_queue
from bot.features.pulls.merging.request.candidate import UpdateBranch
from bot.state.feature_tables.merge_tests import MERGE_TESTS, MergeTest, MergeTestOutcome
from bot.state.feature_tables.merges import AnnouncedMergeTest, MergeStage
from tests.features.pulls.merging.canned_harness import CannedDesk, pin
from tests.features.pulls.merging.judge_harness import APP, LIB, NOW, REQUEST_ENTRY, list_rows, wait

EARLIER = IssueId(LIB.repo, 8)
TEST_DUE = wait("test-due")
AHEAD = {
    "is being checked": (pin(EARLIER), 0, True),
    "for almost an hour": (pin(EARLIER), HOUR - 1, True),
    "for an hour": (pin(EARLIER), HOUR, False),
    "has stopped": (pin(EARLIER, stage=MergeStage.CONFLICT), 0, False),
    "has another base": (pin(EARLIER, base="side"), 0, False),
    "is in another repository": (pin(APP), 0, False),
    "its checks run": (pin(EARLIER, note=wait("checks-running").note), 0, True),
    "waits for a person": (pin(EARLIER, note=wait("work-removed").note), 0, False),
    "is tested": (pin(EARLIER, note=TEST_DUE.note), 0, True),
    "is tested by another profile": (
        pin(EARLIER, note=TEST_DUE.note, announced_test=AnnouncedMergeTest("other")),
        0,
        False,
    ),
    "its check may come": (pin(EARLIER, note=wait("checks-missing").note), 59_999, True),
    "its check is overdue": (pin(EARLIER, note=wait("checks-missing").note), 60_000, False),
    "another of its checks runs": (pin(EARLIER, note=wait("checks-missing", running_checks=("a",)).note), 60_000, True),
}


@pytest.mark.parametrize(("other", "age", "is_queued"), **list_rows(AHEAD))
def test_pull_request_waits_only_for_an_earlier_one_of_its_base_that_advances(other, age, is_queued):
    desk = CannedDesk(other, pin(), at=NOW - age)
    assert judge_queue(desk.make_candidate(1), TEST_DUE, ()) == (wait("queued", EARLIER) if is_queued else None)


def test_pull_request_waits_for_no_later_one():
    assert judge_queue(CannedDesk(pin(), pin(EARLIER)).make_candidate(), TEST_DUE, ()) is None


@pytest.mark.parametrize(
    ("step", "tested_at", "is_dependent", "waits"),
    [
        (UpdateBranch(), 0, True, True),
        (TEST_DUE, REQUEST_ENTRY - 1, False, False),
        (TEST_DUE, REQUEST_ENTRY + 1, False, True),
        (TEST_DUE, REQUEST_ENTRY + 1, True, False),
    ],
    ids=["update", "first test", "second test", "test of a dependent"],
)
def test_related_pull_request_waits_for_its_turn_unless_the_others_need_its_test(step, tested_at, is_dependent, waits):
    desk = CannedDesk(pin(EARLIER), pin())
    desk.put(MERGE_TESTS, LIB, (MergeTest(MergeTestOutcome.PASSED, (), entry=tested_at),))
    if is_dependent:
        desk.observe(EARLIER)
        desk.link(LIB, EARLIER)
    assert judge_queue(desk.make_candidate(1), step, [EARLIER]) == (wait("turn", EARLIER) if waits else None)
