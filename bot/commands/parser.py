"""Parses a text, or a terminal's arguments, into commands and mistakes.

A command is a whole line of a top-level paragraph that addresses the bot. A line with hidden characters never
runs, and its meaning is not guessed. Mistakes are values, so nothing that a person writes raises an
exception.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from typing import Any, cast

from bot.basics.record import Record, replace
from bot.commands.arguments import ArgumentParser, CommandSyntaxError, match_command_name, match_relation
from bot.commands.catalogue import (
    find_command_spec,
    format_canonical_command,
    get_command_spec,
    list_command_specs,
    map_spellings_to_names,
)
from bot.commands.command import Command, CommandMistake, CommandText, Help, has_free_text
from bot.commands.command_spec import CommandSpec
from bot.commands.feedback import FeedbackOpening, FeedbackSpan, find_feedback
from bot.commands.hints import suggest_command
from bot.commands.item_lists import MAX_ITEMS_PER_LINE, expand_item_lists, is_bare_pair
from bot.commands.reading_words import COMMANDS_BY_READING_WORD
from bot.commands.terminal_commands import TERMINAL_ONLY_COMMANDS
from bot.commands.words import (
    CommandWord,
    UnclosedQuote,
    split_argv,
    split_words,
    strip_closing_politeness,
    strip_final_punctuation,
)
from bot.record.message import MistakeKind
from bot.text.bot_address import (
    find_command_prefix_length,
    find_line_bounds,
    is_addressed_to_bot,
    strip_hidden_characters,
)
from bot.text.escape import MAX_QUOTE_CHARS
from bot.text.markdown.document import MarkdownDocument
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import GrammarSettings, normalize_words

MAX_COMMANDS_PER_TEXT = 10
"""The maximum number of lines to the bot in one text. One further mistake stands for all the rest."""
MAX_COMMAND_LINE_LENGTH = 1_000
"""The maximum length of a command line, in code points."""
_MAX_CLOSING_POLITENESSES = 3
"""How many may follow each other, as in ``stp, merci``. The line is parsed once more for each."""

_UNINDENTED_LINE_PATTERN = re.compile(r"(?<![^\r\n])(?! {4}| {0,3}\t)[^\r\n]+")
"""Matches a line that is not indented far enough to be a code block."""
_CODE_FENCE_PATTERN = re.compile(r" {0,3}(`{3,}(?=[^`]*$)|~{3,})(.*)")
_IMPERATIVE_RELATION_WORDS = {
    *("block", "close", "closed", "coordinate", "duplicate", "fix", "fixed", "implement"),
    *("integrate", "resolve", "resolved", "unblock", "use", "clot", "cloture", "coordonne"),
    *("corrige", "debloque", "duplique", "ferme", "implemente", "integre"),
}
"""Relation words that do not begin a command: ``/ecos fix #3`` does not ask for a link."""


LineCommands = tuple[Command | CommandMistake, ...]
"""What one line means: one command or mistake, or one for each item of its list."""


class ParsedLine(Record):
    """A command or mistake that was parsed from the line ``source[start:end]``. A list of items gives several."""

    command: Command | CommandMistake
    start: int
    end: int
    key: str
    """The canonical form of the line. Lines with the same key mean the same."""
    remark: FeedbackSpan | None = None
    """The remark that the line begins, with the lines that belong to it."""


def parse_commands(source: str | MarkdownDocument, grammar: GrammarSettings) -> tuple[ParsedLine, ...]:
    """Return the commands of a text in their order, and the mistakes in lines that address the bot."""
    document = parse_markdown(source) if isinstance(source, str) else source
    spans = list(_find_command_spans(document, grammar))
    parsed = [line for span in spans[:MAX_COMMANDS_PER_TEXT] for line in _parse_span(document.source, span, grammar)]
    if len(spans) > MAX_COMMANDS_PER_TEXT:
        start = spans[MAX_COMMANDS_PER_TEXT][0]
        end = spans[-1][1]
        too_many = _build_mistake(MistakeKind.TOO_MANY_COMMANDS, start, end)
        parsed.append(ParsedLine(too_many, start, end, f"{too_many.kind}"))
    unread_spans = islice(_find_unread_command_spans(document, grammar), MAX_COMMANDS_PER_TEXT)
    parsed += [
        _build_mistake_line(document.source, span, _build_mistake(MistakeKind.READ_IN_PART, *span))
        for span in unread_spans
    ]
    return _add_feedback(parsed, document.source, grammar)


