"""Of another person's text, an agent gets each word that GitHub shows, and none that it hides.

A text is drawn from forms of Markdown and HTML, within lists and quotes. Each place in a form gets a unique word that
says whether GitHub shows it.
"""

import re
from itertools import count
from random import Random

import pytest

from bot.api.attributed_text import AttributedText
from bot.text.hidden_markup.removal import mask_hidden_markup, strip_hidden_markup
from bot.text.hidden_text import strip_hidden_text
from tests.conftest import LONG

INLINE_FORMS = (
    *("SHOWN", "**SHOWN**", "`<b title=SHOWN>`", "`![SHOWN](SHOWN)`", "\\<b SHOWN>", "<https://a.example/SHOWN>"),
    *("![HIDDEN](a.png)", "![HIDDEN *HIDDEN* `HIDDEN`](a.png 'HIDDEN')", "![[HIDDEN](HIDDEN)](a.png)"),
    *('[SHOWN](a "HIDDEN")', "[SHOWN](a (HIDDEN))", "[SHOWN](<HIDDEN HIDDEN>)", "[](HIDDEN)", "[![HIDDEN](a)](b)"),
    *('<img alt="HIDDEN" src="a.png">', "<span title='a > HIDDEN' HIDDEN>SHOWN</span>", "<HIDDEN>", "<b x=HIDDEN>"),
    *('<a name="HIDDEN" href="a">SHOWN</a>', "<video>HIDDEN</video>", "<!-- HIDDEN -->", "<?HIDDEN ?>"),
)
BLOCK_FORMS = (
    *("SHOWN INLINE INLINE", "SHOWN INLINE\nSHOWN INLINE", "## SHOWN INLINE", "- [ ] SHOWN INLINE"),
    *("[HIDDEN]: # (HIDDEN)", "[HIDDEN]:\n<HIDDEN>\n'HIDDEN\nHIDDEN'", "[HIDDEN]: a\n    SHOWN INLINE"),
    *(
        '[SHOWN][LABEL] ![HIDDEN][LABEL]\n\n[LABEL]: a "HIDDEN"\n[LABEL]: HIDDEN',
        'SHOWN ![HIDDEN\nHIDDEN](a\n"HIDDEN")',
    ),
    *("[^HIDDEN]: HIDDEN\n\n    HIDDEN", "SHOWN[^LABEL]\n\n[^LABEL]: SHOWN INLINE"),
    *("| SHOWN | SHOWN |\n|---|---|\n| INLINE | SHOWN | HIDDEN |", "```python HIDDEN\n[SHOWN]: <b SHOWN>\n```"),
    *('<div\nid="HIDDEN">[SHOWN]: SHOWN<!-- HIDDEN --></div>', "<!--\nHIDDEN\n\nHIDDEN\n-->"),
    *("<details open=HIDDEN><summary>SHOWN</summary>\n\nSHOWN INLINE\n\n</details>", "<svg>\n\nHIDDEN\n\n</svg>"),
)
CONTAINERS = (("> ", "> "), ("- ", "  "), ("1. ", "   "))
"""The signs before a container's first line, and before its other lines."""


def draw_text(dice: Random) -> str:
    numbers = count()

    def draw_block() -> str:
        block = re.sub("INLINE", lambda _: dice.choice(INLINE_FORMS), dice.choice(BLOCK_FORMS))
        block = block.replace("LABEL", f"hidden{next(numbers)}x")
        for first, other in dice.choices(CONTAINERS, k=dice.randrange(3)):
            block = first + block.replace("\n", f"\n{other}")
        return block

    # Without the rule, a list would take in the next block.
    text = "\n\n___\n\n".join(draw_block() for _ in range(dice.randint(1, 6)))
    text = re.sub("SHOWN|HIDDEN", lambda place: f"{place[0].lower()}{next(numbers)}x", text)
    return text.replace("\n", dice.choice(("\n", "\r\n")))


def list_words(text: str) -> list[str]:
    return re.findall("(?:shown|hidden)[0-9]+x", text)


@pytest.mark.parametrize("seed", range(3_000) if LONG else range(60))
def test_agent_gets_exactly_the_words_that_github_shows_of_another_persons_text(seed: int) -> None:
    text = draw_text(Random(seed))
    shown = [word for word in list_words(text) if word.startswith("shown")]

    read = AttributedText(text, "sam", "maintainer", readable=True, has_foreign_markup=True).get_readable_text()

    assert list_words(read) == shown, text
    assert list_words(mask_hidden_markup(text)) == shown, text
    assert len(mask_hidden_markup(text)) == len(text)
    assert strip_hidden_markup(text).count("\n") == text.count("\n")


@pytest.mark.parametrize("seed", range(10))
def test_users_own_text_loses_only_comments(seed: int) -> None:
    text = draw_text(Random(seed))

    read = AttributedText(text, "noor", "maintainer", readable=True).get_readable_text()

    assert list_words(read) == list_words(strip_hidden_text(text))
