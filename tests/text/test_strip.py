"""Tests of converting the Markdown that ecos writes to plain text."""

import pytest

from bot.text.escape import escape_for_github, quote_as_code
from bot.text.markdown.strip import strip_markdown


@pytest.mark.parametrize("words", ["@anna owes $5 for #3", r"C:\\_x_ [a](https://b)", "`a` <b>"])
def test_stripping_markdown_restores_escaped_and_quoted_text(words: str) -> None:
    text = f"**See** [a\\#1](https://github.com/o/a/issues/1): {escape_for_github(words)} {quote_as_code(words)}"
    assert strip_markdown(text) == f"See a#1: {words} {words}"
