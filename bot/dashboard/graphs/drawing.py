"""Helpers that all graphs share: they limit the nodes and edges, place them, and shorten texts to fit into a node."""

import re
from collections.abc import Callable, Mapping
from itertools import accumulate
from typing import Literal, NotRequired, TypedDict
from unicodedata import east_asian_width

from bot.basics.vocabulary import IssueId, RepoId
from bot.dashboard.graphs.layout import NodeSize, lay_out_graph
from bot.features.oversight.review.data import NamedItem

MAX_NODES = 60
ITEM_NODE_SIZE = NodeSize(232, 52, 56)
"""The size of the node of an item."""
REPOSITORY_NODE_SIZE = NodeSize(132, 32, 44)
"""The size of the node of a repository."""
MAX_ITEM_NAME_WIDTH = 23
"""The number of narrow characters that fit into the first line of an item's node."""
MAX_TITLE_WIDTH = 31
"""The number of narrow characters that fit into the second line of an item's node."""
MAX_REPOSITORY_NAME_WIDTH = 17
"""The number of narrow characters that fit into a repository's node."""
_INVALID_XML_CHARACTERS = re.compile("[\x00-\x1f\ud800-\udfff\ufffe\uffff]")


class EdgeStyle(TypedDict):
    kind: Literal["waits", "met", "part", "used", "feeds"]
    """A dependency that is open or done, the way from a part to its whole or from a library to its dependent, or a
    "feeds" link.
    """
    critical: NotRequired[bool]
    count: NotRequired[int]


type Edges[Node: IssueId | RepoId] = dict[tuple[Node, Node], EdgeStyle]
_EdgeEnds = TypedDict("_EdgeEnds", {"from": int, "to": int})


class DrawnEdge(_EdgeEnds):
    """An edge between two nodes, which it names by their indexes."""

    path: str
    critical: bool
    count: int
    kind: str


class NodeTexts(TypedDict):
    label: str
    lines: list[str]


class PlacedNode(NodeTexts):
    at: list[int]
    """Its coordinates, x and y."""


class Drawing[NodeRow](TypedDict):
    """A graph that is laid out. Each size is a width and a height."""

    size: list[int]
    node_size: list[int]
    nodes: list[NodeRow]
    edges: list[DrawnEdge]


def limit_edges[Node: IssueId | RepoId](edges: Edges[Node], max_nodes: int = MAX_NODES) -> Edges[Node]:
    """Return the edges that fit into a graph of ``max_nodes`` nodes and twice as many edges. Earlier edges
    are preferred.
    """
    nodes: set[Node] = set()
    selected: Edges[Node] = {}
    for edge, fields in edges.items():
        if len(nodes) + sum(end not in nodes for end in edge) <= max_nodes:
            nodes.update(edge)
            selected[edge] = fields
            if len(selected) == 2 * max_nodes:
                break
    return selected


def collect_nodes[Node: IssueId | RepoId](edges: Mapping[tuple[Node, Node], object]) -> dict[Node, None]:
    """Return the nodes of ``edges`` as the keys of a dict, in the order of their first appearance."""
    return dict.fromkeys(end for edge in edges for end in edge)


def draw_graph[Node: IssueId | RepoId, NodeRow](
    edges: Edges[Node], describe_node: Callable[[Node, list[int]], NodeRow], size: NodeSize = ITEM_NODE_SIZE
) -> Drawing[NodeRow]:
    """Lay out ``edges``, and return the graph as data for a template. Its nodes are listed from left to right.

    ``describe_node`` gets a node with its coordinates.
    """
    node_numbers = {node: index for index, node in enumerate(collect_nodes(edges))}
    layout = lay_out_graph([(node_numbers[source], node_numbers[target]) for source, target in edges], size)
    places = {node: layout.places[index] for node, index in node_numbers.items()}
    sequence = {node: index for index, node in enumerate(sorted(node_numbers, key=places.__getitem__))}
    lines: list[DrawnEdge] = [
        {
            "from": sequence[source],
            "to": sequence[target],
            "path": layout.paths[node_numbers[source], node_numbers[target]],
            "critical": False,
            "count": 1,
            **fields,
        }
        for (source, target), fields in edges.items()
    ]
    return {
        "size": [layout.width, layout.height],
        "node_size": [size.width, size.height],
        "nodes": [describe_node(node, [*places[node]]) for node in sequence],
        "edges": lines[::-1],  # the most important are drawn on top
    }


def build_item_node_texts(item: NamedItem) -> NodeTexts:
    """Return the ``label`` and the ``lines`` of an item's node. The item's number is never cut."""
    name = item.name
    title = item.title
    number = f"#{item.number}"
    short = _truncate_to_width(name.removesuffix(number), MAX_ITEM_NAME_WIDTH - len(number)) + number
    return {
        "label": _INVALID_XML_CHARACTERS.sub(" ", f"{name} {title}"),
        "lines": [short, _truncate_to_width(title, MAX_TITLE_WIDTH)],
    }


def build_repository_node_texts(name: str, short_name: str) -> NodeTexts:
    return {"label": name, "lines": [_truncate_to_width(short_name, MAX_REPOSITORY_NAME_WIDTH)]}


def _truncate_to_width(text: str, max_width: int) -> str:
    """Shorten ``text`` with an ellipsis to the width of ``max_width`` narrow characters, and make it valid in XML."""
    widths = accumulate(2 if east_asian_width(character) in "WF" else 1 + character.isupper() / 4 for character in text)
    fitting_count = sum(width <= max_width for width in widths)
    return _INVALID_XML_CHARACTERS.sub(
        " ", text if fitting_count == len(text) else f"{text[: fitting_count - 1].rstrip()}…"
    )
