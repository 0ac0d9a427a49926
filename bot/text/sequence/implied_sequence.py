"""Infers the order of a plan's tasks from their phases and numbers, where the plan states no order.

Only a split uses this order, and a person sees the result before it counts. Issues that already exist get no
order from it.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise

from msgspec import Struct, field

from bot.text.entries import PlanOutline
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import MarkdownDocument
from bot.text.plan.line_hierarchy import LineWithAncestors
from bot.text.plan.numbering import PHASE_NAME, STEP_NAME, TASK_TAG, read_task_number
from bot.text.plan.steps import STATUS_MARK, read_phase_name
from bot.text.plan.table import is_dependency_column
from bot.text.relations import GrammarSettings, normalize_words, strip_accents
from bot.text.sequence.dependency_phrases import AFTER_PHRASE
from bot.text.sequence.prerequisites import TaskPrerequisites, read_prerequisites

_PARALLEL_PHASE_WORDS = compile_lazily(r"\b(?:parallel\w*|independ\w+|any ?time)\b")
_ANY_SEQUENCE = compile_lazily(r"\b(?:in any order|in parallel|en parallele|n.importe quel ordre|independ[ae]nte?s?)\b")
_PHASE_DEPENDENCY = compile_lazily(
    rf"{AFTER_PHRASE.pattern}[ :]*(?:la |the )?(phase [0-9]{{1,3}})\b(?!\.[0-9])", re.IGNORECASE
)

_MAX_PREDECESSORS = 100
"""The maximum number of earlier tasks that a task is made to wait for. The nearest ones are taken, since they
usually wait for the others.
"""

TaskBatch = list[int]
"""The start offsets of tasks that may be done in parallel."""


class TaskSequence(Struct):
    """The stated and the implied dependencies of a plan's tasks. Every entry is identified by its start offset."""

    stated: defaultdict[int, set[int]] = field(default_factory=lambda: defaultdict(set))
    """For each entry, the entries that the plan explicitly says it waits for."""
    usual: defaultdict[int, set[int]] = field(default_factory=lambda: defaultdict(set))
    """For each entry, the entries that come right before it according to its phase and number."""
    in_cells: dict[int, list[int]] = field(default_factory=dict)
    """For each row of a table, the entries that its cells of dependencies name. They are also in ``usual``."""
    missing: dict[int, str] = field(default_factory=dict)
    """For each entry that waits for a phase which the plan lacks, the name of that phase. The entry then
    follows all earlier phases.
    """
    items: dict[int, list[str]] = field(default_factory=dict)
    """For each entry, the names of the items in its cells of dependencies."""
    unclear: defaultdict[int, list[str]] = field(default_factory=lambda: defaultdict(list))
    """For each entry, the words that state a dependency but name nothing in the plan."""


def infer_task_sequence(
    document: MarkdownDocument, grammar: GrammarSettings, outline: PlanOutline, places: Sequence[LineWithAncestors]
) -> TaskSequence:
    """Return the dependencies that a plan states for its tasks, and those that its phases and numbers imply."""
    return _TaskSequenceBuilder(outline, places).build(read_prerequisites(document, grammar, outline, places))


def find_enclosing_phase(place: LineWithAncestors) -> LineWithAncestors | None:
    """Return the outermost heading or label such as "Phase 2" that ``place`` is under, or None.

    The title of the whole text is returned only if no other heading or label names a phase.
    """
    phases = [outer for outer in place.above if not outer.is_list_entry and PHASE_NAME.match(outer.line.text)]
    return next((phase for phase in phases if phase.level > 1), phases[0] if phases else None)


