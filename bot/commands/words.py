"""Splits a command line into words with their offsets, allowing for how phones and French keyboards write them.

iOS turns ``--`` into a dash and ``"`` into curly quotes; both are read as what was typed. An HTML comment is
not a word, and a Markdown link counts as one word, which is its address.
"""

import re
from collections.abc import Sequence
from copy import replace

from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily
from bot.text.searches import QUOTED_VALUE

_CLOSING_QUOTES = {'"': '"', "“": "”", "”": "”", "„": "“”", "«": "»", "'": "'", "‘": "’", "’": "’"}
"""The characters that may close a quotation, by its opening quote."""
_OPTION_PATTERN = compile_lazily(r"(?:--|[—–])(?P<name>[^\W\d_][\w-]*)(?P<value>=?)")
_MARKDOWN_LINK_PATTERN = compile_lazily(
    r"[*_]{0,3}\[[^\[\]]*\]\(<?(?P<address>[^\s()<>]+)>?(?:\s+\"[^\"]*\")?\)[*_]{0,3}"
)
_QUOTED_VALUE_PATTERN = compile_lazily(rf"(?<=\w):{QUOTED_VALUE}")
_PUNCTUATION_PATTERN = compile_lazily(r"\s*[.,;:!?…]+(?=\s|$)")
_HTML_COMMENT_PATTERN = compile_lazily(r"<!--.*?(?:-->|\Z)")
_CLOSING_POLITENESS_PATTERN = compile_lazily(
    r"(?<=\s)(?:[-–—]\s+)?"
    r"(?:s\.?[tv]\.?p|s['’ ]?il[\s-](?:te|vous)[\s-]pla(?:î|i\u0302?)t|merci(?:\s(?:beaucoup|bien|d['’]avance))?"
    r"|please|pl[sz]|thanks(?:\sa\slot)?|thank\syou|thx)"
    r"[^\w\"'“”»’]*$",  # Punctuation or an emoji may follow. A quote would make the word part of a value.
    re.IGNORECASE,
)


class CommandWord(Record):
    """One word of a command line, which is written at ``source[start:end]``."""

    text: str
    start: int
    end: int
    option: bool = False
    """Whether the word was written as an option, as in ``--text``."""
    stop: str = ""
    """The punctuation after the word, if that is not part of the word."""


class UnclosedQuote(Record):
    """A quote that is opened at ``start`` and never closed."""

    start: int
    end: int


def split_words(line: str, offset: int, *, prose: bool = False) -> list[CommandWord] | UnclosedQuote:
    """Split ``line``, which begins at ``offset`` of its source, into words, or report a quote that is never closed.

    With ``prose``, a quote may stay open.
    """
    words: list[CommandWord] = []
    position = 0
    while position < len(line):
        closing_quotes = _CLOSING_QUOTES.get(line[position])
        if words and (punctuation := _PUNCTUATION_PATTERN.match(line, position)):
            words[-1] = replace(words[-1], stop=words[-1].stop + punctuation[0])
            position = punctuation.end()
        elif line[position].isspace():
            position += 1
        elif comment := _HTML_COMMENT_PATTERN.match(line, position):
            position = comment.end()
        elif link := _MARKDOWN_LINK_PATTERN.match(line, position):
            words.append(CommandWord(link["address"], offset + position, offset + link.end()))
            position = link.end()
        elif closing_quotes is not None and (not prose or any(sign in line[position + 1 :] for sign in closing_quotes)):
            ends = [end for end in (line.find(sign, position + 1) for sign in closing_quotes) if end >= 0]
            if not ends:
                return UnclosedQuote(offset + position, offset + len(line))
            words.append(CommandWord(line[position + 1 : min(ends)].strip(), offset + position, offset + min(ends) + 1))
            position = min(ends) + 1
        else:
            option = _OPTION_PATTERN.match(line, position)
            end = option.end() if option and option["value"] else _find_word_end(line, position)
            words.append(build_word(line[position:end], offset + position))
            position = end
    return words


def build_word(text: str, start: int) -> CommandWord:
    """Build a ``CommandWord`` from text without blanks or quotes. An option loses its dashes and its equals sign."""
    option = _OPTION_PATTERN.fullmatch(text)
    return CommandWord(option["name"] if option else text, start, start + len(text), option is not None)


def split_argv(argv: Sequence[str]) -> list[CommandWord]:
    """Return the words of a terminal's arguments. Their offsets refer to ``" ".join(argv)``."""
    words: list[CommandWord] = []
    start = 0
    for text in argv:
        option = _OPTION_PATTERN.match(text)
        cut = option.end() if option and option["value"] else len(text)
        words.append(build_word(text[:cut], start))
        if cut < len(text):
            words.append(CommandWord(text[cut:], start + cut, start + len(text)))
        start += len(text) + 1
    return words


def strip_final_punctuation(words: Sequence[CommandWord]) -> list[CommandWord]:
    """Return ``words`` with the punctuation that ends their sentence moved from the last word's text to its
    ``stop``.
    """
    if not words or not (text := words[-1].text.rstrip(".!?…")):
        return [*words]
    punctuation = words[-1].text[len(text) :] + words[-1].stop
    return [*words[:-1], replace(words[-1], text=text, stop=punctuation)]


def strip_closing_politeness(line: str) -> str:
    """Return ``line`` without the one "please" or "merci" that ends it, and the comma before that."""
    politeness = _CLOSING_POLITENESS_PATTERN.search(line)
    return line[: politeness.start()].rstrip().rstrip(",;:").rstrip() if politeness else line


def _find_word_end(line: str, position: int) -> int:
    """Return the index of the next white space or HTML comment after ``position``, or the length of ``line``.

    Quotes after a colon keep a word together, as in ``text:"two words"``.
    """
    position += 1
    while position < len(line) and not (line[position].isspace() or line.startswith("<!--", position)):
        quoted = _QUOTED_VALUE_PATTERN.match(line, position)
        position = quoted.end() if quoted else position + 1
    return position
