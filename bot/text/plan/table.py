"""Reads the rows of a table in a plan: which item each row stands for, and what it waits for."""

import re
from collections import Counter
from collections.abc import Sequence

from bot.basics.record import Record
from bot.text.headings import MAX_LABEL_CHARS
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import VisibleLine
from bot.text.mention_roles import MentionRole, MentionWithRole, find_mention_roles, is_joined_by_or
from bot.text.mentions import ItemMention
from bot.text.relations import GrammarSettings, normalize_words
from bot.text.sentences.tables import find_column_index
from bot.text.unknown_roles import find_roles_of_unresolved_references

_NUMBER_HEADER = compile_lazily(r"#|n[or°]?\.?|id|step|order|etape|ordre")
_ISSUE_HEADER = compile_lazily(r"\b(?:(?:sub ?)?issues?|tickets?|prs?|pull requests?|tracking|suivi|epics?)\b")
_DEPENDENCY_HEADER = compile_lazily(
    r"\b(?:blocked (?:by|on)|blockers?|depend\w*|deps|requires|needs|after|waits for|prerequi\w+|bloquee? par|apres)\b"
)
_TRACKING_HEADER = compile_lazily(r"\b(?:status|state|owner|assignee|tasks?|phase|statut|etat|taches?)\b")
_REMARK_HEADER = compile_lazily(
    r"\b(?:related|see|notes?|remarks?|comments?|refs?|references?|blocks|parent|part of|remarques?)\b"
)
_ROW_NUMBER = compile_lazily(r"#?([0-9]{1,4})\.?")
_ROW_NAME = compile_lazily(r"[a-z]{1,3}[0-9]{1,4}")
_NUMBER_RANGE = compile_lazily(r"\b([0-9]{1,2}) ?[-–] ?([0-9]{1,2})\b")
_BLOCKS_HEADER = compile_lazily(r"(?:un)?blocks|(?:de)?bloque")
_OWN_ITEM_ROLES = (MentionRole.FIRST, MentionRole.APART)


class PlanTableRow(Record):
    """One row of a table in a plan, with the items that it mentions and those that it waits for."""

    cells: Sequence[VisibleLine]
    named: tuple[MentionWithRole, ...]
    """The items that the row mentions, with their roles. Those in ``numbers`` are left out."""
    numbers: tuple[ItemMention, ...]
    """The mentions that look like items, but mean rows of the table."""
    requires: tuple[ItemMention, ...]
    """The items of the other rows that this row waits for."""
    alternatives: tuple[tuple[ItemMention, ...], ...] = ()
    """Groups of dependencies. One item of each group is enough."""
    unknown: bool = False
    """Whether the row's work is a reference that only looks like an item."""
    requires_unknown: bool = False
    """Whether the row waits for a reference that only looks like an item."""


def has_status_owner_or_dependency_column(header: Sequence[VisibleLine]) -> bool:
    """Whether a table has a column for the status, owner or dependencies of its rows."""
    return any(is_dependency_column(cell) or _TRACKING_HEADER.search(read_column_name(cell)) for cell in header)


def read_column_name(header: VisibleLine) -> str:
    """Return the start of a column's header, normalised. The rest does not count, since each row asks for it."""
    return normalize_words(header.text[:MAX_LABEL_CHARS])


def is_dependency_column(header: VisibleLine) -> bool:
    return bool(_DEPENDENCY_HEADER.search(read_column_name(header)))


def read_table_rows(
    table: Sequence[Sequence[VisibleLine]], source: str, grammar: GrammarSettings
) -> list[PlanTableRow]:
    """Read each row of ``table``. Its first row is the header, for which the result has a row without mentions.

    Only the mentions in the column of issues get the role ``FIRST``.
    """
    reader = _TableReader(table, source, grammar)
    return [PlanTableRow(table[0], (), (), ()), *map(reader.read_row, range(len(table) - 1))]


