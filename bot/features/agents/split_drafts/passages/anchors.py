"""Finds the headings and steps of a file again in its outline, where people move, rename and delete them. Pure."""

import re
from collections import Counter
from collections.abc import Container, Mapping, Sequence

from markdown_it import MarkdownIt
from markdown_it.tree import SyntaxTreeNode

from bot.basics.record import Record

MIN_SIMILARITY_IF_MOVED = 0.7
"""The share of its words that an anchor must keep to be recognised in another place."""
_STEP_LEVEL = 7
_TOP = -1


class Anchor(Record):
    """A heading, or the first line of a list entry."""

    index: int
    level: int
    words: tuple[str, ...]
    parent: int
    """The index of the heading above it, or -1."""
    owns_text: bool
    """Whether the text after it is its own. What follows a list of several entries belongs to none of them."""

    @property
    def is_heading(self) -> bool:
        return self.level < _STEP_LEVEL


def list_anchors(lines: Sequence[str]) -> list[Anchor]:
    """List the headings and the entries of top-level lists."""
    tokens = MarkdownIt("commonmark").disable("inline").parse("\n".join(lines))
    anchors = list[Anchor]()
    above = list[Anchor]()
    for block in SyntaxTreeNode(tokens).children:
        if block.type == "heading":
            level, nodes = int(block.tag[1]), [block]
        elif block.type.endswith("_list"):
            level, nodes = _STEP_LEVEL, block.children
        else:
            continue
        for index in (node.map[0] for node in nodes if node.map):
            above = [outer for outer in above if outer.level < level]
            words = re.findall(r"[^\W_]+", lines[index].casefold().replace("[x]", ""))
            parent = above[-1].index if above else _TOP
            anchors.append(Anchor(index, level, tuple(words), parent, owns_text=len(nodes) == 1))
            above.append(anchors[-1])
    return anchors


def match_anchors(old: Sequence[Anchor], new: Sequence[Anchor]) -> dict[int, int]:
    """Map the index of each ``old`` anchor that is not deleted to the index of the ``new`` one that it has become."""
    counts = Counter((anchor.is_heading, anchor.words) for anchor in old)
    new_counts = Counter((anchor.is_heading, anchor.words) for anchor in new)
    new_indices = {(anchor.is_heading, anchor.words): anchor.index for anchor in new}
    places = {_TOP: _TOP}
    for anchor in old:
        key = anchor.is_heading, anchor.words
        if counts[key] == new_counts[key] == 1:
            places[anchor.index] = new_indices[key]
    # Words such as "Commit" repeat, so the others are compared only below the same heading.
    for parent in sorted({anchor.parent for anchor in old}):
        old_children = [anchor for anchor in old if anchor.parent == parent]
        new_children = [anchor for anchor in new if anchor.parent == places.get(parent)]
        places |= _match_siblings(old_children, new_children, places)
    return places


def _match_siblings(old: Sequence[Anchor], new: Sequence[Anchor], places: Mapping[int, int]) -> dict[int, int]:
    """Pair the anchors that ``places`` lacks, most similar first, if they have the same place or similar words."""
    new_gaps = _locate_unmatched(new, {*places.values()})
    candidates = list[tuple[float, int, int]]()
    for anchor, gap in _locate_unmatched(old, places).items():
        for other, other_gap in new_gaps.items():
            similarity = _measure_similarity(anchor, other)
            is_plausible = places[gap] == other_gap or similarity >= MIN_SIMILARITY_IF_MOVED
            if is_plausible and anchor.is_heading == other.is_heading:
                candidates.append((-similarity, anchor.index, other.index))
    pairs = dict[int, int]()
    taken = set[int]()
    for _, old_index, new_index in sorted(candidates):
        if old_index not in pairs and new_index not in taken:
            pairs[old_index] = new_index
            taken.add(new_index)
    return pairs


def _locate_unmatched(anchors: Sequence[Anchor], matched: Container[int]) -> dict[Anchor, int]:
    """Map each anchor that is not matched to the index of the last matched one before it."""
    gaps = dict[Anchor, int]()
    previous = _TOP
    for anchor in anchors:
        if anchor.index in matched:
            previous = anchor.index
        else:
            gaps[anchor] = previous
    return gaps


def _measure_similarity(first: Anchor, second: Anchor) -> float:
    """Return the share of common words. Numbers do not count, since people renumber tasks."""
    words = {word for word in (*first.words, *second.words) if not word.isdigit()}
    return len(words.intersection(first.words, second.words)) / max(len(words), 1)
