"""Brings a file's changes into its master issue, and keeps what people and ecos changed there. Pure.

It is a three-way merge of lines. Their common ancestor is known only by the digests in the issue's mark.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher

from bot.features.drafts.lines.diff import LineEdit, split_names
from bot.github.writes.marker import digest
from bot.text.plan.source_mark import LINE_DIGITS, WrittenLine

SIMILAR = 0.5
"""A new line with this share of the words of a line that is gone is that line, reworded."""
_BOX = re.compile(r"\A((?:[ \t]*(?:[-+*]|[0-9]{1,9}[.)])[ \t]+)+\[)([ xX])(?=\][ \t])")


def describe_lines(text: str) -> tuple[WrittenLine, ...]:
    """Describe each line for the mark."""
    return tuple(WrittenLine(_digest_line(line), _is_ticked(line)) for line in text.split("\n"))


def merge(written: Sequence[WrittenLine], in_issue: str, in_file: str) -> str:
    """Return the text ``in_file``, with the changes that were made ``in_issue`` since ecos had ``written`` it.

    If both reworded a line, both wordings stay.
    """
    issue_lines = in_issue.split("\n")
    file_lines = in_file.split("\n")
    issue_places = _pair_unchanged(written, issue_lines)
    file_places = _pair_unchanged(written, file_lines)
    survivors = {old: issue_lines[place] for old, place in issue_places.items()}
    file_places |= _pair_reworded(survivors, file_places, file_lines)

    merged = dict(enumerate(file_lines))
    for old, place in file_places.items():
        if old in survivors:
            merged[place] = _merge_line(written[old], survivors[old], file_lines[place])
        else:
            del merged[place]

    additions = _place_additions(issue_lines, issue_places, file_places)
    lines = [*additions[-1]]
    for place in range(len(file_lines)):
        if place in merged:
            lines.append(merged[place])
        lines += additions[place]
    return "\n".join(lines)


def _pair_unchanged(written: Sequence[WrittenLine], lines: Sequence[str]) -> dict[int, int]:
    """Return the place in ``lines`` of each written line that is still there, also if it was moved."""
    before = [line.digest for line in written]
    after = [_digest_line(line) for line in lines]
    places: dict[int, int] = {}
    for old, new, size in SequenceMatcher(
        None, before, after, autojunk=False
    ).get_matching_blocks():
        places |= {old + step: new + step for step in range(size)}
    taken = set(places.values())
    unpaired = {
        after[place]: place
        for place, line in enumerate(lines)
        if place not in taken and line.strip()
    }
    for old, line_digest in enumerate(before):
        if old not in places and line_digest in unpaired:
            places[old] = unpaired.pop(line_digest)
    return places


def _pair_reworded(
    survivors: dict[int, str], file_places: dict[int, int], file_lines: Sequence[str]
) -> dict[int, int]:
    """Find the new wording of the lines that have a tick or names, and are gone from the file."""
    taken = set(file_places.values())
    unpaired = {place: line for place, line in enumerate(file_lines) if place not in taken}
    places = {}
    for old, line in survivors.items():
        if old in file_places or not (_is_ticked(line) or split_names(line)[1]):
            continue
        likeness = {place: _compare_words(line, other) for place, other in unpaired.items()}
        best = max(likeness, key=likeness.__getitem__, default=None)
        if best is not None and likeness[best] >= SIMILAR:
            places[old] = best
            del unpaired[best]
    return places


def _merge_line(written: WrittenLine, in_issue: str, in_file: str) -> str:
    """Return the file's line with the names that the issue's has, and its tick if that was changed there."""
    line, names = split_names(in_file)
    all_names = f"{names}, {split_names(in_issue)[1]}".split(", ")
    line = LineEdit(0, names=", ".join(dict.fromkeys(filter(None, all_names)))).of(line)
    if _is_ticked(in_issue) == written.is_ticked:
        return line
    return _BOX.sub(r"\1x" if _is_ticked(in_issue) else r"\1 ", line)


def _place_additions(
    issue_lines: Sequence[str], issue_places: dict[int, int], file_places: dict[int, int]
) -> defaultdict[int, list[str]]:
    """Return the lines that were added in the issue, by the place of the file's line that they follow."""
    ancestors = {place: old for old, place in issue_places.items()}
    additions = defaultdict[int, list[str]](list)
    above = -1
    for place, line in enumerate(issue_lines):
        if place in ancestors:
            above = file_places.get(ancestors[place], above)
        else:
            additions[above].append(line)
    return additions


def _compare_words(line: str, other: str) -> float:
    return SequenceMatcher(None, [*_list_words(line)], [*_list_words(other)]).ratio()


def _list_words(line: str) -> Iterator[str]:
    yield from re.findall(r"\w+", _without_additions(line).casefold())


def _digest_line(line: str) -> str:
    return digest(_without_additions(line))[:LINE_DIGITS]


def _without_additions(line: str) -> str:
    """Remove what ecos may add to a line: the tick, and the names of its work."""
    return _BOX.sub(r"\1 ", split_names(line)[0]).rstrip()


def _is_ticked(line: str) -> bool:
    box = _BOX.match(line)
    return box is not None and box[2] != " "
