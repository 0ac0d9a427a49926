"""A plan as a board: a column for each status, and one for the tasks that have no issue."""

from itertools import starmap

from bot.dashboard.page import Data
from bot.dashboard.plan_views.contents import Contents, Part, Task
from bot.work.reasons import Status

CARDS = 20
ENDED = 8
LISTED = 100
"""The most cards of a column: usually, if it is done or dropped, and on a page filtered by its status."""
COLUMNS = (
    *(None, Status.READY, Status.IN_PROGRESS, Status.IN_REVIEW),
    *(Status.BLOCKED, Status.ON_HOLD, Status.DONE, Status.DROPPED),
)


def board(contents: Contents, page: int) -> Data:
    """Ready items are in the order of ``ecos ready``, the longest waits first, and the newest of what has ended."""
    columns: dict[Status | None, list[Part]] = {status: [] for status in COLUMNS}
    for part in filter(contents.matches, contents.listed):
        columns[contents.status(part)].append(part)

    def card(part: Part) -> Data:
        outside = not isinstance(part, Task) and part not in contents.parent
        return contents.line(part) | {"outside": outside}

    def column(status: Status | None, found: list[Part]) -> Data:
        start = 0
        size = ENDED if status in (Status.DONE, Status.DROPPED) else CARDS
        if contents.filters.status:
            start = (page - 1) * LISTED
            size = LISTED
        return {
            "status": status and status.value,
            "count": len(found),
            "rows": [*map(card, found[start : start + size])],
            "more": len(found[start + size :]),
        }

    return {"columns": [*starmap(column, columns.items())]}
