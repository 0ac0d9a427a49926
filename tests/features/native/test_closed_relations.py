"""Each new relation on GitHub notifies people, so ecos makes none between closed issues."""

import pytest

from bot.lab.sandbox import acts
from bot.record.link import MirrorEnd
from bot.state.places import MOST
from bot.vocabulary import Relation
from tests.features.native.test_native import (
    CHORE,
    ECO,
    EITHER,
    FLUENCE,
    PART,
    PLAN,
    WORDS,
    later,
    link,
    native,
    says,
    settled,
    unrelate,
)
from tests.replica.harness import Village, place


def turn(village: Village, act: type[acts.CloseIssue | acts.ReopenIssue], *items: str) -> None:
    for ref in map(place, items):
        village.act(act("anna", ref.repo, ref.number))
        later(village)


@EITHER
@pytest.mark.parametrize("reopened", [CHORE, ECO])
def test_a_link_between_closed_issues_is_copied_only_when_one_is_reopened(
    relation: str, reopened: str
) -> None:
    village = settled()
    turn(village, acts.CloseIssue, CHORE, ECO)
    says(village, CHORE, f"{WORDS[relation]} {ECO}")
    assert village.links() == {(CHORE, relation, ECO)}
    assert native(village) == set()

    turn(village, acts.ReopenIssue, reopened)
    assert native(village) == {(CHORE, relation, ECO)}


def test_a_relation_stays_when_both_are_closed_and_goes_with_its_link() -> None:
    village = settled()
    says(village, CHORE, "Part of #29")
    turn(village, acts.CloseIssue, CHORE, PLAN)
    assert native(village) == {(CHORE, PART, PLAN)}

    says(village, CHORE, f"/ecos unlink {PLAN}")
    assert native(village) == set()


def test_a_roll_up_counts_what_was_not_copied() -> None:
    village = settled()
    turn(village, acts.CloseIssue, CHORE, PLAN)
    says(village, CHORE, "Part of #29")
    says(village, ECO, f"Part of {PLAN}")

    assert native(village) == {(ECO, PART, PLAN)}
    assert "1 of 2 done" in village.shown(PLAN)[0]


def test_a_place_that_became_free_while_both_were_closed_is_taken_after_reopening(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setitem(MOST, Relation.PART_OF, 1)
    village = settled()
    for child in (FLUENCE, CHORE):
        says(village, child, f"Part of {PLAN}")
    assert village.state.links[link(village, CHORE, PART, PLAN)].native.end is MirrorEnd.FULL
    turn(village, acts.CloseIssue, CHORE, PLAN)
    unrelate(village, PART, FLUENCE, PLAN)
    assert native(village) == set()

    turn(village, acts.ReopenIssue, CHORE)
    assert native(village) == {(CHORE, PART, PLAN)}
