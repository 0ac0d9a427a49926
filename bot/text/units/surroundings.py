"""Decides what becomes of the parts of a plan that are no work of their own: checks, repetitions and context."""

import re
from collections.abc import Sequence

from bot.text.headings import HeadingTopic, classify_heading
from bot.text.lazy_pattern import compile_lazily
from bot.text.plan.no_work import is_rules_title, is_schedule_title
from bot.text.plan.steps import has_manual_mark, is_manual_task, is_postponed
from bot.text.units.layout import Block, PlanLayout
from bot.text.units.unit import Unit
from bot.text.units.wording import is_about_checks, is_only_check, is_only_preparation

MAX_CONTEXT_CHARS = 25_000
"""The most text that is copied into every issue of a plan, in code points."""
_CONTEXT_TITLE = compile_lazily(
    r"\b(?:goals?|objecti\w+|scope|p[ée]rim[èe]tre|notes?|context\w*|design|architecture|techni\w+|d[ée]tails"
    r"|d[ée]cisions|requirements|exigences|assumptions|edge cases|files|fichiers|ris(?:k|que)s?)\b"
    r"|目[标標]|[设設][计計]|风险",
    re.IGNORECASE,
)


def join_checks_with_work(units: Sequence[Unit], layout: PlanLayout) -> list[Unit]:
    """Return ``units`` with each check in the work before it, and each preparation in the work after it."""
    candidates = [unit for unit in units if is_for_agents(unit, layout)]
    checks = set[Unit]()
    preparations = set[Unit]()
    for unit in candidates:
        title = layout.details.read_title(unit.head).words if unit.head else ""
        blocks = layout.list_blocks_at(unit.lines - unit.attached - {unit.first})
        details = [block.words for block in blocks]
        if is_only_preparation(title, details, [block.words for block in blocks if block.is_task]):
            preparations.add(unit)
        elif is_only_check(title, details):
            checks.add(unit)
    dependent = checks | preparations
    work = [unit for unit in candidates if unit not in dependent] or candidates[:1]
    dependent -= {*work}
    for unit in dependent:
        before = [other for other in work if other.first < unit.first][-1:]
        after = [other for other in work if other.first > unit.first][:1]
        hosts = before + after if unit in checks else after + before
        hosts[0].attach(unit.lines)
    return [unit for unit in units if unit not in dependent]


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
    lines -= {number for unit in units for number in unit.lines}
    size = 0
    for number in sorted(lines):
        size += len(layout.lines[number - 1]) + 1
        if size > MAX_CONTEXT_CHARS:
            cut = max((first for first in layout.block_at if first <= number), default=0)
            return {kept for kept in lines if kept < cut}
    return lines


def _is_context(section: Block) -> bool:
    is_criteria = classify_heading(section.words) is HeadingTopic.CRITERIA
    return (
        is_criteria or is_rules_title(section.words) or bool(_CONTEXT_TITLE.search(section.words))
    )
