"""Words that are shaped like a reference and name no item: ``gaer#1``, ``!12``, ``ABC-123``, an address elsewhere.

They matter only where a text says that its item depends on them. No address is ever fetched.
"""

import re
from collections.abc import Iterator, Sequence
from enum import IntEnum

from bot.frozen import dataclass
from bot.text.markdown.document import Line
from bot.text.mentions import KIND, TRAIL, Mention, Sighting, most_mentions, read_reference
from bot.text.phrases import LABELS, PHRASES
from bot.text.relations import Grammar, default_words, folded
from bot.text.sentences.word_lists import COMMON, words


class Likeness(IntEnum):
    ADDRESS = 0
    """Any address."""
    BRANCH = 1
    """The address of a branch or a comparison."""
    ITEM = 2
    """Like an issue, a merge request, a review or a change."""


@dataclass(frozen=True, slots=True)
class Lookalike:
    """``line.text[begin:end]``, which is ``source[span[0]:span[1]]``. ``meant``: the reference that it may mean.

    ``mention``: the ``#29`` of ``QUAYSIDE #29``, an item of this repository if the word before it is not a name.
    """

    begin: int
    end: int
    span: tuple[int, int]
    meant: str | None = None
    likeness: Likeness = Likeness.ITEM
    mention: Mention | None = None


_TAKEN = "\x03"
_NAME = r"[\w.-]{1,100}"
_SHAPES = re.compile(
    rf"""
      (?P<url> (?<![A-Za-z0-9+.-]) (?:[A-Za-z][A-Za-z0-9+.-]{{1,31}}://|www\.) [^\s<>\x00-\x03]+ )
    | (?P<code> \x01 (?:\#[0-9]+)? )
    | (?<![\w\#&@./\\!-]) (?:
        (?:[\w.-]{{1,100}}/){{0,3}} (?P<name>{_NAME})? (?:
            [\#!][0-9]+[a-z]?(?!\w)
          | (?P<empty>\#) (?: [ ](?P<apart>[0-9]+)\b
                | (?i:tb[acd]|todo|x+|n+|(?:pr|issue)\w{{0,8}})\b | \?+ | (?![\w\#]) )
        )
      | (?P<key>[A-Z][A-Z0-9]{{1,19}}) - (?P<keyed>[1-9][0-9]{{0,9}}) (?!\w|[.-][0-9])
    )
    """,
    re.VERBOSE,
)
_HINT = re.compile(r"[#\x01]|![0-9]|-[1-9]|://|www\.")
_UNSIGNED = re.compile(
    rf"(?<![\w./#-])(?P<name>{_NAME})(?:/| (?:{KIND} )?(?:n[°o]\.? ?)?)"
    r"(?P<number>[1-9][0-9]{0,9})(?![\w%]|[.,-][0-9])"
)
"""``WAZAA 31``, ``WAZAA/31``, ``WAZAA PR 31``, ``PR 31``."""
_DIGIT = re.compile(r"[ /°o.][1-9]")
_ANY = re.compile(r"(?<!#)#(?!#)(?<!^#)|^#(?![# ])|![0-9]|[A-Z0-9]-[1-9]|://|www\.|\]\(|\]:|href")
_KINDS = words("pr mr issue ticket")
_NAMED = re.compile(
    r"[A-Z][A-Z0-9_]{2,39}|[A-Z]?[a-z]{1,20}[A-Z]\w{1,30}|\w{1,39}[/_-][\w./-]{0,60}\w"
)
"""A word that is spelt like the name of a repository, and not like a word of the language."""
_OF_AN_ITEM = re.compile(
    r"/(?:issues?|pulls?|pull-?requests?|merge_requests|work_?items|discussions|commits?|changes?|reviews?|tickets?"
    r"|bugs?|browse|\+|c|r)/(?:[\w.-]{0,40}[0-9]|$)|/pull/|/issues/|show_bug|/D[0-9]+/?$"
    r"|//(?:[\w-]{1,40}[.-])?(?:reviews?|gerrit|bugs|crbug)\.[^/]{1,100}/(?:#/)?(?:q/|[0-9])",
    re.IGNORECASE,
)
_OF_A_BRANCH = re.compile(r"/(?:tree|compare|branch|branches)/")
_STANDARDS = words(
    "AES AGPL ANSI APACHE ARM ASCII AVX BASE BIP BLAKE BOLT BSD CC COVID CP CRC CVE CWE DDR EC ECMA ED EIP EN "
    "EPSG ERC ES FIPS GCC GHSA GLIBC GMT GPL GPT HMAC HTTP IEC IEEE INT IPV ISO JAVA JDK JEP JRE JSR KEM LATIN "
    "LGPL LLVM MD MPEG MPL NIP NIST NODE OAUTH OWASP PEP PHP PKCS PYTHON RFC RIPEMD RS RSA SHA SHA2 SHA3 SHAKE "
    "SLIP SOC SP SSE SSL TLS UCS USB UTC UTF WCAG WIN WINDOWS X86"
)
"""Before a hyphen or ``#`` and a number they name a standard or a version, not a ticket."""
_WORDS = COMMON | {
    word for phrase in (*PHRASES, *LABELS, *default_words()) for word in phrase.split()
}


def may_refer(source: str, grammar: Grammar) -> bool:
    """False if ``source`` has neither a mention nor anything shaped like one. It needs no parser."""
    if most_mentions(source) or _ANY.search(source):
        return True
    bare = source.replace("*", "").replace("~", "")
    return any(
        _is_name(match["name"].strip("_"), grammar) or _is_name(match["name"], grammar)
        for text in {bare, bare.replace("_", ""), bare.replace("_", " ")}
        for match in _unsigned(text)
    )


