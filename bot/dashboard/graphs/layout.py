"""Places a directed graph in columns with fast-sugiyama, and turns its result into SVG coordinates. All
functions are pure.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import NamedTuple

from fast_sugiyama import from_edges

NODE_GAP = 14
"""The distance between two nodes of a column."""
GRAPH_MARGIN = 16
"""The empty space around the graph."""
MAX_ROW_WIDTH = 1_200
"""Small connected components are placed side by side, up to this width."""
ARROW_TIP_LENGTH = 8
"""The length of the straight end of an edge, which carries its arrowhead."""

Edge = tuple[int, int]
Point = tuple[int, int]


class NodeSize(NamedTuple):
    """The width and height of each node, and the gap between two columns."""

    width: int
    height: int
    gap: int


@dataclass(frozen=True, slots=True)
class ComponentLayout:
    """The layout of one connected component of a graph.

    Each point is a column, and the height of a node's middle or of an edge in that column.
    """

    nodes: dict[int, Point]
    routes: dict[Edge, list[Point]]


@dataclass(slots=True)
class GraphLayout:
    """The SVG coordinates of a whole graph."""

    places: dict[int, Point] = field(default_factory=dict)
    """The top left corner of each node."""
    paths: dict[Edge, str] = field(default_factory=dict)
    """Each edge as SVG path data."""
    width: int = 2 * GRAPH_MARGIN
    height: int = 2 * GRAPH_MARGIN


def lay_out_graph(edges: Collection[Edge], size: NodeSize) -> GraphLayout:
    """Compute the places of all nodes and the paths of all edges. No edge may lead from a node to itself.

    The connected component with the lowest node number comes first.
    """
    layout = GraphLayout()
    components = lay_out_components(edges, size.height + NODE_GAP)
    step = size.width + size.gap
    spans = [1 + max(column for column, _ in component.nodes.values()) for component in components]
    max_columns = max([MAX_ROW_WIDTH // step, *spans])
    first_column = 0
    top = GRAPH_MARGIN
    for part, span in zip(components, spans, strict=True):
        if first_column + span > max_columns:
            first_column = 0
            top = layout.height + GRAPH_MARGIN // 2
        left = GRAPH_MARGIN + first_column * step
        middle = top + size.height // 2
        for node, (column, y) in part.nodes.items():
            layout.places[node] = left + column * step, top + y
        for edge, route in part.routes.items():
            points = [(left + column * step, middle + y) for column, y in route]
            layout.paths[edge] = " ".join(_build_svg_path(points, size))
        first_column += span
        lowest = max(y for route in part.routes.values() for _, y in route)
        layout.width = max(layout.width, 2 * GRAPH_MARGIN + first_column * step - size.gap)
        layout.height = max(layout.height, top + lowest + size.height + GRAPH_MARGIN)
    return layout


def lay_out_components(edges: Collection[Edge], spacing: int = 100) -> list[ComponentLayout]:
    """Split the graph into connected components, and lay out each on its own.

    If all are laid out in one call, the library gives bends the numbers of other components' nodes.
    """
    groups: list[set[int]] = []
    for edge in edges:
        joined = set(edge).union(*(group for group in groups if not group.isdisjoint(edge)))
        groups = [joined, *(group for group in groups if group.isdisjoint(edge))]
    return [
        _lay_out_component(sorted(nodes), sorted(edge for edge in edges if edge[0] in nodes), spacing)
        for nodes in sorted(groups, key=min)
    ]


def _lay_out_component(nodes: Sequence[int], edges: Sequence[Edge], spacing: int) -> ComponentLayout:
    """Lay out one connected component with fast-sugiyama.

    The library numbers bends after the nodes, draws from the top down, and may reverse an edge of a cycle.
    """
    number = {node: index for index, node in enumerate(nodes)}
    unique_edges = {frozenset(edge): (number[edge[0]], number[edge[1]]) for edge in reversed(edges)}
    ((coordinates, _, _, steps),) = from_edges(
        sorted(unique_edges.values()), vertex_spacing=spacing, dummy_vertices=True
    )
    min_x = min(x for _, (x, _) in coordinates)
    start = max(y for _, (_, y) in coordinates)
    points = {int(vertex): (round((start - y) / spacing), round(x - min_x)) for vertex, (x, y) in coordinates}
    pairs = [(int(source), int(target)) for source, target in steps or ()]
    successors = dict(pairs)
    routes = dict[Edge, list[Point]]()
    for chain in ([source, target] for source, target in pairs if source < len(nodes)):
        while chain[-1] >= len(nodes):
            chain.append(successors[chain[-1]])
        source = nodes[chain[0]]
        target = nodes[chain[-1]]
        route = [points[vertex] for vertex in chain]
        routes[source, target] = route
        routes[target, source] = route[::-1]
    return ComponentLayout({node: points[number[node]] for node in nodes}, {edge: routes[edge] for edge in edges})


def _build_svg_path(points: Sequence[Point], size: NodeSize) -> Iterator[str]:
    """Yield the SVG path commands of an edge, which runs straight through the columns and bends between them.

    In a cycle the edge may lead to the left. Then it runs lower, or its arrowhead would seem to belong to
    another edge.
    """
    sign = 1
    side = size.width
    if points[-1][0] < points[0][0]:
        sign = -1
        side = 0
        ends = (0, len(points) - 1)
        points = [(x, y + (11 if index in ends else 4)) for index, (x, y) in enumerate(points)]
    yield f"M{points[0][0] + side} {points[0][1]}"
    for index, ((x, y), (_, next_y)) in enumerate(pairwise(points)):
        start = x + side
        end = start + sign * (size.gap - ARROW_TIP_LENGTH)
        if index:
            yield f"H{start}"
        yield f"C{(start + end) // 2} {y} {(start + end) // 2} {next_y} {end} {next_y}"
    yield f"h{sign * ARROW_TIP_LENGTH}"
