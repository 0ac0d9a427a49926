"""Adds, removes and finds ecos's sections in a body that people write.

A section is between two HTML comments, which GitHub does not show. Both contain the number of lines between them and
their digest, and nothing else. So one of them is enough to find the section again, and an unedited section is
recognised wherever it was moved, except in code and comments, where it is a quotation. Text outside of a section never
changes.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from hashlib import sha256
from itertools import chain

from bot.errors import UserMistake
from bot.text.markdown.blocks import (
    LINE_LIMIT,
    Blocks,
    hides_what_follows,
    line_at,
    with_plain_ends,
)

_OPENING = "<!-- ecos:"
MARKER_LIMIT = 64
"""Markers of one body that are read, at most; no section is added to a body with more."""

_MARKER = re.compile(
    r"^<!-- ecos:(section|end) ([a-z]+(?:-[a-z]+)*) ([0-9]{1,5}) ([0-9a-f]{20}) -->[ \t]*(?=\r?$)",
    re.MULTILINE,
)
_GAPS = ("\r\n\r\n", "\n\n")


class Unplaceable(UserMistake):
    """The section cannot be placed in this body, or not with this content."""


@dataclass(frozen=True, slots=True)
class Standing:
    """The content of a section, with plain line ends. ``intact``: nobody changed it since it was written."""

    content: str
    intact: bool


_Token = tuple[str, int, str]
"""What both markers of a section contain: its name, its number of lines, their digest."""


@dataclass(frozen=True, slots=True)
class _Marker:
    """``body[start:end]``."""

    start: int
    end: int
    opens: bool
    token: _Token


@dataclass(frozen=True, slots=True)
class _Section:
    """``body[start:end]``; for an edited one, ``token`` describes the content before the edit."""

    start: int
    end: int
    token: _Token
    standing: Standing

    @property
    def name(self) -> str:
        return self.token[0]


def digest(content: str) -> str:
    """The hash of a section's content, independent of its line ends."""
    return sha256(with_plain_ends(content).encode("utf-8", "surrogatepass")).hexdigest()[:20]


def with_section(body: str | None, name: str, content: str | None) -> str:
    """``body`` with ``content`` as its section ``name``: where that is already, else at the end; ``None`` removes it.

    If the end of the body is inside a code block or a comment, the section comes first, so that it shows. Unedited
    copies of the section are removed; other sections that somebody copied here stay, since that person may need them.
    Raises Unplaceable if ``without_sections`` would change its result; but a removal is always done.
    """
    body = body or ""
    found = _sections(body)
    people = _without(body, found)
    mine = [one for one in found if one.name == name]
    new_token = None if content is None else _token(name, content)
    rest = _without(body, _copies(mine, new_token))
    if content is None:
        return _gone(rest, mine[0], people) if mine else body
    written = _written(name, content, _newline(body))
    if not mine and len(_markers(body)) > MARKER_LIMIT - 2:
        raise Unplaceable("the body holds too many markers of sections")
    if line_at(body, len(body)) > LINE_LIMIT:
        raise Unplaceable("the body has too many lines")
    wanted = Standing(with_plain_ends(content), intact=True)
    first = mine[0] if mine else None
    # Try without the copies first. They stay if their removal would change the meaning of the lines around them.
    for placed in chain(_places(rest, first, written), _places(body, first, written)):
        sections = _sections(placed)
        if _without(placed, sections) == people and _standing(sections, name) == wanted:
            return placed
    raise Unplaceable("what people wrote would not be the same with it")


def with_sections_of(body: str, onto: str) -> str:
    """``onto``, which has no sections, plus the sections of ``body``, edited or not.

    Returns ``onto`` unchanged if adding them would change its words.
    """
    whole = onto
    for section in _sections(body):
        whole = _placed(whole, body[section.start : section.end])
    return whole if without_sections(whole) == without_sections(onto) else onto


def without_sections(body: str | None) -> str:
    """What people wrote: ``body`` without any section by ecos, and without the gap that separated it."""
    body = body or ""
    return _without(body, _sections(body)) if _OPENING in body else body


def names_in(body: str) -> tuple[str, ...]:
    return tuple(dict.fromkeys(one.name for one in _sections(body)))


def section_in(body: str | None, name: str) -> Standing | None:
    """The section ``name`` of ``body``; ``None`` if there is none."""
    return _standing(_sections(body or ""), name)


def _standing(sections: list[_Section], name: str) -> Standing | None:
    return next((one.standing for one in sections if one.name == name), None)


def _sections(body: str) -> list[_Section]:
    """The sections in order, none within another. A marker that belongs to none is ordinary text."""
    found: list[_Section] = []
    markers = _markers(body)[:MARKER_LIMIT]
    at = 0
    blocks = Blocks(body)
    for marker, following in zip(markers, [*markers, None][1:], strict=True):
        if marker.start < at:
            continue
        section = _intact(body, marker, at)
        pair = _pair(marker, following)
        if section is not None:
            at = section.end
            # A section that begins inside code or a comment is a quotation, up to its last marker.
            if not blocks.is_veiled(line_at(body, section.start)):
                found.append(section)
        elif pair is not None and _intact(body, pair[1], at) is None:
            section = _edited(body, pair, blocks)
            if section is not None:
                at = section.end
                found.append(section)
    return found


