"""Collects all that a plan contains at any depth, and applies the filters to it. The tree and the board show
the result.
"""

import re
from copy import replace
from functools import cache
from typing import TypedDict

from bot.basics.vocabulary import IssueId
from bot.dashboard.filters import ItemFilters, normalize_for_search
from bot.dashboard.plan import INDIRECT_LIST, PlanPresenter, describe_first_items
from bot.dashboard.plan_rows import CountRow, FirstItems
from bot.features.oversight.review.data import NamedItem
from bot.state.feature_tables.ci_runs import has_only_unstarted_failures, list_latest_failed_runs
from bot.state.feature_tables.claims import ClaimStage
from bot.state.feature_tables.taken import find_taken_reason
from bot.work.breakdown import Place, PlanPart, PlanTask, get_part_status, list_counted_parts
from bot.work.count import count_plan, list_open_entries_by_plan
from bot.work.endings import is_dropped
from bot.work.plan import PlanProgress, compute_progress, has_own_work_items, is_finished_plan, is_pull_request
from bot.work.reasons import STATUS_BY_REASON, ReasonKind, WorkStatus
from bot.work.texts import render_reason

_ITEM_URL_PATTERN = re.compile(r"https://github\.com/[\w.-]+/([\w.-]+)/(?:issues|pull)/(\d+)(?![\d…])[\w#/-]*")


class _LinePlacement(TypedDict, total=False):
    """What a view adds to a line: the board adds ``place`` and ``outside``, and the tree the rest."""

    place: str
    """The value of its ``Place`` in the plan's count."""
    outside: bool
    """Whether the plan only waits for it."""
    parts: list[PlanLine]
    more: int
    """The number of its parts that were left out."""
    matches: bool
    """Whether it passes the filters itself."""
    finished: bool
    """Whether it has ended, with all that it contains."""


class TaskLine(_LinePlacement):
    """The line of an entry that has no issue."""

    item: None
    task: str
    status: str | None
    uncounted: bool


class ItemLine(_LinePlacement):
    """The line of an issue or a pull request."""

    item: NamedItem
    status: str
    can_be_closed: bool
    by: str
    pull: NamedItem | None
    failing: bool
    never_started: bool
    """Whether it is ``failing`` only since GitHub did not start its jobs."""
    waits_for: FirstItems
    blocks: int
    note: str
    progress: CountRow | None


PlanLine = TaskLine | ItemLine


