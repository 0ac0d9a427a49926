"""Computes what a roll-up shows: a plan's progress, its open items by status, and related items. This module
is pure.
"""

import re
from collections import Counter
from collections.abc import Collection, Iterable
from functools import cached_property
from itertools import chain
from typing import TypedDict

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, Relation
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.record.inbound import RunSnapshot
from bot.record.link import Link
from bot.state.feature_tables.ci_runs import list_latest_failed_runs, make_repository_item_id
from bot.state.relation_limits import MAX_RELATIONS_PER_ISSUE
from bot.work.breakdown import Place, PlanPart, place_open_work
from bot.work.count import count_plan, list_open_goals_by_plan
from bot.work.plan import compute_progress, find_remaining_items, list_unticked_tasks_by_plan
from bot.work.ranking import group_by_status
from bot.work.reasons import TAKEN_STATUSES, WorkStatus
from bot.work.references import get_text_edit_time
from bot.work.suggestions import list_model_links, list_suggestions, list_waiting_suggestions

Pieces = tuple[tuple[IssueId, ...], ...]
"""Pieces of work, each as the items that it stands for."""


class PlanCounts(TypedDict):
    """The numbers of a plan in JSON. Those of statuses include subtasks and outside blockers."""

    done: int
    total: int
    also_open: int
    """The open tasks that ``total`` does not show."""
    waiting: int
    in_progress: int
    ready: int
    on_hold: int
    tasks: int
    """The unticked entries that stand for no item, including those of inner plans."""
    goals: int
    """The plan's own open goals, which are among ``also_open``."""
    uncounted: int
    uncounted_ticked: int
    dropped: int
    criteria: int
    criteria_met: int


class BlockedItem(Record):
    """A blocked item, with the items that block it and the time since which it has been waiting."""

    item: IssueId
    blockers: tuple[IssueId, ...]
    since: Instant


class PlanSummary:
    """The progress of a plan, and its open items grouped by status."""

    def __init__(self, item: IssueId, audience: Audience) -> None:
        self.item = item
        self._audience = audience
        work = audience.work
        self.progress = compute_progress(item, work)
        self.count = count_plan(item, work)
        self.open_tasks = list_unticked_tasks_by_plan(item, work)
        self.open_goals = list_open_goals_by_plan(item, work)
        open_items = find_remaining_items(item, work).union(
            filter(work.counts_as_open, self.count.items), self.count.open_pulls
        )
        by_status = group_by_status(open_items, work)
        blocked = [
            _build_blocked_item(blocked_item, audience)
            for blocked_item in by_status.list_with_status(WorkStatus.BLOCKED)
        ]
        self.waits = tuple(sorted(blocked, key=lambda blocked_item: (blocked_item.since, blocked_item.item)))
        """The blocked items, with the one that has waited longest first."""
        self.in_progress = tuple(sorted(by_status.list_with_status(*TAKEN_STATUSES)))
        """The items that are in progress or in review."""
        self.on_hold = tuple(sorted(by_status.list_with_status(WorkStatus.ON_HOLD)))
        self.ready = tuple(rank.item for rank in by_status.ready)
        """The items that are ready to be worked on, the best first."""
        direct_dependents = Counter(blocker for blocked_item in blocked for blocker in blocked_item.blockers)
        self.awaited = direct_dependents | Counter({rank.item: rank.frees for rank in by_status.ready})
        """For each item, how many items wait for it."""
        self.waiting_suggestions = len(list_waiting_suggestions(item, work))

    @cached_property
    def places(self) -> dict[PlanPart, Place]:
        """The place of each open item and task in the plan's count."""
        return place_open_work(self.item, self.count, self._audience.work)

    @property
    def open(self) -> tuple[IssueId, ...]:
        """All open items: the blocked ones, those in progress, those on hold, and the ready ones."""
        return (*(blocked_item.item for blocked_item in self.waits), *self.in_progress, *self.on_hold, *self.ready)

    @property
    def indirect(self) -> bool:
        """Whether the lists show more than the plan's own open pieces: blockers, or the work of inner plans."""
        if any(tasks for plan, tasks in self.open_tasks.items() if plan != self.item):
            return True
        return len(self.open) > sum(bool(piece.items) for piece in self.count.list_pieces_with_status(None))

    def count_by_status(self) -> PlanCounts:
        return {
            "done": self.count.done,
            "total": self.count.total,
            "also_open": self.count.also_open,
            "waiting": len(self.waits),
            "in_progress": len(self.in_progress),
            "ready": len(self.ready),
            "on_hold": len(self.on_hold),
            "tasks": sum(map(len, self.open_tasks.values())),
            "goals": self.count.open_goals,
            "uncounted": len(self.progress.uncounted_tasks),
            "uncounted_ticked": len(self.progress.ticked_uncounted_tasks),
            "dropped": self.count.dropped,
            "criteria": len(self.progress.criteria),
            "criteria_met": self.progress.ticked_criteria_count,
        }

    def list_task_texts(self, audience: Audience) -> tuple[list[str], list[str]]:
        """Return the texts of the entries that stand for no item, as two lists: the ticked ones in the total,
        and all unticked ones.
        """
        ticked = [task for task in self.progress.counted_tasks if task.ticked]
        unticked = (audience.get_entry_texts(plan, tasks) for plan, tasks in self.open_tasks.items())
        return audience.get_entry_texts(self.item, ticked), [*chain.from_iterable(unticked)]

    def list_goal_texts(self, audience: Audience) -> list[str]:
        return [words for plan, goals in self.open_goals.items() for words in audience.get_entry_texts(plan, goals)]

    @property
    def has_open_gap(self) -> bool:
        return any(task.gap_of for tasks in self.open_tasks.values() for task in tasks)

    def list_ended_pieces(self, end: WorkStatus) -> Pieces:
        """Return the pieces that ended with the status ``end``, newest first, each with only its items that
        have this status.
        """
        work = self._audience.work
        since = self._audience.get_state_change_time
        pieces = (
            tuple(item for item in piece.items if work.get_final_status(item) is end)
            for piece in self.count.list_pieces_with_status(end)
            if piece.items
        )
        return tuple(sorted(pieces, key=lambda items: (-max(map(since, items)), items)))


