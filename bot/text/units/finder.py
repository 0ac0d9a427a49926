"""Chooses the units of a plan from its structure. Where that is unclear, it chooses the larger unit."""

import re
from collections.abc import Sequence

from bot.text.entries import OutlineEntry, OutlineEntryKind
from bot.text.lazy_pattern import compile_lazily
from bot.text.plan.front_matter import FrontMatterTask, read_front_matter, read_front_matter_tasks
from bot.text.plan.numbering import TASK_ID, read_task_number
from bot.text.plan.steps import (
    announces_steps,
    is_cancelled_or_struck_through,
    is_done_cancelled_or_archived_status,
    is_finished,
    is_single_task_file,
)
from bot.text.plan.table import has_status_owner_or_dependency_column, is_dependency_column
from bot.text.units import surroundings
from bot.text.units.features import MIN_LINES_OF_FEATURES, find_feature_sections, is_chapter_title
from bot.text.units.layout import Block, PlanLayout
from bot.text.units.names import SectionKind, strip_section_name
from bot.text.units.sections import MAX_UNGROUPED_TASKS, find_work_sections, has_numbered_boxes, is_same_phase
from bot.text.units.sequence import arrange_units
from bot.text.units.unit import PlanUnits, Unit, UnitKind
from bot.text.units.wording import asks_for_change, find_named_files, is_about_checks, is_about_paperwork, is_only_check

MAX_LINES_AROUND_STEPS = 20
"""The most lines of other text beside which a shorter plain list is still the plan's work."""
MAX_LINES_AROUND_BOXES = 100
"""The same for checkboxes, and for a table that tracks its rows."""
_STORY_TITLE = compile_lazily(r"\W*(?:user )?story(?: statement)?\W*(?::.*)?", re.IGNORECASE)
_ROLLBACK_TITLE = compile_lazily(r"[\W\d]*(?:roll ?back|retour arrière|回[滚滾])", re.IGNORECASE)
_LEADING_PATH = compile_lazily(r"[\w./@-]+(?:\.[a-z]{1,5}|/)(?:[ :]|$)")
_UNUSUAL_BOX = compile_lazily(r"^\[.\]\\?\*? ")


def find_units(text: str) -> PlanUnits:
    """Find the units in the whole ``text`` of a plan, with their order and the context that they share."""
    layout = PlanLayout(text)
    if tasks := read_front_matter_tasks(layout.source):
        units = _convert_front_matter_tasks(tasks, layout)
    else:
        units = _UnitFinder(layout).choose_units()
        surroundings.assign_introductions(units, layout)
    return PlanUnits(layout, units, surroundings.find_context(units, layout))


def _convert_front_matter_tasks(tasks: Sequence[FrontMatterTask], layout: PlanLayout) -> list[Unit]:
    task_by_unit = dict[Unit, FrontMatterTask]()
    for task in tasks:
        first = layout.find_line_at(task.span.start)
        unit = Unit(
            kind=UnitKind.TASK,
            first=first,
            lines={*range(first, layout.find_line_at(task.span.stop) + 1)},
            head=OutlineEntry(OutlineEntryKind.TASK, task.words, task.span.start, task.span.stop),
            is_open=not is_done_cancelled_or_archived_status(task.status),
        )
        task_by_unit[unit] = task
    units = surroundings.join_checks_with_work([*task_by_unit], layout)
    line_by_id = {task.id: unit.first for unit, task in task_by_unit.items()}
    for position, unit in enumerate(units):
        needs = task_by_unit[unit].needs
        unit.after = units[:position]
        if needs is not None and not unit.attached and line_by_id.keys() >= {*needs}:
            lines = {line_by_id[name] for name in needs}
            unit.after = [other for other in units if other.lines & lines]
            unit.states_sequence = True
    return units


def _do_phases_only_give_sequence(sections: Sequence[Block], listed: Sequence[Unit]) -> bool:
    """Return whether a short checklist stands in phases that have a number, but no subject of their own."""
    return 0 < len(listed) <= MAX_UNGROUPED_TASKS and all(
        section.kind is SectionKind.PHASE
        and section.has_boxes
        and not strip_section_name(section.words).partition("(")[0]
        for section in sections
    )


