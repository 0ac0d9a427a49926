"""The rows of a table in a plan: which item each one is, and what it waits for."""

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import Line
from bot.text.mentions import Mention
from bot.text.relations import Grammar, folded
from bot.text.roles import Named, Role, is_choice, roles
from bot.text.sentences.tables import column_of
from bot.text.unknown_roles import find_unknown_roles

_NUMBERS = compile_lazily(r"#|n[or°]?\.?|id|step|order|etape|ordre")
_ISSUES = compile_lazily(
    r"\b(?:(?:sub ?)?issues?|tickets?|prs?|pull requests?|tracking|suivi|epics?)\b"
)
_REQUIRES = compile_lazily(
    r"\b(?:blocked (?:by|on)|blockers?|depend\w*|deps|requires|needs|after|waits for|prerequi\w+|bloquee? par|apres)\b"
)
_TRACKING = compile_lazily(r"\b(?:status|state|owner|assignee|tasks?|phase|statut|etat|taches?)\b")
_REMARKS = compile_lazily(
    r"\b(?:related|see|notes?|remarks?|comments?|refs?|references?|blocks|parent|part of|remarques?)\b"
)
_NUMBER = compile_lazily(r"#?([0-9]{1,4})\.?")
_NAME = compile_lazily(r"[a-z]{1,3}[0-9]{1,4}")
_RANGE = compile_lazily(r"\b([0-9]{1,2}) ?[-–] ?([0-9]{1,2})\b")
_BLOCKS = compile_lazily(r"(?:un)?blocks|(?:de)?bloque")
_OWN = (Role.FIRST, Role.APART)


@dataclass(frozen=True, slots=True)
class Row:
    """``named``: the items that it names, without ``numbers``, which look like items but mean rows."""

    cells: Sequence[Line]
    named: tuple[Named, ...]
    numbers: tuple[Mention, ...]
    requires: tuple[Mention, ...]
    alternatives: tuple[tuple[Mention, ...], ...] = ()
    """This field and the next two are those of an entry."""
    unknown: bool = False
    requires_unknown: bool = False


def is_tracking_table(header: Sequence[Line]) -> bool:
    """Whether a table has a column for the status, owner or dependencies of its rows."""
    return any(is_dependency_column(cell) or _TRACKING.search(folded(cell.text)) for cell in header)


def is_dependency_column(header: Line) -> bool:
    return bool(_REQUIRES.search(folded(header.text)))


def table_rows(table: Sequence[Sequence[Line]], source: str, grammar: Grammar) -> list[Row]:
    """The first row of ``table`` is its header. Only mentions in the column of issues get the role ``FIRST``."""
    header = {column_of(cell, source): folded(cell.text) for cell in table[0]}
    rows = [{column_of(cell, source): cell for cell in row} for row in table[1:]]
    named = [{at: [*roles(cell, source, grammar)] for at, cell in row.items()} for row in rows]
    numbered = _row_numbers(header, rows)
    waits = {at for at, words in header.items() if _REQUIRES.search(words)}
    column = _issue_column(header, named, waits | ({0} if numbered else set()))
    blocks = {at for at, words in header.items() if _BLOCKS.fullmatch(words)}
    issue_columns = {column, *(at for at in header if _ISSUES.search(header[at]))} - waits
    labels = {str(number): nth for number, nth in numbered.items()} | _row_names(rows)
    own = [[one for one, role in row.get(column, ()) if role in _OWN] for row in named]
    issues = {one for row in own for one in row}
    found = [Row(table[0], (), (), ())]
    for nth, row in enumerate(named):
        row_mentions = [
            (one, _role(role, at, column, waits, blocks)) for at in row for one, role in row[at]
        ]
        numbers = [
            one
            for at in row
            for one, _ in row[at]
            if one.repo is None and one.number in numbered and at != column
            if at == 0 or one not in issues
        ]
        starts = {one.start for one in numbers}
        after = [
            one.number
            for one, role in row_mentions
            if role is Role.REQUIRED and one.start in starts
        ]
        awaited = [numbered[number] for number in after if number in numbered]
        bare = (word for at in waits & rows[nth].keys() for word in _bare(rows[nth][at]))
        awaited += (labels[word] for word in bare if word in labels)
        kept = tuple((one, role) for one, role in row_mentions if one.start not in starts)
        requires = (one for required_row in awaited for one in own[required_row])
        cells = rows[nth]
        unknown = {at: find_unknown_roles(cell, source, grammar) for at, cell in cells.items()}
        found.append(
            Row(
                cells=table[nth + 1],
                named=kept,
                numbers=tuple(numbers),
                requires=tuple(requires),
                alternatives=tuple(
                    tuple(mention for mention, _ in row[at])
                    for at in sorted(waits & cells.keys())
                    if is_choice(cells[at].text)
                ),
                unknown=any(Role.FIRST in unknown.get(at, ()) for at in issue_columns),
                requires_unknown=any(map(unknown.get, waits)),
            )
        )
    return found


def _role(role: Role, at: int, column: int, waits: set[int], blocks: set[int]) -> Role:
    if at in waits or role is Role.REQUIRED:
        return Role.REQUIRED
    if at in blocks:
        return Role.BLOCKED
    return Role.FIRST if at == column and role in _OWN else Role.CITED


def _row_numbers(header: dict[int, str], rows: Sequence[dict[int, Line]]) -> dict[int, int]:
    """Number → row, if the first column numbers them: with ``1``, ``2`` …, or with ``#1``, ``#2`` … from one on."""
    cells = [row[0].text if 0 in row else "" for row in rows]
    numbers = {
        int(found[1]): nth for nth, one in enumerate(cells) if (found := _NUMBER.fullmatch(one))
    }
    if not _NUMBERS.fullmatch(header.get(0, "#")):
        return {}
    signed = any(cells[nth].startswith("#") for nth in numbers.values())
    counting = len(numbers) > 1 and [*numbers] == [*range(1, len(numbers) + 1)]
    return numbers if counting or not signed else {}


def _row_names(rows: Sequence[dict[int, Line]]) -> dict[str, int]:
    """Name → row, for first cells such as ``A1``."""
    cells = (row[0].text.strip().lower() if 0 in row else "" for row in rows)
    return {one: nth for nth, one in enumerate(cells) if _NAME.fullmatch(one)}


def _issue_column(
    header: dict[int, str], rows: Sequence[dict[int, list[Named]]], others: set[int]
) -> int:
    """The column of issues: the first so headed, else the first with an item in most rows; -1 if there is none."""
    filled = Counter(at for row in rows for at in row if any(role in _OWN for _, role in row[at]))
    columns = [
        at for at in sorted(filled.keys() - others) if not _REMARKS.search(header.get(at, ""))
    ]
    called = (at for at in columns if _ISSUES.search(header.get(at, "")))
    return next(called, next((at for at in columns if 2 * filled[at] >= len(rows)), -1))


def _bare(cell: Line) -> list[str]:
    """The row numbers or names in a cell that contains nothing else: ``1, 2``, ``1-3`` or ``A1``."""

    def spelled(ends: re.Match[str]) -> str:
        return " ".join(map(str, range(int(ends[1]), int(ends[2]) + 1)))

    words = _RANGE.sub(spelled, cell.text.lower()).replace(",", " ").split()
    return words if all(one.isdecimal() or _NAME.fullmatch(one) for one in words) else []
