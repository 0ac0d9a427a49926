"""Extracts search terms from the items that an audience may see.

This reads thousands of texts, so run it in a thread.
"""

import heapq
import re
from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import ItemSnapshot
from bot.text.plain import to_plain_line, truncate_line
from bot.text.tfidf import MAX_BODY_CHARS, TermCounts, count_terms

MAX_SEARCHED_ITEMS = 10_000
"""The most items that are searched."""
_BODY_PREFIX_CHARS = 4_000
"""The number of code points of a body that are read to find its first visible words."""
_FIRST_LINES_CHARS = MAX_BODY_CHARS + 60
"""The number of code points that are tried first, with the rest of their last line."""
_TEMPLATE_BOILERPLATE = re.compile(
    r"^(?:#{1,6} [^<>\n]*|\*\*[^*<>\n]+\*\*:?|- \[[ xX]\] (?:I|Je?)[ '’][^<>\n]*|_No response_)\r?$", re.MULTILINE
)
"""Matches the lines that a form or template puts into every description, such as headings and "I have searched…".

It never matches the end of an HTML comment.
"""


def list_searched_items(audience: Audience) -> list[ItemSnapshot]:
    """List the newest items that ``audience`` may see, the newest first."""
    repos = {*filter(audience.can_name_repo, audience.state.repositories)}
    visible_items = (snapshot for snapshot in audience.state.items.values() if snapshot.id.repo in repos)
    return heapq.nlargest(MAX_SEARCHED_ITEMS, visible_items, key=get_creation_sort_key)


def list_item_terms(audience: Audience) -> Iterator[tuple[IssueId, TermCounts]]:
    """Yield each searched item with its search terms."""
    for item in list_searched_items(audience):
        yield item.id, extract_item_terms(item, audience)


def extract_item_terms(item: ItemSnapshot, audience: Audience) -> TermCounts:
    """Return the search terms of the title and the body of ``item``."""
    title = audience.words(item.title) if item.title else None
    body = audience.words(item.body) if item.body else None
    return extract_text_terms(title or "", body or "")


def extract_text_terms(title: str, body: str) -> TermCounts:
    """Return the search terms of ``title`` and of the start of ``body``, without the boilerplate of templates."""
    return count_terms(to_plain_line(title, MAX_BODY_CHARS), read_opening_words(body))


def read_opening_words(body: str) -> str:
    """Return the first visible words of ``body`` as one line, without the boilerplate of templates."""
    prefix = body[:_BODY_PREFIX_CHARS]
    # The first lines mostly have enough words, and later lines cannot change how they read.
    first_lines = prefix[: prefix.find("\n", _FIRST_LINES_CHARS) + 1]
    words = _read_visible_words(first_lines)
    if len(words) <= MAX_BODY_CHARS:
        words = _read_visible_words(prefix)
    return truncate_line(words, MAX_BODY_CHARS)


def _read_visible_words(text: str) -> str:
    return to_plain_line(_TEMPLATE_BOILERPLATE.sub("", text), _BODY_PREFIX_CHARS)


def get_creation_sort_key(item: ItemSnapshot) -> tuple[int, int, int]:
    """Return a sort key that puts the oldest item first."""
    return item.created_at, item.id.number, item.id.repo
