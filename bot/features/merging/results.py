"""Reads all results of CI on a commit from GitHub. The state lacks those that still run."""

from collections.abc import Iterator
from datetime import datetime

from bot.features.merging.reading import RemoteRepository
from bot.frozen import dataclass
from bot.github import ci
from bot.github.objects import instant
from bot.github.writes.check_run import DEPENDENCIES
from bot.vocabulary import Instant

RECENT_PULLS = 5
"""So many other pull requests show whether a repository has checks."""
_PASSED = ("success", "neutral")
_SKIPPED = "skipped"
_DEPENDENCY_GATES = ("ecos", DEPENDENCIES)
_RUNNING = (None, "pending")


@dataclass(frozen=True, slots=True)
class Result:
    """A workflow run, a check or a status. ``end`` is GitHub's word for how it ended."""

    name: str
    end: str | None
    began: Instant

    @property
    def is_running(self) -> bool:
        return self.end in _RUNNING

    @property
    def has_passed(self) -> bool:
        return self.end in _PASSED


@dataclass(frozen=True, slots=True)
class Results:
    """``gates``: ecos's own. ``is_whole``: ecos may read each kind of result. What was skipped is no result."""

    checks: tuple[Result, ...]
    gates: tuple[Result, ...]
    is_whole: bool


async def fetch_results(commit: str, remote: RemoteRepository) -> Results:
    """Raises Outage."""
    runs = await remote.fetch_list(ci.runs_of(commit))
    checks = await remote.fetch_list(ci.checks_of(commit))
    statuses = await remote.fetch_list(ci.statuses_of(commit))
    results = list(_read_newest_runs(runs or []))
    for check in checks or ():
        is_job_of_run = bool(runs and check.app and check.app.is_actions)
        if not is_job_of_run:
            results.append(Result(check.name, check.conclusion, _read_time(check.started_at)))
    results += (
        Result(status.context, status.state, instant(status.updated_at))
        for status in statuses or ()
    )
    results = [result for result in results if result.end != _SKIPPED]
    return Results(
        checks=tuple(result for result in results if _counts_as_check(result)),
        gates=tuple(result for result in results if not _counts_as_check(result)),
        is_whole=checks is not None and statuses is not None,
    )


def _counts_as_check(result: Result) -> bool:
    """Ecos's own checks test no code, and dependencies are judged afresh. But a refused configuration counts."""
    if not ci.is_gate(result.name):
        return True
    return not result.has_passed and result.name not in _DEPENDENCY_GATES


async def are_checks_usual(number: int, remote: RemoteRepository) -> bool:
    """Tell whether a recent pull request other than ``number`` had checks. Raises Outage."""
    for pull in await remote.fetch_recent_pulls(RECENT_PULLS + 1):
        if pull.number == number or pull.head is None:
            continue
        if (await fetch_results(pull.head.sha, remote)).checks:
            return True
    return False


def _read_newest_runs(runs: list[ci.WorkflowRun]) -> Iterator[Result]:
    """Yield the newest run of each workflow and event that was not skipped. It has often cancelled earlier ones."""
    not_skipped = (run for run in runs if run.conclusion != _SKIPPED)
    oldest_first = sorted(not_skipped, key=lambda run: run.run_number)
    newest = {(run.workflow_id, run.event): run for run in oldest_first}
    for run in newest.values():
        began = _read_time(run.run_started_at or run.updated_at)
        yield Result(run.name or "", run.conclusion, began)


def _read_time(time: datetime | None) -> Instant:
    return instant(time) if time else Instant(0)
