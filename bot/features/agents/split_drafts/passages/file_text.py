"""Stores the text of a plan's file, and puts its lines back into the master issue's description. Pure.

What an outline omits belongs to the heading or the lone step above it, and is moved or deleted with that.
"""

from collections.abc import Container, Iterator, Sequence
from difflib import SequenceMatcher
from itertools import pairwise, zip_longest

from msgspec import Struct, field

from bot.features.agents.split_drafts.passages.anchors import list_anchors, match_anchors

_SHOWN = " "
_OMITTED = "+"
_ESCAPES = str.maketrans("№", "#", "\\`")

NumberedLine = tuple[int | None, str]
"""A line of the whole text, after its number in the issue if it is there."""


class _ShownLine(Struct):
    text: str
    omitted_after: list[str] = field(default_factory=list)


def encode_file_text(text: str, omitted_indices: Container[int]) -> str:
    """Return a file's ``text`` as it is stored: a sign before each line says whether the master issue shows it."""
    return "\n".join(
        (_OMITTED if index in omitted_indices else _SHOWN) + line for index, line in enumerate(text.split("\n"))
    )


def restore_file_lines(issue_lines: Sequence[str], stored_text: str) -> Iterator[NumberedLine]:
    """Yield the lines of the whole text."""
    stored = [*filter(None, stored_text.split("\n"))]
    numbered = [*enumerate(issue_lines, start=1)]
    shown_keys = [_make_key(line[1:]) for line in stored if line.startswith(_SHOWN)]
    is_unedited = shown_keys == [*map(_make_key, issue_lines[: len(shown_keys)])]
    if is_unedited or len(shown_keys) == len(stored):
        yield from _restore_section(numbered, stored)
        return
    sections, tail = _assign_sections(issue_lines, stored)
    text_end = max((number for number, line in numbered if line.strip()), default=0)
    for start, end in pairwise((*sorted(sections), text_end)):
        yield from _restore_section(numbered[max(start, 0) : end], sections[start])
    yield from ((None, line[1:]) for line in tail)
    yield from numbered[text_end:]


def _assign_sections(issue_lines: Sequence[str], stored: Sequence[str]) -> tuple[dict[int, list[str]], Sequence[str]]:
    """Return the stored lines by the index at which their section begins in the issue, and those beyond a cut outline.

    What stands before the first section has the index -1.
    """
    anchors = list_anchors([line[1:] for line in stored])
    shown = {anchor.index: anchor for anchor in anchors if stored[anchor.index][0] == _SHOWN}
    cut_headings = (anchor.index for anchor in anchors if anchor.is_heading and anchor.index not in shown)
    last_shown = max(index for index, line in enumerate(stored) if line[0] == _SHOWN)
    end = next((index for index in cut_headings if index > last_shown), len(stored))
    places = match_anchors([*shown.values()], list_anchors(issue_lines))
    section = list[str]()
    sections = {-1: section}
    is_in_deleted_step = False
    for index, line in enumerate(stored[:end]):
        if line[0] == _SHOWN and line[1:2].strip():
            is_in_deleted_step = False
        if index in shown and shown[index].owns_text:
            is_in_deleted_step = index not in places and not shown[index].is_heading
            if index in places:
                section = sections[places[index]] = []
            elif shown[index].is_heading:
                section = []
        if not is_in_deleted_step:
            section.append(line)
    return sections, stored[end:]


def _restore_section(numbered: Sequence[NumberedLine], stored: Sequence[str]) -> Iterator[NumberedLine]:
    """Yield the issue's lines, unescaped where nobody changed them, with all omitted lines of ``stored``."""
    shown = list[_ShownLine]()
    for line in stored:
        if line.startswith(_SHOWN):
            shown.append(_ShownLine(line[1:]))
        elif shown:
            shown[-1].omitted_after.append(line[1:])
        else:
            yield None, line[1:]
    file_keys = [_make_key(line.text) for line in shown]
    issue_keys = [_make_key(line) for _, line in numbered]
    for change, *ends in SequenceMatcher(None, file_keys, issue_keys).get_opcodes():
        for in_file, in_issue in zip_longest(range(*ends[:2]), range(*ends[2:])):
            if in_issue is not None:
                number, line = numbered[in_issue]
                yield number, shown[in_file].text if change == "equal" else line
            if in_file is not None:
                yield from ((None, line) for line in shown[in_file].omitted_after)


def _make_key(line: str) -> str:
    return line.translate(_ESCAPES).rstrip()
