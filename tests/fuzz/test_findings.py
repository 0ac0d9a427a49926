"""Inputs on which a reader raised, gave wrong offsets or was slow.

Tests of slow inputs use sizes at which quadratic time takes many minutes; they do not measure time.
"""

from cProfile import Profile

import pytest

from bot.config.document import ConfigMistake, parse_document
from bot.orchestrator.runtime.library import split_normalized_words
from bot.text.links import read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_entries
from bot.text.relations import build_grammar, normalize_words
from bot.text.section import strip_sections
from tests.text.statements import find_links

GRAMMAR = build_grammar(aliases=("wazaa",))

HUGE_ENTITY = f"&#{'9' * 5_000};"
"""Python refuses to parse a number of so many digits."""


def planned(source: str) -> list[str]:
    return [entry.words for entry in read_entries(parse_markdown(source), GRAMMAR, 80)]


def refusal(text: str) -> tuple[int, str]:
    with pytest.raises(ConfigMistake) as refused:
        parse_document(text, "ecos.yml")
    return refused.value.line, refused.value.words


def test_a_false_entity_in_an_address_stays_as_it_is() -> None:
    address = f"https://github.com/o/r/issues/&#51;?{HUGE_ENTITY}"

    (claim,) = find_links(f'See <a href="{address}">this</a>', GRAMMAR)

    assert claim.mention.to_target_key() == ("o", "r", 3)


@pytest.mark.parametrize("struck", [HUGE_ENTITY, "& not this;"], ids=["number", "words"])
def test_a_false_entity_that_is_struck_is_no_part_of_a_plan(struck: str) -> None:
    assert planned(f"- [ ] a &amp; b ~~{struck}~~") == ["a & b"]


@pytest.mark.parametrize("source", ["<pre>\n\na", "<pre>\n  \na", "`a\n\u3000\nb`"])
def test_a_blank_row_within_markup_is_no_line(source: str) -> None:
    first, _, last = source.split("\n")

    assert [source[line.start : line.end] for line in parse_markdown(source).lines] == [first, last]


@pytest.mark.parametrize("escape", [r"\U00110000", r"\UFFFFFFFF"])
def test_a_wrong_escape_after_a_mistake_in_yaml_does_not_hide_it(escape: str) -> None:
    line, words = refusal(f'a: [}}\n"{escape}"')

    assert line == 1
    assert words.startswith("expected the node content, but found '}'")


def test_a_long_comment_between_brackets_is_read_once() -> None:
    line, words = refusal(f"a: [ #{'a' * 400_000}\n, ]")

    assert line == 2
    assert words.startswith("expected the node content, but found ','")


def test_a_trailer_of_many_numbers_is_read_once() -> None:
    source = "Depends-On: wazaa " + " ".join(map(str, range(7, 12_000)))

    assert [one.meant for one in read_links(parse_markdown(source), GRAMMAR).unread] == ["wazaa#7"]


@pytest.mark.parametrize(
    "block",
    [
        *("a|b\n-|-\nc|d", "```\na\n```", "~~~\na", "> a", "a\n* * *\nb", "_\t__", "[a]: b\n\n[a]"),
        *("<pre>\n\na", "# a", "a\n#", "a\n= ", "- a\r\n  -\r\n"),
    ],
)  # fmt: skip
def test_a_block_is_the_same_in_a_long_text(block: str) -> None:
    """Long texts are parsed without the rules that they do not need."""
    short, long = (parse_markdown(f"{'x' * length}\n\n{block}").lines[1:] for length in (1, 5_000))

    assert [(one.block, one.text) for one in long] == [(one.block, one.text) for one in short]


def test_a_long_run_of_accents_is_not_sorted() -> None:
    """Unicode's normalization sorts such a run in quadratic time."""
    name = "É" + "\u0301" * 200_000 + "\u0316" * 200_000

    assert split_normalized_words(name) == [normalize_words(name)] == ["e"]


@pytest.mark.parametrize("kind", ["section", "end"])
def test_the_lines_of_a_false_section_are_not_counted_one_by_one(kind: str) -> None:
    body = "\n" * 30_000 + f"<!-- ecos:{kind} plan 29000 {'0' * 20} -->\n" * 64 + "\n" * 30_000
    profile = Profile()

    assert profile.runcall(strip_sections, body) == body
    assert sum(function.callcount for function in profile.getstats()) < len(body)


@pytest.mark.parametrize(
    ("number", "meant"), [("31", "#31"), ("9" * 60_000, None), ("٣", None)], ids=range(3)
)
def test_only_the_name_of_an_item_is_suggested_for_a_trailer(
    number: str, meant: str | None
) -> None:
    said = read_links(parse_markdown(f"Depends-On: {number}"), GRAMMAR, description=True)

    assert (said.claims, [one.meant for one in said.unread]) == ((), [meant])


@pytest.mark.parametrize(
    "form",
    [
        "\u00a0\n{}",
        "\f\r\n\u3000\r\n{}\r\n\u00a0",
        "- \u00a0\n  {}",
        "- [x] \u00a0\n{}",
        "\f\n{}\n===",
    ],
)
def test_a_paragraph_may_begin_with_a_row_of_unusual_blanks(form: str) -> None:
    source = form.format("Depends on #1")

    (claim,) = find_links(source, GRAMMAR)

    assert source[claim.start : claim.end] == "Depends on #1"


@pytest.mark.parametrize(("source", "lines"), [("\x1e", []), ("a\n\nb\n\x85", ["a", "b"])])
def test_a_row_that_only_python_calls_blank_is_counted(source: str, lines: list[str]) -> None:
    assert [source[line.start : line.end] for line in parse_markdown(source).lines] == lines
