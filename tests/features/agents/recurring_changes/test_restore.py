"""A ledger is restored from before a round of its order."""

import pytest

from bot.lab.sandbox import acts
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.recurring_changes.harness import OrderHarness
from tests.features.upkeep.polling.harness import PollingHarness

pytestmark = pytest.mark.slow


class RestoredOrder(OrderHarness):
    restore = PollingHarness.restore
    sleep = PollingHarness.sleep

    def catch_up(self):
        self.work(20 * MINUTE)

    def list_open_titles(self):
        issues = self.world.store.issues.values()
        return sorted(issue.title for issue in issues if issue.open and "hook" in issue.title)


@pytest.mark.parametrize(
    ("polls", "quiet_weeks"), [(True, 0), pytest.param(True, 1, marks=pytest.mark.long), (False, 0)]
)
def test_round_that_a_restore_has_lost_is_not_opened_again_until_it_has_ended(polls, quiet_weeks):
    harness = RestoredOrder(changes={"shop-0": "first"}, polls=polls)
    harness.finish_issues()
    backup = harness.state.applied_index
    harness.pass_weeks(quiet_weeks)
    harness.changes = {"shop-1": "second"}
    harness.pass_weeks()
    [master], [issue], titles = harness.list_rounds(), harness.list_open_issues(), harness.list_open_titles()

    harness.restore(backup, harness.own_writes)

    assert (harness.list_rounds(), harness.list_open_titles()) == ([master], titles)
    assert f"{master} was still open" in harness.read_brief()
    harness.act_and_settle(acts.CloseIssue, "anna", issue)
    assert harness.read_brief() == ""
    harness.pass_weeks()
    assert len(harness.list_rounds()) == 2


def test_strangers_copy_of_a_round_skips_none():
    harness = RestoredOrder()
    harness.changes = {"shop-1": "second"}
    harness.pass_weeks()
    [master] = harness.list_rounds()
    harness.finish_issues()
    harness.create_issue("stranger", "WAZAA", "A copy", harness.get_body(master))
    harness.changes = {"shop-1": "third"}

    harness.pass_weeks()

    assert len(harness.list_open_issues()) == 1
