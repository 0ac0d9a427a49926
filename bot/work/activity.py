"""Determines when a plan last made progress, and whether it is live, dormant or empty.

Every list of plans is sorted by this.
"""

from collections.abc import Iterable, Iterator, Mapping
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import DAY, Instant, IssueId
from bot.record.snapshots import ItemSnapshot
from bot.state.feature_tables.activity import get_last_activity_time
from bot.state.feature_tables.approvals import EDITS
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.plans import TRACKING_TIMES
from bot.state.imports import get_link_times_known_since
from bot.work.count import count_plan
from bot.work.plan import compute_progress, find_contained_work
from bot.work.reasons import WorkStatus
from bot.work.reverts import is_revert
from bot.work.status import WorkModel

DORMANT_AFTER_WEEKS = 8
"""A plan is dormant once nobody has planned in it, or finished or started work of it, for this many weeks."""


class PlanLiveness(StrEnum):
    """How active a plan is. The members are in the order in which plans are listed."""

    LIVE = "live"
    DORMANT = "dormant"
    EMPTY = "empty"
    """The plan has no work except dropped pieces, and depends on nothing."""
    CLOSED = "closed"


class PlanActivity(Record):
    """How active a plan is, and when it last made progress or got new work."""

    liveness: PlanLiveness
    progressed_at: Instant | None
    """When work was last finished or started, if ever."""
    planned_at: Instant
    """When the plan was last filed, tracked or edited, or got more work."""


def sort_plans_by_activity(activities: Mapping[IssueId, PlanActivity]) -> list[IssueId]:
    """Sort plans by liveness, and then by their latest progress, the most recent first.

    For a plan without progress, the time at which it was planned is used instead.
    """

    def compute_sort_key(plan: IssueId) -> tuple[int, int, bool, IssueId]:
        activity = activities[plan]
        liveness_rank = list(PlanLiveness).index(activity.liveness)
        latest_activity = activity.progressed_at or activity.planned_at
        return liveness_rank, -latest_activity, activity.progressed_at is None, plan

    return sorted(activities, key=compute_sort_key)


def assess_plan_activity(plan: IssueId, work: WorkModel) -> PlanActivity:
    """Return how active ``plan`` is, judged by its work at any depth and by what that work depends on.

    ``plan`` must be an item that the state knows.
    """
    items = _collect_items_that_show_plan_activity(plan, work)
    progressed_at = max(
        (progress_time for item in items for progress_time in _find_progress_times(item, work)), default=None
    )
    snapshot = work.state.items[plan]
    own_progress = compute_progress(plan, work)
    planned_at = max(_find_planning_times(snapshot, items, work))
    if any(task.ticked for task in own_progress.tasks_without_issue):
        # A tick has no date of its own, so any change of the plan may have been one.
        planned_at = max(planned_at, get_last_activity_time(snapshot, work.state))
    idle_days = work.today - max(planned_at, progressed_at or 0) // DAY
    if not work.is_open(plan):
        liveness = PlanLiveness.CLOSED
    elif not (
        count_plan(plan, work).total or work.find_direct_dependencies(plan) or work.find_reasons_against_closing(plan)
    ):
        liveness = PlanLiveness.EMPTY
    elif idle_days >= 7 * DORMANT_AFTER_WEEKS:
        liveness = PlanLiveness.DORMANT
    else:
        liveness = PlanLiveness.LIVE
    return PlanActivity(liveness, progressed_at, planned_at)


def find_closed_parts_of_dropped_items(items: Iterable[IssueId], work: WorkModel) -> set[IssueId]:
    """Return the closed work inside those of ``items`` that were dropped.

    That work is no longer in the plan, but it still shows how fast the plan advances.
    """
    dropped = (item for item in items if work.get_final_status(item) is WorkStatus.DROPPED)
    return {part for item in dropped for part in find_contained_work(item, work) if not work.is_open(part)}


def _collect_items_that_show_plan_activity(plan: IssueId, work: WorkModel) -> list[ItemSnapshot]:
    """Return the items whose changes count as activity of ``plan``.

    These are its work, and the dependencies and pull requests of the plan and of each open piece of its work.
    """
    contained_items = find_contained_work(plan, work)
    items = {*contained_items, *find_closed_parts_of_dropped_items(contained_items, work)}
    for item in filter(work.is_open, (plan, *contained_items)):
        neighbours = work.get_neighbours(item)
        items.update(neighbours.closed_by, neighbours.implemented_by)
        items.update(dependency.item for dependency in work.find_direct_dependencies(item))
    return list(filter(None, map(work.state.items.get, items)))


def _find_planning_times(plan: ItemSnapshot, items: Iterable[ItemSnapshot], work: WorkModel) -> Iterator[Instant]:
    """Yield the times at which ``plan`` was tracked or edited, and at which it or its ``items`` were filed,
    reopened or linked.
    """
    state = work.state
    yield TRACKING_TIMES.of(state).get(plan.id, Instant(0))
    yield from (edit.at for edit in EDITS.of(state).get(plan.id, ()))
    for item in (plan, *items):
        yield item.created_at
        if work.is_open(item.id):
            yield state.in_state_since.get(item.id, Instant(0))
    for item_id in filter(work.is_open, (plan.id, *find_contained_work(plan.id, work))):
        dependency_links = (dependency.link for dependency in work.find_direct_dependencies(item_id))
        for link in (*work.find_child_work_items(item_id).values(), *dependency_links):
            linked_at = state.links[link].began_at
            if all(linked_at > get_link_times_known_since(state, end.repo) for end in (link.source, link.target)):
                yield linked_at


def _find_progress_times(item: ItemSnapshot, work: WorkModel) -> Iterator[Instant]:
    """Yield the time at which ``item`` was finished or started, if it was.

    A comment, a label, a revert or dropping the item does not count as progress.
    """
    if is_revert(item.id, work.state):
        return
    if work.get_final_status(item.id) is WorkStatus.DONE:
        yield work.state.in_state_since.get(item.id, item.updated_at)
    elif item.is_open_pull:
        yield item.created_at
    elif claim := CLAIMS.of(work.state).get(item.id):
        yield claim.began or claim.seen
