"""The reader of plans and the check of changed files find the same front matter."""

import pytest

from bot.basics.front_matter import find_front_matter
from bot.text.plan.front_matter import read_front_matter


@pytest.mark.parametrize(
    ("text", "block"),
    [
        ("---\nname: rye\n---\nText", "name: rye\n"),
        ("\ufeff--- \r\n# Ours\r\nname: rye\r\n---\r\nText", "# Ours\r\nname: rye\r\n"),
        ("---\nname: rye\n...\nText\n\n---\n", "name: rye\n"),
        ("---\nname:rye\n---", "name:rye\n"),
        ("---\nname: rye\nText", None),
        ("---\nhttps://example.org\n---\n", None),
        ("---\n\nText\n\n---\n", None),
    ],
)
def test_front_matter_is_a_closed_block_that_begins_with_a_key(text, block):
    found = find_front_matter(text)
    of_plan = read_front_matter(text)

    assert (found and found.text) == block
    assert (of_plan.values, of_plan.span.stop) == (({"name": ["rye"]}, found.end_offset) if block else ({}, 0))
