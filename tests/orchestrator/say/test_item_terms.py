"""Which words of a description the searches read."""

import pytest

from bot.orchestrator.say.item_terms import read_opening_words


@pytest.mark.parametrize(
    "unread_start", ["", "<!--\n" + "Say what changes.\n" * 60 + "-->\n", "## Summary\n" * 90, "\u200b\n" * 500]
)
def test_opening_words_are_the_same_after_any_amount_of_hidden_text_or_boilerplate(unread_start: str) -> None:
    assert read_opening_words(unread_start + "abc\n" * 300) == ("abc " * 60).rstrip() + "…"


def test_opening_words_end_in_an_ellipsis_if_the_first_lines_fill_them_exactly() -> None:
    assert read_opening_words("a" * 240 + "\n" * 500 + "more") == "a" * 239 + "…"
