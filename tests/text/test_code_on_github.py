"""Code in titles and summaries is code on GitHub too, and nothing else in them has an effect."""

import pytest
from hypothesis import given
from hypothesis import strategies as st
from markdown_it import MarkdownIt

from bot.text.disarm import quote_disarmed
from bot.text.escape import escape_keeping_code

PIECES = (*"`\\| a\n", "``", "@tom", "#12", "<b>", "[a](b)", "![a](b)", "https://a.example")


def list_tokens(markdown: str) -> list[tuple[str, str]]:
    blocks = MarkdownIt("commonmark").parse(markdown)
    return [(token.type, token.content) for block in blocks for token in block.children or ()]


@pytest.mark.parametrize("render", [escape_keeping_code, quote_disarmed])
def test_code_span_of_a_title_or_summary_stays_code(render) -> None:
    tokens = list_tokens(render("Add `to_slug(text)`, not ![a](b), [c](d) or <img src=e>"))
    assert [token for token in tokens if token[0] != "text"] == [("code_inline", "to_slug(text)")]


@pytest.mark.parametrize("title", ["`a|b`", "`<!-- ecos:end -->`"])
def test_code_that_could_end_a_cell_or_pass_for_a_mark_is_escaped(title: str) -> None:
    assert escape_keeping_code(title).startswith("\\`")


@given(st.lists(st.sampled_from(PIECES)).map("".join))
def test_title_has_no_link_picture_html_or_mention_outside_of_code(title: str) -> None:
    for kind, content in list_tokens(f"Title: {escape_keeping_code(title)}"):
        assert kind in ("text", "code_inline") or content == "<!-- -->"
        assert kind != "text" or not any(trigger in content for trigger in ("@tom", "#12", "://"))
