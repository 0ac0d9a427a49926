"""Splits the inline content of one block into what a reader sees and what GitHub does not read as words.

markdown-it decides what is code, a link, HTML or emphasis, but gives no offsets within a line. So this module
wraps its rules and records where each construct is. It never decides about Markdown itself.
"""

import re
from collections.abc import Callable, Iterator
from enum import Enum
from functools import cache
from html import unescape
from typing import NamedTuple

from markdown_it import MarkdownIt
from markdown_it.rules_inline import StateInline, autolink, backtick, entity, escape, html_inline, image, link
from markdown_it.rules_inline.emphasis import tokenize as emphasis
from markdown_it.rules_inline.strikethrough import tokenize as strikethrough
from msgspec import Struct, field

from bot.text.lazy_pattern import compile_lazily

InlineRule = Callable[[StateInline, bool], bool]

HTML_ENTITY = compile_lazily(r"&#?\w{1,32};")
"""Matches the entities that are safe for ``html.unescape``, which raises an error for a number with thousands
of digits.
"""


class InlineKind(Enum):
    """The kind of a stretch of inline Markdown."""

    TEXT = "text"
    """Plain words, as they were written."""
    CODE = "code"
    """An inline code span, or its part on this line."""
    TAG = "tag"
    """An HTML tag. It is invisible, but the words on its two sides are not joined."""
    BREAK = "break"
    """Content that must not be read as words: a comment, an image, an escape, an entity, or words that are
    struck through or quoted in HTML.
    """
    SPACE = "space"
    """An entity that stands for white space."""
    MARK = "mark"
    """The signs of emphasis and the syntax of links. They are invisible, and the words on their two sides are
    joined.
    """


class InlineSpan(NamedTuple):
    """The stretch ``content[start:end]`` of a block, with its kind. Whatever no span covers is plain text."""

    start: int
    end: int
    kind: InlineKind


class InlineHyperlink(NamedTuple):
    """A link ``content[start:end]`` whose visible label is ``content[label:label_end]``."""

    start: int
    end: int
    label: int
    label_end: int
    href: str


class InlineMarkupCollector(Struct):
    """Collects the spans, links and delimiters that the wrapped rules of markdown-it find in one block."""

    marks: list[InlineSpan] = field(default_factory=list)
    links: list[InlineHyperlink] = field(default_factory=list)
    delimiters: list[tuple[int, int, int]] = field(default_factory=list)
    """The start, end and token index of each emphasis or strikethrough sign. They are resolved once emphasis
    is balanced.
    """
    quiet: bool = False
    """Whether recording is paused. That is so inside an image, whose description is parsed as a text of its own."""

    def add_span(self, start: int, end: int, kind: InlineKind) -> None:
        self.marks.append(InlineSpan(start, end, kind))


def split_into_spans_and_links(
    content: str, references: dict[str, object]
) -> tuple[list[InlineSpan], list[InlineHyperlink]]:
    """Split ``content`` into spans, in order and without gaps, and return them together with its links.

    ``references`` is markdown-it's environment of the document, which contains the link definitions.
    """
    if not _MARKUP_CHARACTER.search(content):
        return [InlineSpan(0, len(content), InlineKind.TEXT)], []
    collector = InlineMarkupCollector()
    env = {**references, "notes": collector}
    parser = _get_parser()
    tokens = parser.inline.parse(content, parser, env, [])
    ignored_ranges: list[tuple[int, int]] = []
    strikethrough_start = 0
    for start, end, index in collector.delimiters:
        token = tokens[index]  # a sign that became markup has lost its content
        collector.add_span(start, end, InlineKind.TEXT if token.content else InlineKind.MARK)
        if token.type == "s_open":
            strikethrough_start = start
        elif token.type == "s_close":
            ignored_ranges.append((strikethrough_start, end))
    spans = sorted(collector.marks)
    ignored_ranges += _find_ignored_html_element_ranges(content, spans)
    all_spans = _mask_ignored_ranges(_fill_gaps_with_text_spans(spans, len(content)), ignored_ranges)
    ignored_starts = {span.start for span in all_spans if span.kind is InlineKind.BREAK}
    links = [*collector.links, *_find_html_links(content, spans)]
    return all_spans, sorted(inline_link for inline_link in links if inline_link.start not in ignored_starts)


