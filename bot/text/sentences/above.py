"""What a heading, or a line before a list, says of the items below it."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from bot.text.address import whole_row
from bot.text.headings import Topic, topic_of
from bot.text.markdown.document import Block, Line
from bot.text.mentions import most_mentions
from bot.text.phrases import NEEDED, NEEDS, VAGUE
from bot.text.relations import Grammar, RelationWord
from bot.text.sentences.groups import ONE_OF, Named
from bot.text.sentences.labels import label
from bot.text.sentences.tokens import tokens
from bot.text.sentences.word_lists import NOT, OPTIONS, OTHERWISE, RETRACTED, SELF, WAITING
from bot.vocabulary import Relation

LONGEST_LABEL = 120
"""Code points of a line that may be a label, at most."""

_ONE_OF = re.compile(rf"{ONE_OF}|\beither\b", re.IGNORECASE)
_COUNTED = re.compile(r"(?:\w{1,2}[).]|[•–])\s")
"""The beginning of a list entry that Markdown does not recognise."""
_LABEL_WORDS = 3
"""A line with more words is a sentence, and so is one that points to its list."""
_POINTING = frozenset(("these", "following", "below", "ces", "ceux", "suivants", "dessous"))
_DEMANDING = frozenset(("must", "first", "before"))
"""With one of these, "Related work" still leads into blockers."""
_NO_BLOCKERS = re.compile(
    r"^(?:none|nothing|n / a|no|aucune?|rien|neant)(?: \w+){0,3}(?: [^\w:]|$)"
    r"|\b(?:no longer|no[nt]?|t|nothing|used to|previously|pas|plus)(?: an?| be| hard| strictly)* "
    r"(?:block|bloqu|required|needed)|\bne (?:nous )?bloqu"
)


@dataclass(frozen=True, slots=True)
class Over:
    """What a label says of the entries below it. ``either``: not 0 if one of them is enough.

    Without a ``word`` it weakens their statements: ``Options:`` makes them guesses, ``Removed:`` (``void``) drops them.
    """

    word: RelationWord | None
    vague: bool = False
    either: int = 0
    sure: bool = True
    void: bool = False


@dataclass(slots=True)
class Above:
    """Tracks the label above the current line. Lines are passed in one after the other."""

    grammar: Grammar
    _heading: Over | None = None
    _line: tuple[int, Over | None] | None = None
    """The depth of the line before a list, and what it says."""
    _end: int = -9
    _depth: int = 0
    _outer: tuple[int, Over | None] = (0, None)
    """The level of the last heading that is about dependencies, and what it says."""
    _child: int | None = None
    """The depth of the enclosing entry, if that began with an item."""
    _awaited: Over | None = None
    """A label such as "Blocked by" whose list has not begun yet."""

    def over(self, named: Named, source: str) -> Over | None:
        """What is said of the items of a line."""
        line = named.line
        if line.block is Block.HEADING:
            self._below(line, source, named=bool(named.groups))
            return None
        nested = self._child is not None and line.depth > self._child
        if not nested:
            self._child = line.depth if line.depth and named.opens and named.names else None
        context = self._over(named, source)
        if nested and context is None:
            context = Over(None)
        if context is None or context.word or _is_in_list(line, source):
            return context
        return None

    def _below(self, heading: Line, source: str, *, named: bool) -> None:
        level = source.count("#", whole_row(source, heading.start)[0], heading.start)
        context = None if named else _read_label(heading, self.grammar)
        if context is not None and context.word == NEEDS:
            self._outer = (level, context)
        elif level <= self._outer[0]:
            self._outer = (0, None)
        elif context is None and not named:
            context = _continued(self._outer[1], heading)
        self._heading = context
        self._line = None
        self._child = None
        self._awaited = context if _names_blockers(context) else None

    def _over(self, named: Named, source: str) -> Over | None:
        line = named.line
        if not line.text.strip(" \x02"):
            return None
        follows = source[max(0, self._end) : line.start] in ("\n", "\r\n") or _COUNTED.match(
            line.text
        )
        goes_on = follows or (self._depth == line.depth and self._goes_on(named))
        self._end = line.end
        self._depth = line.depth
        if self._line is not None and line.depth <= self._line[0] and not goes_on:
            self._line = None
        if named.groups:
            if line.depth or named.opens or self._awaited is not self._heading:
                self._awaited = None
            return self.label()
        context = self._read_lead_in(line)
        if context is not None:
            self._line = (line.depth, context)
        elif self._line is None or line.depth <= self._line[0]:
            introduces = line.text.rstrip().endswith(":")
            self._line = (line.depth, _continued(self._heading, line)) if introduces else None
        return None

    def _read_lead_in(self, line: Line) -> Over | None:
        """Return what a line without items says of the list below it.

        Between "Blocked by" and its first list, only another label or a denial changes what the list means.
        """
        own = _read_label(line, self.grammar)
        awaited = self._awaited
        under_heading = awaited is self._heading
        if awaited is None or line.depth or _sets_aside(line, own, under_heading=under_heading):
            self._awaited = own if _names_blockers(own) and not line.depth else None
            return own
        if not under_heading:
            self._awaited = None  # Unlike a heading, a line has no section that could end.
        return replace(awaited, either=line.start + 1) if _ONE_OF.search(line.text) else awaited

    def _goes_on(self, named: Named) -> bool:
        """Whether a paragraph is one more value of ``Depends on:``: it begins with items, and is not a sentence."""
        over = self.label()
        if over is None or over.word != NEEDS or not named.opens:
            return False
        end = named.groups[0].end
        return not named.line.text[end : end + 9].lstrip(" ,'’")[:1].isalpha()

    def label(self) -> Over | None:
        """What is said of the items of a table at this place."""
        return self._line[1] if self._line is not None else self._heading


def _read_label(line: Line, grammar: Grammar) -> Over | None:
    if len(line.text) > LONGEST_LABEL:
        return None
    words = tokens(line.text)
    plain = [one.word for one in words if one.word.isalpha()]
    word = label(words, grammar)
    if 0 < len(plain) <= 2 and (line.block is Block.HEADING or words[-1].word == ":"):
        if plain[0] in RETRACTED and (len(plain) == 1 or plain[1] in VAGUE):
            return Over(None, void=True) if line.block is not Block.HEADING else None
        if plain[-1] in OPTIONS:
            return Over(None)
    if word is None or word.relation is Relation.CLOSES:
        return None
    either = line.start + 1 if _ONE_OF.search(line.text) else 0
    return Over(word, line.folded or not VAGUE.isdisjoint(plain), either)


def drop_lead_ins(lines: Iterable[Line], grammar: Grammar) -> Iterator[Line]:
    """Leave out the sentences between "Blocked by" and its list, so that a plan takes none for a label of work."""
    previous: Line | None = None
    for line in lines:
        if previous is None or not _leads_into_blockers(previous, line, grammar):
            previous = line
            yield line
        elif previous.block is not Block.HEADING:
            previous = None


def _leads_into_blockers(previous: Line, line: Line, grammar: Grammar) -> bool:
    if (
        previous.depth
        or line.depth
        or line.block is Block.HEADING
        or line.anchors
        or most_mentions(line.text)
    ):
        return False
    if most_mentions(previous.text) or not _names_blockers(_read_label(previous, grammar)):
        return False
    own = _read_label(line, grammar)
    return not _sets_aside(line, own, under_heading=previous.block is Block.HEADING)


def _names_blockers(over: Over | None) -> bool:
    """Whether a label surely lists blockers. "Dependencies" may also list packages, or what waits for this item."""
    return over is not None and over.word == NEEDS and over.sure and not over.vague


def _sets_aside(line: Line, own: Over | None, *, under_heading: bool) -> bool:
    """Whether ``line`` denies that blockers follow, or is a label for something else. ``own``: its meaning as one."""
    words = [token.word for token in tokens(line.text[: 3 * LONGEST_LABEL])]
    # "This also blocks:" reverses the list, and "These issues are blocking:" does not.
    about_this = _POINTING.isdisjoint(words[:2]) or not SELF.isdisjoint(words)
    reverses = own is not None and own.word == NEEDED and about_this
    if reverses or _NO_BLOCKERS.search(" ".join(words)):
        return True
    cites = words[:1] == ["related"] or words[:2] in (["see", "also"], ["voir", "aussi"])
    if cites and _DEMANDING.isdisjoint(words):
        return True
    if sum(word.isalnum() for word in words) > _LABEL_WORDS or not _POINTING.isdisjoint(words):
        return False
    remarks = topic_of(line.text) in (Topic.EXCLUDED, Topic.REMARKS)
    return not under_heading or own is not None or remarks or not OTHERWISE.isdisjoint(words)


def _is_in_list(line: Line, source: str) -> bool:
    """Whether ``line`` has a list mark or is indented. Markdown also takes an unindented line into the entry above."""
    return whole_row(source, line.start)[0] < line.start or bool(_COUNTED.match(line.text))


def _continued(heading: Over | None, line: Line) -> Over | None:
    """What a heading still says after a sentence that introduces the list, or after the name of a group."""
    if heading is None or heading.word is None:
        return heading
    plain = {one.word for one in tokens(line.text[: 3 * LONGEST_LABEL])}
    if not plain.isdisjoint(OTHERWISE):
        return None
    if heading.word == NEEDS and not plain.isdisjoint(WAITING):
        denied = not plain.isdisjoint(NOT) and plain.isdisjoint(
            ("until", "before", "avant", "tant")
        )
        either = line.start + 1 if _ONE_OF.search(line.text) else heading.either
        return None if denied else replace(heading, either=either)
    if not plain.isdisjoint(NOT) or topic_of(line.text) in (Topic.EXCLUDED, Topic.REMARKS):
        return None
    return replace(heading, sure=heading.word != NEEDS and len(plain) <= 6)