class RollupData(PlanSummary):
    """Everything that a roll-up shows: the plan's summary, and related items, mentions and failing workflows."""

    def __init__(self, item: IssueId, audience: Audience) -> None:
        super().__init__(item, audience)
        links = audience.list_strongest_links(item)
        counted_items = self.count.items
        links_by_item = {get_other_end(link, item): link for link in reversed(links)}
        mentions = {get_other_end(link, item) for link in audience.list_visible_links(item, confirmed=False)}
        listed_items = counted_items.union(self.open, self.count.uncounted_pulls)
        relation_counts = _count_mirrorable_links(item, links)
        self.model_links = {link.item for link in list_model_links(item, audience.work)}
        """The items that count only because a model has linked them."""
        self.related = {
            linked_item: link for linked_item, link in links_by_item.items() if linked_item not in listed_items
        }
        """The linked items that are not shown as the plan's work, each with its link."""
        self.has_suggestions = bool(list_suggestions(item, audience.work))
        self.mentions = tuple(sorted(mentions - links_by_item.keys()))
        """The items that only unconfirmed links join to the plan."""
        self.failing = _find_failed_runs(counted_items & links_by_item.keys(), links_by_item, audience)
        """The linked pull requests and the default branches (number 0) where workflows fail, each with the
        failed runs.
        """
        self.crowded = {
            relation: count for relation, count in relation_counts.items() if count > MAX_RELATIONS_PER_ISSUE[relation]
        }
        """For each relation of which the plan has more links than GitHub allows, the number of those links."""

    @property
    def is_empty(self) -> bool:
        has_entries = self.count.pieces or self.count.uncounted_pulls or self.progress.criteria
        return not (has_entries or self.open or self.related or self.mentions or self.has_suggestions)


def _count_mirrorable_links(item: IssueId, links: Iterable[Link]) -> Counter[Relation]:
    """Count the parts and the dependencies of ``item`` that GitHub could show as native relations."""
    mirrorable = {(Relation.PART_OF, False), (Relation.DEPENDS_ON, True)}  # and whether it is the source
    return Counter(link.relation for link in links if (link.relation, link.source == item) in mirrorable)


def _find_failed_runs(
    work_items: Collection[IssueId], linked: Collection[IssueId], audience: Audience
) -> dict[IssueId, tuple[RunSnapshot, ...]]:
    """Return the failed workflow runs of the ``linked`` items and of the default branches where ``work_items`` are."""
    branches = {make_repository_item_id(item.repo) for item in work_items}
    runs_by_item = (
        (
            item,
            tuple(
                run for run in list_latest_failed_runs(audience.state, item) if not _is_dependabot_run(run, audience)
            ),
        )
        for item in sorted({*branches, *linked})
    )
    return {item: runs for item, runs in runs_by_item if runs}


def _is_dependabot_run(run: RunSnapshot, audience: Audience) -> bool:
    """Return whether ``run`` is a workflow run of Dependabot that an older ecos stored. Only its name shows that."""
    name = audience.words(run.name) if run.name else None
    return re.search(r" - Update #\d+$", name or "") is not None


def _build_blocked_item(item: IssueId, audience: Audience) -> BlockedItem:
    """Return the blocked ``item`` with its blockers and the time since which it has been waiting."""
    blockers = sorted(audience.work.find_blockers(item), key=lambda blocker: blocker.item)
    links = audience.state.links
    times = [max(links[blocker.link].began_at, audience.get_state_change_time(blocker.item)) for blocker in blockers]
    unresolved = audience.work.list_unresolved_blocker_references(item)
    times += (get_text_edit_time(reference.origin, audience.state) for reference in unresolved)
    since = min(times, default=Instant(0))  # none, if it waits for what is out of reach
    return BlockedItem(
        item, tuple(blocker.item for blocker in blockers), max(since, audience.get_state_change_time(item))
    )
