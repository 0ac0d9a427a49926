"""A bot without rights cannot remove a dependency from a person's pull request."""

import pytest

from bot.basics.vocabulary import HOUR, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Webhook
from bot.record.link import Origin
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

PULL = "WAZAA#90"
WAITS = "Depends on FLUENCE#20"
DEPENDENCY = (PULL, "depends-on", "FLUENCE#20")


def open_pull(harness, body=WAITS):
    harness.run_until_idle()
    harness.act(acts.OpenPull("anna", RepoName("gerivdb", "WAZAA"), "Faster", body, number=90))
    return settle(harness)


def settle(harness):
    if isinstance(harness, PollingHarness):
        harness.catch_up()
    return harness.run_until_idle().wait(2_000)


class ReversedWebhooksHarness(ReplicaHarness):
    held: list[Webhook] | None = None

    def receive(self, webhook):
        if self.held is None:
            super().receive(webhook)
        else:
            self.held.append(webhook)

    def deliver_in_reverse(self):
        held, self.held = self.held, None
        for webhook in reversed(held):
            self.receive(webhook)
            self.run_until_idle()


@pytest.mark.parametrize("polls", [False, True], ids=["webhooks", "polling"])
def test_dependency_in_a_description_is_removed_by_a_human_edit_but_not_by_a_bot_edit(polls):
    harness = open_pull(PollingHarness("anna") if polls else ReplicaHarness())

    for words in ("A summary.", ""):
        harness.edit_body("renobot", PULL, words)
        assert settle(harness).list_links() == {DEPENDENCY}

    harness.edit_body("anna", PULL, "It waits no more.")
    assert settle(harness).list_links(confirmed=False) == set()


@pytest.mark.parametrize("polls", [False, True], ids=["webhooks", "polling"])
def test_dependency_in_a_comment_is_removed_by_a_human_edit_but_not_by_a_bot_edit(polls):
    harness = open_pull(PollingHarness("anna") if polls else ReplicaHarness(), "")
    comment = harness.comment("anna", PULL, WAITS)

    settle(harness).edit_comment("renobot", comment, "Tidied.")
    assert settle(harness).list_links() == {DEPENDENCY}

    harness.edit_comment("anna", comment, "It waits no more.")
    assert settle(harness).list_links(confirmed=False) == set()


def test_comment_deleted_by_a_bot_keeps_its_dependency_but_its_text_is_erased():
    harness = open_pull(ReplicaHarness(), "")
    comment = harness.comment("anna", PULL, f"{WAITS}\n\nPart of WAZAA#29")
    text = settle(harness).state.statements[Origin(harness.get_item_id(PULL), comment)].text
    assert harness.history.get_text(text)

    harness.act(acts.DeleteComment("renobot", comment))
    assert settle(harness).wait(HOUR).list_links() == {DEPENDENCY}
    assert harness.history.get_text(text) is None

    harness.comment("anna", PULL, "/ecos status")
    assert "**blocked**" in settle(harness).list_reply_texts(PULL)[-1]
    harness.comment("anna", PULL, "/ecos unlink FLUENCE#20")
    assert settle(harness).list_links() == set()


def test_dependency_is_removed_when_a_person_deletes_its_comment():
    harness = open_pull(ReplicaHarness(), "")
    comment = harness.comment("anna", PULL, WAITS)
    assert settle(harness).list_links() == {DEPENDENCY}

    harness.act(acts.DeleteComment("anna", comment))

    assert settle(harness).list_links(confirmed=False) == set()


def test_polling_finds_a_dependency_that_a_person_added_before_the_edit_of_a_bot():
    harness = open_pull(PollingHarness("anna"))

    harness.edit_body("anna", PULL, f"{WAITS}\n\nDepends on DevTools#162")
    harness.edit_body("renobot", PULL, "Depends on DevTools#162\n\nA summary.")

    assert settle(harness).list_links() == {DEPENDENCY, (PULL, "depends-on", "DevTools#162")}


@pytest.mark.parametrize(
    ("first", "deeds"),
    [
        (WAITS, [("renobot", "A summary."), ("tom", None)]),
        (WAITS, [("renobot", "A summary."), ("renobot", "Another.")]),
        ("Faster.", [("anna", WAITS), ("renobot", "A summary.")]),
    ],
    ids=["a comment shows the edit first", "two edits", "a person's edit comes late"],
)
def test_dependency_survives_a_bot_edit_when_webhooks_arrive_out_of_order(first, deeds):
    harness = open_pull(ReversedWebhooksHarness(), first)
    harness.held = []
    for by, description in deeds:
        if description is None:
            harness.comment(by, PULL, "A word.")
        else:
            harness.edit_body(by, PULL, description)
        harness.wait(2_000)

    harness.deliver_in_reverse()

    assert harness.list_links() == {DEPENDENCY}


def test_a_late_unlink_removes_a_dependency_whose_comment_a_bot_has_deleted():
    harness = open_pull(PollingHarness().restart(None, None), "")
    comment = harness.comment("anna", PULL, WAITS)
    settle(harness).act(acts.DeleteComment("renobot", comment))
    assert settle(harness).list_links() == {DEPENDENCY}

    harness.restart(None).comment("anna", PULL, "/ecos unlink FLUENCE#20")
    harness.sleep(HOUR)

    assert harness.catch_up().catch_up().list_links() == set()
