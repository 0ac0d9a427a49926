"""Reads the order of work from a drawing in a code block, by following its lines from row to row.

Work flows to the right and down:

    A1 ─► A2 ─┐
     └──► A3 ─┴─► A4
"""

import re
from collections.abc import Iterator, Sequence

from bot.text.entries import SequenceNode
from bot.text.lazy_pattern import compile_lazily
from bot.text.sequence.names import SequenceNodes, SequencePair, WorkNameIndex

GridPoint = tuple[int, int]
"""A row and a column of the drawing, or a step from one cell to the next."""
_UP = (-1, 0)
_DOWN = (1, 0)
_LEFT = (0, -1)
_RIGHT = (0, 1)
_STROKES_BY_DIRECTION = {
    _UP: "│|└╰┘╯├┤┴┼+▼↓",
    _DOWN: "│|┌╭┐╮├┤┬┼+▼↓",
    _LEFT: "─-┐╮┘╯┤┬┴┼+►▶→>",
    _RIGHT: "─-┌╭└╰├┬┴┼+►▶→>",
}
"""For each direction, the characters whose line leaves their cell in that direction."""
_ARROWHEAD = compile_lazily(r"[►▶→▼↓]|[-─]>")
_BACKWARD_ARROWHEAD = compile_lazily(r"[◄◀←▲↑^]|<[-─]")
_REMARK_AFTER_NAME = compile_lazily(r"(?: ?\([^()]*\)|:?(?: [^\W\d]+)*)")
"""Matches the words after a name, which belong to the same node."""


def read_sequence_from_ascii_drawing(rows: Sequence[str], names: WorkNameIndex) -> Iterator[tuple[int, SequencePair]]:
    """Yield the earlier and later work that each drawn line across several rows connects, with the index of
    its last row.

    A tree without arrows states no order.
    """
    rows = [re.sub(r"(?<!\S)v(?!\S)", "▼", row) for row in rows]
    if not any(map(_ARROWHEAD.search, rows)) or any(map(_BACKWARD_ARROWHEAD.search, rows)):
        return
    work_by_cell = _map_grid_cells_to_named_work(rows, names)
    strokes = {
        (index, column): sign
        for index, row in enumerate(rows)
        for column, sign in enumerate(row)
        if (index, column) not in work_by_cell and any(sign in signs for signs in _STROKES_BY_DIRECTION.values())
    }
    visited = set[GridPoint]()
    for start in strokes:
        if start in visited:
            continue
        earlier: list[SequenceNode] = []
        later: list[SequenceNode] = []
        reached_rows = set[int]()
        for cell, step in _follow_drawn_line_to_its_ends(start, strokes, visited):
            if nodes := _find_work_at_end_of_drawn_line(cell, step, work_by_cell):
                if step in (_UP, _LEFT):
                    earlier.extend(nodes)
                else:
                    later.extend(nodes)
                reached_rows.add(cell[0])
        if earlier and later and len(reached_rows) > 1:
            yield max(reached_rows), (tuple(earlier), tuple(later))


def _map_grid_cells_to_named_work(rows: Sequence[str], names: WorkNameIndex) -> dict[GridPoint, SequenceNodes]:
    """Map each cell of the drawing that a name occupies to the work that the name means."""
    work_by_cell: dict[GridPoint, SequenceNodes] = {}
    for index, row in enumerate(rows):
        for words in re.finditer(r"\S+(?: \S+)*", row):  # Two blanks separate columns.
            for group in names.find_work_name_groups(words[0]):
                remark = _REMARK_AFTER_NAME.match(words[0], group.end)
                columns = range(group.begin, remark.end() if remark else group.end)
                if not group.is_bare:
                    work_by_cell.update({(index, words.start() + column): group.nodes for column in columns})
    return work_by_cell


def _follow_drawn_line_to_its_ends(
    start: GridPoint, strokes: dict[GridPoint, str], visited: set[GridPoint]
) -> Iterator[tuple[GridPoint, GridPoint]]:
    """Follow the drawn line through ``start``, and yield the cell just beyond each of its ends with the step
    that leads there.
    """
    pending = [start]
    visited.add(start)
    while pending:
        row, column = pending.pop()
        for step, signs in _STROKES_BY_DIRECTION.items():
            if strokes[row, column] not in signs:
                continue
            cell = (row + step[0], column + step[1])
            if strokes.get(cell, " ") not in _STROKES_BY_DIRECTION[-step[0], -step[1]]:
                # Without a head, a line that ends above a name may only be misaligned.
                if step != _DOWN or strokes[row, column] in "▼↓":
                    yield cell, step
            elif cell not in visited:
                visited.add(cell)
                pending.append(cell)


def _find_work_at_end_of_drawn_line(
    cell: GridPoint, step: GridPoint, work_by_cell: dict[GridPoint, SequenceNodes]
) -> SequenceNodes:
    """Return the work at the end of a drawn line. Neighbouring cells count too, since drawings are often off
    by a column.
    """
    row, column = cell
    shifts = (0, step[1], 2 * step[1]) if step[1] else (0, -1, 1)
    return next(filter(None, (work_by_cell.get((row, column + shift)) for shift in shifts)), ())