class PlanContents:
    """The items and tasks that a plan contains at any depth, with the filters that the visitor has chosen."""

    def __init__(self, plan: PlanPresenter, filters: ItemFilters, *, with_texts: bool = True) -> None:
        """Collect the contents of ``plan``. Unless ``with_texts`` is true, tasks have no words."""
        self.plan = plan
        self.filters = filters
        self._with_texts = with_texts
        self.work = work = plan.audience.work
        self.passes_filters = cache(filters.build_predicate(plan.audience))
        self.parent = plan.contained_items
        """The parent of each contained item. If several items contain it, the parent is the one nearest to the plan."""
        self.outside_items = plan.list_items_with_status(INDIRECT_LIST)
        """The open items that the plan does not contain, but only waits for."""
        open_items = dict.fromkeys((*plan.rollup.open, *plan.rollup.count.also_open_items))
        self._open_items = open_items.keys()
        self._counted_parts = {*list_counted_parts(plan.master, plan.rollup.count, work)}
        self._open_entries = list_open_entries_by_plan(plan.master, work)
        inner_plans = (item for item in self.parent if has_own_work_items(item, work) or self._open_entries.get(item))
        wholes = (plan.master, *inner_plans)
        self.progress = {whole: compute_progress(whole, work) for whole in wholes}
        self.parts = {
            whole: self._list_direct_parts(whole, whole_progress) for whole, whole_progress in self.progress.items()
        }
        """The parts of the plan and of each item that has work, in the order of its text. Parents come first."""
        self._task_texts: dict[PlanTask, str] = {}
        ended = (item for item in self.parent if not work.counts_as_open(item))
        own_tasks = (part for part in self.parts[plan.master] if isinstance(part, PlanTask))
        open_tasks = (part for part in plan.rollup.places if isinstance(part, PlanTask))
        self.listed_parts: list[PlanPart] = [
            *open_items,
            *sorted(ended, key=lambda item: (-plan.audience.get_state_change_time(item), item)),
            *dict.fromkeys((*own_tasks, *open_tasks)),
        ]
        """All contained and outside items, the open ones first, followed by the tasks that have no issue."""

    def _list_direct_parts(self, whole: IssueId, whole_progress: PlanProgress) -> list[PlanPart]:
        """List the items and tasks directly under ``whole``.

        A pull request that solves another part has a line of its own only if something waits for it.
        """
        parts = list[PlanPart]()
        # An inner plan shows only the work that it brings into this one.
        pieces = self.plan.rollup.count.pieces if whole == self.plan.master else whole_progress.pieces
        for piece in pieces:
            parts += [PlanTask(whole, piece.entry)] if piece.entry and not piece.items else piece.items
        parts += (item for item in self.work.find_child_work_items(whole) if item in self._open_items)
        if whole == self.plan.master:
            parts += (item for item in self.plan.rollup.count.also_open_items if self.parent[item] == whole)
        parts += (PlanTask(whole, task) for task in whole_progress.uncounted_tasks)
        parts += (PlanTask(whole, entry) for entry in self._open_entries.get(whole, ()))
        return [part for part in dict.fromkeys(parts) if part not in (whole, self.plan.master)]

    def get_status(self, part: PlanPart) -> WorkStatus | None:
        return get_part_status(part, self.work)

    def get_place(self, part: PlanPart) -> Place:
        """Return where ``part``, which may have ended, stands in the plan's count."""
        if part in self._counted_parts:
            return Place.COUNTED
        is_own_task = isinstance(part, PlanTask) and part.of == self.plan.master
        return self.plan.rollup.places.get(part, Place.BESIDE if is_own_task else Place.NESTED)

    def matches_filters(self, part: PlanPart) -> bool:
        if not isinstance(part, PlanTask):
            return self.passes_filters(part)
        filters = self.filters
        if replace(filters, q="", status="") or filters.status not in ("", self.get_status(part)):
            return False
        return all(word in normalize_for_search(self.get_task_text(part)) for word in filters.words)

    def get_task_text(self, task: PlanTask) -> str:
        """Return the text of ``task``, with the URLs of items shortened as GitHub shows them."""
        if self._with_texts and task not in self._task_texts:
            entries = [*self.progress[task.of].tasks_without_issue, *self._open_entries.get(task.of, ())]
            tasks = (PlanTask(task.of, entry) for entry in entries)
            self._task_texts.update(zip(tasks, self.plan.audience.get_entry_texts(task.of, entries), strict=True))
        return _ITEM_URL_PATTERN.sub(r"\1#\2", self._task_texts.get(task, ""))

    def describe_part(self, part: PlanPart) -> PlanLine:
        """Describe an item or a task as one line, for the macros of ``plan/lines.html``."""
        viewer = self.plan.viewer
        status = self.get_status(part)
        if isinstance(part, PlanTask):
            return {
                "item": None,
                "task": self.get_task_text(part),
                "status": status and status.value,
                "uncounted": part.entry not in self.progress[part.of].counted_tasks,
            }
        state = self.work.state
        count = count_plan(part, self.work) if part in self.progress or part in self.work.masters else None
        taken_by = find_taken_reason(part, state) if self.work.is_open(part) else None
        pull = taken_by.pull if taken_by else None
        blockers = (blocker.item for blocker in self.work.find_blockers(part))
        is_open_pull = self.work.is_open(part) and is_pull_request(part, self.work)
        return {
            "item": viewer.describe_item(part),
            "status": self.work.get_status(part).value,
            "can_be_closed": is_finished_plan(part, self.work),
            "by": f"@{state.items[part].author.login}" if is_open_pull else taken_by.by if taken_by else "",
            "pull": viewer.describe_item(pull) if pull else None,
            "failing": self.work.is_open(part) and bool(list_latest_failed_runs(state, pull or part)),
            "never_started": has_only_unstarted_failures(pull or part, state),
            "waits_for": describe_first_items(
                [item for item in blockers if not is_dropped(item, state)], viewer, limit=2
            ),
            "blocks": self.plan.rollup.awaited[part] if status is WorkStatus.READY else 0,
            "note": self._explain_status(part),
            "progress": {"done": count.done, "total": count.total, "also_open": count.also_open} if count else None,
        }

    def _explain_status(self, item: IssueId) -> str:
        """Return the reason for the status of ``item`` if the rest of its line does not show it, and else an
        empty text.
        """
        for reason in self.work.explain_status(item).reasons:
            if (
                STATUS_BY_REASON[reason.why] in (WorkStatus.ON_HOLD, WorkStatus.DROPPED)
                or reason.why
                in (
                    ReasonKind.WAITS_FOR_DROPPED,
                    ReasonKind.UNRESOLVED,
                    ReasonKind.LATER_MANUAL_STEP,
                    ReasonKind.SIDE_BRANCH,
                    ReasonKind.UPSTREAM,
                )
                or reason.why is ReasonKind.IMPLEMENTATION_MERGED
                or (reason.taken and reason.taken.stage in (ClaimStage.STUCK, ClaimStage.MERGED))
            ):
                audience = self.plan.audience
                name = audience.render_short_name
                return str(
                    render_reason(reason, name, self.plan.language, audience.words, in_thread=False, advises=False)
                )
        return ""
