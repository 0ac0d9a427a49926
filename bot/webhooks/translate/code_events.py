"""What happens to code: requests for checks, merge queues, pushes, and workflow runs that ended.

Their shapes, and what becomes of them.
"""

import re
from datetime import datetime
from functools import partial
from typing import Any

from bot.github.objects import Commit, Id, Sha, Shape, instant
from bot.record.inbound import (
    CheckAsked,
    Inbound,
    MergeGroupChanged,
    Pushed,
    RunSnapshot,
    WorkflowRan,
)
from bot.record.policy import PATHS
from bot.record.text import Place
from bot.vocabulary import IssueId
from bot.webhooks.translate.nouns import TextCollector
from bot.webhooks.translate.shapes import HomeRepository, InRepository, ListedPull

FAILED = {"success": False, "failure": True, "timed_out": True, "startup_failure": True}
"""Other ends, such as ``cancelled`` or ``skipped``, say nothing about the code: the run before them still counts."""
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
    """``None`` for a run that neither passed nor failed, or that is none of the repository's workflows."""
    run, repository = event.workflow_run, event.repository
    failed = FAILED.get(run.conclusion or "")
    if failed is None or run.event == DYNAMIC:
        return None
    of_pull = run.event.startswith("pull_request")
    name = run.name or run.path
    return WorkflowRan(
        collector.source(event),
        RunSnapshot(
            run.id,
            run.workflow_id,
            run.run_number,
            run.run_attempt,
            run.head_sha,
            not of_pull and run.head_branch == repository.default_branch,
            of_pull,
            failed,
            instant(run.updated_at),
            collector.lay_aside(name, Place(repository.id)) if failed and name else None,
        ),
        tuple(
            one.number
            for one in run.pull_requests
            if one and one.is_in(repository) and one.head == Commit(run.head_sha)
        ),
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


class CheckRunEvent(InRepository, kw_only=True):
    check_run: Checked
    requested_action: Button | None = None


class CheckSuiteEvent(InRepository, kw_only=True):
    check_suite: Checked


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
    files = tuple(file for file in PATHS.values() if unclear or file in changed)
    return Pushed(collector.source(event), files) if files else None


ROWS: dict[tuple[str, str], Any] = {
    ("check_run", "rerequested"): _run_asked,
    ("check_run", "requested_action"): _run_asked,
    ("check_suite", "rerequested"): _suite_asked,
    ("merge_group", "checks_requested"): partial(_queued, present=True),
    ("merge_group", "destroyed"): partial(_queued, present=False),
    ("push", ""): _pushed,
    ("workflow_run", "completed"): workflow_ran,
}
