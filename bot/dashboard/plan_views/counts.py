"""Counts a plan's work at any depth, and explains how that follows from its progress, which counts only the
first level.
"""

from collections import Counter
from typing import TypedDict

from bot.dashboard.plan_views.contents import PlanContents
from bot.work.breakdown import Place, count_statuses_by_place
from bot.work.reasons import WorkStatus

OPEN_STATUSES = (WorkStatus.READY, WorkStatus.IN_PROGRESS, WorkStatus.IN_REVIEW, WorkStatus.BLOCKED, WorkStatus.ON_HOLD)


class CountBreakdown(TypedDict):
    count: int
    own: int
    shared: int
    below: int
    outside: int


class StatusCount(TypedDict):
    status: str | None
    """None for the tasks that have no issue."""
    count: int


class OpenGroup(TypedDict):
    """The open work that has one place in the plan's count."""

    place: str
    count: int
    parts: list[StatusCount]


class ContentCounts(TypedDict):
    groups: list[OpenGroup]
    statuses: dict[str, int]
    """The open items of all groups together."""
    open: CountBreakdown
    done: CountBreakdown


def count_plan_contents(contents: PlanContents) -> ContentCounts:
    """Count the plan's open and done work, regardless of the filters. The key ``open`` includes the tasks
    that have no issue.
    """
    all_levels = Counter(map(contents.get_status, contents.listed_parts))
    first_level = Counter(map(contents.get_status, contents.parts[contents.plan.master]))
    open_count, first_level_open_count = (
        sum(level[status] for status in (None, *OPEN_STATUSES)) for level in (all_levels, first_level)
    )
    plan_count = contents.plan.rollup.count
    by_place = count_statuses_by_place(contents.plan.rollup.places, contents.work)
    return {
        "groups": [_build_group(place, statuses) for place, statuses in by_place.items() if statuses],
        "statuses": {status.value: all_levels[status] for status in OPEN_STATUSES},
        "open": _break_down_count(
            open_count, first_level_open_count, plan_count.total - plan_count.done, len(contents.outside_items)
        ),
        "done": _break_down_count(all_levels[WorkStatus.DONE], first_level[WorkStatus.DONE], plan_count.done),
    }


def _build_group(place: Place, statuses: Counter[WorkStatus | None]) -> OpenGroup:
    parts: list[StatusCount] = [
        {"status": status and status.value, "count": statuses[status]}
        for status in (*OPEN_STATUSES, None)
        if statuses[status]
    ]
    return {"place": place.value, "count": statuses.total(), "parts": parts}


def _break_down_count(count: int, first_level_count: int, progress_count: int, outside: int = 0) -> CountBreakdown:
    """Break ``count`` down into the keys of the sum ``own`` + ``shared`` + ``below`` + ``outside``.

    ``first_level_count`` differs from ``progress_count`` if an entry names several items.
    """
    return {
        "count": count,
        "own": progress_count,
        "shared": max(first_level_count - progress_count, 0),
        "below": count - first_level_count - outside,
        "outside": outside,
    }
