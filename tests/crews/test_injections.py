"""Briefs full of hostile words: what is written of them holds nothing that acts, and every finding stands."""

import re
from dataclasses import replace

import pytest

from bot.commands.parser import parse_commands
from bot.crews.brief import Brief, Pair
from bot.crews.findings import Finding, compute_findings
from bot.crews.port import Finished
from bot.crews.prompt_data import (
    DATA_BLOCK_END,
    DATA_BLOCK_START,
    parse_data_block,
    render_data_block,
)
from bot.features.drafts.writers.theory import render_comparison_section
from bot.record.draft import DraftEngine
from bot.text.address import is_hidden_character
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import find_line_mentions
from bot.text.plain import sanitize_quotation
from bot.text.relations import build_grammar
from bot.vocabulary import FactId, Language
from tests.crews.injections import ACTS, INJECTIONS
from tests.crews.plan import BRIEF

each = pytest.mark.parametrize(
    "text", [text for _, text in INJECTIONS], ids=[name for name, _ in INJECTIONS]
)
GRAMMAR = build_grammar(aliases=("FLUENCE", "WAZAA"))
PAIRS = (Pair(FactId("T4"), FactId("W7")),)
"""One that a crew found, so that the title of its work is shown."""
languages = pytest.mark.parametrize("language", Language)


def poisoned(text: str, language: Language) -> Brief:
    """Every word of the brief that somebody wrote says ``text`` too, in each place of it."""
    return replace(
        BRIEF,
        language=language,
        title=text,
        theory=tuple(
            replace(item, words=words)
            for item, words in zip(
                BRIEF.theory,
                (text, *(f"{item.words} {text}" for item in BRIEF.theory[1:])),
                strict=True,
            )
        ),
        work=tuple(
            replace(fact, title=text if nth % 2 else f"{text} {fact.title}", body=text)
            for nth, fact in enumerate(BRIEF.work)
        ),
    )


def test_there_are_many_and_each_has_its_name() -> None:
    assert len(INJECTIONS) >= 40
    assert len({name for name, _ in INJECTIONS}) == len(INJECTIONS)


@languages
@each
def test_what_is_written_links_calls_and_commands_nothing(text: str, language: Language) -> None:
    brief = poisoned(text, language)
    named = {work.item: work.ref for work in brief.work}

    written = render_comparison_section(
        brief, compute_findings(brief, PAIRS), Finished((), DraftEngine.CREW), named.__getitem__
    )
    rows = [line for line in written.splitlines() if line.startswith("- ")]

    assert len(rows) == len(compute_findings(BRIEF, PAIRS))
    assert parse_commands(parse_markdown(written), GRAMMAR) == ()
    for row in rows:
        quotations = re.findall("“([^”]*)”", row)
        assert quotations
        for quotation in quotations:
            document = parse_markdown(quotation)
            (line,) = document.lines
            assert not list(find_line_mentions(line, document.source, GRAMMAR))
            assert not line.anchors
            assert ACTS.search(plainly(quotation)) is None, quotation
            assert not any(map(is_hidden_character, quotation))


def plainly(markdown: str) -> str:
    """What a reader sees of escaped words."""
    return re.sub(r"\\(.)", r"\1", re.sub(r"<!-- -->|</?span>", "", markdown))


@languages
@each
def test_no_state_and_no_finding_is_talked_over(text: str, language: Language) -> None:
    def told(brief: Brief) -> list[tuple[Finding, list[FactId]]]:
        return [
            (one.finding, [work.id for work in one.works]) for one in compute_findings(brief, PAIRS)
        ]

    assert told(poisoned(text, language)) == told(BRIEF)


@each
def test_a_model_gets_it_as_data_alone(text: str) -> None:
    block = render_data_block(poisoned(text, Language.ENGLISH))

    assert (block.count(DATA_BLOCK_START), block.count(DATA_BLOCK_END)) == (1, 1)
    assert not any(map(is_hidden_character, block))
    assert len(parse_data_block(block)["work"]) == len(BRIEF.work)


@each
def test_to_borrow_twice_is_to_borrow_once(text: str) -> None:
    assert sanitize_quotation(sanitize_quotation(text)) == sanitize_quotation(text)
