"""Says where each line of a plan stands: under which headings and entries, and in which row of a table."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import groupby

from bot.text.headings import Topic
from bot.text.markdown.document import Block, Document, Line
from bot.text.markdown.lists import find_heading_level, find_marker, is_introduction, show_line
from bot.text.plan.front_matter import read_front_matter
from bot.text.plan.topics import LABEL, Topics, introduces_criteria
from bot.text.sentences.tables import column_of, tables_of

_STATUS = re.compile(r"\W*(?:status|statut|[ée]tat)\s*:\s*(?P<status>\S.*)", re.IGNORECASE)
_BRIEF_STATUS = re.compile(r"\W*(?:\w+(?:[ '’]\w+)?\b\W*)?(?:$|[(—–0-9]|- )")
"""At most two words before a remark or a date. "closed orders are hidden" is no status."""


@dataclass(frozen=True, slots=True)
class Cell:
    header: Line | None
    line: Line
    words: str
    """What a reader sees of it, with its code."""
    is_struck: bool


@dataclass(frozen=True, slots=True, eq=False)
class Place:
    """A line, or a row of a table with its first cell as ``line``."""

    line: Line
    topic: Topic
    above: tuple["Place", ...]
    """The headings, labels and list entries that it is under, outermost first."""
    level: int = 0
    """Of a heading, a label or a list entry. It is 0 for what has nothing under it."""
    number: str = ""
    """Its number in a numbered list."""
    has_box: bool = False
    header: Sequence[Line] = ()
    cells: Sequence[Cell] = ()
    statuses: list[str] = field(default_factory=list)
    """What lines such as "Status: done" right under it say."""

    @property
    def is_heading(self) -> bool:
        return self.line.block is Block.HEADING

    @property
    def is_listed(self) -> bool:
        return self.level > LABEL

    @property
    def states_status(self) -> bool:
        return not (self.number or self.has_box) and bool(_STATUS.match(self.line.text))

    @property
    def titles(self) -> list["Place"]:
        """The headings and labels that it is under, innermost first."""
        return [place for place in reversed(self.above) if not place.is_listed]


def list_body_lines(document: Document) -> list[Line]:
    """List the lines that may belong to a plan: all but front matter and HTML."""
    front_matter = read_front_matter(document.source).span
    return [
        line
        for line in document.lines
        if line.block is not Block.HTML and line.start not in front_matter
    ]


def place_lines(lines: Sequence[Line], source: str) -> list[Place]:
    walk = _Walk(source)
    places: list[Place] = []
    for is_table, group in groupby(lines, lambda line: line.block is Block.CELL):
        if is_table:
            for table in tables_of([*group], source):
                places += walk.place_rows(table)
        else:
            places += map(walk.place_line, group)
    for place in places:
        stated = _STATUS.match(place.line.text) if place.above and place.states_status else None
        if stated and _BRIEF_STATUS.match(stated["status"]):
            place.above[-1].statuses.append(stated["status"])
    return places


class _Walk:
    def __init__(self, source: str) -> None:
        self._source = source
        self._topics = Topics(source)
        self._open: list[Place] = []

    def place_line(self, line: Line) -> Place:
        marker = find_marker(line, self._source)
        if line.block is Block.HEADING:
            return self._begin(line, find_heading_level(line, self._source))
        if marker:
            return self._begin(line, LABEL + max(line.depth, 1), marker["number"], marker["box"])
        self._close(LABEL + line.depth + 1)
        is_in_list = bool(self._open) and self._open[-1].is_listed
        if not is_in_list and is_introduction(line, self._source):
            return self._begin(line, LABEL)
        if is_in_list and introduces_criteria(line, self._source):
            self._topics.enter(LABEL + line.depth, line)
        return Place(line, self._topics.current, tuple(self._open))

    def place_rows(self, table: Sequence[Sequence[Line]]) -> Iterator[Place]:
        self._close(LABEL + table[0][0].depth + 1)
        header = {column_of(cell, self._source): cell for cell in table[0]}
        for row in table[1:]:
            cells = [
                self._read_cell(cell, header.get(column_of(cell, self._source))) for cell in row
            ]
            place = Place(row[0], self._topics.current, tuple(self._open))
            yield replace(place, header=table[0], cells=cells)

    def _read_cell(self, line: Line, header: Line | None) -> Cell:
        written = self._source[line.start : line.end].strip("*_ ")
        is_struck = written.startswith("~~") and written.endswith("~~")
        return Cell(header, line, show_line(line, self._source), is_struck)

    def _begin(
        self, line: Line, level: int, number: str | None = None, box: str | None = None
    ) -> Place:
        self._close(level)
        if level <= LABEL:
            self._topics.enter(level, line)
        place = Place(
            line=line,
            topic=self._topics.current,
            above=tuple(self._open),
            level=level,
            number=number or "",
            has_box=bool(box),
        )
        if place.is_listed and not box and is_introduction(line, self._source):
            self._topics.enter(level, line)
        self._open.append(place)
        return place

    def _close(self, level: int) -> None:
        self._topics.leave(level)
        while self._open and self._open[-1].level >= level:
            self._open.pop()
