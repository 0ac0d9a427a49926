"""The links that a text states: which items it names, and with which relation.

A *statement* of a sentence, a label, a heading or a table is a typed link. Every other mention only *relates*, with a
*guess* if its words may mean more. There must never be a typed link that nobody meant.
"""

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from itertools import groupby

from bot.frozen import dataclass, replace
from bot.text.entries import Outline
from bot.text.markdown.document import Block, Document, Line
from bot.text.markdown.reader import read
from bot.text.markdown.tasklists import unfenced
from bot.text.mentions import Mention, Sighting, read_reference
from bot.text.phrases import NEEDS
from bot.text.relations import Grammar, RelationWord
from bot.text.sentences.above import Above, Over
from bot.text.sentences.clauses import Stated
from bot.text.sentences.closing import as_pull_request, has_keyword, must_be_meant
from bot.text.sentences.groups import Group, Named, named
from bot.text.sentences.lookalikes import Likeness
from bot.text.sentences.stacks import stacked
from bot.text.sentences.statements import GroupStatement, is_unticked, statements_of
from bot.text.sentences.tables import Cell, noted, tables_of
from bot.text.sentences.trailers import Trailer, of_entries, of_row, says_none, trailers
from bot.text.sentences.wrapped import unwrapped
from bot.vocabulary import Relation

EVIDENCE_LIMIT = 120
"""The most code points of the words that prove a statement."""


@dataclass(frozen=True, slots=True)
class LinkStatement:
    """A stated link. ``source[start:end]`` are its words: label and item if they are near, else the item alone.

    ``keyword``: GitHub's closing keyword is right before the item. In a pull request's description that counts whatever
    the sentence says; before a short name, only if the sentence states it. ``listed``: another item is between it and
    its keyword, so it is not closed there. ``guess``: what a plain mention may mean. ``either``: dependencies with the
    same number are alternatives, as in ``#3 or #4``; 0 for all others.
    """

    relation: Relation
    inverse: bool
    mention: Mention
    start: int
    end: int
    keyword: bool = False
    listed: bool = False
    guess: RelationWord | None = None
    either: int = 0

    @property
    def waits(self) -> bool:
        """Whether it states that the text's item depends on the other one."""
        return self.relation is Relation.DEPENDS_ON and not self.inverse

    @property
    def closes(self) -> bool:
        """Whether it states that the text's item closes the other one, if that is a pull request."""
        return self.keyword or (self.relation is Relation.CLOSES and not self.inverse)

    @property
    def known_to_github(self) -> bool:
        """Whether GitHub reads it as closing. It knows no short names of repositories."""
        return self.keyword and (self.mention.owner is not None or self.mention.repo is None)


@dataclass(frozen=True, slots=True)
class Unread:
    """A stated dependency ``source[start:end]`` that is not a mention of an item.

    ``shaped``: it looks like a reference; else it is the value of a label. ``meant``: the reference that it may mean.
    ``inverse``: it waits for the text's item instead, as in ``Blocks: gaer#1``. Then it is always shaped.
    """

    start: int
    end: int
    shaped: bool = True
    meant: str | None = None
    inverse: bool = False
    either: int = 0
    """As in :class:`LinkStatement`."""


@dataclass(frozen=True, slots=True)
class Statements:
    claims: tuple[LinkStatement, ...] = ()
    unread: tuple[Unread, ...] = ()


def read_links(
    document: Document,
    grammar: Grammar,
    outline: Outline | None = None,
    *,
    description: bool = False,
) -> Statements:
    """The statements of a text in order, one for each relation to each target, and the dependencies that name no item.

    A plain mention of an item is left out if the same text has a guess about it, and a guess if it has a statement.
    Lines that address the bot state nothing. The caller must check whether a target is the item itself. ``outline``: of
    a text that may be a plan. ``description``: the text is not a comment, so its author's notes count.
    """
    source = document.source
    found = [*_read(document.lines, source, grammar), *_in_tasklists(source, grammar)]
    if description and document.notes:
        found = sorted((*found, *_in_notes(document, grammar)), key=lambda one: one.start)
    claims = (one for one in found if isinstance(one, LinkStatement))
    unread = tuple(one for one in found if isinstance(one, Unread))
    return Statements(_distinct(_in_plan(claims, outline) if outline else claims), unread)