def _find_html_links(content: str, spans: list[InlineSpan]) -> Iterator[InlineHyperlink]:
    """Yield the links that are written as HTML ``<a>`` elements."""
    opening_tag: tuple[InlineSpan, str] | None = None
    for span in spans:
        tag = _ANCHOR_TAG.match(content, span.start) if span.kind is InlineKind.TAG else None
        if tag is None:
            continue
        if not tag["end"]:
            opening_tag = (span, HTML_ENTITY.sub(lambda entity_match: unescape(entity_match[0]), tag["href"] or ""))
        elif opening_tag is not None:
            yield InlineHyperlink(opening_tag[0].start, span.end, opening_tag[0].end, span.start, opening_tag[1])
            opening_tag = None


@cache
def _get_parser() -> MarkdownIt:
    parser = MarkdownIt("commonmark", {"strikethrough_single_tilde": True})
    parser.inline.ruler.enable(["strikethrough"])
    parser.inline.ruler2.enable(["strikethrough"])
    # Joining fragments would shift the token indices that the notes hold.
    parser.inline.ruler2.disable(["fragments_join"])
    for name, rule, record in _RECORDED_RULES:
        parser.inline.ruler.at(name, _wrap_rule_to_record_matches(rule, record))
    parser.inline.ruler.at("image", _parse_image_as_ignored_span)
    return parser


def _wrap_rule_to_record_matches(
    rule: InlineRule, record: Callable[[StateInline, InlineMarkupCollector, int], None]
) -> InlineRule:
    """Wrap an inline rule of markdown-it so that ``record`` is called with the start of each match."""

    def run_and_record(state: StateInline, silent: bool) -> bool:
        start = state.pos
        if not rule(state, silent):
            return False
        collector: InlineMarkupCollector = state.env["notes"]
        if not (silent or collector.quiet):
            record(state, collector, start)
        return True

    return run_and_record


def _parse_image_as_ignored_span(state: StateInline, silent: bool) -> bool:
    """Run markdown-it's rule for images, and record the whole image, including its description, as one ignored span."""
    collector: InlineMarkupCollector = state.env["notes"]
    if silent or collector.quiet:
        return image(state, silent)
    start = state.pos
    collector.quiet = True
    matched = image(state, silent)
    collector.quiet = False
    if matched:
        collector.add_span(start, state.pos, InlineKind.BREAK)
    return matched


def _record_backslash_escape(state: StateInline, collector: InlineMarkupCollector, start: int) -> None:
    if state.tokens[-1].type == "hardbreak":
        collector.add_span(start, start + 1, InlineKind.MARK)
    elif state.tokens[-1].content != state.tokens[-1].markup:
        collector.add_span(start, state.pos, InlineKind.BREAK)


def _record_html_entity(state: StateInline, collector: InlineMarkupCollector, start: int) -> None:
    is_blank = not state.tokens[-1].content.strip()
    collector.add_span(start, state.pos, InlineKind.SPACE if is_blank else InlineKind.BREAK)


def _record_code_span(state: StateInline, collector: InlineMarkupCollector, start: int) -> None:
    if state.src[start : state.pos].strip("`"):
        collector.add_span(start, state.pos, InlineKind.CODE)


def _record_inline_html(state: StateInline, collector: InlineMarkupCollector, start: int) -> None:
    is_tag = state.src[start + 1] not in "!?"
    collector.add_span(start, state.pos, InlineKind.TAG if is_tag else InlineKind.BREAK)


def _record_autolink(state: StateInline, collector: InlineMarkupCollector, start: int) -> None:
    collector.add_span(start, start + 1, InlineKind.MARK)
    collector.add_span(state.pos - 1, state.pos, InlineKind.MARK)


def _record_link(state: StateInline, collector: InlineMarkupCollector, start: int) -> None:
    label_end = state.md.helpers.parseLinkLabel(state, start, True)
    opening_index = len(state.tokens) - 1
    depth = 1
    while depth:
        opening_index -= 1
        depth -= state.tokens[opening_index].nesting
    href = str(state.tokens[opening_index].attrs["href"])
    collector.add_span(start, start + 1, InlineKind.MARK)
    collector.add_span(label_end, state.pos, InlineKind.MARK)
    collector.links.append(InlineHyperlink(start, state.pos, start + 1, label_end, href))


