"""The order in which a plan's tasks are meant to be done where it states none: by phase, and by number.

Only a split uses it, and a person sees the result before it counts. Issues that exist get no order from it.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise

from bot.text.entries import Outline
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import Document
from bot.text.order.awaited import Awaited, read_awaited
from bot.text.order.wording import AFTER
from bot.text.plan.numbering import PHASE, STEP_NAME, TAG, read_task_number
from bot.text.plan.places import Place
from bot.text.plan.steps import MARK, read_phase_name
from bot.text.plan.table import is_dependency_column
from bot.text.relations import Grammar, folded, unaccented

_SIDE_BY_SIDE = compile_lazily(r"\b(?:user story|parallel\w*|independ\w+|any ?time)\b")
_STORY = compile_lazily(r"\buser story\b")
_ANY_ORDER = compile_lazily(
    r"\b(?:in any order|in parallel|en parallele|n.importe quel ordre|independ[ae]nte?s?)\b"
)
_AWAITED_PHASE = compile_lazily(
    rf"{AFTER.pattern}[ :]*(?:la |the )?(phase [0-9]{{1,3}})\b(?!\.[0-9])", re.IGNORECASE
)

_MOST_BEFORE = 100
"""A task follows at most so many of the nearest tasks. Mostly, those follow the others."""

Batch = list[int]
"""The starts of tasks that may be done side by side."""


@dataclass(slots=True)
class TaskOrder:
    """All is by the starts of the plan's entries."""

    stated: defaultdict[int, set[int]] = field(default_factory=lambda: defaultdict(set))
    """What the plan says that each entry waits for."""
    usual: defaultdict[int, set[int]] = field(default_factory=lambda: defaultdict(set))
    """What comes right before each entry by its phase and number."""
    in_cells: dict[int, list[int]] = field(default_factory=dict)
    """The entries that a row's cells of dependencies mean. They are also among the ``usual`` ones."""
    missing: dict[int, str] = field(default_factory=dict)
    """The phase that an entry waits for, if the plan lacks it. The entry then follows the phases before it."""
    items: dict[int, list[str]] = field(default_factory=dict)
    """The names of the items in an entry's cells of dependencies."""
    unclear: defaultdict[int, list[str]] = field(default_factory=lambda: defaultdict(list))
    """The words for what an entry waits for that name nothing in the plan."""


def order_tasks(
    document: Document, grammar: Grammar, outline: Outline, places: Sequence[Place]
) -> TaskOrder:
    return _Convention(outline, places).read(read_awaited(document, grammar, outline, places))


def find_phase(place: Place) -> Place | None:
    """Find the outermost heading or label such as "Phase 2" that ``place`` is under. A text's title is none."""
    phases = [
        outer for outer in place.above if not outer.is_listed and PHASE.match(outer.line.text)
    ]
    return next((phase for phase in phases if phase.level > 1), phases[0] if phases else None)


