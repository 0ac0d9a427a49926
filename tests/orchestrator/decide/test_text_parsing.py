"""The fast path that skips parsing finds the same links and commands as the full parser."""

import random

import pytest

from bot.basics.vocabulary import TextId
from bot.commands.parser import parse_commands
from bot.orchestrator.inputs import text_parsing
from bot.orchestrator.inputs.situation import ParsedText, TextRequest
from bot.text.links import read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar_settings

WORDS = [
    *("Depends on", "Closes", "12", "GH12", "ecos", "help", "WAZAA", "http:", "www.x.y", "issues"),
    *("`", "```", "*", "> ", "- ", "1. ", "|", "[", "](", ")", "<details>", "\n", "\n\n", "    "),
    *("\u200b", "\uff03", "\uff0f", "\u00a0", "~~~", "!", "_", ":", "<!--", "-->", "\t", "\r\n"),
]


@pytest.mark.parametrize("seed", range(200))
def test_fast_path_agrees_with_full_parser_on_text_without_links_or_commands(seed: int) -> None:
    dice = random.Random(seed)
    some = dice.sample(WORDS, dice.randint(1, 6))
    text = " ".join(dice.choices(some, k=dice.randint(1, 400)))[: text_parsing.MAX_PLAIN_TEXT_CHARS]
    document, words = parse_markdown(text), build_grammar_settings(aliases=frozenset({"wazaa"}))
    said, found = read_links(document, words), text_parsing.parse_content(text, words, plan=False)

    assert found.whole
    assert (found.claims, found.placed) == (said.claims, parse_commands(document, words)) == ((), ())
    assert found.unread == any(not unread.inverse for unread in said.unread)


@pytest.mark.parametrize("text", ["see #12", "GH-12", "gh-12", "/ecos help", "@ecos help", "a/b#1"])
def test_text_with_issue_reference_or_command_is_fully_parsed(text: str) -> None:
    name = TextId("a")
    looked = text_parsing.fetch_and_parse_texts(
        TextRequest((name,), ((name, None),), build_grammar_settings()), {name: text}.get
    )

    assert looked.results[name] != ParsedText()
