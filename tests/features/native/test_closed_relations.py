"""Each new relation on GitHub notifies people, so ecos makes none between closed issues."""

import pytest

from bot.lab.sandbox import acts
from bot.record.link import MirrorEnd
from bot.state.places import MAX_RELATIONS_PER_ISSUE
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
from tests.replica.harness import ReplicaHarness, place


def turn(
    harness: ReplicaHarness, act: type[acts.CloseIssue | acts.ReopenIssue], *items: str
) -> None:
    for ref in map(place, items):
        harness.act(act("anna", ref.repo, ref.number))
        later(harness)


@EITHER
@pytest.mark.parametrize("reopened", [CHORE, ECO])
def test_a_link_between_closed_issues_is_copied_only_when_one_is_reopened(
    relation: str, reopened: str
) -> None:
    harness = settled()
    turn(harness, acts.CloseIssue, CHORE, ECO)
    says(harness, CHORE, f"{WORDS[relation]} {ECO}")
    assert harness.links() == {(CHORE, relation, ECO)}
    assert native(harness) == set()

    turn(harness, acts.ReopenIssue, reopened)
    assert native(harness) == {(CHORE, relation, ECO)}


def test_a_relation_stays_when_both_are_closed_and_goes_with_its_link() -> None:
    harness = settled()
    says(harness, CHORE, "Part of #29")
    turn(harness, acts.CloseIssue, CHORE, PLAN)
    assert native(harness) == {(CHORE, PART, PLAN)}

    says(harness, CHORE, f"/ecos unlink {PLAN}")
    assert native(harness) == set()


def test_a_roll_up_counts_what_was_not_copied() -> None:
    harness = settled()
    turn(harness, acts.CloseIssue, CHORE, PLAN)
    says(harness, CHORE, "Part of #29")
    says(harness, ECO, f"Part of {PLAN}")

    assert native(harness) == {(ECO, PART, PLAN)}
    assert "1 of 2 done" in harness.shown(PLAN)[0]


def test_a_place_that_became_free_while_both_were_closed_is_taken_after_reopening(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setitem(MAX_RELATIONS_PER_ISSUE, Relation.PART_OF, 1)
    harness = settled()
    for child in (FLUENCE, CHORE):
        says(harness, child, f"Part of {PLAN}")
    assert harness.state.links[link(harness, CHORE, PART, PLAN)].native.end is MirrorEnd.FULL
    turn(harness, acts.CloseIssue, CHORE, PLAN)
    unrelate(harness, PART, FLUENCE, PLAN)
    assert native(harness) == set()

    turn(harness, acts.ReopenIssue, CHORE)
    assert native(harness) == {(CHORE, PART, PLAN)}
