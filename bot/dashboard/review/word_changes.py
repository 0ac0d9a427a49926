"""Finds the words that differ between removed lines and the lines that replace them, in linear time."""

import re
from collections.abc import Iterator, Sequence
from copy import replace
from difflib import SequenceMatcher
from itertools import accumulate, groupby, pairwise

from bot.dashboard.review.diff_data import DiffLine

MAX_COMPARED_WORD_PAIRS = 900
"""Beyond this, all between two lines' common start and common end is marked: difflib can take cubic time."""
MAX_CANDIDATES = 5
"""How many of the next added lines may replace a removed one."""
MIN_SIMILARITY = 0.4
_WORD = re.compile(r"\w+|\s+|.")


def mark_changed_words(lines: Sequence[DiffLine]) -> tuple[DiffLine, ...]:
    """Return ``lines`` with their ``changed_parts``. A line that resembles no other gets none."""
    marked = list(lines)
    # The note that a file lacks its last line feed may stand between a line and its replacement.
    indexes = (index for index, line in enumerate(lines) if not _is_line_feed_note(line))
    runs = [(kind, [*run]) for kind, run in groupby(indexes, lambda index: lines[index].kind)]
    for (kind, removed), (next_kind, added) in pairwise(runs):
        if (kind, next_kind) != ("removed", "added"):
            continue
        words = {index: _split_words(lines[index]) for index in (*removed, *added)}
        for old, new in _pair_lines(removed, added, words):
            old_changes, new_changes = _compare_words(words[old], words[new])
            marked[old] = _mark_line(lines[old], words[old], old_changes)
            marked[new] = _mark_line(lines[new], words[new], new_changes)
    return tuple(marked)


def _is_line_feed_note(line: DiffLine) -> bool:
    return line.kind == "note" and not line.parts[0][1].startswith("@@")


def _split_words(line: DiffLine) -> list[str]:
    return _WORD.findall("".join(piece for _, piece in line.parts))


def _pair_lines(removed: list[int], added: list[int], words: dict[int, list[str]]) -> Iterator[tuple[int, int]]:
    """Pair each removed line with the most similar of the next added lines, keeping their order."""
    start = 0
    for position, old in enumerate(removed):
        candidates = added[start : start + MAX_CANDIDATES]
        if not candidates:
            return
        scores = [_measure_similarity(words[old], words[new]) for new in candidates]
        is_in_step = len(removed) - position == len(added) - start
        best = 0 if is_in_step and scores[0] >= MIN_SIMILARITY else scores.index(max(scores))
        if scores[best] >= MIN_SIMILARITY:
            yield old, candidates[best]
            start += best + 1
        elif is_in_step:
            start += 1


def _measure_similarity(old: list[str], new: list[str]) -> float:
    old_words = {word for word in old if not word.isspace()}
    new_words = {word for word in new if not word.isspace()}
    return 2 * len(old_words & new_words) / (len(old_words) + len(new_words) or 1)


def _compare_words(old: list[str], new: list[str]) -> tuple[list[range], list[range]]:
    """Return the indexes of the words that differ, in ``old`` and in ``new``."""
    start = _count_common_start(old, new)
    end = _count_common_start(old[start:][::-1], new[start:][::-1])
    old_middle = range(start, len(old) - end)
    new_middle = range(start, len(new) - end)
    if len(old_middle) * len(new_middle) > MAX_COMPARED_WORD_PAIRS:
        return [old_middle], [new_middle]
    matcher = SequenceMatcher(str.isspace, old[start : old_middle.stop], new[start : new_middle.stop], autojunk=False)
    old_changes = []
    new_changes = []
    for tag, old_start, old_end, new_start, new_end in matcher.get_opcodes():
        if tag != "equal":
            old_changes.append(old_middle[old_start:old_end])
            new_changes.append(new_middle[new_start:new_end])
    return old_changes, new_changes


def _count_common_start(old: list[str], new: list[str]) -> int:
    length = min(len(old), len(new))
    return next((index for index in range(length) if old[index] != new[index]), length)


def _mark_line(line: DiffLine, words: list[str], changes: list[range]) -> DiffLine:
    """Split the parts of ``line`` where a change begins or ends, and name those within a change."""
    offsets = [0, *accumulate(map(len, words))]
    spans = [range(offsets[change.start], offsets[change.stop]) for change in changes if change]
    borders = sorted({border for span in spans for border in (span.start, span.stop)})
    parts: list[tuple[str, str]] = []
    changed_parts = []
    start = 0
    for style, piece in line.parts:
        end = start + len(piece)
        inner_borders = [border for border in borders if start < border < end]
        for left, right in pairwise([start, *inner_borders, end]):
            if any(left in span for span in spans):
                changed_parts.append(len(parts))
            parts.append((style, piece[left - start : right - start]))
        start = end
    return replace(line, parts=tuple(parts), changed_parts=tuple(changed_parts))
