"""Finds words that look like a reference but name no item: ``gaer#1``, ``!12``, ``ABC-123``, or a URL of another site.

These lookalikes matter only where a text says that its item depends on them. No URL is ever fetched.
"""

import re
from collections.abc import Iterator, Sequence
from enum import IntEnum

from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import PIECE_PLACEHOLDERS, VisibleLine
from bot.text.markdown.inline import InlineKind
from bot.text.mentions import (
    ITEM_KIND_PATTERN,
    TRAILING_PUNCTUATION,
    ItemMention,
    MentionInLine,
    count_possible_mentions,
    parse_single_item_reference,
)
from bot.text.phrases import RELATION_LABELS, RELATION_PHRASES
from bot.text.relations import GrammarSettings, get_default_relation_words, normalize_words
from bot.text.sentences.word_lists import COMMON_WORDS, make_word_set


class ReferenceLikeness(IntEnum):
    """How closely a lookalike resembles a reference to an item. A higher value is a closer resemblance."""

    ADDRESS = 0
    """The lookalike is an arbitrary URL."""
    BRANCH = 1
    """The lookalike is the URL of a branch or a comparison."""
    ITEM = 2
    """The lookalike resembles a reference to an issue, a merge request, a review or a change."""


class ReferenceLookalike(Record):
    """Text that looks like a reference but names no item for certain.

    Its visible text is ``line.text[begin:end]``, which is ``source[span[0]:span[1]]`` in the source.
    """

    begin: int
    end: int
    span: tuple[int, int]
    meant: str | None = None
    """The reference that the writer may have meant."""
    likeness: ReferenceLikeness = ReferenceLikeness.ITEM
    mention: ItemMention | None = None
    """The ``#29`` of ``QUAYSIDE #29``, which is an item of this repository if the word before it is not a name."""


