"""Follows the lines of a drawing in a code block from row to row. Work flows to the right and down.

A1 ─► A2 ─┐
 └──► A3 ─┴─► A4
"""

import re
from collections.abc import Iterator, Sequence

from bot.text.entries import Node
from bot.text.order.names import Names, Nodes, Pair

Cell = tuple[int, int]
"""A row and a column, or a step from one cell to the next."""
_UP = (-1, 0)
_DOWN = (1, 0)
_LEFT = (0, -1)
_RIGHT = (0, 1)
_SIGNS = {
    _UP: "│|└╰┘╯├┤┴┼+▼↓",
    _DOWN: "│|┌╭┐╮├┤┬┼+▼↓",
    _LEFT: "─-┐╮┘╯┤┬┴┼+►▶→>",
    _RIGHT: "─-┌╭└╰├┬┴┼+►▶→>",
}
"""For each direction, the signs whose line leaves their cell that way."""
_HEAD = re.compile(r"[►▶→▼↓]|[-─]>")
_BACKWARDS = re.compile(r"[◄◀←▲↑^]|<[-─]")
_REMARK = re.compile(r"(?: ?\([^()]*\)|:?(?: [^\W\d]+)*)")
"""The words after a name, which belong to the same node."""


def read_drawing(rows: Sequence[str], names: Names) -> Iterator[tuple[int, Pair]]:
    """Read each line that spans rows, with the index of its last row. A tree without arrows states no order."""
    rows = [re.sub(r"(?<!\S)v(?!\S)", "▼", row) for row in rows]
    if not any(map(_HEAD.search, rows)) or any(map(_BACKWARDS.search, rows)):
        return
    work = _locate_work(rows, names)
    strokes = {
        (index, column): sign
        for index, row in enumerate(rows)
        for column, sign in enumerate(row)
        if (index, column) not in work and any(sign in signs for signs in _SIGNS.values())
    }
    followed = set[Cell]()
    for start in strokes:
        if start in followed:
            continue
        earlier: list[Node] = []
        later: list[Node] = []
        reached = set[int]()
        for cell, step in _find_loose_ends(start, strokes, followed):
            if nodes := _find_touched(cell, step, work):
                if step in (_UP, _LEFT):
                    earlier.extend(nodes)
                else:
                    later.extend(nodes)
                reached.add(cell[0])
        if earlier and later and len(reached) > 1:
            yield max(reached), (tuple(earlier), tuple(later))


def _locate_work(rows: Sequence[str], names: Names) -> dict[Cell, Nodes]:
    """Map each cell of a name to its work."""
    work: dict[Cell, Nodes] = {}
    for index, row in enumerate(rows):
        for words in re.finditer(r"\S+(?: \S+)*", row):  # Two blanks separate columns.
            for group in names.find_groups(words[0]):
                remark = _REMARK.match(words[0], group.end)
                columns = range(group.begin, remark.end() if remark else group.end)
                if not group.is_bare:
                    work.update(
                        {(index, words.start() + column): group.nodes for column in columns}
                    )
    return work


def _find_loose_ends(
    start: Cell, strokes: dict[Cell, str], followed: set[Cell]
) -> Iterator[tuple[Cell, Cell]]:
    """Follow the line through ``start``. Yield the cell behind each of its ends, and the step to it."""
    ahead = [start]
    followed.add(start)
    while ahead:
        row, column = ahead.pop()
        for step, signs in _SIGNS.items():
            if strokes[row, column] not in signs:
                continue
            cell = (row + step[0], column + step[1])
            if strokes.get(cell, " ") not in _SIGNS[-step[0], -step[1]]:
                # Without a head, a line that ends above a name may only be misaligned.
                if step != _DOWN or strokes[row, column] in "▼↓":
                    yield cell, step
            elif cell not in followed:
                followed.add(cell)
                ahead.append(cell)


def _find_touched(cell: Cell, step: Cell, work: dict[Cell, Nodes]) -> Nodes:
    """Find the work at the end of a line. Drawings are often off by a column."""
    row, column = cell
    shifts = (0, step[1], 2 * step[1]) if step[1] else (0, -1, 1)
    return next(filter(None, (work.get((row, column + shift)) for shift in shifts)), ())
