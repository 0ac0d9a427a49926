"""Defines and translates the webhooks about code: requests for checks, merge queues, pushes, and results of CI."""

import re
from collections.abc import Collection
from datetime import datetime
from functools import partial
from typing import Any

from bot.basics.record import replace
from bot.basics.vocabulary import Instant, IssueId
from bot.github.ci import CANCELLED, IS_FAILURE_BY_CONCLUSION, CiApp, find_run_of_job, hash_name, is_own_check
from bot.github.objects import GitHubCommit, GitHubShape, Id, Sha, to_instant
from bot.record.inbound import (
    CheckRerunOrActionRequested,
    CiRunEnded,
    CommitsPushed,
    Inbound,
    MergeGroupChanged,
    RunSnapshot,
)
from bot.record.policy import CONFIG_FILE_PATHS
from bot.record.snapshots import RunKind
from bot.record.text import Place
from bot.webhooks.translate.shapes import PullOfCommit, RepositoryEnvelope, RepositoryWithDefaultBranch
from bot.webhooks.translate.text_collector import TextCollector

DYNAMIC_EVENT = "dynamic"
"""The event of runs that GitHub starts itself, such as Dependabot's updates. They have no workflow file."""
_ACTION_WORKFLOW_NAME = "ecos"
"""The manual's name for the Action's workflow. Before a run is recorded as that, its jobs are examined."""


class Run(GitHubShape):
    """A workflow run, as a webhook describes it."""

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
    pull_requests: tuple[PullOfCommit | None, ...] = ()
    """The pull requests that currently have the same branch. GitHub does not list those from forks."""


class WorkflowRunEvent(RepositoryEnvelope, kw_only=True):
    repository: RepositoryWithDefaultBranch
    workflow_run: Run


def _find_watched_branch(
    collector: TextCollector, repository: RepositoryWithDefaultBranch, names: Collection[str | None]
) -> str | None:
    """Return ``RunSnapshot.branch`` if ``names`` has the base or else the default branch, and otherwise None."""
    return next((digest for name, digest in collector.map_base_and_default(repository).items() if name in names), None)


def translate_workflow_run(collector: TextCollector, event: WorkflowRunEvent) -> Inbound | None:
    """Translate the webhook of a completed workflow run.

    Return ``None`` for a run that cannot have passed or failed, or that belongs to none of the repository's
    workflows.
    """
    run = event.workflow_run
    repository = event.repository
    name = run.name or run.path
    cancelled = run.conclusion == CANCELLED
    failed = cancelled or IS_FAILURE_BY_CONCLUSION.get(run.conclusion or "")
    if failed is None or run.event == DYNAMIC_EVENT:
        return None
    of_pull = run.event.startswith("pull_request")
    branch = None if of_pull else _find_watched_branch(collector, repository, [run.head_branch])
    return CiRunEnded(
        collector.build_source(event),
        RunSnapshot(
            id=run.id,
            workflow=run.workflow_id,
            number=run.run_number,
            attempt=run.run_attempt,
            commit=run.head_sha,
            on_default=branch is not None,
            branch=branch or "",
            of_pull=of_pull,
            failed=failed,
            at=to_instant(run.updated_at),
            name=collector.store_text(name, Place(repository.id)) if failed and name else None,
            kind=RunKind.GATE if name == _ACTION_WORKFLOW_NAME else RunKind.WORKFLOW,
            began=to_instant(run.run_started_at) if failed and run.run_started_at else Instant(0),
        ),
        tuple(
            pull.number
            for pull in run.pull_requests
            if pull and pull.targets_repository(repository) and pull.head == GitHubCommit(run.head_sha)
        ),
        cancelled,
    )


MAX_COMMITS_IN_PUSH = 2_048
"""The maximum number of commits that the webhook of a push lists. GitHub leaves out the rest."""
_ISSUE_NUMBER_PATTERN = re.compile(r"(?<![0-9.])[1-9][0-9]{0,8}(?![0-9a-z.])")
"""Matches the number of an issue in the name of a branch, as in ``31-fix-login``."""
_MERGE_QUEUE_BRANCH_PATTERN = re.compile(r"/pr-([1-9][0-9]{0,15})-[0-9a-f]+$", re.ASCII)


