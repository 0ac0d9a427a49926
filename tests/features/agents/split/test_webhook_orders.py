"""What ecos knows of the issues that it files does not depend on how their webhooks arrive."""

from random import Random

import pytest

from bot.basics.vocabulary import IssueRef, ItemState
from bot.lab.sandbox import acts
from bot.state.feature_tables.approvals import find_current_approval, has_label
from bot.state.feature_tables.claims import get_stored_marks
from bot.text.skills import hash_label_as_skill
from tests.features.agents.split.split_harness import HERE, WAZAA, SplitHarness
from tests.replica.harness import build_test_policy

LABEL = "agent-ready"
PLAN = "- [ ] Weigh the sacks\n- [ ] Print a receipt\n- [ ] Sweep the floor\n"
ISSUES = FIRST, SECOND, THIRD = "WAZAA#32", "WAZAA#33", "WAZAA#34"


class HeldWebhooks(SplitHarness):
    """A replica that has been told to file three issues, and gets no webhook of what follows by itself."""

    held = None

    def __init__(self):
        super().__init__(policy=build_test_policy(agent_rules={"label": LABEL}))
        self.edit_body("anna", HERE, PLAN)
        self.tell("/ecos split")
        self.wait(2_000).comment("anna", HERE, "/ecos approve")
        self.wait(1)
        self.held = []

    def receive(self, webhook):
        if self.held is None:
            super().receive(webhook)
        else:
            self.held.append(webhook)

    def deliver_shuffled(self, random):
        """Deliver the held webhooks in any order, and some of them twice."""
        webhooks = self.held + random.sample(self.held, len(self.held) // 3)
        self.held = []
        random.shuffle(webhooks)
        for webhook in webhooks:
            super().receive(webhook)
            self.wait(random.choice((0, 0, 700)))

    def list_labelled(self):
        return [name for name in ISSUES if has_label(self.get_item_id(name), hash_label_as_skill(LABEL), self.state)]

    def list_approved(self):
        return [name for name in ISSUES if find_current_approval(self.get_item_id(name), self.state)]


def test_filed_issues_are_labelled_and_approved_without_any_webhook():
    world = HeldWebhooks().wait(20_000)

    assert world.list_labelled() == world.list_approved() == [*ISSUES]


@pytest.mark.guard
def test_edit_that_only_the_webhook_of_a_comment_shows_ends_the_approval():
    world = HeldWebhooks().wait(20_000)
    world.edit_body("anna", FIRST, "Do something else.")
    world.wait(2_000).held = None

    world.comment("tom", FIRST, "Is that right?")

    assert world.wait(5_000).list_approved() == [SECOND, THIRD]


@pytest.mark.parametrize("seed", [0, 1, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(2, 60))])
def test_filed_issues_end_as_on_github_in_any_order_of_webhooks(seed):
    random = Random(seed)
    world = HeldWebhooks()
    while len(world.filed()) < len(ISSUES):  # ecos has no answer to its last write yet
        world.step()
    changes = [
        acts.Comment("tom", WAZAA, 32, "Good idea."),
        acts.Assign("anna", WAZAA, 32, "tom"),
        acts.AddSubIssue("anna", WAZAA, 31, IssueRef(WAZAA, 32)),
        acts.CloseIssue("anna", WAZAA, 33),
        acts.Block("anna", WAZAA, 34, IssueRef(WAZAA, 31)),
        acts.RemoveLabel("anna", WAZAA, 34, LABEL),
        acts.EditIssue("anna", WAZAA, 34, body="Mop it too."),
    ]
    random.shuffle(changes)
    for change in changes:
        world.act(change)
        world.wait(random.choice((0, 0, 1_500)))
        if random.random() < 0.2:
            world.deliver_shuffled(random)
    while world.wait(10_000).held:
        world.deliver_shuffled(random)

    first, second, third = (world.state.items[world.get_item_id(name)] for name in ISSUES)
    assert world.list_labelled() == world.list_approved() == [FIRST, SECOND]
    assert get_stored_marks(first.id, world.state).manual_assignees == ("tom",)
    assert second.state is ItemState.CLOSED
    assert world.history.get_text(third.body) == "Mop it too."
    assert world.list_links() >= {(name, "part-of", HERE) for name in ISSUES}
    assert world.list_links() >= {("WAZAA#31", "part-of", FIRST), (THIRD, "depends-on", "WAZAA#31")}
