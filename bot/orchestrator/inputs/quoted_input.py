"""Lets the message about a mistaken command quote the words that are wrong.

A comment's words are in the side table. A terminal line is in the log itself, in :class:`TerminalCommandSubmitted`.
"""

from collections.abc import Sequence

from bot.basics.vocabulary import TextId
from bot.commands.command import CommandMistake
from bot.record.message import MistakeNoted
from bot.record.text import Span, TextLookup
from bot.text.escape import MAX_QUOTE_CHARS

TERMINAL_LINE_ID = TextId("typed")
"""The text id that stands for the terminal line that is being answered. No real digest has this form."""


def build_mistake_message(mistake: CommandMistake, text: TextId) -> MistakeNoted:
    """Return the message that reports ``mistake``, quoting the words of ``text`` that are wrong."""
    words = Span(text, mistake.start, min(mistake.end, mistake.start + MAX_QUOTE_CHARS))
    return MistakeNoted(mistake.kind, words, mistake.command, mistake.suggestion)


def add_terminal_line(argv: Sequence[str], words: TextLookup) -> TextLookup:
    """Return a text reader that gives the line ``argv`` for ``TERMINAL_LINE_ID``, and asks ``words`` for all
    other ids.
    """
    line = " ".join(argv)
    return lambda text: line if text == TERMINAL_LINE_ID else words(text)
