"""The links that a text states: which items it names, and with which relation.

What a sentence, a label, a heading or a table says of an item is a typed link; every other mention only *relates*.
There must never be a typed link that nobody meant.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby

from bot.text.above import Above
from bot.text.address import is_addressed, whole_row
from bot.text.clauses import Stated, stated
from bot.text.document import Block, Document, Line
from bot.text.mentions import Mention, Sighting, sightings
from bot.text.outline import Outline
from bot.text.reader import read
from bot.text.relations import Grammar, RelationWord
from bot.text.tables import Cell, noted
from bot.text.tokens import ITEM, NEW_LINE, Token, tokens
from bot.vocabulary import Relation

EVIDENCE_LIMIT = 120
"""Code points of the words that prove a claim, at most."""

_AND = re.compile(
    r"(?:\s*\([^()]{0,200}\))?[\s,;&+/-]*(?:(?:and|et|or|ou)\s+)?"
    r"(?:(?:also|on|by|for|de|par|pr|the)\s+){0,2}",
    re.IGNORECASE,
)
"""What may be between two items of one list: ``#3 (the first), #4 and #5``."""
_EACH = re.compile(
    r"\s*(?:(?:for|pour|:)\s[^.;#()]{1,60}|\([^()]{1,60}\))[,;&\s]\s*(?:(?:and|et)\s+)?",
    re.IGNORECASE,
)
"""The same if each has a remark: ``#3 for the server and #4 for the app``."""
_SUBJECT = re.compile(
    r"\s+(?:is|isn['’]t|has|hasn['’]t|was|explains|describes|covers|shows|needs|does|adds|tracks|contains|lists"
    r"|est|n['’]est|a|explique|décrit|couvre|contient)\b",
    re.IGNORECASE,
)
"""A verb after an item, in the singular."""
_KEYWORD = re.compile(
    r"(?<![\w-])(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?)\s*:?\s*\Z", re.IGNORECASE
)
"""GitHub's own closing keywords.

https://docs.github.com/issues/tracking-your-work-with-issues/using-issues/linking-a-pull-request-to-an-issue
"""


@dataclass(frozen=True, slots=True)
class Claim:
    """``source[start:end]`` are the words that state it: label and item if they are near, else the item alone.

    ``keyword``: GitHub's closing keyword is right before the item, which counts in a pull request's description
    whatever the sentence says. ``listed``: another item is between it and its keyword, so it is not closed there.
    ``guess``: what the words may mean, if they only relate. ``either``: dependencies with the same number are
    alternatives, as in ``#3 or #4``; 0 for all others.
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


@dataclass(frozen=True, slots=True)
class Unread:
    """``source[start:end]`` is stated as something that the text's item depends on, and is no mention.

    ``shaped``: it looks like a reference; else it is the value of a label. ``meant``: the reference that it may mean.
    """

    start: int
    end: int
    shaped: bool = True
    meant: str | None = None


@dataclass(frozen=True, slots=True)
class Said:
    claims: tuple[Claim, ...] = ()
    unread: tuple[Unread, ...] = ()


@dataclass(frozen=True, slots=True)
class _Named:
    """A line that names items. Each of ``groups`` is one list of items, and one word of ``words``."""

    line: Line
    groups: Sequence[Sequence[Sighting]]
    words: Sequence[Token]


def find_links(
    source: str | Document, grammar: Grammar, outline: Outline | None = None
) -> tuple[Claim, ...]:
    """The claims of a text in order, one for each relation to each target.

    A plain mention of an item is left out if the same text states a typed link to it. Lines that address the bot claim
    nothing. The caller must check whether a target is the item itself. ``outline``: of a text that may be a plan.
    """
    document = read(source) if isinstance(source, str) else source
    claims = _read(document, grammar)
    return _distinct(_in_plan(claims, outline) if outline else claims)


def read_links(document: Document, grammar: Grammar, outline: Outline | None = None) -> Said:
    return Said(find_links(document, grammar, outline))


def _in_plan(claims: Iterator[Claim], outline: Outline) -> Iterator[Claim]:
    """What an entry says of its own work is no statement about the plan."""
    numbers, aside = ({one.start for one in some} for some in (outline.numbers, outline.aside))
    for claim in claims:
        if claim.mention.start in aside:
            yield _mentioned(claim.mention)
        elif claim.mention.start not in numbers:
            yield claim
    yield from map(_mentioned, outline.fenced)


def _mentioned(mention: Mention) -> Claim:
    end = min(mention.end, mention.start + EVIDENCE_LIMIT)
    return Claim(Relation.RELATES, False, mention, mention.start, end)


def in_pull_request(claims: Sequence[Claim]) -> tuple[Claim, ...]:
    """``claims`` as GitHub reads the description of a pull request: a keyword closes only the item right after it."""
    return _distinct(map(_closing, claims))


def _closing(claim: Claim) -> Claim:
    if claim.keyword:
        return replace(claim, relation=Relation.CLOSES, inverse=False, keyword=False)
    if claim.listed:
        return replace(claim, relation=Relation.RELATES, inverse=False)
    return claim


def _distinct(found: Iterator[Claim]) -> tuple[Claim, ...]:
    claims: dict[tuple[Relation, bool, bool, tuple[str, str, int]], Claim] = {}
    for claim in found:
        key = (claim.relation, claim.inverse, claim.keyword, claim.mention.folded())
        claims.setdefault(key, claim)
    typed = {target for relation, *_, target in claims if relation is not Relation.RELATES}
    return tuple(
        claim
        for (relation, *_, target), claim in claims.items()
        if relation is not Relation.RELATES or target not in typed or claim.keyword
    )


def _read(document: Document, grammar: Grammar) -> Iterator[Claim]:
    source, above = document.source, Above(grammar)
    for tabled, lines in groupby(document.lines, lambda line: line.block is Block.CELL):
        all_named = [_named(line, source, grammar) for line in lines]
        if tabled:
            yield from _of_tables(all_named, source, grammar, above.label())
            continue
        for named in all_named:
            over = above.over(named.line, source, named=bool(named.groups))
            yield from _claims(named, source, grammar, over)


def _of_tables(
    all_named: Sequence[_Named], source: str, grammar: Grammar, over: RelationWord | None
) -> Iterator[Claim]:
    of = {named.line.start: named for named in all_named}
    cells = [Cell(named.line, named.words) for named in all_named]
    for note in noted(cells, source, grammar, over):
        named = of[note.cell.line.start]
        if note.others:
            yield from (_claim(named.line, one, None) for group in named.groups for one in group)
        else:
            yield from _claims(named, source, grammar, note.word)


def _named(line: Line, source: str, grammar: Grammar) -> _Named:
    seen = sightings(line, source, grammar)
    if seen and line.opens_paragraph_line() and _is_spoken(line, source, grammar):
        seen = []
    groups: list[list[Sighting]] = []
    reached = 0
    for sighting in seen:
        if groups and _AND.fullmatch(line.text, reached, max(reached, sighting.begin)):
            groups[-1].append(sighting)
        else:
            groups.append([sighting])
        reached = max(reached, sighting.end)
    groups = [part for group in groups for part in _parted(group, line.text)]
    spans = [(group[0].begin, max(one.end for one in group)) for group in groups]
    wanted = groups or line.block is Block.CELL
    return _Named(line, groups, tokens(line.text, spans, line.breaks(source)) if wanted else ())


def _parted(group: list[Sighting], text: str) -> list[list[Sighting]]:
    """Two groups if the last item is the subject of what follows: ``blocked by #3, and #4 has the details``."""
    if len(group) > 1 and _SUBJECT.match(text, group[-1].end):
        return [group[:-1], group[-1:]]
    return [group]