class _TableReader:
    """Finds out what the columns of one table mean and how its rows are labelled, and then reads single rows."""

    def __init__(self, table: Sequence[Sequence[VisibleLine]], source: str, grammar: GrammarSettings) -> None:
        self._source = source
        self._grammar = grammar
        self._body = table[1:]
        header = {find_column_index(cell, source): read_column_name(cell) for cell in table[0]}
        self._rows = [{find_column_index(cell, source): cell for cell in row} for row in self._body]
        self._mentions_by_row = [
            {column: [*find_mention_roles(cell, source, grammar)] for column, cell in row.items()} for row in self._rows
        ]
        self._row_by_number = _index_rows_by_number(header, self._rows)
        self._row_by_label = {str(number): row_index for number, row_index in self._row_by_number.items()}
        self._row_by_label |= _index_rows_by_name(self._rows)

        self._dependency_columns = {column for column, words in header.items() if _DEPENDENCY_HEADER.search(words)}
        self._blocks_columns = {column for column, words in header.items() if _BLOCKS_HEADER.fullmatch(words)}
        excluded_columns = self._dependency_columns | ({0} if self._row_by_number else set())
        self._issue_column = _find_issue_column(header, self._mentions_by_row, excluded_columns)
        headed_as_issues = (column for column, words in header.items() if _ISSUE_HEADER.search(words))
        self._work_columns = {self._issue_column, *headed_as_issues} - self._dependency_columns

        self._own_items_by_row = [
            [mention for mention, role in row.get(self._issue_column, ()) if role in _OWN_ITEM_ROLES]
            for row in self._mentions_by_row
        ]
        self._all_own_items = {mention for row in self._own_items_by_row for mention in row}

    def read_row(self, row_index: int) -> PlanTableRow:
        """Read one row. The first row below the header has the index 0."""
        cells = self._rows[row_index]
        mentions = self._list_mentions(row_index)
        numbers = self._find_mentions_of_rows(row_index)
        number_starts = {mention.start for mention in numbers}
        required_numbers = [
            mention.number
            for mention, role in mentions
            if role is MentionRole.REQUIRED and mention.start in number_starts
        ]
        unknown_roles = {
            column: find_roles_of_unresolved_references(cell, self._source, self._grammar)
            for column, cell in cells.items()
        }
        return PlanTableRow(
            cells=self._body[row_index],
            named=tuple((mention, role) for mention, role in mentions if mention.start not in number_starts),
            numbers=numbers,
            requires=self._find_items_of_required_rows(row_index, required_numbers),
            alternatives=tuple(
                tuple(mention for mention, _ in self._mentions_by_row[row_index][column])
                for column in sorted(self._dependency_columns & cells.keys())
                if is_joined_by_or(cells[column].text)
            ),
            unknown=any(MentionRole.FIRST in unknown_roles.get(column, ()) for column in self._work_columns),
            requires_unknown=any(map(unknown_roles.get, self._dependency_columns)),
        )

    def _list_mentions(self, row_index: int) -> list[MentionWithRole]:
        """List the mentions in a row, each with the role that its column gives it."""
        columns = (self._issue_column, self._dependency_columns, self._blocks_columns)
        return [
            (mention, _adjust_mention_role_for_column(role, column, *columns))
            for column, mentions in self._mentions_by_row[row_index].items()
            for mention, role in mentions
        ]

    def _find_mentions_of_rows(self, row_index: int) -> tuple[ItemMention, ...]:
        """Return the mentions in a row, such as ``#2``, that mean rows of the table and not items."""
        return tuple(
            mention
            for column, mentions in self._mentions_by_row[row_index].items()
            for mention, _ in mentions
            if mention.repo is None and mention.number in self._row_by_number and column != self._issue_column
            if column == 0 or mention not in self._all_own_items
        )

    def _find_items_of_required_rows(self, row_index: int, numbers: Sequence[int]) -> tuple[ItemMention, ...]:
        """Return the items of the rows that a row waits for: those with these ``numbers``, and those it names bare."""
        cells = self._rows[row_index]
        labels = (
            label
            for column in self._dependency_columns & cells.keys()
            for label in _read_row_numbers_or_names_in_cell(cells[column])
        )
        required_rows = [self._row_by_number[number] for number in numbers if number in self._row_by_number]
        required_rows += (self._row_by_label[label] for label in labels if label in self._row_by_label)
        return tuple(mention for row in required_rows for mention in self._own_items_by_row[row])


