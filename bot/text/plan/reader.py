"""Turns the lines and tables of a text into entries."""

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import groupby

from bot.text.address import is_addressed, whole_row
from bot.text.entries import Counts, Entry, EntryKind, Outline
from bot.text.headings import Topic
from bot.text.markdown.document import Block, Document, Line
from bot.text.markdown.lists import (
    find_checklist_lines,
    find_heading_level,
    find_marker,
    is_introduction,
    show_line,
)
from bot.text.markdown.reader import read
from bot.text.markdown.tasklists import unfenced
from bot.text.mentions import Mention
from bot.text.plain import plain
from bot.text.plan.front_matter import read_front_matter
from bot.text.plan.nesting import (
    drop_false_goals,
    drop_false_steps,
    group_by_numbers,
    pass_on_dependencies,
)
from bot.text.plan.numbering import TASK_ID, find_section_numbers
from bot.text.plan.places import list_body_lines, place_lines
from bot.text.plan.steps import DONE_STATUS, Steps, find_steps, is_one_task
from bot.text.plan.table import is_tracking_table, table_rows
from bot.text.plan.topics import LABEL, PLAIN, Topics, introduces_criteria
from bot.text.relations import Grammar
from bot.text.roles import Named, Role, find_alternatives, is_statement, roles
from bot.text.sentences.above import drop_lead_ins
from bot.text.sentences.tables import tables_of
from bot.text.unknown_roles import find_unknown_roles

_STRUCK = re.compile(r"[*_\s]*(?:~|<(?:del|s|strike)>)", re.IGNORECASE)
_FORM = re.compile(r"(?:I|[Jj]e)\s|[IJj]['’]|There is (?:no|an) existing|Searched\b")
"""A box of an issue form: "I have read the FAQ"."""
_FINISHED = re.compile(
    r"[✅✔✓☑]|:(?:white|heavy)_check_mark:"
    r"|(?:^|[(\[—–:-] ?)(?:done|completed?|fait|termin[ée]e?|none|n/a|aucune?)\W{0,3}$",
    re.IGNORECASE,
)
"""The mark of a plain entry that needs no more work."""
_OF_GOALS = (Topic.WORK, Topic.PLAN, Topic.SCOPE)
_NAMES_CRITERIA = re.compile(r"crit[eè]r|accept|defini|défini", re.IGNORECASE)
_NUMBERED_PREPARATION = re.compile(
    r"[0-9]+\.? (?:d[ée]pend[ae]nc|pr[ée]requis|pr[ée]alable)", re.IGNORECASE
)
_BOXED = {
    Topic.EXCLUDED: Counts.NOWHERE,
    Topic.DIARY: Counts.NOWHERE,
    Topic.BLOCKERS: Counts.IN_MASTERS,
}


