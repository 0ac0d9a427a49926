"""Handles tables that name the repository in one column and the issue's number in another."""

import re
from collections.abc import Iterator, Sequence
from itertools import groupby

from bot.basics.record import replace
from bot.text.bot_address import find_line_bounds
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, VisibleLine

_REPOSITORY_HEADER = compile_lazily(r"repo(?:sitory)?|d[ée]p[ôo]t", re.IGNORECASE)
_ISSUE_HEADER = compile_lazily(r"(?:sub-?)?issues?|tickets?|prs?|pull requests?", re.IGNORECASE)
_REPOSITORY_NAME = compile_lazily(r"(?:\w[\w-]*/)?\.?\w[\w.-]*")
_DELIMITER_ROW = compile_lazily(r"\s*\|?[ :]*-[-:| ]*\r?$", re.MULTILINE)
"""Matches the row of dashes below a table's header."""


def attach_repositories_to_cells(lines: Sequence[VisibleLine], source: str) -> Iterator[VisibleLine]:
    """Yield ``lines``, giving each cell in a table's issue column the ``repository`` that its row names in
    another column.
    """
    if not any(line.block is BlockKind.CELL and _REPOSITORY_HEADER.fullmatch(line.text) for line in lines):
        yield from lines
        return
    header: dict[int, str] = {}
    for (start, end), row in groupby(lines, lambda line: find_line_bounds(source, line.start)):
        cells = [(source.count("|", start, cell.start), cell) for cell in row]
        if cells[0][1].block is not BlockKind.CELL:
            header = {}
        elif _DELIMITER_ROW.match(source, end):
            header = {column: cell.text for column, cell in cells}
        names = (
            cell.text.replace("\x01", source[cell.start : cell.end].strip("`"))
            for column, cell in cells
            if _REPOSITORY_HEADER.fullmatch(header.get(column, ""))
        )
        name = next(filter(_REPOSITORY_NAME.fullmatch, names), "")
        for column, cell in cells:
            if _ISSUE_HEADER.fullmatch(header.get(column, "")):
                yield replace(cell, repository=name)
            else:
                yield cell
