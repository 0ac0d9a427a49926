"""The two edits that ecos makes to a line of a plan: it ticks the box, and appends names of work. Pure.

A diff is read back into such edits, so nothing else can change, whoever edited the diff.
"""

import re
from collections.abc import Iterable, Iterator

from bot.frozen import dataclass
from bot.text.section import with_sections_of, without_sections

_ENDS = re.compile(r"(\r\n|\r|\n)")
_BOX = re.compile(r"\A((?:[ \t]*(?:[-+*]|[0-9]{1,9}[.)])[ \t]+)+\[)[ \u00a0](?=\][ \t])")
_NAME = r"(?:[\w.-]{1,100}/)?[\w.-]{0,100}#[1-9][0-9]{0,9}"
_NAMES = re.compile(rf" \(({_NAME}(?:, {_NAME})*)\)[ \t]*\\?\Z", re.ASCII)
_HEADER = re.compile(r"@@ ([1-9][0-9]{0,5}) @@")


@dataclass(frozen=True, slots=True)
class LineEdit:
    """``line`` counts from 1. ``names``: such as ``#12, acme/web#3``."""

    line: int
    tick: bool = False
    names: str = ""

    def of(self, old: str) -> str:
        """The names go before the blanks or the backslash of a line break."""
        new = _BOX.sub(r"\1x", old) if self.tick else old
        end = len(new.rstrip(" \t").removesuffix("\\").rstrip(" \t"))
        return f"{new[:end]} ({self.names}){new[end:]}" if self.names else new


def split_names(line: str) -> tuple[str, str]:
    """Return ``line`` without the names at its end, and those names."""
    named = _NAMES.search(line)
    if named is None:
        return line, ""
    return line[: named.start()] + line[named.end(1) + 1 :], named[1]


def lines_of(text: str) -> list[str]:
    return _ENDS.split(text)[::2]


def line_number(text: str, offset: int) -> int:
    return len(_ENDS.findall(text, 0, offset)) + 1


def applied(text: str, edits: Iterable[LineEdit]) -> str:
    parts = _ENDS.split(text)
    for edit in edits:
        parts[2 * edit.line - 2] = edit.of(parts[2 * edit.line - 2])
    return "".join(parts)


def hunk(edit: LineEdit, old: str, remark: str) -> str:
    return f"@@ {edit.line} @@ {remark}".rstrip() + f"\n-{old}\n+{edit.of(old)}"


def edits_in(proposal: str, text: str) -> list[LineEdit] | None:
    """The edits of ``text`` that ``proposal`` shows; ``None`` if it shows another change.

    A hunk without a ``+`` line changes nothing.
    """
    old = lines_of(text)
    found = dict[int, LineEdit]()
    line = 0
    for row in _in_diff(proposal):
        if header := _HEADER.match(row):
            line = int(header[1])
        elif not 0 < line <= len(old) or line in found:
            return None
        elif row.startswith("+") and (edit := _edit(line, old[line - 1], row[1:])):
            found[line] = edit
        elif row != f"-{old[line - 1]}".rstrip():
            return None
    return [edit for edit in found.values() if edit.tick or edit.names]


def _in_diff(proposal: str) -> Iterator[str]:
    inside = False
    for row in map(str.rstrip, lines_of(proposal)):
        if row.startswith("```"):
            inside = not inside
        elif inside and row:
            yield row


def _edit(line: int, old: str, new: str) -> LineEdit | None:
    named = _NAMES.search(new)
    options = ("", named[1]) if named else ("",)
    edits = (LineEdit(line, tick, names) for names in options for tick in (False, True))
    return next((edit for edit in edits if edit.of(old).rstrip() == new), None)


def in_body(body: str, old: str, new: str) -> str | None:
    """``body``, in which people wrote ``old``, with the lines of ``new``. Its sections and line ends stay.

    ``None`` if people's words in it are not ``old``.
    """
    if lines_of(without_sections(body)) != lines_of(old):
        return None
    if [*map(bool, lines_of(old))] != [*map(bool, lines_of(new))]:  # Lines are added or removed.
        return with_sections_of(body, new)
    pairs = [pair for pair in zip(lines_of(old), lines_of(new), strict=True) if pair[0]][::-1]
    parts = _ENDS.split(body)
    for place in range(0, len(parts), 2):
        if pairs and parts[place] == pairs[-1][0]:
            parts[place] = pairs.pop()[1]
    whole = "".join(parts)
    return whole if lines_of(without_sections(whole)) == lines_of(new) else None