def _is_spoken(line: Line, source: str, grammar: Grammar) -> bool:
    start, end = whole_row(source, line.start)
    return is_addressed(source[start:end], grammar.slug)


def _claims(
    named: _Named, source: str, grammar: Grammar, over: RelationWord | None
) -> Iterator[Claim]:
    """``over``: what a heading or the like says of the item that begins the line."""
    line, last, reached = named.line, None, 0
    form = _is_unticked(line, source)
    for nth, (group, said) in enumerate(
        zip(named.groups, stated(named.words, grammar), strict=True)
    ):
        found = None if form and said is not None and said.begin else said
        if found is None and over is not None and nth == 0 and _opens(named.words):
            found = Stated(over, 0)
        if found is None and last is not None:
            found = last if _EACH.fullmatch(line.text, reached, group[0].begin) else None
        last, reached = found, group[-1].end
        closing = _KEYWORD.search(line.text, max(0, group[0].begin - 20), group[0].begin)
        for place, sighting in enumerate(group):
            first = closing is not None and place == 0
            listed = closing is not None and place > 0
            yield _claim(line, sighting, found, keyword=first, listed=listed)


def _is_unticked(line: Line, source: str) -> bool:
    """Whether the line follows an empty checkbox, as in a form: then it does not apply."""
    start, _ = whole_row(source, line.start)
    return source[start : line.start].rstrip().endswith("[ ]")


def _opens(words: Sequence[Token]) -> bool:
    """Whether there are only signs before the first items."""
    at = next(nth for nth, word in enumerate(words) if word.word == ITEM)
    return all(word.word == NEW_LINE or len(word.word) == 1 for word in words[:at])


def _claim(
    line: Line,
    sighting: Sighting,
    found: Stated | None,
    *,
    keyword: bool = False,
    listed: bool = False,
) -> Claim:
    start, end = sighting.mention.start, sighting.mention.end
    word = found.word if found is not None else RelationWord(Relation.RELATES)
    if found is not None and found.begin < sighting.begin:
        opens = not line.text[: found.begin].strip(" \x02")
        said = line.start if opens else line.span(found.begin, found.begin + 1)[0]
        start = said if end - said <= EVIDENCE_LIMIT else start
    end = min(end, start + EVIDENCE_LIMIT)
    return Claim(word.relation, word.inverse, sighting.mention, start, end, keyword, listed)
