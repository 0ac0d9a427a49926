"""Finds all that a reader may take for the name of an item in plain words, such as a model's sentence.

A mention means what :mod:`bot.text.mentions` says. Any other name, such as ``ap#1`` or ``PR 31``, is read as it is
written. No repository is looked up, so a hidden item and a missing one look the same.
"""

import re
from collections.abc import Iterable, Iterator

from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, LinePiece, VisibleLine
from bot.text.markdown.inline import InlineKind
from bot.text.mentions import find_line_mentions
from bot.text.relations import build_grammar_settings
from bot.text.sentences.lookalikes import STANDARD_NAMES

_NUMBERED_WORDS = compile_lazily(
    r"""
      (?P<word>\w[\w./-]*)? (?:\#|(?<!\b[CF])\#\ |\bGH-) (?P<number>\d+)
    | \b(?:issue|ticket|PR|pull\ request)s?\ (?:n[°o]\.?\ ?)? (?P<numbers>\d+(?:(?:,|\ and|\ or|\ et|\ ou)\ \d+)*)
    """,
    re.VERBOSE | re.IGNORECASE,
)
_NUMBER_AND_SEPARATOR = compile_lazily(r"(#\d+)[/-]")


class ItemName(Record):
    """Words that name one item or several, or look as if they did. They are ``words[begin:end]``."""

    begin: int
    end: int
    repository: str
    """The repository's name, case-folded and without its owner. It is empty for a bare number."""
    numbers: tuple[int, ...]
    is_standard: bool = False
    """Whether the words are the name of a standard, such as ``PKCS#11``, and no mention."""


def find_item_names(words: str, repositories: Iterable[str] = ()) -> Iterator[ItemName]:
    """Yield the names in one line of plain ``words``. ``repositories`` are the short names that are known there."""
    words = _NUMBER_AND_SEPARATOR.sub(r"\1 ", words)  # "api#1/web#2" has two names, and no owner
    mentions = find_line_mentions(_build_plain_line(words), words, build_grammar_settings(aliases=repositories))
    mention_by_end = {found.end: found.mention for found in mentions}
    for match in _NUMBERED_WORDS.finditer(words):
        if mention := mention_by_end.get(match.end()):
            yield ItemName(mention.start, mention.end, (mention.repo or "").casefold(), (mention.number,))
        else:
            word = match["word"] or ""
            numbers = tuple(map(int, re.findall(r"\d+", match["number"] or match["numbers"])))
            repository = word.rpartition("/")[2].casefold()
            yield ItemName(match.start(), match.end(), repository, numbers, is_standard=word in STANDARD_NAMES)


def _build_plain_line(words: str) -> VisibleLine:
    """Return ``words`` as a line in which nothing is markup."""
    return VisibleLine(
        block=BlockKind.PARAGRAPH,
        depth=0,
        start=0,
        end=len(words),
        inside_link=False,
        pieces=(LinePiece(InlineKind.TEXT, 0, len(words), words),),
        anchors=(),
        begins=(0,),
        text=words,
    )
