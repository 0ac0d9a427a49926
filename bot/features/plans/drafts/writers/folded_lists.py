"""Renders the lists of a comparison within a number of words. It folds what does not fit, and drops nothing. Pure."""

from collections import Counter
from collections.abc import Mapping, Sequence

from bot.crews.item_results import PlanItemStatus
from bot.features.plans.drafts.writers.result_rows import ResultRow
from bot.text.templates import TemplateMacros

RowsByStatus = Mapping[PlanItemStatus, Sequence[ResultRow]]

_URGENT_STATUSES = (
    PlanItemStatus.CONTRADICTION,
    PlanItemStatus.DOUBT,
    PlanItemStatus.MISSING,
    PlanItemStatus.PERHAPS,
    PlanItemStatus.PARTLY,
)
_DISAGREEMENTS = (PlanItemStatus.CONTRADICTION, PlanItemStatus.DOUBT)
ROWS_OF_DISAGREEMENTS_PER_TURN = 5
"""How many disagreements are shown for each row of another urgent list. A reader can settle these at once."""


def render_lists(rows_by_status: RowsByStatus, max_words: int, say: TemplateMacros) -> dict[PlanItemStatus, str]:
    """Render the rows of each status under its heading.

    What is done is always folded. If the others have more than ``max_words``, their notes are folded, and then the
    last rows of each list, unless that is only one.
    """
    headings = {status: say.finding(finding=status.value) for status in rows_by_status}
    open_lists: RowsByStatus = {
        status: rows for status, rows in rows_by_status.items() if status is not PlanItemStatus.DONE
    }
    # Each list may end with the line of a fold.
    words_left = max_words - count_words(*headings.values(), *(say.other_work(count=0) for _ in headings))
    fits_whole = count_words(*(row.whole for rows in open_lists.values() for row in rows)) <= words_left
    shown_counts = _count_rows_that_fit(open_lists, words_left)
    lists: dict[PlanItemStatus, str] = {}
    for status, rows in rows_by_status.items():
        shown_count = len(open_lists.get(status, ())) if fits_whole else shown_counts[status]
        if not shown_count:
            lists[status] = _render_fold(f"<b>{headings[status]}</b> ({len(rows)})", rows)
            continue
        if shown_count == len(rows) - 1:  # The line of a fold would only take the place of that row.
            shown_count += 1
        shown_rows = (row.whole if fits_whole else row.short for row in rows[:shown_count])
        lists[status] = "\n".join((f"**{headings[status]}**\n", *shown_rows))
        if folded_rows := rows[shown_count:]:
            lists[status] += f"\n\n{_render_fold(say.other_work(count=len(folded_rows)), folded_rows)}"
    return lists


def _count_rows_that_fit(rows_by_status: RowsByStatus, max_words: int) -> Counter[PlanItemStatus]:
    """Count how many rows of each list fit with folded notes. The urgent lists take turns, and then the others do."""
    places = [(status, position) for status, rows in rows_by_status.items() for position in range(len(rows))]

    def find_turn(status: PlanItemStatus, position: int) -> int:
        return position // ROWS_OF_DISAGREEMENTS_PER_TURN if status in _DISAGREEMENTS else position

    places.sort(key=lambda place: (place[0] not in _URGENT_STATUSES, find_turn(*place)))
    shown_counts = Counter[PlanItemStatus]()
    for status, position in places:
        max_words -= count_words(rows_by_status[status][position].short_without_notes)
        if max_words < 0:
            break
        shown_counts[status] += 1
    return shown_counts


def _render_fold(summary: str, rows: Sequence[ResultRow]) -> str:
    return "\n".join((f"<details><summary>{summary}</summary>\n", *(row.whole for row in rows), "\n</details>"))


def count_words(*texts: str) -> int:
    return sum(len(text.split()) for text in texts)
