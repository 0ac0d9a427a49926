"""A command that would make a failing dependency check pass requires the same rights as waiving that check."""

import pytest

from bot.basics.vocabulary import Permission, RepoName
from bot.lab.sandbox import acts
from tests.work.gate import GateHarness

ENTRIES = "## Plan\n- FLUENCE#20 Schema\n- #31 Invoices (requires: FLUENCE#20)"
PLAN = "WAZAA#32"


def build_waiting_pull(description: str) -> tuple[GateHarness, str]:
    gate = GateHarness()
    gate.create_issue("anna", "WAZAA", "Billing", description)
    gate.comment_and_settle("tom", PLAN, "/ecos track")
    return gate, gate.pull("Closes #31")


@pytest.mark.parametrize(
    ("description", "where", "command"),
    [
        (ENTRIES, PLAN, "/ecos untrack"),
        (ENTRIES, "ECOYSTEM#236", "/ecos untrack WAZAA#32"),
        (ENTRIES, "WAZAA#31", "/ecos link FLUENCE#20 as part-of"),
        ("Depends on FLUENCE#20\n\n## Plan\n- #31 Invoices", PLAN, "/ecos untrack"),
        ("Depends on #9000\n\n## Plan\n- #31 Invoices", PLAN, "/ecos untrack"),
        ("Depends on #9000\n\n## Plan\n- #31 Invoices", PLAN, "/ecos unlink #31"),
    ],
)
def test_command_that_would_unblock_a_pull_request_requires_write_rights(
    description: str, where: str, command: str
) -> None:
    gate, pull = build_waiting_pull(description)

    gate.comment_and_settle("tom", where, command)
    assert "takes write access" in gate.list_reply_texts(where)[-1]
    assert not gate.passes(pull)

    gate.comment_and_settle("anna", where, command)
    assert gate.passes(pull)


def test_unlinking_a_dependency_requires_write_rights_in_the_pull_requests_repository() -> None:
    gate = GateHarness()
    fluence = RepoName("gerivdb", "FLUENCE")
    gate.act(acts.SetRole("anna", fluence, "tom", Permission.WRITE))
    gate.comment_and_settle("anna", "FLUENCE#20", "Depends on DevTools#162")
    pull = gate.pull("Closes FLUENCE#20")

    gate.comment_and_settle("tom", "FLUENCE#20", "/ecos unlink DevTools#162")
    assert "takes write access in" in gate.list_reply_texts("FLUENCE#20")[-1]
    assert not gate.passes(pull)

    gate.comment_and_settle("anna", "FLUENCE#20", "/ecos unlink DevTools#162")
    assert gate.passes(pull)


def test_undo_of_track_does_not_unblock_a_pull_request() -> None:
    gate, pull = build_waiting_pull(ENTRIES)
    gate.comment_and_settle("tom", PLAN, "/ecos undo")

    assert not gate.passes(pull)


def test_untrack_needs_only_triage_rights_if_the_pull_request_stays_blocked() -> None:
    gate, pull = build_waiting_pull(ENTRIES)
    gate.comment_and_settle("anna", pull, "Depends on DevTools#162")
    gate.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#20")
    gate.comment_and_settle("tom", PLAN, "/ecos untrack")

    assert "no longer a master issue" in gate.list_reply_texts(PLAN)[-1]


def test_unlinking_a_duplicate_with_blocked_sub_issues_requires_write_rights() -> None:
    gate = GateHarness()
    gate.edit_body("anna", "WAZAA#29", "Depends on FLUENCE#20")
    duplicate = gate.create_issue("anna", "WAZAA", "Again", "Duplicate of #29")
    gate.comment_and_settle("anna", "WAZAA#31", f"Part of {duplicate}")
    gate.act_and_settle(acts.CloseIssue, "anna", duplicate, False)
    pull = gate.pull("Closes #31")
    gate.comment_and_settle("tom", duplicate, "/ecos unlink #29")

    assert not gate.passes(pull)
