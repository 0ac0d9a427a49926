"""GitHub Actions: workflow runs, their jobs and logs, and running them again (https://docs.github.com/rest/actions)."""

import re
from copy import replace

from bot.basics.vocabulary import Permission
from bot.lab.sandbox import log_storage
from bot.lab.sandbox.call import Call, Outcome, changed
from bot.lab.sandbox.caller import AsNobody
from bot.lab.sandbox.changes import workflows
from bot.lab.sandbox.model.check_records import CheckRun, WorkflowRun
from bot.lab.sandbox.model.commits import read_tree, tip
from bot.lab.sandbox.model.merging import PASSED
from bot.lab.sandbox.model.refusal import Refusal, not_found
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.checks import branch_name
from bot.lab.sandbox.shapes.workflow import make_workflow_id, make_workflow_path, workflow, workflow_job, workflow_run


def list_runs(call: Call) -> Outcome:
    """List the runs by creation, newest first: another attempt moves none. ``status`` may be a conclusion too."""
    store, query = call.listed, call.query
    found = []
    for run in sorted(store.workflows.values(), key=lambda run: -run.id):
        job = store.newest_job(run)
        if (
            run.repo == call.repo.id
            and query.get("branch") in (None, branch_name(store, run.repo, run.head_sha))
            and query.get("event") in (None, run.event)
            and query.get("head_sha") in (None, run.head_sha)
            and query.get("status") in (None, job.status, job.run_conclusion)
        ):
            found.append(run)
    page = paged(call, found, lambda run: workflow_run(store, run))
    return replace(page, body={"total_count": len(found), "workflow_runs": page.body})


def show_run(call: Call) -> Outcome:
    return Outcome(200, workflow_run(call.store, _find_run(call)))


def list_workflows(call: Call) -> Outcome:
    names = _map_workflow_names(call)
    page = paged(call, sorted(names), lambda path: workflow(call.store, call.repo.id, path, names[path]))
    return replace(page, body={"total_count": len(names), "workflows": page.body})


def show_workflow(call: Call) -> Outcome:
    for path, name in _map_workflow_names(call).items():
        if make_workflow_id(call.repo.id, path) == call.number("workflow_id"):
            return Outcome(200, workflow(call.store, call.repo.id, path, name))
    raise not_found()


def show_permissions(call: Call) -> Outcome:
    """Show whether the repository runs GitHub Actions at all."""
    if not call.covers(Permission.ADMIN):
        raise Refusal(403, "Must have admin rights to Repository.")
    return Outcome(200, {"enabled": (call.repo.id, "") not in call.store.disabled_workflows})


def list_jobs(call: Call) -> Outcome:
    """List the job of the newest attempt, or those of all attempts with ``filter=all``."""
    store, run = call.store, _find_run(call)
    jobs = run.jobs if call.query.get("filter") == "all" else run.jobs[-1:]
    jobs = () if run.is_invalid else (*jobs, *run.other_jobs)
    page = paged(call, jobs, lambda job: workflow_job(store, run, store.checks[job]))
    return replace(page, body={"total_count": len(jobs), "jobs": page.body})


def show_job(call: Call) -> Outcome:
    run, job = _find_job(call)
    return Outcome(200, workflow_job(call.store, run, job))


def redirect_to_log(call: Call) -> Outcome:
    """Answer with a link to the job's log. Even in a public repository, asking for it takes a token."""
    _, job = _find_job(call)
    if isinstance(call.caller, AsNobody):
        raise Refusal(403, "Must have admin rights to Repository.")
    if job.id not in call.store.logs:
        raise not_found()
    return Outcome(302, headers={"location": log_storage.make_link(call.store, job.id, call.now)})


def rerun(call: Call) -> Outcome:
    run = _find_run(call)
    if call.store.newest_job(run).status != "completed":
        raise Refusal(403, "This workflow is already running")
    if run.is_invalid:
        raise Refusal(403, "This workflow run cannot be retried")
    return changed(workflows.rerun(call.store, call.by, run, call.now), 201, {})


def rerun_failed_jobs(call: Call) -> Outcome:
    if call.store.newest_job(_find_run(call)).conclusion in PASSED:
        raise Refusal(403, "This workflow run cannot be retried")
    return rerun(call)


def _map_workflow_names(call: Call) -> dict[str, str]:
    """Map the path of each workflow that has a run, or a file on the default branch, to its name. No file is read."""
    store = call.store
    files = read_tree(store, tip(store, call.repo.id))
    names = {path: path for path in files if re.fullmatch(r"\.github/workflows/[^/]+\.ya?ml", path)}
    return names | {make_workflow_path(run): run.name for run in store.workflows.values() if run.repo == call.repo.id}


def _find_run(call: Call) -> WorkflowRun:
    run = call.store.workflows.get(call.number("run_id"))
    if run is None or run.repo != call.repo.id:
        raise not_found()
    return run


def _find_job(call: Call) -> tuple[WorkflowRun, CheckRun]:
    job_id = call.number("job_id")
    for run in call.store.workflows.values():
        if run.repo == call.repo.id and job_id in (*run.jobs, *run.other_jobs):
            return run, call.store.checks[job_id]
    raise not_found()
