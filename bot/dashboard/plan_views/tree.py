"""A plan as a tree. Open work comes first, in the order of the plan's text."""

from bot.dashboard.page import Data
from bot.dashboard.plan_views.contents import Contents, Part, Task
from bot.vocabulary import IssueId
from bot.work.reasons import Status

TOP = 100
BELOW = 20
LINES = 250
LEVELS = 5
"""At most: lines of the first level on a page, lines under one item, all lines, and levels."""
_LAST: dict[Status | None, int] = {Status.DONE: 1, Status.DROPPED: 2}


def tree(contents: Contents, under: IssueId | None, page: int) -> Data:
    """The parts of the plan, or of its item ``under``. ``more`` counts the parts that were left out.

    A row is ``finished`` if it has ended, with all that it contains.
    """
    master = contents.plan.master
    shown = _Shown(contents)
    root = under or master
    start = (page - 1) * TOP
    parts = shown.parts.get(root, [])
    rows = [contents.line(one) for one in parts[start : start + TOP]]
    left = LINES - len(rows)
    queue = [(root, part, row, 1) for part, row in zip(parts[start:], rows, strict=False)]
    for whole, part, row, level in queue:
        below = shown.below(whole, part)
        finished = bool(shown.rank(whole, part))
        deeper = level < LEVELS and (not finished or contents.filters)
        fit = below[: min(BELOW, left)] if deeper else []
        left -= len(fit)
        row["parts"] = [*map(contents.line, fit)]
        row["more"] = len(below) - len(fit)
        row["matches"] = contents.matches(part)
        row["finished"] = finished
        if not isinstance(part, Task):
            queue += ((part, *one, level + 1) for one in zip(fit, row["parts"], strict=True))
    outside = [*filter(contents.passes, contents.outside)] if (root, page) == (master, 1) else []
    return {
        "under": contents.plan.viewer.item(under) if under else None,
        "rows": rows,
        "more": len(parts[start + TOP :]),
        "outside": {"rows": [*map(contents.line, outside[:BELOW])], "more": len(outside[BELOW:])},
    }


class _Shown:
    """``parts``: of each item, those that match the filters or contain a match, by their rank."""

    def __init__(self, contents: Contents) -> None:
        self._contents = contents
        self.parts = dict[IssueId, list[Part]]()
        self._unfinished = set[IssueId]()
        for whole, parts in reversed(contents.parts.items()):
            kept = (one for one in parts if contents.matches(one) or self.below(whole, one))
            ranks = {one: self.rank(whole, one) for one in kept}
            self.parts[whole] = sorted(ranks, key=ranks.__getitem__)
            if not all(rank for one, rank in ranks.items() if not isinstance(one, Task)):
                self._unfinished.add(whole)

    def below(self, whole: IssueId, part: Part) -> list[Part]:
        """An item that several others contain has its parts under only one of them, so cycles end."""
        if isinstance(part, Task) or self._contents.parent[part] != whole:
            return []
        return self.parts.get(part, [])

    def rank(self, whole: IssueId, part: Part) -> int:
        """0 for what is open, or has open items below it."""
        if part in self._unfinished and self.below(whole, part):
            return 0
        return _LAST.get(self._contents.status(part), 0)
