"""What a plan consists of: headings, entries of lists and tables, and other lines that name items.

It uses the lines of a :class:`Document`, so code, quotes and comments are left out, and the limits of ``reader`` apply.
It never checks whether something is done: a tick is a person's statement. docs/plans.md has the rules with examples.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property
from html import unescape
from itertools import groupby

from bot.text import headings
from bot.text.address import is_addressed, whole_row
from bot.text.entries import Counts, Entry, EntryKind, Outline
from bot.text.headings import Topic, topic_of
from bot.text.markdown.document import Block, Document, Line, Piece
from bot.text.markdown.inline import ENTITY, Kind
from bot.text.markdown.reader import LENGTH_LIMIT, read
from bot.text.markdown.tasklists import unfenced
from bot.text.mentions import Mention, most_mentions
from bot.text.plain import plain
from bot.text.plan_table import table_rows
from bot.text.relations import Grammar
from bot.text.relations import grammar as plain_grammar
from bot.text.roles import Named, Role, is_statement, roles
from bot.text.sentences.above import drop_lead_ins
from bot.text.sentences.tables import tables_of

_ENTRY = re.compile(r"(?:[-+*]|[0-9]{1,9}[.)])[ \t]+(?:\[(?P<box>[ \u00a0xX])\][ \t]+)?\Z")
"""The end of what precedes the words of a list entry, with its checkbox if it has one."""
_BOX = re.compile(r"[-+*.)][ \t]+\[[ \u00a0xX]\][ \t]")
_LIST = re.compile(r"^[ \t]*(?:[-+*]|[0-9]{1,9}[.)])[ \t]|\|", re.MULTILINE)
_HASHES = re.compile(r"(#{1,6})[ \t]+\Z")
_STRUCK = re.compile(r"[*_\s]*(?:~|<(?:del|s|strike)>)", re.IGNORECASE)
_FORM = re.compile(r"(?:I|[Jj]e)\s|[IJj]['’]|There is (?:no|an) existing|Searched\b")
"""A box of an issue form: "I have read the FAQ"."""
MOST_REQUIRED = 50
"""The most dependencies of an entry, including inherited ones."""
_LABEL = 7
"""The level of a line that introduces a list, below those of headings."""
_PLAIN = {
    Topic.WORK: Counts.EVERYWHERE,
    Topic.MAYBE_WORK: Counts.IN_MASTERS,
    Topic.STUCK: Counts.IN_MASTERS,
}
_BOXED = {Topic.EXCLUDED: Counts.NOWHERE, Topic.BLOCKERS: Counts.IN_MASTERS}


def most_boxes(source: str) -> int:
    """An upper bound on the checkboxes in ``source``. It needs no parser."""
    return len(_BOX.findall(source))


def may_list_work(source: str) -> bool:
    """Whether ``source`` may have a checklist, or items in a list or table. It needs no parser."""
    return bool(most_boxes(source) or (_LIST.search(source) and most_mentions(source)))


def outline(
    document: Document, grammar: Grammar, limit: int, *, awaited: bool = False
) -> tuple[Entry, ...]:
    """The entries of a text in its order, each of at most ``limit`` code points.

    ``awaited``: items that a line waits for, or is part of, count among its mentions.
    """
    return tuple(_Reader(document, grammar, limit, awaited).run().entries)


def task_words(source: str, limit: int) -> dict[int, str]:
    """The words of each entry, by its start."""
    return {one.start: one.words for one in outline(read(source), plain_grammar(), limit)}


def read_outline(document: Document, grammar: Grammar) -> Outline:
    """The entries that may be work, without their words, and what follows from them for the links of the text."""
    found = _Reader(document, grammar, 1, awaited=False).run()
    counted = (one for one in found.entries if one.counts is not Counts.NOWHERE)
    return replace(found, entries=[one for one in counted if one.stands or one.ticked is not None])


class _Reader:
    def __init__(self, document: Document, grammar: Grammar, limit: int, awaited: bool) -> None:
        self.source, self.blocks = unfenced(document.source)
        self.lines = (read(self.source) if self.blocks else document).lines
        self.grammar, self.limit, self.awaited = grammar, limit, awaited
        self.found = Outline()
        self.entries = self.found.entries
        self.headings: list[tuple[int, int]] = []
        """(level, index) of the headings that are open here, outermost first."""
        self.topics: list[tuple[int, Topic]] = []
        """(level, topic) of the open headings, followed by the lines that introduce the current list."""
        self.open: list[tuple[int, int]] = []
        """(depth, index) of the list entries that lines may continue, outermost first."""
        self.stated = set[Mention]()
        """The dependencies that continuation lines of entries state."""

    def run(self) -> Outline:
        lines = [one for one in self.lines if one.block is not Block.HTML]
        boxed = _in_checklists(lines, self.source)
        for tabled, group in groupby(lines, lambda line: line.block is Block.CELL):
            if tabled:
                for table in tables_of([*group], self.source):
                    self._table(table)
                continue
            for line in drop_lead_ins(group, self.grammar):
                self._line(line, boxed=line.start in boxed)
        self._pass_on()
        work = [one for one in self.entries if one.stands and one.counts is not Counts.NOWHERE]
        if not work:  # a list of steps, in which such a line speaks of the issue
            self.found.aside = [one for one in self.found.aside if one not in self.stated]
        elif len(work) == len(lines):  # nothing but a list of items
            self.entries[:] = (replace(one, counts=Counts.EVERYWHERE) for one in work)
        return self.found

    def _pass_on(self) -> None:
        """Propagate dependencies: an entry inherits those of its group or phase, and waits for its blockers."""
        blockers = defaultdict[object, list[Mention]](list)
        for entry in self.entries:
            for one in entry.blocks:
                blockers[_key(one)] += entry.stands
        for place, entry in enumerate(self.entries):
            above = self.entries[entry.under] if entry.under is not None else None
            more = [*(above.requires if above else ())]
            if more and entry.stands and entry.counts is not Counts.NOWHERE:
                self.found.aside += more
            more += (other for one in entry.stands for other in blockers.get(_key(one), ()))
            if more:
                requires = tuple(dict.fromkeys((*entry.requires, *more)))[:MOST_REQUIRED]
                self.entries[place] = replace(entry, requires=requires)

    def _line(self, line: Line, *, boxed: bool) -> None:
        start, end = whole_row(self.source, line.start)
        before = self.source[start : line.start]
        if is_addressed(self.source[start:end], self.grammar.slug):
            return
        marker = _ENTRY.search(before)
        while self.open and not _goes_on(line, marker is not None, self.open[-1][0]):
            self.open.pop()
        named = [*roles(line, self.source, self.grammar)]
        if self.open and not before and named and self._is_sentence(line):
            self.open.clear()  # Markdown joins it to the last entry, but it is not indented
        if self._is_fenced(line):
            self.found.fenced += (one for one, _ in named)
        if line.block is Block.HEADING:
            self._heading(line, named, _level(before, self.source[end : end + 400]))
        elif self.open and self._belongs_above(line, named, marker):
            self._more(self.open[-1][1], named, nested=marker is not None)
        elif marker:
            self._leave(_LABEL + line.depth)
            self._listed(line, named, marker["box"], boxed=boxed)
        elif self._begins_a_phase(line):
            self._more(len(self.entries) - 1, named, nested=False)
        else:
            self._leave(_LABEL)
            self._add(EntryKind.REFERENCE, [line], named)
            if not named and self._introduces(line):
                self.topics.append((_LABEL, self._topic_of(line)))

    def _is_sentence(self, line: Line) -> bool:
        return line.text[:1].isupper() or is_statement(line, self.source, self.grammar)

    def _begins_a_phase(self, line: Line) -> bool:
        """Whether ``line`` is like "Blocked by #3", right below a heading such as "Phase 2"."""
        last = self.entries[-1] if self.entries else None
        if last is None or last.kind is not EntryKind.HEADING or self._topic() is not Topic.WORK:
            return False
        numbered = any(map(str.isdecimal, self.source[last.start : last.end]))
        return numbered and is_statement(line, self.source, self.grammar)

    def _heading(self, line: Line, named: list[Named], level: int) -> None:
        while self.headings and self.headings[-1][0] >= level:
            self.headings.pop()
        if (place := self._add(EntryKind.HEADING, [line], named)) is not None:
            self.headings.append((level, place))
        if not self._is_fenced(line):
            self._leave(level)
            self.topics.append((level, self._topic_of(line)))

    def _belongs_above(self, line: Line, named: list[Named], marker: re.Match[str] | None) -> bool:
        """Whether a line inside an entry continues it instead of being a new entry."""
        if marker is None or is_statement(line, self.source, self.grammar):
            return True
        if marker["box"]:
            return False
        only_cites = bool(named) and not _standing(named, prose=False)
        return only_cites or self.entries[self.open[-1][1]].ticked is not None

    def _listed(self, line: Line, named: list[Named], box: str | None, *, boxed: bool) -> None:
        statement = is_statement(line, self.source, self.grammar)
        stands = _standing(named, prose=bool(box))
        first = any(role is Role.FIRST for _, role in named)
        if box:
            fenced = self._is_fenced(line)
            counts = _BOXED.get(Topic.WORK if fenced else self._topic(), Counts.EVERYWHERE)
            planned = True
        else:
            counts = Counts.NOWHERE if boxed else self._plain(sure=first or not named)
            planned = counts is not Counts.NOWHERE and not statement
        struck = _STRUCK.match(self.source, line.start) and not (first and "(" not in line.text)
        if statement or struck or _FORM.match(line.text):
            counts = Counts.NOWHERE
        elif counts is not Counts.NOWHERE and (box or stands):
            stuck = self._topic() is Topic.STUCK
            self.found.aside += (one for one, _ in named if stuck or one not in stands)
        elif boxed and self._topic() is Topic.WORK:
            self.found.aside += stands
        place = self._add(EntryKind.TASK if planned else EntryKind.REFERENCE, [line], named)
        if place is not None and planned:
            ticked = box in "xX" if box else None
            entry = replace(self.entries[place], ticked=ticked, stands=stands, counts=counts)
            self.entries[place] = entry
            self.open.append((line.depth, place))
        if not box and not named and (self._introduces(line) or len(line.text.split()) <= 2):
            self.topics.append((_LABEL + line.depth, self._topic_of(line)))

    def _more(self, place: int, named: list[Named], *, nested: bool) -> None:
        """Add a further line, or a ``nested`` entry without a box, to the entry at ``place``."""
        entry = self.entries[place]
        own = _standing(named, prose=False) if entry.kind is EntryKind.TASK else ()
        begins = nested and any(role is Role.FIRST for _, role in named)
        stands = (*entry.stands, *(own if begins or not entry.stands else ()))
        if entry.counts is not Counts.NOWHERE and (entry.ticked is not None or stands):
            self.found.aside += (one for one, _ in named if one not in stands)
        mentions, requires = self._mentions(named), _having(Role.REQUIRED, named)
        self.stated.update(requires)
        self.entries[place] = replace(
            entry,
            blocks=(*entry.blocks, *_having(Role.BLOCKED, named)),
            mentions=(*entry.mentions, *mentions),
            stands=stands,
            requires=(*entry.requires, *requires),
        )

    def _table(self, table: Sequence[Sequence[Line]]) -> None:
        self.open.clear()
        topic = self._topic()
        other = Counts.IN_MASTERS if topic is Topic.OTHER else Counts.NOWHERE
        counts = _PLAIN.get(topic, other)
        rows = table_rows(table, self.source, self.grammar)
        of_work = counts is not Counts.NOWHERE and any(_standing(one.named) for one in rows)
        for row in rows:
            self.found.numbers += row.numbers
            stands = _standing(row.named) if of_work else ()
            if of_work:
                self.found.aside += (one for one, _ in row.named if one not in stands)
            kind = EntryKind.TASK if stands and topic in _PLAIN else EntryKind.REFERENCE
            if (place := self._add(kind, row.cells, row.named)) is not None and stands:
                requires = (*self.entries[place].requires, *row.requires)
                entry = replace(self.entries[place], stands=stands, counts=counts)
                self.entries[place] = replace(entry, requires=requires)

    def _topic_of(self, line: Line) -> Topic:
        topic = topic_of(line.text)
        return Topic.EXCLUDED if topic is Topic.STUCK and not self._is_board else topic

    @cached_property
    def _is_board(self) -> bool:
        return headings.is_board(self.source[:LENGTH_LIMIT])

    def _topic(self) -> Topic:
        """The topic of the nearest heading, unless a line before the list has one."""
        found = Topic.OTHER
        for level, topic in self.topics:
            weaker = topic is Topic.OTHER or (topic, found) == (Topic.MAYBE_WORK, Topic.WORK)
            found = found if weaker and level >= _LABEL else topic
        return found

    def _plain(self, *, sure: bool) -> Counts:
        """Where an entry without a checkbox counts. ``sure``: it begins with an item, or names none.

        A sure entry also counts in a master issue if its list has no topic: in a text without headings, and under a
        heading such as "Backend" inside "Tasks".
        """
        if (topic := self._topic()) is not Topic.OTHER:
            return _PLAIN.get(topic, Counts.NOWHERE)
        above = [one for level, one in self.topics if level < _LABEL]
        outer = next((one for one in reversed(above) if one is not Topic.OTHER), None)
        unsaid = not above or outer is Topic.WORK
        return Counts.IN_MASTERS if sure and unsaid else Counts.NOWHERE

    def _leave(self, level: int) -> None:
        while self.topics and self.topics[-1][0] >= level:
            self.topics.pop()

    def _introduces(self, line: Line) -> bool:
        """Whether ``line`` introduces a list: it is short, and ends with a colon or is bold."""
        written = self.source[line.start : line.end]
        bold = written.startswith(("**", "__")) and written.endswith(("**", "__"))
        return len(line.text) <= headings.LONGEST and (bold or line.text.rstrip().endswith(":"))

    def _is_fenced(self, line: Line) -> bool:
        return any(start <= line.start < end for start, end in self.blocks)

    def _add(self, kind: EntryKind, lines: Sequence[Line], named: Sequence[Named]) -> int | None:
        """Add an entry and return its index; ``None`` if it contains nothing to read."""
        mentions = self._mentions(named)
        if kind is EntryKind.REFERENCE and not mentions:
            return None
        seen = ("".join(_seen(piece, self.source) for piece in one.pieces) for one in lines)
        if not (words := plain(" · ".join(seen), self.limit)):
            return None
        above = self.open or self.headings
        under = above[-1][1] if above else None
        span = (lines[0].start, lines[-1].end)
        requires, blocks = _having(Role.REQUIRED, named), _having(Role.BLOCKED, named)
        self.entries.append(
            Entry(kind, words, *span, None, mentions, under, (), requires, blocks=blocks)
        )
        return len(self.entries) - 1

    def _mentions(self, named: Sequence[Named]) -> tuple[Mention, ...]:
        other = () if self.awaited else (Role.REQUIRED, Role.NOT_MEANT)
        return tuple(one for one, role in named if role not in other)


def _standing(named: Sequence[Named], *, prose: bool = False) -> tuple[Mention, ...]:
    """The items that a line stands for: those with the role ``FIRST``, else ``APART``, else ``IN_PROSE``."""
    for wanted in (Role.FIRST, Role.APART, *((Role.IN_PROSE,) if prose else ())):
        if found := _having(wanted, named):
            return found
    return ()


def _having(wanted: Role, named: Sequence[Named]) -> tuple[Mention, ...]:
    return tuple(one for one, role in named if role is wanted)


def _key(one: Mention) -> object:
    return one.repo and one.repo.casefold(), one.number


def _goes_on(line: Line, listed: bool, depth: int) -> bool:
    """Whether the line is inside an entry of this depth: a further line of it, or something below it."""
    inside = line.depth > depth or (line.depth == depth and not listed)
    return inside and line.block is not Block.HEADING


def _in_checklists(lines: Sequence[Line], source: str) -> set[int]:
    """The starts of the lines of all lists in which any entry has a checkbox."""
    found = set[int]()
    for lines_of_list in _lists(lines, source):
        if any(box for _, box in lines_of_list):
            found.update(line.start for line, _ in lines_of_list)
    return found


def _lists(lines: Sequence[Line], source: str) -> Iterator[list[tuple[Line, bool]]]:
    """The entries of each list with those nested in it, and whether they have a box."""
    entries: list[tuple[Line, bool]] = []
    for line in lines:
        marker = _ENTRY.search(source[whole_row(source, line.start)[0] : line.start])
        if marker and line.block is Block.PARAGRAPH:
            entries.append((line, bool(marker["box"])))
        elif entries and line.depth < entries[0][0].depth:
            yield entries
            entries = []
    yield entries


def _level(before: str, after: str) -> int:
    """A heading's level, from its signs or from the line that underlines it."""
    hashes = _HASHES.search(before)
    if hashes:
        return len(hashes[1])
    return 1 if after.lstrip("\r\n \t").startswith("=") else 2


def _seen(piece: Piece, source: str) -> str:
    """What a reader sees of a piece; nothing for images, comments and struck words."""
    written = source[piece.start : piece.end]
    match piece.kind:
        case Kind.TEXT | Kind.SPACE:
            return piece.text
        case Kind.CODE:
            return written.strip("`").strip(" ")
        case Kind.BREAK if len(written) == 2 and written.startswith("\\"):
            return written[1]
        case Kind.BREAK if ENTITY.fullmatch(written):
            return unescape(written)
        case Kind.BREAK:
            return " "
        case Kind.TAG | Kind.MARK:
            return " " if written.lower().startswith("<br") else ""