def _adjust_mention_role_for_column(
    role: MentionRole, column_index: int, issue_column: int, dependency_columns: set[int], blocks_columns: set[int]
) -> MentionRole:
    """Return the role that a mention has in its row, given its role within the cell and the column of that cell."""
    if column_index in dependency_columns or role is MentionRole.REQUIRED:
        return MentionRole.REQUIRED
    if column_index in blocks_columns:
        return MentionRole.BLOCKED
    return MentionRole.FIRST if column_index == issue_column and role in _OWN_ITEM_ROLES else MentionRole.CITED


def _index_rows_by_number(header: dict[int, str], rows: Sequence[dict[int, VisibleLine]]) -> dict[int, int]:
    """Map each row's number to the row's index, if the first column numbers the rows.

    Plain numbers such as ``1`` and ``2`` always count. ``#1``, ``#2`` and so on count only if they run
    consecutively from 1.
    """
    cells = [row[0].text if 0 in row else "" for row in rows]
    numbers = {
        int(match[1]): row_index for row_index, text in enumerate(cells) if (match := _ROW_NUMBER.fullmatch(text))
    }
    if not _NUMBER_HEADER.fullmatch(header.get(0, "#")):
        return {}
    has_hash_signs = any(cells[row_index].startswith("#") for row_index in numbers.values())
    counts_from_one = len(numbers) > 1 and [*numbers] == [*range(1, len(numbers) + 1)]
    return numbers if counts_from_one or not has_hash_signs else {}


def _index_rows_by_name(rows: Sequence[dict[int, VisibleLine]]) -> dict[str, int]:
    """Map each name in the first column, such as ``A1``, in lower case to the index of its row."""
    cells = (row[0].text.strip().lower() if 0 in row else "" for row in rows)
    return {text: row_index for row_index, text in enumerate(cells) if _ROW_NAME.fullmatch(text)}


def _find_issue_column(
    header: dict[int, str], rows: Sequence[dict[int, list[MentionWithRole]]], excluded_columns: set[int]
) -> int:
    """Return the index of the column that holds each row's own issue, or -1 if there is none.

    Of the columns with items, it is the first with a header such as "Issue", or else the first that has an
    item in at least half of the rows.
    """
    item_counts = Counter(
        column_index
        for row in rows
        for column_index in row
        if any(role in _OWN_ITEM_ROLES for _, role in row[column_index])
    )
    columns = [
        column_index
        for column_index in sorted(item_counts.keys() - excluded_columns)
        if not _REMARK_HEADER.search(header.get(column_index, ""))
    ]
    issue_headed_columns = (
        column_index for column_index in columns if _ISSUE_HEADER.search(header.get(column_index, ""))
    )
    return next(
        issue_headed_columns,
        next((column_index for column_index in columns if 2 * item_counts[column_index] >= len(rows)), -1),
    )


def _read_row_numbers_or_names_in_cell(cell: VisibleLine) -> list[str]:
    """Return the row numbers or names in a cell that contains nothing else, such as ``1, 2``, ``1-3`` or ``A1``."""

    def expand_range(ends: re.Match[str]) -> str:
        return " ".join(map(str, range(int(ends[1]), int(ends[2]) + 1)))

    words = _NUMBER_RANGE.sub(expand_range, cell.text.lower()).replace(",", " ").split()
    return words if all(word.isdecimal() or _ROW_NAME.fullmatch(word) for word in words) else []
