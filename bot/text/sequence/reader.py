"""Collects all that a plan says about the order of its work."""

import re
from collections.abc import Iterator

from bot.text.entries import PlanOutline, PrecedenceConstraint, SequenceNode, WhereCountsAsWork
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import MarkdownDocument
from bot.text.markdown.tasklists import find_code_fence_pairs
from bot.text.mention_roles import MentionRole, find_mention_roles
from bot.text.mentions import ItemMention, count_possible_mentions
from bot.text.relations import GrammarSettings, strip_accents
from bot.text.sequence.arrows import ARROW, ARROW_OR_THEN, read_sequence_from_arrows
from bot.text.sequence.dependency_cells import DependencyCellReader
from bot.text.sequence.dependency_phrases import AFTER_PHRASE, may_state_dependency, read_dependency_phrases
from bot.text.sequence.drawings import read_sequence_from_ascii_drawing
from bot.text.sequence.mermaid import read_sequence_from_flowchart
from bot.text.sequence.names import SequencePair, WorkNameIndex
from bot.text.sequence.sections import MAX_PASSAGE_CHARS, LineOrCellPassage, SectionTree
from bot.text.sequence.sequences import StepSequenceReader

MAX_SEQUENCE_NODES = 5_000
"""The maximum number of entries and items that a plan's order may name, counting each use. The rest is not read."""
_SEQUENCE_KEYWORD = compile_lazily(
    r"\b(?:order(?:ed|ing)?|ordre|sequenc\w+|dependency graph|critical path)\b", re.IGNORECASE
)
_REVERSING_LEGEND = compile_lazily(
    rf"(?:arrows?|fleches?|→|->).{{0,20}}(?:=|\bmeans?\b|signifie).{{0,4}}{AFTER_PHRASE.pattern}", re.IGNORECASE
)
"""Matches "an arrow means depends on", which reverses the arrows."""
_SELF_REFERENCE = compile_lazily(r"\b(?:this|here|ceci|cette|celle)\b", re.IGNORECASE)
_HTML_COMMENT = compile_lazily(r"<!--.*?(?:-->|\Z)", re.DOTALL)
_ROW = compile_lazily(r"([^\r\n]*)\r?\n")


def read_stated_work_sequence(
    document: MarkdownDocument, grammar: GrammarSettings, outline: PlanOutline
) -> list[PrecedenceConstraint]:
    """Return the order that the text states for the entries of ``outline`` and for the items that it mentions."""
    if len(outline.entries) + count_possible_mentions(document.source) < 2:
        return []
    orderings: dict[SequencePair, PrecedenceConstraint] = {}
    # Replace an item by its entry where it has one, since the entry also knows when the item cannot be found.
    positions: dict[SequenceNode, SequenceNode] = {
        entry.stands[0]: position
        for position, entry in enumerate(outline.entries)
        if len(entry.stands) == 1 and entry.counts is WhereCountsAsWork.EVERYWHERE
    }
    remaining_nodes = MAX_SEQUENCE_NODES
    for ordering in _read_sequence_from_all_notations(document, SectionTree(document, grammar, outline), grammar):
        remaining_nodes -= len(ordering.earlier) + len(ordering.later)
        if remaining_nodes < 0:
            break
        if not _is_sequence_already_an_entry_dependency(ordering, outline):
            earlier = tuple(positions.get(node, node) for node in ordering.earlier)
            later = tuple(positions.get(node, node) for node in ordering.later)
            orderings.setdefault((earlier, later), PrecedenceConstraint(earlier, later, ordering.start, ordering.end))
    return [*orderings.values()]


def may_state_work_sequence(source: str) -> bool:
    """Return whether a text without a list may put the items that it mentions in order. This quick check does
    not parse the Markdown.
    """
    return count_possible_mentions(source) > 1 and bool(
        ARROW_OR_THEN.search(source) or may_state_dependency(strip_accents(source))
    )


def find_mentions_in_sequence_statements(
    document: MarkdownDocument, grammar: GrammarSettings, outline: PlanOutline
) -> Iterator[ItemMention]:
    """Yield the mentions in lines that state an order, such as "#2 → #3".

    Even under the heading "Dependencies", these mentions state nothing about the plan itself.
    """
    starts = {ordering.start for ordering in outline.sequence}
    starts -= {entry.start for entry in outline.entries}
    own_items = {mention for entry in outline.entries for mention in entry.stands}
    for line in document.lines:
        if line.start in starts:
            mention_roles = [*find_mention_roles(line, document.source, grammar)]
            begins_with_item = mention_roles and mention_roles[0][1] is MentionRole.FIRST
            is_chain = begins_with_item and ARROW.search(line.text) and not _SELF_REFERENCE.search(line.text)
            yield from (mention for mention, _ in mention_roles if is_chain or mention in own_items)


def _is_sequence_already_an_entry_dependency(ordering: PrecedenceConstraint, outline: PlanOutline) -> bool:
    """Return whether the later entries already require the earlier items, as an entry with ``(after #2)`` does."""
    return all(
        isinstance(node, int) and set[SequenceNode](outline.entries[node].requires) >= {*ordering.earlier}
        for node in ordering.later
    )


