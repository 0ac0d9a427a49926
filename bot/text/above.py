"""What a heading, or a line before a list, says of the items below it."""

import re
from dataclasses import dataclass

from bot.text import clauses
from bot.text.document import Block, Line
from bot.text.groups import ONE_OF
from bot.text.phrases import VAGUE
from bot.text.relations import Grammar, RelationWord
from bot.text.tokens import tokens
from bot.vocabulary import Relation

LONGEST_LABEL = 120
"""Code points of a line that may be a label, at most."""

_ONE_OF = re.compile(rf"{ONE_OF}|\beither\b", re.IGNORECASE)
_COUNTED = re.compile(r"(?:\w{1,2}[).]|[•–])\s")
"""The beginning of a list entry that Markdown does not recognise."""


@dataclass(frozen=True, slots=True)
class Over:
    """What a label says of the entries below it. ``either``: not 0 if one of them is enough."""

    word: RelationWord
    vague: bool = False
    either: int = 0


@dataclass(slots=True)
class Above:
    """The label above the lines, which are passed in one after the other."""

    grammar: Grammar
    _heading: Over | None = None
    _line: tuple[int, Over | None] | None = None
    """The depth of the line before a list, and what it says."""
    _end: int = -9

    def over(self, line: Line, source: str, named: bool) -> Over | None:
        """What is said of the item that begins ``line``. ``named``: the line names items."""
        if line.block is Block.HEADING:
            self._heading, self._line = None if named else self._label(line), None
            return None
        if not line.text.strip(" \x02"):
            return None
        follows = source[max(0, self._end) : line.start] in ("\n", "\r\n") or _COUNTED.match(
            line.text
        )
        self._end = line.end
        if self._line is not None and line.depth <= self._line[0] and not follows:
            self._line = None
        if not named:
            word = self._label(line)
            if word is not None or self._line is None or line.depth <= self._line[0]:
                labels = word is not None or line.text.rstrip().endswith(":")
                self._line = (line.depth, word) if labels else None
            return None
        return self.label()

    def label(self) -> Over | None:
        """What is said of the items of a table at this place."""
        return self._line[1] if self._line is not None else self._heading

    def _label(self, line: Line) -> Over | None:
        if len(line.text) > LONGEST_LABEL:
            return None
        words = tokens(line.text)
        word = clauses.label(words, self.grammar)
        if word is None or word.relation is Relation.CLOSES:
            return None
        vague = any(one.word in VAGUE for one in words)
        return Over(word, vague, line.start + 1 if _ONE_OF.search(line.text) else 0)
