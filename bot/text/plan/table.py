"""Reads the rows of a table in a plan: which item each row stands for, and what it waits for."""

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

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


@dataclass(frozen=True, slots=True)
class PlanTableRow:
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
    return any(is_dependency_column(cell) or _TRACKING_HEADER.search(normalize_words(cell.text)) for cell in header)


def is_dependency_column(header: VisibleLine) -> bool:
    return bool(_DEPENDENCY_HEADER.search(normalize_words(header.text)))


def read_table_rows(
    table: Sequence[Sequence[VisibleLine]], source: str, grammar: GrammarSettings
) -> list[PlanTableRow]:
    """Read each row of ``table``. Its first row is the header, for which the result has a row without mentions.

    Only the mentions in the column of issues get the role ``FIRST``.
    """
    header = {find_column_index(cell, source): normalize_words(cell.text) for cell in table[0]}
    rows = [{find_column_index(cell, source): cell for cell in row} for row in table[1:]]
    mentions_by_row = [
        {column_index: [*find_mention_roles(cell, source, grammar)] for column_index, cell in row.items()}
        for row in rows
    ]
    row_by_number = _index_rows_by_number(header, rows)
    dependency_columns = {column_index for column_index, words in header.items() if _DEPENDENCY_HEADER.search(words)}
    issue_column = _find_issue_column(header, mentions_by_row, dependency_columns | ({0} if row_by_number else set()))
    blocks_columns = {column_index for column_index, words in header.items() if _BLOCKS_HEADER.fullmatch(words)}
    issue_columns = {
        issue_column,
        *(column_index for column_index in header if _ISSUE_HEADER.search(header[column_index])),
    } - dependency_columns
    row_by_label = {str(number): row_index for number, row_index in row_by_number.items()} | _index_rows_by_name(rows)
    own_items = [
        [mention for mention, role in row.get(issue_column, ()) if role in _OWN_ITEM_ROLES] for row in mentions_by_row
    ]
    all_own_items = {mention for row in own_items for mention in row}
    parsed_rows = [PlanTableRow(table[0], (), (), ())]
    for row_index, row in enumerate(mentions_by_row):
        row_mentions = [
            (
                mention,
                _adjust_mention_role_for_column(role, column_index, issue_column, dependency_columns, blocks_columns),
            )
            for column_index in row
            for mention, role in row[column_index]
        ]
        numbers = [
            mention
            for column_index in row
            for mention, _ in row[column_index]
            if mention.repo is None and mention.number in row_by_number and column_index != issue_column
            if column_index == 0 or mention not in all_own_items
        ]
        number_starts = {mention.start for mention in numbers}
        required_numbers = [
            mention.number
            for mention, role in row_mentions
            if role is MentionRole.REQUIRED and mention.start in number_starts
        ]
        required_rows = [row_by_number[number] for number in required_numbers if number in row_by_number]
        bare_references = (
            word
            for column_index in dependency_columns & rows[row_index].keys()
            for word in _read_row_numbers_or_names_in_cell(rows[row_index][column_index])
        )
        required_rows += (row_by_label[word] for word in bare_references if word in row_by_label)
        item_mentions = tuple((mention, role) for mention, role in row_mentions if mention.start not in number_starts)
        requires = (mention for required_row in required_rows for mention in own_items[required_row])
        cells = rows[row_index]
        unknown_roles = {
            column_index: find_roles_of_unresolved_references(cell, source, grammar)
            for column_index, cell in cells.items()
        }
        parsed_rows.append(
            PlanTableRow(
                cells=table[row_index + 1],
                named=item_mentions,
                numbers=tuple(numbers),
                requires=tuple(requires),
                alternatives=tuple(
                    tuple(mention for mention, _ in row[column_index])
                    for column_index in sorted(dependency_columns & cells.keys())
                    if is_joined_by_or(cells[column_index].text)
                ),
                unknown=any(MentionRole.FIRST in unknown_roles.get(column_index, ()) for column_index in issue_columns),
                requires_unknown=any(map(unknown_roles.get, dependency_columns)),
            )
        )
    return parsed_rows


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