def _add_feedback(lines: Sequence[ParsedLine], source: str, grammar: GrammarSettings) -> tuple[ParsedLine, ...]:
    openings = {(line.start, line.end): opening for line in lines if (opening := _open_feedback(line, source, grammar))}
    feedback_items = find_feedback(source, [(line.start, line.end) for line in lines], openings)
    return tuple(replace(line, remark=feedback_items.get((line.start, line.end))) for line in lines)


def _open_feedback(line: ParsedLine, source: str, grammar: GrammarSettings) -> FeedbackOpening | None:
    command = line.command
    if isinstance(command, CommandMistake):
        # A line that is refused for its form does not run, but its words must not pass for a plain comment.
        beginning = source[line.start : line.end][:MAX_COMMAND_LINE_LENGTH].partition("\n")[0]
        command = _parse_command_line(strip_hidden_characters(beginning).strip(), line.start, grammar)[0]
    if isinstance(command, CommandMistake):
        return None
    open_feedback = get_command_spec(command).open_remark
    return open_feedback(command) if open_feedback else None


def parse_terminal_command(argv: Sequence[str], grammar: GrammarSettings) -> Command | CommandMistake:
    """Parse a terminal's arguments for a command that takes no list of items."""
    return parse_terminal_line(argv, grammar)[0]


def parse_terminal_line(argv: Sequence[str], grammar: GrammarSettings) -> LineCommands:
    """Parse a terminal's arguments, which use the same language without ``/ecos``.

    Offsets in the result refer to ``" ".join(argv)``.
    """
    joined = " ".join(argv)
    if strip_hidden_characters(joined) != joined:
        return (_build_mistake(MistakeKind.HIDDEN_CHARACTERS, 0, len(joined)),)
    return _parse_words(split_argv(argv), CommandText(joined, 0, len(joined)), grammar)


def _find_command_spans(document: MarkdownDocument, grammar: GrammarSettings) -> Iterator[tuple[int, int]]:
    """Yield the start and end of each line that addresses the bot, including hidden characters at its ends."""
    for line in document.lines:
        if line.is_top_level_text_line():
            start, end = find_line_bounds(document.source, line.start)
            text = document.source[start:end]
            if is_addressed_to_bot(text, grammar.slug):
                yield start + len(text) - len(text.lstrip(" \t")), start + len(text.rstrip(" \t"))


def _find_unread_command_spans(document: MarkdownDocument, grammar: GrammarSettings) -> Iterator[tuple[int, int]]:
    """Yield the start and end of each line that addresses the bot after the point where Markdown parsing stopped.

    Lines in fenced code are left out.
    """
    source = document.source
    if document.read_to >= len(source):
        return
    fence = ""
    for line in _UNINDENTED_LINE_PATTERN.finditer(source):
        fence_match = _CODE_FENCE_PATTERN.match(line[0])
        if fence:
            closes_fence = fence_match and fence_match[1].startswith(fence) and not fence_match[2].strip()
            fence = "" if closes_fence else fence
        elif fence_match:
            fence = fence_match[1]
        elif line.start() >= document.read_to and is_addressed_to_bot(line[0], grammar.slug):
            yield line.span()


def _parse_span(source: str, span: tuple[int, int], grammar: GrammarSettings) -> Iterator[ParsedLine]:
    start, end = span
    for command in _parse_command_line(source[start:end], start, grammar):
        if isinstance(command, CommandMistake):
            yield _build_mistake_line(source, span, command)
        else:
            yield ParsedLine(command, start, end, format_canonical_command(command))


