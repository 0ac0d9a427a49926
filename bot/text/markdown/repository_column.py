"""Tables that name the repository in one column, and the issue's number in another."""

import re
from collections.abc import Iterator, Sequence
from itertools import groupby

from bot.frozen import replace
from bot.text.address import whole_row
from bot.text.markdown.document import Block, Line

_REPOSITORY = re.compile(r"repo(?:sitory)?|d[ée]p[ôo]t", re.IGNORECASE)
_ISSUE = re.compile(r"(?:sub-?)?issues?|tickets?|prs?|pull requests?", re.IGNORECASE)
_NAME = re.compile(r"(?:\w[\w-]*/)?\.?\w[\w.-]*")
_RULE = re.compile(r"\s*\|?[ :]*-[-:| ]*\r?$", re.MULTILINE)
"""The row of dashes below a header."""


def add_repositories(lines: Sequence[Line], source: str) -> Iterator[Line]:
    """Yield ``lines``, with ``repository`` set in the issue column of such tables."""
    if not any(line.block is Block.CELL and _REPOSITORY.fullmatch(line.text) for line in lines):
        yield from lines
        return
    header: dict[int, str] = {}
    for (start, end), row in groupby(lines, lambda line: whole_row(source, line.start)):
        cells = [(source.count("|", start, cell.start), cell) for cell in row]
        if cells[0][1].block is not Block.CELL:
            header = {}
        elif _RULE.match(source, end):
            header = {column: cell.text for column, cell in cells}
        names = (
            cell.text.replace("\x01", source[cell.start : cell.end].strip("`"))
            for column, cell in cells
            if _REPOSITORY.fullmatch(header.get(column, ""))
        )
        name = next(filter(_NAME.fullmatch, names), "")
        for column, cell in cells:
            if _ISSUE.fullmatch(header.get(column, "")):
                yield replace(cell, repository=name)
            else:
                yield cell
