"""Which issues and pull requests a line names, in every way people write it.

That is what GitHub links, and also an alias before the number. The owner for an alias is never guessed.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from bot import frozen
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import Line
from bot.text.relations import Grammar


@dataclass(frozen=True, slots=True)
class Mention:
    """A reference to an item as it was written. Its position does not affect equality."""

    owner: str | None
    """If ``None`` while ``repo`` is set, ``repo`` is an alias, as written."""
    repo: str | None
    """None: the repository that contains the text."""
    number: int
    start: int = field(compare=False)
    end: int = field(compare=False)
    """``source[start:end]`` are the words; for a Markdown link all of it."""

    def folded(self) -> tuple[str, str, int]:
        """The target as a key, case-folded, since GitHub ignores case."""
        return (self.owner or "").casefold(), (self.repo or "").casefold(), self.number


@frozen.dataclass(frozen=True, slots=True)
class Sighting:
    """A mention and the visible words ``line.text[begin:end]`` it takes up."""

    mention: Mention
    begin: int
    end: int


@frozen.dataclass(frozen=True, slots=True)
class _Written:
    """The parts of a :class:`Mention` before its place in the source is known. It is much quicker to make."""

    owner: str | None
    repo: str | None
    number: int
    begin: int
    end: int


_OWNER = r"[A-Za-z0-9](?:[A-Za-z0-9-]{0,38})"
_REPO = r"[A-Za-z0-9_.-]{1,100}"
_ALIAS = r"[\w.-]{1,100}"
_UNSEEN = r"\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff"
"""Invisible characters: a number that continues after one of them reads as another number."""
_NUMBER = rf"[1-9][0-9]{{0,9}}(?![\w#{_UNSEEN}]|\.[0-9])"
_BEFORE = rf"(?<![\w#&@./\\{_UNSEEN}-])"
_GAP = r"[ \u00a0\u202f]"

KIND = (
    r"(?i:(?:(?:master|parent|tracking|meta|main|umbrella)[ -])?(?:issue|epic|ticket|pr|mr|pull request|pull|bug)"
    r"(?: (?:ma[iî]tre(?:sse)?|parente?|principale?))?)"
)
"""What an item is called between the name of its repository and its number: ``WAZAA Master Issue #29``."""

_WORDS = compile_lazily(
    rf"""
      (?P<url> (?<![A-Za-z0-9+.-]) (?:[A-Za-z][A-Za-z0-9+.-]{{1,31}}://|www\.) [^\s<>\x00-\x02]+ )
    | {_BEFORE} (?: (?P<owner>{_OWNER}) / )? (?P<repo>{_ALIAS}) (?P<gap>{_GAP}?) \#(?P<named>{_NUMBER})
    | {_BEFORE} (?i:GH-) (?P<gh>{_NUMBER})
    | (?P<code>\x01) (?P<space>{_GAP}?) \#(?P<coded>{_NUMBER})
    | (?: {_BEFORE} (?<!\x00) | (?P<after>(?<=[0-9][/-])) ) \#(?P<here>{_NUMBER})
    """,
    re.VERBOSE,
)
_CALLED = compile_lazily(rf"{_BEFORE}(?P<name>{_ALIAS}|\x01)(?:['’]s)?{_GAP}{KIND}{_GAP}\Z")
_KIND_ENDS = compile_lazily(rf"(?i:ue|ic|et|[pm]r|st|ll|ug|re|se|nt|te|al|le){_GAP}\Z")
_ITEM = compile_lazily(
    rf"(?i:https?)://(?P<host>[^/\s@]+)/(?P<owner>{_OWNER})/(?P<repo>{_REPO})/(?:issues|pull)/"
    r"(?P<number>[1-9][0-9]{0,9})(?=[/?#]|$)"
)
_SIGN = compile_lazily(
    r"#[1-9]|-(?<=[gG][hH]-)[1-9]|/(?:(?<=issues/)|(?<=pull/)|(?<=\\/))[1-9]|&(?:#|sol;)"
)
"""``#1``, ``GH-1``, ``issues/1`` and ``pull/1``; in the address of a link also with an escape or an entity."""
TRAIL = ".,;:!?*_~'\")]}»”’。，"
"""Characters that end a sentence, not an address."""


def most_mentions(source: str) -> int:
    """An upper bound on the items named in ``source``. It needs no parser, and is 0 for most texts."""
    return len(_SIGN.findall(source))


def sightings(line: Line, source: str, grammar: Grammar) -> list[Sighting]:
    """The mentions of one line in the order of the text; a link comes before the words of its label."""
    if not line.anchors:
        return [*_written(line, source, grammar)]
    linked = list(_linked(line, grammar))
    found: list[Sighting] = []
    nth = 0
    for written in _written(line, source, grammar):
        while nth < len(linked) and linked[nth].end <= written.begin:
            nth += 1
        link = linked[nth] if nth < len(linked) else None
        said_by_link = link and link.begin < written.end and _alike(link, written)
        if not said_by_link and not _in_link(line, written):
            found.append(written)
    return sorted([*linked, *found], key=lambda seen: seen.begin)


