"""What need not be parsed says nothing: the shortcut finds what the whole reader finds."""

import random

import pytest

from bot.commands.parser import parse
from bot.orchestrator import reading
from bot.orchestrator.situation import SILENT, Look, Reading
from bot.text.links import find_links
from bot.text.reader import read
from bot.text.relations import grammar
from bot.vocabulary import TextId

WORDS = [
    *("Depends on", "Closes", "12", "GH12", "ecos", "help", "WAZAA", "www.x.y", "issues"),
    *("`", "```", "*", "> ", "- ", "1. ", "[", "](", ")", "<details>", "\n", "\n\n", "    "),
    *("\u200b", "\uff03", "\uff0f", "\u00a0", "~~~", "!", "_", "<!--", "-->", "\t", "\r\n"),
]


@pytest.mark.parametrize("seed", range(200))
def test_a_short_text_without_a_sign_of_either_holds_no_link_and_no_command(seed: int) -> None:
    dice = random.Random(seed)
    some = dice.sample(WORDS, dice.randint(1, 6))
    text = " ".join(dice.choices(some, k=dice.randint(1, 400)))[: reading.PLAIN]
    assert reading.reading_of(text, grammar(), plan=False) is SILENT
    document, words = read(text), grammar(aliases=frozenset({"wazaa"}))

    assert document.read_to == len(text)
    assert (find_links(document, words), parse(document, words)) == ((), ())


@pytest.mark.parametrize(
    "text",
    ["see #12", "GH-12", "gh-12", "/ecos help", "@ecos help", "a/b#1", "Depends-On: the parser"],
)
def test_a_sign_of_one_has_the_text_parsed(text: str) -> None:
    name = TextId("a")
    looked = reading.read(Look((name,), ((name, None),), grammar()), {name: text}.get)

    assert looked.readings[name] != Reading()