class _Convention:
    def __init__(self, outline: Outline, places: Sequence[Place]) -> None:
        self._places = places
        self._order = TaskOrder()
        self._ordered_groups: list[set[int]] = []
        """The entries of which the plan says together what they wait for."""
        self._note_stated(outline)
        starts = {entry.start for entry in outline.entries if not entry.goal or entry.step}
        self._tasks = [place for place in places if place.line.start in starts]
        self._has_tags = any(TAG.search(task.line.text) for task in self._tasks)
        self._phases = defaultdict[Place | None, list[Place]](list)
        for task in self._tasks:
            self._phases[find_phase(task)].append(task)

    def read(self, cells: Mapping[int, Awaited]) -> TaskOrder:
        self._note_cells(cells)
        self._order_phases()
        for phase, tasks in self._phases.items():
            for batches in self._list_sequences(phase, tasks):
                for earlier, later in pairwise(batches):
                    self._add_usual(earlier, later)
        self._note_missing_phases()
        return self._order

    def _note_stated(self, outline: Outline) -> None:
        for ordering in outline.order:
            earlier = {
                outline.entries[node].start for node in ordering.earlier if isinstance(node, int)
            }
            later = {
                outline.entries[node].start for node in ordering.later if isinstance(node, int)
            }
            self._ordered_groups.append(later)
            for start in later - earlier:
                self._order.stated[start] |= earlier - later

    def _note_cells(self, cells: Mapping[int, Awaited]) -> None:
        for start, awaited in cells.items():
            rows = awaited.rows
            if awaited.all_above:
                rows = [task.line.start for task in self._tasks if task.line.start < start] + rows
            self._add_usual(rows, [start])
            self._order.in_cells[start] = rows
            self._order.items[start] = awaited.items
            self._order.unclear[start] += awaited.unclear

    def _add_usual(self, earlier: Batch, later: Batch) -> None:
        for start in later:
            self._order.usual[start].update(earlier[-_MOST_BEFORE:])

    def _order_phases(self) -> None:
        """Each phase follows all before it. Stories, and phases that say so, run beside the one before."""
        before: Batch = []
        beside: Batch = []
        follows_story = False
        for phase, tasks in self._phases.items():
            if phase is None:
                continue
            title = folded(phase.line.text)
            is_story = bool(_STORY.search(title))
            is_parallel = follows_story if is_story else bool(_SIDE_BY_SIDE.search(title))
            if not is_parallel:
                before = before + beside
                beside = []
            starts = [task.line.start for task in tasks]
            if self._has_tags or not self._states_order(phase, starts):
                self._add_usual(
                    before, [task.line.start for task in tasks if not _has_column(task)]
                )
            beside += starts
            follows_story = is_story

    def _states_order(self, phase: Place, starts: Batch) -> bool:
        """Whether the plan says what the whole phase waits for."""
        is_said = len(starts) > 1 or bool(AFTER.search(unaccented(phase.line.text)))
        return is_said and any(group.issuperset(starts) for group in self._ordered_groups)

    def _list_sequences(self, phase: Place | None, tasks: Sequence[Place]) -> Iterator[list[Batch]]:
        """List the sequences among the tasks of one phase. A list that states its dependencies has none."""
        if self._has_tags:
            yield _batch_by_tags(tasks)
            return
        lists = defaultdict[Place | None, list[Place]](list)
        for task in tasks:
            words = MARK.sub("", task.line.text)
            is_numbered = read_task_number(words) or STEP_NAME.match(words)
            if is_numbered and not task.cells and not task.is_heading:
                lists[phase].append(task)
            elif task.number or (task.is_heading and PHASE.match(task.line.text)):
                lists[task.above[-1] if task.above else None].append(task)
        for title, entries in lists.items():
            starts = [entry.line.start for entry in entries]
            is_free = title is not None and _ANY_ORDER.search(folded(title.line.text))
            if not is_free and all(
                self._order.stated[start].isdisjoint(starts) for start in starts
            ):
                yield [[start] for start in starts]

    def _note_missing_phases(self) -> None:
        lines = [place for place in self._places if place.level or place.cells]
        known = set(map(read_phase_name, lines))
        before: Batch = []
        for phase, tasks in self._phases.items():
            for task in tasks:
                missing = [
                    name
                    for name in self._list_awaited_phases(task, phase)
                    if folded(name) not in known
                ]
                start = task.line.start
                unclear = [words for words in self._order.unclear[start] if words not in missing]
                self._order.unclear[start] = unclear if before else unclear + missing
                if missing and before:
                    self._order.missing[start] = missing[0]
                    self._add_usual(before, [start])
            before += (task.line.start for task in tasks if phase)

    def _list_awaited_phases(self, task: Place, phase: Place | None) -> Iterator[str]:
        for words in self._order.unclear[task.line.start]:
            yield from re.findall(r"(?i)^phase [0-9]{1,3}$", words)
        for place in filter(None, (task, phase)):
            yield from _AWAITED_PHASE.findall(unaccented(place.line.text))


def _has_column(task: Place) -> bool:
    """Whether it is a row of a table with a column of dependencies, which says all that it waits for."""
    return any(map(is_dependency_column, task.header))


def _batch_by_tags(tasks: Sequence[Place]) -> list[Batch]:
    """Neighbours that are marked ``[P]`` run side by side."""
    batches: list[Batch] = []
    follows_parallel = False
    for task in tasks:
        is_parallel = "[P]" in task.line.text
        if is_parallel and follows_parallel:
            batches[-1].append(task.line.start)
        else:
            batches.append([task.line.start])
        follows_parallel = is_parallel
    return batches
