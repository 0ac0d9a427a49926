"""Pages and the terminal mark each invisible character, except those that an emoji is made of."""

import pytest

from bot.cli.output.formatting import replace_hidden_characters
from bot.dashboard.hidden_characters import reveal_hidden_characters


@pytest.mark.parametrize(
    ("text", "mark_count"),
    [
        ("- ⭐\ufe0f ⚠\ufe0f ✔\ufe0e ➡\ufe0f ▶\ufe0f ©\ufe0f 🛠\ufe0f", 0),
        ("1\ufe0f\u20e3 👩🏽\u200d💻 ❤\ufe0f\u200d🔥", 0),
        ("a\ufe0f 1\ufe0f ⭐ \ufe0f", 3),
        ("∑\ufe0f ─\ufe0f", 2),
        ("\ufe0f\u20e3", 1),
        ("⭐\ufe0f\ufe0f", 2),
        ("⭐\ufe0f\U000e0100\ufe0e", 3),
        ("⭐\ufe01", 1),
        ("⭐\u200da ⭐\u200d\u200d⭐", 3),
    ],
)
def test_invisible_character_is_marked_unless_an_emoji_needs_it(text: str, mark_count: int) -> None:
    assert reveal_hidden_characters(text).count("<U+") == mark_count
    assert replace_hidden_characters(text).count("·") == mark_count