def lookalikes(
    line: Line, source: str, grammar: Grammar, seen: Sequence[Sighting]
) -> list[Sighting | Lookalike]:
    """``seen``, the mentions of ``line``, and what only looks like one, in the order of the text."""
    found: list[Sighting | Lookalike] = [_after_a_name(line, one, grammar) for one in seen]
    text = _without(line.text, found)
    if not line.anchors and not _HINT.search(text) and not _DIGIT.search(text):
        return found
    linked = [*_linked(line, text)] if line.anchors else []
    text = _without(text, linked)
    shaped = [*_shaped(line, text, source, grammar)]
    found += (*linked, *shaped, *_numbered(line, _without(text, shaped), grammar))
    return sorted(found, key=lambda one: one.begin) if len(found) > len(seen) else found


def _without(text: str, taken: Sequence[Sighting | Lookalike]) -> str:
    """``text`` with a sign in place of every letter of ``taken``, which are in order."""
    if not taken:
        return text
    parts: list[str] = []
    at = 0
    for one in taken:
        if one.end > at:
            parts += (text[at : one.begin], _TAKEN * (one.end - max(at, one.begin)))
            at = one.end
    return "".join(parts) + text[at:]


def _after_a_name(line: Line, seen: Sighting, grammar: Grammar) -> Sighting | Lookalike:
    """A lookalike for ``QUAYSIDE #29``, but not ``the public API #29``: a name follows no noun or adjective."""
    text = line.text
    at = seen.begin
    if seen.mention.repo or text[at] != "#" or not text[at - 1 : at].isspace():
        return seen
    *earlier, word = text[max(0, at - 100) : at - 1].rsplit(None, 2) or [""]
    word = word.lstrip("([")
    if not _NAMED.fullmatch(word) or not text.endswith(word, 0, at - 1):
        return seen
    parts = folded(word.replace("/", " ")).split()
    if (
        _WORDS.issuperset(parts)
        or parts[-1] in ("issue", "up", "pr")
        or folded(word) in grammar.words
    ):
        return seen
    if earlier and earlier[-1].isalpha() and folded(earlier[-1]) not in _WORDS:
        return seen
    begin = at - 1 - len(word)
    return Lookalike(begin, seen.end, line.span(begin, seen.end), mention=seen.mention)


def _linked(line: Line, text: str) -> Iterator[Lookalike]:
    for one in line.anchors:
        label = text[one.first : one.last]
        if "://" in one.href and _TAKEN not in label and label.strip(" \x00\x02"):
            yield Lookalike(one.first, one.last, (one.start, one.end), likeness=_likeness(one.href))


def _shaped(line: Line, text: str, source: str, grammar: Grammar) -> Iterator[Lookalike]:
    if not _HINT.search(text):
        return
    for match in _SHAPES.finditer(text):
        begin, end = match.span()
        if match["url"]:
            url = match["url"].rstrip(TRAIL)
            end = begin + len(url)
            yield Lookalike(begin, end, line.span(begin, end), likeness=_likeness(url))
        elif match["code"]:
            code = line.code_at(begin, source) + match["code"][1:]
            if read_reference(code, 0, grammar):
                yield Lookalike(begin, end, line.span(begin, end), code)
            elif len(code) < 300 and _is_shaped(_SHAPES.fullmatch(code), grammar):
                yield Lookalike(begin, end, line.span(begin, end))
        elif _is_shaped(match, grammar) and _is_unbroken(line, begin, end):
            name = match["name"] or match["key"] or ""
            number = match["apart"] or match["keyed"]
            meant = _reference(name, number, grammar) if number else None
            yield Lookalike(begin, end, line.span(begin, end), meant)


def _is_shaped(match: re.Match[str] | None, grammar: Grammar) -> bool:
    if match is None or match["code"]:
        return False
    if match["url"]:
        return _likeness(match["url"]) is Likeness.ITEM
    if (match["key"] or match["name"]) in _STANDARDS:
        return False
    return not (match["empty"] and match["name"]) or _is_name(match["name"], grammar)  # "C#"


def _numbered(line: Line, text: str, grammar: Grammar) -> Iterator[Lookalike]:
    reached = 0
    for match in _unsigned(text):
        name = match["name"]
        (begin, end) = match.span()
        if begin >= reached and _is_name(name, grammar):
            reached = end
            own = name.casefold() not in grammar.aliases
            meant = _reference("" if own else name, match["number"], grammar)
            yield Lookalike(begin, end, line.span(begin, end), meant)


def _unsigned(text: str) -> Iterator[re.Match[str]]:
    """All matches of ``_UNSIGNED``, including overlapping ones: ``on PR 31`` contains ``PR 31``."""
    at = 0 if _DIGIT.search(text) else len(text)
    while match := _UNSIGNED.search(text, at):
        yield match
        at = match.end("name")


def _is_name(word: str, grammar: Grammar) -> bool:
    return word.casefold() in _KINDS or word.casefold() in grammar.aliases


def _is_unbroken(line: Line, begin: int, end: int) -> bool:
    start, stop = line.span(begin, end)
    return stop - start == end - begin or "#" in line.text[begin:end]


def _reference(name: str, number: str, grammar: Grammar) -> str | None:
    written = f"{name}#{number}"
    if not name:
        return written if len(number) <= 10 and number[0] != "0" else None
    if name.casefold() not in grammar.aliases:
        return None
    return written if read_reference(written, 0, grammar) else None


def _likeness(url: str) -> Likeness:
    if _OF_AN_ITEM.search(url[:300]):
        return Likeness.ITEM
    return Likeness.BRANCH if _OF_A_BRANCH.search(url) else Likeness.ADDRESS
