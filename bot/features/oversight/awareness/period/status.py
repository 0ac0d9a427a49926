"""Computes the status of plans over a period, for one viewer. Pure."""

from collections.abc import Callable, Iterable, Mapping, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.features.oversight.awareness.next_step.step import NextStep
from bot.orchestrator.say.audience import Audience
from bot.work.activity import assess_plan_activity, sort_plans_by_activity
from bot.work.count import PlanCount, count_plan, list_open_entries_by_plan
from bot.work.period import (
    find_counted_work,
    find_join_time,
    find_merged_pulls_of_open_issues,
    find_pulls_beside_issues,
    find_reverted_pulls_beside,
    list_finished_work,
)
from bot.work.plan import Piece, can_be_closed
from bot.work.ranking import group_by_status
from bot.work.reasons import STATUS_BY_REASON, TAKEN_STATUSES, ReasonKind, StatusReason, WorkStatus
from bot.work.status import WorkModel
from bot.work.suggestions import list_model_links, list_waiting_suggestions

FindStep = Callable[[IssueId], NextStep | None]
"""Returns the next step of a plan, or None if the view cannot know it."""


class PlanStatus(Record, kw_only=True):
    """The status of one plan. Its lists leave out the work of the master issues in it, which have their own."""

    plan: IssueId
    count: PlanCount
    can_be_closed: bool
    inner_plans: tuple[IssueId, ...]
    finished: tuple[IssueId, ...]
    """The work that was finished in the period, the newest first, at any depth."""
    finished_pieces: tuple[tuple[IssueId, ...], ...]
    """The pieces of ``count`` that were finished in the period, each as its items among ``finished``."""
    merged_for_open_issues: tuple[IssueId, ...]
    """The pull requests among ``finished`` whose issues are still open."""
    new: tuple[IssueId, ...]
    """The open work that joined the plan in the period."""
    blocked: tuple[IssueId, ...]
    """The blocked work, or the plan itself. Parts that wait only with their parent are left out."""
    on_hold: tuple[IssueId, ...]
    in_progress: tuple[IssueId, ...]
    ready: tuple[IssueId, ...]
    """The work that can start, the best first."""
    tasks: tuple[str, ...]
    """The open tasks, gaps and goals that have no issue."""
    step: NextStep | None
    model_links: frozenset[IssueId]
    """The work that only a model has linked."""
    suggestion_count: int
    has_changed: bool
    """Whether the plan was opened or closed in the period, or work of it was added, started or finished."""

    @property
    def finished_parts(self) -> list[IssueId]:
        """The finished work that is only a part of a piece."""
        listed_apart = set(self.merged_for_open_issues).union(*self.finished_pieces)
        return [item for item in self.finished if item not in listed_apart]

    @property
    def is_quiet(self) -> bool:
        return not (self.has_changed or self.blocked or self.on_hold)


class PeriodStatus(Record):
    """The status of several plans from ``since`` until now."""

    since: Instant
    plans: tuple[PlanStatus, ...]
    """The plans of which there is something to say, those that have changed first."""
    quiet: tuple[PlanStatus, ...]
    """The other open plans."""

    @property
    def has_changes(self) -> bool:
        return any(status.has_changed for status in self.plans)


def build_period_status(
    since: Instant, audience: Audience, find_step: FindStep, root: IssueId | None = None
) -> PeriodStatus:
    """Build the status of all plans that ``audience`` sees, or of the known item ``root`` and the plans in it.

    A plan that has ended is included only if that, or the end of some of its work, was in the period.
    """
    work = audience.work
    candidates = work.masters if root is None else work.masters.intersection(find_counted_work(root, work))
    plans = [plan for plan in candidates if plan in work.state.items and _concerns_period(plan, work, since)]
    activities = {plan: assess_plan_activity(plan, work) for plan in ([root, *plans] if root else plans)}
    statuses = [
        _build_plan_status(plan, since, activities[plan].progressed_at, audience, find_step)
        for plan in sort_plans_by_activity(activities)
    ]
    statuses.sort(key=lambda status: (status.plan != root, not status.has_changed))
    return PeriodStatus(
        since,
        plans=tuple(status for status in statuses if status.plan == root or not status.is_quiet),
        quiet=tuple(status for status in statuses if status.plan != root and status.is_quiet),
    )


def is_plan(item: IssueId, work: WorkModel) -> bool:
    """Return whether ``item`` has a status over a period: it is a master issue, or has work of its own."""
    return item in work.state.items and (item in work.masters or bool(count_plan(item, work).pieces))


