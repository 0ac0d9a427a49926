"""Determines which relation a heading, or a line that introduces a list, states for the items below it."""

import re
from collections.abc import Iterable, Iterator
from copy import replace

from msgspec import Struct, field

from bot.basics.record import Record
from bot.basics.vocabulary import Relation
from bot.text.bot_address import find_line_bounds
from bot.text.headings import HeadingTopic, classify_heading
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, VisibleLine
from bot.text.mentions import count_possible_mentions
from bot.text.phrases import MEANS_BLOCKS, MEANS_DEPENDS_ON, VAGUE_LABELS
from bot.text.relations import DirectedRelation, GrammarSettings
from bot.text.sentences.groups import ONE_OF, LineWithItemGroups
from bot.text.sentences.labels import parse_relation_from_label_tokens
from bot.text.sentences.tokens import tokenize
from bot.text.sentences.word_lists import (
    DEMONSTRATIVES,
    NEGATIONS,
    NON_DEPENDENCY_WORDS,
    OPTION_NOUNS,
    RETRACTION_WORDS,
    WAITING_WORDS,
)

MAX_LIST_LABEL_CHARS = 120
"""The maximum length, in code points, of a line that can be a label."""

_ONE_OF_OR_EITHER = compile_lazily(rf"{ONE_OF}|\beither\b", re.IGNORECASE)
_INFORMAL_LIST_MARKER = compile_lazily(r"(?:\w{1,2}[).]|[•–])\s")
"""Matches the beginning of a list entry that Markdown does not recognise, such as ``a)`` or ``•``."""
_MAX_LABEL_WORDS = 3
"""The maximum number of words in a label. A longer line is a sentence, and so is a line that points to its list."""
_LIST_POINTER_WORDS = frozenset(("these", "following", "below", "ces", "ceux", "suivants", "dessous"))
_REQUIREMENT_WORDS = frozenset(("must", "first", "before"))
"""Words with which a line that begins like "Related work" still introduces blockers."""
_NO_BLOCKERS = compile_lazily(
    r"^(?:none|nothing|n / a|no|aucune?|rien|neant)(?: \w+){0,3}(?: [^\w:]|$)"
    r"|\b(?:no longer|no[nt]?|t|nothing|used to|previously|pas|plus)(?: an?| be| hard| strictly)* "
    r"(?:block|bloqu|required|needed)|\bne (?:nous )?bloqu"
)


class ListLabelMeaning(Record):
    """The relation that a heading or label states for the entries below it."""

    word: DirectedRelation | None
    """The stated relation. If it is None, the label only weakens the entries' own statements: ``Options:``
    makes them guesses.
    """
    vague: bool = False
    """Whether the list may hold other things than items, such as packages, so that only references count."""
    either: int = 0
    """A nonzero number that groups the entries as alternatives if one of them is enough, and otherwise 0."""
    sure: bool = True
    """Whether the relation is a statement, and not only a guess."""
    void: bool = False
    """Whether the label cancels the entries' own statements, as ``Removed:`` does."""


