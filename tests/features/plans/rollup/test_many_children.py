"""Linking one more issue to a master issue costs the same however many are linked already.

The cost is measured in function calls.
"""

import sys
from types import FrameType
from typing import Any

import pytest

from bot.basics.vocabulary import IssueId, ItemKind, ItemState, Permission, Relation, TextId
from bot.features.plans.native.facts import MirrorLink
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.record import codec
from bot.record.action import Action, RefreshItemAspect
from bot.record.fact import ItemObserved
from bot.record.inbound import ItemSnapshot
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.payload import Decided
from tests.choice import mark_long_except
from tests.orchestrator.decider import ANNA, PLAN, WAZAA, Decider
from tests.state.logs import START

pytestmark = pytest.mark.slow

FEW, MANY = 20, 1_000
WORDS = {Relation.PART_OF: "Part of", Relation.DEPENDS_ON: "Depends on", Relation.USES: "Uses"}


def hub(children: int, relation: Relation) -> Decider:
    decider = Decider()
    decider.install_app_and_open_items()
    by = Provenance(ANNA.id, ANNA.login, Permission.TRIAGE)
    for number in range(100, 100 + children):
        child = IssueId(WAZAA.id, number)
        seen = ItemSnapshot(child, ItemKind.ISSUE, ItemState.OPEN, TextId("a"), None, ANNA, START, START)
        decider.record_decision(ItemObserved(seen), LinkAddedByCommand(Link(child, relation, PLAN), None, by))
    return decider


def one_more(decider: Decider, relation: Relation) -> tuple[int, tuple[Action, ...]]:
    """What it costs until it is folded, and what is to be done about it."""
    counted = 0

    def count(frame: FrameType, event: str, arg: Any) -> None:
        nonlocal counted
        counted += event in ("call", "c_call")

    sys.setprofile(count)
    try:
        decider.open(IssueId(WAZAA.id, 7), f"{WORDS[relation]}: #1")
    finally:
        sys.setprofile(None)
    decided = codec.decode(decider.entries[-1].entry)
    assert isinstance(decided, Decided)
    return counted, decided.actions


@pytest.mark.parametrize("relation", mark_long_except(WORDS, Relation.PART_OF))
def test_adding_a_child_issue_costs_the_same_with_20_or_1000_children(relation: Relation) -> None:
    few, wanted = one_more(hub(FEW, relation), relation)
    many, found = one_more(hub(MANY, relation), relation)

    assert found == wanted, "and the others hear nothing of it"
    assert RefreshItemAspect(PLAN, ROLL_UP_ASPECT) in found
    link = Link(IssueId(WAZAA.id, 7), relation, PLAN)
    assert (MirrorLink(link) in found) is (relation is not Relation.USES)
    assert many <= few * 1.1
