"""Who closes a cycle by a command reads so in the reply, as far as the readers of the thread may know it."""

import re

import pytest

from bot.features.links.texts import MAX_NAMED_CYCLE_ITEMS
from tests.replica.harness import ReplicaHarness


def told(text: str) -> list[str]:
    """What the reply says of cycles: the items of each path, all of them links."""
    _, _, path = text.partition("This closes a cycle: ")
    return re.findall(r"\[([\w\\#/]+)\]\(https://[^)]+/issues/\d+\)", path)


@pytest.mark.parametrize("relation", ["depends-on", "part-of"])
def test_a_command_that_closes_a_circle_is_told_its_path(relation: str) -> None:
    harness = ReplicaHarness()
    harness.say("anna", "WAZAA#29", f"/ecos link FLUENCE#20 as {relation}")
    harness.say("anna", "FLUENCE#20", f"/ecos link DevTools#162 as {relation}")
    harness.flow()
    harness.say("anna", "DevTools#162", f"/ecos link WAZAA#29 as {relation}")
    harness.flow()

    assert told(harness.said("FLUENCE#20")[0]) == []
    (reply,) = harness.said("DevTools#162")
    assert told(reply) == [r"DevTools\#162", r"WAZAA\#29", r"FLUENCE\#20", r"DevTools\#162"]


def test_a_relation_that_may_go_round_is_no_circle() -> None:
    harness = ReplicaHarness()
    harness.say("anna", "WAZAA#29", "/ecos link FLUENCE#20 as uses")
    harness.flow()
    harness.say("anna", "FLUENCE#20", "/ecos link WAZAA#29 as uses")
    harness.flow()

    assert told(harness.said("FLUENCE#20")[0]) == []


def test_a_text_that_closes_a_circle_gets_no_comment() -> None:
    harness = ReplicaHarness()
    harness.say("anna", "WAZAA#29", "Depends on FLUENCE#20")
    harness.flow()
    harness.say("anna", "FLUENCE#20", "Depends on WAZAA#29")
    harness.flow()

    assert harness.said("FLUENCE#20") == []
    assert "**Cycles.**" in harness.shown("WAZAA#29")[0]


def test_a_circle_through_what_is_hidden_is_not_told() -> None:
    harness = ReplicaHarness()
    harness.say("anna", "Vault#7", "Depends on WAZAA#29")
    harness.say("anna", "Vault#7", "Needed by FLUENCE#20")
    harness.flow()
    harness.say("anna", "WAZAA#29", "/ecos link FLUENCE#20 as depends-on")
    harness.flow()

    (reply,) = harness.said("WAZAA#29")
    assert reply.startswith("Linked: ")
    assert told(reply) == []


def test_of_a_long_circle_the_beginning_is_told() -> None:
    harness = ReplicaHarness()
    last = first = harness.open("anna", "WAZAA", "The first")
    for _ in range(20):
        last = harness.open("anna", "WAZAA", "One more", f"Depends on {last}")
    harness.flow()
    harness.say("anna", first, f"/ecos link {last} as depends-on")
    harness.flow()

    (reply,) = harness.said(first)
    path = told(reply)
    assert len(path) == MAX_NAMED_CYCLE_ITEMS + 1
    assert path[0] == path[-1]
    assert " → … → " in reply
