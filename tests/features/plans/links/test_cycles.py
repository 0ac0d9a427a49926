"""The reply to a link command that creates a cycle shows the cycle, if the thread's readers may see it."""

import re

import pytest

from bot.features.plans.links.texts import MAX_NAMED_CYCLE_ITEMS
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow


def told(text: str) -> list[str]:
    """What the reply says of cycles: the items of each path, all of them links."""
    _, _, path = text.partition("This closes a cycle: ")
    return re.findall(r"\[([\w\\#/]+)\]\(https://[^)]+/issues/\d+\)", path)


@pytest.mark.parametrize("relation", ["depends-on", "part-of"])
def test_link_command_that_creates_a_cycle_gets_the_cycle_path_in_its_reply(relation: str) -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "WAZAA#29", f"/ecos link FLUENCE#20 as {relation}")
    harness.comment("anna", "FLUENCE#20", f"/ecos link DevTools#162 as {relation}")
    harness.run_until_idle()
    harness.comment("anna", "DevTools#162", f"/ecos link WAZAA#29 as {relation}")
    harness.run_until_idle()

    assert told(harness.list_reply_texts("FLUENCE#20")[0]) == []
    (reply,) = harness.list_reply_texts("DevTools#162")
    assert told(reply) == [r"DevTools\#162", r"WAZAA\#29", r"FLUENCE\#20", r"DevTools\#162"]


def test_mutual_uses_links_are_not_reported_as_a_cycle() -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "WAZAA#29", "/ecos link FLUENCE#20 as uses")
    harness.run_until_idle()
    harness.comment("anna", "FLUENCE#20", "/ecos link WAZAA#29 as uses")
    harness.run_until_idle()

    assert told(harness.list_reply_texts("FLUENCE#20")[0]) == []


def test_cycle_created_by_plain_text_shows_in_the_rollup_without_a_reply() -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "WAZAA#29", "Depends on FLUENCE#20")
    harness.run_until_idle()
    harness.comment("anna", "FLUENCE#20", "Depends on WAZAA#29")
    harness.run_until_idle()

    assert harness.list_reply_texts("FLUENCE#20") == []
    assert "**Cycles.**" in harness.list_roll_up_texts("WAZAA#29")[0]


def test_cycle_through_a_private_issue_is_not_reported_in_public() -> None:
    harness = ReplicaHarness()
    harness.comment("anna", "Vault#7", "Depends on WAZAA#29")
    harness.comment("anna", "Vault#7", "Needed by FLUENCE#20")
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", "/ecos link FLUENCE#20 as depends-on")
    harness.run_until_idle()

    (reply,) = harness.list_reply_texts("WAZAA#29")
    assert reply.startswith("Linked: ")
    assert told(reply) == []


def test_long_cycle_path_is_truncated_in_the_reply() -> None:
    harness = ReplicaHarness()
    last = first = harness.create_issue("anna", "WAZAA", "The first")
    for _ in range(20):
        last = harness.create_issue("anna", "WAZAA", "One more", f"Depends on {last}")
    harness.run_until_idle()
    harness.comment("anna", first, f"/ecos link {last} as depends-on")
    harness.run_until_idle()

    (reply,) = harness.list_reply_texts(first)
    path = told(reply)
    assert len(path) == MAX_NAMED_CYCLE_ITEMS + 1
    assert path[0] == path[-1]
    assert " → … → " in reply
