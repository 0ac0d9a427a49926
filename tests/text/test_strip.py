"""Markdown by ecos as plain text."""

import pytest

from bot.text.escape import inert, quoted
from bot.text.markdown.strip import without_markup


@pytest.mark.parametrize("words", ["@anna owes $5 for #3", r"C:\\_x_ [a](https://b)", "`a` <b>"])
def test_escaped_and_quoted_words_come_back_as_they_were(words: str) -> None:
    text = f"**See** [a\\#1](https://github.com/o/a/issues/1): {inert(words)} {quoted(words)}"
    assert without_markup(text) == f"See a#1: {words} {words}"
