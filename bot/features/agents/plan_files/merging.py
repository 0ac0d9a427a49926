"""Brings a file's changes into its master issue, and keeps what people and ecos changed there. Pure.

It is a three-way merge of lines. Their common ancestor is known only by the digests in the issue's mark.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher

from bot.features.plans.plan_lines.diff import LineEdit, split_off_item_names
from bot.github.writes.marker import hash_text
from bot.text.plan.source_mark import LINE_DIGEST_LENGTH, CopiedLineDigest

MIN_REWORDING_SIMILARITY = 0.5
"""The share of words that a new line must have in common with a removed line to count as its rewording."""
_CHECKBOX = re.compile(r"\A((?:[ \t]*(?:[-+*]|[0-9]{1,9}[.)])[ \t]+)+\[)([ xX])(?=\][ \t])")


def fingerprint_lines(text: str) -> tuple[CopiedLineDigest, ...]:
    """Return the digest and the tick of each line of ``text``, which the issue's mark stores for later merges."""
    return tuple(CopiedLineDigest(_digest_line(line), _is_ticked(line)) for line in text.split("\n"))


def merge_file_into_issue(base_lines: Sequence[CopiedLineDigest], issue_text: str, file_text: str) -> str:
    """Return ``file_text`` with the changes that were made in ``issue_text`` since ecos wrote ``base_lines``.

    If both the file and the issue reworded a line, both wordings stay.
    """
    issue_lines = issue_text.split("\n")
    file_lines = file_text.split("\n")
    issue_positions = _match_unchanged_lines(base_lines, issue_lines)
    file_positions = _match_unchanged_lines(base_lines, file_lines)
    survivors = {base_position: issue_lines[position] for base_position, position in issue_positions.items()}
    file_positions |= _match_reworded_lines(survivors, file_positions, file_lines)

    merged = dict(enumerate(file_lines))
    for base_position, position in file_positions.items():
        if base_position in survivors:
            merged[position] = _merge_line(base_lines[base_position], survivors[base_position], file_lines[position])
        else:
            del merged[position]

    additions = _group_added_lines(issue_lines, issue_positions, file_positions)
    lines = [*additions[-1]]
    for position in range(len(file_lines)):
        if position in merged:
            lines.append(merged[position])
        lines += additions[position]
    return "\n".join(lines)


def _match_unchanged_lines(base_lines: Sequence[CopiedLineDigest], lines: Sequence[str]) -> dict[int, int]:
    """Map the index of each base line that is still in ``lines`` to its index there, also if it was moved."""
    base_digests = [line.digest for line in base_lines]
    digests = [_digest_line(line) for line in lines]
    positions: dict[int, int] = {}
    for base_position, new_position, size in SequenceMatcher(
        None, base_digests, digests, autojunk=False
    ).get_matching_blocks():
        positions |= {base_position + offset: new_position + offset for offset in range(size)}
    taken = set(positions.values())
    unpaired = {
        digests[position]: position for position, line in enumerate(lines) if position not in taken and line.strip()
    }
    for base_position, line_digest in enumerate(base_digests):
        if base_position not in positions and line_digest in unpaired:
            positions[base_position] = unpaired.pop(line_digest)
    return positions


def _match_reworded_lines(
    survivors: dict[int, str], file_positions: dict[int, int], file_lines: Sequence[str]
) -> dict[int, int]:
    """Map each base line that is gone from the file to the index of its new wording there, if it has one.

    Only lines that have a tick or item names in the issue are looked for.
    """
    taken = set(file_positions.values())
    unpaired = {position: line for position, line in enumerate(file_lines) if position not in taken}
    positions = {}
    for base_position, line in survivors.items():
        if base_position in file_positions or not (_is_ticked(line) or split_off_item_names(line)[1]):
            continue
        similarities = {position: _measure_word_similarity(line, other) for position, other in unpaired.items()}
        best = max(similarities, key=similarities.__getitem__, default=None)
        if best is not None and similarities[best] >= MIN_REWORDING_SIMILARITY:
            positions[base_position] = best
            del unpaired[best]
    return positions


def _merge_line(base_line: CopiedLineDigest, issue_line: str, file_line: str) -> str:
    """Return the file's line with the item names of the issue's line, and with the issue's tick if that was
    changed there.
    """
    line, names = split_off_item_names(file_line)
    all_names = f"{names}, {split_off_item_names(issue_line)[1]}".split(", ")
    line = LineEdit(0, names=", ".join(dict.fromkeys(filter(None, all_names)))).apply_to(line)
    if _is_ticked(issue_line) == base_line.is_ticked:
        return line
    return _CHECKBOX.sub(r"\1x" if _is_ticked(issue_line) else r"\1 ", line)


def _group_added_lines(
    issue_lines: Sequence[str], issue_positions: dict[int, int], file_positions: dict[int, int]
) -> defaultdict[int, list[str]]:
    """Return the lines that were added in the issue, keyed by the index of the file's line that they follow,
    or by -1.
    """
    base_positions = {position: base_position for base_position, position in issue_positions.items()}
    additions = defaultdict[int, list[str]](list)
    preceding_position = -1
    for position, line in enumerate(issue_lines):
        if position in base_positions:
            preceding_position = file_positions.get(base_positions[position], preceding_position)
        else:
            additions[preceding_position].append(line)
    return additions


def _measure_word_similarity(line: str, other: str) -> float:
    return SequenceMatcher(None, [*_list_words(line)], [*_list_words(other)]).ratio()


def _list_words(line: str) -> Iterator[str]:
    yield from re.findall(r"\w+", _strip_tick_and_names(line).casefold())


def _digest_line(line: str) -> str:
    return hash_text(_strip_tick_and_names(line))[:LINE_DIGEST_LENGTH]


def _strip_tick_and_names(line: str) -> str:
    """Remove what ecos may add to a line: the tick, and the names of its work."""
    return _CHECKBOX.sub(r"\1 ", split_off_item_names(line)[0]).rstrip()


def _is_ticked(line: str) -> bool:
    box = _CHECKBOX.match(line)
    return box is not None and box[2] != " "