class ListLabelTracker(Struct):
    """Tracks the label that applies to the current line. The lines of a text are passed in one after the other."""

    grammar: GrammarSettings
    source: str
    _skipped_headings: list[LineWithItemGroups] = field(default_factory=list)
    _skipped_body_lines: list[LineWithItemGroups] = field(default_factory=list)
    """The skipped lines after the last heading. Those before it cannot matter any more."""
    _heading_label: ListLabelMeaning | None = None
    _lead_in: tuple[int, ListLabelMeaning | None] | None = None
    """The depth of the line that introduces the current list, and what that line states."""
    _previous_end: int = -9
    _previous_depth: int = 0
    _dependency_heading: tuple[int, ListLabelMeaning | None] = (0, None)
    """The level of the latest heading that is about dependencies, and what that heading states."""
    _item_entry_depth: int | None = None
    """The depth of the enclosing entry, if that began with an item."""
    _pending_blocker_label: ListLabelMeaning | None = None
    """A label such as "Blocked by" whose list has not begun yet."""

    def skip_line(self, parsed_line: LineWithItemGroups) -> None:
        """Move on to a line that needs no label. It is read only if the label of a later line depends on it."""
        if parsed_line.line.block is BlockKind.HEADING:
            self._skipped_headings.append(parsed_line)
            self._skipped_body_lines.clear()
        else:
            self._skipped_body_lines.append(parsed_line)

    def advance_to_line(self, parsed_line: LineWithItemGroups) -> ListLabelMeaning | None:
        """Move on to the next line, and return the label that applies to its items, or None."""
        self._read_skipped_lines()
        return self._read_line(parsed_line)

    def find_table_label(self) -> ListLabelMeaning | None:
        """Return the label that applies to a table at this point."""
        self._read_skipped_lines()
        return self._get_current_label()

    def _read_skipped_lines(self) -> None:
        for parsed_line in (*self._skipped_headings, *self._skipped_body_lines):
            self._read_line(parsed_line)
        self._skipped_headings.clear()
        self._skipped_body_lines.clear()

    def _read_line(self, parsed_line: LineWithItemGroups) -> ListLabelMeaning | None:
        line = parsed_line.line
        if line.block is BlockKind.HEADING:
            self._enter_heading(line, has_items=bool(parsed_line.groups))
            return None
        is_nested = self._item_entry_depth is not None and line.depth > self._item_entry_depth
        if not is_nested:
            self._item_entry_depth = (
                line.depth
                if line.depth and parsed_line.starts_with_item and parsed_line.has_real_item_mention
                else None
            )
        list_label = self._advance_to_body_line(parsed_line)
        if is_nested and list_label is None:
            list_label = ListLabelMeaning(None)
        if list_label is None or list_label.word or _is_in_list(line, self.source):
            return list_label
        return None

    def _enter_heading(self, heading: VisibleLine, *, has_items: bool) -> None:
        """Begin the section below ``heading``, and record what the heading states for the items in it."""
        level = self.source.count("#", find_line_bounds(self.source, heading.start)[0], heading.start)
        list_label = None if has_items else _parse_list_label(heading, self.grammar)
        if list_label is not None and list_label.word == MEANS_DEPENDS_ON:
            self._dependency_heading = (level, list_label)
        elif level <= self._dependency_heading[0]:
            self._dependency_heading = (0, None)
        elif list_label is None and not has_items:
            list_label = _inherit_heading_label(self._dependency_heading[1], heading)
        self._heading_label = list_label
        self._lead_in = None
        self._item_entry_depth = None
        self._pending_blocker_label = list_label if _is_blocker_label(list_label) else None

    def _advance_to_body_line(self, parsed_line: LineWithItemGroups) -> ListLabelMeaning | None:
        """Update the labels for a line that is not a heading. If the line has items, return the label that
        applies to them.
        """
        line = parsed_line.line
        if not line.text.strip(" \x02"):
            return None
        gap = self.source[max(0, self._previous_end) : line.start]
        is_adjacent = gap in ("\n", "\r\n") or _INFORMAL_LIST_MARKER.match(line.text)
        continues_list = is_adjacent or (
            self._previous_depth == line.depth and self._continues_dependency_list(parsed_line)
        )
        self._previous_end = line.end
        self._previous_depth = line.depth
        if self._lead_in is not None and line.depth <= self._lead_in[0] and not continues_list:
            self._lead_in = None
        if parsed_line.groups:
            if line.depth or parsed_line.starts_with_item or self._pending_blocker_label is not self._heading_label:
                self._pending_blocker_label = None
            return self._get_current_label()
        list_label = self._read_line_that_introduces_list(line)
        if list_label is not None:
            self._lead_in = (line.depth, list_label)
        elif self._lead_in is None or line.depth <= self._lead_in[0]:
            introduces_list = line.text.rstrip().endswith(":")
            self._lead_in = (line.depth, _inherit_heading_label(self._heading_label, line)) if introduces_list else None
        return None

    def _read_line_that_introduces_list(self, line: VisibleLine) -> ListLabelMeaning | None:
        """Return what a line without items states for the list below it.

        Between "Blocked by" and its first list, only another label or a denial changes what the list means.
        """
        own_label = _parse_list_label(line, self.grammar)
        pending_label = self._pending_blocker_label
        under_heading = pending_label is self._heading_label
        if pending_label is None or line.depth or _cancels_blocker_label(line, own_label, under_heading=under_heading):
            self._pending_blocker_label = own_label if _is_blocker_label(own_label) and not line.depth else None
            return own_label
        if not under_heading:
            self._pending_blocker_label = None  # Unlike a heading, a line has no section that could end.
        return replace(pending_label, either=line.start + 1) if _ONE_OF_OR_EITHER.search(line.text) else pending_label

    def _continues_dependency_list(self, parsed_line: LineWithItemGroups) -> bool:
        """Return whether a paragraph is one more value of ``Depends on:``, because it begins with items and
        is not a sentence.
        """
        list_label = self._get_current_label()
        if list_label is None or list_label.word != MEANS_DEPENDS_ON or not parsed_line.starts_with_item:
            return False
        end = parsed_line.groups[0].end
        return not parsed_line.line.text[end : end + 9].lstrip(" ,'’")[:1].isalpha()

    def _get_current_label(self) -> ListLabelMeaning | None:
        """Return the label of the introducing line, or else the heading's."""
        return self._lead_in[1] if self._lead_in is not None else self._heading_label


def _parse_list_label(line: VisibleLine, grammar: GrammarSettings) -> ListLabelMeaning | None:
    """Return what ``line`` states as the label of a list, or None if it states nothing."""
    if len(line.text) > MAX_LIST_LABEL_CHARS:
        return None
    words = tokenize(line.text)
    plain_words = [token.word for token in words if token.word.isalpha()]
    meaning = parse_relation_from_label_tokens(words, grammar)
    if 0 < len(plain_words) <= 2 and (line.block is BlockKind.HEADING or words[-1].word == ":"):
        if plain_words[0] in RETRACTION_WORDS and (len(plain_words) == 1 or plain_words[1] in VAGUE_LABELS):
            return ListLabelMeaning(None, void=True) if line.block is not BlockKind.HEADING else None
        if plain_words[-1] in OPTION_NOUNS:
            return ListLabelMeaning(None)
    if meaning is None or meaning.relation is Relation.CLOSES:
        return None
    alternatives_id = line.start + 1 if _ONE_OF_OR_EITHER.search(line.text) else 0
    return ListLabelMeaning(meaning, line.folded or not VAGUE_LABELS.isdisjoint(plain_words), alternatives_id)


