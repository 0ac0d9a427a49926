"""Finds the relation that a table states for the items in its cells, through its header or the first cell of
a row, if it states any.
"""

from collections.abc import Iterator, Sequence
from copy import replace
from itertools import pairwise

from bot.basics.record import Record
from bot.text.bot_address import find_line_bounds
from bot.text.markdown.document import VisibleLine
from bot.text.phrases import MEANS_CONTAINS
from bot.text.relations import DirectedRelation, GrammarSettings
from bot.text.sentences.labels import parse_relation_from_label_tokens, refers_to_own_item
from bot.text.sentences.tokens import ITEM, ReferenceStyle, Token
from bot.text.sentences.word_lists import DEMONSTRATIVES, make_word_set

_STATUS_HEADER_WORDS = make_word_set("status state result statut etat resultat")
"""Words in the header of the last column that show that each row is about the thing in its first cell."""


class TokenizedCell(Record):
    """A table cell that is not empty, with its tokens."""

    line: VisibleLine
    words: Sequence[Token]

    @property
    def has_item_reference(self) -> bool:
        """Whether the cell has a mention or a lookalike. A URL that looks like no item does not count."""
        return any(word.word == ITEM and word.naming is not ReferenceStyle.ADDRESS for word in self.words)


class CellRelation(Record):
    """What a table states about the items in one cell."""

    cell: TokenizedCell
    word: DirectedRelation | None = None
    """The relation that the table states for the items of ``cell``, if any."""
    others: bool = False
    """Whether the cell's row is about other items than the text's own."""
    unclear: bool = False
    """Whether the cell's row is about something that may not be the text's own item."""


def parse_relations_of_table_cells(
    cells: Sequence[TokenizedCell], source: str, grammar: GrammarSettings, above: DirectedRelation | None
) -> Iterator[CellRelation]:
    """Yield a statement for each of ``cells`` that names items, according to the table that the cell belongs to.

    ``above`` is the relation that the line or heading above the tables states for the first item of each row.
    """
    cell_by_start = {cell.line.start: cell for cell in cells}
    for lines in group_cells_into_tables([cell.line for cell in cells], source):
        table = [[cell_by_start[line.start] for line in row] for row in lines]
        header = {
            find_column_index(cell.line, source): parse_relation_from_label_tokens(cell.words, grammar)
            for cell in table[0]
        }
        columns = list(header.values())
        lists_sub_issues = len(columns) > 1 and columns[0] == MEANS_CONTAINS  # each row is about the sub-issue in it
        only_relation_columns = None not in columns and not lists_sub_issues
        has_status_column = any(token.word in _STATUS_HEADER_WORDS for token in table[0][-1].words)
        for row in table:
            row_header = {} if row is table[0] else header
            statements = _parse_relations_in_row(
                row, row_header, source, grammar, only_relation_columns=only_relation_columns
            )
            first = next((cell for cell in row if cell.has_item_reference), None) if above is not None else None
            if first is not None and row_header.get(find_column_index(first.line, source)) is not None:
                first = None
            for statement in statements:
                if statement.cell is first:
                    yield CellRelation(statement.cell, above)
                elif has_status_column and statement.word is None and not _row_mentions_own_item(row):
                    yield replace(statement, unclear=True)
                else:
                    yield statement


def _row_mentions_own_item(row: Sequence[TokenizedCell]) -> bool:
    return any(token.word in DEMONSTRATIVES for cell in row for token in cell.words)


def _parse_relations_in_row(
    row: Sequence[TokenizedCell],
    header: dict[int, DirectedRelation | None],
    source: str,
    grammar: GrammarSettings,
    *,
    only_relation_columns: bool,
) -> Iterator[CellRelation]:
    """Yield a statement for each cell of ``row`` that names items.

    ``only_relation_columns`` says that every column is a relation, so that all rows are about the text's own
    item.
    """
    first = row[0]
    item_cells = [cell for cell in row if cell.has_item_reference]
    row_relation = _parse_relation_of_two_cell_row(row, grammar)
    is_about_own_item = only_relation_columns or any(refers_to_own_item(cell.words) for cell in row)
    denied = any([word.word for word in cell.words] in (["no"], ["non"]) for cell in row)
    for cell in item_cells:
        word = header.get(find_column_index(cell.line, source))
        if is_about_own_item:
            yield CellRelation(cell, word)
        elif row_relation is not None:
            yield CellRelation(cell, row_relation)  # "| Blocked by | #3 |", "| #3 | blocks this issue |"
        elif cell is first and word is not None and word.inverse:
            yield CellRelation(cell, word)  # a column of sub-issues, with more about each
        else:
            yield CellRelation(cell, others=denied or len(item_cells) > 1, unclear=len(row) > 2)


def _parse_relation_of_two_cell_row(row: Sequence[TokenizedCell], grammar: GrammarSettings) -> DirectedRelation | None:
    """Return the relation that one cell of a row with two cells states for the items in the other cell, or None."""
    if len(row) != 2 or row[0].has_item_reference == row[1].has_item_reference:
        return None
    cell = row[1] if row[0].has_item_reference else row[0]
    mentions_own_item = any(word.word in DEMONSTRATIVES for word in cell.words)
    return parse_relation_from_label_tokens(cell.words, grammar) if cell is row[0] or mentions_own_item else None


def group_cells_into_tables(cells: Sequence[VisibleLine], source: str) -> Iterator[list[list[VisibleLine]]]:
    """Yield the tables that ``cells`` belong to, each as a list of rows of cells."""
    rows: dict[int, list[VisibleLine]] = {}
    for cell in cells:
        rows.setdefault(find_line_bounds(source, cell.start)[0], []).append(cell)
    starts = list(rows)
    table = [rows[starts[0]]]
    for previous_start, start in pairwise(starts):
        if source[previous_start:start].count("\n") > 2 or not source[previous_start:start].strip():
            yield table
            table = []
        table.append(rows[start])
    yield table


def find_column_index(cell: VisibleLine, source: str) -> int:
    """Return the index of the column of ``cell``.

    It is counted by the bars before the cell, since empty cells are left out of the parsed text.
    """
    start, _ = find_line_bounds(source, cell.start)
    before = source[start : cell.start].lstrip().replace("\\|", "")
    return before.count("|") - before.startswith("|")