def _in_plan(claims: Iterator[LinkStatement], outline: Outline) -> Iterator[LinkStatement]:
    """Downgrade or drop what an entry says of its own work: that is not a statement about the plan."""
    numbers = {mention.start for mention in outline.numbers}
    aside = {mention.start for mention in outline.aside}
    for claim in claims:
        if claim.mention.start in aside:
            yield _mentioned(claim.mention)
        elif claim.mention.start not in numbers:
            yield claim
    yield from map(_mentioned, outline.fenced)


def _mentioned(mention: Mention) -> LinkStatement:
    end = min(mention.end, mention.start + EVIDENCE_LIMIT)
    return LinkStatement(Relation.RELATES, False, mention, mention.start, end)


def in_pull_request(claims: Sequence[LinkStatement]) -> tuple[LinkStatement, ...]:
    """``claims`` as GitHub reads the description of a pull request: a keyword closes only the item right after it.

    A dependency stays one, as in ``Depends on the fix #5``.
    """
    return _distinct(one for claim in claims for one in _closing(claim))


def _closing(claim: LinkStatement) -> Iterator[LinkStatement]:
    if claim.keyword or claim.listed:
        relation = Relation.CLOSES if claim.keyword else Relation.RELATES
        yield replace(claim, relation=relation, inverse=False, guess=None, either=0)
    if claim.waits or not (claim.keyword or claim.listed):
        yield replace(claim, keyword=False, listed=False)


def _distinct(found: Iterator[LinkStatement]) -> tuple[LinkStatement, ...]:
    claims: dict[object, tuple[LinkStatement, object, int]] = {}
    surest: dict[object, int] = {}
    for claim in found:
        target = claim.mention.folded()
        sureness = _sureness(claim)
        key = (claim.relation, claim.inverse, claim.keyword, claim.guess, claim.either, target)
        claims.setdefault(key, (claim, target, sureness))
        if sureness >= surest.get(target, 0):
            surest[target] = sureness
    return tuple(
        claim
        for claim, target, sureness in claims.values()
        if claim.keyword or sureness == surest[target]
    )


def _sureness(claim: LinkStatement) -> int:
    return 2 if claim.relation is not Relation.RELATES else int(claim.guess is not None)


def _in_notes(document: Document, grammar: Grammar) -> Iterator[LinkStatement | Unread]:
    """The statements in notes, except closing ones: a note may still be somebody else's words."""
    for one in _read(document.notes, document.source, grammar):
        if isinstance(one, Unread) or one.relation not in (Relation.RELATES, Relation.CLOSES):
            yield one


def _in_tasklists(source: str, grammar: Grammar) -> Iterator[LinkStatement | Unread]:
    """The dependencies in ``[tasklist]`` blocks. Their other entries are a matter of the plan."""
    bare, blocks = unfenced(source)
    lines = read(bare).lines if blocks else ()
    starts = [line.start for line in lines]
    for start, end in blocks:
        block_lines = lines[bisect_left(starts, start) : bisect_left(starts, end)]
        for one in _read(block_lines, bare, grammar):
            if isinstance(one, Unread) or one.relation is Relation.DEPENDS_ON:
                yield one


def _read(lines: Sequence[Line], source: str, grammar: Grammar) -> Iterator[LinkStatement | Unread]:
    above = Above(grammar)
    for tabled, run in groupby(lines, lambda line: line.block is Block.CELL):
        all_named = [named(line, source, grammar) for line in run]
        if tabled:
            yield from _of_tables(all_named, source, grammar, above.label())
            continue
        all_named = unwrapped(all_named, source, grammar)
        stack = stacked(all_named, source)
        entries = dict(of_entries(all_named, source, grammar))
        for one in all_named:
            over = above.over(one, source)
            if one.line.start in stack:
                for nth, group in enumerate(one.groups):
                    stack_relation = None if nth else stack[one.line.start]
                    yield from _of_group(one.line, group, GroupStatement(stack_relation))
            else:
                labels = trailers(one.line, one.groups, source, grammar)
                if not labels and one.line.start in entries:
                    labels = [entries[one.line.start]]
                yield from _of_line(one, labels, over, source, grammar)


