"""The work of one master issue as data for pages. It counts as the roll-up does."""

from collections.abc import Container, Sequence
from dataclasses import asdict, replace
from functools import cached_property
from itertools import chain

from bot.dashboard.forecast import Forecast, forecast, trend
from bot.dashboard.page import Data, Viewer, iso
from bot.features.awareness.ranking import list_plan_silences
from bot.features.checks.verdict import render_check_run
from bot.features.rollup.data import PlanSummary
from bot.orchestrator.say.findings import collect_dependency_findings
from bot.state.feature_tables.claims import find_taken_reason
from bot.state.feature_tables.runs import CI_RUNS, list_latest_failed_runs
from bot.state.repo_settings import get_check_level
from bot.vocabulary import FOREVER, IssueId, Language
from bot.work.endings import get_end_reason
from bot.work.plan import find_contained_work
from bot.work.reasons import ReasonKind, Status
from bot.work.texts import serialize_status

ROWS = 25
"""Rows of a list on the page of a master issue."""
NAMED = 5
"""Items that one row names."""
STATUSES = ("waiting", "in progress", "on hold", "ready", "done", "dropped")
"""The lists of ``/work``, and the ``status`` of a row. Both were released before the seven statuses."""
INDIRECT = "indirect"
"""The list of the open items that are no work of the master issue, but that its work waits for."""


class Plan:
    def __init__(self, master: IssueId, viewer: Viewer, language: Language | None = None) -> None:
        self.master = master
        self.viewer = viewer
        self.audience = viewer.audience
        self.language = language or self.audience.state.policy.language
        self.rollup = shown = PlanSummary(master, viewer.audience)
        self._since = {wait.item: wait.since for wait in shown.waits}
        lists = self._since, shown.in_progress, shown.on_hold, shown.ready
        self._open = {one: STATUSES[nth] for nth, items in enumerate(lists) for one in items}
        self.blockers = {wait.item: wait.blockers for wait in shown.waits}
        name = self.audience.state.repositories[master.repo].snapshot.name
        self.path = f"/masters/{name}/{master.number}"

    @cached_property
    def status(self) -> dict[IssueId, str]:
        ends = Status.DONE, Status.DROPPED
        return self._open | {
            one: end.value for end in ends for one in chain(*self.rollup.list_ended_pieces(end))
        }

    @cached_property
    def contained(self) -> dict[IssueId, IssueId]:
        return find_contained_work(self.master, self.audience.work)

    @cached_property
    def forecast(self) -> Forecast:
        return forecast(self.master, self.audience, self.language)

    def having(self, status: str) -> list[IssueId]:
        if status == INDIRECT:
            return [one for one in self.rollup.open if one not in self.contained]
        return [one for one, its in self.status.items() if its == status]

    def summary(self, expected: Forecast | None = None) -> Data:
        shown = self.rollup
        expected = expected or self.forecast
        weeks = trend(self.master, self.audience)
        dates = {"p50": iso(expected.p50), "p85": iso(expected.p85), "details": [*expected.details]}
        return {
            "item": self.viewer.item(self.master),
            "path": self.path,
            **shown.count_by_status(),
            "longest_wait": self.row(shown.waits[0].item) if shown.waits else None,
            "trend": [{"done": week.done, "total": week.total} for week in weeks],
            "forecast": asdict(expected) | dates,
        }

    def row(self, item: IssueId, drawn: Container[IssueId] = ()) -> Data:
        """It names the first blockers, and all that are ``drawn``."""
        state = self.audience.state
        blockers = self.blockers.get(item, ())
        held = find_taken_reason(item, state) if self.audience.is_open(item) else None
        end = self.audience.work.get_final_status(item) if item in self.contained else None
        status = self._open.get(item) or (end.value if end else INDIRECT)
        return {
            "item": self.viewer.item(item),
            "status": "not planned"
            if get_end_reason(item, state) is ReasonKind.NOT_PLANNED
            else status,
            **serialize_status(
                self.audience.work.explain_status(item),
                self.audience.render_short_name,
                "work_status",
                self.audience.words,
            ),
            "indirect": self.audience.is_open(item) and item not in self.contained,
            "stage": held.stage.value.replace("-", " ") if held else None,
            "by": held.by if held else None,
            "pull": self.viewer.item(held.pull) if held and held.pull else None,
            "waits_for": some(blockers, self.viewer, drawn),
            "failing": len(list_latest_failed_runs(state, item)),
            "since": iso(self._since.get(item)),
            "awaited_by": self.rollup.awaited[item],
        }

    def rows(self, items: Sequence[IssueId]) -> Data:
        return {"rows": [*map(self.row, items[:ROWS])], "more": len(items[ROWS:])}

    def ready(self) -> Data:
        return self.rows(self.rollup.ready)

    def working(self) -> Data:
        """What somebody has taken, of the work and of all that it waits for."""
        return self.rows(
            sorted(one for one in self.rollup.open if find_taken_reason(one, self.audience.state))
        )

    def silences(self) -> Data:
        found = list_plan_silences(self.master, self.audience)
        rows = [
            {
                "item": self.viewer.item(item),
                "rule": one.rule.value,
                "by": one.by,
                "until": None if one.until == FOREVER else iso(one.until),
            }
            for item, one in found[:ROWS]
        ]
        return {"rows": rows, "more": len(found[ROWS:])}

    def checks(self) -> Data:
        """Of open pull requests that are work, or close some; first those that wait."""
        state = self.audience.state
        work = self.contained.keys() & self.rollup.open
        model = self.audience.work
        work.update([pull for one in work for pull in model.get_neighbours(one).solving_items])
        pulls = [one for one in work if one in state.items and state.items[one].is_open_pull]

        def waits(pull: IssueId) -> bool:
            return any(
                model.is_blocked_by(pull, one) for one, _ in model.find_merge_dependencies(pull)
            )

        pulls.sort(key=lambda one: (not list_latest_failed_runs(state, one), not waits(one), one))
        return {"rows": [*map(self._check, pulls[:ROWS])], "more": len(pulls[ROWS:])}

    def _check(self, pull: IssueId) -> Data:
        state = self.audience.state
        home = state.repositories[pull.repo].snapshot
        level = get_check_level(state, pull.repo)
        found = collect_dependency_findings(pull, replace(self.audience, where=home))
        return {
            "item": self.viewer.item(pull),
            "free": found.can_merge,
            "fine": found.can_merge and not list_latest_failed_runs(state, pull),
            "waits_for": some([one.item for one in found.open], self.viewer, most=2),
            "dependencies": render_check_run([found], "", level, self.audience).title,
            "level": level.value,
            "passed": sum(not run.failed for run in CI_RUNS.of(state).get(pull, ())),
            "failed": [
                {
                    "name": (run.name and self.audience.words(run.name)) or "workflow",
                    "url": f"{self.audience.pages}/{home.name}/{run.page_path}",
                }
                for run in list_latest_failed_runs(state, pull)
            ],
        }


def some(
    items: Sequence[IssueId], viewer: Viewer, also: Container[IssueId] = (), most: int = NAMED
) -> Data:
    """The first ``most`` items and those of ``also``, and how many more there are."""
    named = [viewer.item(one) for nth, one in enumerate(items) if nth < most or one in also]
    return {"named": named, "more": len(items) - len(named)}
