"""Workflow runs of GitHub Actions, and their jobs."""

import re

from bot.basics.vocabulary import RepoId
from bot.lab.sandbox.model.check_records import CheckRun, WorkflowRun
from bot.lab.sandbox.model.commits import sha_of
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.checks import branch_name, pull_of, pulls_of, suite_id
from bot.lab.sandbox.shapes.commit import commit as commit_shape
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.pull import fork_of
from bot.lab.sandbox.shapes.repository import api_url, repository, web_url
from bot.lab.sandbox.shapes.timestamps import iso, iso_or_none
from bot.lab.sandbox.shapes.user import node_id, simple_user


def make_workflow_id(repo: RepoId, path: str) -> int:
    """The id of the workflow in a file: all of its runs share it."""
    return int(sha_of(f"{repo}/{path}")[:8], 16)


def make_workflow_path(one: WorkflowRun) -> str:
    """The file of a run's workflow, which is named after it."""
    words = re.sub(r"[^a-z0-9]+", "-", one.name.casefold()).strip("-")
    return f".github/workflows/{words or 'workflow'}.yml"


def workflow_run(store: Store, one: WorkflowRun) -> Json:
    """``workflow-run``, and the same in webhooks."""
    repo, actor = store.repositories[one.repo], simple_user(store, store.users[one.by])
    api, pull, job = api_url(store, repo), pull_of(store, one.head_sha), store.newest_job(one)
    url, suite, attempt = f"{api}/actions/runs/{one.id}", suite_id(job), len(one.jobs)
    fork = pull is not None and pull.branch is not None and pull.branch.fork
    home = repository(store, fork_of(store, pull) if fork and pull is not None else repo)
    path = make_workflow_path(one)
    below = ("jobs", "logs", "artifacts", "cancel", "rerun")
    return {f"{name}_url": f"{url}/{name}" for name in below} | {
        "id": one.id,
        "name": path if one.is_invalid else one.name,
        "node_id": node_id("WFR", one.id),
        "head_branch": branch_name(store, one.repo, one.head_sha),
        "head_sha": one.head_sha,
        "path": path,
        "display_title": one.name,
        "run_number": one.number,
        "run_attempt": attempt,
        "event": one.event,
        "status": job.status,
        "conclusion": job.run_conclusion,
        "workflow_id": make_workflow_id(one.repo, path),
        "workflow_url": f"{api}/actions/workflows/{make_workflow_id(one.repo, path)}",
        "check_suite_id": suite,
        "check_suite_node_id": node_id("CS", suite),
        "check_suite_url": f"{api}/check-suites/{suite}",
        "url": url,
        "html_url": f"{web_url(store, repo)}/actions/runs/{one.id}",
        "previous_attempt_url": f"{url}/attempts/{attempt - 1}" if attempt > 1 else None,
        "pull_requests": pulls_of(store, one.head_sha),
        "referenced_workflows": [],
        "created_at": iso(one.at),
        "updated_at": iso(job.completed_at or job.started_at),
        "run_started_at": iso(job.started_at),
        "actor": actor,
        "triggering_actor": actor,
        "head_commit": _head_commit(store, one),
        "repository": repository(store, repo),
        "head_repository": home | {"fork": fork},
    }


def workflow_job(store: Store, run: WorkflowRun, job: CheckRun) -> Json:
    """``job``. One that did not run has no runner and no steps."""
    repo, ran = store.repositories[run.repo], job.id in store.logs
    api = api_url(store, repo)
    return {
        "id": job.id,
        "node_id": node_id("CR", job.id),
        "run_id": run.id,
        "run_url": f"{api}/actions/runs/{run.id}",
        "run_attempt": run.jobs.index(job.id) + 1 if job.id in run.jobs else 1,
        "workflow_name": run.name,
        "name": job.name,
        "head_branch": branch_name(store, run.repo, run.head_sha),
        "head_sha": run.head_sha,
        "url": f"{api}/actions/jobs/{job.id}",
        "html_url": f"{web_url(store, repo)}/actions/runs/{run.id}/job/{job.id}",
        "check_run_url": f"{api}/check-runs/{job.id}",
        "status": job.status,
        "conclusion": job.conclusion,
        "created_at": iso(job.started_at),
        "started_at": iso(job.started_at),
        "completed_at": iso_or_none(job.completed_at),
        "steps": _steps(job) if ran else [],
        "labels": ["ubuntu-latest"],
        "runner_id": 1 if ran else 0,
        "runner_name": "GitHub Actions 1" if ran else "",
        "runner_group_id": 0,
        "runner_group_name": "GitHub Actions" if ran else "",
    }


def _steps(job: CheckRun) -> list[Json]:
    steps = (("Set up job", "success"), (f"Run {job.name}", job.conclusion), ("Complete job", "success"))
    times = {"started_at": iso(job.started_at), "completed_at": iso_or_none(job.completed_at)}
    return [
        {"number": number, "name": name, "status": "completed", "conclusion": conclusion} | times
        for number, (name, conclusion) in enumerate(steps, start=1)
    ]


def _head_commit(store: Store, one: WorkflowRun) -> Json:
    return commit_shape(store, store.commits[one.head_sha])


def workflow(store: Store, repo_id: RepoId, path: str, name: str) -> Json:
    """``workflow``, and the same in webhooks."""
    repo, workflow_id = store.repositories[repo_id], make_workflow_id(repo_id, path)
    born, page = iso(repo.created_at), web_url(store, repo)
    return {
        "id": workflow_id,
        "node_id": node_id("W", workflow_id),
        "name": name,
        "path": path,
        "state": "disabled_manually" if (repo_id, path) in store.disabled_workflows else "active",
        "created_at": born,
        "updated_at": born,
        "url": f"{api_url(store, repo)}/actions/workflows/{workflow_id}",
        "html_url": f"{page}/blob/main/{path}",
        "badge_url": f"{page}/workflows/{workflow_id}/badge.svg",
    }