def _markers(body: str) -> list[_Marker]:
    if _OPENING not in body:
        return []
    return [
        _Marker(*found.span(), found[1] == "section", (found[2], int(found[3]), found[4]))
        for found in _MARKER.finditer(body)
    ]


def _intact(body: str, marker: _Marker, at: int) -> _Section | None:
    """The section that ``marker`` opens or ends, if all its lines are unchanged; not before ``at``."""
    _, count, wanted = marker.token
    if marker.opens:
        start = marker.start
        end = _forward(body, marker.end, count)
        content = body[body.find("\n", marker.end) + 1 : end]
    else:
        start = _back(body, marker.start, count)
        end = marker.end
        content = _chomped(body[start : marker.start])
    if start < at or end < 0 or digest(content) != wanted:
        return None
    if marker.opens and (newline := body.find("\n", end)) >= 0:
        closing = _MARKER.match(body, newline + 1)
        same = closing is not None and closing[1] == "end" and closing[4] == wanted
        if closing is not None and same:
            end = closing.end()
    return _Section(start, end, marker.token, Standing(with_plain_ends(content), intact=True))


def _edited(body: str, pair: tuple[_Marker, _Marker], blocks: Blocks) -> _Section | None:
    """The section between two markers that belong together, if these are markers and not somebody's code.

    Code that begins between them and is not closed includes the second one. That does not make it a quotation.
    """
    opening, closing = pair
    if not blocks.is_comment(line_at(body, opening.start)):
        return None
    if blocks.is_enclosed(line_at(body, closing.start)):
        return None
    content = _chomped(body[body.index("\n", opening.end) + 1 : closing.start])
    standing = Standing(with_plain_ends(content), intact=False)
    return _Section(opening.start, closing.end, opening.token, standing)


def _pair(marker: _Marker, following: _Marker | None) -> tuple[_Marker, _Marker] | None:
    if following is None or not marker.opens or following.opens or marker.token != following.token:
        return None
    return marker, following


def _forward(body: str, at: int, count: int) -> int:
    """Where the ``count``-th line after that of ``at`` ends; -1 if there are fewer."""
    lines = body[at:].split("\n", count + 1)[: count + 1]
    if len(lines) <= count:
        return -1
    at += len("\n".join(lines))
    return at - 1 if body[:at].endswith("\r") and at < len(body) else at


def _back(body: str, at: int, count: int) -> int:
    """Where the ``count``-th line before the one that begins at ``at`` begins; -1 if there are fewer."""
    lines = body[:at].rsplit("\n", count + 1)[-count - 1 :]
    return at - len("\n".join(lines)) if len(lines) > count else -1


def _cut(body: str, section: _Section) -> str:
    """``body`` without ``section`` and the gap before it; if nothing is before it, without the gap after it."""
    before = body[: section.start]
    after = body[section.end :]
    for gap in _GAPS:
        if before.endswith(gap):
            return before.removesuffix(gap) + after
        if not before and after.startswith(gap):
            return after.removeprefix(gap)
    return before + after


def _without(body: str, sections: list[_Section]) -> str:
    for section in reversed(sections):
        body = _cut(body, section)
    return body


def _copies(mine: list[_Section], token: _Token | None) -> list[_Section]:
    """The later copies of a section that equal the first one, or the content to be written."""
    return [one for one in mine[1:] if one.standing.intact and one.token in (mine[0].token, token)]


def _gone(body: str, section: _Section, people: str) -> str:
    """``body`` without the section, or with an empty one if lone markers of other sections would otherwise enclose
    people's words.

    If that does not help either, the section is removed all the same: it may name what its readers may not see any
    more.
    """
    gone = _cut(body, section)
    empty = _places(body, section, _written(section.name, "", _newline(body)))
    return next((one for one in chain((gone,), empty) if without_sections(one) == people), gone)


def _places(body: str, first: _Section | None, written: str) -> Iterator[str]:
    """Candidate bodies: ``written`` in place of ``first``, after a gap if a block would swallow it, or elsewhere."""
    gap = 2 * _newline(body)
    if first is not None:
        before = body[: first.start]
        after = body[first.end :]
        for apart in (before, before + gap):
            if not hides_what_follows(apart):
                yield apart + written + after
        body = _cut(body, first)
    yield _placed(body, written)
    yield written + gap + body


def _placed(body: str, written: str) -> str:
    """``body`` with ``written`` at its end, or at its beginning if the last block would include it."""
    gap = 2 * _newline(body) if body else ""
    return written + gap + body if hides_what_follows(body, "\n\n") else body + gap + written


def _written(name: str, content: str, newline: str) -> str:
    content = with_plain_ends(content)
    if _MARKER.search(content):
        raise Unplaceable("the text holds the marker of a section")
    if hides_what_follows(content, "\n"):
        raise Unplaceable("the text ends in the middle of a code block or an HTML comment")
    token = " ".join(map(str, _token(name, content)))
    lines = (f"<!-- ecos:section {token} -->", content, f"<!-- ecos:end {token} -->")
    return "\n".join(lines).replace("\n", newline)


def _token(name: str, content: str) -> _Token:
    return name, with_plain_ends(content).count("\n") + 1, digest(content)


def _newline(body: str) -> str:
    """The line end of ``body``: web forms and API clients write different ones."""
    return "\r\n" if "\r\n" in body else "\n"


def _chomped(lines: str) -> str:
    return lines.removesuffix("\n").removesuffix("\r")
