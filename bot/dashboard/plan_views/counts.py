"""How much a plan contains at any depth, and how that follows from its progress, which counts only the first level."""

from collections import Counter

from bot.dashboard.page import Data
from bot.dashboard.plan_views.contents import Contents
from bot.work.reasons import Status

OPEN = (Status.READY, Status.IN_PROGRESS, Status.IN_REVIEW, Status.BLOCKED, Status.ON_HOLD)


def counts(contents: Contents) -> Data:
    """Filters do not change them. ``open`` includes the tasks that have no issue."""
    found = Counter(map(contents.status, contents.listed))
    first = Counter(map(contents.status, contents.parts[contents.plan.master]))
    left, first_left = (sum(level[one] for one in (None, *OPEN)) for level in (found, first))
    progress = contents.plan.rollup.progress
    return {
        "statuses": {one.value: found[one] for one in OPEN},
        "open": _sum(left, first_left, progress.total - progress.done, len(contents.outside)),
        "done": _sum(found[Status.DONE], first[Status.DONE], progress.done),
    }


def _sum(count: int, first: int, own: int, outside: int = 0) -> Data:
    """``count`` is ``own`` + ``shared`` - ``repeated`` + ``below`` + ``outside``.

    The ``first`` level differs from the progress if an entry names several items, or several name one pull request.
    """
    return {
        "count": count,
        "own": own,
        "shared": max(first - own, 0),
        "repeated": max(own - first, 0),
        "below": count - first - outside,
        "outside": outside,
    }
