"""A plan as a tree. Open work comes first, in the order of the plan's text."""

from bot.dashboard.page import Data
from bot.dashboard.plan_views.contents import Contents, Part, Task
from bot.vocabulary import IssueId
from bot.work.status import Status

TOP, BELOW, LINES, LEVELS = 100, 20, 250, 5
"""At most: lines of the first level on a page, lines under one item, all lines, and levels."""
_LAST = {Status.DONE: 1, Status.DROPPED: 2, None: 0}


def tree(contents: Contents, under: IssueId | None, page: int) -> Data:
    """The parts of the plan, or of its item ``under``. ``more`` counts the parts that were left out."""
    master, shown = contents.plan.master, _shown(contents)
    root, start = under or master, (page - 1) * TOP
    parts = shown.get(root, [])
    rows = [contents.line(one) for one in parts[start : start + TOP]]
    left = LINES - len(rows)
    queue = [(root, part, row, 1) for part, row in zip(parts[start:], rows, strict=False)]
    for whole, part, row, level in queue:
        below = _below(whole, part, contents, shown)
        fit = below[: min(BELOW, left)] if level < LEVELS else []
        left -= len(fit)
        row["parts"], row["more"] = [*map(contents.line, fit)], len(below) - len(fit)
        row["matches"] = contents.matches(part)
        row["open"] = bool(contents.filters) or any(_is_open(one, contents) for one in below)
        if not isinstance(part, Task):
            queue += ((part, *one, level + 1) for one in zip(fit, row["parts"], strict=True))
    outside = [*filter(contents.passes, contents.outside)] if (root, page) == (master, 1) else []
    return {
        "under": contents.plan.viewer.item(under) if under else None,
        "rows": rows,
        "more": len(parts[start + TOP :]),
        "outside": {"rows": [*map(contents.line, outside[:BELOW])], "more": len(outside[BELOW:])},
    }


def _shown(contents: Contents) -> dict[IssueId, list[Part]]:
    """For each item, its parts that match the filters or contain a match."""
    shown: dict[IssueId, list[Part]] = {}
    for whole, parts in reversed(contents.parts.items()):
        kept = (
            one for one in parts if contents.matches(one) or _below(whole, one, contents, shown)
        )
        shown[whole] = sorted(kept, key=lambda one: _LAST.get(contents.status(one), 0))
    return shown


def _below(
    whole: IssueId, part: Part, contents: Contents, shown: dict[IssueId, list[Part]]
) -> list[Part]:
    """An item that several others contain has its parts under only one of them, so cycles end."""
    if isinstance(part, Task) or contents.parent[part] != whole:
        return []
    return shown.get(part, [])


def _is_open(part: Part, contents: Contents) -> bool:
    return not _LAST.get(contents.status(part))
