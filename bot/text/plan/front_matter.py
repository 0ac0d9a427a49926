"""Reads the fields between two ``---`` at the top of a plan.

People write them by hand, and often not as valid YAML. So it reads only ``key: value`` and lists, line by line.
"""

import re

from bot.frozen import dataclass, field

_BLOCK = re.compile(
    r"^\ufeff?---[ \t]*\r?\n(?P<fields>(?:#.*\n)*[a-z_][\w-]*:.*\n(?:.*\n){0,200}?)---[ \t]*\r?$",
    re.MULTILINE,
)
_FIELD = re.compile(r"^(?P<key>\w[\w-]*):[ \t]*(?P<value>.*(?:\n[ \t-].*)*)", re.MULTILINE)
_VALUE_MARK = re.compile(r"^\s*(?:- |[>|][-+]?\s*$)|\s#\s.*")
_LATEST_START = 1_000
"""An issue that holds a file may say where the file is from before it."""


@dataclass(frozen=True, slots=True)
class FrontMatter:
    span: range = range(0)
    """Its offsets in the text."""
    values: dict[str, list[str]] = field(default_factory=dict)
    """For each key, its value or the entries of its list."""
    spans: dict[str, tuple[int, int]] = field(default_factory=dict)
    """For each key, where its value is written."""

    def get(self, key: str) -> str:
        return " ".join(self.values.get(key, ()))


def read_front_matter(source: str) -> FrontMatter:
    """Read the front matter of ``source``. The result is empty if there is none."""
    opening = source.find("---", 0, _LATEST_START)
    if opening < 0 or re.search(r"^#+ ", source[:opening], re.MULTILINE):
        return FrontMatter()
    block = _BLOCK.match(source, source.rfind("\n", 0, opening) + 1)
    if block is None:
        return FrontMatter()
    found = FrontMatter(range(*block.span()))
    for written in _FIELD.finditer(source, *block.span("fields")):
        key = written["key"].lower()
        rows = (_VALUE_MARK.sub("", row).strip(" \t\r\"'") for row in written["value"].split("\n"))
        found.values[key] = [row for row in rows if row not in ("", "[]", "null", "~")]
        found.spans[key] = written.span("value")
    return found