def _read_sequence_from_all_notations(
    document: MarkdownDocument, sections: SectionTree, grammar: GrammarSettings
) -> Iterator[PrecedenceConstraint]:
    """Yield the orderings from every notation: arrows and diagrams, cells of dependencies, phrases and sequences."""
    names = WorkNameIndex(sections.all, grammar)
    is_reversed = any(map(_is_legend_that_reverses_arrows, sections.passages))
    for arrow in _read_sequence_from_arrows_and_diagrams(document, sections, names):
        yield (PrecedenceConstraint(arrow.later, arrow.earlier, arrow.start, arrow.end) if is_reversed else arrow)
    sequences = StepSequenceReader(names, sections.all)
    cells = DependencyCellReader(names, sections.passages)
    for passage in sections.passages:
        for pair in cells.read_sequence_pairs(passage):
            yield PrecedenceConstraint(*pair, passage.start, passage.end)
        for pair in read_dependency_phrases(passage, names):
            yield PrecedenceConstraint(*pair, passage.start, passage.end)
        for pair in sequences.read_sequence_pairs(passage):
            yield PrecedenceConstraint(*pair, passage.start, passage.end)


def _is_legend_that_reverses_arrows(passage: LineOrCellPassage) -> bool:
    """Return whether ``passage`` is a legend which says that the arrows point from the later work to the
    earlier work.
    """
    if not _REVERSING_LEGEND.search(passage.text):
        return False
    # "A → B means B depends on A" is the usual direction.
    return not re.search(r"[→>] ?(\w+)\W+(?:means |signifie )?\1\b", passage.text)


def _read_sequence_from_arrows_and_diagrams(
    document: MarkdownDocument, sections: SectionTree, names: WorkNameIndex
) -> Iterator[PrecedenceConstraint]:
    """Yield the orderings that arrows state in the passages and in the code blocks of the text."""
    for passage in sections.passages:
        if not ARROW_OR_THEN.search(passage.text):
            continue
        about_sequence = _is_passage_about_work_sequence(passage)
        if about_sequence and ARROW.search(passage.text):
            counts_from_zero = re.search(r"(?<![\w.])0\b", passage.text)
            names.number_entries_by_position(passage.section, 0 if counts_from_zero else 1)
        for pair in read_sequence_from_arrows(passage.text, names, passage.section, about_sequence=about_sequence):
            yield PrecedenceConstraint(*pair, passage.start, passage.end)
    source = _HTML_COMMENT.sub(lambda comment: " " * len(comment[0]), document.source[: document.read_to])
    for opening, closing in find_code_fence_pairs(source):
        rows = [*_ROW.finditer(source, opening.end(), closing.start())]
        texts = [strip_accents(row[1][:MAX_PASSAGE_CHARS]) for row in rows]
        for index, pair in _read_sequence_from_code_block(opening[2].strip().lower(), texts, names):
            yield PrecedenceConstraint(*pair, *rows[index].span(1))


def _is_passage_about_work_sequence(passage: LineOrCellPassage) -> bool:
    """Return whether the passage or its heading is clearly about an order, so that "1 → 2" does not mean a
    changed value.
    """
    section = passage.section
    if section.entry is not None:
        return False
    if not re.search(r"[a-z]", passage.text) and not section.is_list_entry_or_row:
        return True
    heading = section.parent if section.is_list_entry_or_row and section.parent else section
    return bool(_SEQUENCE_KEYWORD.search(passage.text) or _SEQUENCE_KEYWORD.search(heading.title))


def _read_sequence_from_code_block(
    language: str, rows: list[str], names: WorkNameIndex
) -> Iterator[tuple[int, SequencePair]]:
    """Yield the earlier and later work in a Mermaid or plain-text code block, with the index of the row that
    states it.
    """
    if language == "mermaid":
        yield from read_sequence_from_flowchart(rows, names)
    elif language in ("", "text", "txt", "plain", "plaintext", "ascii"):
        for index, row in enumerate(_prepend_chain_start_to_arrow_rows(rows)):
            only_numbers = not re.search(r"[a-z]", row)
            # Two blanks between names separate the columns of a drawing.
            for chain in re.split(r"(?<=[\w)]) {2,}(?=[\w#])", row):
                for pair in read_sequence_from_arrows(chain, names, None, about_sequence=only_numbers):
                    yield index, pair
        yield from read_sequence_from_ascii_drawing(rows, names)


def _prepend_chain_start_to_arrow_rows(rows: list[str]) -> Iterator[str]:
    """Yield ``rows``, putting the start of the chain above in front of each row that begins with an arrow.

    Such a row may continue that chain or branch off it. Either way, it comes after the chain's start.
    """
    chain_start = ""
    for row in rows:
        if ARROW.match(row.lstrip()):
            yield f"{chain_start} {row.lstrip()}"
        else:
            chain_start = ARROW.split(row)[0].strip()
            yield row
