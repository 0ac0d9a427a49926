"""Finds the rows of a diff at which feedback and comments stand. Templates call it with their plain data."""

from collections.abc import Iterable, Sequence

from bot.dashboard.page import PageData
from bot.github.files.patch_lines import MAX_CODE_LENGTH, PatchLine

_SIGNS = {"added": "+", "removed": "-", "context": " "}


def index_lines(file: PageData) -> dict[PatchLine, int]:
    """Return the lines of code of a ``FileDiff``, each with the index of its row."""
    indexes = {}
    for index, row in enumerate(file["lines"]):
        if sign := _SIGNS.get(row["kind"]):
            code = "".join(text for _, text in row["parts"])[:MAX_CODE_LENGTH]
            indexes[PatchLine(sign, row["new"] or row["old"], code)] = index
    return indexes


def place_feedback(rows: Iterable[PageData], diff: PageData, file: PageData) -> dict[int, list[PageData]]:
    """Return the ``FeedbackRow``s that are on lines of ``file``, by the index of that line's row.

    Number and text must both match, since a file may have the same text in many places.
    """
    placed: dict[int, list[PageData]] = {}
    indexes = None
    for row in rows:
        line = row["remark"]["line"]
        if not line or (row["remark"]["pull"], line["path"]) != (diff["pull"], file["filename"]):
            continue
        if row["is_outdated"] and line["commit"] != diff["commit"]:
            continue
        is_other_commit = line["commit"] != diff["commit"]
        number = (row["current_number"] if is_other_commit else None) or line["number"]
        indexes = indexes or index_lines(file)
        for sign in ("-",) if line["on_base"] else ("+", " "):
            index = indexes.get(PatchLine(sign, number, line["code"]))
            if index is not None:
                placed.setdefault(index, []).append(row)
    return placed


def list_unplaced_feedback(rows: Sequence[PageData], diffs: Iterable[PageData]) -> list[PageData]:
    """Return the ``FeedbackRow``s that stand at no line of an open file of ``diffs``."""
    placed = [
        row
        for diff in diffs
        for file in diff["files"]
        if not (file["folded"] or file["viewed"])
        for on_line in place_feedback(rows, diff, file).values()
        for row in on_line
    ]
    return [row for row in rows if row not in placed]
