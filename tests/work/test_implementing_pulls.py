"""A pull request that implements an issue is one piece with it, and is not shown as its part."""

import pytest

from bot.work.count import count_plan
from bot.work.period import list_changelog_work
from bot.work.status import build_work_for_readers
from tests.work.plans import PLAN, SELL, PlanHarness

pytestmark = pytest.mark.slow


@pytest.fixture
def harness():
    return PlanHarness("- [ ] #32\n- [ ] #33\n\nOrder: #32 → #33")


def test_open_pull_request_is_no_part_or_subtask_of_its_issue(harness):
    pull = harness.pull("Implements #33")

    assert harness.explain(SELL).endswith(f"{pull} implements it")
    assert "subtask" not in harness.read_rollup()


def test_merged_pull_request_gives_its_open_issue_no_count_and_stays_in_changelogs(harness):
    pull = harness.pull("Implements #33")
    harness.merge(pull)
    harness.settle()
    work = build_work_for_readers(harness.state, None)

    assert count_plan(harness.get_item_id(SELL), work).pieces == ()
    for issue in (SELL, PLAN):
        assert list_changelog_work(harness.get_item_id(issue), work, 0) == [harness.get_item_id(pull)]