def _of_tables(
    all_named: Sequence[Named], source: str, grammar: Grammar, over: Over | None
) -> Iterator[LinkStatement | Unread]:
    of = {one.line.start: one for one in all_named}
    values = {
        row[1].start: [*of_row(row[0], row[1], of[row[1].start].groups, grammar)]
        for table in tables_of([one.line for one in all_named], source)
        for row in table
        if len(row) == 2 and (row is not table[0] or of[row[1].start].groups)
        if row is table[0] or len(table[0]) <= 2
    }
    cells = [Cell(one.line, one.words) for one in all_named]
    above = over.word if over else None
    notes = {one.cell.line.start: one for one in noted(cells, source, grammar, above)}
    for start, one in of.items():
        note = notes.get(start)
        labels = values.get(start, [])
        if note is None or not note.others:
            context = Over(note.word, vague=True) if note and note.word else None
            context = Over(None) if note and note.unclear else context
            yield from _of_line(one, labels, context, source, grammar)
        else:
            for group in one.groups:
                yield from _of_group(one.line, group, GroupStatement(None))


def _of_line(
    one: Named, labels: Sequence[Trailer], over: Over | None, source: str, grammar: Grammar
) -> Iterator[LinkStatement | Unread]:
    if one.groups:
        plain = in_pull = [*statements_of(one, labels, over, source, grammar)]
        task = over is not None and one.line.depth > 0  # "TODO:" above "- fix gear#5"
        short = not task and any(must_be_meant(one.line.text, group) for group in one.groups)
        if short and (respelt := as_pull_request(one)) != one:
            in_pull = [*statements_of(respelt, labels, over, source, grammar)]
        for group, statement, there in zip(one.groups, plain, in_pull, strict=True):
            yield from _of_group(one.line, group, statement, closes=there.closes)
    if not labels or (over is not None and over.word is None):
        return
    begins = [group.begin for group in one.groups]
    for label in labels:
        empty = bisect_left(begins, label.begin) == bisect_left(begins, label.end)
        if empty and not label.none and not label.inverse:
            number = f"#{one.line.text[label.begin : label.end]}"
            meant = number if read_reference(number, 0, grammar) else None
            start, end = one.line.span(label.begin, label.end)
            if meant or not (
                label.vague or is_unticked(one, source) or says_none(source[start:end])
            ):
                yield Unread(start, end, shaped=False, meant=meant)


def _of_group(
    line: Line, group: Group, statement: GroupStatement, *, closes: bool = False
) -> Iterator[LinkStatement | Unread]:
    """``closes``: in a pull request, the words state that it closes them."""
    found = statement.stated
    waits = found is not None and found.sure and found.word == NEEDS
    either = 0
    if waits and group.choice:
        either = statement.either or line.span(group.begin, group.begin + 1)[0] + 1
    elif waits and len(group.members) == 1:
        either = statement.either
    closing = (
        group.names
        and has_keyword(line.text, group)
        and (closes or not must_be_meant(line.text, group))
    )
    for place, one in enumerate(group.members):
        if isinstance(one, Sighting):
            claim = _claim(line, one, statement.read_member(one), either)
            yield replace(claim, keyword=not place, listed=place > 0) if closing else claim
        elif waits and one.likeness >= statement.least:
            yield Unread(*one.span, meant=one.meant, either=either)
        elif statement.waiting and one.likeness is Likeness.ITEM:
            yield Unread(*one.span, meant=one.meant, inverse=True)
        elif one.mention is not None:
            yield _mentioned(one.mention)


def _claim(line: Line, sighting: Sighting, found: Stated | None, either: int) -> LinkStatement:
    mention = sighting.mention
    if found is None:
        return _mentioned(mention)
    start = mention.start
    word = found.word
    if found.begin < sighting.begin:
        opens = not line.text[: found.begin].strip(" \x02")
        offset = line.start if opens else line.span(found.begin, found.begin + 1)[0]
        start = offset if mention.end - offset <= EVIDENCE_LIMIT else start
    end = min(mention.end, start + EVIDENCE_LIMIT)
    if found.sure or word.relation is Relation.RELATES:
        return LinkStatement(word.relation, word.inverse, mention, start, end, either=either)
    return LinkStatement(Relation.RELATES, False, mention, start, end, guess=word)
