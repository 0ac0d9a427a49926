"""Adjusts the entries of an outline according to the entries that they contain or are nested in."""

from collections import defaultdict
from copy import replace

from bot.text.entries import OutlineEntry, OutlineEntryKind, PlanOutline, WhereCountsAsWork
from bot.text.mentions import ItemMention
from bot.text.plan.numbering import read_task_number
from bot.text.plan.steps import STATUS_MARK

MAX_DEPENDENCIES_PER_ENTRY = 50
"""The maximum number of dependencies of an entry, including the inherited ones."""


def clear_mistaken_goal_flags(entries: list[OutlineEntry]) -> None:
    """Clear the ``goal`` flag of the entries that turn out not to be goals.

    A line with work nested in it only names a group. A list such as Scope has goals only if it also lists
    items.
    """
    parents_of_items = {entry.under for entry in entries if entry.stands}
    for index, entry in enumerate(entries):
        if entry.goal and entry.citing and entry.under not in parents_of_items:
            entries[index] = replace(entry, goal=False)
        ancestor = entry.under if entry.is_work else None
        while ancestor is not None:
            if entries[ancestor].goal:
                entries[ancestor] = replace(entries[ancestor], goal=False)
            ancestor = entries[ancestor].under


def clear_mistaken_step_flags(entries: list[OutlineEntry]) -> None:
    """Clear the ``step`` flag of the entries that turn out not to be steps.

    A step with items or other work in it only names a group. The plain entries inside a step are its details,
    and not goals.
    """
    for index, entry in enumerate(entries):
        if entry.step and (entry.stands or entry.unknown):
            entries[index] = replace(entry, step=False, finished=False)
        is_detail = entry.goal and not entry.step
        ancestor = entry.under if entry.is_work else None
        while ancestor is not None:
            if entries[ancestor].step and is_detail:
                entries[index] = replace(entry, goal=False)
            elif entries[ancestor].step:
                entries[ancestor] = replace(entries[ancestor], step=False, finished=False)
            ancestor = entries[ancestor].under


def nest_by_task_numbers(entries: list[OutlineEntry]) -> None:
    """Put task 2.1 under task 2, whether it is indented or not. Task 2 then only names the group, unless it
    has an item.
    """
    index_by_number: dict[str, int] = {}
    for index, entry in enumerate(entries):
        has_status = entry.is_work and (entry.ticked is not None or entry.step)
        number = read_task_number(STATUS_MARK.sub("", entry.words)) if has_status else ""
        if not number:
            continue
        index_by_number[number] = index
        parent = index_by_number.get(number.rpartition(".")[0])
        if parent is not None and entries[parent].kind is OutlineEntryKind.TASK:
            entries[index] = replace(entry, under=parent)
            if not entries[parent].stands:
                entries[parent] = replace(entries[parent], counts=WhereCountsAsWork.NOWHERE)


def propagate_dependencies(outline: PlanOutline) -> None:
    """Make each entry inherit the dependencies of its group or phase, and wait for the entries that say they
    block it.
    """
    entries = outline.entries
    blockers = defaultdict[object, list[ItemMention]](list)
    for entry in entries:
        for mention in entry.blocks:
            blockers[_to_mention_key(mention)] += entry.stands
    for index, entry in enumerate(entries):
        parent = entries[entry.under] if entry.under is not None else None
        added_dependencies = [*(parent.requires if parent else ())]
        if added_dependencies and entry.stands and entry.counts is not WhereCountsAsWork.NOWHERE:
            outline.aside += added_dependencies
        added_dependencies += (
            blocker for mention in entry.stands for blocker in blockers.get(_to_mention_key(mention), ())
        )
        if added_dependencies:
            requires = tuple(dict.fromkeys((*entry.requires, *added_dependencies)))[:MAX_DEPENDENCIES_PER_ENTRY]
            entries[index] = replace(entry, requires=requires)
        if parent and (parent.alternatives or parent.requires_unknown):
            entries[index] = replace(
                entries[index],
                alternatives=(*entry.alternatives, *parent.alternatives)[:MAX_DEPENDENCIES_PER_ENTRY],
                requires_unknown=entry.requires_unknown or parent.requires_unknown,
            )


def _to_mention_key(mention: ItemMention) -> object:
    return mention.repo and mention.repo.casefold(), mention.number