def _build_mistake_line(source: str, span: tuple[int, int], mistake: CommandMistake) -> ParsedLine:
    start, end = span
    words = " ".join(source[start : min(end, start + MAX_COMMAND_LINE_LENGTH)].split())
    return ParsedLine(mistake, start, end, f"{mistake.kind}: {words}")


def _parse_command_line(line: str, start: int, grammar: GrammarSettings) -> LineCommands:
    """Parse one line that addresses the bot. ``start`` is the line's offset in its text."""
    if len(line) > MAX_COMMAND_LINE_LENGTH:
        return (_build_mistake(MistakeKind.TOO_LONG, start, start + len(line)),)
    if strip_hidden_characters(line) != line:
        return (_build_mistake(MistakeKind.HIDDEN_CHARACTERS, start, start + len(line)),)
    prefix_length = find_command_prefix_length(line, grammar.slug) or 0
    commands = _parse_line_as_typed(line, start, prefix_length, grammar)
    for _ in range(_MAX_CLOSING_POLITENESSES):
        shorter_line = strip_closing_politeness(line)
        if has_free_text(commands[0]) or not prefix_length < len(shorter_line) < len(line):
            break
        shorter_commands = _parse_line_as_typed(shorter_line, start, prefix_length, grammar)
        if isinstance(shorter_commands[0], CommandMistake) and not isinstance(commands[0], CommandMistake):
            break  # The command needs that word, as in `--label thanks`.
        line, commands = shorter_line, shorter_commands
    return commands


def _parse_line_as_typed(line: str, start: int, prefix_length: int, grammar: GrammarSettings) -> LineCommands:
    """Parse all words of ``line`` after the ``/ecos`` or ``@slug``, which has ``prefix_length`` characters."""
    words = split_words(line[prefix_length:], start + prefix_length)
    if isinstance(words, UnclosedQuote):
        unclosed_quote = words
        words = split_words(line[prefix_length:], start + prefix_length, prose=True)
        assert not isinstance(words, UnclosedQuote)
        spec, _ = _identify_command(words, grammar)
        if spec is None or spec.read is None:
            return (_build_mistake(MistakeKind.UNCLOSED_QUOTE, unclosed_quote.start, unclosed_quote.end),)
    return _parse_words(words, CommandText(line, start, start + len(line)), grammar)


def _parse_words(words: Sequence[CommandWord], line: CommandText, grammar: GrammarSettings) -> LineCommands:
    """Parse the words after ``/ecos`` into commands or mistakes. No words at all mean ``help``."""
    if not words:
        return (Help(),)
    words = strip_final_punctuation(words)
    spec, rest = _identify_command(words, grammar)
    if spec is None:
        return (_explain_unknown_command(words, _list_relation_hints(words[0].text, grammar)),)
    if spec.nameless and is_bare_pair(rest, line, grammar):
        return (CommandMistake(MistakeKind.TOO_MANY_ARGUMENTS, rest[0].start, rest[-1].end, spec.name, ","),)
    argument_lists = expand_item_lists(rest, line, grammar) if spec.takes_lists else [rest]
    if argument_lists is None:
        return (_build_mistake(MistakeKind.TOO_LONG, line.start, line.end, str(MAX_ITEMS_PER_LINE)),)
    commands = (_parse_arguments(spec, words, arguments, line, grammar) for arguments in argument_lists)
    return tuple(dict.fromkeys(commands))


