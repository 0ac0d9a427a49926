"""Tests that the table of Raft role transitions is complete, and that its diagram in the documentation is up
to date.
"""

import re
import runpy
import sys
from pathlib import Path

import pytest

from bot.basics.errors import BrokenInvariant
from bot.consensus.raft.roles import ROLE_TRANSITIONS, RaftRole, RoleChangeReason, get_next_role
from tests.consensus.roles_diagram import render_roles_diagram

pytestmark = pytest.mark.slow

PAGE = Path(__file__).parents[2] / "docs/dev/consensus.md"
BLOCK = re.compile(r"^<!-- Written by [^\n]*\n```mermaid\n.*?^```\n", re.MULTILINE | re.DOTALL)


def test_raft_role_diagram_in_the_docs_is_up_to_date(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delitem(sys.modules, "tests.consensus.roles_diagram")
    runpy.run_module("tests.consensus.roles_diagram", run_name="__main__")

    blocks = BLOCK.findall(PAGE.read_text("utf-8"))

    assert blocks == [render_roles_diagram()] == [capsys.readouterr().out]


def test_raft_role_diagram_shows_every_transition_once() -> None:
    arrows = re.findall(r"^    (\w+) --> (\w+): (.+)$", render_roles_diagram(), re.MULTILINE)

    shown = {(RaftRole[a.upper()], RoleChangeReason(why)): RaftRole[b.upper()] for a, b, why in arrows}
    assert shown == ROLE_TRANSITIONS
    assert len(arrows) == len(ROLE_TRANSITIONS)


def test_transition_table_enters_and_leaves_every_role_and_uses_every_reason() -> None:
    assert {role for role, _ in ROLE_TRANSITIONS} == set(ROLE_TRANSITIONS.values()) == set(RaftRole)
    assert {why for _, why in ROLE_TRANSITIONS} == set(RoleChangeReason)


def test_undefined_role_transition_raises_broken_invariant() -> None:
    with pytest.raises(BrokenInvariant, match="no way leads from leader because of: would win"):
        get_next_role(RaftRole.LEADER, RoleChangeReason.PRE_WON)