class _UnitFinder:
    """Chooses the units in the body of one plan."""

    def __init__(self, layout: PlanLayout) -> None:
        self._layout = layout
        self._tasks = [block for block in layout.blocks if block.is_task]
        self._has_items = any(task.has_item for task in self._tasks)
        if self._is_only_paperwork_ticked():
            self._tasks = []

    def _is_only_paperwork_ticked(self) -> bool:
        """Return whether the only boxes are like "[x] Draft approved", while the work is in prose."""
        has_prose = any(not block.place.level for block in self._layout.blocks)
        return has_prose and all(
            is_about_paperwork(task.words) and not (task.is_open_task or task.has_item) for task in self._tasks
        )

    def choose_units(self) -> list[Unit]:
        layout = self._layout
        sections = find_work_sections(layout)
        listed = self._find_listed_units() if self._tasks else []
        if not self._has_items and self._is_single_story(sections):
            return self._make_whole_unit(UnitKind.TASK)
        if not self._has_items and self._is_single_change(sections, listed):
            whole = self._make_whole_unit(UnitKind.GROUP)
            may_have_features = not sections and any(unit.is_open for unit in whole)
            sections = find_feature_sections(layout) if may_have_features else []
            if not sections:
                return whole
        if (
            self._is_table_with_dependencies(listed)
            or _do_phases_only_give_sequence(sections, listed)
            or self._do_phases_only_group(sections, listed)
        ):
            units = listed
        elif sections:
            units = self._add_work_outside(self._convert_sections(sections), listed)
        else:
            units = self._group_if_many(listed)
        is_flat = all(unit.kind is UnitKind.LINE for unit in units)
        units = surroundings.join_checks_with_work(sorted(units, key=lambda unit: unit.first), layout)
        if not is_flat:
            surroundings.attach_closing_checks(units, layout)
            surroundings.attach_small_changes(units, layout)
            arrange_units(units, layout)
        return units

    def _is_single_story(self, sections: Sequence[Block]) -> bool:
        """Return whether the text calls itself one story or one task."""
        layout = self._layout
        if is_single_task_file(read_front_matter(layout.source), layout.places):
            return True
        if layout.has_tags_for_sections:
            return True
        if layout.title and layout.title.kind in (SectionKind.STORY, SectionKind.TASK):
            return True
        headings = filter(None, (layout.title, *layout.sections))
        stories = [heading for heading in headings if _STORY_TITLE.fullmatch(heading.words)]
        return len(stories) == 1 and {*sections}.isdisjoint(stories[0].above)

    def _is_single_change(self, sections: Sequence[Block], listed: Sequence[Unit]) -> bool:
        """Return whether the text describes one change, of which its lists give only steps or details."""
        if self._are_small_edits(sections or self._layout.list_blocks_at(unit.first for unit in listed)):
            return True
        if sections:
            return len(listed) <= MAX_UNGROUPED_TASKS and all(
                section.kind is SectionKind.NUMBER and has_numbered_boxes(section) for section in sections
            )
        layout = self._layout
        listed_size = sum(layout.count_filled_lines(unit.lines) for unit in listed)
        other_size = layout.count_filled_lines(layout.body) - listed_size
        is_tracked = any(
            task.place.has_box or not task.is_open_task or has_status_owner_or_dependency_column(task.place.header)
            for task in self._tasks
            if not (task.heading and is_only_check(task.heading.words))
        )
        limit = MAX_LINES_AROUND_BOXES if is_tracked else MAX_LINES_AROUND_STEPS
        is_mostly_prose = other_size > max(limit, 2 * listed_size)
        return not listed or (is_mostly_prose and not self._is_table_with_dependencies(listed))

    def _are_small_edits(self, steps: Sequence[Block]) -> bool:
        """Return whether ``steps`` are short and mostly name code, while other sections tell their purpose."""
        layout = self._layout
        lines = {number for step in steps for number in step.lines}
        chapters = [section for section in layout.sections if lines.isdisjoint(section.lines)]
        if len(chapters) < 2 or layout.count_filled_lines(lines) >= MIN_LINES_OF_FEATURES:
            return False
        return 2 * sum(map(self._is_edit, steps)) >= len(steps) > 1

    def _is_edit(self, step: Block) -> bool:
        """Return whether ``step`` is told in terms of code. Checkboxes and chapters need clearer signs."""
        if step.place.cells or step.kind not in (None, SectionKind.NUMBER, SectionKind.STEP):
            return False
        if step.has_boxes:
            return bool(_LEADING_PATH.match(step.words))
        text = self._layout.join_lines(step.lines)
        if step.place.is_heading and step.kind is not SectionKind.STEP:
            return bool(find_named_files(text))
        return "`" in text

    def _do_phases_only_group(self, sections: Sequence[Block], listed: Sequence[Unit]) -> bool:
        """Return whether the phases hold a few checkboxes like "3. Loans", each with steps of its own."""
        heads = self._layout.list_blocks_at(unit.first for unit in listed)
        are_phases = all(section.kind is SectionKind.PHASE and section.has_boxes for section in sections)
        return (
            are_phases
            and 1 < len(heads) <= MAX_UNGROUPED_TASKS
            and all(
                head.place.has_box and read_task_number(head.words).isdecimal() and len(head.below) > 1
                for head in heads
            )
        )

    def _is_table_with_dependencies(self, listed: Sequence[Unit]) -> bool:
        """Return whether the work is a few rows that each say what they wait for."""
        headers = [self._layout.block_at[unit.first].place.header for unit in listed]
        is_short = 0 < sum(unit.is_open for unit in listed) <= MAX_UNGROUPED_TASKS
        has_sections = any(section.kind is SectionKind.TASK for section in self._layout.sections)
        has_column = any(is_dependency_column(cell) for header in headers for cell in header)
        return is_short and all(headers) and has_column and not has_sections

    def _make_whole_unit(self, kind: UnitKind) -> list[Unit]:
        """Return the whole text as the only unit, or no unit if it has nothing but headings."""
        layout = self._layout
        lines = {*range(1, len(layout.lines) + 1)}
        headings = {block.first for block in layout.blocks if block.place.is_heading}
        if not layout.count_filled_lines(lines - headings):
            return []
        is_open = not self._tasks or any(task.is_open_task for task in self._tasks)
        first = next(number for number, line in enumerate(layout.lines, start=1) if line.strip())
        return [Unit(kind, first, lines, head=None, is_open=is_open, after=[])]

    def _make_unit(self, kind: UnitKind, block: Block) -> Unit:
        line = block.place.line
        head = block.entry or OutlineEntry(OutlineEntryKind.TASK, block.words, line.start, line.end)
        tasks = [inner for inner in (block, *block.below) if inner.is_task]
        has_ended = is_finished(block.place) or is_cancelled_or_struck_through(block.place)
        is_open = any(task.is_open_task for task in tasks) if tasks else not has_ended
        return Unit(kind, block.first, {*block.lines}, head, is_open=is_open)

    def _find_listed_units(self) -> list[Unit]:
        """Make a unit of each outermost list entry, row or line that has work. Task 2.1 is part of task 2."""
        units: list[Unit] = []
        number = ""
        for block in self._layout.blocks:
            place = block.place
            is_title = place.is_heading or (block.below and not place.is_list_entry)
            if (is_title and not block.is_task) or (units and block.first in units[-1].lines):
                continue
            own_number = read_task_number(_UNUSUAL_BOX.sub("", block.words))
            has_steps = any(inner.is_task for inner in block.below)
            if number and own_number.startswith(f"{number}."):
                units[-1].kind = UnitKind.TASK
                units[-1].lines.update(block.lines)
                units[-1].is_open |= block.is_open_task
            elif block.is_task or has_steps or self._is_parent_by_number(block):
                units.append(self._make_unit(UnitKind.TASK if has_steps else UnitKind.LINE, block))
                units[-1].is_open &= block.is_task or has_steps
                number = own_number
        return units

    def _is_parent_by_number(self, block: Block) -> bool:
        following = self._layout.block_at.get(block.last + 1)
        has_box = block.place.has_box or _UNUSUAL_BOX.match(block.place.line.text)
        number = read_task_number(_UNUSUAL_BOX.sub("", block.words)) if has_box else ""
        return bool(number and following and following.words.startswith(f"{number}."))

    def _convert_sections(self, sections: Sequence[Block]) -> list[Unit]:
        """Make a unit of each section. A phase that the plan tells twice is one unit."""
        units: list[Unit] = []
        block_at = self._layout.block_at
        for section in sections:
            is_group = section.kind in (SectionKind.PHASE, SectionKind.NUMBER, None)
            unit = self._make_unit(UnitKind.GROUP if is_group else UnitKind.TASK, section)
            unit.lines = {*self._layout.list_lines_of_section(section)}
            same = next((other for other in units if is_same_phase(section, block_at[other.first])), None)
            if same is None:
                units.append(unit)
            else:
                same.lines |= unit.lines
                same.is_open |= unit.is_open and section.has_boxes
        return units

    def _add_work_outside(self, units: list[Unit], listed: Sequence[Unit]) -> list[Unit]:
        """Return ``units`` and the further work outside them. Most lists there only repeat or check the units."""
        block_at = self._layout.block_at
        taken = {number for unit in units for number in unit.lines}
        unit_by_name = {
            block.name: unit
            for unit in units
            for block in (*block_at[unit.first].above, block_at[unit.first])
            if block.kind not in (None, SectionKind.NUMBER)
        }
        hosts = [unit for unit in units if surroundings.is_for_agents(unit, self._layout)]
        others = []
        for other in listed:
            block = block_at[other.first]
            if not taken.isdisjoint(other.lines):
                continue
            if block.heading and _ROLLBACK_TITLE.match(block.heading.words):
                continue
            if block.name in unit_by_name:
                unit_by_name[block.name].summaries |= other.lines
            elif hosts and other.is_open and not self._is_further_work(other):
                hosts[-1].summaries |= other.lines
            elif other.is_open:
                others.append(other)
        further = self._group_by_heading(others, taken)
        for unit in units:
            unit.summaries.difference_update(*(other.lines for other in further))
        return units + further

    def _is_further_work(self, unit: Unit) -> bool:
        """Return whether a line outside the plan's numbered sections is work that they do not have."""
        block = self._layout.block_at[unit.first]
        heading = None if block.heading is self._layout.title else block.heading
        if heading and is_about_checks(heading.words):
            return block.has_item
        if not surroundings.is_for_agents(unit, self._layout):
            return True
        if not block.has_boxes or heading is None:
            return block.has_boxes
        is_task = TASK_ID.match(block.words) or asks_for_change(block.words)
        is_aside = is_only_check(block.words) or any(
            is_chapter_title(outer.words) or is_about_checks(outer.words)
            for outer in block.above
            if outer is not self._layout.title
        )
        return bool(is_task or announces_steps(heading.words)) or not is_aside

    def _group_if_many(self, listed: list[Unit]) -> list[Unit]:
        """Return a unit for each heading if ``listed`` has many open tasks under several headings."""
        if sum(unit.is_open for unit in listed) <= MAX_UNGROUPED_TASKS:
            return listed
        groups = self._group_by_heading(listed, set())
        if sum(group.is_open for group in groups) > MAX_UNGROUPED_TASKS:
            larger = self._group_by_heading(groups, set())
            groups = larger if len(larger) > 1 else groups
        return groups if len(groups) > 1 else listed

    def _group_by_heading(self, units: Sequence[Unit], taken: set[int]) -> list[Unit]:
        """Replace ``units`` by the sections that they stand in, except where a section has ``taken`` lines."""
        groups: list[Unit] = []
        for unit in units:
            heading = self._layout.block_at[unit.first].heading
            if groups and unit.first in groups[-1].lines:
                continue
            if heading and heading is not self._layout.title and taken.isdisjoint(heading.lines):
                groups = [group for group in groups if group.first not in heading.lines]
                groups.append(self._make_unit(UnitKind.GROUP, heading))
            else:
                groups.append(unit)
        return groups
