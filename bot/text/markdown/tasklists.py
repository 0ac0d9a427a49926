"""Finds GitHub's ``[tasklist]`` blocks, which every other Markdown parser treats as code."""

import re
from collections.abc import Iterator

from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.reader import MAX_SOURCE_CHARS

_FENCE = compile_lazily(r"^ {0,3}(`{3,}|~{3,})([^\r\n]*)", re.MULTILINE)


def blank_out_tasklist_fences(source: str) -> tuple[str, list[tuple[int, int]]]:
    """Return ``source`` with the fences of its ``[tasklist]`` blocks replaced by spaces, and the offsets of
    these blocks.
    """
    blocks: list[tuple[int, int]] = []
    if "[tasklist]" not in source:
        return source, blocks
    characters = [*source]
    for opening, closing in find_code_fence_pairs(source):
        if opening[2].strip() == "[tasklist]":
            blocks.append((opening.start(), closing.end()))
            for fence in (opening, closing):
                characters[fence.start() : fence.end()] = " " * len(fence[0])
    return "".join(characters) if blocks else source, blocks


def find_code_fence_pairs(source: str) -> Iterator[tuple[re.Match[str], re.Match[str]]]:
    """Yield the opening and the closing fence of each code block. Group 2 of the opening fence is the block's
    language.
    """
    opening = None
    for fence in _FENCE.finditer(source, 0, MAX_SOURCE_CHARS):
        if opening is None:
            opening = fence
        elif fence[1].startswith(opening[1]) and not fence[2].strip():
            yield opening, fence
            opening = None