def _record_emphasis_delimiters(state: StateInline, collector: InlineMarkupCollector, start: int) -> None:
    for offset in range(state.pos - start):
        index = len(state.tokens) - (state.pos - start) + offset
        collector.delimiters.append((start + offset, start + offset + 1, index))


def _record_strikethrough_delimiter(state: StateInline, collector: InlineMarkupCollector, start: int) -> None:
    if state.pos - start <= 2:  # three and more are plain text on GitHub
        collector.delimiters.append((start, state.pos, len(state.tokens) - 1))


_RECORDED_RULES: tuple[tuple[str, InlineRule, Callable[[StateInline, InlineMarkupCollector, int], None]], ...] = (
    ("escape", escape, _record_backslash_escape),
    ("entity", entity, _record_html_entity),
    ("backticks", backtick, _record_code_span),
    ("html_inline", html_inline, _record_inline_html),
    ("autolink", autolink, _record_autolink),
    ("link", link, _record_link),
    ("emphasis", emphasis, _record_emphasis_delimiters),
    ("strikethrough", strikethrough, _record_strikethrough_delimiter),
)
"""The name of each wrapped rule, the rule itself, and the function that records its matches."""

_MARKUP_CHARACTER = compile_lazily(r"[\[\]!&*<\\_`~]")
"""Matches a character that may begin markup. A text without any is plain, as most lines of lists are."""
_IGNORED_ELEMENT_TAG = compile_lazily(
    r"<(/?)(code|pre|tt|samp|kbd|blockquote|del|s|strike|script|style|textarea)(?![\w-])", re.IGNORECASE
)
"""Matches the tags of elements in which GitHub links no reference, or whose words are quoted or struck through."""
_ANCHOR_TAG = compile_lazily(
    r"<(?:(?P<end>/)a\s*>|a(?![\w-])(?:[^>]*?\shref\s*=\s*[\"']?(?P<href>[^\"'\s>]+))?)", re.IGNORECASE
)


def _find_ignored_html_element_ranges(content: str, spans: list[InlineSpan]) -> list[tuple[int, int]]:
    """Return the ranges of the HTML elements whose words are ignored, such as ``<code>`` and ``<blockquote>``.

    A range extends from the opening tag to its closing tag, or to the end of the block if the element is not
    closed.
    """
    ranges: list[tuple[int, int]] = []
    opening_tag: tuple[str, int] | None = None
    for span in spans:
        tag = _IGNORED_ELEMENT_TAG.match(content, span.start) if span.kind is InlineKind.TAG else None
        if tag is None:
            continue
        name = tag[2].lower()
        if opening_tag is None and not tag[1]:
            opening_tag = (name, span.start)
        elif opening_tag is not None and tag[1] and name == opening_tag[0]:
            ranges.append((opening_tag[1], span.end))
            opening_tag = None
    return ranges if opening_tag is None else [*ranges, (opening_tag[1], len(content))]


def _fill_gaps_with_text_spans(spans: list[InlineSpan], length: int) -> list[InlineSpan]:
    """Return ``spans`` with a span of plain text in each gap, so that they cover the whole content."""
    all_spans: list[InlineSpan] = []
    position = 0
    for span in spans:
        if position < span.start:
            all_spans.append(InlineSpan(position, span.start, InlineKind.TEXT))
        all_spans.append(span)
        position = span.end
    if position < length:
        all_spans.append(InlineSpan(position, length, InlineKind.TEXT))
    return all_spans


def _mask_ignored_ranges(spans: list[InlineSpan], ignored_ranges: list[tuple[int, int]]) -> list[InlineSpan]:
    """Give the spans inside ``ignored_ranges`` the kind ``BREAK``. The ranges begin and end where spans do."""
    if not ignored_ranges:
        return spans
    depth_changes: dict[int, int] = {}
    for start, end in ignored_ranges:
        depth_changes[start] = depth_changes.get(start, 0) + 1
        depth_changes[end] = depth_changes.get(end, 0) - 1
    depth = 0
    masked_spans = []
    for span in spans:
        depth += depth_changes.get(span.start, 0)
        masked_spans.append(span._replace(kind=InlineKind.BREAK) if depth else span)
    return masked_spans
