"""Inputs on which a reader raised, gave wrong offsets or was slow.

Tests of slow inputs use sizes at which quadratic time takes many minutes; they do not measure time.
"""

from cProfile import Profile

import pytest

from bot.config.document import ConfigMistake, parse_document
from bot.orchestrator.runtime.paper_library import split_normalized_words
from bot.text.links import read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.relations import build_grammar_settings, normalize_words
from bot.text.section import strip_sections
from tests.text.statements import find_links

pytestmark = pytest.mark.slow

GRAMMAR = build_grammar_settings(aliases=("wazaa",))

HUGE_ENTITY = f"&#{'9' * 5_000};"
"""Python refuses to parse a number of so many digits."""


def planned(source: str) -> list[str]:
    return [entry.words for entry in read_outline_entries(parse_markdown(source), GRAMMAR, 80)]


def refusal(text: str) -> tuple[int, str]:
    with pytest.raises(ConfigMistake) as refused:
        parse_document(text, "ecos.yml")
    return refused.value.line, refused.value.words


def test_invalid_html_entity_in_a_url_does_not_break_link_parsing() -> None:
    address = f"https://github.com/o/r/issues/&#51;?{HUGE_ENTITY}"

    (claim,) = find_links(f'See <a href="{address}">this</a>', GRAMMAR)

    assert claim.mention.to_target_key() == ("o", "r", 3)


@pytest.mark.parametrize("struck", [HUGE_ENTITY, "& not this;"], ids=["number", "words"])
def test_struck_through_invalid_html_entity_is_left_out_of_a_plan_entry(struck: str) -> None:
    assert planned(f"- [ ] a &amp; b ~~{struck}~~") == ["a & b"]


@pytest.mark.parametrize("source", ["<pre>\n\na", "<pre>\n  \na", "`a\n\u3000\nb`"])
def test_blank_line_inside_pre_or_inline_code_is_skipped(source: str) -> None:
    first, _, last = source.split("\n")

    assert [source[line.start : line.end] for line in parse_markdown(source).lines] == [first, last]


@pytest.mark.parametrize("escape", [r"\U00110000", r"\UFFFFFFFF"])
def test_yaml_syntax_error_is_reported_despite_a_later_invalid_unicode_escape(escape: str) -> None:
    line, words = refusal(f'a: [}}\n"{escape}"')

    assert line == 1
    assert words.startswith("expected the node content, but found '}'")


def test_long_yaml_comment_between_brackets_does_not_take_quadratic_time() -> None:
    line, words = refusal(f"a: [ #{'a' * 400_000}\n, ]")

    assert line == 2
    assert words.startswith("expected the node content, but found ','")


def test_depends_on_trailer_with_many_numbers_does_not_take_quadratic_time() -> None:
    source = "Depends-On: wazaa " + " ".join(map(str, range(7, 12_000)))

    assert [unread_link.meant for unread_link in read_links(parse_markdown(source), GRAMMAR).unread] == ["wazaa#7"]


@pytest.mark.parametrize(
    "block",
    [
        *("a|b\n-|-\nc|d", "```\na\n```", "~~~\na", "> a", "a\n* * *\nb", "_\t__", "[a]: b\n\n[a]"),
        *("<pre>\n\na", "# a", "a\n#", "a\n= ", "- a\r\n  -\r\n"),
    ],
)  # fmt: skip
def test_markdown_block_is_parsed_the_same_in_short_and_long_texts(block: str) -> None:
    """Long texts are parsed without the rules that they do not need."""
    short, long = (parse_markdown(f"{'x' * length}\n\n{block}").lines[1:] for length in (1, 5_000))

    assert [(line.block, line.text) for line in long] == [(line.block, line.text) for line in short]


def test_normalizing_a_long_run_of_combining_accents_does_not_take_quadratic_time() -> None:
    """Unicode's normalization sorts such a run in quadratic time."""
    name = "É" + "\u0301" * 200_000 + "\u0316" * 200_000

    assert split_normalized_words(name) == [normalize_words(name)] == ["e"]


@pytest.mark.long
@pytest.mark.parametrize("kind", ["section", "end"])
def test_forged_section_markers_do_not_cost_a_function_call_per_line(kind: str) -> None:
    body = "\n" * 30_000 + f"<!-- ecos:{kind} plan 29000 {'0' * 20} -->\n" * 64 + "\n" * 30_000
    profile = Profile()

    assert profile.runcall(strip_sections, body) == body
    assert sum(function.callcount for function in profile.getstats()) < len(body)


@pytest.mark.parametrize(("number", "meant"), [("31", "#31"), ("9" * 60_000, None), ("٣", None)], ids=range(3))
def test_bare_number_in_a_trailer_gets_a_suggestion_only_if_it_is_a_valid_issue_number(
    number: str, meant: str | None
) -> None:
    said = read_links(parse_markdown(f"Depends-On: {number}"), GRAMMAR, description=True)

    assert (said.claims, [unread_link.meant for unread_link in said.unread]) == ((), [meant])


@pytest.mark.parametrize(
    "form", ["\u00a0\n{}", "\f\r\n\u3000\r\n{}\r\n\u00a0", "- \u00a0\n  {}", "- [x] \u00a0\n{}", "\f\n{}\n==="]
)
def test_link_offsets_are_correct_after_a_line_of_unicode_whitespace(form: str) -> None:
    source = form.format("Depends on #1")

    (claim,) = find_links(source, GRAMMAR)

    assert source[claim.start : claim.end] == "Depends on #1"


@pytest.mark.parametrize(("source", "lines"), [("\x1e", []), ("a\n\nb\n\x85", ["a", "b"])])
def test_line_offsets_are_correct_with_control_characters_that_python_treats_as_blank(
    source: str, lines: list[str]
) -> None:
    assert [source[line.start : line.end] for line in parse_markdown(source).lines] == lines
