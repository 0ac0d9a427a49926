"""Adds, removes and finds ecos's sections in a body that people write.

A section lies between two markers, which are HTML comments that GitHub does not show. Both markers contain
only the section's name, the number of lines between them and the digest of these lines. So one marker is
enough to find the section again, and an unedited section is recognised wherever it was moved. The exception
is code and comments, where it is a quotation. Text outside of a section never changes.
"""

import re
from collections.abc import Iterator
from hashlib import sha256
from itertools import chain

from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.blocks import (
    MAX_PARSED_LINES,
    BlockStructure,
    find_line_number,
    normalize_newlines,
    would_last_block_absorb_appended_comment,
)

_MARKER_PREFIX = "<!-- ecos:"
MAX_MARKERS = 64
"""The maximum number of markers that are read in one body. No section is added to a body that would then have more."""

_MARKER = compile_lazily(
    r"^<!-- ecos:(section|end) ([a-z]+(?:-[a-z]+)*) ([0-9]{1,5}) ([0-9a-f]{20}) -->[ \t]*(?=\r?$)", re.MULTILINE
)
_BLANK_LINE_SEPARATORS = ("\r\n\r\n", "\n\n")


class SectionPlacementError(UserMistake):
    """Raised when a section cannot be placed in a body, either at all or with the given content."""


class SectionContent(Record):
    """The current content of a section, and whether somebody has edited it."""

    content: str
    """The text between the markers, with line feeds as line ends."""
    intact: bool
    """Whether nobody has changed the content since ecos wrote it."""


_MarkerToken = tuple[str, int, str]
"""What both markers of a section contain: the section's name, its number of lines, and the digest of these lines."""


class _SectionMarker(Record):
    """The opening or closing marker of a section, at ``body[start:end]``."""

    start: int
    end: int
    opens: bool
    token: _MarkerToken


class _LocatedSection(Record):
    """A section that was found at ``body[start:end]``."""

    start: int
    end: int
    token: _MarkerToken
    """What the section's markers say. For an edited section, it describes the content before the edit."""
    standing: SectionContent

    @property
    def name(self) -> str:
        return self.token[0]


def hash_section_content(content: str) -> str:
    """Return the hash of a section's content, independent of its line ends."""
    return sha256(normalize_newlines(content).encode("utf-8", "surrogatepass")).hexdigest()[:20]


def set_section(body: str | None, name: str, content: str | None) -> str:
    """Return ``body`` with ``content`` as its section ``name``, or without that section if ``content`` is None.

    An existing section is replaced where it is, and a new one goes at the end. If the end of the body is
    inside a code block or a comment, the section comes first, so that it is visible. Unedited copies of the
    section are removed, but when new content is set they stay if removing them would change the text around
    them. Other sections that somebody copied here stay, since that person may need them.

    Raise ``SectionPlacementError`` if the result of ``strip_sections`` would change. A removal is always
    carried out.
    """
    body = body or ""
    all_sections = _parse_sections(body)
    human_text = _remove_sections_from_body(body, all_sections)
    own_sections = [section for section in all_sections if section.name == name]
    new_token = None if content is None else _compute_name_line_count_and_digest(name, content)
    body_without_copies = _remove_sections_from_body(body, _find_redundant_section_copies(own_sections, new_token))
    if content is None:
        return (
            _remove_section_preserving_human_text(body_without_copies, own_sections[0], human_text)
            if own_sections
            else body
        )
    section_text = _render_section(name, content, _detect_newline_style(body))
    if not own_sections and len(_find_markers(body)) > MAX_MARKERS - 2:
        raise SectionPlacementError("the body holds too many markers of sections")
    if find_line_number(body, len(body)) > MAX_PARSED_LINES:
        raise SectionPlacementError("the body has too many lines")
    expected_content = SectionContent(normalize_newlines(content), intact=True)
    existing = own_sections[0] if own_sections else None
    # Try without the copies first. They stay if their removal would change the meaning of the lines around them.
    for candidate in chain(
        _try_section_in_each_position(body_without_copies, existing, section_text),
        _try_section_in_each_position(body, existing, section_text),
    ):
        candidate_sections = _parse_sections(candidate)
        if (
            _remove_sections_from_body(candidate, candidate_sections) == human_text
            and _find_section_content(candidate_sections, name) == expected_content
        ):
            return candidate
    raise SectionPlacementError("what people wrote would not be the same with it")


