"""Finds the issues and pull requests that a line mentions, in every notation that people use.

These are the notations that GitHub turns into links, and also a repository's alias before the number. The
owner for an alias is never guessed.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from bot.basics.record import Record, replace
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import VisibleLine
from bot.text.relations import GrammarSettings


@dataclass(frozen=True, slots=True)
class ItemMention:
    """A reference to an item as it was written. Its position does not affect equality."""

    owner: str | None
    """The repository's owner. If it is None while ``repo`` is set, ``repo`` is an alias, exactly as it was written."""
    repo: str | None
    """The repository's name or alias. None means the repository that contains the text."""
    number: int
    start: int = field(compare=False)
    end: int = field(compare=False)
    """The end of the mention's words, ``source[start:end]``. For a Markdown link, the words are the whole link."""

    def to_target_key(self) -> tuple[str, str, int]:
        """Return the owner, repository and number as a key. The names are case-folded, since GitHub ignores case."""
        return (self.owner or "").casefold(), (self.repo or "").casefold(), self.number


class MentionInLine(Record):
    """A mention together with its position ``line.text[begin:end]`` in the visible text of its line."""

    mention: ItemMention
    begin: int
    end: int


class _MentionWithoutSourceSpan(Record):
    """The parts of an :class:`ItemMention` before its position in the source is known. It is much quicker to create."""

    owner: str | None
    repo: str | None
    number: int
    begin: int
    end: int


_OWNER = r"[A-Za-z0-9](?:[A-Za-z0-9-]{0,38})"
_REPO = r"[A-Za-z0-9_.-]{1,100}"
_ALIAS = r"[\w.-]{1,100}"
_INVISIBLE_CHARACTERS = r"\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff"
"""Invisible characters. A number that continues after one of them looks like a different number to a reader."""
_NUMBER = rf"[1-9][0-9]{{0,9}}(?![\w#{_INVISIBLE_CHARACTERS}]|\.[0-9])"
_MENTION_BOUNDARY = rf"(?<![\w#&@./\\{_INVISIBLE_CHARACTERS}-])"
_SPACE = r"[ \u00a0\u202f]"

ITEM_KIND_PATTERN = (
    r"(?i:(?:(?:master|parent|tracking|meta|main|umbrella)[ -])?(?:issue|epic|ticket|pr|mr|pull request|pull|bug)"
    r"(?: (?:ma[iî]tre(?:sse)?|parente?|principale?))?)"
)
"""Matches the kind of item between a repository's name and the number, such as "Master Issue" in ``api
Master Issue #29``.
"""

_MENTION = compile_lazily(
    rf"""
      (?P<url> (?<![A-Za-z0-9+.-]) (?:[A-Za-z][A-Za-z0-9+.-]{{1,31}}://|www\.) [^\s<>\x00-\x02]+ )
    | {_MENTION_BOUNDARY} (?: (?P<owner>{_OWNER}) / )? (?P<repo>{_ALIAS}) (?P<gap>{_SPACE}?) \#(?P<named>{_NUMBER})
    | {_MENTION_BOUNDARY} (?i:GH-) (?P<gh>{_NUMBER})
    | (?P<code>\x01) (?P<space>{_SPACE}?) \#(?P<coded>{_NUMBER})
    | (?: {_MENTION_BOUNDARY} (?<!\x00) | (?P<after>(?<=[0-9][/-])) ) \#(?P<here>{_NUMBER})
    """,
    re.VERBOSE,
)
_ALIAS_AND_KIND = compile_lazily(
    rf"{_MENTION_BOUNDARY}(?P<name>{_ALIAS}|\x01)(?:['’]s)?{_SPACE}{ITEM_KIND_PATTERN}{_SPACE}\Z"
)
_KIND_SUFFIX = compile_lazily(rf"(?i:ue|ic|et|[pm]r|st|ll|ug|re|se|nt|te|al|le){_SPACE}\Z")
"""Matches the last two letters of a kind of item. It is a quick test before the slower ``_ALIAS_AND_KIND``."""
_ITEM_URL = compile_lazily(
    rf"(?i:https?)://(?P<host>[^/\s@]+)/(?P<owner>{_OWNER})/(?P<repo>{_REPO})/(?:issues|pull)/"
    r"(?P<number>[1-9][0-9]{0,9})(?=[/?#]|$)"
)
_MENTION_HINT = compile_lazily(r"#[1-9]|-(?<=[gG][hH]-)[1-9]|/(?:(?<=issues/)|(?<=pull/)|(?<=\\/))[1-9]|&(?:#|sol;)")
"""Matches a short part that every mention has: ``#1``, ``GH-1``, ``issues/1`` or ``pull/1``.

In the address of a link, that part may also be written with an escape or an entity.
"""
TRAILING_PUNCTUATION = ".,;:!?*_~'\")]}»”’。，"
"""Characters after a URL that belong to the sentence, not to the URL."""


