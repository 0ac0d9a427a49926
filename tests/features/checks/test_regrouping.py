"""Commands that would open a gate take the right to waive it."""

import pytest

from bot.lab.sandbox import acts
from tests.work.gate import Gate

ENTRIES = "## Plan\n- FLUENCE#20 Schema\n- #31 Invoices (requires: FLUENCE#20)"
PLAN = "WAZAA#32"


def build_waiting_pull(description: str) -> tuple[Gate, str]:
    gate = Gate()
    gate.open("anna", "WAZAA", "Billing", description)
    gate.says("tom", PLAN, "/ecos track")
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
def test_a_command_that_opens_a_gate_takes_write_rights(
    description: str, where: str, command: str
) -> None:
    gate, pull = build_waiting_pull(description)

    gate.says("tom", where, command)
    assert "takes write rights" in gate.said(where)[-1]
    assert not gate.passes(pull)

    gate.says("anna", where, command)
    assert gate.passes(pull)


def test_undo_after_track_leaves_the_gate_closed() -> None:
    gate, pull = build_waiting_pull(ENTRIES)
    gate.says("tom", PLAN, "/ecos undo")

    assert not gate.passes(pull)


def test_untrack_takes_only_triage_rights_if_the_gate_waits_for_something_else() -> None:
    gate, pull = build_waiting_pull(ENTRIES)
    gate.says("anna", pull, "Depends on DevTools#162")
    gate.does(acts.CloseIssue, "anna", "FLUENCE#20")
    gate.says("tom", PLAN, "/ecos untrack")

    assert "no longer a master issue" in gate.said(PLAN)[-1]


def test_unlinking_a_duplicate_whose_parts_wait_behind_a_gate_takes_write_rights() -> None:
    gate = Gate()
    gate.rewrite("anna", "WAZAA#29", "Depends on FLUENCE#20")
    duplicate = gate.open("anna", "WAZAA", "Again", "Duplicate of #29")
    gate.says("anna", "WAZAA#31", f"Part of {duplicate}")
    gate.does(acts.CloseIssue, "anna", duplicate, False)
    pull = gate.pull("Closes #31")
    gate.says("tom", duplicate, "/ecos unlink #29")

    assert not gate.passes(pull)
