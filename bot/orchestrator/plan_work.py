"""What counts as the work of an issue: linked items, and the entries of its checklists. Pure."""

import re
from collections.abc import Collection, Iterator
from itertools import pairwise

from bot.orchestrator import name_lookup
from bot.orchestrator.audience import Audience, other_end
from bot.record.link import Link
from bot.state.model import State
from bot.text.address import whole_row
from bot.text.outline import Entry, EntryKind, outline
from bot.text.reader import read
from bot.text.section import without_sections
from bot.vocabulary import IssueId, ItemKind, Relation

TASK_WORDS = 200
"""Code points of an entry of a checklist that are kept."""

_BETWEEN = re.compile(r"[\s,;&+/*_`\[\]]*(?:and|et)?[\s*_`\[\]]*")
"""What stands between the names in a list of items."""

_WORK = {
    (Relation.PART_OF, False),
    (Relation.IMPLEMENTS, False),
    (Relation.CLOSES, False),
    (Relation.COORDINATES, True),
    (Relation.DEPENDS_ON, True),
}
"""Which links count as work of the issue, as (relation, whether the issue is its source)."""


def is_work(link: Link, item: IssueId) -> bool:
    """Whether the other end of ``link`` is work of ``item``."""
    return (link.relation, link.source == item) in _WORK


def plan_work(item: IssueId, audience: Audience) -> tuple[set[IssueId], list[Entry]]:
    """The items of work that the readers may see, and the entries of checklists that stand for no item."""
    links = audience.shown(item, confirmed=False)
    tasks, listed = _checklists(item, audience, {other_end(link, item) for link in links})
    work = {
        one
        for link in links
        if (one := other_end(link, item)) in listed or is_work(link, item)
        if audience.state.links[link].confirmed and audience.state_of(one) is not None
    }
    return work, tasks


def _checklists(
    item: IssueId, audience: Audience, linked: Collection[IssueId]
) -> tuple[list[Entry], set[IssueId]]:
    """The entries of checklists in the text of ``item``: those that count for themselves, and the items of the others.

    An entry stands for linked items if it names nothing else, or names them first or in parentheses at its end.
    """
    words = _body(item, audience)
    tasks: list[Entry] = []
    listed: set[IssueId] = set()
    for entry, mentioned in _entries(item, words if "[" in words else "", audience.state):
        if entry.kind is not EntryKind.TASK:
            continue
        named = {one for one in mentioned if one in linked} if _names_items(entry, words) else set()
        listed |= named
        if not named:
            tasks.append(entry)
    return tasks, listed


def listed_items(item: IssueId, audience: Audience) -> set[IssueId]:
    """The items that the checklists of ``item`` name, and the issues that entries of its other lists stand for."""
    words, known, found = _body(item, audience), audience.state.items, set[IssueId]()
    for entry, mentioned in _entries(item, words, audience.state):
        if entry.kind is EntryKind.TASK:
            found.update(mentioned)
        elif _in_list(entry, words) and _names_items(entry, words):
            found.update(
                one for one in mentioned if one in known and known[one].kind is ItemKind.ISSUE
            )
    return found


def _body(item: IssueId, audience: Audience) -> str:
    known = audience.state.items.get(item)
    return without_sections(audience.words(known.body) or "") if known and known.body else ""


def _entries(item: IssueId, words: str, state: State) -> Iterator[tuple[Entry, list[IssueId]]]:
    """The outline of ``words``, the body of ``item``; each entry with the items that it names."""
    if not words or state.app is None:
        return
    where = state.repositories[item.repo].snapshot
    for entry in outline(read(words), name_lookup.grammar_of(state, state.app, where), TASK_WORDS):
        found = (name_lookup.look_up(mention, where, state) for mention in entry.mentions)
        yield entry, [one[1] for one in found if one is not None]


def _in_list(entry: Entry, text: str) -> bool:
    start, _ = whole_row(text, entry.start)
    return bool(text[start : entry.start].strip()) and entry.kind is EntryKind.REFERENCE


def _names_items(entry: Entry, text: str) -> bool:
    """Whether ``entry`` begins with the names of items, or ends with them in parentheses."""
    if not entry.mentions:
        return False
    first, last = entry.mentions[0], entry.mentions[-1]
    before, after = text[entry.start : first.start], text[last.end : entry.end]
    pairs = pairwise(entry.mentions)
    if not all(_BETWEEN.fullmatch(text[one.end : other.start]) for one, other in pairs):
        return False
    ends = before.endswith(("(", "([")) and not after.strip(")]. ")
    return ends or not before.strip("*_`[<( ")
