"""What happens to code: requests for checks, merge queues, pushes, and results of CI.

Their shapes, and what becomes of them.
"""

import re
from datetime import datetime
from functools import partial
from typing import Any

from bot.frozen import replace
from bot.github.ci import CANCELLED, FAILED, CiApp, hash_name, is_gate
from bot.github.objects import Commit, Id, Sha, Shape, instant
from bot.record.inbound import (
    CheckAsked,
    Inbound,
    MergeGroupChanged,
    Pushed,
    RunSnapshot,
    WorkflowRan,
)
from bot.record.policy import CONFIG_FILE_PATHS
from bot.record.snapshots import RunKind
from bot.record.text import Place
from bot.text.plan.paths import is_plan_path
from bot.vocabulary import Instant, IssueId
from bot.webhooks.translate.nouns import TextCollector
from bot.webhooks.translate.shapes import HomeRepository, InRepository, ListedPull

DYNAMIC = "dynamic"
"""The event of runs that GitHub starts itself, such as Dependabot's updates. They have no workflow file."""


class Run(Shape):
    """``pull_requests`` are those with the same branch today. GitHub does not list those from forks."""

    id: Id
    workflow_id: Id
    run_number: Id
    head_sha: Sha
    updated_at: datetime
    run_attempt: Id = 1
    run_started_at: datetime | None = None
    event: str = ""
    conclusion: str | None = None
    head_branch: str | None = None
    name: str | None = None
    path: str = ""
    pull_requests: tuple[ListedPull | None, ...] = ()


class WorkflowRunEvent(InRepository, kw_only=True):
    repository: HomeRepository
    workflow_run: Run


def workflow_ran(collector: TextCollector, event: WorkflowRunEvent) -> Inbound | None:
    """``None`` for a run that cannot have passed or failed, or that is none of the repository's workflows."""
    run = event.workflow_run
    repository = event.repository
    name = run.name or run.path
    cancelled = run.conclusion == CANCELLED and not is_gate(name)
    failed = cancelled or FAILED.get(run.conclusion or "")
    if failed is None or run.event == DYNAMIC:
        return None
    of_pull = run.event.startswith("pull_request")
    return WorkflowRan(
        collector.source(event),
        RunSnapshot(
            id=run.id,
            workflow=run.workflow_id,
            number=run.run_number,
            attempt=run.run_attempt,
            commit=run.head_sha,
            on_default=not of_pull and run.head_branch == repository.default_branch,
            of_pull=of_pull,
            failed=failed,
            at=instant(run.updated_at),
            name=collector.lay_aside(name, Place(repository.id)) if failed and name else None,
            kind=RunKind.GATE if is_gate(name) else RunKind.WORKFLOW,
            began=instant(run.run_started_at) if failed and run.run_started_at else Instant(0),
        ),
        tuple(
            one.number
            for one in run.pull_requests
            if one and one.is_in(repository) and one.head == Commit(run.head_sha)
        ),
        cancelled,
    )


MOST_COMMITS = 2_048
"""GitHub leaves out further commits of a push."""
_ISSUE = re.compile(r"(?<![0-9.])[1-9][0-9]{0,8}(?![0-9a-z.])")
"""The number of an issue in the name of a branch, as in ``31-fix-login``."""
_QUEUED = re.compile(r"/pr-([1-9][0-9]{0,15})-[0-9a-f]+$", re.ASCII)


class Checked(Shape):
    """A check run or a check suite. GitHub does not list pull requests from forks."""

    head_sha: Sha
    pull_requests: tuple[ListedPull, ...] = ()


class Button(Shape):
    identifier: str


class Suite(Shape):
    head_branch: str | None = None


class CheckRun(Checked):
    id: Id | None = None
    name: str = ""
    conclusion: str | None = None
    started_at: datetime | None = None
    completed_at: datetime | None = None
    app: CiApp | None = None
    check_suite: Suite | None = None


class CheckRunEvent(InRepository, kw_only=True):
    repository: HomeRepository
    check_run: CheckRun
    requested_action: Button | None = None


class CheckSuiteEvent(InRepository, kw_only=True):
    check_suite: Checked


class Tip(Shape):
    name: str
    commit: Commit


class StatusEvent(InRepository, kw_only=True):
    """``branches``: some of those that contain the commit, each with its newest one."""

    repository: HomeRepository
    id: Id
    sha: Sha
    context: str
    state: str
    updated_at: datetime
    branches: tuple[Tip, ...] = ()


class MergeGroup(Shape):
    head_sha: Sha
    head_ref: str
    base_sha: Sha


class MergeGroupEvent(InRepository, kw_only=True):
    merge_group: MergeGroup