class CheckRunOrSuite(GitHubShape):
    """The fields that a check run and a check suite have in common. GitHub does not list pull requests from forks."""

    head_sha: Sha
    pull_requests: tuple[PullOfCommit, ...] = ()
    name: str = ""
    """A suite has none."""


class CheckRunButton(GitHubShape):
    identifier: str


class CheckSuiteBranch(GitHubShape):
    head_branch: str | None = None


class CheckRun(CheckRunOrSuite):
    id: Id | None = None
    name: str = ""
    conclusion: str | None = None
    started_at: datetime | None = None
    completed_at: datetime | None = None
    app: CiApp | None = None
    details_url: str | None = None
    check_suite: CheckSuiteBranch | None = None


class CheckRunEvent(RepositoryEnvelope, kw_only=True):
    repository: RepositoryWithDefaultBranch
    check_run: CheckRun
    requested_action: CheckRunButton | None = None


class CheckSuiteEvent(RepositoryEnvelope, kw_only=True):
    check_suite: CheckRunOrSuite


class BranchTip(GitHubShape):
    """A branch with its newest commit."""

    name: str
    commit: GitHubCommit


class StatusEvent(RepositoryEnvelope, kw_only=True):
    """The payload of the webhook for a commit status."""

    repository: RepositoryWithDefaultBranch
    id: Id
    sha: Sha
    context: str
    state: str
    updated_at: datetime
    branches: tuple[BranchTip, ...] = ()
    """Some of the branches that contain the commit, each with its newest commit."""


class MergeGroup(GitHubShape):
    head_sha: Sha
    head_ref: str
    base_sha: Sha


class MergeGroupEvent(RepositoryEnvelope, kw_only=True):
    merge_group: MergeGroup


class CommitOfPush(GitHubShape):
    added: tuple[str, ...] = ()
    removed: tuple[str, ...] = ()
    modified: tuple[str, ...] = ()


class PushEvent(RepositoryEnvelope, kw_only=True):
    repository: RepositoryWithDefaultBranch
    ref: str
    forced: bool = False
    deleted: bool = False
    commits: tuple[CommitOfPush, ...] = ()


def _translate_completed_check_run(collector: TextCollector, event: CheckRunEvent) -> Inbound | None:
    """Translate the webhook of a completed check run.

    Return ``None`` if it neither passed nor failed, and for a job of GitHub Actions, whose workflow run is
    logged instead.
    """
    check = event.check_run
    repository = event.repository
    failed = IS_FAILURE_BY_CONCLUSION.get(check.conclusion or "")
    if (
        failed is None
        or not (check.id and check.completed_at)
        or find_run_of_job(check.id, check.app, check.details_url)
    ):
        return None
    branch = _find_watched_branch(collector, repository, [check.check_suite.head_branch] if check.check_suite else [])
    completed_at = to_instant(check.completed_at)
    run = RunSnapshot(
        id=check.id,
        workflow=0,
        number=check.id,
        attempt=1,
        commit=check.head_sha,
        on_default=branch is not None,
        branch=branch or "",
        of_pull=False,
        failed=failed,
        at=completed_at,
    )
    started_at = to_instant(check.started_at) if failed and check.started_at else Instant(0)
    return _build_ci_result(collector, event, replace(run, kind=RunKind.CHECK, began=started_at), check.name)


def _translate_commit_status(collector: TextCollector, event: StatusEvent) -> Inbound | None:
    """Translate the webhook of a commit status. Return ``None`` if it neither passed nor failed."""
    if (failed := IS_FAILURE_BY_CONCLUSION.get(event.state)) is None:
        return None
    tips = [tip.name for tip in event.branches if tip.commit.sha == event.sha]
    branch = _find_watched_branch(collector, event.repository, tips)
    updated_at = to_instant(event.updated_at)
    run = RunSnapshot(
        id=event.id,
        workflow=0,
        number=event.id,
        attempt=1,
        commit=event.sha,
        on_default=branch is not None,
        branch=branch or "",
        of_pull=False,
        failed=failed,
        at=updated_at,
    )
    return _build_ci_result(collector, event, replace(run, kind=RunKind.STATUS), event.context)


