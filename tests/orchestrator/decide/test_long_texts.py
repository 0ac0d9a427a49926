"""Commands and links beyond the limits of a text's length or number of references are not dropped silently."""

import pytest

from bot.orchestrator.decide import decision_worker
from bot.record.fact import LinkEvidenceStated
from bot.record.payload import Decided, Parked
from tests.choice import mark_long_except
from tests.replica.harness import ECOSYSTEM, ReplicaHarness, build_seeded_store

pytestmark = pytest.mark.slow

FIRST = 1_000
"""The number of the first of many issues."""


@pytest.fixture
def small_entries(monkeypatch):
    """Make an entry too small for 400 links."""
    monkeypatch.setattr(decision_worker, "MAX_ENTRY_BYTES", 256 * 1024)


def crowded(count: int) -> ReplicaHarness:
    """FLUENCE has ``count`` more issues, of which ecos has not heard yet."""
    more = "".join(f", {{number: {FIRST + nth}, by: anna, title: One of many}}" for nth in range(count))
    story = ECOSYSTEM.replace("title: Network protocols}", f"title: Network protocols}}{more}")
    return ReplicaHarness(store=build_seeded_store(story))


def many(count: int) -> str:
    return " ".join(f"FLUENCE#{FIRST + nth}" for nth in range(count))


@pytest.mark.long
@pytest.mark.usefixtures("small_entries")
def test_links_exceeding_one_log_entry_are_added_once_their_issues_are_imported() -> None:
    harness = crowded(400)
    harness.comment("anna", "WAZAA#29", many(400))
    harness.run_until_idle()

    assert [payload.reason for payload in harness.list_payloads() if isinstance(payload, Parked)] == []
    decided = (payload for payload in harness.list_payloads() if isinstance(payload, Decided))
    stated = [fact for decision in decided for fact in decision.facts if isinstance(fact, LinkEvidenceStated)]
    assert 200 < len(stated[0].evidence) < 400
    assert len(harness.list_links()) == 400, "the rest, once the items are imported"


LOG = "a line of a long log\n" * 2_100
SIGNS = "[a][b] " * 2_000
CODE = "x\n" * 17_000
FENCED = f"```\n{CODE}```\n"


@pytest.mark.parametrize("log", mark_long_except([LOG, SIGNS, FENCED], LOG), ids=["lines", "signs", "fenced"])
def test_command_beyond_text_length_limit_gets_a_notice_and_is_not_run(log: str) -> None:
    harness = ReplicaHarness()
    said = harness.comment("tom", "WAZAA#29", f"{log}\n\n/ecos link FLUENCE#20")
    harness.run_until_idle()

    (reply,) = harness.list_reply_texts("WAZAA#29")
    assert "commands and links below that point do not count" in reply
    assert "log" not in reply
    assert "FLUENCE" not in reply
    assert sorted(harness.list_own_reactions(said)) == ["confused", "eyes"]
    assert harness.list_links() == set()


@pytest.mark.long
def test_editing_overlong_comment_without_adding_a_command_gets_no_second_reply() -> None:
    harness = ReplicaHarness()
    said = harness.comment("tom", "WAZAA#29", f"{LOG}\n\n/ecos link FLUENCE#20")
    harness.run_until_idle()
    harness.edit_comment("tom", said, f"{LOG}\n\nOne more word.\n\n/ecos link FLUENCE#20")
    harness.run_until_idle()

    assert len(harness.list_reply_texts("WAZAA#29")) == 1


def test_command_in_code_block_or_quote_of_overlong_comment_is_ignored() -> None:
    harness = ReplicaHarness()
    harness.comment("tom", "WAZAA#29", f"```\n{CODE}\n/ecos help\n```\n\n    /ecos help\n\n> /ecos help")
    harness.run_until_idle()

    assert harness.list_reply_texts("WAZAA#29") == []


@pytest.mark.long
def test_reply_to_command_warns_that_overlong_comment_was_read_only_in_part() -> None:
    harness = ReplicaHarness()
    said = harness.comment("tom", "WAZAA#29", f"/ecos link FLUENCE#20\n\n{LOG}\n\nUses DevTools#162")
    harness.run_until_idle()

    (reply,) = harness.list_reply_texts("WAZAA#29")
    assert reply.startswith("Linked: ")
    assert "read only its beginning" in reply
    assert sorted(harness.list_own_reactions(said)) == ["eyes", "rocket"], "what was asked is done"


@pytest.mark.long
@pytest.mark.usefixtures("small_entries")
def test_reply_to_command_warns_that_comment_references_too_many_issues() -> None:
    harness = crowded(400)
    harness.comment("anna", "WAZAA#29", f"/ecos help\n\n{many(400)}")
    harness.run_until_idle()

    (reply,) = harness.list_reply_texts("WAZAA#29")
    assert "names more issues and pull requests than I link" in reply


def test_overlong_comment_without_command_gets_no_reply_but_is_listed_by_why_command() -> None:
    harness = ReplicaHarness()
    harness.comment("tom", "WAZAA#29", f"{LOG}\n\nUses FLUENCE#20")
    harness.comment("anna", "WAZAA#29", "Uses DevTools#162")
    harness.run_until_idle()
    assert harness.list_reply_texts("WAZAA#29") == []

    harness.comment("anna", "WAZAA#29", "/ecos why")
    harness.run_until_idle()
    (reply,) = harness.list_reply_texts("WAZAA#29")
    (told,) = [line for line in reply.splitlines() if "only in part" in line]
    assert "a comment by tom" in told


def test_shortened_comment_is_no_longer_reported_as_partly_read() -> None:
    harness = ReplicaHarness()
    said = harness.comment("tom", "WAZAA#29", f"{LOG}\n\nUses FLUENCE#20")
    harness.run_until_idle()
    harness.edit_comment("tom", said, "Uses FLUENCE#20")
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", "/ecos why")
    harness.run_until_idle()

    assert "only in part" not in harness.list_reply_texts("WAZAA#29")[0]


@pytest.mark.long
def test_too_many_references_warning_is_posted_once_per_thread_even_without_command() -> None:
    harness = crowded(700)
    first = harness.comment("anna", "WAZAA#29", many(700))
    harness.run_until_idle()
    (told,) = harness.list_reply_texts("WAZAA#29")
    assert "names more issues and pull requests than I link" in told

    harness.edit_comment("anna", first, f"{many(700)} and more")
    harness.comment("anna", "WAZAA#29", f"Again: {many(700)}")
    harness.run_until_idle()
    assert harness.list_reply_texts("WAZAA#29") == [told]


@pytest.mark.long
def test_non_collaborator_gets_no_warning_about_too_many_references() -> None:
    harness = crowded(400)
    harness.comment("stranger", "WAZAA#29", many(400))
    harness.run_until_idle()

    assert harness.list_reply_texts("WAZAA#29") == []


def test_command_beyond_length_limit_in_new_issue_body_gets_a_notice() -> None:
    harness = ReplicaHarness()
    where = harness.create_issue("anna", "WAZAA", "It fails", f"{LOG}\n\n/ecos link FLUENCE#20")
    harness.run_until_idle()

    (reply,) = harness.list_reply_texts(where)
    assert "commands and links below that point do not count" in reply
