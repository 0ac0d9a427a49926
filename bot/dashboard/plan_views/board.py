"""Shows a plan as a board, with a column for each status and one for the tasks that have no issue."""

from itertools import starmap
from typing import TypedDict

from bot.dashboard.paging import FirstRows
from bot.dashboard.plan_views.contents import PlanContents, PlanLine, PlanPart, PlanTask
from bot.work.reasons import WorkStatus

MAX_CARDS_PER_COLUMN = 20
"""The most cards that a column usually shows."""
MAX_CARDS_PER_ENDED_COLUMN = 8
"""The most cards that the columns of done and of dropped work show."""
CARDS_PER_FILTERED_PAGE = 100
"""The most cards that a column shows on a page that is filtered by its status."""
COLUMN_STATUSES = (
    *(None, WorkStatus.READY, WorkStatus.IN_PROGRESS, WorkStatus.IN_REVIEW),
    *(WorkStatus.BLOCKED, WorkStatus.ON_HOLD, WorkStatus.DONE, WorkStatus.DROPPED),
)


class BoardColumn(FirstRows[PlanLine]):
    status: str | None
    """None for the tasks that have no issue."""
    count: int


class Board(TypedDict):
    columns: list[BoardColumn]


def build_board(contents: PlanContents, page: int) -> Board:
    """Build the columns of a plan's board.

    Ready items are in the order of ``ecos ready``. Of the waiting items the longest wait comes first, and of
    the ended items the newest.
    """
    columns: dict[WorkStatus | None, list[PlanPart]] = {status: [] for status in COLUMN_STATUSES}
    for part in filter(contents.matches_filters, contents.listed_parts):
        columns[contents.get_status(part)].append(part)

    def build_card(part: PlanPart) -> PlanLine:
        card = contents.describe_part(part)
        card["outside"] = not isinstance(part, PlanTask) and part not in contents.parent
        return card

    def build_column(status: WorkStatus | None, column_parts: list[PlanPart]) -> BoardColumn:
        start = 0
        size = MAX_CARDS_PER_ENDED_COLUMN if status in (WorkStatus.DONE, WorkStatus.DROPPED) else MAX_CARDS_PER_COLUMN
        if contents.filters.status:
            start = (page - 1) * CARDS_PER_FILTERED_PAGE
            size = CARDS_PER_FILTERED_PAGE
        return {
            "status": status and status.value,
            "count": len(column_parts),
            "rows": [*map(build_card, column_parts[start : start + size])],
            "more": len(column_parts[start + size :]),
        }

    return {"columns": [*starmap(build_column, columns.items())]}
