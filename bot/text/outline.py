"""Extracts the outline of a plan: its headings, the entries of its lists and tables, and other lines that
mention items.

It uses the lines of a :class:`MarkdownDocument`, so code, quotes and comments are left out, and the limits of
``reader`` apply. It never checks whether something is really done: a tick is a person's statement.
docs/reference/plans.md has the main rules with examples.
"""

import re

from bot.text import headings
from bot.text.entries import OutlineEntry, PlanOutline
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import MarkdownDocument
from bot.text.markdown.reader import MAX_SOURCE_CHARS, parse_markdown
from bot.text.mentions import count_possible_mentions
from bot.text.plan.reader import OutlineReader
from bot.text.plan.steps import may_have_steps
from bot.text.relations import GrammarSettings
from bot.text.relations import build_grammar_settings as plain_grammar
from bot.text.sequence.reader import (
    find_mentions_in_sequence_statements,
    may_state_work_sequence,
    read_stated_work_sequence,
)

_CHECKBOX = compile_lazily(r"[-+*.)][ \t]+\[[ \u00a0xX]\][ \t]")
_LIST_OR_TABLE_MARK = compile_lazily(r"^[ \t]*(?:[-+*]|[0-9]{1,9}[.)])[ \t]|\|", re.MULTILINE)
_MAX_ENTRY_CHARS = 200
"""The maximum number of code points of an entry that are kept for comparison with other texts."""


def count_possible_checkboxes(source: str) -> int:
    """Return an upper bound on the number of checkboxes in ``source``, without parsing the Markdown."""
    return len(_CHECKBOX.findall(source))


def may_list_work(source: str) -> bool:
    """Return whether ``source`` may have a checklist, a list or table of items or goals, or an order of work.

    This quick check does not parse the Markdown.
    """
    if count_possible_checkboxes(source) or may_have_steps(source[:MAX_SOURCE_CHARS]):
        return True
    if count_possible_mentions(source):
        return bool(_LIST_OR_TABLE_MARK.search(source) or may_state_work_sequence(source))
    return bool(_LIST_OR_TABLE_MARK.search(source)) and headings.may_have_work_heading(source[:MAX_SOURCE_CHARS])


def read_outline_entries(
    document: MarkdownDocument, grammar: GrammarSettings, limit: int, *, awaited: bool = False
) -> tuple[OutlineEntry, ...]:
    """Return all entries of a text in order, with the words of each cut to ``limit`` code points.

    If ``awaited`` is set, the items that a line waits for or is part of count among its mentions.
    """
    return tuple(OutlineReader(document, grammar, limit, awaited).run().entries)


def read_entry_texts(source: str, limit: int) -> dict[int, str]:
    """Return the words of each entry of ``source``, keyed by the entry's start offset."""
    return {entry.start: entry.words for entry in read_outline_entries(parse_markdown(source), plain_grammar(), limit)}


def read_outline(document: MarkdownDocument, grammar: GrammarSettings) -> PlanOutline:
    """Read the work, criteria and order of a plan, and what follows from them for the links of the text."""
    reader = OutlineReader(document, grammar, _MAX_ENTRY_CHARS, awaited=False)
    plan_outline = reader.run()
    plan_outline.criteria = [entry for entry in plan_outline.entries if entry.criterion]
    plan_outline.entries = [entry for entry in plan_outline.entries if entry.is_work]
    plan_outline.sequence = read_stated_work_sequence(reader.document, grammar, plan_outline)
    plan_outline.aside += find_mentions_in_sequence_statements(reader.document, grammar, plan_outline)
    return plan_outline
