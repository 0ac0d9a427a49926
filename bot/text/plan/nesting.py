"""What follows for an entry from those above and below it."""

from collections import defaultdict
from dataclasses import replace

from bot.text.entries import Counts, Entry, Outline
from bot.text.mentions import Mention

MOST_REQUIRED = 50
"""The most dependencies of an entry, including inherited ones."""


def drop_false_goals(entries: list[Entry]) -> None:
    """A line with work nested in it only names a group. A list such as Scope has goals only beside items."""
    with_items = {entry.under for entry in entries if entry.stands}
    for place, entry in enumerate(entries):
        if entry.goal and entry.citing and entry.under not in with_items:
            entries[place] = replace(entry, goal=False)
        above = entry.under if entry.is_work else None
        while above is not None:
            if entries[above].goal:
                entries[above] = replace(entries[above], goal=False)
            above = entries[above].under


def pass_on_dependencies(outline: Outline) -> None:
    """Propagate dependencies: an entry inherits those of its group or phase, and waits for its blockers."""
    entries = outline.entries
    blockers = defaultdict[object, list[Mention]](list)
    for entry in entries:
        for mention in entry.blocks:
            blockers[_key(mention)] += entry.stands
    for place, entry in enumerate(entries):
        above = entries[entry.under] if entry.under is not None else None
        more = [*(above.requires if above else ())]
        if more and entry.stands and entry.counts is not Counts.NOWHERE:
            outline.aside += more
        more += (other for mention in entry.stands for other in blockers.get(_key(mention), ()))
        if more:
            requires = tuple(dict.fromkeys((*entry.requires, *more)))[:MOST_REQUIRED]
            entries[place] = replace(entry, requires=requires)
        if above and (above.alternatives or above.requires_unknown):
            entries[place] = replace(
                entries[place],
                alternatives=(*entry.alternatives, *above.alternatives)[:MOST_REQUIRED],
                requires_unknown=entry.requires_unknown or above.requires_unknown,
            )


def _key(mention: Mention) -> object:
    return mention.repo and mention.repo.casefold(), mention.number
