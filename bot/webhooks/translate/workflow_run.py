"""Runs of GitHub Actions workflows that ended: their shape, and what becomes of them."""

from datetime import datetime

from bot.github.objects import Commit, Id, Sha, Shape, instant
from bot.record.inbound import Inbound, RunSnapshot, WorkflowRan
from bot.record.text import Place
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