class _TaskSequenceBuilder:
    """Builds the ``TaskSequence`` of one plan."""

    def __init__(self, outline: PlanOutline, places: Sequence[LineWithAncestors]) -> None:
        self._places = places
        self._sequence = TaskSequence()
        self._ordered_groups: list[set[int]] = []
        """The groups of entries for which the plan states a common dependency."""
        self._record_stated_sequence(outline)
        starts = {entry.start for entry in outline.entries if not entry.goal or entry.step}
        self._tasks = [place for place in places if place.line.start in starts]
        self._has_tags = any(TASK_TAG.search(task.line.text) for task in self._tasks)
        self._tasks_by_phase = defaultdict[LineWithAncestors | None, list[LineWithAncestors]](list)
        for task in self._tasks:
            self._tasks_by_phase[find_enclosing_phase(task)].append(task)

    def build(self, prerequisites_by_start: Mapping[int, TaskPrerequisites]) -> TaskSequence:
        self._record_prerequisites(prerequisites_by_start)
        self._make_phases_wait_for_earlier_phases()
        for phase, tasks in self._tasks_by_phase.items():
            for batches in self._list_implied_task_sequences(phase, tasks):
                for earlier, later in pairwise(batches):
                    self._add_implied_sequence(earlier, later)
        self._record_dependencies_on_missing_phases()
        return self._sequence

    def _record_stated_sequence(self, outline: PlanOutline) -> None:
        for ordering in outline.sequence:
            earlier = {outline.entries[node].start for node in ordering.earlier if isinstance(node, int)}
            later = {outline.entries[node].start for node in ordering.later if isinstance(node, int)}
            self._ordered_groups.append(later)
            for start in later - earlier:
                self._sequence.stated[start] |= earlier - later

    def _record_prerequisites(self, prerequisites_by_start: Mapping[int, TaskPrerequisites]) -> None:
        for start, prerequisites in prerequisites_by_start.items():
            rows = prerequisites.rows
            if prerequisites.all_above:
                rows = [task.line.start for task in self._tasks if task.line.start < start] + rows
            self._add_implied_sequence(rows, [start])
            self._sequence.in_cells[start] = rows
            self._sequence.items[start] = prerequisites.items
            self._sequence.unclear[start] += prerequisites.unclear

    def _add_implied_sequence(self, earlier: TaskBatch, later: TaskBatch) -> None:
        """Make each task of ``later`` wait for the nearest tasks of ``earlier``."""
        for start in later:
            self._sequence.usual[start].update(earlier[-_MAX_PREDECESSORS:])

    def _make_phases_wait_for_earlier_phases(self) -> None:
        """Make each phase wait for all earlier phases.

        A phase whose title says that it is parallel runs beside the previous phase.
        """
        earlier_tasks: TaskBatch = []
        parallel_tasks: TaskBatch = []
        for phase, tasks in self._tasks_by_phase.items():
            if phase is None:
                continue
            if not _PARALLEL_PHASE_WORDS.search(normalize_words(phase.line.text)):
                earlier_tasks = earlier_tasks + parallel_tasks
                parallel_tasks = []
            starts = [task.line.start for task in tasks]
            if self._has_tags or not self._has_explicit_phase_dependency(phase, starts):
                self._add_implied_sequence(
                    earlier_tasks, [task.line.start for task in tasks if not _has_dependency_column(task)]
                )
            parallel_tasks += starts

    def _has_explicit_phase_dependency(self, phase: LineWithAncestors, starts: TaskBatch) -> bool:
        """Return whether the plan explicitly says what the whole phase waits for."""
        may_concern_phase = len(starts) > 1 or bool(AFTER_PHRASE.search(strip_accents(phase.line.text)))
        return may_concern_phase and any(group.issuperset(starts) for group in self._ordered_groups)

    def _list_implied_task_sequences(
        self, phase: LineWithAncestors | None, tasks: Sequence[LineWithAncestors]
    ) -> Iterator[list[TaskBatch]]:
        """Yield the sequences that tags or numbers imply among the tasks of one phase. A list that states its
        own dependencies has none.
        """
        if self._has_tags:
            yield _batch_parallel_tasks(tasks)
            return
        tasks_by_title = defaultdict[LineWithAncestors | None, list[LineWithAncestors]](list)
        for task in tasks:
            words = STATUS_MARK.sub("", task.line.text)
            is_numbered = read_task_number(words) or STEP_NAME.match(words)
            if is_numbered and not task.cells and not task.is_heading:
                tasks_by_title[phase].append(task)
            elif task.number or (task.is_heading and PHASE_NAME.match(task.line.text)):
                tasks_by_title[task.above[-1] if task.above else None].append(task)
        for title, entries in tasks_by_title.items():
            starts = [entry.line.start for entry in entries]
            allows_any_sequence = title is not None and _ANY_SEQUENCE.search(normalize_words(title.line.text))
            if not allows_any_sequence and all(self._sequence.stated[start].isdisjoint(starts) for start in starts):
                yield [[start] for start in starts]

    def _record_dependencies_on_missing_phases(self) -> None:
        """Record the tasks that wait for a phase which the plan lacks, and make them wait for all earlier
        phases instead.

        If there is no earlier phase, the name of the missing phase is recorded as unclear.
        """
        lines = [place for place in self._places if place.level or place.cells]
        phase_names = set(map(read_phase_name, lines))
        earlier_tasks: TaskBatch = []
        for phase, tasks in self._tasks_by_phase.items():
            for task in tasks:
                missing = [
                    name
                    for name in self._list_required_phase_names(task, phase)
                    if normalize_words(name) not in phase_names
                ]
                start = task.line.start
                unclear = [words for words in self._sequence.unclear[start] if words not in missing]
                self._sequence.unclear[start] = unclear if earlier_tasks else unclear + missing
                if missing and earlier_tasks:
                    self._sequence.missing[start] = missing[0]
                    self._add_implied_sequence(earlier_tasks, [start])
            earlier_tasks += (task.line.start for task in tasks if phase)

    def _list_required_phase_names(self, task: LineWithAncestors, phase: LineWithAncestors | None) -> Iterator[str]:
        """Yield the names of the phases that ``task``, or the heading of its phase, says it waits for."""
        for words in self._sequence.unclear[task.line.start]:
            yield from re.findall(r"(?i)^phase [0-9]{1,3}$", words)
        for place in filter(None, (task, phase)):
            yield from _PHASE_DEPENDENCY.findall(strip_accents(place.line.text))


def _has_dependency_column(task: LineWithAncestors) -> bool:
    """Return whether ``task`` is a row of a table with a column of dependencies. That column says all that
    the task waits for.
    """
    return any(map(is_dependency_column, task.header))


def _batch_parallel_tasks(tasks: Sequence[LineWithAncestors]) -> list[TaskBatch]:
    """Split ``tasks`` into consecutive batches. Neighbouring tasks that are tagged ``[P]`` share a batch and
    run in parallel.
    """
    batches: list[TaskBatch] = []
    follows_parallel = False
    for task in tasks:
        is_parallel = "[P]" in task.line.text
        if is_parallel and follows_parallel:
            batches[-1].append(task.line.start)
        else:
            batches.append([task.line.start])
        follows_parallel = is_parallel
    return batches
