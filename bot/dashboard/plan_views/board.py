"""Shows a plan as a board, with a column for each status and one for the tasks that have no issue."""

from itertools import chain, starmap
from typing import TypedDict

from bot.dashboard.paging import FirstRows
from bot.dashboard.plan_views.contents import PlanContents, PlanLine
from bot.work.breakdown import Place, PlanPart
from bot.work.reasons import WorkStatus

MAX_CARDS_PER_COLUMN = 20
"""The most cards of one place that a column usually shows."""
MAX_CARDS_PER_ENDED_COLUMN = 8
"""The most cards of one place that the columns of done and of dropped work show."""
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
    places: dict[str, int]
    """The parts of ``count`` by the values of ``Place``."""


class Board(TypedDict):
    columns: list[BoardColumn]


def build_board(contents: PlanContents, page: int) -> Board:
    """Build the columns of a plan's board.

    Ready items are in the order of ``ecos ready``. Of the blocked items the longest wait comes first, and of
    the ended items the newest.
    """
    columns: dict[WorkStatus | None, list[PlanPart]] = {status: [] for status in COLUMN_STATUSES}
    for part in filter(contents.matches_filters, contents.listed_parts):
        columns[contents.get_status(part)].append(part)

    def build_card(part: PlanPart) -> PlanLine:
        card = contents.describe_part(part)
        place = contents.get_place(part)
        card["place"] = place.value
        card["outside"] = place is Place.OUTSIDE
        return card

    def build_column(status: WorkStatus | None, column_parts: list[PlanPart]) -> BoardColumn:
        by_place = {place: [part for part in column_parts if contents.get_place(part) is place] for place in Place}
        if contents.filters.status:
            remaining = [*chain(*by_place.values())][(page - 1) * CARDS_PER_FILTERED_PAGE :]
            shown = remaining[:CARDS_PER_FILTERED_PAGE]
        else:
            has_ended = status in (WorkStatus.DONE, WorkStatus.DROPPED)
            size = MAX_CARDS_PER_ENDED_COLUMN if has_ended else MAX_CARDS_PER_COLUMN
            remaining = column_parts
            shown = [part for parts in by_place.values() for part in parts[:size]]
        return {
            "status": status and status.value,
            "count": len(column_parts),
            "places": {place.value: len(parts) for place, parts in by_place.items()},
            "rows": [*map(build_card, shown)],
            "more": len(remaining) - len(shown),
        }

    return {"columns": [*starmap(build_column, columns.items())]}
