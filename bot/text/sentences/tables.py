"""What a table says of the items in its cells: by its header, by the first cell of a row, or nothing."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise

from bot.text.address import whole_row
from bot.text.markdown.document import Line
from bot.text.phrases import PARTS
from bot.text.relations import Grammar, RelationWord
from bot.text.sentences.labels import is_self, label
from bot.text.sentences.tokens import ITEM, Naming, Token
from bot.text.sentences.word_lists import SELF, words

_STATUS = words("status state result statut etat resultat")
"""Above the last column, these show that each row is about the thing in its first cell."""


@dataclass(frozen=True, slots=True)
class Cell:
    """A cell that is not empty."""

    line: Line
    words: Sequence[Token]

    @property
    def names(self) -> bool:
        return any(word.word == ITEM and word.naming is not Naming.ADDRESS for word in self.words)


@dataclass(frozen=True, slots=True)
class Noted:
    """``word``: what is said of the items of ``cell``. ``others``: its row is about other items.

    ``unclear``: its row is about something that may not be this item.
    """

    cell: Cell
    word: RelationWord | None = None
    others: bool = False
    unclear: bool = False


def noted(
    cells: Sequence[Cell], source: str, grammar: Grammar, above: RelationWord | None
) -> Iterator[Noted]:
    """What the tables of ``cells`` say of the cells that name items.

    ``above``: what the line or heading above them says of the first item of each row.
    """
    of = {cell.line.start: cell for cell in cells}
    for lines in tables_of([cell.line for cell in cells], source):
        table = [[of[line.start] for line in row] for row in lines]
        header = {column_of(cell.line, source): label(cell.words, grammar) for cell in table[0]}
        columns = list(header.values())
        parts = len(columns) > 1 and columns[0] == PARTS  # each row is about the sub-issue in it
        own = None not in columns and not parts
        reports = any(token.word in _STATUS for token in table[0][-1].words)
        for row in table:
            over = {} if row is table[0] else header
            notes = _row(row, over, source, grammar, own=own)
            first = next((cell for cell in row if cell.names), None) if above is not None else None
            if first is not None and over.get(column_of(first.line, source)) is not None:
                first = None
            for note in notes:
                if note.cell is first:
                    yield Noted(note.cell, above)
                elif reports and note.word is None and not _speaks_of_this(row):
                    yield replace(note, unclear=True)
                else:
                    yield note


def _speaks_of_this(row: Sequence[Cell]) -> bool:
    return any(token.word in SELF for cell in row for token in cell.words)


def _row(
    row: Sequence[Cell],
    header: dict[int, RelationWord | None],
    source: str,
    grammar: Grammar,
    *,
    own: bool,
) -> Iterator[Noted]:
    """``own``: every column is a relation, so all rows are about this item."""
    first = row[0]
    naming = [cell for cell in row if cell.names]
    field = _field(row, grammar)
    of_this = own or any(is_self(cell.words) for cell in row)
    denied = any([word.word for word in cell.words] in (["no"], ["non"]) for cell in row)
    for cell in naming:
        word = header.get(column_of(cell.line, source))
        if of_this:
            yield Noted(cell, word)
        elif field is not None:
            yield Noted(cell, field)  # "| Blocked by | #3 |", "| #3 | blocks this issue |"
        elif cell is first and word is not None and word.inverse:
            yield Noted(cell, word)  # a column of sub-issues, with more about each
        else:
            yield Noted(cell, others=denied or len(naming) > 1, unclear=len(row) > 2)


def _field(row: Sequence[Cell], grammar: Grammar) -> RelationWord | None:
    """What one of the two cells of a row says of the items in the other."""
    if len(row) != 2 or row[0].names == row[1].names:
        return None
    cell = row[1] if row[0].names else row[0]
    of_this = any(word.word in SELF for word in cell.words)
    return label(cell.words, grammar) if cell is row[0] or of_this else None


def tables_of(cells: Sequence[Line], source: str) -> Iterator[list[list[Line]]]:
    """The cells, by table and row."""
    rows: dict[int, list[Line]] = {}
    for cell in cells:
        rows.setdefault(whole_row(source, cell.start)[0], []).append(cell)
    starts = list(rows)
    table = [rows[starts[0]]]
    for above, start in pairwise(starts):
        if source[above:start].count("\n") > 2 or not source[above:start].strip():
            yield table
            table = []
        table.append(rows[start])
    yield table


def column_of(cell: Line, source: str) -> int:
    """The column of ``cell``, counted by the bars before it, since empty cells are left out."""
    start, _ = whole_row(source, cell.start)
    before = source[start : cell.start].lstrip().replace("\\|", "")
    return before.count("|") - before.startswith("|")
