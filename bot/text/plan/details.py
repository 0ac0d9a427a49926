"""Reads what a plan says about one of its tasks: its title, details and criteria, and the repository that it
belongs in.
"""

import re
from collections import defaultdict
from collections.abc import Sequence

from bot.basics.record import Record
from bot.text.entries import OutlineEntry, OutlineEntryKind
from bot.text.headings import HeadingTopic
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import VisibleLine
from bot.text.markdown.lists import render_line_as_plain_text
from bot.text.plain import to_plain_line
from bot.text.plan import columns
from bot.text.plan.front_matter import read_front_matter
from bot.text.plan.line_hierarchy import CellWithHeader, LineWithAncestors
from bot.text.plan.numbering import PHASE_NAME, TASK_TAG
from bot.text.plan.steps import STATUS_MARK
from bot.text.plan.topics import is_acceptance_criteria_label

MAX_DETAIL_CHARS = 1_000
"""The maximum length of one line of details, in code points."""
_CRITERION_NUMBER = compile_lazily(r"^#[0-9]{1,3} ")
_ROW_NUMBER = compile_lazily(r"[#№]?[0-9]+\.?")
_LEADING_ID = compile_lazily(r"[\[(]?(?:[A-Z]{1,12}-?)?[0-9]{1,4}(?:\.[0-9]{1,3})*[a-z]?[\])]?[.:]?(?: [—–-])? ")
"""Matches an ID such as ``A1``, ``[API-12]`` or ``2.1``. It does not show that a line is a task, but a task may
begin with it.
"""
_REPOSITORY_PREFIX = compile_lazily(r"(?:\[(?P<bracketed>[\w./-]+)\] ?:?|(?P<named>[\w./-]+) ?(?::| [—–]))\s+(?=\S)")
_REPOSITORY_IN_WORDS = compile_lazily(r"\b(?:in|dans) `?([\w-]+/[\w.-]*\w)(?![\w/#])", re.IGNORECASE)
_REPOSITORY_TITLE = compile_lazily(
    r"(?:^\W*(?:[0-9.]+ )?|[:—–(-] ?|repo\w* |d[ée]p[ôo]t )([\w./-]+)\W*$", re.IGNORECASE
)


class SourceExcerpt(Record):
    """The text that a reader sees of ``source[start:end]``, or of a part of that range."""

    words: str
    start: int
    end: int


class RepositoryHint(Record):
    """A word that may name the repository of a task, and the title that the task has if the word does."""

    name: str
    title: SourceExcerpt


