"""Tells the language of a plan, and whether most of the searched items are in another. Pure."""

from collections.abc import Iterable

from bot.basics.vocabulary import IssueId
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.item_terms import list_searched_items, read_opening_words
from bot.record.snapshots import ItemSnapshot
from bot.text.languages import detect_language, find_prevailing_language
from bot.text.passages import PlanPassage
from bot.text.section import strip_sections

MAX_SAMPLED_ITEMS = 300
"""How many of the searched items decide on their language. They are evenly spaced from the newest to the oldest."""


def detect_plan_language(title: str, passages: Iterable[PlanPassage]) -> str | None:
    """Return the language of a plan as :func:`detect_language` does. One word, as in "de facto", does not decide."""
    text = "\n".join((title, *(passage.text or passage.words for passage in passages)))
    return detect_language(text, min_common_words=2)


def find_other_language_of_items(plan: IssueId, passages: Iterable[PlanPassage], audience: Audience) -> str | None:
    """Return the prevailing language of the searched items, if ``plan`` shows another. Run it in a thread."""
    plan_language = detect_plan_language(audience.get_title_text(plan) or "", passages)
    if plan_language is None:
        return None
    items = [item for item in list_searched_items(audience) if item.id != plan]
    sample = items[:: 1 + len(items) // MAX_SAMPLED_ITEMS]
    language = find_prevailing_language(_read_opening(item, audience) for item in sample)
    return None if language == plan_language else language


def _read_opening(item: ItemSnapshot, audience: Audience) -> str:
    body = audience.words(item.body) if item.body else None
    return f"{audience.words(item.title) or ''} {read_opening_words(strip_sections(body))}"
