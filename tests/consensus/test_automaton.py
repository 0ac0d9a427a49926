"""The table of roles is whole, and its picture is fresh."""

import re
import runpy
import sys
from pathlib import Path

import pytest

from bot.consensus.raft.automaton import ROLE_TRANSITIONS, Role, RoleChangeReason, get_next_role
from bot.errors import BrokenInvariant
from tests.consensus.roles_diagram import automaton_markdown

PAGE = Path(__file__).parents[2] / "docs/dev/consensus.md"
BLOCK = re.compile(r"^<!-- Written by [^\n]*\n```mermaid\n.*?^```\n", re.MULTILINE | re.DOTALL)


def test_the_picture_of_the_automaton_is_fresh(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delitem(sys.modules, "tests.consensus.roles_diagram")
    runpy.run_module("tests.consensus.roles_diagram", run_name="__main__")

    blocks = BLOCK.findall(PAGE.read_text("utf-8"))

    assert blocks == [automaton_markdown()] == [capsys.readouterr().out]


def test_the_picture_shows_every_way_once() -> None:
    arrows = re.findall(r"^    (\w+) --> (\w+): (.+)$", automaton_markdown(), re.MULTILINE)

    shown = {(Role[a.upper()], RoleChangeReason(why)): Role[b.upper()] for a, b, why in arrows}
    assert shown == ROLE_TRANSITIONS
    assert len(arrows) == len(ROLE_TRANSITIONS)


def test_every_role_is_left_and_come_to_and_every_reason_leads_somewhere() -> None:
    assert {role for role, _ in ROLE_TRANSITIONS} == set(ROLE_TRANSITIONS.values()) == set(Role)
    assert {why for _, why in ROLE_TRANSITIONS} == set(RoleChangeReason)


def test_a_way_that_is_not_there_stops_the_replica() -> None:
    with pytest.raises(BrokenInvariant, match="no way leads from leader because of: would win"):
        get_next_role(Role.LEADER, RoleChangeReason.PRE_WON)
