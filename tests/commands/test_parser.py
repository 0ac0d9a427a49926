"""Tests the parts of the command parser that the scenarios do not cover: the terminal, edits and limits."""

import pytest

from bot.basics.vocabulary import Relation
from bot.commands.command import CommandMistake, Help, StatusCommand, Why
from bot.commands.parser import MAX_COMMAND_LINE_LENGTH, MAX_COMMANDS_PER_TEXT, parse_commands, parse_terminal_command
from bot.features.plans.links.commands import Link
from bot.record.message import MistakeKind
from bot.text.escape import MAX_QUOTE_CHARS
from bot.text.mentions import ItemMention
from bot.text.relations import build_grammar_settings

GRAMMAR = build_grammar_settings(aliases=("FLUENCE",), slug="shepherd")


def fluence(number: int) -> ItemMention:
    return ItemMention(None, "FLUENCE", number, 0, 0)


@pytest.mark.parametrize(
    "argv",
    [
        ["link", "FLUENCE#20", "--as", "depends on"],
        ["link", "FLUENCE", "#20", "--as=depends-on"],
        ["link", "FLUENCE #20", "depends", "on"],
    ],
)
def test_cli_link_arguments_parse_with_the_comment_command_syntax(argv: list[str]) -> None:
    assert parse_terminal_command(argv, GRAMMAR) == Link(fluence(20), Relation.DEPENDS_ON)


@pytest.mark.parametrize("relation", ["depends-on", "blocked by", "is blocked by", "as needs"])
def test_link_command_accepts_source_relation_target_word_order(relation: str) -> None:
    meant = parse_terminal_command(["link", "FLUENCE#1", *relation.split(), "FLUENCE#2"], GRAMMAR)

    assert meant == Link(fluence(2), Relation.DEPENDS_ON, source=fluence(1))


def test_empty_cli_arguments_parse_as_help() -> None:
    assert parse_terminal_command([], GRAMMAR) == Help()


def test_cli_parse_error_locates_the_typo_and_suggests_a_correction() -> None:
    argv = ["link", "FLUENCE#20", "--as", "uzes"]

    mistake = parse_terminal_command(argv, GRAMMAR)

    assert isinstance(mistake, CommandMistake)
    assert " ".join(argv)[mistake.start : mistake.end] == "uzes"
    assert mistake.suggestion == "uses"


def test_hidden_characters_are_refused_on_the_terminal_too() -> None:
    mistake = parse_terminal_command(["status", "FLUENCE\u200b#20"], GRAMMAR)

    assert isinstance(mistake, CommandMistake)
    assert mistake.kind is MistakeKind.HIDDEN_CHARACTERS


def test_mention_is_a_command_only_with_the_apps_own_slug() -> None:
    (placed,) = parse_commands("@shepherd status\n@ecos status", GRAMMAR)

    assert placed.command == StatusCommand()


def test_parsed_command_and_issue_reference_keep_their_offsets_in_the_comment() -> None:
    source = "Hello\r\n/ecos why FLUENCE #20"

    (placed,) = parse_commands(source, GRAMMAR)

    assert isinstance(placed.command, Why)
    assert isinstance(placed.command.subject, ItemMention)
    assert source[placed.command.subject.start : placed.command.subject.end] == "FLUENCE #20"
    assert source[placed.start : placed.end] == "/ecos why FLUENCE #20"


def test_overlong_command_line_gives_a_too_long_error() -> None:
    (placed,) = parse_commands("/ecos why " + "x" * MAX_COMMAND_LINE_LENGTH, GRAMMAR)

    assert placed.command == CommandMistake(MistakeKind.TOO_LONG, 0, MAX_QUOTE_CHARS)


def test_commands_beyond_the_per_comment_limit_give_a_single_error() -> None:
    placed = parse_commands("/ecos help\n" * 50, GRAMMAR)

    assert len(placed) == MAX_COMMANDS_PER_TEXT + 1
    assert isinstance(placed[-1].command, CommandMistake)
    assert placed[-1].command.kind is MistakeKind.TOO_MANY_COMMANDS


def test_duplicate_or_malformed_link_source_is_a_parse_error() -> None:
    twice = parse_terminal_command(["link", "#1", "from", "#2", "from", "#3"], GRAMMAR)
    badly = parse_terminal_command(["link", "#1", "from", "3"], GRAMMAR)

    assert isinstance(twice, CommandMistake)
    assert twice.kind is MistakeKind.TOO_MANY_ARGUMENTS
    assert badly == CommandMistake(MistakeKind.BAD_REFERENCE, 13, 14, "link", "#3")


def test_very_long_unknown_command_gets_no_suggestion() -> None:
    mistake = parse_terminal_command(["l" * 500], GRAMMAR)

    assert isinstance(mistake, CommandMistake)
    assert (mistake.suggestion, mistake.end) == (None, MAX_QUOTE_CHARS)
