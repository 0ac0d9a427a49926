"""Lines of a description that state a dependency, as in ``Depends-On: WAZAA#31``, and what in them cannot be read.

A dependency that is silently no dependency would let a pull request merge too early.
"""

import re
from collections.abc import Iterator

from bot.frozen import dataclass
from bot.text.document import Block, Line
from bot.text.mentions import Mention, read_reference, sightings
from bot.text.misspelt import meant
from bot.text.phrases import PHRASES
from bot.text.reader import read
from bot.text.relations import Grammar, RelationWord, folded
from bot.vocabulary import Relation

_TRAILER = re.compile(r"(?P<word>[^\W\d_][\w '’-]{2,39}?)\s*:\s*(?P<rest>\S.*)")
_WORD = re.compile(r"[^\s,;]+")
_PART = re.compile(r"[^\s,;/]+")
_ITEM = re.compile(r"#[0-9]|/(?:issues|pull)/[0-9]")
"""What shows that a word is to name an item."""
_CODE = "\x01"
"""Stands for a code span in a line's text."""
_KINDS = ("pr", "pull", "issue", "ticket")


@dataclass(frozen=True, slots=True)
class Named:
    """One item of such a line: ``source[start:end]``, in this ``line`` of the text, counted from 1.

    ``inverse``: it is to wait for the pull request, not the other way round. ``mention`` is ``None`` if the words name
    no item; ``meant`` is then what they may be meant to say.
    """

    line: int
    start: int
    end: int
    inverse: bool
    mention: Mention | None = None
    meant: str | None = None


def named(source: str, grammar: Grammar) -> Iterator[Named]:
    """What the lines name that state a dependency. Code blocks, quotations and comments are no such lines."""
    if ":" in source:
        for line in read(source).lines:
            yield from _named(line, source, grammar)


def _named(line: Line, source: str, grammar: Grammar) -> Iterator[Named]:
    found = _TRAILER.fullmatch(line.text)
    if found is None or line.block is not Block.PARAGRAPH:
        return
    said = _relation(found["word"], grammar)
    if said is None or said.relation is not Relation.DEPENDS_ON:
        return
    number, rest = source.count("\n", 0, line.start) + 1, line.text
    seen = [one for one in sightings(line, source, grammar) if one.begin >= found.start("rest")]
    for one in seen:
        start, end = one.mention.start, one.mention.end
        yield Named(number, start, end, said.inverse, one.mention)
        rest = rest[: one.begin] + " " * (one.end - one.begin) + rest[one.end :]
    wrong = [
        (word, meaning)
        for word in _WORD.finditer(rest, found.start("rest"))
        if (meaning := _misread(word, line, source, grammar)) is not None
    ]
    for word, meaning in wrong:
        yield Named(number, *line.span(*word.span()), said.inverse, meant=meaning or None)
    bare = None if seen or wrong else _bare(found["rest"], grammar)
    if bare:
        name = bare if read_reference(bare, 0, grammar) else None
        yield Named(number, *line.span(*found.span("rest")), said.inverse, meant=name)


def _misread(word: re.Match[str], line: Line, source: str, grammar: Grammar) -> str | None:
    """``None`` if ``word`` is to name no item. Names in code are not read: the same without code is meant."""
    if _CODE not in word[0]:
        return "" if _ITEM.search(word[0]) else None
    code = line.code_at(word.start() + word[0].index(_CODE), source)
    if not _ITEM.search(code):
        return None
    return code if read_reference(code, 0, grammar) else ""


def _bare(rest: str, grammar: Grammar) -> str | None:
    """What is meant by numbers without their sign, as in ``WAZAA 31`` or ``WAZAA/31``. "2 reviews" are none."""
    parts = _PART.findall(rest)
    numbers = [part for part in parts if part.isdecimal()]
    names = [part for part in parts if part.casefold() in grammar.aliases]
    others = {*parts}.difference(numbers, names)
    if not numbers or not all(part.casefold() in _KINDS for part in others):
        return None
    return f"{names[0] if names else ''}#{numbers[0]}"


def _relation(word: str, grammar: Grammar) -> RelationWord | None:
    said = folded(word)
    return grammar.words.get(said) or PHRASES.get(said) or meant(said)
