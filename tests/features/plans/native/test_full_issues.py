"""GitHub allows 100 sub-issues of one parent, and 50 dependencies of each kind: past that, ecos does not try."""

import pytest

from bot.basics.vocabulary import HOUR, IssueRef, Relation
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.dependencies import MOST_PER_RELATION
from bot.lab.sandbox.changes.sub_issues import MOST_CHILDREN
from bot.lab.sandbox.model.store import Store
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record.link import MirrorEnd
from bot.state.relation_limits import MAX_RELATIONS_PER_ISSUE
from tests.features.plans.native.full_issues_harness import CHORE, PLAN, WAZAA, parts, related, stated
from tests.replica.harness import ReplicaHarness, parse_issue_name


def lived(store: Store) -> ReplicaHarness:
    harness = ReplicaHarness(store=store)
    harness.wait(2 * HOUR)
    assert harness.is_simulation_idle()
    return harness


AT_ONCE = ReplicaLimits().acting
"""So many look at a parent at the same time, and may see the same free place."""


def left_out(harness: ReplicaHarness, item: str) -> int:
    """The links at ``item`` that GitHub has no place for."""
    links = harness.state.links_of[harness.get_item_id(item)]
    return sum(harness.state.links[link].native.end is MirrorEnd.FULL for link in links)


def remove(harness: ReplicaHarness, part: IssueRef) -> None:
    harness.act(acts.RemoveSubIssue("anna", part.repo, part.number, parse_issue_name(PLAN)))
    harness.run_until_idle().wait(60_000)


def test_relation_limits_match_those_of_the_simulated_github() -> None:
    assert MAX_RELATIONS_PER_ISSUE == {Relation.PART_OF: MOST_CHILDREN, Relation.DEPENDS_ON: MOST_PER_RELATION}


@pytest.mark.long
def test_thousands_of_parts_beyond_the_sub_issue_limit_cause_few_refused_requests() -> None:
    many = 3_000
    harness = lived(stated(many, "Part of #29"))

    assert len(parts(harness)) == 100
    assert left_out(harness, PLAN) == many - 100
    assert related(harness) < 100 + AT_ONCE
    assert related(harness, "GET") <= 250, "those that must wait are not even looked up"


@pytest.mark.long
def test_freed_sub_issue_slot_is_filled_by_a_waiting_part() -> None:
    harness = lived(stated(105, "Part of #29"))
    before, calls = parts(harness), related(harness)
    remove(harness, before[0])
    assert len(parts(harness)) == 100
    assert set(before[1:]) < set(parts(harness))
    harness.act(acts.DeleteIssue("anna", WAZAA, before[1].number))
    harness.run_until_idle().wait(60_000)

    assert len(parts(harness)) == 100
    assert left_out(harness, PLAN) == 3
    assert related(harness) == calls + 2


@pytest.mark.long
def test_preexisting_sub_issues_count_towards_githubs_limit() -> None:
    """They were made before ecos came."""
    harness = lived(stated(80, "Part of #29", by_hand=40))
    assert len(parts(harness)) == 100
    assert left_out(harness, PLAN) == 20
    assert related(harness, status=422) < AT_ONCE
    remove(harness, parts(harness)[0])

    assert len(parts(harness)) == 100
    assert left_out(harness, PLAN) == 19
    assert related(harness, status=422) < 2 * AT_ONCE


@pytest.mark.long
def test_at_most_fifty_dependencies_on_an_issue_are_mirrored_to_github() -> None:
    harness = lived(stated(60, "Depends on #31"))

    assert len(harness.world.store.relations.blocking(harness.get_item_id(CHORE))) == 50
    assert left_out(harness, CHORE) == 10
    assert related(harness, status=422) < AT_ONCE
