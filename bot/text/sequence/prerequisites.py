"""Reads what each task of a plan waits for, so that a split loses no dependency.

It accounts for every word in a table's column of dependencies, and for unknown task IDs in prose.
"""

import re
from collections.abc import Sequence

from msgspec import Struct, field

from bot.text.entries import PlanOutline
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import MarkdownDocument
from bot.text.mentions import ItemMention
from bot.text.plan.line_hierarchy import LineWithAncestors
from bot.text.plan.numbering import PHASE_NAME
from bot.text.relations import GrammarSettings, normalize_words
from bot.text.sequence.dependency_cells import OR_SEPARATOR, DependencyCellReader, split_dependency_cell
from bot.text.sequence.dependency_phrases import find_dependencies_on_missing_tasks
from bot.text.sequence.names import WORK_NAME, WorkNameIndex
from bot.text.sequence.sections import LineOrCellPassage, SectionTree

_NO_DEPENDENCIES = compile_lazily(
    r"(?:(?:none|nothing|no|non|aucune?|rien|neant|sans|pas de|n ?a|nil|0)"
    r"(?: (?:depend[ae]nc\w+|deps|prerequis\w*|blockers?))?|independ[ae]nte?)?"
)
_ALL_PREVIOUS_TASKS = compile_lazily(
    r"(?:all|everything|tout|toutes|tous)"
    r"(?: (?:of|the|above|previous|preceding|prior|others?|else|tasks|rows|steps|phases"
    r"|les?|taches|lignes|etapes|lots|autres|reste|precedente?s|ce qui precede|ci dessus))*"
)
_LEADING_FILLER = compile_lazily(r"^(?:(?:after|apres|the|end of|la|le|les|fin de) )+", re.IGNORECASE)
_DESCRIPTION_AFTER_NAME = compile_lazily(r"[^,0-9]*(?=,|$)")
"""Matches the words after a name, as in "T1 Schema" or "Phase 1 complete"."""


class TaskPrerequisites(Struct):
    """What one task waits for, according to the cells of its row or to the prose about it."""

    rows: list[int] = field(default_factory=list)
    """The start offsets of the entries that the task waits for."""
    all_above: bool = False
    """Whether the task waits for all tasks above it."""
    items: list[str] = field(default_factory=list)
    """The names of the items that the task waits for, such as ``api#1``. These items may or may not exist."""
    unclear: list[str] = field(default_factory=list)
    """The words that state a dependency but name nothing in the plan."""


def read_prerequisites(
    document: MarkdownDocument, grammar: GrammarSettings, outline: PlanOutline, places: Sequence[LineWithAncestors]
) -> dict[int, TaskPrerequisites]:
    """Return what each entry waits for, keyed by the entry's start offset."""
    sections = SectionTree(document, grammar, outline)
    names = WorkNameIndex(sections.all, grammar)
    phases = {place.line.start: _read_phase_cell(place) for place in places}
    for section in sections.all:
        if section.entry is not None and (phase := phases.get(outline.entries[section.entry].start)):
            names.add_section_alias((phase["kind"].lower(), phase["nth"]), section)
    cells = DependencyCellReader(names, sections.passages)
    prerequisites_by_start: dict[int, TaskPrerequisites] = {}
    for passage in sections.passages:
        if passage.awaited and passage.section.entry is not None:
            prerequisites = prerequisites_by_start.setdefault(passage.start, TaskPrerequisites())
            positions = _read_dependency_cell(passage, names, cells, prerequisites)
            prerequisites.rows += (outline.entries[position].start for position in positions)
        else:
            for nodes, name in find_dependencies_on_missing_tasks(passage, names):
                for entry in (outline.entries[node] for node in nodes if isinstance(node, int)):
                    prerequisites_by_start.setdefault(entry.start, TaskPrerequisites()).unclear.append(name)
    return prerequisites_by_start


def _read_phase_cell(place: LineWithAncestors) -> re.Match[str] | None:
    """Return the phase that a column such as Phase or Sprint assigns to a table's row, or None."""
    for cell in place.cells:
        if cell.header and PHASE_NAME.fullmatch(f"{cell.header.text} 1"):
            return PHASE_NAME.match(cell.words) or PHASE_NAME.match(f"{cell.header.text} {cell.words}")
    return None


def _read_dependency_cell(
    passage: LineOrCellPassage, names: WorkNameIndex, cells: DependencyCellReader, prerequisites: TaskPrerequisites
) -> list[int]:
    """Return the indices of the entries that a cell of dependencies names, and record its other words in
    ``prerequisites``.
    """
    if OR_SEPARATOR.search(passage.awaited):
        prerequisites.unclear.append(passage.awaited)
        return []
    nodes = [*cells.find_rows_by_file_or_title(passage.awaited, passage)]
    unresolved_parts: list[str] = []
    parts = [] if nodes else split_dependency_cell(passage.awaited)
    for part in parts:
        words = " ".join(re.findall(r"\w+|\?", normalize_words(part) + "?" * ("?" in part)))
        if _ALL_PREVIOUS_TASKS.fullmatch(words):
            prerequisites.all_above = True
        elif rows := cells.find_rows_by_file_or_title(part, passage):
            nodes += rows
        elif not _NO_DEPENDENCIES.fullmatch(words):
            unresolved_parts.append(_LEADING_FILLER.sub("", part))
    text = ", ".join(unresolved_parts)  # In "phases 1 and 2", the parts belong together.
    items = [name["item"] for name in WORK_NAME.finditer(text) if name["item"]]
    for group in reversed(names.find_work_name_groups(text, passage.section)):
        description = None if group.is_bare else _DESCRIPTION_AFTER_NAME.match(text, group.end)
        before = text[: group.begin]
        after = text[description.end() if description else group.end :]
        if not re.search(r"[^\W\d]{2} $", before) and not re.match(r" ?\w", after):
            nodes += group.nodes
            text = f"{before},{after}"
    items += (_format_item_reference(node) for node in nodes if isinstance(node, ItemMention))
    prerequisites.items += dict.fromkeys(items)
    text = WORK_NAME.sub(lambda name: "" if name["item"] else name[0], text)
    prerequisites.unclear += (part.strip() for part in text.split(",") if re.search(r"[\w?]", part))
    return [node for node in nodes if isinstance(node, int)]


def _format_item_reference(mention: ItemMention) -> str:
    return f"{'/'.join(filter(None, (mention.owner, mention.repo)))}#{mention.number}"