class TaskDetailsReader:
    """Looks up what one plan says about its tasks."""

    def __init__(self, entries: Sequence[OutlineEntry], places: Sequence[LineWithAncestors], source: str) -> None:
        self._entries = entries
        self._source = source
        self._all_places = places
        self._place_by_start = {place.line.start: place for place in places}
        self._front_matter = read_front_matter(source)
        groups = {entry.under for entry in entries if entry.is_work}
        self._task_starts = {
            entry.start
            for position, entry in enumerate(entries)
            if entry.is_work or (position in groups and entry.kind is OutlineEntryKind.TASK)
        }
        self._tasks_and_ancestors = {
            outer for place in places if place.line.start in self._task_starts for outer in (*place.above, place)
        }
        self._lines_by_owner = defaultdict[LineWithAncestors | None, list[LineWithAncestors]](list)
        """The lines that neither are nor contain tasks, keyed by the nearest task, or section with tasks,
        that they are under.
        """
        for place in places:
            if place not in self._tasks_and_ancestors:
                owner = next((outer for outer in reversed(place.above) if outer in self._tasks_and_ancestors), None)
                self._lines_by_owner[owner].append(place)

    def read_title(self, task: OutlineEntry) -> SourceExcerpt:
        """Return the words of ``task`` without its status marks and tags. For a table's row, these are the
        words of its title cells.
        """
        place = self._place_by_start.get(task.start)
        words = task.words
        if place and place.cells:
            cells = columns.choose_title_cells(place.cells)
            words = " ".join(self._render_plain_line(cell.line) for cell in cells)
        return SourceExcerpt(TASK_TAG.sub("", STATUS_MARK.sub("", words)).strip() or task.words, task.start, task.end)

    def list_repository_hints(self, task: OutlineEntry) -> list[RepositoryHint]:
        """List the words that may name the repository of ``task``, the most specific first."""
        title = self.read_title(task)
        hints: list[RepositoryHint] = []
        for prefix in _find_repository_prefixes(title.words):
            words_without_prefix = title.words[: prefix.start()] + title.words[prefix.end() :]
            title_without_prefix = SourceExcerpt(words_without_prefix, title.start, title.end)
            hints.append(RepositoryHint(prefix["bracketed"] or prefix["named"], title_without_prefix))
        place = self._place_by_start.get(task.start)
        if place and (cell := columns.find_cell_by_header(place.cells, columns.REPOSITORY_HEADER)):
            hints.append(RepositoryHint(self._render_plain_line(cell.line), title))
        hints += (RepositoryHint(name, title) for name in _REPOSITORY_IN_WORDS.findall(title.words))
        for outer in reversed(place.above if place else ()):
            words = self._render_plain_line(outer.line)
            for prefix in _find_repository_prefixes(words):
                hints.append(RepositoryHint(prefix["bracketed"] or prefix["named"], title))
            if outer.level > 1 and (name := _REPOSITORY_TITLE.search(words)):
                hints.append(RepositoryHint(name[1], title))
        return hints + [RepositoryHint(hint.name, title) for hint in self.list_plan_hints()]

    def list_plan_hints(self) -> list[RepositoryHint]:
        """List the repositories that the front matter names for the whole plan."""
        names = filter(None, map(self._front_matter.get, ("repo", "repository")))
        return [RepositoryHint(name, SourceExcerpt("", 0, 0)) for name in names]

    def list_detail_lines(self, task: OutlineEntry) -> list[SourceExcerpt]:
        """Return the details of ``task``: the cells of its row other than the title, and the lines that are
        nested in it.
        """
        place = self._place_by_start.get(task.start)
        if place is None:  # The whole text is about this task.
            return self._convert_lines_to_excerpts(
                [line for line in self._all_places if line.topic is not HeadingTopic.CRITERIA]
            )
        title_cells = columns.choose_title_cells(place.cells) if place.cells else []
        cells = [self._read_cell_with_column_name(cell) for cell in place.cells if cell not in title_cells]
        nested = [line for line in self._lines_by_owner[place] if not _is_acceptance_criterion_of(line, place)]
        return [cell for cell in cells if cell.words] + self._convert_lines_to_excerpts(nested)

    def list_group_and_phase_notes(self, task: OutlineEntry) -> list[SourceExcerpt]:
        """Return the lines that the group and the phase of ``task`` state for all of their tasks."""
        place = self._place_by_start.get(task.start)
        group = None if task.under is None else self._place_by_start.get(self._entries[task.under].start)
        phases = [outer for outer in (place.above if place else ()) if PHASE_NAME.match(outer.line.text)]
        owners = dict.fromkeys([*phases, *([group] if group and group.is_list_entry else [])])
        lines = [line for owner in owners for line in self._lines_by_owner[owner]]
        return self._convert_lines_to_excerpts(
            [line for line in lines if line.topic not in (HeadingTopic.CRITERIA, HeadingTopic.DIARY)]
        )

    def list_own_and_shared_criteria(self, task: OutlineEntry) -> tuple[list[SourceExcerpt], list[SourceExcerpt]]:
        """Return the acceptance criteria that belong to ``task`` alone, and those that it shares with other tasks."""
        place = self._place_by_start.get(task.start)
        if place is None:
            return self._convert_lines_to_excerpts(
                [line for line in self._all_places if _is_acceptance_criterion_of(line, None)]
            ), []
        own = [line for line in self._lines_by_owner[place] if _is_acceptance_criterion_of(line, place)]
        owners = (*reversed(place.above), None)
        shared = [
            line for owner in owners for line in self._lines_by_owner[owner] if _is_acceptance_criterion_of(line, owner)
        ]
        return self._convert_lines_to_excerpts(own), self._convert_lines_to_excerpts(shared)

    def _convert_lines_to_excerpts(self, places: Sequence[LineWithAncestors]) -> list[SourceExcerpt]:
        """Return the visible words of each of ``places``, leaving out empty lines, headings and the labels of
        criteria.
        """
        lines = []
        for place in places:
            cells = [self._read_cell_with_column_name(cell).words for cell in place.cells]
            words = " · ".join(filter(None, cells)) or self._render_plain_line(place.line)
            if place.topic is HeadingTopic.CRITERIA:
                words = _CRITERION_NUMBER.sub("", STATUS_MARK.sub("", words))
            end = place.cells[-1].line.end if place.cells else place.line.end
            is_title = place.is_heading or is_acceptance_criteria_label(place.line, self._source)
            if words and not is_title:
                lines.append(SourceExcerpt(words, place.line.start, end))
        return lines

    def _read_cell_with_column_name(self, cell: CellWithHeader) -> SourceExcerpt:
        """Return the words of ``cell`` after the name of its column. They are empty if the cell says nothing."""
        words = self._render_plain_line(cell.line)
        if not re.search(r"\w", words):
            words = ""
        elif cell.header and re.search(r"\w", cell.header.text):
            words = f"{self._render_plain_line(cell.header)}: {words}"
        elif _ROW_NUMBER.fullmatch(words):
            words = ""
        return SourceExcerpt(words, cell.line.start, cell.line.end)

    def _render_plain_line(self, line: VisibleLine) -> str:
        return to_plain_line(render_line_as_plain_text(line, self._source), MAX_DETAIL_CHARS)


def _find_repository_prefixes(words: str) -> list[re.Match[str]]:
    """Find the prefixes such as ``web:`` that may name a repository: after the ID of a line, and at its start."""
    leading_id = _LEADING_ID.match(words)
    starts = (leading_id.end(), 0) if leading_id else (0,)
    return [prefix for start in starts if (prefix := _REPOSITORY_PREFIX.match(words, start))]


def _is_acceptance_criterion_of(place: LineWithAncestors, owner: LineWithAncestors | None) -> bool:
    """Return whether ``place`` is an acceptance criterion of ``owner``.

    If a task itself stands under a heading such as "Validation", the lines below the task are its details.
    """
    return place.topic is HeadingTopic.CRITERIA and (owner is None or owner.topic is not HeadingTopic.CRITERIA)
