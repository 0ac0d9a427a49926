"""Reads the fields between two ``---`` at the top of a plan.

People write them by hand, and often not as valid YAML. So it reads only ``key: value`` and lists, line by line.
"""

import re

from msgspec import field

from bot.basics.front_matter import find_front_matter
from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily

_FIRST_FIELD = compile_lazily(r"(?:#.*\n)*[a-z_][\w-]*:")
_MAX_LINES = 600
_FIELD = compile_lazily(r"^(?P<key>\w[\w-]*):[ \t]*(?P<value>.*(?:\n[ \t-].*)*)", re.MULTILINE)
_YAML_SYNTAX = compile_lazily(r"^\s*(?:- |[>|][-+]?\s*$)|\s#\s.*")
"""Matches the parts of a value's line that are only syntax: a list dash, a block indicator or a comment."""
_LIST_DASH = compile_lazily(r"^(?P<indent> *)- +", re.MULTILINE)
_TASK_LIST_KEYS = ("todos", "todo", "tasks", "tâches", "taches")
_TASK_TEXT_KEYS = ("content", "title", "titre", "task", "name", "text", "description")
_TASK_NEEDS_KEYS = ("dependencies", "depends_on", "needs")
_MAX_START_OFFSET = 1_000
"""How far into the text the front matter may begin. An issue that holds a file may first say where the file is from."""


class FrontMatter(Record):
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


class FrontMatterTask(Record):
    """One entry of a list of tasks in the front matter."""

    span: range
    words: str
    id: str
    status: str
    needs: tuple[str, ...] | None
    """The ids of the tasks that it waits for, or None if it does not say."""


def read_front_matter(source: str) -> FrontMatter:
    """Read the front matter of ``source``. The result is empty if there is none."""
    opening = source.find("---", 0, _MAX_START_OFFSET)
    if opening < 0 or re.search(r"^#+ ", source[:opening], re.MULTILINE):
        return FrontMatter()
    start = source.rfind("\n", 0, opening) + 1
    block = find_front_matter(source, start)
    if block is None or block.end_offset is None:
        return FrontMatter()
    # Prose between two rules, such as "Note: …", may have steps, which would be lost.
    if not _FIRST_FIELD.match(block.text) or block.text.count("\n") > _MAX_LINES:
        return FrontMatter()
    front_matter = FrontMatter(range(start, block.end_offset))
    for field_match in _FIELD.finditer(source, block.text_offset, block.text_offset + len(block.text)):
        key = field_match["key"].lower()
        rows = (_YAML_SYNTAX.sub("", row).strip(" \t\r\"'") for row in field_match["value"].split("\n"))
        front_matter.values[key] = [row for row in rows if row not in ("", "[]", "null", "~")]
        front_matter.spans[key] = field_match.span("value")
    return front_matter


def read_front_matter_tasks(source: str) -> list[FrontMatterTask]:
    """Read the entries of a list such as ``todos`` or ``tasks`` in the front matter of ``source``."""
    spans = read_front_matter(source).spans
    start, end = next((spans[key] for key in _TASK_LIST_KEYS if key in spans), (0, 0))
    dashes = [*_LIST_DASH.finditer(source, start, end)]
    dashes = [dash for dash in dashes if dash["indent"] == dashes[0]["indent"]]
    ends = [*(dash.start() - 1 for dash in dashes[1:]), end]
    tasks = (_read_task(source, dash, stop) for dash, stop in zip(dashes, ends, strict=False))
    return [task for task in tasks if task.words]


def _read_task(source: str, dash: re.Match[str], end: int) -> FrontMatterTask:
    """Read the entry of a list that begins with ``dash``. It has fields, or only words."""
    text = re.sub(rf"\n {{0,{len(dash[0])}}}", "\n", source[dash.end() : end])
    fields = {match["key"].lower(): _join_rows(match["value"]) for match in _FIELD.finditer(text)}
    words = next(filter(None, map(fields.get, _TASK_TEXT_KEYS)), "")
    needs = next((fields[key] for key in _TASK_NEEDS_KEYS if key in fields), None)
    return FrontMatterTask(
        span=range(dash.end(), end),
        words=words or fields.get("id") or _join_rows(text),
        id=fields.get("id", ""),
        status=fields.get("status", ""),
        needs=None if needs is None else tuple(re.findall(r"\w[\w.-]*", needs)),
    )


def _join_rows(value: str) -> str:
    """Return a value of one or more rows as one line, without the quotes around it."""
    words = " ".join(_YAML_SYNTAX.sub("", row).strip() for row in value.split("\n")).strip()
    is_quoted = words.startswith(('"', "'")) and words.endswith(words[0])
    return words[1:-1].replace('\\"', '"') if is_quoted else words
