"""What a plan consists of: headings, entries of lists and tables, and other lines that name items.

It uses the lines of a :class:`Document`, so code, quotes and comments are left out, and the limits of ``reader`` apply.
It never checks whether something is done: a tick is a person's statement. docs/plans.md has the rules with examples.
"""

import re

from bot.text import headings
from bot.text.entries import Entry, Outline
from bot.text.markdown.document import Document
from bot.text.markdown.reader import LENGTH_LIMIT, read
from bot.text.mentions import most_mentions
from bot.text.order.reader import find_ordered_mentions, may_state_order, read_order
from bot.text.plan.reader import OutlineReader
from bot.text.plan.steps import may_have_steps
from bot.text.relations import Grammar
from bot.text.relations import grammar as plain_grammar

_BOX = re.compile(r"[-+*.)][ \t]+\[[ \u00a0xX]\][ \t]")
_LIST = re.compile(r"^[ \t]*(?:[-+*]|[0-9]{1,9}[.)])[ \t]|\|", re.MULTILINE)
_WORDS = 200
"""Code points of an entry that are compared with other words."""


def most_boxes(source: str) -> int:
    """An upper bound on the checkboxes in ``source``. It needs no parser."""
    return len(_BOX.findall(source))


def may_list_work(source: str) -> bool:
    """Whether ``source`` may have a checklist, a list or table of items or goals, or an order. It needs no parser."""
    if most_boxes(source) or may_have_steps(source[:LENGTH_LIMIT]):
        return True
    if most_mentions(source):
        return bool(_LIST.search(source) or may_state_order(source))
    return bool(_LIST.search(source)) and headings.may_introduce_goals(source[:LENGTH_LIMIT])


def outline(
    document: Document, grammar: Grammar, limit: int, *, awaited: bool = False
) -> tuple[Entry, ...]:
    """The entries of a text in its order, each of at most ``limit`` code points.

    ``awaited``: items that a line waits for, or is part of, count among its mentions.
    """
    return tuple(OutlineReader(document, grammar, limit, awaited).run().entries)


def task_words(source: str, limit: int) -> dict[int, str]:
    """The words of each entry, by its start."""
    return {one.start: one.words for one in outline(read(source), plain_grammar(), limit)}


def read_outline(document: Document, grammar: Grammar) -> Outline:
    """Read the work, criteria and order of a plan, and what follows from them for the links of the text."""
    reader = OutlineReader(document, grammar, _WORDS, awaited=False)
    found = reader.run()
    found.criteria = [entry for entry in found.entries if entry.criterion]
    found.entries = [entry for entry in found.entries if entry.is_work]
    found.order = read_order(reader.document, grammar, found)
    found.aside += find_ordered_mentions(reader.document, grammar, found)
    return found
