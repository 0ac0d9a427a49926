"""The words of the items that an audience may see, for a search. It reads thousands of texts: run it in a thread."""

import heapq
import re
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
_FORM = re.compile(
    r"^(?:#{1,6} [^<>\n]*|\*\*[^*<>\n]+\*\*:?|- \[[ xX]\] (?:I|Je?)[ '’][^<>\n]*|_No response_)\r?$",
    re.MULTILINE,
)
"""What a form or template puts into every description: headings, "I have searched…". No end of a comment is taken."""


def item_terms(audience: Audience) -> Iterator[tuple[IssueId, Terms]]:
    """Of the newest items, newest first."""
    repos = {*filter(audience.may_name, audience.state.repositories)}
    seen = (one for one in audience.state.items.values() if one.id.repo in repos)
    for item in heapq.nlargest(SEARCHED, seen, key=age_order):
        yield item.id, terms_of(item, audience)


def terms_of(item: ItemSnapshot, audience: Audience) -> Terms:
    title = audience.words(item.title) if item.title else None
    body = audience.words(item.body) if item.body else None
    return terms_in(title or "", body or "")


def terms_in(title: str, body: str) -> Terms:
    return terms(plain(title, BODY), plain(_FORM.sub("", body[:_START]), BODY))


def age_order(item: ItemSnapshot) -> tuple[int, int, int]:
    """Sorts the oldest first."""
    return item.created_at, item.id.number, item.id.repo