def count_possible_mentions(source: str) -> int:
    """Return an upper bound on the number of items that ``source`` mentions, without parsing the Markdown.

    The result is 0 for most texts.
    """
    return len(_MENTION_HINT.findall(source))


def find_line_mentions(line: VisibleLine, source: str, grammar: GrammarSettings) -> list[MentionInLine]:
    """Return the mentions of one line in the order of the text. A link comes before the words of its label."""
    if not line.anchors:
        return [*_find_mentions_in_visible_text(line, source, grammar)]
    link_mentions = list(_find_mentions_in_link_urls(line, grammar))
    text_mentions: list[MentionInLine] = []
    link_index = 0
    for text_mention in _find_mentions_in_visible_text(line, source, grammar):
        while link_index < len(link_mentions) and link_mentions[link_index].end <= text_mention.begin:
            link_index += 1
        link = link_mentions[link_index] if link_index < len(link_mentions) else None
        repeats_link = link and link.begin < text_mention.end and _has_same_item_number(link, text_mention)
        if not repeats_link and not _is_inside_link_label(line, text_mention):
            text_mentions.append(text_mention)
    return sorted([*link_mentions, *text_mentions], key=lambda line_mention: line_mention.begin)


def _is_inside_link_label(line: VisibleLine, text_mention: MentionInLine) -> bool:
    """Return whether ``text_mention`` is inside the label of a link. A link mentions only its target."""
    return any(anchor.first <= text_mention.begin and text_mention.end <= anchor.last for anchor in line.anchors)


def parse_single_item_reference(words: str, start: int, grammar: GrammarSettings) -> ItemMention | None:
    """Parse ``words`` as exactly one mention, or return None if they are anything else.

    ``start`` is the offset of the words in the source.
    """
    match = _MENTION.fullmatch(words.replace("\x01", "\ufffd"))
    raw_mention = match and _parse_mention_match(match, grammar, None)
    if not raw_mention or (raw_mention.begin, raw_mention.end) != (0, len(words)):
        return None
    return _build_mention(raw_mention, start, start + len(words))


def _has_same_item_number(link: MentionInLine, text_mention: MentionInLine) -> bool:
    """Return whether a link's label has the number of the link's target, and so mentions the same item.

    An example is ``[api #29](https://…/issues/29)``.
    """
    return link.mention.number == text_mention.mention.number


def _find_mentions_in_link_urls(line: VisibleLine, grammar: GrammarSettings) -> Iterator[MentionInLine]:
    """Yield a mention for each link of ``line`` that points to an item and has a visible label."""
    for anchor in line.anchors:
        item = _parse_item_url(anchor.href, 0, grammar)
        if item is not None and line.text[anchor.first : anchor.last].strip():
            yield MentionInLine(_build_mention(item, anchor.start, anchor.end), anchor.first, anchor.last)


