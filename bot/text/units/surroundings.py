"""Decides what becomes of the parts of a plan that are no work of their own: checks, repetitions and context."""

import re
from collections.abc import Sequence
from enum import Enum, auto

from bot.text.headings import HeadingTopic, classify_heading
from bot.text.lazy_pattern import compile_lazily
from bot.text.plan.no_work import is_rules_title, is_schedule_title
from bot.text.plan.steps import has_manual_mark, is_finished, is_manual_task, is_postponed
from bot.text.units.features import is_chapter_title
from bot.text.units.layout import Block, PlanLayout
from bot.text.units.names import read_section_name
from bot.text.units.unit import Unit, UnitKind
from bot.text.units.wording import (
    asks_for_change,
    changes_files,
    do_tasks_only_check,
    is_about_checks,
    is_about_handing_in,
    is_closing_check,
    is_only_check,
    is_only_preparation,
    is_only_thought,
    is_opening_study,
)

MAX_CONTEXT_CHARS = 25_000
"""The most text that is copied into every issue of a plan, in code points."""
MAX_INTRODUCTION_CHARS = 5_000
"""The same for the opening text of a section, which is copied into the issues of that section."""
MAX_LINES_OF_ATTACHED_CHANGE = 15
"""The most filled lines of a section that changes files, and still goes with another unit."""
_CONTEXT_TITLE = compile_lazily(
    r"\b(?:goals?|objecti\w+|scope|p[ée]rim[èe]tre|notes?|context\w*|design|architecture|techni\w+|d[ée]tails"
    r"|d[ée]cisions|requirements|exigences|assumptions|edge cases|files|fichiers|ris(?:k|que)s?)\b"
    r"|目[标標]|[设設][计計]|风险",
    re.IGNORECASE,
)


class _Role(Enum):
    """What a unit does for the plan."""

    WORK = auto()
    CHECK = auto()
    PREPARATION = auto()


def join_checks_with_work(units: Sequence[Unit], layout: PlanLayout) -> list[Unit]:
    """Return ``units`` with each check in the work before it, and each preparation in the work after it."""
    candidates = [unit for unit in units if is_for_agents(unit, layout)]
    roles = dict[Unit, _Role]()
    later_work_count = 0
    for unit in reversed(candidates):
        roles[unit] = _classify_unit(unit, layout, later_work_count, is_first=unit is units[0])
        later_work_count += roles[unit] is not _Role.CHECK
    dependent = {unit for unit in candidates if roles[unit] is not _Role.WORK}
    work = [unit for unit in candidates if unit not in dependent] or candidates[:1]
    dependent -= {*work}
    for unit in dependent:
        before = [other for other in work if other.first < unit.first][-1:]
        after = [other for other in work if other.first > unit.first][:1]
        hosts = before + after if roles[unit] is _Role.CHECK else after + before
        hosts[0].attach(unit.lines)
    return [unit for unit in units if unit not in dependent]


def _classify_unit(unit: Unit, layout: PlanLayout, later_work_count: int, *, is_first: bool) -> _Role:
    """Tell the role of ``unit`` from its words and its place. In doubt it is no work of its own."""
    title = layout.details.read_title(unit.head).words if unit.head else ""
    blocks = layout.list_blocks_at(unit.lines - unit.attached - {unit.first})
    details = [block.words for block in blocks]
    tasks = [block.words for block in blocks if block.is_task]
    # The lines of a flat checklist have no order, so their place says nothing.
    is_numbered = read_section_name(title) or read_section_name(layout.lines[unit.first - 1])
    is_ordered = unit.kind is not UnitKind.LINE or bool(is_numbered)
    head = layout.block_at.get(unit.first)
    outer_titles = [outer.words for outer in head.above if outer is not layout.title] if head else []
    is_step = is_ordered and not (head and head.place.is_heading)
    is_study = is_ordered and is_first and is_opening_study(title, details)
    is_large = layout.count_filled_lines(unit.lines) > MAX_LINES_OF_ATTACHED_CHANGE
    # One piece of work, such as the manual, may follow a short test of the result.
    is_at_end = later_work_count <= (0 if is_large or is_first else 1)
    is_closing = is_ordered and is_at_end and is_closing_check(title, details)
    only_checks = not is_large and do_tasks_only_check(title, tasks)
    is_check = is_closing or only_checks or is_only_check(title, details)
    if is_study or is_only_preparation(title, details, tasks):
        return _Role.PREPARATION
    if is_check and not (is_large and changes_files(tasks)):
        return _Role.CHECK
    if is_ordered and not later_work_count and any(map(is_about_handing_in, (title, *outer_titles))):
        return _Role.CHECK
    if is_step and is_only_thought(title, details):
        return _Role.PREPARATION
    return _Role.WORK


