"""The comment language where scenarios do not reach: the terminal, edits and limits."""

import pytest

from bot.commands.command import Help, Mistake, Status, Why
from bot.commands.parser import (
    MAX_COMMAND_LINE_LENGTH,
    MAX_COMMANDS_PER_TEXT,
    parse_commands,
    parse_terminal_command,
)
from bot.features.links.commands import Link
from bot.record.message import MistakeKind
from bot.text.escape import MAX_QUOTE_CHARS
from bot.text.mentions import Mention
from bot.text.relations import build_grammar
from bot.vocabulary import Relation

GRAMMAR = build_grammar(aliases=("FLUENCE",), slug="shepherd")


def fluence(number: int) -> Mention:
    return Mention(None, "FLUENCE", number, 0, 0)


@pytest.mark.parametrize(
    "argv",
    [
        ["link", "FLUENCE#20", "--as", "depends on"],
        ["link", "FLUENCE", "#20", "--as=depends-on"],
        ["link", "FLUENCE #20", "depends", "on"],
    ],
)
def test_the_terminal_speaks_the_same_language(argv: list[str]) -> None:
    assert parse_terminal_command(argv, GRAMMAR) == Link(fluence(20), Relation.DEPENDS_ON)


@pytest.mark.parametrize("relation", ["depends-on", "blocked by", "is blocked by", "as needs"])
def test_a_link_may_be_written_as_a_sentence(relation: str) -> None:
    meant = parse_terminal_command(["link", "FLUENCE#1", *relation.split(), "FLUENCE#2"], GRAMMAR)

    assert meant == Link(fluence(2), Relation.DEPENDS_ON, source=fluence(1))


def test_nothing_on_the_terminal_is_help() -> None:
    assert parse_terminal_command([], GRAMMAR) == Help()


def test_a_terminals_mistake_points_into_its_arguments() -> None:
    argv = ["link", "FLUENCE#20", "--as", "uzes"]

    mistake = parse_terminal_command(argv, GRAMMAR)

    assert isinstance(mistake, Mistake)
    assert " ".join(argv)[mistake.start : mistake.end] == "uzes"
    assert mistake.suggestion == "uses"


def test_hidden_characters_are_refused_on_the_terminal_too() -> None:
    mistake = parse_terminal_command(["status", "FLUENCE\u200b#20"], GRAMMAR)

    assert isinstance(mistake, Mistake)
    assert mistake.kind is MistakeKind.HIDDEN_CHARACTERS


def test_the_app_is_called_by_its_own_name() -> None:
    (placed,) = parse_commands("@shepherd status\n@ecos status", GRAMMAR)

    assert placed.command == Status()


def test_a_reference_keeps_its_place_in_the_comment() -> None:
    source = "Hello\r\n/ecos why FLUENCE #20"

    (placed,) = parse_commands(source, GRAMMAR)

    assert isinstance(placed.command, Why)
    assert isinstance(placed.command.subject, Mention)
    assert source[placed.command.subject.start : placed.command.subject.end] == "FLUENCE #20"
    assert source[placed.start : placed.end] == "/ecos why FLUENCE #20"


def test_a_line_too_long_is_not_read() -> None:
    (placed,) = parse_commands("/ecos why " + "x" * MAX_COMMAND_LINE_LENGTH, GRAMMAR)

    assert placed.command == Mistake(MistakeKind.TOO_LONG, 0, MAX_QUOTE_CHARS)


def test_one_mistake_stands_for_all_commands_beyond_the_limit() -> None:
    placed = parse_commands("/ecos help\n" * 50, GRAMMAR)

    assert len(placed) == MAX_COMMANDS_PER_TEXT + 1
    assert isinstance(placed[-1].command, Mistake)
    assert placed[-1].command.kind is MistakeKind.TOO_MANY_COMMANDS


def test_a_source_given_twice_or_badly_is_a_mistake() -> None:
    twice = parse_terminal_command(["link", "#1", "from", "#2", "from", "#3"], GRAMMAR)
    badly = parse_terminal_command(["link", "#1", "from", "3"], GRAMMAR)

    assert isinstance(twice, Mistake)
    assert twice.kind is MistakeKind.TOO_MANY_ARGUMENTS
    assert badly == Mistake(MistakeKind.BAD_REFERENCE, 13, 14, "link", "#3")


def test_words_too_long_to_be_like_anything_get_no_guess() -> None:
    mistake = parse_terminal_command(["l" * 500], GRAMMAR)

    assert isinstance(mistake, Mistake)
    assert (mistake.suggestion, mistake.end) == (None, MAX_QUOTE_CHARS)
