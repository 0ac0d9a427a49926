"""Shows a plan as a tree. Open work comes first, in the order of the plan's text."""

from bot.basics.vocabulary import IssueId
from bot.dashboard.paging import FirstRows
from bot.dashboard.plan_views.contents import PlanContents, PlanLine
from bot.features.oversight.review.data import NamedItem
from bot.work.breakdown import PlanPart, PlanTask
from bot.work.reasons import WorkStatus

TOP_LINES_PER_PAGE = 100
"""The most lines of the first level on one page."""
MAX_LINES_PER_ITEM = 20
"""The most lines under one item."""
MAX_TOTAL_LINES = 250
"""The most lines of all levels together."""
MAX_DEPTH = 5
"""The most levels that the tree shows."""
_RANK_OF_ENDED_STATUS: dict[WorkStatus | None, int] = {WorkStatus.DONE: 1, WorkStatus.DROPPED: 2}


class PlanTree(FirstRows[PlanLine]):
    under: NamedItem | None
    outside: FirstRows[PlanLine]
    """What the plan only waits for."""


def build_tree(contents: PlanContents, under: IssueId | None, page: int) -> PlanTree:
    """Build the tree of the parts of the plan, or of its item ``under``."""
    master = contents.plan.master
    filtered_tree = _FilteredTree(contents)
    root = under or master
    start = (page - 1) * TOP_LINES_PER_PAGE
    parts = filtered_tree.parts.get(root, [])
    rows = [contents.describe_part(top_part) for top_part in parts[start : start + TOP_LINES_PER_PAGE]]
    lines_left = MAX_TOTAL_LINES - len(rows)
    queue = [(root, part, row, 1) for part, row in zip(parts[start:], rows, strict=False)]
    for whole, part, row, level in queue:
        children = filtered_tree.list_children(whole, part)
        finished = bool(filtered_tree.rank_part(whole, part))
        may_expand = level < MAX_DEPTH and (not finished or contents.filters)
        shown_children = children[: min(MAX_LINES_PER_ITEM, lines_left)] if may_expand else []
        lines_left -= len(shown_children)
        row["parts"] = [*map(contents.describe_part, shown_children)]
        row["more"] = len(children) - len(shown_children)
        row["matches"] = contents.matches_filters(part)
        row["finished"] = finished
        if not isinstance(part, PlanTask):
            queue += ((part, *pair, level + 1) for pair in zip(shown_children, row["parts"], strict=True))
    outside = [*filter(contents.passes_filters, contents.outside_items)] if (root, page) == (master, 1) else []
    return {
        "under": contents.plan.viewer.describe_item(under) if under else None,
        "rows": rows,
        "more": len(parts[start + TOP_LINES_PER_PAGE :]),
        "outside": {
            "rows": [*map(contents.describe_part, outside[:MAX_LINES_PER_ITEM])],
            "more": len(outside[MAX_LINES_PER_ITEM:]),
        },
    }


class _FilteredTree:
    """The tree of a plan, reduced to the parts that match the filters or contain a match."""

    def __init__(self, contents: PlanContents) -> None:
        self._contents = contents
        self.parts = dict[IssueId, list[PlanPart]]()
        """The remaining parts of each item, sorted by their rank."""
        self._unfinished = set[IssueId]()
        for whole, parts in reversed(contents.parts.items()):
            kept_parts = (part for part in parts if contents.matches_filters(part) or self.list_children(whole, part))
            ranks = {part: self.rank_part(whole, part) for part in kept_parts}
            self.parts[whole] = sorted(ranks, key=ranks.__getitem__)
            if not all(rank for part, rank in ranks.items() if not isinstance(part, PlanTask)):
                self._unfinished.add(whole)

    def list_children(self, whole: IssueId, part: PlanPart) -> list[PlanPart]:
        """Return the parts that are shown under ``part`` where it appears under ``whole``.

        An item that several others contain has its parts under only one of them, so cycles end.
        """
        if isinstance(part, PlanTask) or self._contents.parent[part] != whole:
            return []
        return self.parts.get(part, [])

    def rank_part(self, whole: IssueId, part: PlanPart) -> int:
        """Return the sort rank of ``part``: 0 if it is open or has open items below it, else 1 if done and 2
        if dropped.
        """
        if part in self._unfinished and self.list_children(whole, part):
            return 0
        return _RANK_OF_ENDED_STATUS.get(self._contents.get_status(part), 0)