def drop_prose_between_blocker_label_and_list(
    lines: Iterable[VisibleLine], grammar: GrammarSettings
) -> Iterator[VisibleLine]:
    """Yield ``lines`` without the sentences between "Blocked by" and its list, so that a plan takes none of
    them for a label of work.
    """
    previous: VisibleLine | None = None
    for line in lines:
        if previous is None or not _is_prose_between_blocker_label_and_list(previous, line, grammar):
            previous = line
            yield line
        elif previous.block is not BlockKind.HEADING:
            previous = None


def _is_prose_between_blocker_label_and_list(
    previous: VisibleLine, line: VisibleLine, grammar: GrammarSettings
) -> bool:
    """Return whether ``line`` is a sentence between the label ``previous``, such as "Blocked by", and its list."""
    if (
        previous.depth
        or line.depth
        or line.block is BlockKind.HEADING
        or line.anchors
        or count_possible_mentions(line.text)
    ):
        return False
    if count_possible_mentions(previous.text) or not _is_blocker_label(_parse_list_label(previous, grammar)):
        return False
    own_label = _parse_list_label(line, grammar)
    return not _cancels_blocker_label(line, own_label, under_heading=previous.block is BlockKind.HEADING)


def _is_blocker_label(list_label: ListLabelMeaning | None) -> bool:
    """Return whether a label certainly introduces blockers. "Dependencies" may also list packages, or what
    waits for this item.
    """
    return list_label is not None and list_label.word == MEANS_DEPENDS_ON and list_label.sure and not list_label.vague


def _cancels_blocker_label(line: VisibleLine, own_label: ListLabelMeaning | None, *, under_heading: bool) -> bool:
    """Return whether ``line`` denies that blockers follow, or is a label for something else.

    ``own_label`` is what the line means if it is read as a label.
    """
    words = [token.word for token in tokenize(line.text[: 3 * MAX_LIST_LABEL_CHARS])]
    # "This also blocks:" reverses the list, and "These issues are blocking:" does not.
    about_this = _LIST_POINTER_WORDS.isdisjoint(words[:2]) or not DEMONSTRATIVES.isdisjoint(words)
    reverses = own_label is not None and own_label.word == MEANS_BLOCKS and about_this
    if reverses or _NO_BLOCKERS.search(" ".join(words)):
        return True
    cites = words[:1] == ["related"] or words[:2] in (["see", "also"], ["voir", "aussi"])
    if cites and _REQUIREMENT_WORDS.isdisjoint(words):
        return True
    if sum(word.isalnum() for word in words) > _MAX_LABEL_WORDS or not _LIST_POINTER_WORDS.isdisjoint(words):
        return False
    is_remark_label = classify_heading(line.text) in (HeadingTopic.EXCLUDED, HeadingTopic.REMARKS)
    return not under_heading or own_label is not None or is_remark_label or not NON_DEPENDENCY_WORDS.isdisjoint(words)


def _is_in_list(line: VisibleLine, source: str) -> bool:
    """Return whether ``line`` has a list marker or is indented.

    The depth of the line does not show this, since Markdown also joins an unindented line to the entry above.
    """
    return find_line_bounds(source, line.start)[0] < line.start or bool(_INFORMAL_LIST_MARKER.match(line.text))


def _inherit_heading_label(heading_label: ListLabelMeaning | None, line: VisibleLine) -> ListLabelMeaning | None:
    """Return what a heading still states for a list after ``line``, which is an introducing sentence or the
    name of a group.
    """
    if heading_label is None or heading_label.word is None:
        return heading_label
    words = {token.word for token in tokenize(line.text[: 3 * MAX_LIST_LABEL_CHARS])}
    if not words.isdisjoint(NON_DEPENDENCY_WORDS):
        return None
    if heading_label.word == MEANS_DEPENDS_ON and not words.isdisjoint(WAITING_WORDS):
        is_negated = not words.isdisjoint(NEGATIONS) and words.isdisjoint(("until", "before", "avant", "tant"))
        alternatives_id = line.start + 1 if _ONE_OF_OR_EITHER.search(line.text) else heading_label.either
        return None if is_negated else replace(heading_label, either=alternatives_id)
    if not words.isdisjoint(NEGATIONS) or classify_heading(line.text) in (HeadingTopic.EXCLUDED, HeadingTopic.REMARKS):
        return None
    return replace(heading_label, sure=heading_label.word != MEANS_DEPENDS_ON and len(words) <= 6)
