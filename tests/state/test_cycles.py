"""Tests that every cycle of links is detected and is reported as a valid path."""

from collections.abc import Iterable
from itertools import pairwise

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.vocabulary import Instant, IssueId, Permission, Relation, RepoId, UserId
from bot.features.plans.native.facts import NativeObserved
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.state.cycles import closes_cycle, find_all_cycles, find_cycles, make_successor_function
from bot.state.views import build_overview
from tests.state.logs import ITEMS, LogBuilder

ANNA = Provenance(UserId(1), "anna", Permission.TRIAGE)
NODES = [IssueId(RepoId(1), number) for number in range(1, 8)]
Edges = dict[IssueId, set[IssueId]]


@st.composite
def graphs(draw: st.DrawFn) -> Edges:
    pairs = draw(st.lists(st.tuples(st.sampled_from(NODES), st.sampled_from(NODES)), max_size=14))
    return {node: {to for at, to in pairs if at == node != to} for node in NODES}


def reachable(starts: Iterable[IssueId], edges: Edges) -> set[IssueId]:
    seen, ahead = set(), list(starts)
    while ahead:
        if (node := ahead.pop()) not in seen:
            seen.add(node)
            ahead += edges[node]
    return seen


def on_a_cycle(edges: Edges) -> set[IssueId]:
    return {node for node in NODES if node in reachable(edges[node], edges)}


@pytest.mark.slow
@given(graphs())
def test_reported_cycles_are_valid_paths_and_cover_exactly_the_nodes_on_cycles(edges: Edges) -> None:
    found = list(find_cycles(NODES, edges.__getitem__))

    for path in found:
        assert path[0] == path[-1]
        assert len(set(path)) == len(path) - 1
        assert all(to in edges[at] for at, to in pairwise(path))
    shown = {node for path in found for node in path}
    assert shown == on_a_cycle(edges)


@pytest.mark.slow
@given(graphs(), st.sampled_from(NODES))
def test_cycles_unreachable_from_start_node_are_not_reported(edges: Edges, start: IssueId) -> None:
    found = find_cycles([start], edges.__getitem__)

    assert {node for path in found for node in path} <= reachable([start], edges)


def written(*said: tuple[int, Relation, int], native: tuple[int, Relation, int]) -> LogBuilder:
    log = LogBuilder()
    links = (Link(ITEMS[a], relation, ITEMS[b]) for a, relation, b in said)
    a, relation, b = native
    observed = NativeObserved(Link(ITEMS[a], relation, ITEMS[b]), ANNA, Instant(7))
    log.record_decision(*(LinkAddedByCommand(link, None, ANNA) for link in links), observed)
    return log


def test_cycle_is_detected_across_declared_links_and_native_github_dependencies() -> None:
    waits, part = Relation.DEPENDS_ON, Relation.PART_OF
    log = written((0, waits, 1), (1, waits, 2), (2, part, 3), native=(2, waits, 0))

    assert list(find_all_cycles(log.state)) == [(waits, (ITEMS[0], ITEMS[1], ITEMS[2], ITEMS[0]))]
    assert [cycle.path[0] for cycle in build_overview(log.state).circles] == [ITEMS[0]]
    back = make_successor_function(log.state, waits)
    assert closes_cycle(Link(ITEMS[1], waits, ITEMS[0]), back)
    assert not closes_cycle(Link(ITEMS[0], waits, ITEMS[3]), back)
    assert not closes_cycle(Link(ITEMS[3], part, ITEMS[2]), make_successor_function(log.state, waits))
