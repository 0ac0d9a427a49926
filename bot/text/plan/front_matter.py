"""Reads the fields between two ``---`` at the top of a plan.

People write them by hand, and often not as valid YAML. So it reads only ``key: value`` and lists, line by line.
"""

import re

from bot.frozen import dataclass, field
from bot.text.lazy_pattern import compile_lazily

_FRONT_MATTER_BLOCK = compile_lazily(
    r"^\ufeff?---[ \t]*\r?\n(?P<fields>(?:#.*\n)*[a-z_][\w-]*:.*\n(?:.*\n){0,200}?)---[ \t]*\r?$",
    re.MULTILINE,
)
_FIELD = compile_lazily(r"^(?P<key>\w[\w-]*):[ \t]*(?P<value>.*(?:\n[ \t-].*)*)", re.MULTILINE)
_YAML_SYNTAX = compile_lazily(r"^\s*(?:- |[>|][-+]?\s*$)|\s#\s.*")
"""Matches the parts of a value's line that are only syntax: a list dash, a block indicator or a comment."""
_MAX_START_OFFSET = 1_000
"""How far into the text the front matter may begin. An issue that holds a file may first say where the file is from."""


@dataclass(frozen=True, slots=True)
class FrontMatter:
    """The fields between the two ``---`` at the top of a plan."""

    span: range = range(0)
    """The offsets that the front matter occupies in the text."""
    values: dict[str, list[str]] = field(default_factory=dict)
    """For each key, its value or the entries of its list."""
    spans: dict[str, tuple[int, int]] = field(default_factory=dict)
    """For each key, where its value is written."""

    def get(self, key: str) -> str:
        """Return the value of ``key``, with the entries of a list joined by spaces, or an empty string."""
        return " ".join(self.values.get(key, ()))


def read_front_matter(source: str) -> FrontMatter:
    """Read the front matter of ``source``. The result is empty if there is none."""
    opening = source.find("---", 0, _MAX_START_OFFSET)
    if opening < 0 or re.search(r"^#+ ", source[:opening], re.MULTILINE):
        return FrontMatter()
    block = _FRONT_MATTER_BLOCK.match(source, source.rfind("\n", 0, opening) + 1)
    if block is None:
        return FrontMatter()
    front_matter = FrontMatter(range(*block.span()))
    for field_match in _FIELD.finditer(source, *block.span("fields")):
        key = field_match["key"].lower()
        rows = (
            _YAML_SYNTAX.sub("", row).strip(" \t\r\"'") for row in field_match["value"].split("\n")
        )
        front_matter.values[key] = [row for row in rows if row not in ("", "[]", "null", "~")]
        front_matter.spans[key] = field_match.span("value")
    return front_matter