def copy_sections_to_other_body(body: str, onto: str) -> str:
    """Return ``onto``, which has no sections, with all sections of ``body`` added, whether they were edited or not.

    ``onto`` is returned unchanged if adding the sections would change its own words.
    """
    combined = onto
    for section in _parse_sections(body):
        combined = _append_or_prepend_section(combined, body[section.start : section.end])
    return combined if strip_sections(combined) == strip_sections(onto) else onto


def strip_sections(body: str | None) -> str:
    """Return what people wrote: ``body`` without ecos's sections and without the blank lines that set them apart."""
    body = body or ""
    return _remove_sections_from_body(body, _parse_sections(body)) if _MARKER_PREFIX in body else body


def list_section_names(body: str) -> tuple[str, ...]:
    return tuple(dict.fromkeys(section.name for section in _parse_sections(body)))


def find_section(body: str | None, name: str) -> SectionContent | None:
    """Return the content of the section ``name`` in ``body``, or None if there is no such section."""
    return _find_section_content(_parse_sections(body or ""), name)


def _find_section_content(sections: list[_LocatedSection], name: str) -> SectionContent | None:
    return next((section.standing for section in sections if section.name == name), None)


def _parse_sections(body: str) -> list[_LocatedSection]:
    """Return the sections of ``body`` in order, none inside another. A marker that belongs to no section is
    ordinary text.
    """
    sections: list[_LocatedSection] = []
    markers = _find_markers(body)[:MAX_MARKERS]
    position = 0
    blocks = BlockStructure(body)
    for marker, next_marker in zip(markers, [*markers, None][1:], strict=True):
        if marker.start < position:
            continue
        section = _read_unedited_section(body, marker, position)
        pair = _pair_markers(marker, next_marker)
        if section is not None:
            position = section.end
            # A section that begins inside code or a comment is a quotation, up to its last marker.
            if not blocks.starts_in_code_or_comment(find_line_number(body, section.start)):
                sections.append(section)
        elif pair is not None and _read_unedited_section(body, pair[1], position) is None:
            section = _read_edited_section(body, pair, blocks)
            if section is not None:
                position = section.end
                sections.append(section)
    return sections


def _find_markers(body: str) -> list[_SectionMarker]:
    if _MARKER_PREFIX not in body:
        return []
    return [
        _SectionMarker(*match.span(), match[1] == "section", (match[2], int(match[3]), match[4]))
        for match in _MARKER.finditer(body)
    ]


def _read_unedited_section(body: str, marker: _SectionMarker, earliest_start: int) -> _LocatedSection | None:
    """Return the section that ``marker`` opens or closes, or None if any of its lines has changed.

    A section that would begin before ``earliest_start`` gives None too.
    """
    _, line_count, expected_digest = marker.token
    if marker.opens:
        start = marker.start
        end = _skip_lines_forward(body, marker.end, line_count)
        content = body[body.find("\n", marker.end) + 1 : end]
    else:
        start = _skip_lines_backward(body, marker.start, line_count)
        end = marker.end
        content = _strip_final_newline(body[start : marker.start])
    if start < earliest_start or end < 0 or hash_section_content(content) != expected_digest:
        return None
    if marker.opens and (newline := body.find("\n", end)) >= 0:
        closing = _MARKER.match(body, newline + 1)
        is_own_marker = closing is not None and closing[1] == "end" and closing[4] == expected_digest
        if closing is not None and is_own_marker:
            end = closing.end()
    return _LocatedSection(start, end, marker.token, SectionContent(normalize_newlines(content), intact=True))


def _read_edited_section(
    body: str, pair: tuple[_SectionMarker, _SectionMarker], blocks: BlockStructure
) -> _LocatedSection | None:
    """Return the edited section between two matching markers, or None if the markers are part of somebody's code.

    Code that begins between the markers and is never closed includes the second marker. That does not make
    the section a quotation.
    """
    opening, closing = pair
    if not blocks.is_standalone_html_line(find_line_number(body, opening.start)):
        return None
    if blocks.is_in_closed_code_or_comment(find_line_number(body, closing.start)):
        return None
    content = _strip_final_newline(body[body.index("\n", opening.end) + 1 : closing.start])
    section_content = SectionContent(normalize_newlines(content), intact=False)
    return _LocatedSection(opening.start, closing.end, opening.token, section_content)


def _pair_markers(
    marker: _SectionMarker, next_marker: _SectionMarker | None
) -> tuple[_SectionMarker, _SectionMarker] | None:
    """Return both markers if ``marker`` opens a section and ``next_marker`` closes the same one, and otherwise None."""
    if next_marker is None or not marker.opens or next_marker.opens or marker.token != next_marker.token:
        return None
    return marker, next_marker


