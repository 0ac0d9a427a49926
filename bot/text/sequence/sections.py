"""Builds the tree of a plan's headings, groups, list entries and table rows, each with the work that it contains."""

import re
from collections.abc import Sequence
from itertools import groupby

from msgspec import Struct, field

from bot.basics.record import Record
from bot.text.entries import PlanOutline
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, MarkdownDocument, VisibleLine
from bot.text.markdown.inline import InlineKind
from bot.text.markdown.lists import (
    find_heading_level,
    find_list_marker,
    is_list_introduction,
    render_piece_as_plain_text,
)
from bot.text.mentions import find_line_mentions
from bot.text.plan.table import is_dependency_column
from bot.text.relations import GrammarSettings, strip_accents
from bot.text.sentences.tables import find_column_index, group_cells_into_tables
from bot.text.sequence.ids import expand_abbreviated_id_lists

MAX_PASSAGE_CHARS = 1_000
"""The maximum number of code points of a line that are searched for an order."""
_LABEL_LEVEL = 7
"""The level of a line that introduces a list. Headings have lower levels, and entries higher ones."""
_TABLE_ROW_LEVEL = 1_000
"""The level of a table's row."""
_BOLD_WITH_REMARK = compile_lazily(r"\*\*[^*]{1,120}\*\* (?:\(|[—–-] )")
"""Matches the start of a line such as "**Wave 2** (after wave 1)"."""
_ISSUE_WORD_BEFORE_ROW = compile_lazily(r"\b(?:l['’])?(?:issue|ticket) (?=row [0-9])", re.IGNORECASE)
"""Matches the word "issue" or "ticket" before a number that means a section of the plan."""


class PlanSection(Struct, eq=False):
    """A heading, label, list entry or table row of a plan, together with everything that is nested under it."""

    level: int
    title: str = ""
    number: str = ""
    """The section's number, if it is an entry of a numbered list."""
    parent: PlanSection | None = None
    children: list[PlanSection] = field(default_factory=list)
    entry: int | None = None
    """The index of the section's own entry in the outline, if its line is work."""
    work: list[int] = field(default_factory=list)
    """The indices of all entries in the section, including its own."""

    @property
    def is_list_entry_or_row(self) -> bool:
        """Whether the section is an entry of a list or a row of a table."""
        return self.level > _LABEL_LEVEL


class LineOrCellPassage(Record):
    """The plain ``text`` of the line or cell ``source[start:end]``, which lies in ``section``."""

    text: str
    start: int
    end: int
    section: PlanSection
    is_title: bool
    """Whether the passage is the section's own line, or a cell of its row, and not further text below it."""
    awaited: str = ""
    """The words of the cell if it is in a column of dependencies, and otherwise an empty string."""


class SectionTree:
    """The sections and the passages of one text, both in the order of the text."""

    def __init__(self, document: MarkdownDocument, grammar: GrammarSettings, outline: PlanOutline) -> None:
        self._source = document.source
        self._grammar = grammar
        self._entry_index_by_start = {entry.start: index for index, entry in enumerate(outline.entries)}
        self._row_number_starts = {mention.start for mention in outline.numbers}
        self._open_sections = [PlanSection(0)]
        self.all = [*self._open_sections]
        self.passages: list[LineOrCellPassage] = []
        for block, lines in groupby(document.lines, lambda line: line.block):
            if block is BlockKind.CELL:
                for table in group_cells_into_tables([*lines], self._source):
                    self._add_table(table)
            elif block is not BlockKind.HTML:
                for line in lines:
                    self._add_line(line)

    def _add_line(self, line: VisibleLine) -> None:
        marker = find_list_marker(line, self._source)
        is_title = True
        if line.block is BlockKind.HEADING:
            self._open_section(find_heading_level(line, self._source), line)
        elif marker:
            self._open_section(_LABEL_LEVEL + line.depth, line)
            self._open_sections[-1].number = marker["number"] or ""
        elif not line.depth and self._introduces_list(line):
            self._open_section(_LABEL_LEVEL, line)
        else:
            is_title = False
            ends_list = not line.depth and self._open_sections[-1].is_list_entry_or_row
            self._close_sections(_LABEL_LEVEL if ends_list else _LABEL_LEVEL + line.depth + 1)
        section = self._open_sections[-1]
        text = section.title if is_title else self._read_normalized_text(line)
        self.passages.append(LineOrCellPassage(text, line.start, line.end, section, is_title))

    def _introduces_list(self, line: VisibleLine) -> bool:
        has_feedback = _BOLD_WITH_REMARK.match(self._source, line.start, line.end)
        return bool(has_feedback) or is_list_introduction(line, self._source)

    def _add_table(self, table: Sequence[Sequence[VisibleLine]]) -> None:
        self._close_sections(_LABEL_LEVEL + 1)
        dependency_columns = {find_column_index(cell, self._source) for cell in table[0] if is_dependency_column(cell)}
        for row in table[1:]:
            self._open_section(_TABLE_ROW_LEVEL, row[0])
            for cell in row:
                text = self._read_normalized_text(cell)
                start = cell.start
                dependency_words = ""
                if find_column_index(cell, self._source) in dependency_columns:
                    start = row[0].start
                    dependency_words = text
                    subject = "" if self._open_sections[-1].work else self._open_sections[-1].title
                    text = f"{subject} depends on {text}"
                self.passages.append(
                    LineOrCellPassage(
                        text, start, cell.end, self._open_sections[-1], is_title=True, awaited=dependency_words
                    )
                )

    def _open_section(self, level: int, line: VisibleLine) -> None:
        self._close_sections(level)
        position = self._entry_index_by_start.get(line.start)
        section = PlanSection(level, self._read_normalized_text(line), parent=self._open_sections[-1], entry=position)
        self._open_sections[-1].children.append(section)
        self._open_sections.append(section)
        self.all.append(section)
        if position is not None:
            for outer in self._open_sections:
                outer.work.append(position)

    def _close_sections(self, level: int) -> None:
        """Close the open sections that have this ``level`` or a deeper one."""
        while self._open_sections[-1].level >= level:
            self._open_sections.pop()

    def _read_normalized_text(self, line: VisibleLine) -> str:
        """Return the words of ``line`` with its code, without accents, and with each item as ``owner/repo#1``."""
        letters = list(line.text[:MAX_PASSAGE_CHARS])
        if "№" in line.text:
            letters = ["row " if letter == "№" else letter for letter in letters]
        for piece, position in zip(line.pieces, line.begins, strict=True):
            if piece.kind in (InlineKind.CODE, InlineKind.BREAK, InlineKind.TAG) and position < MAX_PASSAGE_CHARS:
                letters[position] = render_piece_as_plain_text(piece, self._source)
        for line_mention in reversed(find_line_mentions(line, self._source, self._grammar)):
            mention = line_mention.mention
            repository = "/".join(filter(None, (mention.owner, mention.repo)))
            prefix = "row " if mention.start in self._row_number_starts else f"{repository}#"
            if line_mention.end <= MAX_PASSAGE_CHARS:
                letters[line_mention.begin : line_mention.end] = [f"{prefix}{mention.number}"]
        words = " ".join(strip_accents("".join(letters)).split())
        return expand_abbreviated_id_lists(_ISSUE_WORD_BEFORE_ROW.sub("", words))[:MAX_PASSAGE_CHARS]
