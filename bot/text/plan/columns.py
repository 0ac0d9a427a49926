"""What the columns of a table of work hold, by their headers. English and French."""

import re
from collections.abc import Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import Line
from bot.text.plan.places import Cell
from bot.text.plan.table import is_dependency_column
from bot.text.relations import folded

WORK = compile_lazily(
    r"\b(?:actions?|tasks?|taches?|deliverables?|livrables?|steps?|etapes?|work|travail|travaux"
    r"|chantiers?|epics?|prds?|phases?|milestones?|jalons?|lots?|sprints?|to ?do|a faire)\b"
)
THING = compile_lazily(
    r"\b(?:files?|fichiers?|documents?|modules?|components?|composants?|features?|fonctionnalites?"
    r"|items?|changes?|modifications?|story|stories|scripts?|versions?|what|quoi)\b"
)
"""Such a column is work only under a heading of work."""
TITLE = compile_lazily(r"\b(?:title|titre|name|nom|intitule|summary|resume)\b")
DESCRIPTION = compile_lazily(r"\b(?:description|contenu|content|objectif|goal|objet)\b")
STATUS = compile_lazily(r"\b(?:status|state|statut|etat|done|fait|progress|avancement)\b")
OWNER = compile_lazily(r"^\W*(?:owner|assignee|who|by|responsable|qui|par)\W*$")
REPOSITORY = compile_lazily(r"^\W*(?:repos?|repository|depots?)\W*$")
_LABEL = compile_lazily(r"\W*(?:[^\W\d]{1,9}[ -]?)?[0-9][0-9.]*[a-z]?\W*|\W*\w?\W*")
"""A cell that only numbers its row, such as ``EPIC-02``, or has only a sign."""


def has_column(header: Sequence[Line], kind: re.Pattern[str]) -> bool:
    return any(kind.search(folded(cell.text)) for cell in header)


def find_cell(cells: Sequence[Cell], kind: re.Pattern[str]) -> Cell | None:
    return next((cell for cell in cells if cell.header and has_column([cell.header], kind)), None)


def is_dependency_cell(cell: Cell) -> bool:
    return cell.header is not None and is_dependency_column(cell.header)


def choose_title_cells(cells: Sequence[Cell]) -> list[Cell]:
    """Choose the cells that name a row: its id if it has one, and the words that say what to do."""
    usable = [
        cell
        for cell in cells
        if not (
            is_dependency_cell(cell) or find_cell([cell], STATUS) or find_cell([cell], REPOSITORY)
        )
    ]
    worded = [cell for cell in usable if not _LABEL.fullmatch(cell.words)]
    if not worded:
        return usable[:1] or [cells[0]]
    candidates = (find_cell(worded, kind) for kind in (TITLE, WORK, THING, DESCRIPTION))
    chosen = [next(filter(None, candidates), worded[0])]
    if " " not in chosen[0].words:  # "Create", or the name of a file
        others = [cell for cell in worded if cell is not chosen[0]]
        candidates = (find_cell(others, kind) for kind in (THING, DESCRIPTION))
        chosen += [*filter(None, candidates)][:1]
    has_id = usable[0] not in worded and re.search(r"[^\W\d].*[0-9]|[0-9]\.[0-9]", usable[0].words)
    return [usable[0], *chosen] if has_id else chosen
