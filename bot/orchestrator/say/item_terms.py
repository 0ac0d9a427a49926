"""The words of the items that an audience may see, for a search. It reads thousands of texts: run it in a thread."""

import heapq
from collections.abc import Iterator

from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import ItemSnapshot
from bot.text.plain import plain
from bot.text.tfidf import BODY, Terms, terms
from bot.vocabulary import IssueId

SEARCHED = 10_000
"""The most items that are searched."""
_START = 4_000
"""Code points of a body that are read to find its first visible words."""


def item_terms(audience: Audience) -> Iterator[tuple[IssueId, Terms]]:
    """Of the newest items, newest first."""
    repos = {*filter(audience.may_name, audience.state.repositories)}
    seen = (one for one in audience.state.items.values() if one.id.repo in repos)
    for item in heapq.nlargest(SEARCHED, seen, key=age_order):
        yield item.id, terms_of(item, audience)


def terms_of(item: ItemSnapshot, audience: Audience) -> Terms:
    title, body = (audience.words(text) if text else None for text in (item.title, item.body))
    return terms(plain(title or "", BODY), plain((body or "")[:_START], BODY))


def age_order(item: ItemSnapshot) -> tuple[int, int, int]:
    """Sorts the oldest first."""
    return item.created_at, item.id.number, item.id.repo