def _skip_lines_forward(body: str, offset: int, count: int) -> int:
    """Return the end of the ``count``-th line after the line that contains ``offset``, or -1 if there are
    fewer lines.
    """
    lines = body[offset:].split("\n", count + 1)[: count + 1]
    if len(lines) <= count:
        return -1
    offset += len("\n".join(lines))
    return offset - 1 if body[:offset].endswith("\r") and offset < len(body) else offset


def _skip_lines_backward(body: str, offset: int, count: int) -> int:
    """Return the start of the ``count``-th line before the line that begins at ``offset``, or -1 if there are
    fewer lines.
    """
    lines = body[:offset].rsplit("\n", count + 1)[-count - 1 :]
    return offset - len("\n".join(lines)) if len(lines) > count else -1


def _remove_section_from_body(body: str, section: _LocatedSection) -> str:
    """Return ``body`` without ``section`` and the blank line before it. If the section is first, the blank
    line after it goes.
    """
    before = body[: section.start]
    after = body[section.end :]
    for gap in _BLANK_LINE_SEPARATORS:
        if before.endswith(gap):
            return before.removesuffix(gap) + after
        if not before and after.startswith(gap):
            return after.removeprefix(gap)
    return before + after


def _remove_sections_from_body(body: str, sections: list[_LocatedSection]) -> str:
    for section in reversed(sections):
        body = _remove_section_from_body(body, section)
    return body


def _find_redundant_section_copies(
    sections: list[_LocatedSection], token: _MarkerToken | None
) -> list[_LocatedSection]:
    """Return the later, unedited copies of a section that equal the first one or the new content that
    ``token`` describes.
    """
    return [
        section for section in sections[1:] if section.standing.intact and section.token in (sections[0].token, token)
    ]


def _remove_section_preserving_human_text(body: str, section: _LocatedSection, human_text: str) -> str:
    """Return ``body`` without ``section``, taking care that what people wrote stays the same.

    An empty section is left in its place if lone markers of other sections would otherwise enclose people's
    words. If that does not help either, the section is removed all the same, since it may name things that
    its readers may no longer see.
    """
    without_section = _remove_section_from_body(body, section)
    with_empty_section = _try_section_in_each_position(
        body, section, _render_section(section.name, "", _detect_newline_style(body))
    )
    return next(
        (
            candidate
            for candidate in chain((without_section,), with_empty_section)
            if strip_sections(candidate) == human_text
        ),
        without_section,
    )


def _try_section_in_each_position(body: str, existing: _LocatedSection | None, section_text: str) -> Iterator[str]:
    """Yield versions of ``body`` that contain ``section_text``, in order of preference.

    The text goes in place of ``existing``, then there after a blank line in case a block would swallow it,
    and then at the end or the beginning of the body.
    """
    gap = 2 * _detect_newline_style(body)
    if existing is not None:
        before = body[: existing.start]
        after = body[existing.end :]
        for prefix in (before, before + gap):
            if not would_last_block_absorb_appended_comment(prefix):
                yield prefix + section_text + after
        body = _remove_section_from_body(body, existing)
    yield _append_or_prepend_section(body, section_text)
    yield section_text + gap + body


def _append_or_prepend_section(body: str, section_text: str) -> str:
    """Return ``body`` with ``section_text`` at its end, or at its beginning if the body's last block would
    swallow it.
    """
    gap = 2 * _detect_newline_style(body) if body else ""
    return (
        section_text + gap + body
        if would_last_block_absorb_appended_comment(body, "\n\n")
        else body + gap + section_text
    )


def _render_section(name: str, content: str, newline: str) -> str:
    """Return ``content`` between its two markers, or raise ``SectionPlacementError`` if it would break them."""
    content = normalize_newlines(content)
    if _MARKER.search(content):
        raise SectionPlacementError("the text holds the marker of a section")
    if would_last_block_absorb_appended_comment(content, "\n"):
        raise SectionPlacementError("the text ends in the middle of a code block or an HTML comment")
    token = " ".join(map(str, _compute_name_line_count_and_digest(name, content)))
    lines = (f"<!-- ecos:section {token} -->", content, f"<!-- ecos:end {token} -->")
    return "\n".join(lines).replace("\n", newline)


def _compute_name_line_count_and_digest(name: str, content: str) -> _MarkerToken:
    return name, normalize_newlines(content).count("\n") + 1, hash_section_content(content)


def _detect_newline_style(body: str) -> str:
    """Return the line end that ``body`` uses. Web forms and API clients write different ones."""
    return "\r\n" if "\r\n" in body else "\n"


def _strip_final_newline(lines: str) -> str:
    return lines.removesuffix("\n").removesuffix("\r")
