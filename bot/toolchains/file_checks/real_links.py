"""Parses Markdown to tell real links from what only looks like one, in code, comments or unused definitions.

The parser may hang on a hostile file, so call this module in a process that has limits.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from functools import cache

from markdown_it import MarkdownIt

from bot.basics.front_matter import find_front_matter
from bot.toolchains.file_checks.code_blocks import hide_all_but_prose
from bot.toolchains.file_checks.link_targets import TARGET, WIKI_LINK, Link, format_wiki_target, list_links
from bot.toolchains.file_checks.text_file import BeyondLimits, TextFile, decode_file

_MAX_SAMPLED_LINKS = 100
_MARK = "ecos-link-"
_HIDDEN_HTML = re.compile(r"<!--.*?(?:-->|\Z)|<(script|style|textarea)\b.*?(?:</\1|\Z)", re.DOTALL | re.IGNORECASE)
_HTML_TAG = re.compile(r"<[a-zA-Z][^<>]*>")
_HTML_ADDRESS = re.compile(r"""\s(?:href|src)=\s*["']?([^\s"'>]+)""", re.IGNORECASE)


def locate_real_links(page: TextFile, targets: Collection[str]) -> list[tuple[str, int]]:
    """Return each of ``targets`` with each line in which a reader of ``page`` can follow it, in the order of the lines.

    The line of a link by reference is that of its definition.
    """
    places = (*_iter_markdown_places(page.text, targets), *_iter_wiki_places(page, targets))
    return sorted(dict.fromkeys(places), key=lambda place: place[1])


def list_links_of_pages(contents_by_path: Mapping[str, bytes]) -> dict[str, list[Link]]:
    """Return the first links in the prose of each page. That is nearly as exact as parsing, and far quicker."""
    links = {}
    for path, content in contents_by_path.items():
        if page := decode_file(path, content):
            with suppress(BeyondLimits):
                links[path] = [*dict.fromkeys(list_links(hide_all_but_prose(page)).values())][:_MAX_SAMPLED_LINKS]
    return links


def _iter_wiki_places(page: TextFile, targets: Collection[str]) -> Iterator[tuple[str, int]]:
    """Yield the wiki links, which the parser does not know. Tools for notes follow those in front matter too."""
    if any(target.startswith("[[") for target in targets):
        for number, line in enumerate(hide_all_but_prose(page).split("\n"), 1):
            found = map(format_wiki_target, WIKI_LINK.finditer(line))
            yield from ((target, number) for target in found if target in targets)


def _iter_markdown_places(text: str, targets: Collection[str]) -> Iterator[tuple[str, int]]:
    # The parser knows no lines inside of a paragraph. So each place gets a target of its own.
    places: dict[str, tuple[str, int]] = {}
    front_matter = find_front_matter(text)
    position = front_matter.text_offset + len(front_matter.text) if front_matter else 0
    line = text.count("\n", 0, position) + 1
    pieces = []
    for match in TARGET.finditer(text, position):
        if match[1] in targets and not _is_footnote(match) and not _is_formula(match):
            line += text.count("\n", position, match.start(1))
            mark = f"{_MARK}{len(places)}"
            places[mark] = match[1], line
            pieces += [text[position : match.start(1)], f'"{mark}"' if match[0][0] == "=" else mark]
            position = match.end(1)
    addresses = set(_iter_addresses("".join([*pieces, text[position:]]))) if places else set()
    return (place for mark, place in places.items() if mark in addresses)


def _is_footnote(match: re.Match[str]) -> bool:
    label = match.string[max(match.start() - 100, 0) : match.start()].rpartition("[")[2]
    return match[0].startswith("]:") and label.startswith("^")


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
