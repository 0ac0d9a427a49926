"""Describes the work of one master issue as data for pages. It counts the work as the roll-up does."""

from collections.abc import Container, Mapping, Sequence
from copy import replace
from functools import cached_property
from itertools import chain

from bot.basics.vocabulary import FOREVER, IssueId, Language
from bot.dashboard.forecast import Forecast, count_weekly_progress, forecast_completion
from bot.dashboard.page import Viewer, format_iso_time
from bot.dashboard.paging import FirstRows
from bot.dashboard.plan_rows import CheckRow, FirstItems, ForecastRow, SilenceRow, SummaryRow, WorkRow
from bot.features.oversight.awareness.ranking import list_plan_silences
from bot.features.plans.rollup.data import PlanSummary
from bot.features.pulls.checks.rendering import render_check_run
from bot.orchestrator.say.dependency_report import build_dependency_report
from bot.state.feature_tables.ci_runs import CI_RUNS, explain_unstarted_run, list_latest_failed_runs
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.repo_settings import get_check_level
from bot.work.breakdown import Place
from bot.work.endings import get_end_reason
from bot.work.merge_dependencies import (
    find_merge_dependencies,
)
from bot.work.plan import find_contained_work, is_finished_plan
from bot.work.reasons import ReasonKind, WorkStatus
from bot.work.texts import list_reason_texts

_NAME_BY_END_REASON: dict[ReasonKind | None, str] = {
    ReasonKind.NOT_PLANNED: "not planned",
    ReasonKind.REVERTED: "reverted",
}

MAX_PLAN_ROWS = 25
"""The most rows of one list on the page of a master issue."""
MAX_NAMED_ITEMS = 5
"""The most items that one row names."""
LIST_STATUSES = ("waiting", "in progress", "on hold", "ready", "done", "dropped")
"""The names of the lists of ``/work``, which are also the values of a row's ``status``.

They are coarser than ``WorkStatus``: work in review is listed as in progress.
"""
INDIRECT_LIST = "indirect"
"""The name of the list of open items that are not work of the master issue, but that its work waits for."""


