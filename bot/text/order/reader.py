"""Collects all that a plan says about the order of its work."""

import re
from collections.abc import Iterator

from bot.text.entries import Counts, Node, Ordering, Outline
from bot.text.markdown.document import Document
from bot.text.markdown.tasklists import find_fences
from bot.text.mentions import Mention, most_mentions
from bot.text.order.arrows import ARROW, STEP, read_arrows
from bot.text.order.cells import DependencyCells
from bot.text.order.drawings import read_drawing
from bot.text.order.mermaid import read_flowchart
from bot.text.order.names import Names, Pair
from bot.text.order.sections import LONGEST, Passage, Sections
from bot.text.order.sequences import Sequences
from bot.text.order.wording import AFTER, may_state_dependency, read_dependencies
from bot.text.relations import Grammar, unaccented
from bot.text.roles import Role, roles

MOST_NAMES = 5_000
"""The most entries and items that a plan's order may name, counted at each use. The rest is not read."""
_ABOUT_ORDER = re.compile(
    r"\b(?:order(?:ed|ing)?|ordre|sequenc\w+|dependency graph|critical path)\b", re.IGNORECASE
)
_LEGEND = re.compile(
    rf"(?:arrows?|fleches?|→|->).{{0,20}}(?:=|\bmeans?\b|signifie).{{0,4}}{AFTER.pattern}",
    re.IGNORECASE,
)
"""Matches "an arrow means depends on", which reverses the arrows."""
_THIS = re.compile(r"\b(?:this|here|ceci|cette|celle)\b", re.IGNORECASE)
_COMMENT = re.compile(r"<!--.*?(?:-->|\Z)", re.DOTALL)
_ROW = re.compile(r"([^\r\n]*)\r?\n")


def read_order(document: Document, grammar: Grammar, outline: Outline) -> list[Ordering]:
    """Read the order of the ``outline``'s entries, and of the items that the text names."""
    if len(outline.entries) + most_mentions(document.source) < 2:
        return []
    found: dict[Pair, Ordering] = {}
    # Replace an item by its entry where it has one, since the entry also knows when the item cannot be found.
    positions: dict[Node, Node] = {
        entry.stands[0]: position
        for position, entry in enumerate(outline.entries)
        if len(entry.stands) == 1 and entry.counts is Counts.EVERYWHERE
    }
    room = MOST_NAMES
    for ordering in _read_all(document, Sections(document, grammar, outline), grammar):
        room -= len(ordering.earlier) + len(ordering.later)
        if room < 0:
            break
        if not _is_stated(ordering, outline):
            earlier = tuple(positions.get(node, node) for node in ordering.earlier)
            later = tuple(positions.get(node, node) for node in ordering.later)
            found.setdefault(
                (earlier, later), Ordering(earlier, later, ordering.start, ordering.end)
            )
    return [*found.values()]


def may_state_order(source: str) -> bool:
    """Whether a text without a list may put the items that it names in order. It needs no parser."""
    return most_mentions(source) > 1 and bool(
        STEP.search(source) or may_state_dependency(unaccented(source))
    )


def find_ordered_mentions(
    document: Document, grammar: Grammar, outline: Outline
) -> Iterator[Mention]:
    """Find the items in lines such as "#2 → #3". Under "Dependencies" they say nothing about the plan itself."""
    starts = {ordering.start for ordering in outline.order}
    starts -= {entry.start for entry in outline.entries}
    own = {mention for entry in outline.entries for mention in entry.stands}
    for line in document.lines:
        if line.start in starts:
            named = [*roles(line, document.source, grammar)]
            begins_with_item = named and named[0][1] is Role.FIRST
            is_chain = begins_with_item and ARROW.search(line.text) and not _THIS.search(line.text)
            yield from (mention for mention, _ in named if is_chain or mention in own)


def _is_stated(ordering: Ordering, outline: Outline) -> bool:
    """Whether the later entries already require the earlier items, as ``(after #2)`` does."""
    return all(
        isinstance(node, int) and set[Node](outline.entries[node].requires) >= {*ordering.earlier}
        for node in ordering.later
    )


def _read_all(document: Document, sections: Sections, grammar: Grammar) -> Iterator[Ordering]:
    names = Names(sections.all, grammar)
    is_reversed = any(map(_reverses_arrows, sections.passages))
    for arrow in _read_all_arrows(document, sections, names):
        yield Ordering(arrow.later, arrow.earlier, arrow.start, arrow.end) if is_reversed else arrow
    sequences = Sequences(names, sections.all)
    cells = DependencyCells(names, sections.passages)
    for passage in sections.passages:
        for pair in cells.read(passage):
            yield Ordering(*pair, passage.start, passage.end)
        for pair in read_dependencies(passage, names):
            yield Ordering(*pair, passage.start, passage.end)
        for pair in sequences.read(passage):
            yield Ordering(*pair, passage.start, passage.end)


def _reverses_arrows(passage: Passage) -> bool:
    # "A → B means B depends on A" is the usual direction.
    is_usual = re.search(r"[→>] ?(\w+)\W+(?:means |signifie )?\1\b", passage.text)
    return bool(_LEGEND.search(passage.text)) and not is_usual


def _read_all_arrows(document: Document, sections: Sections, names: Names) -> Iterator[Ordering]:
    for passage in sections.passages:
        about_order = _is_about_order(passage)
        if about_order and ARROW.search(passage.text):
            counts_from_zero = re.search(r"(?<![\w.])0\b", passage.text)
            names.number_entries(passage.section, 0 if counts_from_zero else 1)
        for pair in read_arrows(passage.text, names, passage.section, about_order=about_order):
            yield Ordering(*pair, passage.start, passage.end)
    source = _COMMENT.sub(
        lambda comment: " " * len(comment[0]), document.source[: document.read_to]
    )
    for opening, closing in find_fences(source):
        rows = [*_ROW.finditer(source, opening.end(), closing.start())]
        texts = [unaccented(row[1][:LONGEST]) for row in rows]
        for index, pair in _read_block(opening[2].strip().lower(), texts, names):
            yield Ordering(*pair, *rows[index].span(1))


def _is_about_order(passage: Passage) -> bool:
    """Whether the passage or its heading speaks of nothing but an order, so that "1 → 2" is no change of a value."""
    section = passage.section
    if section.entry is not None:
        return False
    if not re.search(r"[a-z]", passage.text) and not section.is_listed:
        return True
    heading = section.parent if section.is_listed and section.parent else section
    return bool(_ABOUT_ORDER.search(passage.text) or _ABOUT_ORDER.search(heading.title))


def _read_block(language: str, rows: list[str], names: Names) -> Iterator[tuple[int, Pair]]:
    if language == "mermaid":
        yield from read_flowchart(rows, names)
    elif language in ("", "text", "txt", "plain", "plaintext", "ascii"):
        for index, row in enumerate(_complete_rows(rows)):
            only_numbers = not re.search(r"[a-z]", row)
            # Two blanks between names separate the columns of a drawing.
            for chain in re.split(r"(?<=[\w)]) {2,}(?=[\w#])", row):
                for pair in read_arrows(chain, names, None, about_order=only_numbers):
                    yield index, pair
        yield from read_drawing(rows, names)


def _complete_rows(rows: list[str]) -> Iterator[str]:
    """Put the start of the chain above before each row that begins with an arrow.

    The row may continue that chain or branch off it. Either way, it comes after the chain's start.
    """
    start = ""
    for row in rows:
        if ARROW.match(row.lstrip()):
            yield f"{start} {row.lstrip()}"
        else:
            start = ARROW.split(row)[0].strip()
            yield row
