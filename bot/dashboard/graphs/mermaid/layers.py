"""Arranges a graph in rows, in the order that the dashboard's layout finds.

It works with numbers only: a node is its index, and higher numbers are joints of edges.
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise

from bot.dashboard.graphs.layout import lay_out_components

Pair = tuple[int, int]
Layer = list[int]
MOST_JOINTS = 1_500


@dataclass(frozen=True, slots=True)
class Layers:
    """``chains``: for each edge the nodes and joints on it, from its source to its target."""

    rows: list[Layer]
    chains: list[list[int]]
    count: int

    def steps(self) -> set[Pair]:
        """Every piece of an edge between neighbouring rows, downwards."""
        rank = {place: row for row, layer in enumerate(self.rows) for place in layer}
        pieces = (piece for chain in self.chains for piece in pairwise(chain))
        return {(a, b) if rank[a] < rank[b] else (b, a) for a, b in pieces}


class TooBig(Exception):
    """The graph has too many joints to be readable."""


def layered(nodes: int, edges: Sequence[Pair]) -> Layers:
    """Raises TooBig."""
    rows, chains, count = defaultdict[int, Layer](list), dict[Pair, list[int]](), nodes
    for part in lay_out_components({*edges}):
        places = {point: node for node, point in part.nodes.items()}
        joints = sorted({point for route in part.routes.values() for point in route[1:-1]})
        places |= {point: count + nth for nth, point in enumerate(joints)}
        count += len(joints)
        for (row, _), place in sorted(places.items()):
            rows[row].append(place)
        chains |= {edge: [places[point] for point in route] for edge, route in part.routes.items()}
    if count - nodes > MOST_JOINTS:
        raise TooBig
    rows[0] += sorted({*range(nodes)}.difference(*edges))
    return Layers([rows[row] for row in sorted(rows)], [chains[edge] for edge in edges], count)
