"""The layout handles any graph, and a plan's graph draws only the items that have a dependency."""

import re
from itertools import combinations
from random import Random

import pytest

from bot.dashboard.graphs.drawing import ITEM_NODE_SIZE, MAX_NODES, REPOSITORY_NODE_SIZE
from bot.dashboard.graphs.layout import lay_out_graph
from bot.lab.sandbox import acts
from tests.conftest import LONG
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness

pytestmark = pytest.mark.slow

PAGE = "/masters/gerivdb/WAZAA/29"


def corners(path: str) -> list[tuple[int, int]]:
    """Where each command of SVG path data ends."""
    found: list[tuple[int, int]] = []
    for command, numbers in re.findall(r"([MCHh])([-\d ]+)", path):
        *rest, last = map(int, numbers.split())
        x, y = found[-1] if found else (0, 0)
        found.append((rest[-1], last) if rest else (last + x * (command == "h"), y))
    return found


@pytest.mark.parametrize("cycles", [False, True])
def test_graph_layout_has_no_overlapping_nodes_and_no_edges_through_nodes(cycles: bool) -> None:
    for seed in range(600 if LONG else 25):
        random, size = Random(seed), (ITEM_NODE_SIZE, REPOSITORY_NODE_SIZE)[seed % 2]
        count = random.randint(2, MAX_NODES)
        pairs = (random.sample(range(count), 2) for _ in range(random.randrange(2 * MAX_NODES)))
        edges = sorted({(a, b) if cycles or a > b else (b, a) for a, b in pairs})
        layout = lay_out_graph(edges, size)
        places = layout.places

        assert layout == lay_out_graph(edges, size), "or open pages would be updated without a change"
        assert sorted(layout.paths) == edges
        for x, y in places.values():
            assert 0 < x < layout.width - size.width
            assert 0 < y < layout.height - size.height
        for (x, y), (right, low) in combinations(places.values(), 2):
            assert abs(x - right) > size.width or abs(y - low) > size.height
        for (a, b), path in layout.paths.items():
            start, *bends, end = corners(path)
            touched = [
                node
                for x, y in (start, *bends, end)
                for node, (left, top) in places.items()
                if 0 <= x - left <= size.width and 0 <= y - top <= size.height
            ]
            assert touched == [a, b]
            assert cycles or start[0] < end[0]


def get_graph_edges(harness: AgentHarness, query: str = "") -> set[tuple[int, str, int, bool]]:
    graph = Visitor(harness).json(f"{PAGE}?view=graph{query}")["graph"]
    at = [node["item"]["number"] for node in graph["nodes"]]
    return {(at[edge["from"]], edge["kind"], at[edge["to"]], edge["critical"]) for edge in graph["edges"]}


def test_plan_graph_draws_items_with_dependencies_and_lists_the_others() -> None:
    harness = AgentHarness()
    for body in ("Part of #29", "Part of #29\n\nDepends on #31", "Part of #29\n\nDepends on #33"):
        harness.create_issue("anna", "WAZAA", "Work", body)
        harness.settle()
    harness.create_issue("anna", "WAZAA", "A part", "Part of #31")
    harness.settle()
    assert get_graph_edges(harness) == {(35, "part", 31, True), (31, "waits", 33, True), (33, "waits", 34, True)}
    assert get_graph_edges(harness, "&q=34") == {(33, "waits", 34, True)}
    assert "n1 --> n0" in "".join(harness.list_roll_up_texts("WAZAA#29")), "the roll-up names what waits first"

    for item in ("WAZAA#35", "WAZAA#31"):
        harness.act_and_settle(acts.CloseIssue, "anna", item)
    assert get_graph_edges(harness) == {(31, "met", 33, False), (33, "waits", 34, True)}
    graph = Visitor(harness).json(f"{PAGE}?view=graph")["graph"]
    assert [row["item"]["name"] for row in graph["others"]["rows"]] == ["WAZAA#32"]
    assert [node["item"]["number"] for node in graph["nodes"]] == [31, 33, 34]
    assert Visitor(harness).html(f"{PAGE}?view=graph").count("data-node=") == 3


@pytest.mark.long
def test_large_graph_is_truncated_and_counts_the_omitted_items() -> None:
    harness, last = AgentHarness(), "WAZAA#31"
    for nth in range(70):
        last = harness.create_issue("anna", "WAZAA", f"Step {nth}", f"Part of #29\n\nDepends on {last}")
        harness.settle()
    graph = Visitor(harness).json(f"{PAGE}?view=graph")["graph"]

    assert (graph["left_out"], graph["critical_path"]) == (11, 71)
    assert len(graph["nodes"]) == 60
    assert graph["nodes"][0]["item"]["name"] == "WAZAA#31"
