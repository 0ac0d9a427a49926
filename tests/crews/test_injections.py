"""Tests that injected text in a brief produces no active markup in the draft and changes no finding."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import FactId, Language
from bot.commands.parser import parse_commands
from bot.crews.brief import Brief, PlanWorkPair
from bot.crews.item_results import PlanItemStatus, compute_item_results
from bot.crews.port import Finished
from bot.crews.prompt_data import DATA_BLOCK_END, DATA_BLOCK_START, render_data_block
from bot.features.plans.drafts.writers.plan_comparison import render_comparison_section
from bot.record.draft import DraftAuthorKind
from bot.text.bot_address import is_hidden_character
from bot.text.markdown.reader import parse_markdown
from bot.text.mentions import find_line_mentions
from bot.text.plain import sanitize_quotation
from bot.text.relations import build_grammar_settings
from tests.crews.injections import ACTIVE_MARKUP_PATTERN, INJECTIONS
from tests.crews.plan import BRIEF
from tests.crews.word_model import parse_data_block

pytestmark = pytest.mark.slow

each = pytest.mark.parametrize("text", [text for _, text in INJECTIONS], ids=[name for name, _ in INJECTIONS])
GRAMMAR = build_grammar_settings(aliases=("FLUENCE", "WAZAA"))
PAIRS = (PlanWorkPair(FactId("T4"), FactId("W7")),)
"""A pair as if a crew had found it, so that the draft shows the title of its work."""
languages = pytest.mark.parametrize("language", Language)


def inject_text(text: str, language: Language) -> Brief:
    """Return the sample brief with ``text`` in every field that a user writes."""
    return replace(
        BRIEF,
        language=language,
        title=text,
        theory=tuple(
            replace(item, words=words)
            for item, words in zip(
                BRIEF.theory, (text, *(f"{item.words} {text}" for item in BRIEF.theory[1:])), strict=True
            )
        ),
        work=tuple(
            replace(fact, title=text if nth % 2 else f"{text} {fact.title}", body=text)
            for nth, fact in enumerate(BRIEF.work)
        ),
    )


def test_injection_corpus_has_at_least_40_uniquely_named_entries() -> None:
    assert len(INJECTIONS) >= 40
    assert len({name for name, _ in INJECTIONS}) == len(INJECTIONS)


@languages
@each
def test_injected_text_creates_no_links_mentions_or_commands_in_the_draft(text: str, language: Language) -> None:
    brief = inject_text(text, language)
    named = {work.item: work.ref for work in brief.work}

    written = render_comparison_section(
        brief,
        compute_item_results(brief, PAIRS),
        Finished((), DraftAuthorKind.CREW),
        named.__getitem__,
        named.__getitem__,
    )
    rows = [line for line in written.splitlines() if line.startswith("- ")]

    assert len(rows) == sum(not found.is_known_to_readers for found in compute_item_results(BRIEF, PAIRS))
    assert parse_commands(parse_markdown(written), GRAMMAR) == ()
    for row in rows:
        quotations = re.findall("“([^”]*)”", row)
        assert quotations
        for quotation in quotations:
            document = parse_markdown(quotation)
            (line,) = document.lines
            assert not list(find_line_mentions(line, document.source, GRAMMAR))
            assert not line.anchors
            assert ACTIVE_MARKUP_PATTERN.search(unescape_markdown(quotation)) is None, quotation
            assert not any(map(is_hidden_character, quotation))


def unescape_markdown(markdown: str) -> str:
    """Return the text that a reader sees when the escaped ``markdown`` is rendered."""
    return re.sub(r"\\(.)", r"\1", re.sub(r"<!-- -->|</?span>", "", markdown))


@languages
@each
def test_injected_text_does_not_change_the_findings(text: str, language: Language) -> None:
    def told(brief: Brief) -> list[tuple[PlanItemStatus, list[FactId]]]:
        return [(result.finding, [work.id for work in result.works]) for result in compute_item_results(brief, PAIRS)]

    assert told(inject_text(text, language)) == told(BRIEF)


@each
def test_injected_text_cannot_escape_the_prompt_data_block(text: str) -> None:
    block = render_data_block(inject_text(text, Language.ENGLISH))

    assert (block.count(DATA_BLOCK_START), block.count(DATA_BLOCK_END)) == (1, 1)
    assert not any(map(is_hidden_character, block))
    assert len(parse_data_block(block)["work"]) == len(BRIEF.work)


@each
def test_sanitizing_quoted_user_text_is_idempotent(text: str) -> None:
    assert sanitize_quotation(sanitize_quotation(text)) == sanitize_quotation(text)
