"""Sorts a plan's work by where it stands in the plan's count. Every view of a plan asks here.

Each open item and task has one place, so the numbers of a place add up to the figure that the count gives for it.
"""

from collections import Counter
from collections.abc import Mapping
from enum import StrEnum
from typing import NamedTuple, TypedDict

from bot.basics.vocabulary import IssueId
from bot.record.fact import PlanEntry
from bot.work.count import PlanCount, list_open_entries_by_plan
from bot.work.plan import Piece, find_contained_work, find_remaining_items
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel

_STATUS_PRECEDENCE = (
    WorkStatus.IN_PROGRESS,
    WorkStatus.READY,
    WorkStatus.IN_REVIEW,
    WorkStatus.BLOCKED,
    WorkStatus.ON_HOLD,
    WorkStatus.DONE,
    WorkStatus.DROPPED,
)
"""A task that names several items has the first of these statuses that one of them has."""


class PlanTask(NamedTuple):
    """An entry of a plan that stands for no issue or pull request."""

    of: IssueId
    """The plan that has the entry."""
    entry: PlanEntry


PlanPart = IssueId | PlanTask


class Place(StrEnum):
    """Where an item or a task stands in "19 of 28 done, plus 2 open tasks". The values are public."""

    COUNTED = "counted"
    """It is one of the 28."""
    BESIDE = "beside"
    """It is one of the 2."""
    NESTED = "nested"
    """It is a part of one of the 28, such as a sub-issue of an issue."""
    OUTSIDE = "outside"
    """It is no work of the plan, but blocks some."""


class OpenParts(TypedDict):
    """The open work in a plan's total, by status. With the work that is done, it adds up to the total."""

    blocked: int
    in_progress: int
    in_review: int
    ready: int
    on_hold: int
    unfiled: int


class WorkApart(TypedDict):
    """The work that a plan's total does not count."""

    tasks: int
    subtasks: int
    blockers: int
    dropped: int


def get_part_status(part: PlanPart, work: WorkModel) -> WorkStatus | None:
    """Return the status of ``part``. An open task has none, since nobody can work on it before it has an issue."""
    if isinstance(part, PlanTask):
        return WorkStatus.DONE if part.entry.ticked else None
    return work.get_status(part)


def list_counted_parts(plan: IssueId, count: PlanCount, work: WorkModel) -> list[PlanPart]:
    """List one item or task for each piece of ``count``: the one that gives the piece its status."""
    return [_choose_part(plan, piece, work) for piece in count.pieces]


def _choose_part(plan: IssueId, piece: Piece, work: WorkModel) -> PlanPart:
    if piece.entry and not piece.items:
        return PlanTask(plan, piece.entry)
    return min(piece.items, key=lambda item: _STATUS_PRECEDENCE.index(work.get_status(item)))


def place_open_work(plan: IssueId, count: PlanCount, work: WorkModel) -> dict[PlanPart, Place]:
    """Map each open item and task of ``plan`` at any depth, and each of their open blockers, to its place."""
    own_items = count.items.union(find_contained_work(plan, work))
    open_items = find_remaining_items(plan, work).union(filter(work.counts_as_open, count.items)) - {plan}
    open_items -= _find_pulls_shown_as_their_issues(open_items | {plan}, work)
    places: dict[PlanPart, Place] = {
        item: Place.NESTED if item in own_items else Place.OUTSIDE for item in sorted(open_items)
    }
    places.update(dict.fromkeys(count.also_open_items, Place.BESIDE))
    for whole, entries in list_open_entries_by_plan(plan, work).items():
        place = Place.BESIDE if whole == plan else Place.NESTED
        places.update((PlanTask(whole, entry), place) for entry in entries)
    open_pieces = count.list_pieces_with_status(None)
    places.update((_choose_part(plan, piece, work), Place.COUNTED) for piece in open_pieces)
    return places


def _find_pulls_shown_as_their_issues(items: set[IssueId], work: WorkModel) -> set[IssueId]:
    """Find the open pull requests that implement one of ``items``, other than a master issue, and block none."""
    pulls = {pull for item in items - work.masters for pull in work.get_neighbours(item).implemented_by}
    if not pulls:
        return pulls
    blockers = {blocker.item for item in items for blocker in work.find_blockers(item)}
    return set(filter(work.is_open, pulls - blockers))


def count_statuses_by_place(
    places: Mapping[PlanPart, Place], work: WorkModel
) -> dict[Place, Counter[WorkStatus | None]]:
    counts = {place: Counter[WorkStatus | None]() for place in Place}
    for part, place in places.items():
        counts[place][get_part_status(part, work)] += 1
    return counts


def count_open_parts(places: Mapping[PlanPart, Place], work: WorkModel) -> OpenParts:
    counted = count_statuses_by_place(places, work)[Place.COUNTED]
    return {
        "blocked": counted[WorkStatus.BLOCKED],
        "in_progress": counted[WorkStatus.IN_PROGRESS],
        "in_review": counted[WorkStatus.IN_REVIEW],
        "ready": counted[WorkStatus.READY],
        "on_hold": counted[WorkStatus.ON_HOLD],
        "unfiled": counted[None],
    }


def count_work_apart(places: Mapping[PlanPart, Place], count: PlanCount) -> WorkApart:
    sizes = Counter(places.values())
    return {
        "tasks": sizes[Place.BESIDE],
        "subtasks": sizes[Place.NESTED],
        "blockers": sizes[Place.OUTSIDE],
        "dropped": count.dropped,
    }
