"""The coordinates of a drawing in each direction, and the size of text: a generous estimate, as there is no font."""

import textwrap
from dataclasses import dataclass
from unicodedata import east_asian_width

from bot.dashboard.graphs.mermaid.grammar import Direction

Point = tuple[float, float]


@dataclass(frozen=True, slots=True)
class Canvas:
    """Converts positions along and across the direction of the graph to x and y."""

    direction: Direction
    length: float
    breadth: float

    @property
    def sideways(self) -> bool:
        return self.direction in ("LR", "RL")

    @property
    def size(self) -> Point:
        return (self.length, self.breadth) if self.sideways else (self.breadth, self.length)

    def xy(self, at: Point) -> Point:
        """``at``: along, across."""
        along, across = at
        along = self.length - along if self.direction in ("RL", "BT") else along
        return (along, across) if self.sideways else (across, along)

    def spell(self, at: Point) -> str:
        x, y = self.xy(at)
        return f"{x:.1f},{y:.1f}"


SIZE = 13.0
LINE = 17.0
WIDEST = 26
MOST_LINES = 5
_NARROW, _BROAD = frozenset("ijlIft.,:;'|!()[] -/"), frozenset("mwMWQO@%…—")


def width(text: str) -> float:
    return sum(map(_share, text)) * SIZE


def _share(letter: str) -> float:
    if letter in _NARROW:
        return 0.36
    if letter in _BROAD:
        return 0.92
    if east_asian_width(letter) in "WF":
        return 1.1
    return 0.72 if letter.isupper() else 0.58


def lines(text: str) -> list[str]:
    """Wrapped where necessary, and cut after a few lines."""
    broken = [
        piece for line in text.split("\n") for piece in textwrap.wrap(line, WIDEST, break_on_hyphens=False) or [""]
    ]
    return broken if len(broken) <= MOST_LINES else [*broken[: MOST_LINES - 1], "…"]
