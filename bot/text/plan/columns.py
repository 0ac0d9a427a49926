"""Classifies the columns of a table of work by their headers. It understands English and French."""

import re
from collections.abc import Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import VisibleLine
from bot.text.plan.line_hierarchy import CellWithHeader
from bot.text.plan.table import is_dependency_column, read_column_name

WORK_HEADER = compile_lazily(
    r"\b(?:actions?|tasks?|taches?|deliverables?|livrables?|steps?|etapes?|work|travail|travaux"
    r"|chantiers?|epics?|prds?|phases?|milestones?|jalons?|lots?|sprints?|to ?do|a faire)\b"
)
ARTIFACT_HEADER = compile_lazily(
    r"\b(?:files?|fichiers?|documents?|modules?|components?|composants?|features?|fonctionnalites?"
    r"|items?|changes?|modifications?|story|stories|scripts?|versions?|what|quoi)\b"
)
"""Matches headers such as "File" or "Component". Such a column lists work only under a heading of work."""
TITLE_HEADER = compile_lazily(r"\b(?:title|titre|name|nom|intitule|summary|resume)\b")
DESCRIPTION_HEADER = compile_lazily(r"\b(?:description|contenu|content|objectif|goal|objet)\b")
STATUS_HEADER = compile_lazily(r"\b(?:status|state|statut|etat|done|fait|progress|avancement)\b")
OWNER_HEADER = compile_lazily(r"^\W*(?:owner|assignee|who|by|responsable|qui|par)\W*$")
REPOSITORY_HEADER = compile_lazily(r"^\W*(?:repos?|repository|depots?)\W*$")
_ATTRIBUTE_HEADER = compile_lazily(rf"\b(?:prio\w*|effort|size|taille|type|risk|risque|date)\b|{OWNER_HEADER.pattern}")
_ID_OR_SYMBOL_CELL = compile_lazily(r"\W*(?:[^\W\d]{1,9}[ -]?)?[0-9][0-9.]*[a-z]?\W*|\W*\w?\W*")
"""Matches a cell that only numbers its row, such as ``EPIC-02``, or that has only a symbol."""


def has_column_matching_header(header: Sequence[VisibleLine], pattern: re.Pattern[str]) -> bool:
    """Return whether any cell of ``header`` matches ``pattern``."""
    return any(pattern.search(read_column_name(cell)) for cell in header)


def find_cell_by_header(cells: Sequence[CellWithHeader], pattern: re.Pattern[str]) -> CellWithHeader | None:
    """Return the first of ``cells`` whose column header matches ``pattern``, or None."""
    return next((cell for cell in cells if cell.header and has_column_matching_header([cell.header], pattern)), None)


def is_dependency_cell(cell: CellWithHeader) -> bool:
    return cell.header is not None and is_dependency_column(cell.header)


def choose_title_cells(cells: Sequence[CellWithHeader]) -> list[CellWithHeader]:
    """Choose the cells that form the title of a row: its ID if it has one, and the words that say what to do."""
    usable = [
        cell
        for cell in cells
        if not (
            is_dependency_cell(cell)
            or find_cell_by_header([cell], STATUS_HEADER)
            or find_cell_by_header([cell], REPOSITORY_HEADER)
        )
    ]
    text_cells = [cell for cell in usable if not _ID_OR_SYMBOL_CELL.fullmatch(cell.words)]
    if not text_cells:
        return usable[:1] or [cells[0]]
    candidates = (
        find_cell_by_header(text_cells, pattern)
        for pattern in (TITLE_HEADER, WORK_HEADER, ARTIFACT_HEADER, DESCRIPTION_HEADER)
    )
    chosen = [next(filter(None, candidates), text_cells[0])]
    is_only_artifact = not any(
        find_cell_by_header(chosen, pattern) for pattern in (TITLE_HEADER, WORK_HEADER, DESCRIPTION_HEADER)
    )
    earlier_cells = text_cells[: text_cells.index(chosen[0])]
    names = [cell for cell in earlier_cells if not find_cell_by_header([cell], _ATTRIBUTE_HEADER)]
    if is_only_artifact and names:  # A row's name comes before the files that it changes.
        chosen = names[:1]
    if " " not in chosen[0].words:  # "Create", or the name of a file
        others = [cell for cell in text_cells if cell is not chosen[0]]
        candidates = (find_cell_by_header(others, pattern) for pattern in (ARTIFACT_HEADER, DESCRIPTION_HEADER))
        chosen += [*filter(None, candidates)][:1]
    has_id = usable[0] not in text_cells and re.search(r"[^\W\d].*[0-9]|[0-9]\.[0-9]", usable[0].words)
    return [usable[0], *chosen] if has_id else chosen
