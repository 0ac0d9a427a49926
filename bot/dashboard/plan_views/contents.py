"""All that a plan contains, at any depth, and what the filters leave of it. The tree and the board show this."""

import re
from dataclasses import replace
from functools import cache
from typing import NamedTuple

from bot.dashboard.filters import Filters, searchable
from bot.dashboard.page import Data
from bot.dashboard.plan import INDIRECT, Plan, some
from bot.record.fact import PlanEntry
from bot.state.feature_tables.claims import ClaimStage, find_taken_reason
from bot.state.feature_tables.runs import list_latest_failed_runs
from bot.vocabulary import IssueId
from bot.work.endings import is_dropped
from bot.work.plan import PlanProgress, compute_progress, has_own_work_items, is_pull_request
from bot.work.reasons import STATUS_BY_REASON, ReasonKind, Status
from bot.work.texts import render_reason

_ADDRESS = re.compile(
    r"https://github\.com/[\w.-]+/([\w.-]+)/(?:issues|pull)/(\d+)(?![\d…])[\w#/-]*"
)


class Task(NamedTuple):
    """An entry of the plan ``of`` that stands for no item."""

    of: IssueId
    entry: PlanEntry


Part = IssueId | Task


class Contents:
    """``parts``: those of the plan and of each item that has work, in the order of its text; parents come first.

    ``parent``: of an item that several contain, the one nearest to the plan. ``outside``: the open items that the plan
    only waits for. ``listed``: all of these items, the open ones first, and the plan's tasks. Without ``texts``, tasks
    have no words.
    """

    def __init__(self, plan: Plan, filters: Filters, *, texts: bool = True) -> None:
        self.plan = plan
        self.filters = filters
        self._texts = texts
        self.work = work = plan.audience.work
        self.passes = cache(filters.passes(plan.audience))
        self.parent = plan.contained
        self.outside = plan.having(INDIRECT)
        self._open = {*plan.rollup.open}
        wholes = (plan.master, *(one for one in self.parent if has_own_work_items(one, work)))
        self.progress = {one: compute_progress(one, work) for one in wholes}
        self.parts = {one: self._parts(one, found) for one, found in self.progress.items()}
        self._words: dict[Task, str] = {}
        ended = (one for one in self.parent if not work.is_open(one))
        self.listed: list[Part] = [
            *plan.rollup.open,
            *sorted(ended, key=lambda one: (-plan.audience.get_state_change_time(one), one)),
            *(one for one in self.parts[plan.master] if isinstance(one, Task)),
        ]

    def _parts(self, whole: IssueId, found: PlanProgress) -> list[Part]:
        """A pull request that solves another part has a line of its own only if something waits for it."""
        parts = list[Part]()
        for piece in found.pieces:
            parts += [Task(whole, piece.entry)] if piece.entry and not piece.items else piece.items
        parts += (one for one in self.work.find_work_items(whole) if one in self._open)
        return [one for one in dict.fromkeys(parts) if one not in (whole, self.plan.master)]

    def status(self, part: Part) -> Status | None:
        """An open task has none: nobody can work on it before it has an issue."""
        if isinstance(part, Task):
            return Status.DONE if part.entry.ticked else None
        return self.work.get_status(part)

    def matches(self, part: Part) -> bool:
        if not isinstance(part, Task):
            return self.passes(part)
        filters = self.filters
        if replace(filters, q="", status="") or filters.status not in ("", self.status(part)):
            return False
        return all(one in searchable(self.words(part)) for one in filters.words)

    def words(self, task: Task) -> str:
        """Addresses of items are shortened, as GitHub shows them."""
        if self._texts and task not in self._words:
            entries = self.progress[task.of].tasks
            tasks = (Task(task.of, one) for one in entries)
            self._words.update(
                zip(tasks, self.plan.audience.get_entry_texts(task.of, entries), strict=True)
            )
        return _ADDRESS.sub(r"\1#\2", self._words.get(task, ""))

    def line(self, part: Part) -> Data:
        """For the macros of ``plan/lines.html``."""
        viewer = self.plan.viewer
        status = self.status(part)
        if isinstance(part, Task):
            return {"item": None, "task": self.words(part), "status": status and status.value}
        state = self.work.state
        found = self.progress.get(part)
        held = find_taken_reason(part, state) if self.work.is_open(part) else None
        pull = held.pull if held else None
        blockers = (one.item for one in self.work.find_blockers(part))
        author = self.work.is_open(part) and is_pull_request(part, self.work)
        return {
            "item": viewer.item(part),
            "status": self.work.get_status(part).value,
            "by": f"@{state.items[part].author.login}" if author else held.by if held else "",
            "pull": viewer.item(pull) if pull else None,
            "failing": self.work.is_open(part)
            and bool(list_latest_failed_runs(state, pull or part)),
            "waits_for": some(
                [one for one in blockers if not is_dropped(one, state)], viewer, most=2
            ),
            "blocks": self.plan.rollup.awaited[part] if status is Status.READY else 0,
            "note": self._note(part),
            "progress": {"done": found.done, "total": found.total} if found else None,
        }

    def _note(self, item: IssueId) -> str:
        """The reason for a status, where the rest of the line does not show it."""
        for reason in self.work.explain_status(item).reasons:
            if (
                STATUS_BY_REASON[reason.why] in (Status.ON_HOLD, Status.DROPPED)
                or reason.why
                in (
                    ReasonKind.WAITS_FOR_DROPPED,
                    ReasonKind.UNRESOLVED,
                    ReasonKind.SIDE_BRANCH,
                    ReasonKind.UPSTREAM,
                )
                or reason.why is ReasonKind.IMPLEMENTATION_MERGED
                or (reason.taken and reason.taken.stage in (ClaimStage.STUCK, ClaimStage.MERGED))
            ):
                audience = self.plan.audience
                return str(
                    render_reason(
                        reason, audience.render_short_name, self.plan.language, audience.words
                    )
                )
        return ""
