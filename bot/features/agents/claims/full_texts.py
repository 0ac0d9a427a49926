"""Gives agents the full text of an issue whose description on GitHub is shortened."""

from collections.abc import Callable

from bot.basics.registry import Registry
from bot.basics.vocabulary import IssueId
from bot.record.text import TextLookup
from bot.state.model import State

FullTextReader = Callable[[IssueId, str, State, TextLookup], str | None]
"""A function that gets an item and its description as an agent may read it. It returns the full text, or None
if it has nothing to do with the item.
"""
FULL_TEXT_READERS = Registry[FullTextReader]()


def read_full_text(item: IssueId, description: str, state: State, get_text: TextLookup) -> str | None:
    """Return the full text behind the readable ``description`` of ``item``, or None if no feature has one."""
    texts = (read(item, description, state, get_text) for read in FULL_TEXT_READERS.rows)
    return next(filter(None, texts), None)
