"""Finds the code in a description that is otherwise shown as it was written."""

import re
from collections.abc import Iterator

_CODE = re.compile(
    r"(?P<block>^ *```[^`\n]*\n(?s:.*?)^ *```)|(?<![`\\])(?P<ticks>`+)(?!`)(?P<span>.+?)(?<!`)(?P=ticks)(?!`)",
    re.MULTILINE,
)


def split_code_spans(text: str) -> Iterator[tuple[str, str]]:
    """Yield pairs of words and the code after them. A lone backtick stays, and a block keeps its fences."""
    position = 0
    for match in _CODE.finditer(text):
        yield text[position : match.start()], match["block"] or match["span"]
        position = match.end()
    yield text[position:], ""