class PushedCommit(Shape):
    added: tuple[str, ...] = ()
    removed: tuple[str, ...] = ()
    modified: tuple[str, ...] = ()


class PushEvent(InRepository, kw_only=True):
    repository: HomeRepository
    ref: str
    forced: bool = False
    deleted: bool = False
    commits: tuple[PushedCommit, ...] = ()


def _check_ended(collector: TextCollector, event: CheckRunEvent) -> Inbound | None:
    """``None`` for a job of GitHub Actions: its workflow run is logged."""
    check = event.check_run
    home = event.repository
    failed = FAILED.get(check.conclusion or "")
    if (
        failed is None
        or not (check.id and check.completed_at)
        or (check.app and check.app.is_actions)
    ):
        return None
    on_default = (
        check.check_suite is not None and check.check_suite.head_branch == home.default_branch
    )
    at = instant(check.completed_at)
    run = RunSnapshot(
        id=check.id,
        workflow=0,
        number=check.id,
        attempt=1,
        commit=check.head_sha,
        on_default=on_default,
        of_pull=False,
        failed=failed,
        at=at,
    )
    began = instant(check.started_at) if failed and check.started_at else Instant(0)
    return _reported(collector, event, replace(run, kind=RunKind.CHECK, began=began), check.name)


def _status_set(collector: TextCollector, event: StatusEvent) -> Inbound | None:
    if (failed := FAILED.get(event.state)) is None:
        return None
    on_default = Tip(event.repository.default_branch, Commit(event.sha)) in event.branches
    at = instant(event.updated_at)
    run = RunSnapshot(
        id=event.id,
        workflow=0,
        number=event.id,
        attempt=1,
        commit=event.sha,
        on_default=on_default,
        of_pull=False,
        failed=failed,
        at=at,
    )
    return _reported(collector, event, replace(run, kind=RunKind.STATUS), event.context)


def _reported(
    collector: TextCollector, event: InRepository, run: RunSnapshot, name: str
) -> Inbound | None:
    """``None`` for what ecos writes itself."""
    if is_gate(name):
        return None
    text = collector.lay_aside(name, Place(event.repository.id)) if run.failed and name else None
    run = replace(run, workflow=hash_name(run.kind, name), name=text)
    return WorkflowRan(collector.source(event), run)


def _run_asked(collector: TextCollector, event: CheckRunEvent) -> Inbound:
    button = event.requested_action
    return _asked(collector, event, event.check_run, button.identifier if button else None)


def _suite_asked(collector: TextCollector, event: CheckSuiteEvent) -> Inbound:
    return _asked(collector, event, event.check_suite, None)


def _asked(
    collector: TextCollector, event: InRepository, checked: Checked, button: str | None
) -> Inbound:
    pulls = tuple(one.number for one in checked.pull_requests if one.is_in(event.repository))
    return CheckAsked(collector.source(event), checked.head_sha, pulls, button)


def _queued(collector: TextCollector, event: MergeGroupEvent, *, present: bool) -> Inbound | None:
    """``None`` if the branch does not name its pull request as GitHub does today."""
    group = event.merge_group
    named = _QUEUED.search(group.head_ref)
    if named is None:
        return None
    pull = IssueId(event.repository.id, int(named[1]))
    return MergeGroupChanged(collector.source(event), pull, group.head_sha, group.base_sha, present)


def _pushed(collector: TextCollector, event: PushEvent) -> Inbound | None:
    """``None`` for a push that changes nothing that ecos reads, and is for no issue."""
    if event.ref != f"refs/heads/{event.repository.default_branch}":
        branch = event.ref if event.ref.startswith("refs/heads/") and not event.deleted else ""
        numbers = tuple(map(int, _ISSUE.findall(branch)[:3]))
        return Pushed(collector.source(event), (), numbers) if numbers else None
    changed = {file for one in event.commits for file in (*one.added, *one.removed, *one.modified)}
    unclear = event.forced or len(event.commits) >= MOST_COMMITS
    files = tuple(file for file in CONFIG_FILE_PATHS.values() if unclear or file in changed)
    is_read = bool(files) or any(map(is_plan_path, changed))
    return Pushed(collector.source(event), files) if is_read else None


ROWS: dict[tuple[str, str], Any] = {
    ("check_run", "completed"): _check_ended,
    ("check_run", "rerequested"): _run_asked,
    ("check_run", "requested_action"): _run_asked,
    ("check_suite", "rerequested"): _suite_asked,
    ("merge_group", "checks_requested"): partial(_queued, present=True),
    ("merge_group", "destroyed"): partial(_queued, present=False),
    ("push", ""): _pushed,
    ("status", ""): _status_set,
    ("workflow_run", "completed"): workflow_ran,
}
