"""An issue that a person has reopened stays open after the revert of its work."""

from copy import replace

import pytest

from bot.lab.sandbox import acts
from bot.work.endings import is_dropped
from tests.features.agents.reverts.harness import RevertHarness
from tests.features.pulls.merging.desk import THIRD

pytestmark = pytest.mark.slow


def is_left_open(harness, issue):
    item = harness.get_item_id(issue)
    return harness.world.store.issues[item].open and not is_dropped(item, harness.state)


@pytest.mark.parametrize("polls", [False, True])
@pytest.mark.parametrize("is_reopened_first", [True, False])
def test_reopened_issue_and_its_plan_stay_open_and_the_others_are_dropped(is_reopened_first, polls):
    harness = RevertHarness(polls=polls)
    *others, reopened = harness.issues
    if is_reopened_first:
        harness.do(acts.ReopenIssue, reopened)
    harness.tell("/ecos revert --yes")
    if not is_reopened_first:
        harness.do(acts.ReopenIssue, reopened)

    for issue in harness.list_revert_issues():
        harness.merge_revert(issue)

    assert (is_left_open(harness, reopened), is_left_open(harness, harness.plan)) == (True, True)
    assert all(is_dropped(harness.get_item_id(item), harness.state) for item in (*others, THIRD))


def test_issue_stays_open_if_only_github_knows_that_it_was_reopened():
    harness = RevertHarness()
    issue = harness.create_issue("anna", "WAZAA", "The heat is wrong")
    item = harness.get_item_id(issue)
    harness.do(acts.EditIssue, THIRD, body=f"Closes #{item.number}")
    harness.settle()
    store = harness.world.store
    harness.world.store = store.with_issue(replace(store.issues[item], reason="reopened"))

    harness.tell("/ecos revert --yes", THIRD)
    harness.merge_revert(*harness.list_revert_issues())

    assert is_left_open(harness, issue)
