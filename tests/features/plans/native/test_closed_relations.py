"""Each new relation on GitHub notifies people, so ecos makes none between closed issues."""

import pytest

from bot.basics.vocabulary import Relation
from bot.lab.sandbox import acts
from bot.record.link import MirrorEnd
from bot.state.relation_limits import MAX_RELATIONS_PER_ISSUE
from tests.features.plans.native.native_harness import (
    CHORE,
    ECO,
    EITHER,
    FLUENCE,
    PART,
    PLAN,
    WORDS,
    comment_and_settle,
    link,
    list_native_relations,
    remove_native_relation,
    settle_and_pause,
    start_idle_harness,
)
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow


def turn(harness: ReplicaHarness, act: type[acts.CloseIssue | acts.ReopenIssue], *items: str) -> None:
    for ref in map(parse_issue_name, items):
        harness.act(act("anna", ref.repo, ref.number))
        settle_and_pause(harness)


@pytest.mark.each_choice(1)
@EITHER
@pytest.mark.parametrize("reopened", [CHORE, ECO])
def test_link_between_closed_issues_is_mirrored_to_github_only_after_either_is_reopened(
    relation: str, reopened: str
) -> None:
    harness = start_idle_harness()
    turn(harness, acts.CloseIssue, CHORE, ECO)
    comment_and_settle(harness, CHORE, f"{WORDS[relation]} {ECO}")
    assert harness.list_links() == {(CHORE, relation, ECO)}
    assert list_native_relations(harness) == set()

    turn(harness, acts.ReopenIssue, reopened)
    assert list_native_relations(harness) == {(CHORE, relation, ECO)}


def test_github_relation_survives_closing_both_issues_and_is_removed_by_unlink() -> None:
    harness = start_idle_harness()
    comment_and_settle(harness, CHORE, "Part of #29")
    turn(harness, acts.CloseIssue, CHORE, PLAN)
    assert list_native_relations(harness) == {(CHORE, PART, PLAN)}

    comment_and_settle(harness, CHORE, f"/ecos unlink {PLAN}")
    assert list_native_relations(harness) == set()


def test_rollup_counts_closed_parts_that_were_not_mirrored_to_github() -> None:
    harness = start_idle_harness()
    turn(harness, acts.CloseIssue, CHORE, PLAN)
    comment_and_settle(harness, CHORE, "Part of #29")
    comment_and_settle(harness, ECO, f"Part of {PLAN}")

    assert list_native_relations(harness) == {(ECO, PART, PLAN)}
    assert "1 of 2 done" in harness.list_roll_up_texts(PLAN)[0]


def test_sub_issue_slot_freed_while_both_issues_were_closed_is_filled_after_reopening(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setitem(MAX_RELATIONS_PER_ISSUE, Relation.PART_OF, 1)
    harness = start_idle_harness()
    for child in (FLUENCE, CHORE):
        comment_and_settle(harness, child, f"Part of {PLAN}")
    assert harness.state.links[link(harness, CHORE, PART, PLAN)].native.end is MirrorEnd.FULL
    turn(harness, acts.CloseIssue, CHORE, PLAN)
    remove_native_relation(harness, PART, FLUENCE, PLAN)
    assert list_native_relations(harness) == set()

    turn(harness, acts.ReopenIssue, CHORE)
    assert list_native_relations(harness) == {(CHORE, PART, PLAN)}