def list_obstacles(item: IssueId, work: WorkModel) -> list[StatusReason]:
    """List why ``item`` is blocked or on hold."""
    reasons = work.explain_status(item).reasons
    return [reason for reason in reasons if STATUS_BY_REASON[reason.why] in (WorkStatus.BLOCKED, WorkStatus.ON_HOLD)]


def _concerns_period(plan: IssueId, work: WorkModel, since: Instant) -> bool:
    if work.is_open(plan) or work.state.in_state_since.get(plan, 0) >= since:
        return True
    return bool(list_finished_work(find_counted_work(plan, work), work, since))


def _build_plan_status(
    plan: IssueId, since: Instant, progressed_at: Instant | None, audience: Audience, find_step: FindStep
) -> PlanStatus:
    work = audience.work
    count = count_plan(plan, work)
    counted = find_counted_work(plan, work)
    parents = _leave_out_work_of_inner_plans(plan, counted | find_reverted_pulls_beside(counted, plan, work), work)
    unfinished = [item for item in parents if work.get_final_status(item) is None]
    listed = parents.keys() - find_pulls_beside_issues(count, work)
    merged = find_merged_pulls_of_open_issues(parents, work) - listed
    finished = list_finished_work(listed | merged, work, since)
    done_pieces = {item: piece for piece in count.list_pieces_with_status(WorkStatus.DONE) for item in piece.items}
    finished_pieces: dict[Piece, list[IssueId]] = {}
    for item in filter(done_pieces.__contains__, finished):
        finished_pieces.setdefault(done_pieces[item], []).append(item)
    model_links = {link.item: link.listed_at for link in list_model_links(plan, work)}
    new = [
        item
        for item in filter(work.is_open, unfinished)
        if item in listed and (model_links.get(item) or find_join_time(item, parents[item], work.state)) >= since
    ]
    by_status = group_by_status((item for item in (*unfinished, *count.open_pulls) if item not in work.masters), work)
    stuck = _leave_out_parts_that_wait_with_parent([plan, *by_status.others], work)
    changed_at = max(audience.get_state_change_time(plan), progressed_at or 0)
    return PlanStatus(
        plan=plan,
        count=count,
        can_be_closed=can_be_closed(plan, work),
        inner_plans=tuple(item for item in parents if item in work.masters),
        finished=tuple(finished),
        finished_pieces=tuple(map(tuple, finished_pieces.values())),
        merged_for_open_issues=tuple(filter(merged.__contains__, finished)),
        new=tuple(new),
        blocked=tuple(item for item in stuck if work.get_status(item) is WorkStatus.BLOCKED),
        on_hold=tuple(item for item in stuck if work.get_status(item) is WorkStatus.ON_HOLD),
        in_progress=tuple(by_status.list_with_status(*TAKEN_STATUSES)),
        ready=tuple(rank.item for rank in by_status.ready),
        tasks=tuple(_list_open_tasks(plan, parents.keys() - work.masters, audience)),
        step=find_step(plan),
        model_links=frozenset(model_links),
        suggestion_count=len(list_waiting_suggestions(plan, work)),
        has_changed=bool(finished or new) or changed_at >= since,
    )


def _leave_out_work_of_inner_plans(
    plan: IssueId, parents: Mapping[IssueId, IssueId], work: WorkModel
) -> dict[IssueId, IssueId]:
    own: dict[IssueId, IssueId] = {}
    for item, parent in parents.items():
        if parent == plan or (parent in own and parent not in work.masters):
            own[item] = parent
    return own


def _leave_out_parts_that_wait_with_parent(items: Sequence[IssueId], work: WorkModel) -> list[IssueId]:
    """Return those of ``items`` that are blocked or on hold for a reason that no parent among them has too."""
    listed = set(items)

    def is_inherited(reason: StatusReason) -> bool:
        is_hold_of_plan = reason.why in (ReasonKind.PLAN_ON_HOLD, ReasonKind.STOPPED)
        return reason.through in listed or (is_hold_of_plan and not listed.isdisjoint(reason.items))

    return [item for item in items if not all(map(is_inherited, list_obstacles(item, work)))]


def _list_open_tasks(plan: IssueId, parts: Iterable[IssueId], audience: Audience) -> list[str]:
    """List the words of the open tasks of ``plan`` and of its ``parts``."""
    tasks_by_plan = list_open_entries_by_plan(plan, audience.work)
    owners = (plan, *sorted(tasks_by_plan.keys() & parts))
    return [words for owner in owners for words in audience.get_entry_texts(owner, tasks_by_plan[owner])]