class PlanPresenter:
    """Builds the page data of one master issue for one viewer."""

    def __init__(self, master: IssueId, viewer: Viewer, language: Language | None = None) -> None:
        self.master = master
        self.viewer = viewer
        self.audience = viewer.audience
        self.language = language or self.audience.state.policy.language
        self.rollup = rollup = PlanSummary(master, viewer.audience)
        self._waiting_since = {wait.item: wait.since for wait in rollup.waits}
        lists = self._waiting_since, rollup.in_progress, rollup.on_hold, rollup.ready
        self._open_item_statuses = {item: LIST_STATUSES[index] for index, items in enumerate(lists) for item in items}
        self.blockers = {wait.item: wait.blockers for wait in rollup.waits}
        name = self.audience.state.repositories[master.repo].snapshot.name
        self.path = f"/masters/{name}/{master.number}"

    @cached_property
    def item_statuses(self) -> dict[IssueId, str]:
        """The entry of ``LIST_STATUSES`` for each open or ended item of the plan."""
        ends = WorkStatus.DONE, WorkStatus.DROPPED
        return self._open_item_statuses | {
            item: end.value for end in ends for item in chain(*self.rollup.list_ended_pieces(end))
        }

    @cached_property
    def contained_items(self) -> Mapping[IssueId, IssueId]:
        """The plan's work at any depth, each item mapped to its parent nearest to the plan."""
        parents = find_contained_work(self.master, self.audience.work)
        count = self.rollup.count
        others = sorted(count.items.union(count.also_open_items) - parents.keys())
        return {**parents, **dict.fromkeys(others, self.master)}

    @cached_property
    def forecast(self) -> Forecast:
        return forecast_completion(self.master, self.audience, self.language)

    def is_outside(self, item: IssueId) -> bool:
        """Return whether ``item`` is an open blocker that is no work of the plan."""
        return self.rollup.places.get(item) is Place.OUTSIDE

    def list_items_with_status(self, status: str) -> list[IssueId]:
        if status == INDIRECT_LIST:
            return [item for item in self.rollup.open if self.is_outside(item)]
        return [item for item, item_status in self.item_statuses.items() if item_status == status]

    def build_summary(self, prediction: Forecast | None = None) -> SummaryRow:
        """Return the plan's counts, longest wait, weekly trend and forecast. ``prediction`` replaces the
        default forecast.
        """
        rollup = self.rollup
        prediction = prediction or self.forecast
        weeks = count_weekly_progress(self.master, self.audience)
        forecast = ForecastRow(
            summary=prediction.summary,
            p50=format_iso_time(prediction.p50),
            p85=format_iso_time(prediction.p85),
            record=prediction.record,
            details=[*prediction.details],
            past=prediction.past,
            held=prediction.held,
            so_far=prediction.so_far,
            obstacle=prediction.obstacle,
        )
        return {
            "item": self.viewer.describe_item(self.master),
            "path": self.path,
            **rollup.count_by_status(),
            "suggestions": rollup.waiting_suggestions,
            "can_be_closed": is_finished_plan(self.master, self.audience.work),
            "longest_wait": self.build_row(rollup.waits[0].item) if rollup.waits else None,
            "trend": [{"done": week.done, "total": week.total} for week in weeks],
            "forecast": forecast,
        }

    def build_row(self, item: IssueId, drawn: Container[IssueId] = ()) -> WorkRow:
        """Describe ``item`` as a row of a list or a node of a graph.

        The row names the item's first blockers, and all of its blockers that are in ``drawn``.
        """
        state = self.audience.state
        blockers = self.blockers.get(item, ())
        taken_by = find_taken_reason(item, state) if self.audience.is_open(item) else None
        end = self.audience.work.get_final_status(item) if item in self.contained_items else None
        status = self._open_item_statuses.get(item) or (end.value if end else INDIRECT_LIST)
        explained = self.audience.work.explain_status(item)
        return {
            "item": self.viewer.describe_item(item),
            "status": _NAME_BY_END_REASON.get(get_end_reason(item, state), status),
            "work_status": explained.status.value,
            "reasons": list_reason_texts(explained, self.audience.render_short_name, self.audience.words),
            "indirect": self.audience.is_open(item) and item not in self.contained_items,
            "stage": taken_by.stage.value.replace("-", " ") if taken_by else None,
            "by": taken_by.by if taken_by else None,
            "pull": self.viewer.describe_item(taken_by.pull) if taken_by and taken_by.pull else None,
            "waits_for": describe_first_items(blockers, self.viewer, drawn),
            "failing": len(list_latest_failed_runs(state, item)),
            "since": format_iso_time(self._waiting_since.get(item)),
            "awaited_by": self.rollup.awaited[item],
        }

    def build_silence_rows(self) -> FirstRows[SilenceRow]:
        """Return the rows that say which awareness rules are silenced for items of the plan, by whom and until when."""
        silenced = list_plan_silences(self.master, self.audience)
        rows: list[SilenceRow] = [
            {
                "item": self.viewer.describe_item(item),
                "rule": silence.rule.value,
                "by": silence.by,
                "until": None if silence.until == FOREVER else format_iso_time(silence.until),
            }
            for item, silence in silenced[:MAX_PLAN_ROWS]
        ]
        return {"rows": rows, "more": len(silenced[MAX_PLAN_ROWS:])}

    def build_check_rows(self) -> FirstRows[CheckRow]:
        """Return the check results of the open pull requests that are work of the plan, or close some of it.

        Failing pull requests come first, then those that wait for a dependency.
        """
        state = self.audience.state
        items = self.contained_items.keys() & self.rollup.open
        model = self.audience.work
        items.update([pull for item in items for pull in model.get_neighbours(item).closing_or_implementing_items])
        pulls = [item for item in items if item in state.items and state.items[item].is_open_pull]

        def is_waiting(pull: IssueId) -> bool:
            return any(model.is_blocked_by(pull, dependency) for dependency, _ in find_merge_dependencies(pull, model))

        pulls.sort(key=lambda pull: (not list_latest_failed_runs(state, pull), not is_waiting(pull), pull))
        return {"rows": [*map(self._build_check_row, pulls[:MAX_PLAN_ROWS])], "more": len(pulls[MAX_PLAN_ROWS:])}

    def _build_check_row(self, pull: IssueId) -> CheckRow:
        state = self.audience.state
        repository = state.repositories[pull.repo].snapshot
        level = get_check_level(state, pull.repo)
        dependency_report = build_dependency_report(pull, replace(self.audience, where=repository))
        return {
            "item": self.viewer.describe_item(pull),
            "free": dependency_report.can_merge,
            "fine": dependency_report.can_merge and not list_latest_failed_runs(state, pull),
            "waits_for": describe_first_items(
                [dependency.item for dependency in dependency_report.open], self.viewer, limit=2
            ),
            "dependencies": render_check_run([dependency_report], "", level, self.audience).title,
            "level": level.value,
            "passed": sum(not run.failed for run in CI_RUNS.of(state).get(pull, ())),
            "failed": [
                {
                    "name": (run.name and self.audience.words(run.name)) or "workflow",
                    "url": f"{self.audience.pages}/{repository.name}/{run.page_path}",
                    "why_unstarted": explain_unstarted_run(run, self.audience.words),
                }
                for run in list_latest_failed_runs(state, pull)
            ],
        }


def describe_first_items(
    items: Sequence[IssueId], viewer: Viewer, always_named: Container[IssueId] = (), limit: int = MAX_NAMED_ITEMS
) -> FirstItems:
    """Describe the first ``limit`` items and those in ``always_named``, and count how many more there are."""
    named = [viewer.describe_item(item) for index, item in enumerate(items) if index < limit or item in always_named]
    return {"named": named, "more": len(items) - len(named)}
