"""The tree of a plan's headings, groups, list entries and table rows, each with the work in it."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import groupby

from bot.text.entries import Outline
from bot.text.markdown.document import Block, Document, Line
from bot.text.markdown.inline import Kind
from bot.text.markdown.lists import find_heading_level, find_marker, is_introduction, show_piece
from bot.text.mentions import sightings
from bot.text.order.ids import spell_out_ids
from bot.text.plan.table import is_dependency_column
from bot.text.relations import Grammar, unaccented
from bot.text.sentences.tables import column_of, tables_of

LONGEST = 1_000
"""The most code points of a line that are read for an order."""
_INTRODUCTION = 7
"""The level of a line that introduces a list. Headings have lower levels, and entries higher ones."""
_ROW = 1_000
"""The level of a table's row."""
_BOLD_WITH_REMARK = re.compile(r"\*\*[^*]{1,120}\*\* (?:\(|[—–-] )")
"""The start of "**Wave 2** (after wave 1)"."""
_OWN_ISSUE = re.compile(r"\b(?:l['’])?(?:issue|ticket) (?=row [0-9])", re.IGNORECASE)
"""The word before a number that means a section of the plan."""


@dataclass(slots=True, eq=False)
class Section:
    """A line with all that is below it."""

    level: int
    title: str = ""
    number: str = ""
    """Its number in a numbered list."""
    parent: "Section | None" = None
    children: list["Section"] = field(default_factory=list)
    entry: int | None = None
    """The position of its own entry, if the line is work."""
    work: list[int] = field(default_factory=list)
    """The positions of all entries in it."""

    @property
    def is_listed(self) -> bool:
        """Whether it is an entry of a list or a row of a table."""
        return self.level > _INTRODUCTION


@dataclass(frozen=True, slots=True)
class Passage:
    """The plain ``text`` of the line or cell ``source[start:end]``, which lies in ``section``."""

    text: str
    start: int
    end: int
    section: Section
    is_title: bool
    awaited: str = ""
    """The words of a cell in a column of dependencies."""


class Sections:
    """The sections and passages of one text, each in the order of the text."""

    def __init__(self, document: Document, grammar: Grammar, outline: Outline) -> None:
        self._source = document.source
        self._grammar = grammar
        self._positions = {entry.start: place for place, entry in enumerate(outline.entries)}
        self._row_numbers = {mention.start for mention in outline.numbers}
        self._open = [Section(0)]
        self.all = [*self._open]
        self.passages: list[Passage] = []
        for block, lines in groupby(document.lines, lambda line: line.block):
            if block is Block.CELL:
                for table in tables_of([*lines], self._source):
                    self._add_table(table)
            elif block is not Block.HTML:
                for line in lines:
                    self._add_line(line)

    def _add_line(self, line: Line) -> None:
        marker = find_marker(line, self._source)
        is_title = True
        if line.block is Block.HEADING:
            self._begin(find_heading_level(line, self._source), line)
        elif marker:
            self._begin(_INTRODUCTION + line.depth, line)
            self._open[-1].number = marker["number"] or ""
        elif not line.depth and self._introduces_list(line):
            self._begin(_INTRODUCTION, line)
        else:
            is_title = False
            ends_list = not line.depth and self._open[-1].is_listed
            self._close(_INTRODUCTION if ends_list else _INTRODUCTION + line.depth + 1)
        section = self._open[-1]
        text = section.title if is_title else self._read_text(line)
        self.passages.append(Passage(text, line.start, line.end, section, is_title))

    def _introduces_list(self, line: Line) -> bool:
        has_remark = _BOLD_WITH_REMARK.match(self._source, line.start, line.end)
        return bool(has_remark) or is_introduction(line, self._source)

    def _add_table(self, table: Sequence[Sequence[Line]]) -> None:
        self._close(_INTRODUCTION + 1)
        columns = {column_of(cell, self._source) for cell in table[0] if is_dependency_column(cell)}
        for row in table[1:]:
            self._begin(_ROW, row[0])
            for cell in row:
                text = self._read_text(cell)
                start = cell.start
                awaited = ""
                if column_of(cell, self._source) in columns:
                    start = row[0].start
                    awaited = text
                    subject = "" if self._open[-1].work else self._open[-1].title
                    text = f"{subject} depends on {text}"
                self.passages.append(
                    Passage(text, start, cell.end, self._open[-1], is_title=True, awaited=awaited)
                )

    def _begin(self, level: int, line: Line) -> None:
        self._close(level)
        position = self._positions.get(line.start)
        section = Section(level, self._read_text(line), parent=self._open[-1], entry=position)
        self._open[-1].children.append(section)
        self._open.append(section)
        self.all.append(section)
        if position is not None:
            for outer in self._open:
                outer.work.append(position)

    def _close(self, level: int) -> None:
        while self._open[-1].level >= level:
            self._open.pop()

    def _read_text(self, line: Line) -> str:
        """Return the words of ``line`` with its code, without accents, and with each item as ``owner/repo#1``."""
        letters = ["row " if letter == "№" else letter for letter in line.text[:LONGEST]]
        for piece, place in zip(line.pieces, line.begins, strict=True):
            if piece.kind in (Kind.CODE, Kind.BREAK, Kind.TAG) and place < LONGEST:
                letters[place] = show_piece(piece, self._source)
        for seen in reversed(sightings(line, self._source, self._grammar)):
            mention = seen.mention
            repository = "/".join(filter(None, (mention.owner, mention.repo)))
            prefix = "row " if mention.start in self._row_numbers else f"{repository}#"
            if seen.end <= LONGEST:
                letters[seen.begin : seen.end] = [f"{prefix}{mention.number}"]
        words = " ".join(unaccented("".join(letters)).split())
        return spell_out_ids(_OWN_ISSUE.sub("", words))[:LONGEST]
