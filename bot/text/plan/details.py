"""What a plan says about one of its tasks: its title, details and criteria, and where it is to be done."""

import re
from collections import defaultdict
from collections.abc import Sequence

from bot.frozen import dataclass
from bot.text.entries import Entry, EntryKind
from bot.text.headings import Topic
from bot.text.markdown.document import Line
from bot.text.markdown.lists import show_line
from bot.text.plain import plain
from bot.text.plan import columns
from bot.text.plan.front_matter import read_front_matter
from bot.text.plan.numbering import PHASE, TAG, TASK_ID
from bot.text.plan.places import Cell, Place
from bot.text.plan.steps import MARK
from bot.text.plan.topics import introduces_criteria

LONGEST = 1_000
"""The most code points of one line of details."""
_CRITERION_NUMBER = re.compile(r"^#[0-9]{1,3} ")
_ROW_NUMBER = re.compile(r"[#№]?[0-9]+\.?")
_REPOSITORY_PREFIX = re.compile(
    r"(?:\[(?P<bracketed>[\w./-]+)\] ?:?|(?P<named>[\w./-]+) ?(?::| [—–]))\s+(?=\S)"
)
_REPOSITORY_IN_WORDS = re.compile(r"\b(?:in|dans) `?([\w-]+/[\w.-]*\w)(?![\w/#])", re.IGNORECASE)
_REPOSITORY_TITLE = re.compile(
    r"(?:^\W*(?:[0-9.]+ )?|[:—–(-] ?|repo\w* |d[ée]p[ôo]t )([\w./-]+)\W*$", re.IGNORECASE
)


@dataclass(frozen=True, slots=True)
class Words:
    """What a reader sees of ``source[start:end]``, or of a part of it."""

    words: str
    start: int
    end: int


@dataclass(frozen=True, slots=True)
class Home:
    """A word that may name the repository of a task, and the task's title if it does."""

    name: str
    title: Words


class Details:
    """Looks up what one plan says about its tasks."""

    def __init__(self, entries: Sequence[Entry], places: Sequence[Place], source: str) -> None:
        self._entries = entries
        self._source = source
        self._all = places
        self._places = {place.line.start: place for place in places}
        self._front_matter = read_front_matter(source)
        groups = {entry.under for entry in entries if entry.is_work}
        self._tasks = {
            entry.start
            for position, entry in enumerate(entries)
            if entry.is_work or (position in groups and entry.kind is EntryKind.TASK)
        }
        self._holders = {
            outer
            for place in places
            if place.line.start in self._tasks
            for outer in (*place.above, place)
        }
        self._owned = defaultdict[Place | None, list[Place]](list)
        """The other lines, by the nearest task, or section with tasks, that they are under."""
        for place in places:
            if place not in self._holders:
                owner = next(
                    (outer for outer in reversed(place.above) if outer in self._holders), None
                )
                self._owned[owner].append(place)

    def read_title(self, task: Entry) -> Words:
        """Read the words of ``task`` without its marks and tags. Of a row, they are those of its main cells."""
        place = self._places.get(task.start)
        words = task.words
        if place and place.cells:
            cells = columns.choose_title_cells(place.cells)
            words = " ".join(self._show(cell.line) for cell in cells)
        return Words(TAG.sub("", MARK.sub("", words)).strip() or task.words, task.start, task.end)

    def list_homes(self, task: Entry) -> list[Home]:
        """List the words that may name the repository of ``task``, the most specific first."""
        title = self.read_title(task)
        task_id = TASK_ID.match(title.words)
        begin = task_id.end() if task_id else 0
        homes: list[Home] = []
        if prefix := _REPOSITORY_PREFIX.match(title.words, begin):
            rest = Words(title.words[:begin] + title.words[prefix.end() :], title.start, title.end)
            homes.append(Home(prefix["bracketed"] or prefix["named"], rest))
        place = self._places.get(task.start)
        if place and (cell := columns.find_cell(place.cells, columns.REPOSITORY)):
            homes.append(Home(self._show(cell.line), title))
        homes += (Home(name, title) for name in _REPOSITORY_IN_WORDS.findall(title.words))
        for outer in reversed(place.above if place else ()):
            words = self._show(outer.line)
            if prefix := _REPOSITORY_PREFIX.match(words):
                homes.append(Home(prefix["bracketed"] or prefix["named"], title))
            if outer.level > 1 and (name := _REPOSITORY_TITLE.search(words)):
                homes.append(Home(name[1], title))
        names = filter(None, map(self._front_matter.get, ("repo", "repository")))
        return homes + [Home(name, title) for name in names]

    def list_details(self, task: Entry) -> list[Words]:
        """List the other cells of its row, and the lines that are nested in it."""
        place = self._places.get(task.start)
        if place is None:  # The whole text is about this task.
            return self._read_lines(
                [line for line in self._all if line.topic is not Topic.CRITERIA]
            )
        named = columns.choose_title_cells(place.cells) if place.cells else []
        cells = [self._read_cell(cell) for cell in place.cells if cell not in named]
        nested = [line for line in self._owned[place] if not _is_criterion(line, place)]
        return [cell for cell in cells if cell.words] + self._read_lines(nested)

    def list_context(self, task: Entry) -> list[Words]:
        """List what the group and the phase of ``task`` say for all their tasks."""
        place = self._places.get(task.start)
        group = None if task.under is None else self._places.get(self._entries[task.under].start)
        phases = [outer for outer in (place.above if place else ()) if PHASE.match(outer.line.text)]
        owners = dict.fromkeys([*phases, *([group] if group and group.is_listed else [])])
        lines = [line for owner in owners for line in self._owned[owner]]
        return self._read_lines(
            [line for line in lines if line.topic not in (Topic.CRITERIA, Topic.DIARY)]
        )

    def list_criteria(self, task: Entry) -> tuple[list[Words], list[Words]]:
        """List the criteria of ``task`` alone, and those that it shares with other tasks."""
        place = self._places.get(task.start)
        if place is None:
            return self._read_lines([line for line in self._all if _is_criterion(line, None)]), []
        own = [line for line in self._owned[place] if _is_criterion(line, place)]
        owners = (*reversed(place.above), None)
        shared = [
            line for owner in owners for line in self._owned[owner] if _is_criterion(line, owner)
        ]
        return self._read_lines(own), self._read_lines(shared)

    def _read_lines(self, places: Sequence[Place]) -> list[Words]:
        lines = []
        for place in places:
            cells = [self._read_cell(cell).words for cell in place.cells]
            words = " · ".join(filter(None, cells)) or self._show(place.line)
            if place.topic is Topic.CRITERIA:
                words = _CRITERION_NUMBER.sub("", MARK.sub("", words))
            end = place.cells[-1].line.end if place.cells else place.line.end
            is_title = place.is_heading or introduces_criteria(place.line, self._source)
            if words and not is_title:
                lines.append(Words(words, place.line.start, end))
        return lines

    def _read_cell(self, cell: Cell) -> Words:
        words = self._show(cell.line)
        if not re.search(r"\w", words):
            words = ""
        elif cell.header and re.search(r"\w", cell.header.text):
            words = f"{self._show(cell.header)}: {words}"
        elif _ROW_NUMBER.fullmatch(words):
            words = ""
        return Words(words, cell.line.start, cell.line.end)

    def _show(self, line: Line) -> str:
        return plain(show_line(line, self._source), LONGEST)


def _is_criterion(place: Place, owner: Place | None) -> bool:
    """The lines below a task that itself stands under "Validation" are its details."""
    return place.topic is Topic.CRITERIA and (owner is None or owner.topic is not Topic.CRITERIA)