def _find_mentions_in_visible_text(line: VisibleLine, source: str, grammar: GrammarSettings) -> Iterator[MentionInLine]:
    """Yield the mentions that are written in the visible text of ``line``, such as ``api#3`` or a bare URL."""
    if not _MENTION_HINT.search(line.text):
        return
    previous_end = -1
    for match in _MENTION.finditer(line.text):
        if match["after"] is not None and match.start() != previous_end + 1:
            continue
        inline_code = line.read_inline_code(match.start(), source) if match["code"] else None
        raw_mention = _parse_mention_match(match, grammar, inline_code)
        if raw_mention is not None and _is_mention_uninterrupted_by_markup(line, match, raw_mention):
            raw_mention = _infer_repository_from_preceding_words(line, source, grammar, raw_mention)
            if line.repository and raw_mention.repo is None:
                owner, _, repo = line.repository.rpartition("/")
                raw_mention = replace(raw_mention, owner=owner or None, repo=repo)
            previous_end = raw_mention.end
            yield MentionInLine(
                _build_mention(raw_mention, *line.to_source_span(raw_mention.begin, raw_mention.end)),
                raw_mention.begin,
                raw_mention.end,
            )


def _infer_repository_from_preceding_words(
    line: VisibleLine, source: str, grammar: GrammarSettings, raw_mention: _MentionWithoutSourceSpan
) -> _MentionWithoutSourceSpan:
    """Give a bare number the repository that is named before the kind of item: ``api Master Issue #29`` is
    in ``api``.
    """
    text = line.text
    begin = raw_mention.begin
    if raw_mention.repo or not _KIND_SUFFIX.search(text, max(0, begin - 4), begin):
        return raw_mention
    match = _ALIAS_AND_KIND.search(text, max(0, begin - 140), begin)
    if match is None:
        return raw_mention
    name = line.read_inline_code(match.start(), source) if match["name"] == "\x01" else match["name"]
    if name.casefold() not in grammar.aliases:
        return raw_mention
    return replace(raw_mention, repo=name, begin=match.start())


def _is_mention_uninterrupted_by_markup(
    line: VisibleLine, match: re.Match[str], raw_mention: _MentionWithoutSourceSpan
) -> bool:
    """Return whether no markup interrupts the mention's name, number or URL. ``octo/_x_#1`` does not name octo/x."""
    if len(line.pieces) == 1:
        return True
    if match["url"] or match["gh"]:
        parts = [(raw_mention.begin, raw_mention.end)]
    else:
        parts = [(match.end() - len(str(raw_mention.number)) - 1, match.end())]
        if match["repo"] and raw_mention.repo:
            parts.append((raw_mention.begin, match.end("repo")))
    spans = [(line.to_source_span(*part), part) for part in parts]
    return all(stop - start == end - begin for (start, stop), (begin, end) in spans)


def _parse_mention_match(
    match: re.Match[str], grammar: GrammarSettings, inline_code: str | None
) -> _MentionWithoutSourceSpan | None:
    """Return the item that one match of ``_MENTION`` names, or None. The offsets are those of the matched text."""
    begin, end = match.span()
    if match["url"]:
        url = match["url"].rstrip(TRAILING_PUNCTUATION)
        return _parse_item_url(url, begin, grammar)
    number = int(match["named"] or match["coded"] or match["gh"] or match["here"])
    owner = match["owner"]
    repo = match["repo"]
    gap = match["gap"]
    if inline_code is not None:
        owner = None
        repo = inline_code
        gap = match["space"]
    if repo and not (repo.casefold() in grammar.aliases or (owner and not gap and repo.isascii())):
        if not gap:
            return None
        begin = match.end() - len(str(number)) - 1
        owner = repo = None
    return _MentionWithoutSourceSpan(owner, repo, number, begin, end)


def _parse_item_url(url: str, begin: int, grammar: GrammarSettings) -> _MentionWithoutSourceSpan | None:
    """Return the issue or pull request that ``url`` points to, or None if it is no such URL on a known host."""
    match = _ITEM_URL.match(url)
    if match is None or match["host"].lower().removeprefix("redirect.") not in grammar.hosts:
        return None
    return _MentionWithoutSourceSpan(match["owner"], match["repo"], int(match["number"]), begin, begin + len(url))


def _build_mention(raw_mention: _MentionWithoutSourceSpan, start: int, end: int) -> ItemMention:
    return ItemMention(raw_mention.owner, raw_mention.repo, raw_mention.number, start, end)
