"""What a text says beyond the limits is not lost without a word."""

import pytest

from bot.record.fact import EvidenceStated
from bot.record.payload import Decided, Parked
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, seeded_store

FIRST = 1_000
"""The number of the first of many issues."""


def crowded(count: int) -> ReplicaHarness:
    """FLUENCE has ``count`` more issues, of which ecos has not heard yet."""
    more = "".join(
        f", {{number: {FIRST + nth}, by: anna, title: One of many}}" for nth in range(count)
    )
    story = ECOSYSTEM.replace("title: Network protocols}", f"title: Network protocols}}{more}")
    return ReplicaHarness(store=seeded_store(story))


def many(count: int) -> str:
    return " ".join(f"FLUENCE#{FIRST + nth}" for nth in range(count))


def test_as_many_new_items_are_linked_as_one_entry_holds() -> None:
    harness = crowded(400)
    harness.say("anna", "WAZAA#29", many(400))
    harness.flow()

    assert [one.reason for one in harness.payloads() if isinstance(one, Parked)] == []
    decided = (one for one in harness.payloads() if isinstance(one, Decided))
    stated = [one for it in decided for one in it.facts if isinstance(one, EvidenceStated)]
    assert 200 < len(stated[0].evidence) < 400
    assert len(harness.links()) == 400, "the rest, once the items are imported"


LOG = "a line of a long log\n" * 2_100
SIGNS = "[a][b] " * 2_000
CODE = "x\n" * 17_000
FENCED = f"```\n{CODE}```\n"


@pytest.mark.parametrize("log", [LOG, SIGNS, FENCED], ids=["lines", "signs", "fenced"])
def test_a_command_below_what_was_read_is_answered_and_not_run(log: str) -> None:
    harness = ReplicaHarness()
    said = harness.say("tom", "WAZAA#29", f"{log}\n\n/ecos link FLUENCE#20")
    harness.flow()

    (reply,) = harness.said("WAZAA#29")
    assert "commands and links below that point do not count" in reply
    assert "log" not in reply
    assert "FLUENCE" not in reply
    assert sorted(harness.reactions(said)) == ["confused", "eyes"]
    assert harness.links() == set()


def test_an_edit_of_a_long_text_is_answered_only_for_a_command_that_it_adds() -> None:
    harness = ReplicaHarness()
    said = harness.say("tom", "WAZAA#29", f"{LOG}\n\n/ecos link FLUENCE#20")
    harness.flow()
    harness.edit("tom", said, f"{LOG}\n\nOne more word.\n\n/ecos link FLUENCE#20")
    harness.flow()

    assert len(harness.said("WAZAA#29")) == 1


def test_a_command_in_the_code_of_a_long_text_is_none() -> None:
    harness = ReplicaHarness()
    harness.say(
        "tom", "WAZAA#29", f"```\n{CODE}\n/ecos help\n```\n\n    /ecos help\n\n> /ecos help"
    )
    harness.flow()

    assert harness.said("WAZAA#29") == []


def test_the_reply_to_a_command_says_how_far_the_text_was_read() -> None:
    harness = ReplicaHarness()
    said = harness.say("tom", "WAZAA#29", f"/ecos link FLUENCE#20\n\n{LOG}\n\nUses DevTools#162")
    harness.flow()

    (reply,) = harness.said("WAZAA#29")
    assert reply.startswith("Linked: ")
    assert "read only its beginning" in reply
    assert sorted(harness.reactions(said)) == ["eyes", "rocket"], "what was asked is done"


def test_the_reply_to_a_command_says_that_too_many_items_are_named() -> None:
    harness = crowded(400)
    harness.say("anna", "WAZAA#29", f"/ecos help\n\n{many(400)}")
    harness.flow()

    (reply,) = harness.said("WAZAA#29")
    assert "names more issues and pull requests than I link" in reply


def test_a_long_text_without_a_command_gets_no_comment_and_why_tells_of_it() -> None:
    harness = ReplicaHarness()
    harness.say("tom", "WAZAA#29", f"{LOG}\n\nUses FLUENCE#20")
    harness.say("anna", "WAZAA#29", "Uses DevTools#162")
    harness.flow()
    assert harness.said("WAZAA#29") == []

    harness.say("anna", "WAZAA#29", "/ecos why")
    harness.flow()
    (reply,) = harness.said("WAZAA#29")
    (told,) = [line for line in reply.splitlines() if "only in part" in line]
    assert "a comment by tom" in told


def test_a_text_that_is_cut_to_its_measure_counts_whole_again() -> None:
    harness = ReplicaHarness()
    said = harness.say("tom", "WAZAA#29", f"{LOG}\n\nUses FLUENCE#20")
    harness.flow()
    harness.edit("tom", said, "Uses FLUENCE#20")
    harness.flow()
    harness.say("anna", "WAZAA#29", "/ecos why")
    harness.flow()

    assert "only in part" not in harness.said("WAZAA#29")[0]


def test_too_many_items_are_told_without_a_command_too_once_in_a_thread() -> None:
    harness = crowded(700)
    first = harness.say("anna", "WAZAA#29", many(700))
    harness.flow()
    (told,) = harness.said("WAZAA#29")
    assert "names more issues and pull requests than I link" in told

    harness.edit("anna", first, f"{many(700)} and more")
    harness.say("anna", "WAZAA#29", f"Again: {many(700)}")
    harness.flow()
    assert harness.said("WAZAA#29") == [told]


def test_a_stranger_who_names_too_many_items_is_not_answered() -> None:
    harness = crowded(400)
    harness.say("stranger", "WAZAA#29", many(400))
    harness.flow()

    assert harness.said("WAZAA#29") == []


def test_a_command_below_a_log_in_a_new_issue_is_answered() -> None:
    harness = ReplicaHarness()
    where = harness.open("anna", "WAZAA", "It fails", f"{LOG}\n\n/ecos link FLUENCE#20")
    harness.flow()

    (reply,) = harness.said(where)
    assert "commands and links below that point do not count" in reply
