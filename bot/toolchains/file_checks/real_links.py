"""Parses Markdown to tell real links from what only looks like one, in code, comments or unused definitions.

The parser may hang on a hostile file, so call this module in a process that has limits.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from functools import cache
from typing import NamedTuple

from markdown_it import MarkdownIt

from bot.basics.front_matter import find_front_matter
from bot.toolchains.file_checks.code_blocks import hide_code_blocks
from bot.toolchains.file_checks.link_targets import TARGET, WIKI_LINK, Link, format_wiki_target, list_links
from bot.toolchains.file_checks.text_file import BeyondLimits, decode_file

_MARK = "ecos-link-"
_HIDDEN_HTML = re.compile(r"<!--.*?(?:-->|\Z)|<(script|style|textarea)\b.*?(?:</\1|\Z)", re.DOTALL | re.IGNORECASE)
_HTML_TAG = re.compile(r"<[a-zA-Z][^<>]*>")
_HTML_ADDRESS = re.compile(r"""\s(?:href|src)=\s*["']?([^\s"'>]+)""", re.IGNORECASE)
_INLINE_CODE = re.compile(r"(`+)[^\n]*?\1")


class _Place(NamedTuple):
    """Where a text has a target, and how the parser is to get another one there."""

    start: int
    end: int
    target: str
    form: str


def locate_real_links(text: str, targets: Collection[str]) -> list[tuple[str, int]]:
    """Return each of ``targets`` with each line in which a reader of ``text`` can follow it, in the order of the lines.

    The line of a link by reference is that of its definition.
    """
    front_matter = find_front_matter(text)
    body_start = front_matter.text_offset + len(front_matter.text) if front_matter else 0
    # Tools for notes follow the wiki links of front matter too.
    found = [
        (format_wiki_target(match), text.count("\n", 0, match.start()) + 1)
        for match in WIKI_LINK.finditer(text, 0, body_start)
        if format_wiki_target(match) in targets and text[match.start() - 1] in "\"'"
    ]
    # The parser knows no lines inside of a paragraph. So each place gets a target of its own.
    places: dict[str, tuple[str, int]] = {}
    position = body_start
    line = text.count("\n", 0, position) + 1
    pieces = []
    for place in sorted(_iter_places(text, body_start, targets)):
        if place.start >= position:
            line += text.count("\n", position, place.start)
            mark = f"{_MARK}{len(places)}"
            places[mark] = place.target, line
            pieces += [text[position : place.start], place.form.format(mark)]
            position = place.end
    addresses = set(_iter_addresses("".join([*pieces, text[position:]])))
    return list(dict.fromkeys((*found, *(place for mark, place in places.items() if mark in addresses))))


def list_links_of_pages(contents_by_path: Mapping[str, bytes]) -> dict[str, set[Link]]:
    """Return the links that each page has outside of code. That is nearly as exact as parsing, and far quicker."""
    links = {}
    for path, content in contents_by_path.items():
        if page := decode_file(path, content):
            with suppress(BeyondLimits):
                links[path] = set(list_links(_INLINE_CODE.sub("", hide_code_blocks(page))).values())
    return links


def _iter_places(text: str, start: int, targets: Collection[str]) -> Iterator[_Place]:
    for match in TARGET.finditer(text, start):
        if match[1] in targets and not _is_footnote(match) and not _is_formula(match):
            yield _Place(*match.span(1), match[1], '"{}"' if match[0][0] == "=" else "{}")
    for match in WIKI_LINK.finditer(text, start):
        if (target := format_wiki_target(match)) in targets and not _is_in_code_element(match):
            yield _Place(*match.span(), target, "[link]({})")


def _is_footnote(match: re.Match[str]) -> bool:
    label = match.string[max(match.start() - 100, 0) : match.start()].rpartition("[")[2]
    return match[0].startswith("]:") and label.startswith("^")


def _is_in_code_element(match: re.Match[str]) -> bool:
    text_before = match.string[max(match.start() - 200, 0) : match.start()]
    return text_before.rfind("<code>") > text_before.rfind("</code>")


def _is_formula(match: re.Match[str]) -> bool:
    """Return whether ``match`` is a part of a formula such as ``$E[f](x)$``, which the parser does not know."""
    start_of_line = match.string[max(match.start() - 200, 0) : match.start()].rpartition("\n")[2]
    return "$" in start_of_line and {".", "/"}.isdisjoint(match[1])


@cache
def _build_parser() -> MarkdownIt:
    return MarkdownIt("commonmark").enable("table").disable("inline")


def _iter_addresses(text: str) -> Iterator[object]:
    parser = _build_parser()
    definitions: dict[str, object] = {}
    blocks = parser.parse(text, definitions)
    has_marked_definition = _MARK in repr(definitions)
    for block in blocks:
        if block.type == "html_block":
            yield from _iter_html_addresses(block.content)
        elif block.type == "inline" and (_MARK in block.content or (has_marked_definition and "[" in block.content)):
            for token in parser.inline.parse(block.content, parser, definitions, []):
                if token.type == "html_inline":
                    yield from _iter_html_addresses(token.content)
                yield token.attrs.get("href") or token.attrs.get("src")


def _iter_html_addresses(html: str) -> Iterator[str]:
    for tag in _HTML_TAG.findall(_HIDDEN_HTML.sub("", html)):
        yield from _HTML_ADDRESS.findall(tag)
