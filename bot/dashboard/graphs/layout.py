"""Places a directed graph in columns with fast-sugiyama, and turns its result into SVG coordinates. Pure."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import NamedTuple

from fast_sugiyama import from_edges

APART = 14
MARGIN = 16
"""Between two nodes of a column; around the graph."""
SHELF = 1_200
"""Small connected parts are placed side by side, up to this width."""
TIP = 8
"""The straight end of an edge, for its arrowhead."""

Edge = tuple[int, int]
Point = tuple[int, int]


class Size(NamedTuple):
    """Of each node, and the ``gap`` between two columns."""

    width: int
    height: int
    gap: int


@dataclass(frozen=True, slots=True)
class Part:
    """A connected graph. Each point is a column, and the height of a node's middle or of an edge in that column."""

    nodes: dict[int, Point]
    routes: dict[Edge, list[Point]]


@dataclass(slots=True)
class Layout:
    """``places``: the top left corner of each node. ``paths``: each edge as SVG path data."""

    places: dict[int, Point] = field(default_factory=dict)
    paths: dict[Edge, str] = field(default_factory=dict)
    width: int = 2 * MARGIN
    height: int = 2 * MARGIN


def lay_out(edges: Collection[Edge], size: Size) -> Layout:
    """The part with the lowest node comes first. No edge may lead from a node to itself."""
    layout = Layout()
    found = parts(edges, size.height + APART)
    step = size.width + size.gap
    spans = [1 + max(column for column, _ in one.nodes.values()) for one in found]
    most = max([SHELF // step, *spans])
    first = 0
    top = MARGIN
    for part, span in zip(found, spans, strict=True):
        if first + span > most:
            first = 0
            top = layout.height + MARGIN // 2
        left = MARGIN + first * step
        middle = top + size.height // 2
        for node, (column, y) in part.nodes.items():
            layout.places[node] = left + column * step, top + y
        for edge, route in part.routes.items():
            points = [(left + column * step, middle + y) for column, y in route]
            layout.paths[edge] = " ".join(_path(points, size))
        first += span
        lowest = max(y for route in part.routes.values() for _, y in route)
        layout.width = max(layout.width, 2 * MARGIN + first * step - size.gap)
        layout.height = max(layout.height, top + lowest + size.height + MARGIN)
    return layout


def parts(edges: Collection[Edge], spacing: int = 100) -> list[Part]:
    """Each is laid out on its own: in one call, the library gives bends the numbers of other parts' nodes."""
    groups: list[set[int]] = []
    for edge in edges:
        joined = set(edge).union(*(one for one in groups if not one.isdisjoint(edge)))
        groups = [joined, *(one for one in groups if one.isdisjoint(edge))]
    return [
        _part(sorted(nodes), sorted(edge for edge in edges if edge[0] in nodes), spacing)
        for nodes in sorted(groups, key=min)
    ]


def _part(nodes: Sequence[int], edges: Sequence[Edge], spacing: int) -> Part:
    """The library numbers bends after the nodes, draws from the top down, and may reverse an edge of a cycle."""
    number = {node: nth for nth, node in enumerate(nodes)}
    once = {frozenset(edge): (number[edge[0]], number[edge[1]]) for edge in reversed(edges)}
    ((found, _, _, steps),) = from_edges(
        sorted(once.values()), vertex_spacing=spacing, dummy_vertices=True
    )
    least = min(x for _, (x, _) in found)
    start = max(y for _, (_, y) in found)
    at = {int(one): (round((start - y) / spacing), round(x - least)) for one, (x, y) in found}
    pairs = [(int(a), int(b)) for a, b in steps or ()]
    onward = dict(pairs)
    routes = dict[Edge, list[Point]]()
    for chain in ([a, b] for a, b in pairs if a < len(nodes)):
        while chain[-1] >= len(nodes):
            chain.append(onward[chain[-1]])
        a = nodes[chain[0]]
        b = nodes[chain[-1]]
        route = [at[one] for one in chain]
        routes[a, b] = route
        routes[b, a] = route[::-1]
    return Part({node: at[number[node]] for node in nodes}, {edge: routes[edge] for edge in edges})


def _path(points: Sequence[Point], size: Size) -> Iterator[str]:
    """It runs straight through the columns and bends between them.

    In a cycle it may lead to the left. Then it runs lower, or its arrowhead would seem to belong to another edge.
    """
    sign = 1
    side = size.width
    if points[-1][0] < points[0][0]:
        sign = -1
        side = 0
        ends = (0, len(points) - 1)
        points = [(x, y + (11 if nth in ends else 4)) for nth, (x, y) in enumerate(points)]
    yield f"M{points[0][0] + side} {points[0][1]}"
    for nth, ((x, y), (_, to)) in enumerate(pairwise(points)):
        start = x + side
        end = start + sign * (size.gap - TIP)
        if nth:
            yield f"H{start}"
        yield f"C{(start + end) // 2} {y} {(start + end) // 2} {to} {end} {to}"
    yield f"h{sign * TIP}"
