"""What all graphs share: how many nodes and edges are drawn, their places, and the texts that fit into a node."""

import re
from collections.abc import Callable, Mapping
from itertools import accumulate
from typing import TypeVar
from unicodedata import east_asian_width

from bot.dashboard.graphs.layout import Size, lay_out
from bot.dashboard.page import Data
from bot.vocabulary import IssueId, RepoId

NODES = 60
CARD = Size(232, 52, 56)
LINE = Size(132, 32, 44)
"""The node of an item, and that of a repository."""
NAME = 23
TITLE = 31
REPOSITORY = 17
"""Narrow characters that fit into the two lines of a card, and into a repository's node."""
_NOT_XML = re.compile("[\x00-\x1f\ud800-\udfff\ufffe\uffff]")

Node = TypeVar("Node", bound=IssueId | RepoId)
Edges = dict[tuple[Node, Node], Data]
"""Each edge with its fields. ``kind``: "waits", "met" once it is done, or "part" from a part to its whole."""


def fitting(edges: Edges[Node], most: int = NODES) -> Edges[Node]:
    """Those that fit into a graph of ``most`` nodes and twice as many edges; earlier ones are preferred."""
    nodes: set[Node] = set()
    found: Edges[Node] = {}
    for edge, fields in edges.items():
        if len(nodes) + sum(end not in nodes for end in edge) <= most:
            nodes.update(edge)
            found[edge] = fields
            if len(found) == 2 * most:
                break
    return found


def ends(edges: Mapping[tuple[Node, Node], object]) -> dict[Node, None]:
    return dict.fromkeys(end for edge in edges for end in edge)


def drawing(edges: Edges[Node], describe: Callable[[Node], Data], size: Size = CARD) -> Data:
    """``describe`` gives a node's ``url``, ``label`` and ``lines``. Nodes are listed from left to right."""
    first = {node: nth for nth, node in enumerate(ends(edges))}
    layout = lay_out([(first[a], first[b]) for a, b in edges], size)
    places = {node: layout.places[nth] for node, nth in first.items()}
    order = {node: nth for nth, node in enumerate(sorted(first, key=places.__getitem__))}
    lines = [
        {"from": order[a], "to": order[b], "path": layout.paths[first[a], first[b]]}
        | {"critical": False, "count": 1}
        | fields
        for (a, b), fields in edges.items()
    ]
    return {
        "size": [layout.width, layout.height],
        "node_size": [size.width, size.height],
        "nodes": [describe(node) | {"at": [*places[node]]} for node in order],
        "edges": lines[::-1],  # the most important are drawn on top
    }


def item_texts(item: Data) -> Data:
    """A node's ``label`` and ``lines``. The number is never cut."""
    name = item["name"]
    title = item["title"]
    number = f"#{item['number']}"
    short = _fitted(name.removesuffix(number), NAME - len(number)) + number
    return {"label": _NOT_XML.sub(" ", f"{name} {title}"), "lines": [short, _fitted(title, TITLE)]}


def repository_texts(repository: Data) -> Data:
    return {"label": repository["name"], "lines": [_fitted(repository["short"], REPOSITORY)]}


def _fitted(text: str, most: int) -> str:
    widths = accumulate(
        2 if east_asian_width(one) in "WF" else 1 + one.isupper() / 4 for one in text
    )
    fit = sum(width <= most for width in widths)
    return _NOT_XML.sub(" ", text if fit == len(text) else f"{text[: fit - 1].rstrip()}…")