_MASK_CHARACTER = "\x03"
"""The character that hides text which is already recognized, so that no later search matches it again."""
_NAME = r"[\w.-]{1,100}"
_REFERENCE_SHAPES = compile_lazily(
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
_REFERENCE_SHAPE_HINT = compile_lazily(r"#|![0-9]|-[1-9]|://|www\.")
"""Matches a short part that every reference has, and every word or inline code that is shaped like one."""
_NAME_AND_NUMBER = compile_lazily(
    rf"(?<![\w./#-])(?P<name>{_NAME})(?:/| (?:{ITEM_KIND_PATTERN} )?(?:n[°o]\.? ?)?)"
    r"(?P<number>[1-9][0-9]{0,9})(?![\w%]|[.,-][0-9])"
)
"""Matches a name and a number without ``#``, such as ``api 31``, ``api/31``, ``api PR 31`` or ``PR 31``."""
_NUMBER_HINT = compile_lazily(r"[ /°o.][1-9]")
"""A quick test whether a search with ``_NAME_AND_NUMBER`` is worthwhile."""
_RAW_REFERENCE_HINT = compile_lazily(r"(?<!#)#(?!#)(?<!^#)|^#(?![# ])|![0-9]|[A-Z0-9]-[1-9]|://|www\.|\]\(|\]:|href")
"""Matches anything in unparsed Markdown that may belong to a reference or a link."""
_ITEM_KIND_WORDS = make_word_set("pr mr issue ticket")
_REPOSITORY_LIKE_WORD = compile_lazily(
    r"[A-Z][A-Z0-9_]{2,39}|[A-Z]?[a-z]{1,20}[A-Z]\w{1,30}|\w{1,39}[/_-][\w./-]{0,60}\w"
)
"""Matches a word that is spelt like the name of a repository, and not like a word of the language."""
_ITEM_URL = compile_lazily(
    r"/(?:issues?|pulls?|pull-?requests?|merge_requests|work_?items|discussions|commits?|changes?|reviews?|tickets?"
    r"|bugs?|browse|\+|c|r)/(?:[\w.-]{0,40}[0-9]|$)|/pull/|/issues/|show_bug|/D[0-9]+/?$"
    r"|//(?:[\w-]{1,40}[.-])?(?:reviews?|gerrit|bugs|crbug)\.[^/]{1,100}/(?:#/)?(?:q/|[0-9])",
    re.IGNORECASE,
)
_BRANCH_URL = compile_lazily(r"/(?:tree|compare|branch|branches)/")
STANDARD_NAMES = make_word_set(
    "AES AGPL ANSI APACHE ARM ASCII AVX BASE BIP BLAKE BOLT BSD CC COVID CP CRC CVE CWE DDR EC ECMA ED EIP EN "
    "EPSG ERC ES FIPS GCC GHSA GLIBC GMT GPL GPT HMAC HTTP IEC IEEE INT IPV ISO JAVA JDK JEP JRE JSR KEM LATIN "
    "LGPL LLVM MD MPEG MPL NIP NIST NODE OAUTH OWASP PEP PHP PKCS PYTHON RFC RIPEMD RS RSA SHA SHA2 SHA3 SHAKE "
    "SLIP SOC SP SSE SSL TLS UCS USB UTC UTF WCAG WIN WINDOWS X86"
)
"""Words that name a standard or a version, not a ticket, when a hyphen or ``#`` and a number follow them."""
_ORDINARY_WORDS = COMMON_WORDS | {
    word for phrase in (*RELATION_PHRASES, *RELATION_LABELS, *get_default_relation_words()) for word in phrase.split()
}
"""The common words and the words of relation phrases. None of them is taken for the name of a repository."""


def may_contain_reference(source: str, grammar: GrammarSettings) -> bool:
    """Return False if ``source`` has neither a mention nor anything that looks like one.

    This quick test needs no Markdown parser.
    """
    if count_possible_mentions(source) or _RAW_REFERENCE_HINT.search(source):
        return True
    bare = source.replace("*", "").replace("~", "")
    return any(
        _is_item_kind_or_repository_alias(match["name"].strip("_"), grammar)
        or _is_item_kind_or_repository_alias(match["name"], grammar)
        for text in {bare, bare.replace("_", ""), bare.replace("_", " ")}
        for match in _find_words_followed_by_number(text)
    )


def merge_mentions_with_lookalikes(
    line: VisibleLine, source: str, grammar: GrammarSettings, mentions: Sequence[MentionInLine]
) -> list[MentionInLine | ReferenceLookalike]:
    """Return the ``mentions`` of ``line`` together with its lookalikes, in the order of the text."""
    members: list[MentionInLine | ReferenceLookalike] = [
        _make_lookalike_if_after_unknown_repository(line, sighting, grammar) for sighting in mentions
    ]
    text = _mask_recognized_references(line.text, members)
    may_have_shapes = _REFERENCE_SHAPE_HINT.search(text) or _may_have_reference_in_code(line, source)
    if not line.anchors and not may_have_shapes and not _NUMBER_HINT.search(text):
        return members
    linked = [*_find_lookalikes_in_hyperlinks(line, text)] if line.anchors else []
    text = _mask_recognized_references(text, linked)
    shaped = [*_find_bare_urls_and_reference_shaped_words(line, text, source, grammar)] if may_have_shapes else []
    members += (
        *linked,
        *shaped,
        *_find_references_missing_hash_sign(line, _mask_recognized_references(text, shaped), grammar),
    )
    return sorted(members, key=lambda member: member.begin) if len(members) > len(mentions) else members


def _may_have_reference_in_code(line: VisibleLine, source: str) -> bool:
    return PIECE_PLACEHOLDERS[InlineKind.CODE] in line.text and any(
        _REFERENCE_SHAPE_HINT.search(source, piece.start, piece.end)
        for piece in line.pieces
        if piece.kind is InlineKind.CODE
    )


def _mask_recognized_references(text: str, members: Sequence[MentionInLine | ReferenceLookalike]) -> str:
    """Return ``text`` with ``_MASK_CHARACTER`` in place of every character of ``members``, which must be in order."""
    if not members:
        return text
    parts: list[str] = []
    position = 0
    for member in members:
        if member.end > position:
            parts += (text[position : member.begin], _MASK_CHARACTER * (member.end - max(position, member.begin)))
            position = member.end
    return "".join(parts) + text[position:]


def _make_lookalike_if_after_unknown_repository(
    line: VisibleLine, sighting: MentionInLine, grammar: GrammarSettings
) -> MentionInLine | ReferenceLookalike:
    """Return a lookalike if the mention follows what may be a repository's name, and otherwise ``sighting`` itself.

    ``QUAYSIDE #29`` becomes a lookalike, but ``the public API #29`` does not, since a name follows no noun or
    adjective.
    """
    text = line.text
    position = sighting.begin
    if sighting.mention.repo or text[position] != "#" or not text[position - 1 : position].isspace():
        return sighting
    *earlier, word = text[max(0, position - 100) : position - 1].rsplit(None, 2) or [""]
    word = word.lstrip("([")
    if not _REPOSITORY_LIKE_WORD.fullmatch(word) or not text.endswith(word, 0, position - 1):
        return sighting
    parts = normalize_words(word.replace("/", " ")).split()
    if (
        _ORDINARY_WORDS.issuperset(parts)
        or parts[-1] in ("issue", "up", "pr")
        or normalize_words(word) in grammar.words
    ):
        return sighting
    if earlier and earlier[-1].isalpha() and normalize_words(earlier[-1]) not in _ORDINARY_WORDS:
        return sighting
    begin = position - 1 - len(word)
    return ReferenceLookalike(begin, sighting.end, line.to_source_span(begin, sighting.end), mention=sighting.mention)


def _find_lookalikes_in_hyperlinks(line: VisibleLine, text: str) -> Iterator[ReferenceLookalike]:
    """Yield a lookalike for each link to an absolute URL whose text is not blank and contains no mention."""
    for anchor in line.anchors:
        label = text[anchor.first : anchor.last]
        if "://" in anchor.href and _MASK_CHARACTER not in label and label.strip(" \x00\x02"):
            yield ReferenceLookalike(
                anchor.first,
                anchor.last,
                (anchor.start, anchor.end),
                likeness=_classify_url_as_item_branch_or_other(anchor.href),
            )


def _find_bare_urls_and_reference_shaped_words(
    line: VisibleLine, text: str, source: str, grammar: GrammarSettings
) -> Iterator[ReferenceLookalike]:
    """Yield a lookalike for each bare URL in ``text``, and for each word or inline code that is shaped like a
    reference.
    """
    for match in _REFERENCE_SHAPES.finditer(text):
        begin, end = match.span()
        if match["url"]:
            url = match["url"].rstrip(TRAILING_PUNCTUATION)
            end = begin + len(url)
            yield ReferenceLookalike(
                begin, end, line.to_source_span(begin, end), likeness=_classify_url_as_item_branch_or_other(url)
            )
        elif match["code"]:
            code = line.read_inline_code(begin, source) + match["code"][1:]
            if not _REFERENCE_SHAPE_HINT.search(code):
                continue
            if parse_single_item_reference(code, 0, grammar):
                yield ReferenceLookalike(begin, end, line.to_source_span(begin, end), code)
            elif len(code) < 300 and _resembles_item_reference(_REFERENCE_SHAPES.fullmatch(code), grammar):
                yield ReferenceLookalike(begin, end, line.to_source_span(begin, end))
        elif _resembles_item_reference(match, grammar) and _is_free_of_markup_or_has_hash_sign(line, begin, end):
            name = match["name"] or match["key"] or ""
            number = match["apart"] or match["keyed"]
            meant = _suggest_corrected_reference(name, number, grammar) if number else None
            yield ReferenceLookalike(begin, end, line.to_source_span(begin, end), meant)


def _resembles_item_reference(match: re.Match[str] | None, grammar: GrammarSettings) -> bool:
    """Return whether a match of ``_REFERENCE_SHAPES`` may mean an item, unlike ``UTF-8`` or ``C#``."""
    if match is None or match["code"]:
        return False
    if match["url"]:
        return _classify_url_as_item_branch_or_other(match["url"]) is ReferenceLikeness.ITEM
    if (match["key"] or match["name"]) in STANDARD_NAMES:
        return False
    return not (match["empty"] and match["name"]) or _is_item_kind_or_repository_alias(match["name"], grammar)  # "C#"


def _find_references_missing_hash_sign(
    line: VisibleLine, text: str, grammar: GrammarSettings
) -> Iterator[ReferenceLookalike]:
    """Yield a lookalike for each kind of item or alias of a repository that a number follows without ``#``,
    as in ``PR 31``.
    """
    reached = 0
    for match in _find_words_followed_by_number(text):
        name = match["name"]
        (begin, end) = match.span()
        if begin >= reached and _is_item_kind_or_repository_alias(name, grammar):
            reached = end
            is_own_repository = name.casefold() not in grammar.aliases
            meant = _suggest_corrected_reference("" if is_own_repository else name, match["number"], grammar)
            yield ReferenceLookalike(begin, end, line.to_source_span(begin, end), meant)


def _find_words_followed_by_number(text: str) -> Iterator[re.Match[str]]:
    """Yield all matches of ``_NAME_AND_NUMBER``, including overlapping ones: ``on PR 31`` contains ``PR 31``."""
    position = 0 if _NUMBER_HINT.search(text) else len(text)
    while match := _NAME_AND_NUMBER.search(text, position):
        yield match
        position = match.end("name")


def _is_item_kind_or_repository_alias(word: str, grammar: GrammarSettings) -> bool:
    return word.casefold() in _ITEM_KIND_WORDS or word.casefold() in grammar.aliases


def _is_free_of_markup_or_has_hash_sign(line: VisibleLine, begin: int, end: int) -> bool:
    """Return whether ``line.text[begin:end]`` is as long as its source, so that no markup interrupts it, or
    contains a ``#``.
    """
    start, stop = line.to_source_span(begin, end)
    return stop - start == end - begin or "#" in line.text[begin:end]


def _suggest_corrected_reference(name: str, number: str, grammar: GrammarSettings) -> str | None:
    """Return the reference ``name#number`` that the writer may have meant, or None if it would not be a valid one."""
    written = f"{name}#{number}"
    if not name:
        return written if len(number) <= 10 and number[0] != "0" else None
    if name.casefold() not in grammar.aliases:
        return None
    return written if parse_single_item_reference(written, 0, grammar) else None


def _classify_url_as_item_branch_or_other(url: str) -> ReferenceLikeness:
    if _ITEM_URL.search(url[:300]):
        return ReferenceLikeness.ITEM
    return ReferenceLikeness.BRANCH if _BRANCH_URL.search(url) else ReferenceLikeness.ADDRESS
