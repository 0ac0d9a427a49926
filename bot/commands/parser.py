"""Parses a text, or a terminal's arguments, into commands and mistakes.

A command is a whole line of a top-level paragraph that addresses the bot. A line with hidden characters never runs, and
its meaning is not guessed. Mistakes are values: nothing that a person writes raises.
"""

import re
from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Any

from bot.commands.arguments import Filling, Refusal, likeness, name_at, relation_at
from bot.commands.catalogue import canonical, catalogue, row_named, spellings
from bot.commands.command import Command, Help, Mistake, Remark
from bot.commands.row import CommandSpec
from bot.commands.words import Unclosed, Word, arguments, split, unpunctuated
from bot.frozen import dataclass
from bot.record.message import MistakeKind
from bot.text.address import address, is_addressed, visible, whole_row
from bot.text.escape import QUOTE_LIMIT
from bot.text.markdown.document import Document
from bot.text.markdown.reader import read
from bot.text.relations import Grammar, folded

COMMAND_LIMIT = 10
"""The most commands and mistakes of one text; one more mistake stands for the rest."""
ROW_LIMIT = 1_000
"""The longest command line, in code points."""

_ROW = re.compile(r"(?<![^\r\n])(?! {4}| {0,3}\t)[^\r\n]+")
"""A line that is not code by its indentation."""
_FENCE = re.compile(r" {0,3}(`{3,}(?=[^`]*$)|~{3,})(.*)")
_ORDERS = {
    *("block", "close", "closed", "coordinate", "duplicate", "fix", "fixed", "implement"),
    *("integrate", "resolve", "resolved", "unblock", "use", "clot", "cloture", "coordonne"),
    *("corrige", "debloque", "duplique", "ferme", "implemente", "integre"),
}
"""Relation words that do not begin a command: ``/ecos close #3`` does not ask for a link."""


@dataclass(frozen=True, slots=True)
class Placed:
    """What the line ``source[start:end]`` says."""

    command: Command | Mistake
    start: int
    end: int
    key: str
    """The canonical form: lines with the same key say the same."""


def parse(source: str | Document, grammar: Grammar) -> tuple[Placed, ...]:
    """The commands of a text, in order, and the mistakes in lines that address the bot."""
    document = read(source) if isinstance(source, str) else source
    rows = list(_rows(document, grammar))
    placed = [_place(document.source, row, grammar) for row in rows[:COMMAND_LIMIT]]
    if len(rows) > COMMAND_LIMIT:
        start = rows[COMMAND_LIMIT][0]
        end = rows[-1][1]
        rest = _mistake(MistakeKind.TOO_MANY_COMMANDS, start, end)
        placed.append(Placed(rest, start, end, f"{rest.kind}"))
    unread = islice(_unread_rows(document, grammar), COMMAND_LIMIT)
    placed += [
        _mistaken(document.source, row, _mistake(MistakeKind.READ_IN_PART, *row)) for row in unread
    ]
    return tuple(placed)


def parse_line(argv: Sequence[str], grammar: Grammar) -> Command | Mistake:
    """Parse the same language on a terminal, without ``/ecos``; offsets are those in ``" ".join(argv)``."""
    joined = " ".join(argv)
    if visible(joined) != joined:
        return _mistake(MistakeKind.HIDDEN_CHARACTERS, 0, len(joined))
    return _command(arguments(argv), Remark(joined, 0, len(joined)), grammar)


def _rows(document: Document, grammar: Grammar) -> Iterator[tuple[int, int]]:
    """(start, end) of the lines that address the bot, including hidden characters at their ends."""
    for line in document.lines:
        if line.opens_paragraph_line():
            start, end = whole_row(document.source, line.start)
            row = document.source[start:end]
            if is_addressed(row, grammar.slug):
                yield start + len(row) - len(row.lstrip(" \t")), start + len(row.rstrip(" \t"))


