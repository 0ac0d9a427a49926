"""What follows for an entry from those above and below it."""

from collections import defaultdict
from dataclasses import replace

from bot.text.entries import Counts, Entry, EntryKind, Outline
from bot.text.mentions import Mention
from bot.text.plan.numbering import read_task_number
from bot.text.plan.steps import MARK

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


def drop_false_steps(entries: list[Entry]) -> None:
    """A step with items or other work in it only names a group. Its plain entries are its details."""
    for place, entry in enumerate(entries):
        if entry.step and (entry.stands or entry.unknown):
            entries[place] = replace(entry, step=False, finished=False)
        is_detail = entry.goal and not entry.step
        above = entry.under if entry.is_work else None
        while above is not None:
            if entries[above].step and is_detail:
                entries[place] = replace(entry, goal=False)
            elif entries[above].step:
                entries[above] = replace(entries[above], step=False, finished=False)
            above = entries[above].under


def group_by_numbers(entries: list[Entry]) -> None:
    """Put task 2.1 under task 2, indented or not. Task 2 then only names the group, unless it has an item."""
    parents: dict[str, int] = {}
    for place, entry in enumerate(entries):
        has_status = entry.is_work and (entry.ticked is not None or entry.step)
        number = read_task_number(MARK.sub("", entry.words)) if has_status else ""
        if not number:
            continue
        parents[number] = place
        parent = parents.get(number.rpartition(".")[0])
        if parent is not None and entries[parent].kind is EntryKind.TASK:
            entries[place] = replace(entry, under=parent)
            if not entries[parent].stands:
                entries[parent] = replace(entries[parent], counts=Counts.NOWHERE)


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
