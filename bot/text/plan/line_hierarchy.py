"""Determines where each line of a plan stands: under which headings and entries, and in which row of a table."""

import re
from collections.abc import Iterator, Sequence
from copy import replace
from itertools import groupby

from msgspec import field

from bot.basics.record import Record
from bot.text.headings import HeadingTopic
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, MarkdownDocument, VisibleLine
from bot.text.markdown.lists import (
    find_heading_level,
    find_list_marker,
    is_list_introduction,
    render_line_as_plain_text,
)
from bot.text.plan.front_matter import read_front_matter
from bot.text.plan.topics import LABEL_LEVEL, HeadingTopicTracker, is_acceptance_criteria_label
from bot.text.sentences.tables import find_column_index, group_cells_into_tables

_STATUS_LINE = compile_lazily(r"\W*(?:status|statut|[ée]tat)\s*:\s*(?P<status>\S.*)", re.IGNORECASE)
_BRIEF_STATUS = compile_lazily(r"\W*(?:\w+(?:[ '’]\w+)?\b\W*)?(?:$|[(—–0-9]|- )")
"""Matches a status of at most two words, which a remark or a date may follow. "closed orders are hidden" is
not a status.
"""


class CellWithHeader(Record):
    """One cell of a table's row, with the header of its column."""

    header: VisibleLine | None
    line: VisibleLine
    words: str
    """The text that a reader sees in the cell, including its inline code."""
    is_struck: bool


class LineWithAncestors(Record, eq=False):
    """A line of a plan, or a row of a table, with the headings and entries that it is under."""

    line: VisibleLine
    """The line itself, or the first cell if this is a row of a table."""
    topic: HeadingTopic
    above: tuple[LineWithAncestors, ...]
    """The headings, labels and list entries that the line is under, outermost first."""
    level: int = 0
    """The nesting level of a heading, a label or a list entry. It is 0 for a line that can have nothing under it."""
    number: str = ""
    """The line's number, if it is an entry of a numbered list."""
    has_box: bool = False
    header: Sequence[VisibleLine] = ()
    cells: Sequence[CellWithHeader] = ()
    statuses: list[str] = field(default_factory=list)
    """The values of the lines such as "Status: done" that are directly under this line."""

    @property
    def is_heading(self) -> bool:
        return self.line.block is BlockKind.HEADING

    @property
    def is_list_entry(self) -> bool:
        return self.level > LABEL_LEVEL

    @property
    def is_status_line(self) -> bool:
        """Whether the line is like "Status: done", and has neither a list number nor a checkbox."""
        return not (self.number or self.has_box) and bool(_STATUS_LINE.match(self.line.text))

    @property
    def enclosing_titles(self) -> list[LineWithAncestors]:
        """The headings and labels that the line is under, innermost first."""
        return [place for place in reversed(self.above) if not place.is_list_entry]


def list_lines_except_front_matter_and_html(document: MarkdownDocument) -> list[VisibleLine]:
    """List the lines that may belong to a plan: all but front matter and HTML."""
    front_matter = read_front_matter(document.source).span
    return [line for line in document.lines if line.block is not BlockKind.HTML and line.start not in front_matter]


def build_line_hierarchy(lines: Sequence[VisibleLine], source: str) -> list[LineWithAncestors]:
    """Return each line, and each row of a table, with its position in the structure of the plan."""
    placer = _LineHierarchyBuilder(source)
    places: list[LineWithAncestors] = []
    for is_table, group in groupby(lines, lambda line: line.block is BlockKind.CELL):
        if is_table:
            for table in group_cells_into_tables([*group], source):
                places += placer.attach_ancestors_to_table_rows(table)
        else:
            places += map(placer.attach_ancestors_to_line, group)
    for place in places:
        status_match = _STATUS_LINE.match(place.line.text) if place.above and place.is_status_line else None
        if status_match and _BRIEF_STATUS.match(status_match["status"]):
            place.above[-1].statuses.append(status_match["status"])
    return places


class _LineHierarchyBuilder:
    """Walks through the lines of a plan, and tracks the headings, labels and list entries that are open."""

    def __init__(self, source: str) -> None:
        self._source = source
        self._topics = HeadingTopicTracker(source)
        self._open_places: list[LineWithAncestors] = []

    def attach_ancestors_to_line(self, line: VisibleLine) -> LineWithAncestors:
        marker = find_list_marker(line, self._source)
        if line.block is BlockKind.HEADING:
            return self._push_ancestor(line, find_heading_level(line, self._source))
        if marker:
            return self._push_ancestor(line, LABEL_LEVEL + max(line.depth, 1), marker["number"], marker["box"])
        self._pop_ancestors_from_level(LABEL_LEVEL + line.depth + 1)
        is_in_list = bool(self._open_places) and self._open_places[-1].is_list_entry
        if not is_in_list and is_list_introduction(line, self._source):
            return self._push_ancestor(line, LABEL_LEVEL)
        if is_in_list and is_acceptance_criteria_label(line, self._source):
            self._topics.open_heading(LABEL_LEVEL + line.depth, line)
        return LineWithAncestors(line, self._topics.current_topic, tuple(self._open_places))

    def attach_ancestors_to_table_rows(self, table: Sequence[Sequence[VisibleLine]]) -> Iterator[LineWithAncestors]:
        self._pop_ancestors_from_level(LABEL_LEVEL + table[0][0].depth + 1)
        header = {find_column_index(cell, self._source): cell for cell in table[0]}
        for row in table[1:]:
            cells = [self._read_cell(cell, header.get(find_column_index(cell, self._source))) for cell in row]
            place = LineWithAncestors(row[0], self._topics.current_topic, tuple(self._open_places))
            yield replace(place, header=table[0], cells=cells)

    def _read_cell(self, line: VisibleLine, header: VisibleLine | None) -> CellWithHeader:
        raw_text = self._source[line.start : line.end].strip("*_ ")
        is_struck = raw_text.startswith("~~") and raw_text.endswith("~~")
        return CellWithHeader(header, line, render_line_as_plain_text(line, self._source), is_struck)

    def _push_ancestor(
        self, line: VisibleLine, level: int, number: str | None = None, box: str | None = None
    ) -> LineWithAncestors:
        """Open ``line`` as a heading, label or list entry of this ``level``, so that later lines can be under it."""
        self._pop_ancestors_from_level(level)
        if level <= LABEL_LEVEL:
            self._topics.open_heading(level, line)
        place = LineWithAncestors(
            line=line,
            topic=self._topics.current_topic,
            above=tuple(self._open_places),
            level=level,
            number=number or "",
            has_box=bool(box),
        )
        if place.is_list_entry and not box and is_list_introduction(line, self._source):
            self._topics.open_heading(level, line)
        self._open_places.append(place)
        return place

    def _pop_ancestors_from_level(self, level: int) -> None:
        """Close the open headings, labels and list entries that have this ``level`` or a deeper one."""
        self._topics.close_headings(level)
        while self._open_places and self._open_places[-1].level >= level:
            self._open_places.pop()
