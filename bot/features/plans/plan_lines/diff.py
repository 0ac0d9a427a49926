"""Shows, parses and applies the two edits that ecos makes to a plan's line: ticking its box, and appending work. Pure.

A diff is parsed back into such edits, so nothing else can change, whoever edited the diff.
"""

import re
from collections.abc import Iterable, Iterator

from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily
from bot.text.section import copy_sections_to_other_body, strip_sections

_LINE_ENDING = compile_lazily(r"(\r\n|\r|\n)")
_UNTICKED_BOX = compile_lazily(r"\A((?:[ \t]*(?:[-+*]|[0-9]{1,9}[.)])[ \t]+)+\[)[ \u00a0](?=\][ \t])")
_ITEM_NAME = r"(?:[\w.-]{1,100}/)?[\w.-]{0,100}#[1-9][0-9]{0,9}"
_TRAILING_ITEM_NAMES = compile_lazily(rf" \(({_ITEM_NAME}(?:, {_ITEM_NAME})*)\)[ \t]*\\?\Z", re.ASCII)
_HUNK_HEADER = compile_lazily(r"@@ ([1-9][0-9]{0,5}) @@")


class LineEdit(Record):
    """An edit of one line of a plan, which ticks its box, appends the names of items, or both."""

    line: int
    """The number of the line, counted from 1."""
    tick: bool = False
    names: str = ""
    """The names of the items to append, such as ``#12, acme/web#3``."""

    def apply_to(self, old_line: str) -> str:
        """Return ``old_line`` with this edit. The names go before trailing blanks or the backslash of a line break."""
        new_line = _UNTICKED_BOX.sub(r"\1x", old_line) if self.tick else old_line
        end = len(new_line.rstrip(" \t").removesuffix("\\").rstrip(" \t"))
        return f"{new_line[:end]} ({self.names}){new_line[end:]}" if self.names else new_line


def split_off_item_names(line: str) -> tuple[str, str]:
    """Return ``line`` without the item names in parentheses at its end, and those names."""
    match = _TRAILING_ITEM_NAMES.search(line)
    if match is None:
        return line, ""
    return line[: match.start()] + line[match.end(1) + 1 :], match[1]


def split_lines(text: str) -> list[str]:
    return _LINE_ENDING.split(text)[::2]


def find_line_number(text: str, offset: int) -> int:
    """Return the number of the line of ``text`` that contains ``offset``, counted from 1."""
    return len(_LINE_ENDING.findall(text, 0, offset)) + 1


def apply_line_edits(text: str, edits: Iterable[LineEdit]) -> str:
    """Return ``text`` with the ``edits`` applied. Its line endings stay as they are."""
    parts = _LINE_ENDING.split(text)
    for edit in edits:
        parts[2 * edit.line - 2] = edit.apply_to(parts[2 * edit.line - 2])
    return "".join(parts)


def render_hunk(edit: LineEdit, old_line: str, note: str) -> str:
    """Render ``edit`` as a hunk of a diff: a header with the line number and ``note``, the old line and the
    new line.
    """
    return f"@@ {edit.line} @@ {note}".rstrip() + f"\n-{old_line}\n+{edit.apply_to(old_line)}"


def parse_line_edits(draft: str, text: str) -> list[LineEdit] | None:
    """Parse the diff in ``draft`` into edits of ``text``, or return None if it shows any other kind of change.

    A hunk without a ``+`` line changes nothing.
    """
    old_lines = split_lines(text)
    edits = dict[int, LineEdit]()
    line_number = 0
    for row in _list_diff_rows(draft):
        if header := _HUNK_HEADER.match(row):
            line_number = int(header[1])
        elif not 0 < line_number <= len(old_lines) or line_number in edits:
            return None
        elif row.startswith("+") and (edit := _infer_line_edit(line_number, old_lines[line_number - 1], row[1:])):
            edits[line_number] = edit
        elif row != f"-{old_lines[line_number - 1]}".rstrip():
            return None
    return [edit for edit in edits.values() if edit.tick or edit.names]


def _list_diff_rows(draft: str) -> Iterator[str]:
    """Yield the non-empty rows inside the code blocks of ``draft``."""
    is_in_code_block = False
    for row in map(str.rstrip, split_lines(draft)):
        if row.startswith("```"):
            is_in_code_block = not is_in_code_block
        elif is_in_code_block and row:
            yield row


def _infer_line_edit(line_number: int, old_line: str, new_line: str) -> LineEdit | None:
    """Return the edit that turns ``old_line`` into ``new_line``, or None if no tick and no appended names do that."""
    match = _TRAILING_ITEM_NAMES.search(new_line)
    name_options = ("", match[1]) if match else ("",)
    edits = (LineEdit(line_number, tick, names) for names in name_options for tick in (False, True))
    return next((edit for edit in edits if edit.apply_to(old_line).rstrip() == new_line), None)


def replace_text_in_body(body: str, old_text: str, new_text: str) -> str | None:
    """Return the issue's ``body`` with ``old_text``, the part that people wrote, replaced by ``new_text``.

    The sections and line endings of the body stay. Return None if people's part of the body is not
    ``old_text``.
    """
    if split_lines(strip_sections(body)) != split_lines(old_text):
        return None
    if [*map(bool, split_lines(old_text))] != [*map(bool, split_lines(new_text))]:  # Lines are added or removed.
        return copy_sections_to_other_body(body, new_text)
    pairs = [pair for pair in zip(split_lines(old_text), split_lines(new_text), strict=True) if pair[0]][::-1]
    parts = _LINE_ENDING.split(body)
    for position in range(0, len(parts), 2):
        if pairs and parts[position] == pairs[-1][0]:
            parts[position] = pairs.pop()[1]
    new_body = "".join(parts)
    return new_body if split_lines(strip_sections(new_body)) == split_lines(new_text) else None
