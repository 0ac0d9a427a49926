"""Finds the rows of a diff at which remarks and comments stand. Templates call it with their plain data."""

from collections.abc import Iterable

from bot.dashboard.page import PageData
from bot.github.files.patch_lines import MAX_CODE_LENGTH, PatchLine, find_same_line

_SIGNS = {"added": "+", "removed": "-", "context": " "}


def index_lines(file: PageData) -> dict[PatchLine, int]:
    """Return the lines of code of a ``FileDiff``, each with the index of its row."""
    indexes = {}
    for index, row in enumerate(file["lines"]):
        if sign := _SIGNS.get(row["kind"]):
            code = "".join(text for _, text in row["parts"])[:MAX_CODE_LENGTH]
            indexes[PatchLine(sign, row["new"] or row["old"], code)] = index
    return indexes


def place_remarks(
    rows: Iterable[PageData], diff: PageData, file: PageData
) -> dict[int, list[PageData]]:
    """Return the ``RemarkRow``s that are on lines of ``file``, by the index of that line's row."""
    placed: dict[int, list[PageData]] = {}
    indexes = None
    for row in rows:
        line = row["remark"]["line"]
        if not line or (row["remark"]["pull"], line["path"]) != (diff["pull"], file["filename"]):
            continue
        if row["is_outdated"] and line["commit"] != diff["commit"]:
            continue
        indexes = indexes or index_lines(file)
        wanted = PatchLine("-" if line["on_base"] else "+", line["number"], line["code"])
        if found := find_same_line(wanted, indexes):
            placed.setdefault(indexes[found], []).append(row)
    return placed