def _unread_rows(document: Document, grammar: Grammar) -> Iterator[tuple[int, int]]:
    """(start, end) of the lines that address the bot below where reading stopped, except those in fenced code."""
    source = document.source
    if document.read_to >= len(source):
        return
    fence = ""
    for row in _ROW.finditer(source):
        mark = _FENCE.match(row[0])
        if fence:
            closes = mark and mark[1].startswith(fence) and not mark[2].strip()
            fence = "" if closes else fence
        elif mark:
            fence = mark[1]
        elif row.start() >= document.read_to and is_addressed(row[0], grammar.slug):
            yield row.span()


def _place(source: str, row: tuple[int, int], grammar: Grammar) -> Placed:
    start, end = row
    command = _read_row(source[start:end], start, grammar)
    if isinstance(command, Mistake):
        return _mistaken(source, row, command)
    return Placed(command, start, end, canonical(command))


def _mistaken(source: str, row: tuple[int, int], mistake: Mistake) -> Placed:
    start, end = row
    words = " ".join(source[start : min(end, start + ROW_LIMIT)].split())
    return Placed(mistake, start, end, f"{mistake.kind}: {words}")


def _read_row(row: str, start: int, grammar: Grammar) -> Command | Mistake:
    if len(row) > ROW_LIMIT:
        return _mistake(MistakeKind.TOO_LONG, start, start + len(row))
    if visible(row) != row:
        return _mistake(MistakeKind.HIDDEN_CHARACTERS, start, start + len(row))
    call = address(row, grammar.slug) or 0
    words = split(row[call:], start + call)
    if isinstance(words, Unclosed):
        named = row_named(row[call:].split(maxsplit=1)[0].rstrip(":,"))
        if named is None or named.read is None:
            return _mistake(MistakeKind.UNCLOSED_QUOTE, words.start, words.end)
        words = split(row[call:], start + call, prose=True)
        assert not isinstance(words, Unclosed)
    return _command(words, Remark(row, start, start + len(row)), grammar)


def _command(words: Sequence[Word], line: Remark, grammar: Grammar) -> Command | Mistake:
    if not words:
        return Help()
    words = unpunctuated(words)
    first = words[0]
    row, rest = _opening(words, grammar)
    if row is None:
        near = _meant(first.text, grammar)
        return _mistake(MistakeKind.UNKNOWN_COMMAND, first.start, first.end, near)
    filling = Filling(
        command=row.name,
        slots=frozenset(row.slots),
        topics=spellings(),
        grammar=grammar,
        words=rest,
        line=line,
    )
    command: Command
    try:
        if row.read is not None:
            command = row.read(filling)
            return command
        filled = filling.run()
    except Refusal as refusal:
        return refusal.mistake
    missing = [slot for slot in row.needs if slot not in filled.slots()]
    if missing:
        return Mistake(
            MistakeKind.MISSING_ARGUMENT, first.start, words[-1].end, row.name, missing[0].value
        )
    command = row.build(filled)
    return command


def _opening(
    words: Sequence[Word], grammar: Grammar
) -> tuple[CommandSpec[Any] | None, Sequence[Word]]:
    """The command that ``words`` begin with, and its arguments.

    A relation with more words after it makes a link, even if a command without arguments has its name: ``related #5``.
    """
    related = relation_at(words, grammar)
    if named := name_at(words, spellings()):
        row = row_named(named[0])
        rest = words[named[1] :]
        if row is None or row.slots or row.read or not (related and rest):
            return row, rest
    if related is None or (related[1] == 1 and folded(words[0].text.rstrip(":")) in _ORDERS):
        return None, words
    return next((row for row in catalogue() if row.nameless), None), words


def _meant(word: str, grammar: Grammar) -> str | None:
    relations = () if folded(word) in _ORDERS else grammar.words.keys() - _ORDERS
    return likeness(word, (*spellings(), *relations))


def _mistake(kind: MistakeKind, start: int, end: int, suggestion: str | None = None) -> Mistake:
    return Mistake(kind, start, min(end, start + QUOTE_LIMIT), suggestion=suggestion)