def is_for_agents(unit: Unit, layout: PlanLayout) -> bool:
    """Return whether ``unit`` is open, and neither has an item nor is postponed or for a person."""
    block = layout.block_at.get(unit.first)
    if block is None:
        return unit.is_open and not (unit.head and has_manual_mark(unit.head.words))
    is_apart = block.has_item or is_postponed(block.place) or is_manual_task(block.place)
    return unit.is_open and not is_apart


def attach_closing_checks(units: Sequence[Unit], layout: PlanLayout) -> None:
    """Give a section such as "Testing" that follows all units to the last one."""
    hosts = [unit for unit in units if is_for_agents(unit, layout)]
    taken = {number for unit in units for number in unit.lines}
    for section in layout.sections if hosts else ():
        is_free = section.first > units[-1].first and taken.isdisjoint(section.lines)
        if is_free and is_about_checks(section.words) and not _is_context(section):
            hosts[-1].attach({*section.lines})


def attach_small_changes(units: Sequence[Unit], layout: PlanLayout) -> None:
    """Give a short section beside the units that begins like "Create the package" to its neighbour."""
    hosts = [unit for unit in units if is_for_agents(unit, layout)]
    taken = {number for unit in units for number in unit.lines | unit.summaries}
    heads = layout.list_blocks_at(unit.first for unit in units)
    parents = {head.heading for head in heads if head.place.is_heading}
    for section in layout.sections if hosts else ():
        is_free = section.heading in parents and taken.isdisjoint(section.lines)
        if is_free and _is_small_change(section, layout):
            before = [unit for unit in hosts if unit.first < section.first]
            (before[-1] if before else hosts[0]).attach({*section.lines})


def _is_small_change(section: Block, layout: PlanLayout) -> bool:
    if not section.below or section.has_boxes or _is_context(section) or is_chapter_title(section.words):
        return False
    opening = section.below[0]
    is_apart = is_postponed(opening.place) or is_manual_task(opening.place) or is_finished(section.place)
    is_small = layout.count_filled_lines(section.lines) <= MAX_LINES_OF_ATTACHED_CHANGE
    return is_small and asks_for_change(opening.words) and not is_apart


def assign_introductions(units: Sequence[Unit], layout: PlanLayout) -> None:
    """Give the heading and opening text of a section that has only some of ``units`` to those."""
    taken = {number for unit in units for number in unit.lines | unit.summaries}
    ends = taken | {block.first for block in layout.blocks if block.place.is_heading or block.is_task}
    for section in layout.sections:
        inner = [unit for unit in units if unit.first in section.lines]
        if section.first in taken or len(inner) in (0, len(units)):
            continue
        end = next(number for number in section.lines[1:] if number in ends)
        lines = range(section.first, end)
        if len(layout.join_lines(lines)) <= MAX_INTRODUCTION_CHARS:
            for unit in inner:
                unit.introduction.update(lines)


def find_context(units: Sequence[Unit], layout: PlanLayout) -> set[int]:
    """Find the lines that all units need: the text before the first, and later rules, criteria and notes.

    If the tasks are in the front matter, it is all the rest.
    """
    if not units:
        return set()
    in_front_matter = units[0].first < layout.body_start
    end = len(layout.lines) + 1 if in_front_matter else units[0].first
    lines = {*range(1 if in_front_matter else layout.body_start, end)}
    heads = {unit.first for unit in units}
    for section in layout.sections:
        has_units = not heads.isdisjoint(section.lines)
        if is_schedule_title(section.words):
            lines -= {*section.lines}
        elif _is_context(section) and not has_units:
            lines.update(section.lines)
    lines -= {number for unit in units for number in unit.lines | unit.introduction}
    size = 0
    for number in sorted(lines):
        size += len(layout.lines[number - 1]) + 1
        if size > MAX_CONTEXT_CHARS:
            cut = max((first for first in layout.block_at if first <= number), default=0)
            return {kept for kept in lines if kept < cut}
    return lines


def _is_context(section: Block) -> bool:
    is_criteria = classify_heading(section.words) is HeadingTopic.CRITERIA
    return is_criteria or is_rules_title(section.words) or bool(_CONTEXT_TITLE.search(section.words))
