"""An import skips a text for which ``count_possible_mentions`` is 0, so it must never count too few."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from bot.text.mentions import count_possible_mentions
from bot.text.relations import build_grammar_settings
from tests.text.statements import find_links

GRAMMAR = build_grammar_settings(aliases=("wazaa",))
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
def test_mention_upper_bound_counts_every_reference_syntax(text: str) -> None:
    assert len(find_links(text, GRAMMAR)) == 1 <= count_possible_mentions(text)


def test_mention_upper_bound_ignores_headings_colours_and_unrelated_urls() -> None:
    assert count_possible_mentions("# Plan\n#fff, #0, a-1, https://example.org/v/1, @anna & /ecos help") == 0


@pytest.mark.slow
@settings(max_examples=10 * settings().max_examples)
@given(st.lists(st.sampled_from(PIECES + ADDRESSES), max_size=10).map("".join))
def test_parsed_mentions_never_exceed_mention_upper_bound(text: str) -> None:
    assert len({claim.mention for claim in find_links(text, GRAMMAR)}) <= count_possible_mentions(text)