class OutlineReader:
    """One pass over the lines of one text."""

    def __init__(self, document: Document, grammar: Grammar, limit: int, awaited: bool) -> None:
        self.source, self.blocks = unfenced(document.source)
        self.document = read(self.source) if self.blocks else document
        self.grammar = grammar
        self.limit = limit
        self.awaited = awaited
        self.found = Outline()
        self.entries = self.found.entries
        self.headings: list[tuple[int, int]] = []
        """(level, index) of the headings that are open here, outermost first."""
        self.topics = Topics(self.source)
        self.open: list[tuple[int, int]] = []
        """(depth, index) of the list entries that lines may continue, outermost first."""
        self.stated = set[Mention]()
        """The dependencies that continuation lines of entries state."""
        self.criterion_number = 0
        """The last number of criteria that are counted as ``#1``, ``#2``."""
        self.has_task_ids = False
        """Whether a box above was work with an id such as ``T001`` or ``1.2``."""
        self.lines = list_body_lines(self.document)
        self.section_numbers = find_section_numbers(self.lines)
        self.steps = Steps()

    def run(self) -> Outline:
        lines = self.lines
        self._find_steps()
        boxed = find_checklist_lines(lines, self.source)
        for tabled, group in groupby(lines, lambda line: line.block is Block.CELL):
            if tabled:
                for table in tables_of([*group], self.source):
                    self._table(table)
                continue
            for line in drop_lead_ins(group, self.grammar):
                self._line(line, boxed=line.start in boxed)
        group_by_numbers(self.entries)
        pass_on_dependencies(self.found)
        drop_false_steps(self.entries)
        drop_false_goals(self.entries)
        work = [one for one in self.entries if one.stands and one.counts is not Counts.NOWHERE]
        if (
            not work
        ):  # In a list of steps without items, a continuation line's dependency is the issue's own.
            self.found.aside = [one for one in self.found.aside if one not in self.stated]
        elif len(work) == len(lines):  # nothing but a list of items
            self.entries[:] = (replace(one, counts=Counts.EVERYWHERE) for one in work)
        return self.found

    def _find_steps(self) -> None:
        """In the file of a single task, its title is the only step."""
        places = place_lines(self.lines, self.source)
        self.steps = find_steps(places)
        front_matter = read_front_matter(self.source)
        if is_one_task(front_matter, places):
            self.steps.work.clear()
            words = plain(front_matter.get("title"), self.limit)
            entry = Entry(EntryKind.TASK, words, *front_matter.spans["title"])
            finished = bool(DONE_STATUS.match(front_matter.get("status")))
            self.entries.append(
                replace(entry, counts=Counts.EVERYWHERE, step=True, finished=finished)
            )

    def _note_step(self, place: int | None) -> None:
        """Note whether the entry at ``place`` is a step."""
        if place is None or self.entries[place].start not in self.steps.work:
            return
        entry = self.entries[place]
        if _STRUCK.match(self.source, entry.start):
            return
        self.entries[place] = replace(
            entry,
            counts=Counts.IN_MASTERS if entry.counts is Counts.NOWHERE else entry.counts,
            step=True,
            finished=self.steps.work[entry.start],
        )

    def _read_roles(self, line: Line) -> list[Named]:
        """Read the items that ``line`` names, without the numbers of the plan's own sections."""
        named: list[Named] = []
        for mention, role in roles(line, self.source, self.grammar):
            if mention.repo is None and mention.number in self.section_numbers:
                self.found.numbers.append(mention)
            else:
                named.append((mention, role))
        return named

    def _line(self, line: Line, *, boxed: bool) -> None:
        start, end = whole_row(self.source, line.start)
        before = self.source[start : line.start]
        if is_addressed(self.source[start:end], self.grammar.slug):
            return
        marker = find_marker(line, self.source)
        while self.open and not _goes_on(line, marker is not None, self.open[-1][0]):
            self.open.pop()
        named = self._read_roles(line)
        if self.open and not before and named and self._is_sentence(line):
            self.open.clear()  # Markdown joins it to the last entry, but it is not indented
        if self._is_fenced(line):
            self.found.fenced += (one for one, _ in named)
        if not marker and not self.open:
            self.topics.lead_in = line.text
        if line.block is Block.HEADING:
            self._heading(line, named, find_heading_level(line, self.source))
        elif line.start in self.steps.criteria and not named:
            self._add_criterion(line, named, "x" if self.steps.criteria[line.start] else " ")
        elif line.start in self.steps.work and not marker and not named:
            self._note_step(self._add(EntryKind.TASK, [line], named))
        elif self.open and self._belongs_above(line, named, marker):
            self._more(self.open[-1][1], line, named, nested=marker is not None)
            self.topics.leave(LABEL + line.depth + (marker is None))
            if introduces_criteria(line, self.source):
                self.topics.enter(LABEL + line.depth, line)
        elif marker:
            self.topics.leave(LABEL + line.depth)
            if marker["box"] and self._is_criterion(line, named):
                self._add_criterion(line, named, marker["box"])
            else:
                self._listed(line, named, marker["box"], boxed=boxed)
        elif self._begins_a_phase(line):
            self._more(len(self.entries) - 1, line, named, nested=False)
        else:
            self.topics.leave(LABEL)
            self._add(EntryKind.REFERENCE, [line], named)
            if not named and is_introduction(line, self.source):
                self.topics.enter(LABEL, line)

    def _is_sentence(self, line: Line) -> bool:
        return line.text[:1].isupper() or is_statement(line, self.source, self.grammar)

    def _begins_a_phase(self, line: Line) -> bool:
        """Whether ``line`` is like "Blocked by #3", right below a heading such as "Phase 2"."""
        last = self.entries[-1] if self.entries else None
        if (
            last is None
            or last.kind is not EntryKind.HEADING
            or self.topics.current is not Topic.WORK
        ):
            return False
        numbered = any(map(str.isdecimal, self.source[last.start : last.end]))
        return numbered and (
            is_statement(line, self.source, self.grammar)
            or Role.REQUIRED in find_unknown_roles(line, self.source, self.grammar)
        )

    def _heading(self, line: Line, named: list[Named], level: int) -> None:
        while self.headings and self.headings[-1][0] >= level:
            self.headings.pop()
        if (place := self._add(EntryKind.HEADING, [line], named)) is not None:
            self.headings.append((level, place))
            self._note_step(None if named else place)
        if not self._is_fenced(line):
            self.topics.leave(level)
            self.topics.enter(level, line)

    def _belongs_above(self, line: Line, named: list[Named], marker: re.Match[str] | None) -> bool:
        """Whether a line inside an entry continues it instead of being a new entry."""
        if marker is None or is_statement(line, self.source, self.grammar):
            return True
        if marker["box"] or line.start in self.steps.work:
            return False
        only_cites = bool(named) and not _standing(named, prose=False)
        return only_cites or self.entries[self.open[-1][1]].ticked is not None

    def _is_criterion(self, line: Line, named: list[Named]) -> bool:
        """Whether a box is a criterion. One that lists an issue is work, also under "Validation"."""
        if self.topics.current is not Topic.CRITERIA or self._is_fenced(line):
            return False
        if self.has_task_ids and TASK_ID.match(line.text):
            return bool(_NAMES_CRITERIA.search(self.topics.lead_in))
        if not named or named[0][1] is not Role.FIRST or self._has_number(line):
            return True
        return self.source[named[0][0].end : line.end].lstrip()[:1].islower()  # "#3 is closed"

    def _has_number(self, criterion: Line) -> bool:
        """Some tools number their criteria as #1, #2."""
        numbers = ("#1 ", f"#{self.criterion_number + 1} ")
        return self.source.startswith(numbers, criterion.start, criterion.end)

    def _add_criterion(self, line: Line, named: list[Named], box: str) -> None:
        if named and self._has_number(line):
            self.criterion_number = named[0][0].number
            self.found.numbers.append(named[0][0])
            named = named[1:]
        if not is_statement(line, self.source, self.grammar):
            self.found.aside += (mention for mention, _ in named)
        place = self._add(EntryKind.TASK, [line], named)
        if place is not None:
            is_struck = bool(_STRUCK.match(self.source, line.start))
            entry = self.entries[place]
            self.entries[place] = replace(entry, ticked=box in "xX", criterion=not is_struck)
            if line.depth:
                self.open.append((line.depth, place))

    def _listed(self, line: Line, named: list[Named], box: str | None, *, boxed: bool) -> None:
        statement = is_statement(line, self.source, self.grammar)
        stands = _standing(named, prose=bool(box))
        first = any(role is Role.FIRST for _, role in named)
        is_step = line.start in self.steps.work and not stands and not statement
        if box:
            is_work = self._is_fenced(line) or (not named and self._is_preparation(line))
            topic = Topic.WORK if is_work else self.topics.current
            counts = _BOXED.get(topic, Counts.EVERYWHERE)
            planned = True
            self.has_task_ids |= bool(TASK_ID.match(line.text))
        else:
            counts = (
                Counts.NOWHERE if boxed else self.topics.count_plain_entry(sure=first or not named)
            )
            planned = (counts is not Counts.NOWHERE or is_step) and not statement
        struck = _STRUCK.match(self.source, line.start) and not (first and "(" not in line.text)
        if statement or struck or _FORM.match(line.text):
            counts = Counts.NOWHERE
        elif counts is not Counts.NOWHERE and (box or stands):
            stuck = self.topics.current is Topic.STUCK
            self.found.aside += (one for one, _ in named if stuck or one not in stands)
        elif boxed and self.topics.current is Topic.WORK:
            self.found.aside += stands
        place = self._add(EntryKind.TASK if planned else EntryKind.REFERENCE, [line], named)
        if place is not None and planned:
            ticked = box in "xX" if box else None
            unknown = find_unknown_roles(line, self.source, self.grammar)
            leads = first or Role.FIRST in unknown
            is_history = ticked and self.topics.current is Topic.REMARKS
            tracks = box and leads and not is_history
            self.entries[place] = replace(
                self.entries[place],
                ticked=ticked,
                stands=stands,
                counts=counts,
                goal=not box and not stands and self._is_goal([line]),
                in_passing=not leads,
                citing=not tracks and self.topics.is_citing(explicit=leads or bool(box)),
                unknown=Role.FIRST in unknown or (Role.APART in unknown and not first),
            )
            self._note_step(place if is_step else None)
            self.open.append((line.depth, place))
        if (
            not box
            and not named
            and (is_introduction(line, self.source) or len(line.text.split()) <= 2)
        ):
            self.topics.enter(LABEL + line.depth, line)

    def _is_preparation(self, box: Line) -> bool:
        """Whether ``box`` is a numbered task in a group such as "1. Dependencies"."""
        title = self.topics.lead_in
        return bool(TASK_ID.match(box.text) and _NUMBERED_PREPARATION.match(title))

    def _more(self, place: int, line: Line, named: list[Named], *, nested: bool) -> None:
        """Add a further line, or a ``nested`` entry without a box, to the entry at ``place``."""
        entry = self.entries[place]
        is_task = entry.kind is EntryKind.TASK and not entry.criterion
        own = _standing(named, prose=False) if is_task else ()
        begins = nested and any(role is Role.FIRST for _, role in named)
        stands = (*entry.stands, *(own if begins or not entry.stands else ()))
        is_work = entry.counts is not Counts.NOWHERE and (entry.ticked is not None or stands)
        if is_work or entry.criterion:
            self.found.aside += (one for one, _ in named if one not in stands)
        mentions = self._mentions(named)
        requires = _having(Role.REQUIRED, named)
        self.stated.update(requires)
        self.entries[place] = replace(
            entry,
            blocks=(*entry.blocks, *_having(Role.BLOCKED, named)),
            mentions=(*entry.mentions, *mentions),
            stands=stands,
            requires=(*entry.requires, *requires),
            in_passing=entry.in_passing and not begins,
        )
        self._note_requirements(place, line)

    def _note_requirements(self, place: int, line: Line) -> None:
        """Add the alternatives and the unknown dependencies that ``line`` states to the entry at ``place``."""
        alternatives = [*find_alternatives(line, self.source, self.grammar)]
        is_unknown = Role.REQUIRED in find_unknown_roles(line, self.source, self.grammar)
        if is_unknown and self.entries[place].kind is EntryKind.HEADING:
            self.found.phase_lines.append(range(*whole_row(self.source, line.start)))
        if alternatives or is_unknown:
            entry = self.entries[place]
            self.entries[place] = replace(
                entry,
                alternatives=(*entry.alternatives, *alternatives),
                requires_unknown=entry.requires_unknown or is_unknown,
            )

    def _table(self, table: Sequence[Sequence[Line]]) -> None:
        self.open.clear()
        topic = self.topics.current
        other = Counts.IN_MASTERS if topic is Topic.OTHER else Counts.NOWHERE
        counts = PLAIN.get(topic, other)
        rows = table_rows(table, self.source, self.grammar)[1:]
        of_work = counts is not Counts.NOWHERE and any(_standing(one.named) for one in rows)
        citing = self.topics.is_citing(explicit=topic in PLAIN or is_tracking_table(table[0]))
        for row in rows:
            self.found.numbers += row.numbers
            stands = _standing(row.named) if of_work else ()
            goal = not stands and self._is_goal(row.cells)
            unknown = counts is not Counts.NOWHERE and row.unknown
            if of_work:
                self.found.aside += (one for one, _ in row.named if one not in stands)
            is_step = row.cells[0].start in self.steps.work and not _standing(row.named)
            is_task = (stands and topic in PLAIN) or goal or unknown or is_step
            kind = EntryKind.TASK if is_task else EntryKind.REFERENCE
            place = self._add(kind, row.cells, row.named)
            if place is not None and (stands or is_task):
                entry = self.entries[place]
                self.entries[place] = replace(
                    entry,
                    stands=stands,
                    counts=counts,
                    requires=(*entry.requires, *row.requires),
                    alternatives=(*entry.alternatives, *row.alternatives),
                    goal=goal,
                    citing=citing,
                    unknown=unknown,
                    requires_unknown=entry.requires_unknown or row.requires_unknown,
                )
                self._note_step(place if is_step else None)

    def _is_goal(self, lines: Sequence[Line]) -> bool:
        """Whether a line or row without a box and an item lists work that is still to do."""
        if self.topics.current not in _OF_GOALS or any(
            _FINISHED.search(line.text) for line in lines
        ):
            return False
        parent = self.entries[self.open[-1][1]] if self.open else None
        is_detail = parent is not None and parent.is_work
        return not is_detail and not lines[-1].text.rstrip().endswith(":")

    def _is_fenced(self, line: Line) -> bool:
        return any(start <= line.start < end for start, end in self.blocks)

    def _add(self, kind: EntryKind, lines: Sequence[Line], named: Sequence[Named]) -> int | None:
        """Add an entry and return its index; ``None`` if it contains nothing to read."""
        mentions = self._mentions(named)
        if kind is EntryKind.REFERENCE and not mentions:
            return None
        seen = (show_line(line, self.source) for line in lines)
        if not (words := plain(" · ".join(seen), self.limit)):
            return None
        above = self.open or self.headings
        under = above[-1][1] if above else None
        span = (lines[0].start, lines[-1].end)
        requires = _having(Role.REQUIRED, named)
        blocks = _having(Role.BLOCKED, named)
        self.entries.append(
            Entry(kind, words, *span, None, mentions, under, (), requires, blocks=blocks)
        )
        place = len(self.entries) - 1
        for line in lines:
            self._note_requirements(place, line)
        return place

    def _mentions(self, named: Sequence[Named]) -> tuple[Mention, ...]:
        other = () if self.awaited else (Role.REQUIRED, Role.NOT_MEANT)
        return tuple(one for one, role in named if role not in other)


def _standing(named: Sequence[Named], *, prose: bool = False) -> tuple[Mention, ...]:
    """The items that a line stands for: those with the role ``FIRST``, else ``APART``, else ``IN_PROSE``."""
    preferred_roles = [Role.FIRST, Role.APART]
    if prose:
        preferred_roles.append(Role.IN_PROSE)
    for wanted in preferred_roles:
        if found := _having(wanted, named):
            return found
    return ()


def _having(wanted: Role, named: Sequence[Named]) -> tuple[Mention, ...]:
    return tuple(one for one, role in named if role is wanted)


def _goes_on(line: Line, listed: bool, depth: int) -> bool:
    """Whether the line is inside an entry of this depth: a further line of it, or something below it."""
    inside = line.depth > depth or (line.depth == depth and not listed)
    return inside and line.block is not Block.HEADING
