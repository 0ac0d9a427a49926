"""Tells real links from what only looks like one, in code, comments, formulas or unused definitions.

The parser may hang on a hostile file, so call this module in a process that has limits.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from itertools import islice
from typing import NamedTuple

from bot.basics.front_matter import find_front_matter
from bot.toolchains.file_checks.link_targets import TARGET, WIKI_LINK, Link, format_wiki_target, list_links
from bot.toolchains.file_checks.prose import FILE_SIGN, MARK, find_shown_marks
from bot.toolchains.file_checks.text_file import BeyondLimits, TextFile, decode_file

_MAX_SAMPLED_LINKS = 100
_MAX_PARSED_CHARS = 1_000_000
"""How much of a sample is parsed. Beyond that, the longest pages lose their ends."""
_SIGNS_OF_NO_PROSE = ("`", "~~~", "<", "$", "%%", "    ", "\t", "\\[", "]:")
"""A page needs one of these to have code, a comment, a formula or a definition."""
_FILE_EXTENSION = re.compile(r"\.[a-zA-Z][a-zA-Z0-9]{1,4}(?:$|[#?>])")


class _Place(NamedTuple):
    """Where a page seems to have a link."""

    start: int
    end: int
    target: str
    form: str
    """What replaces the text from ``start`` to ``end``, with ``{}`` for the mark."""


def locate_real_links(page: TextFile, targets: Collection[str]) -> list[tuple[str, int]]:
    """Return each of ``targets`` with each line in which a reader of ``page`` can follow it, in the order of the lines.

    The line of a link by reference is that of its definition.
    """
    front_matter = find_front_matter(page.text)
    body_start = front_matter.text_offset + len(front_matter.text) if front_matter else 0
    places = sorted(_iter_places(page.text, body_start, targets))
    # Tools for notes follow the wiki links in front matter too.
    shown = [place for place in places if place.start < body_start and _is_shown_in_its_line(page.text, place)]
    shown += _select_shown(page.text, body_start, [place for place in places if place.start >= body_start])
    real = []
    line, position = 1, 0
    for place in shown:
        line += page.text.count("\n", position, place.start)
        position = place.start
        real.append((place.target, line))
    return list(dict.fromkeys(real))


def list_links_of_pages(contents_by_path: Mapping[str, bytes]) -> dict[str, list[Link]]:
    """Return the first real links of each page."""
    links: dict[str, list[Link]] = {}
    unsure: list[tuple[TextFile, dict[str, Link]]] = []
    for path, content in contents_by_path.items():
        if page := decode_file(path, content):
            with suppress(BeyondLimits):
                found = dict(islice(list_links(page.text).items(), _MAX_SAMPLED_LINKS))
                links[path] = [*dict.fromkeys(found.values())]
                if found and any(sign in page.text for sign in _SIGNS_OF_NO_PROSE):
                    unsure.append((page, found))
    room_chars = _MAX_PARSED_CHARS
    for done_count, (page, found) in enumerate(sorted(unsure, key=lambda row: len(row[0].text))):
        start = page._replace(text=page.text[: room_chars // (len(unsure) - done_count)])
        room_chars -= len(start.text)
        links[page.path] = [*dict.fromkeys(found[target] for target, _ in locate_real_links(start, found))]
    return links


def _iter_places(text: str, body_start: int, targets: Collection[str]) -> Iterator[_Place]:
    for match in TARGET.finditer(text, body_start):
        if match[1] in targets and not WIKI_LINK.match(match[1]) and not _is_footnote(match) and not _is_formula(match):
            form = "{}" + FILE_SIGN if _FILE_EXTENSION.search(match[1]) else "{}"
            yield _Place(*match.span(1), target=match[1], form=f'"{form}"' if match[0][0] == "=" else form)
    for match in WIKI_LINK.finditer(text):
        if (target := format_wiki_target(match)) in targets:
            # To the parser, a wiki link is text. The blank keeps a footnote from becoming a definition.
            yield _Place(match.start(1), match.start(1), target=target, form="{} ")


def _select_shown(text: str, position: int, places: list[_Place]) -> list[_Place]:
    """Return those ``places`` that are links in the Markdown which begins at ``position``."""
    if not places:
        return []
    pieces = []
    for number, place in enumerate(places):
        pieces += [text[position : place.start], place.form.format(f"{MARK}{number}")]
        position = max(position, place.end)
    shown = find_shown_marks("".join([*pieces, text[position:]]))
    return [place for number, place in enumerate(places) if number in shown]


def _is_shown_in_its_line(text: str, place: _Place) -> bool:
    before = text[text.rfind("\n", 0, place.start) + 1 : place.start].lstrip()
    after = text[place.end : text.find("\n", place.end)]
    return bool(find_shown_marks(before + place.form.format(f"{MARK}0") + after))


def _is_footnote(match: re.Match[str]) -> bool:
    label = match.string[max(match.start() - 100, 0) : match.start()].rpartition("[")[2]
    return match[0].startswith("]:") and label.startswith("^")


def _is_formula(match: re.Match[str]) -> bool:
    """Return whether ``match`` is in a formula with blanks, such as ``$ E[f](x) $``, which only some tools know."""
    start_of_line = match.string[max(match.start() - 200, 0) : match.start()].rpartition("\n")[2]
    return "$" in start_of_line and {".", "/"}.isdisjoint(match[1])
