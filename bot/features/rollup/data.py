"""What a roll-up shows: the progress of a plan, its open items by status, and what is only related. Pure."""

import re
from collections import Counter
from collections.abc import Collection, Iterable
from itertools import chain

from bot.frozen import dataclass
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.record.inbound import RunSnapshot
from bot.record.link import Link
from bot.state.feature_tables.runs import list_latest_failed_runs, make_repository_item_id
from bot.state.places import MAX_RELATIONS_PER_ISSUE
from bot.vocabulary import Instant, IssueId, Relation
from bot.work.order import group_by_status
from bot.work.plan import compute_progress, find_remaining_items, list_open_tasks
from bot.work.reasons import TAKEN_STATUSES, Status
from bot.work.references import get_text_edit_time

Pieces = tuple[tuple[IssueId, ...], ...]
"""Pieces of work, each as the items that it stands for."""


@dataclass(frozen=True, slots=True)
class Wait:
    """A blocked item, what blocks it, and since when."""

    item: IssueId
    blockers: tuple[IssueId, ...]
    since: Instant


class PlanSummary:
    """The progress of a plan, and its open items. ``waits``: the longest first. ``ready``: the best first.

    ``in_progress`` includes what is in review. ``awaited``: how many items wait for each one.
    """

    def __init__(self, item: IssueId, audience: Audience) -> None:
        self.item = item
        self._audience = audience
        work = audience.work
        self.progress = compute_progress(item, work)
        self.open_tasks = list_open_tasks(item, work)
        by_status = group_by_status(find_remaining_items(item, work), work)
        waits = [_wait(one, audience) for one in by_status.list_with_status(Status.BLOCKED)]
        self.waits = tuple(sorted(waits, key=lambda wait: (wait.since, wait.item)))
        self.in_progress = tuple(sorted(by_status.list_with_status(*TAKEN_STATUSES)))
        self.on_hold = tuple(sorted(by_status.list_with_status(Status.ON_HOLD)))
        self.ready = tuple(one.item for one in by_status.ready)
        direct = Counter(blocker for wait in waits for blocker in wait.blockers)
        self.awaited = direct | Counter({one.item: one.frees for one in by_status.ready})

    @property
    def open(self) -> tuple[IssueId, ...]:
        return *(one.item for one in self.waits), *self.in_progress, *self.on_hold, *self.ready

    @property
    def indirect(self) -> bool:
        """Whether the lists show more than the plan's own open pieces: blockers, or the work of inner plans."""
        if any(tasks for plan, tasks in self.open_tasks.items() if plan != self.item):
            return True
        return len(self.open) > sum(
            bool(one.items) for one in self.progress.list_pieces_with_status(None)
        )

    def counts(self) -> dict[str, int]:
        """``tasks``: the unticked entries that stand for no item, also those of inner plans."""
        return {
            "done": self.progress.done,
            "total": self.progress.total,
            "waiting": len(self.waits),
            "in_progress": len(self.in_progress),
            "ready": len(self.ready),
            "on_hold": len(self.on_hold),
            "tasks": sum(map(len, self.open_tasks.values())),
            "dropped": self.progress.dropped,
            "criteria": len(self.progress.criteria),
            "criteria_met": self.progress.criteria_met,
        }

    def task_words(self, audience: Audience) -> tuple[list[str], list[str]]:
        """The words of the entries that stand for no item: the ticked ones, and the others."""
        ticked = [task for task in self.progress.tasks if task.ticked]
        unticked = (
            audience.get_entry_texts(plan, tasks) for plan, tasks in self.open_tasks.items()
        )
        return audience.get_entry_texts(self.item, ticked), [*chain.from_iterable(unticked)]

    def ended(self, end: Status) -> Pieces:
        """The pieces that ended as ``end``, the newest first, each with only its items that have this status."""
        work = self._audience.work
        since = self._audience.get_state_change_time
        pieces = (
            tuple(item for item in one.items if work.get_final_status(item) is end)
            for one in self.progress.list_pieces_with_status(end)
            if one.items
        )
        return tuple(sorted(pieces, key=lambda items: (-max(map(since, items)), items)))


class RollupData(PlanSummary):
    """``mentions``: items of unconfirmed links. ``crowded``: how many relations there are where GitHub allows fewer.

    ``list_latest_failed_runs``: linked pull requests, and default branches (number 0), with the workflows that fail there.
    """

    def __init__(self, item: IssueId, audience: Audience) -> None:
        super().__init__(item, audience)
        links = audience.list_visible_links(item)
        counted = self.progress.items
        near = {get_other_end(link, item): link for link in reversed(links)}
        mentions = {
            get_other_end(link, item) for link in audience.list_visible_links(item, confirmed=False)
        }
        listed = counted.union(self.open)
        native = _native(item, links)
        self.related = {one: link for one, link in near.items() if one not in listed}
        self.mentions = tuple(sorted(mentions - near.keys()))
        self.failing = _failing(counted & near.keys(), near, audience)
        self.crowded = {
            one: count for one, count in native.items() if count > MAX_RELATIONS_PER_ISSUE[one]
        }

    @property
    def empty(self) -> bool:
        has_entries = self.progress.pieces or self.progress.criteria
        return not (has_entries or self.open or self.related or self.mentions)


def _native(item: IssueId, links: Iterable[Link]) -> Counter[Relation]:
    """How many parts and dependencies of ``item`` GitHub could show."""
    shown = {(Relation.PART_OF, False), (Relation.DEPENDS_ON, True)}  # and whether it is the source
    return Counter(one.relation for one in links if (one.relation, one.source == item) in shown)


def _failing(
    work: Collection[IssueId], linked: Collection[IssueId], audience: Audience
) -> dict[IssueId, tuple[RunSnapshot, ...]]:
    branches = {make_repository_item_id(one.repo) for one in work}
    found = (
        (
            one,
            tuple(
                run
                for run in list_latest_failed_runs(audience.state, one)
                if not _is_update(run, audience)
            ),
        )
        for one in sorted({*branches, *linked})
    )
    return {one: runs for one, runs in found if runs}


def _is_update(run: RunSnapshot, audience: Audience) -> bool:
    """Whether it is a run of Dependabot that an older ecos stored. Only its name shows that."""
    name = audience.words(run.name) if run.name else None
    return re.search(r" - Update #\d+$", name or "") is not None


def _wait(item: IssueId, audience: Audience) -> Wait:
    blockers = sorted(audience.work.find_blockers(item), key=lambda one: one.item)
    links = audience.state.links
    times = [
        max(links[one.link].began_at, audience.get_state_change_time(one.item)) for one in blockers
    ]
    unresolved = audience.work.list_unresolved_references(item)
    times += (get_text_edit_time(reference.origin, audience.state) for reference in unresolved)
    since = min(times, default=Instant(0))  # none, if it waits for what is out of reach
    return Wait(
        item, tuple(one.item for one in blockers), max(since, audience.get_state_change_time(item))
    )
