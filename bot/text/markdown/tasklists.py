"""GitHub's ``[tasklist]`` blocks, which are code to every other reader of Markdown."""

import re

from bot.text.markdown.reader import LENGTH_LIMIT

_FENCE = re.compile(r"^ {0,3}(`{3,}|~{3,})([^\r\n]*)", re.MULTILINE)


def unfenced(source: str) -> tuple[str, list[tuple[int, int]]]:
    """``source`` with blanks in place of the fences of its ``[tasklist]`` blocks, and where these blocks are."""
    blocks: list[tuple[int, int]] = []
    letters, opened = [*source] if "[tasklist]" in source else [], None
    for fence in _FENCE.finditer(source, 0, LENGTH_LIMIT) if letters else ():
        if opened is None:
            opened = fence
        elif fence[1].startswith(opened[1]) and not fence[2].strip():
            if opened[2].strip() == "[tasklist]":
                blocks.append((opened.start(), fence.end()))
                for one in (opened, fence):
                    letters[one.start() : one.end()] = " " * len(one[0])
            opened = None
    return "".join(letters) if blocks else source, blocks