def _parse_arguments(
    spec: CommandSpec[Any],
    words: Sequence[CommandWord],
    rest: Sequence[CommandWord],
    line: CommandText,
    grammar: GrammarSettings,
) -> Command | CommandMistake:
    """Parse ``rest`` as the arguments of the command ``spec``. ``words`` are all words after ``/ecos``."""
    argument_parser = ArgumentParser(
        command=spec.name,
        slots=frozenset(spec.slots),
        topics=map_spellings_to_names(),
        grammar=grammar,
        words=rest,
        line=line,
    )
    try:
        if spec.read is not None:
            return cast("Command", spec.read(argument_parser))
        parsed_arguments = argument_parser.parse_arguments()
    except CommandSyntaxError as error:
        if error.mistake.kind is MistakeKind.UNKNOWN_COMMAND:  # the topic of `help`
            return _explain_unknown_command(rest[argument_parser.at :], ())
        return _find_terminal_command(words) or _find_hyphenated_reading_word(words) or error.mistake
    missing = [slot for slot in spec.needs if slot not in parsed_arguments.get_filled_slots()]
    if missing:
        return CommandMistake(MistakeKind.MISSING_ARGUMENT, words[0].start, words[-1].end, spec.name, missing[0].value)
    return cast("Command", spec.build(parsed_arguments))


def _identify_command(
    words: Sequence[CommandWord], grammar: GrammarSettings
) -> tuple[CommandSpec[Any] | None, Sequence[CommandWord]]:
    """Return the spec of the command that ``words`` begin with (None if unknown), and the words of its arguments.

    A relation with more words after it makes a link, even if a command without arguments has the same name:
    ``related #5``. So does a relation that the operator has named like a French command.
    """
    relation_match = match_relation(words, grammar)
    if name_match := match_command_name(words, map_spellings_to_names()):
        spelling, word_count = name_match
        spec = find_command_spec(map_spellings_to_names()[spelling])
        assert spec is not None, "each spelling is that of a spec"
        rest = words[word_count:]
        precedes_relations = (spec.slots or spec.read) and spelling in (spec.name, *spec.aliases)
        if precedes_relations or not (relation_match and rest):
            return spec, rest
    if relation_match is None or (
        relation_match[1] == 1 and normalize_words(words[0].text.rstrip(":")) in _IMPERATIVE_RELATION_WORDS
    ):
        return None, words
    return next((spec for spec in list_command_specs() if spec.nameless), None), words


def _explain_unknown_command(words: Sequence[CommandWord], relations: Iterable[str]) -> CommandMistake:
    """Return the mistake for ``words`` that begin with no command. Its hint may be one of ``relations``."""
    first = words[0]
    return _find_terminal_command(words) or _build_mistake(
        MistakeKind.UNKNOWN_COMMAND, first.start, first.end, suggest_command(first.text, relations)
    )


def _find_terminal_command(words: Sequence[CommandWord]) -> CommandMistake | None:
    """Return the mistake that names the terminal's command with which ``words`` begin, or None if there is none."""
    match = match_command_name(words, TERMINAL_ONLY_COMMANDS)
    if match is None:
        return None
    name, word_count = match
    return replace(_build_mistake(MistakeKind.UNKNOWN_COMMAND, words[0].start, words[word_count - 1].end), command=name)


def _find_hyphenated_reading_word(words: Sequence[CommandWord]) -> CommandMistake | None:
    """Return the mistake for ``link theory``, which begins with a command but asks to read; otherwise None."""
    joined = "-".join(word.text for word in words[:2])
    if joined.lower() not in COMMANDS_BY_READING_WORD:
        return None
    return _build_mistake(MistakeKind.UNKNOWN_COMMAND, words[0].start, words[:2][-1].end, suggest_command(joined))


def _list_relation_hints(word: str, grammar: GrammarSettings) -> Iterable[str]:
    """Return the relations that may be suggested for ``word``. An order, such as ``fix``, asks for no link."""
    is_imperative = normalize_words(word) in _IMPERATIVE_RELATION_WORDS
    return () if is_imperative else grammar.words.keys() - _IMPERATIVE_RELATION_WORDS


def _build_mistake(kind: MistakeKind, start: int, end: int, suggestion: str | None = None) -> CommandMistake:
    return CommandMistake(kind, start, min(end, start + MAX_QUOTE_CHARS), suggestion=suggestion)
