"""Tests of the Markdown reader: the offsets, block types and nesting of its lines, and its size limits."""

import pytest

from bot.text.markdown import reader
from bot.text.markdown.document import BlockKind
from bot.text.markdown.inline import InlineKind
from bot.text.markdown.reader import parse_markdown


def words(source: str) -> list[str]:
    return [source[line.start : line.end] for line in parse_markdown(source).lines]


@pytest.mark.parametrize(
    ("source", "lines"),
    [
        ("- 1. one\r\n  two\r\n\r\n\tthree\r\n", ["one", "two", "three"]),
        ("# # #", ["#"]),
        ("# a # #", ["a #"]),
        ("## a #b", ["a #b"]),
        ("1. 1 | b\n   -|-\n   b | 1 | 1\n", ["1", "b", "b", "1"]),
        ("- [ ] x | y\n  --|--\n  y | x\n", ["x", "y", "y", "x"]),
        ("- [x] # a\n- [ ] [x] b", ["a", "[x] b"]),
        ("\xa0\na\n\u3000\n\n\xa0", ["a"]),
        ("|a\\|b|c|\n|-|-|\n|`\\|`||\n", ["a\\|b", "c", "`\\|`"]),
        ("a\n===\nb \\\n c", ["a", "b \\", "c"]),
    ],
)
def test_parsed_line_offsets_point_into_source_text(source: str, lines: list[str]) -> None:
    assert words(source) == lines


def test_parsed_line_records_its_block_type_and_nesting_depth() -> None:
    source = "# a\n\nb\n\n- c\n\n  - d\n\n[^1]: e\n\n| f |\n|---|\n\n<details>\n\ng\n\n</details>\n\nh"

    assert [(line.text, line.block, line.depth) for line in parse_markdown(source).lines] == [
        ("a", BlockKind.HEADING, 0),
        ("b", BlockKind.PARAGRAPH, 0),
        ("c", BlockKind.PARAGRAPH, 1),
        ("d", BlockKind.PARAGRAPH, 2),
        ("[^1]: e", BlockKind.PARAGRAPH, 1),
        ("f", BlockKind.CELL, 0),
        ("g", BlockKind.PARAGRAPH, 1),
        ("h", BlockKind.PARAGRAPH, 0),
    ]


def test_inline_code_tags_escapes_and_images_become_placeholders_in_line_text() -> None:
    (line,) = parse_markdown("a **b** `c` \\# &nbsp;<i>d</i> ![e](f) [g](h)").lines

    assert line.text == "a b \x01 \x00  \x02d\x02 \x00 g"
    assert [piece.kind for piece in line.pieces if piece.kind is not InlineKind.TEXT] == [
        InlineKind.CODE,
        InlineKind.BREAK,
        InlineKind.SPACE,
        InlineKind.TAG,
        InlineKind.TAG,
        InlineKind.BREAK,
    ]


def test_text_of_github_maximum_length_is_parsed_completely() -> None:
    source = "words of some length, fifty of them in each line..\n" * 1285

    assert len(source) == 65_535
    assert parse_markdown(source).read_to == len(source)


def test_overlong_text_is_parsed_up_to_last_complete_line_within_limit() -> None:
    source = "x" * 60_000 + "\n" + "y" * 5_000 + "\n" + "z" * 5_000

    document = parse_markdown(source)

    assert document.read_to == 65_002
    assert [line.text[0] for line in document.lines] == ["x", "y"]
    assert parse_markdown("x" * 70_000).read_to == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("source", "lines"),
    [
        ("- a\n" * 3_000, reader.MAX_WEIGHTED_LINES),
        ("- > a\n" * 3_000, 0),
        ("a\n\n" * 3_000, 1_777),
        ("#1 " * 3_000 + "\n\n" + "#2 " * 3_000 + "\n\nb", 1),
        ("[" * 60_000, 0),
    ],
)
def test_markdown_reader_stops_at_its_line_and_complexity_limits(source: str, lines: int) -> None:
    document = parse_markdown(source)

    assert len(document.lines) == lines
    assert document.read_to < len(source)


def test_oversized_table_is_parsed_as_paragraph_lines() -> None:
    wide = "|" * 0 + "a|" * 70 + "\n" + "-|" * 70 + "\n" + "b|c\n" * 60

    assert {line.block for line in parse_markdown(wide).lines} == {BlockKind.PARAGRAPH}


def test_markdown_reader_leaks_no_state_between_texts() -> None:
    parse_markdown("[x]: https://github.com/octo/docs/issues/3\n\n<details>\n\n> a")

    (line,) = parse_markdown("[x]").lines

    assert (line.anchors, line.depth) == ((), 0)
