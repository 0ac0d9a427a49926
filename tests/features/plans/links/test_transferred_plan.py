"""A plan keeps its linked work when it is transferred to a repository where its author has no role."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.work.status import build_work_for_readers
from tests.features.pulls.branches.harness import MAIN_REPO, settle
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("way", ["webhooks", "reversed webhooks", "polling"])
@pytest.mark.parametrize(
    ("author", "comment", "parts"),
    [("tom", "Thanks", 1), ("stranger", "/ecos confirm #31", 1), ("stranger", "Thanks", 0)],
)
def test_transferred_plan_keeps_exactly_its_confirmed_entries(way: str, author: str, comment: str, parts: int) -> None:
    replica = PollingHarness() if way == "polling" else ReplicaHarness()
    plan = replica.create_issue(author, "WAZAA", "Release", "## Sub-issues\n- [ ] #31")
    settle(replica)
    replica.comment("anna", plan, comment)
    settle(replica)

    replica.act(acts.TransferIssue("anna", MAIN_REPO, parse_issue_name(plan).number, RepoName("gerivdb", "FLUENCE")))
    if way == "reversed webhooks":
        for webhook in reversed(replica.world.due_webhooks(replica.now)):
            replica.receive(webhook)
            replica.run_until_idle()
    settle(replica)

    assert len(build_work_for_readers(replica.state, None).find_parts(replica.get_item_id("FLUENCE#21"))) == parts
