"""Places the nodes of a small directed graph in columns, so that edges lead to the right and around other nodes. Pure.

Connected parts are stacked, and nodes without edges form a grid below them.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from statistics import fmean

WIDTH, HEIGHT = 232, 66
COLUMN, GAP = WIDTH + 56, 16
GRID = 4
"""Columns of the grid."""

Edge = tuple[int, int]
_Slot = tuple[int, int]
"""A node and a column: its own, or a later one that its edges pass through."""


@dataclass(slots=True)
class Layout:
    """``places``: the top left corner of each node. ``paths``: each edge as SVG path data."""

    places: dict[int, tuple[int, int]] = field(default_factory=dict)
    paths: dict[Edge, str] = field(default_factory=dict)
    height: int = GAP

    @property
    def width(self) -> int:
        return max((x for x, _ in self.places.values()), default=0) + WIDTH + GAP


def lay_out(count: int, edges: Sequence[Edge]) -> Layout:
    """Nodes are numbered from 0; lower ones are placed higher."""
    layout = Layout()
    for part in _parts(edges):
        _place(layout, [edge for edge in edges if edge[0] in part])
    alone = [node for node in range(count) if node not in layout.places]
    for first in range(0, len(alone), GRID):
        for column, node in enumerate(alone[first : first + GRID]):
            layout.places[node] = GAP + column * COLUMN, layout.height
        layout.height += HEIGHT + GAP
    return layout


def _parts(edges: Sequence[Edge]) -> list[set[int]]:
    parts: list[set[int]] = []
    for edge in edges:
        joined = set(edge).union(*(part for part in parts if not part.isdisjoint(edge)))
        parts = [joined, *(part for part in parts if part.isdisjoint(edge))]
    return sorted(parts, key=min)


def _columns(edges: Sequence[Edge]) -> dict[int, int]:
    """The length of the longest path to each node, without the edges that close a cycle."""
    columns: dict[int, int] = {}

    def visit(node: int) -> int:
        if node not in columns:
            columns[node] = -1
            columns[node] = 1 + max((visit(a) for a, b in edges if b == node), default=-1)
        return columns[node]

    targets = {b for _, b in edges}
    for node in sorted(targets, reverse=True):
        visit(node)
    for node in columns.keys() - targets:  # close to what waits for it
        columns[node] = min(columns[b] for a, b in edges if a == node) - 1
    return columns


def _place(layout: Layout, edges: Sequence[Edge]) -> None:
    columns = _columns(edges)
    before: dict[_Slot, set[_Slot]] = {slot: set() for slot in columns.items()}
    for a, b in edges:
        for column in range(columns[a] + 1, columns[b] + 1):
            slot = b if column == columns[b] else a, column
            before.setdefault(slot, set()).add((a, column - 1))
    top, middles = layout.height, dict[_Slot, int]()

    def rank(slot: _Slot) -> tuple[float, _Slot]:
        return fmean([middles[one] for one in before[slot]] or [layout.height]), slot

    for column in range(max(columns.values()) + 1):
        y = top
        for slot in sorted((one for one in before if one[1] == column), key=rank):
            height = HEIGHT if columns[slot[0]] == column else 0
            y = max(y, min((middles[one] for one in before[slot]), default=0) - height // 2)
            middles[slot] = y + height // 2
            if height:
                layout.places[slot[0]] = GAP + column * COLUMN, y
            y += height + GAP
        layout.height = max(layout.height, y + GAP)
    for a, b in edges:
        if columns[a] < columns[b]:
            ys = [middles[a, column] for column in range(columns[a], columns[b])]
            steps = _forward(layout.places[a][0] + WIDTH, [*ys, middles[b, columns[b]]])
            layout.paths[a, b] = " ".join(steps)
        else:
            layout.paths[a, b] = _back(layout.places[a], layout.places[b], layout.height - GAP)


def _forward(x: int, ys: Sequence[int]) -> Iterator[str]:
    half = (COLUMN - WIDTH) // 2
    yield f"M{x} {ys[0]}"
    for nth, y in enumerate(ys[1:]):
        if nth:
            yield f"H{x}"
        yield f"C{x + half} {ys[nth]} {x + half - 10} {y} {x + 2 * half - 10} {y} h10"
        x += COLUMN


def _back(start: tuple[int, int], end: tuple[int, int], below: int) -> str:
    """Leads below all nodes of the part."""
    low = HEIGHT - 12
    return f"M{start[0] + WIDTH} {start[1] + low} h10 V{below} H{end[0] - 14} V{end[1] + low} h14"
