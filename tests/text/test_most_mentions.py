"""An import skips a text for which ``count_possible_mentions`` is 0, so it must never count too few."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from bot.text.mentions import count_possible_mentions
from bot.text.relations import build_grammar
from tests.text.statements import find_links

GRAMMAR = build_grammar(aliases=("wazaa",))
PIECES = ("#", "1", "23", "GH-", "wazaa", " ", "*", "`", "\\", "/", "-", "&#49;", "&sol;", "<b>")
ADDRESSES = ("https://github.com/a/b/", "issues", "pull", "[x](", ")", '<a href="', '">x</a>')


@pytest.mark.parametrize(
    "text",
    [
        "#1",
        "gH-1",
        "https://github.com/a/b/pull/1",
        "[x](https://github.com/a/b/issues\\/1)",
        "[x](https://github.com/a/b/issues&sol;1)",
        "[x](https://github.com/a/b/issues/&#x31;)",
    ],
)
def test_each_way_to_name_an_item_counts(text: str) -> None:
    assert len(find_links(text, GRAMMAR)) == 1 <= count_possible_mentions(text)


def test_headings_colours_and_other_addresses_do_not() -> None:
    assert (
        count_possible_mentions(
            "# Plan\n#fff, #0, a-1, https://example.org/v/1, @anna & /ecos help"
        )
        == 0
    )


@settings(max_examples=10 * settings().max_examples)
@given(st.lists(st.sampled_from(PIECES + ADDRESSES), max_size=10).map("".join))
def test_no_text_names_more(text: str) -> None:
    assert len({one.mention for one in find_links(text, GRAMMAR)}) <= count_possible_mentions(text)
