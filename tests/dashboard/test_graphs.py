"""Any graph can be drawn."""

import re
from itertools import combinations
from random import Random

import pytest

from bot.dashboard.graphs.drawing import EDGES, NODES
from bot.dashboard.graphs.layout import HEIGHT, WIDTH, lay_out
from tests.conftest import LONG


def corners(path: str) -> list[tuple[int, int]]:
    """Where each command of SVG path data ends."""
    found: list[tuple[int, int]] = []
    for command, numbers in re.findall(r"([MCHh])([-\d ]+)", path):
        *rest, last = map(int, numbers.split())
        x, y = found[-1] if found else (0, 0)
        found.append((rest[-1], last) if rest else (last + x * (command == "h"), y))
    return found


@pytest.mark.parametrize("cycles", [False, True])
def test_nodes_are_apart_and_edges_join_them_without_crossing_one(cycles: bool) -> None:
    for seed in range(600 if LONG else 25):
        random = Random(seed)
        count = random.randint(2, NODES)
        pairs = (random.sample(range(count), 2) for _ in range(random.randrange(EDGES)))
        edges = sorted({(a, b) if cycles or a > b else (b, a) for a, b in pairs})
        layout = lay_out(edges)
        places = layout.places

        assert layout == lay_out(edges), "or open pages would be updated without a change"
        assert sorted(layout.paths) == edges
        for x, y in places.values():
            assert 0 < x < layout.width - WIDTH
            assert 0 < y < layout.height - HEIGHT
        for (x, y), (right, low) in combinations(places.values(), 2):
            assert abs(x - right) > WIDTH or abs(y - low) > HEIGHT
        for (a, b), path in layout.paths.items():
            start, *bends, end = corners(path)
            touched = [
                node
                for x, y in (start, *bends, end)
                for node, (left, top) in places.items()
                if 0 <= x - left <= WIDTH and 0 <= y - top <= HEIGHT
            ]
            assert touched == [a, b]
            assert cycles or start[0] < end[0]