def _build_ci_result(
    collector: TextCollector, event: RepositoryEnvelope, run: RunSnapshot, name: str
) -> Inbound | None:
    """Build the inbound for the check run or commit status called ``name``. Return ``None`` for those that
    ecos writes.
    """
    if is_own_check(name):
        return None
    name_id = collector.store_text(name, Place(event.repository.id)) if run.failed and name else None
    run = replace(run, workflow=hash_name(run.kind, name), name=name_id)
    return CiRunEnded(collector.build_source(event), run)


def _translate_check_run_request(collector: TextCollector, event: CheckRunEvent) -> Inbound:
    button = event.requested_action
    return _build_check_request(collector, event, event.check_run, button.identifier if button else None)


def _translate_check_suite_request(collector: TextCollector, event: CheckSuiteEvent) -> Inbound:
    return _build_check_request(collector, event, event.check_suite, None)


def _build_check_request(
    collector: TextCollector, event: RepositoryEnvelope, check: CheckRunOrSuite, button: str | None
) -> Inbound:
    pulls = tuple(pull.number for pull in check.pull_requests if pull.targets_repository(event.repository))
    return CheckRerunOrActionRequested(collector.build_source(event), check.head_sha, pulls, button, check.name)


def _translate_merge_group(collector: TextCollector, event: MergeGroupEvent, *, present: bool) -> Inbound | None:
    """Translate the webhook of a merge queue. Return ``None`` if the branch's name lacks the pull request's number."""
    group = event.merge_group
    branch_match = _MERGE_QUEUE_BRANCH_PATTERN.search(group.head_ref)
    if branch_match is None:
        return None
    pull = IssueId(event.repository.id, int(branch_match[1]))
    return MergeGroupChanged(collector.build_source(event), pull, group.head_sha, group.base_sha, present)


def _translate_push(collector: TextCollector, event: PushEvent) -> Inbound | None:
    """Translate the webhook of a push.

    Return ``None`` for a push to a branch that is neither the base nor the default one, and names no issue.
    """
    if event.ref != f"refs/heads/{event.repository.default_branch}":
        branch = event.ref if event.ref.startswith("refs/heads/") and not event.deleted else ""
        if branch and branch.removeprefix("refs/heads/") in collector.map_base_and_default(event.repository):
            return CommitsPushed(collector.build_source(event), ())  # Settings count only in the default branch.
        numbers = tuple(map(int, _ISSUE_NUMBER_PATTERN.findall(branch)[:3]))
        return CommitsPushed(collector.build_source(event), (), numbers) if numbers else None
    changed_files = {file for commit in event.commits for file in (*commit.added, *commit.removed, *commit.modified)}
    may_be_incomplete = event.forced or len(event.commits) >= MAX_COMMITS_IN_PUSH
    files = tuple(file for file in CONFIG_FILE_PATHS.values() if may_be_incomplete or file in changed_files)
    return CommitsPushed(collector.build_source(event), files)


CODE_EVENT_TRANSLATORS: dict[tuple[str, str], Any] = {
    ("check_run", "completed"): _translate_completed_check_run,
    ("check_run", "rerequested"): _translate_check_run_request,
    ("check_run", "requested_action"): _translate_check_run_request,
    ("check_suite", "rerequested"): _translate_check_suite_request,
    ("merge_group", "checks_requested"): partial(_translate_merge_group, present=True),
    ("merge_group", "destroyed"): partial(_translate_merge_group, present=False),
    ("push", ""): _translate_push,
    ("status", ""): _translate_commit_status,
    ("workflow_run", "completed"): translate_workflow_run,
}
