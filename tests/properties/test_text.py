"""Properties of the text parser: offsets are exact, no input raises, code is ignored, and commands round-trip."""

import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.commands.catalogue import format_canonical_command, list_command_specs
from bot.commands.command import Command, CommandMistake, Help, StatusCommand, Why
from bot.commands.parser import parse_commands
from bot.features.plans.links.commands import Link, Unlink
from bot.text.entries import OutlineEntryKind
from bot.text.links import MAX_EVIDENCE_CHARS
from bot.text.markdown.inline import InlineKind
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import ItemMention, parse_single_item_reference
from bot.text.outline import read_outline_entries
from bot.text.plain import to_plain_line
from bot.text.relations import RELATION_WORDS, build_grammar_settings
from tests.text.statements import find_links

GRAMMAR = build_grammar_settings(aliases=("FLUENCE", "DevTools"))

SNIPPETS = (
    *"#*_~`[]()<>!\\|&-+.:>\n\r\t \x00\x01\u200b\u00a0",
    *("**", "~~", "```", "\n\n", "\r\n", "- ", "1. ", "> ", "    ", "# ", "|-|-|\n", "\n---\n"),
    *("#1", "FLUENCE", " #2", "o/r#3", "https://github.com/o/r/issues/4", "](x)", "[x]: /y\n"),
    *("<!--", "-->", "<details>", "</details>", "<code>", "</code>", "<b>", "&#35;", "![", "[^1]: "),
    *(
        "- [ ] ",
        "- [x] ",
        "===\n",
        "Depends on ",
        "Utilise : ",
        "/ecos link ",
        "@ecos help",
        "--as=uses",
        "é",
        "🚀",
        "\ud800",
    ),
)
texts = st.one_of(
    st.text(st.characters(exclude_categories=())), st.lists(st.sampled_from(SNIPPETS), max_size=40).map("".join)
)
names = st.from_regex(r"\A[a-z0-9][a-z0-9-]{0,8}\Z")
numbers = st.integers(1, 9_999_999_999)
mentions = st.one_of(
    st.builds(ItemMention, names, names, numbers, st.just(0), st.just(0)),
    st.builds(ItemMention, st.none(), st.sampled_from([None, "fluence"]), numbers, st.just(0), st.just(0)),
)
relations = st.sampled_from(sorted({(relation, inverse) for relation, inverse, _ in RELATION_WORDS}))
commands: st.SearchStrategy[Command] = st.one_of(
    st.builds(Help, st.none() | st.sampled_from([spec.name for spec in list_command_specs()])),
    st.builds(
        lambda target, how, source: Link(target, how[0], how[1], source), mentions, relations, st.none() | mentions
    ),
    st.builds(
        lambda target, how, source: Unlink(target, how[0], how[1], source),
        mentions,
        relations | st.just((None, False)),
        st.none() | mentions,
    ),
    st.builds(StatusCommand, st.none() | mentions),
    st.builds(
        Why, st.none() | mentions | st.from_regex(r"\A[A-Za-z0-9]([A-Za-z0-9_.:-]{0,19}[A-Za-z0-9])?\Z", fullmatch=True)
    ),
)


@given(texts)
def test_offsets_of_parsed_text_pieces_match_the_source(source: str) -> None:
    for line in parse_markdown(source).lines:
        assert line.text == "".join(piece.text for piece in line.pieces)
        for piece in line.pieces:
            assert line.start <= piece.start < piece.end <= line.end
            if piece.kind is InlineKind.TEXT:
                assert piece.text == re.sub("[\x00-\x02]", "\ufffd", source[piece.start : piece.end])


@given(texts)
def test_offsets_of_a_parsed_link_cover_the_issue_number_in_the_source(source: str) -> None:
    for claim in find_links(source, GRAMMAR):
        words = source[claim.mention.start : claim.mention.end]
        assert str(claim.mention.number) in words
        assert 0 <= claim.start < claim.end <= min(len(source), claim.start + MAX_EVIDENCE_CHARS)


@given(texts)
def test_any_text_is_parsed_to_its_end_without_an_exception(source: str) -> None:
    document = parse_markdown(source)
    find_links(document, GRAMMAR)
    for placed in parse_commands(document, GRAMMAR):
        assert 0 <= placed.start < placed.end <= len(source)
        if isinstance(placed.command, CommandMistake):
            assert placed.start <= placed.command.start <= placed.command.end <= placed.end
    assert document.read_to == len(source)


@given(texts)
def test_outline_entries_are_plain_text_in_source_order_with_valid_offsets(source: str) -> None:
    entries = read_outline_entries(parse_markdown(source), GRAMMAR, 40)
    for nth, entry in enumerate(entries):
        assert entry.words == to_plain_line(entry.words, 40) != ""
        assert 0 <= entry.start < entry.end <= len(source)
        assert entry.ticked is None or entry.kind is OutlineEntryKind.TASK
        if entry.under is not None:
            assert entry.under < nth
            assert entries[entry.under].kind is OutlineEntryKind.HEADING
    assert [entry.start for entry in entries] == sorted(entry.start for entry in entries)


@given(texts)
def test_fenced_code_block_yields_no_links_commands_or_outline(source: str) -> None:
    fence = "`" * (3 + max(map(len, re.findall("`+", source)), default=0))
    fenced = f"{fence}\n{source}\n{fence}"

    assert (find_links(fenced, GRAMMAR), parse_commands(fenced, GRAMMAR)) == ((), ())
    assert read_outline_entries(parse_markdown(fenced), GRAMMAR, 40) == ()


@given(texts)
def test_block_quote_yields_no_links_commands_or_outline(source: str) -> None:
    quoted = "".join(f"> {row}\n" for row in re.split("\r\n|\n|\r", source))

    assert (find_links(quoted, GRAMMAR), parse_commands(quoted, GRAMMAR)) == ((), ())
    assert read_outline_entries(parse_markdown(quoted), GRAMMAR, 40) == ()


@given(texts)
def test_parsing_the_same_text_twice_gives_equal_results(source: str) -> None:
    assert parse_markdown(source) == parse_markdown(source)


@pytest.mark.long
@given(commands)
def test_canonical_text_of_a_command_parses_to_the_same_command(command: Command) -> None:
    (placed,) = parse_commands(f"/ecos {format_canonical_command(command)}", GRAMMAR)

    assert placed.command == command
    assert placed.key == format_canonical_command(command)


@given(st.lists(commands, max_size=10))
def test_commands_in_a_text_are_parsed_in_order(said: list[Command]) -> None:
    placed = parse_commands("\n".join(f"/ecos {format_canonical_command(command)}" for command in said), GRAMMAR)

    assert [each.command for each in placed] == said


@given(mentions, st.integers(0, 99))
def test_formatted_issue_reference_parses_to_the_same_reference(mention: ItemMention, start: int) -> None:
    words = f"{mention.owner}/{mention.repo}" if mention.owner else mention.repo or ""
    words += f"#{mention.number}"

    found = parse_single_item_reference(words, start, GRAMMAR)

    assert found == mention
    assert (found.start, found.end) == (start, start + len(words))
