"""GitHub allows 100 sub-issues of one parent, and 50 dependencies of each kind: past that, ecos does not try."""

from dataclasses import replace

import pytest
from immutables import Map

from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.dependencies import MOST_PER_RELATION
from bot.lab.sandbox.changes.sub_issues import MOST_CHILDREN
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.orchestrator.runtime.limits import Limits
from bot.record.link import MirrorEnd
from bot.state.relation_limits import MAX_RELATIONS_PER_ISSUE
from bot.vocabulary import HOUR, IssueRef, Relation, RepoName
from tests.lab.sandbox.client import START
from tests.replica.harness import ReplicaHarness, build_seeded_store, parse_issue_name

WAZAA = RepoName("gerivdb", "WAZAA")
PLAN, CHORE = "WAZAA#29", "WAZAA#31"


def stated(number: int, text: str, by_hand: int = 0) -> Store:
    """The harness with so many more issues that say ``text``, and some that a person made parts of the plan."""
    world = World(build_seeded_store())
    for _ in range(number):
        world.act(acts.OpenIssue("tom", WAZAA, "A part", text), START)
    for _ in range(by_hand):
        made = world.act(acts.OpenIssue("tom", WAZAA, "By hand", ""), START).number
        assert made is not None
        world.act(acts.AddSubIssue("tom", WAZAA, made, parse_issue_name(PLAN)), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())


def lived(store: Store) -> ReplicaHarness:
    harness = ReplicaHarness(store=store)
    harness.wait(2 * HOUR)
    assert harness.is_simulation_idle()
    return harness


def parts(harness: ReplicaHarness) -> tuple[IssueRef, ...]:
    """The sub-issues of the plan on GitHub."""
    every = harness.world.store.relations.sub_issues(harness.id(PLAN))
    return tuple(IssueRef(WAZAA, issue.number) for issue in every)


AT_ONCE = Limits().acting
"""So many look at a parent at the same time, and may see the same free place."""


def related(harness: ReplicaHarness, method: str = "POST", status: int | None = None) -> int:
    """How many calls read or wrote a relation, with this answer."""
    return sum(
        isinstance(entry, Requested)
        and (entry.method, entry.status) == (method, status or entry.status)
        and (
            "/sub_issue" in entry.path or "/dependencies/" in entry.path or "/parent" in entry.path
        )
        for entry in harness.world.journal
    )


def left_out(harness: ReplicaHarness, item: str) -> int:
    """The links at ``item`` that GitHub has no place for."""
    links = harness.state.links_of[harness.id(item)]
    return sum(harness.state.links[link].native.end is MirrorEnd.FULL for link in links)


def remove(harness: ReplicaHarness, part: IssueRef) -> None:
    harness.act(acts.RemoveSubIssue("anna", part.repo, part.number, parse_issue_name(PLAN)))
    harness.run_until_idle().wait(60_000)


def test_relation_limits_match_those_of_the_simulated_github() -> None:
    assert MAX_RELATIONS_PER_ISSUE == {
        Relation.PART_OF: MOST_CHILDREN,
        Relation.DEPENDS_ON: MOST_PER_RELATION,
    }


@pytest.mark.long
def test_thousands_of_parts_beyond_the_sub_issue_limit_cause_few_refused_requests() -> None:
    many = 3_000
    harness = lived(stated(many, "Part of #29"))

    assert len(parts(harness)) == 100
    assert left_out(harness, PLAN) == many - 100
    assert related(harness) < 100 + AT_ONCE
    assert related(harness, "GET") <= 250, "those that must wait are not even looked up"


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


def test_at_most_fifty_dependencies_on_an_issue_are_mirrored_to_github() -> None:
    harness = lived(stated(60, "Depends on #31"))

    assert len(harness.world.store.relations.blocking(harness.id(CHORE))) == 50
    assert left_out(harness, CHORE) == 10
    assert related(harness, status=422) < AT_ONCE
