"""GitHub's ``[tasklist]`` blocks, which are code to every other reader of Markdown."""

import re
from collections.abc import Iterator

from bot.text.markdown.reader import LENGTH_LIMIT

_FENCE = re.compile(r"^ {0,3}(`{3,}|~{3,})([^\r\n]*)", re.MULTILINE)


def unfenced(source: str) -> tuple[str, list[tuple[int, int]]]:
    """``source`` with blanks in place of the fences of its ``[tasklist]`` blocks, and where these blocks are."""
    blocks: list[tuple[int, int]] = []
    if "[tasklist]" not in source:
        return source, blocks
    letters = [*source]
    for opening, closing in find_fences(source):
        if opening[2].strip() == "[tasklist]":
            blocks.append((opening.start(), closing.end()))
            for fence in (opening, closing):
                letters[fence.start() : fence.end()] = " " * len(fence[0])
    return "".join(letters) if blocks else source, blocks


def find_fences(source: str) -> Iterator[tuple[re.Match[str], re.Match[str]]]:
    """Find the opening and the closing fence of each code block. Group 2 of the first is its language."""
    opening = None
    for fence in _FENCE.finditer(source, 0, LENGTH_LIMIT):
        if opening is None:
            opening = fence
        elif fence[1].startswith(opening[1]) and not fence[2].strip():
            yield opening, fence
            opening = None
