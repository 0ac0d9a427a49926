"""Accounts for every word in a column of dependencies, and for unknown ids in prose, so that a split drops none."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field

from bot.text.entries import Outline
from bot.text.markdown.document import Document
from bot.text.mentions import Mention
from bot.text.order.cells import CHOICE, DependencyCells, split_cell
from bot.text.order.names import NAME, Names
from bot.text.order.sections import Passage, Sections
from bot.text.order.wording import find_missing_names
from bot.text.plan.numbering import PHASE
from bot.text.plan.places import Place
from bot.text.relations import Grammar, folded

_NOTHING = re.compile(
    r"(?:(?:none|nothing|no|non|aucune?|rien|neant|sans|pas de|n ?a|nil|0)"
    r"(?: (?:depend[ae]nc\w+|deps|prerequis\w*|blockers?))?|independ[ae]nte?)?"
)
_EVERYTHING = re.compile(
    r"(?:all|everything|tout|toutes|tous)"
    r"(?: (?:of|the|above|previous|preceding|prior|others?|else|tasks|rows|steps|phases"
    r"|les?|taches|lignes|etapes|lots|autres|reste|precedente?s|ce qui precede|ci dessus))*"
)
_LEAD_IN = re.compile(r"^(?:(?:after|apres|the|end of|la|le|les|fin de) )+", re.IGNORECASE)
_DESCRIPTION = re.compile(r"[^,0-9]*(?=,|$)")
"""The words after a name, as in "T1 Schema" or "Phase 1 complete"."""


@dataclass(slots=True)
class Awaited:
    """What the cells of one row, or the words about one task, say that it waits for."""

    rows: list[int] = field(default_factory=list)
    """The starts of entries."""
    all_above: bool = False
    items: list[str] = field(default_factory=list)
    """Names such as ``api#1``, which may or may not exist."""
    unclear: list[str] = field(default_factory=list)
    """The words that name nothing in the plan."""


def read_awaited(
    document: Document, grammar: Grammar, outline: Outline, places: Sequence[Place]
) -> dict[int, Awaited]:
    """Read what each entry waits for, by its start."""
    sections = Sections(document, grammar, outline)
    names = Names(sections.all, grammar)
    phases = {place.line.start: _read_phase_cell(place) for place in places}
    for section in sections.all:
        if section.entry is not None and (
            phase := phases.get(outline.entries[section.entry].start)
        ):
            names.add_label((phase["kind"].lower(), phase["nth"]), section)
    cells = DependencyCells(names, sections.passages)
    found: dict[int, Awaited] = {}
    for passage in sections.passages:
        if passage.awaited and passage.section.entry is not None:
            awaited = found.setdefault(passage.start, Awaited())
            positions = _read_cell(passage, names, cells, awaited)
            awaited.rows += (outline.entries[position].start for position in positions)
        else:
            for nodes, name in find_missing_names(passage, names):
                for entry in (outline.entries[node] for node in nodes if isinstance(node, int)):
                    found.setdefault(entry.start, Awaited()).unclear.append(name)
    return found


def _read_phase_cell(place: Place) -> re.Match[str] | None:
    """Read the phase that a column such as Phase or Sprint gives a row."""
    for cell in place.cells:
        if cell.header and PHASE.fullmatch(f"{cell.header.text} 1"):
            return PHASE.match(cell.words) or PHASE.match(f"{cell.header.text} {cell.words}")
    return None


def _read_cell(
    passage: Passage, names: Names, cells: DependencyCells, awaited: Awaited
) -> list[int]:
    """Return the positions of the entries that the cell names, and note all else in ``awaited``."""
    if CHOICE.search(passage.awaited):
        awaited.unclear.append(passage.awaited)
        return []
    nodes = [*cells.find_by_words(passage.awaited, passage)]
    others: list[str] = []
    parts = [] if nodes else split_cell(passage.awaited)
    for part in parts:
        words = " ".join(re.findall(r"\w+|\?", folded(part) + "?" * ("?" in part)))
        if _EVERYTHING.fullmatch(words):
            awaited.all_above = True
        elif rows := cells.find_by_words(part, passage):
            nodes += rows
        elif not _NOTHING.fullmatch(words):
            others.append(_LEAD_IN.sub("", part))
    text = ", ".join(others)  # In "phases 1 and 2", the parts belong together.
    items = [name["item"] for name in NAME.finditer(text) if name["item"]]
    for group in reversed(names.find_groups(text, passage.section)):
        description = None if group.is_bare else _DESCRIPTION.match(text, group.end)
        before = text[: group.begin]
        after = text[description.end() if description else group.end :]
        if not re.search(r"[^\W\d]{2} $", before) and not re.match(r" ?\w", after):
            nodes += group.nodes
            text = f"{before},{after}"
    items += (_write_name(node) for node in nodes if isinstance(node, Mention))
    awaited.items += dict.fromkeys(items)
    text = NAME.sub(lambda name: "" if name["item"] else name[0], text)
    awaited.unclear += (part.strip() for part in text.split(",") if re.search(r"[\w?]", part))
    return [node for node in nodes if isinstance(node, int)]


def _write_name(mention: Mention) -> str:
    return f"{'/'.join(filter(None, (mention.owner, mention.repo)))}#{mention.number}"