def _in_link(line: Line, written: Sighting) -> bool:
    """Whether the words are in a link: a link names only its target."""
    return any(one.first <= written.begin and written.end <= one.last for one in line.anchors)


def read_reference(words: str, start: int, grammar: Grammar) -> Mention | None:
    """The mention that ``words`` consist of, if they are nothing else; ``start`` is their offset in the source."""
    match = _WORDS.fullmatch(words.replace("\x01", "\ufffd"))
    seen = match and _mention(match, grammar, None)
    if not seen or (seen.begin, seen.end) != (0, len(words)):
        return None
    return _at(seen, start, start + len(words))


def _alike(link: Sighting, written: Sighting) -> bool:
    """Whether the label has the number of its link, so names the same item: ``[WAZAA #29](https://…/issues/29)``."""
    return link.mention.number == written.mention.number


def _linked(line: Line, grammar: Grammar) -> Iterator[Sighting]:
    for anchor in line.anchors:
        item = _item(anchor.href, 0, grammar)
        if item is not None and line.text[anchor.first : anchor.last].strip():
            yield Sighting(_at(item, anchor.start, anchor.end), anchor.first, anchor.last)


def _written(line: Line, source: str, grammar: Grammar) -> Iterator[Sighting]:
    if not _SIGN.search(line.text):
        return
    last = -1
    for match in _WORDS.finditer(line.text):
        if match["after"] is not None and match.start() != last + 1:
            continue
        code = line.code_at(match.start(), source) if match["code"] else None
        seen = _mention(match, grammar, code)
        if seen is not None and _unbroken(line, match, seen):
            seen = _after_its_kind(line, source, grammar, seen)
            if line.repository and seen.repo is None:
                owner, _, repo = line.repository.rpartition("/")
                seen = frozen.replace(seen, owner=owner or None, repo=repo)
            last = seen.end
            yield Sighting(_at(seen, *line.span(seen.begin, seen.end)), seen.begin, seen.end)


def _after_its_kind(line: Line, source: str, grammar: Grammar, seen: _Written) -> _Written:
    """Find the repository before the kind of item: ``WAZAA Master Issue #29`` is in WAZAA."""
    text = line.text
    at = seen.begin
    if seen.repo or not _KIND_ENDS.search(text, max(0, at - 4), at):
        return seen
    match = _CALLED.search(text, max(0, at - 140), at)
    if match is None:
        return seen
    name = line.code_at(match.start(), source) if match["name"] == "\x01" else match["name"]
    if name.casefold() not in grammar.aliases:
        return seen
    return frozen.replace(seen, repo=name, begin=match.start())


def _unbroken(line: Line, match: re.Match[str], seen: _Written) -> bool:
    """Whether no markup is within name, number or address: ``octo/_x_#1`` does not name octo/x."""
    if len(line.pieces) == 1:
        return True
    if match["url"] or match["gh"]:
        parts = [(seen.begin, seen.end)]
    else:
        parts = [(match.end() - len(str(seen.number)) - 1, match.end())]
        if match["repo"] and seen.repo:
            parts.append((seen.begin, match.end("repo")))
    spans = [(line.span(*part), part) for part in parts]
    return all(stop - start == end - begin for (start, stop), (begin, end) in spans)


def _mention(match: re.Match[str], grammar: Grammar, code: str | None) -> _Written | None:
    """What one match of ``_WORDS`` names; offsets are those of the matched text."""
    begin, end = match.span()
    if match["url"]:
        url = match["url"].rstrip(TRAIL)
        return _item(url, begin, grammar)
    number = int(match["named"] or match["coded"] or match["gh"] or match["here"])
    owner = match["owner"]
    repo = match["repo"]
    gap = match["gap"]
    if code is not None:
        owner = None
        repo = code
        gap = match["space"]
    if repo and not (repo.casefold() in grammar.aliases or (owner and not gap and repo.isascii())):
        if not gap:
            return None
        begin = match.end() - len(str(number)) - 1
        owner = repo = None
    return _Written(owner, repo, number, begin, end)


def _item(url: str, begin: int, grammar: Grammar) -> _Written | None:
    match = _ITEM.match(url)
    if match is None or match["host"].lower().removeprefix("redirect.") not in grammar.hosts:
        return None
    return _Written(match["owner"], match["repo"], int(match["number"]), begin, begin + len(url))


def _at(seen: _Written, start: int, end: int) -> Mention:
    return Mention(seen.owner, seen.repo, seen.number, start, end)
