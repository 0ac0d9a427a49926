"""Quotes the words that a mistake is about.

A comment's words are in the side table. A terminal line is in the log itself, in :class:`OperatorSpoke`.
"""

from collections.abc import Sequence

from bot.commands.command import Mistake
from bot.record.message import MistakeNoted
from bot.record.text import Span, TextLookup
from bot.text.escape import QUOTE_LIMIT
from bot.vocabulary import TextId

TYPED = TextId("typed")
"""Stands for the line on the terminal that is being answered. No digest has this form."""


def noted(mistake: Mistake, text: TextId) -> MistakeNoted:
    """``mistake`` as a message, which quotes the words of ``text`` that are wrong."""
    words = Span(text, mistake.start, min(mistake.end, mistake.start + QUOTE_LIMIT))
    return MistakeNoted(mistake.kind, words, mistake.command, mistake.suggestion)


def with_typed(argv: Sequence[str], words: TextLookup) -> TextLookup:
    """``words`` of the side table, and those of the terminal's line ``argv``."""
    line = " ".join(argv)
    return lambda text: line if text == TYPED else words(text)
