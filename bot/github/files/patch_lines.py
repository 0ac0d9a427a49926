"""Numbers the lines of a patch as GitHub's review comments do, and finds a line again in another patch."""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

MAX_CODE_LENGTH = 200
"""The number of characters at the start of a line by which it is quoted and recognised."""
_HUNK_HEADER = re.compile(r"@@ -([0-9]+)\S* \+([0-9]+)")


class PatchLine(NamedTuple):
    sign: str
    """``+``, ``-``, or a space for a line of context."""
    number: int
    """The number in the new file, or in the old file if the line is deleted."""
    code: str

    @property
    def on_base(self) -> bool:
        return self.sign == "-"


def list_patch_lines(patch: str) -> Iterator[PatchLine]:
    """Yield the lines of ``patch``. Its last hunk may be incomplete, as that of a review comment is."""
    old_number = new_number = 0
    for text in patch.split("\n"):
        sign = text[:1]
        if header := _HUNK_HEADER.match(text):
            old_number = int(header[1])
            new_number = int(header[2])
        elif sign in ("+", "-", " "):
            code = text[1:].removesuffix("\r")[:MAX_CODE_LENGTH]
            yield PatchLine(sign, old_number if sign == "-" else new_number, code)
            old_number += sign != "+"
            new_number += sign != "-"


def find_same_line(wanted: PatchLine, lines: Iterable[PatchLine]) -> PatchLine | None:
    """Return the line with the text and side of ``wanted``: the one with its number, or else the only one."""
    equal = [line for line in lines if (line.on_base, line.code) == (wanted.on_base, wanted.code)]
    # A blank line or a bracket is not recognisable by its text.
    is_distinct = len(equal) == 1 and any(map(str.isalnum, wanted.code))
    only = equal[0] if is_distinct else None
    return next((line for line in equal if line.number == wanted.number), only)
