"""When a plan last made progress, and whether it is live, dormant or empty. Every list of plans is ordered by this."""

from collections.abc import Iterable, Iterator, Mapping
from enum import StrEnum

from bot.frozen import dataclass
from bot.record.snapshots import ItemSnapshot
from bot.state.feature_tables.activity import moved_at
from bot.state.feature_tables.claims import CLAIMS
from bot.vocabulary import DAY, Instant, IssueId
from bot.work.plan import contained, progress
from bot.work.reasons import Status
from bot.work.status import Work

DORMANT_WEEKS = 8
"""A plan is dormant once none of its work was finished, started or added for so many weeks."""


class Liveness(StrEnum):
    """The kinds of plans, in the order in which they are listed."""

    LIVE = "live"
    DORMANT = "dormant"
    EMPTY = "empty"
    """It has no work but dropped pieces, and depends on nothing."""
    CLOSED = "closed"


@dataclass(frozen=True, slots=True)
class PlanActivity:
    liveness: Liveness
    progressed_at: Instant | None
    """When work was last finished or started, if ever."""
    planned_at: Instant
    """When the plan was filed, or last got new work."""


def order_plans(activities: Mapping[IssueId, PlanActivity]) -> list[IssueId]:
    """Sort plans by kind, then the latest progress first. One without progress counts from when it was planned."""

    def rank_plan(plan: IssueId) -> tuple[int, int, bool, IssueId]:
        activity = activities[plan]
        kind = list(Liveness).index(activity.liveness)
        latest = activity.progressed_at or activity.planned_at
        return kind, -latest, activity.progressed_at is None, plan

    return sorted(activities, key=rank_plan)


def assess_activity(plan: IssueId, work: Work) -> PlanActivity:
    """Judge the known item ``plan`` by its work at any depth, and by what that depends on."""
    items = _collect_items(plan, work)
    progressed_at = max((at for item in items for at in _progress_times(item, work)), default=None)
    snapshot = work.state.items[plan]
    own_progress = progress(plan, work)
    planned_at = max(item.created_at for item in (snapshot, *items))
    if any(task.ticked for task in own_progress.tasks):
        # A tick has no date of its own, so any change of the plan may have been one.
        planned_at = max(planned_at, moved_at(snapshot, work.state))
    idle_days = work.today - max(planned_at, progressed_at or 0) // DAY
    if not work.is_open(plan):
        liveness = Liveness.CLOSED
    elif not (own_progress.total or work.dependencies(plan) or work.obstacles(plan)):
        liveness = Liveness.EMPTY
    elif idle_days >= 7 * DORMANT_WEEKS:
        liveness = Liveness.DORMANT
    else:
        liveness = Liveness.LIVE
    return PlanActivity(liveness, progressed_at, planned_at)


def find_closed_parts_of_dropped(items: Iterable[IssueId], work: Work) -> set[IssueId]:
    """Return the closed work of the dropped ``items``. It is no longer in the plan, but still shows its pace."""
    dropped = (item for item in items if work.end(item) is Status.DROPPED)
    return {part for item in dropped for part in contained(item, work) if not work.is_open(part)}


def _collect_items(plan: IssueId, work: Work) -> list[ItemSnapshot]:
    """Return the work of ``plan``, with the dependencies and pull requests of all that is open in it."""
    inside = contained(plan, work)
    items = {*inside, *find_closed_parts_of_dropped(inside, work)}
    for item in filter(work.is_open, (plan, *inside)):
        near = work.near(item)
        items.update(near.closed_by, near.implemented_by)
        items.update(dependency.item for dependency in work.dependencies(item))
    return list(filter(None, map(work.state.items.get, items)))


def _progress_times(item: ItemSnapshot, work: Work) -> Iterator[Instant]:
    """Yield when ``item`` was finished or started. Comments, labels and dropping it are no progress."""
    if work.end(item.id) is Status.DONE:
        yield work.state.since.get(item.id, item.updated_at)
    elif item.is_open_pull:
        yield item.created_at
    elif claim := CLAIMS.of(work.state).get(item.id):
        yield claim.began or claim.seen
