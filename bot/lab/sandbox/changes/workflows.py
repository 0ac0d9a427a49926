"""What CI reports: a commit status, a check run, or a workflow run with one job, whose check GitHub Actions owns."""

from dataclasses import replace

from bot.lab.sandbox import acts
from bot.lab.sandbox.changes import checks, job_output
from bot.lab.sandbox.changes.change import By, Change, Effect
from bot.lab.sandbox.changes.tell import about
from bot.lab.sandbox.model.check_records import (
    CONCLUSIONS,
    JOB_ENDINGS,
    NEVER_STARTED,
    STATES,
    CheckRun,
    CommitStatus,
    Output,
    WorkflowRun,
)
from bot.lab.sandbox.model.commits import found, tip
from bot.lab.sandbox.model.records import Issue, Repository
from bot.lab.sandbox.model.refusal import invalid
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.checks import ACTIONS, OTHER_CI
from bot.lab.sandbox.shapes.pull import branch_of
from bot.lab.sandbox.shapes.workflow import workflow, workflow_run
from bot.vocabulary import Instant


def report(store: Store, by: By, on: Repository | Issue, now: Instant, act: acts.CiAct) -> Change:
    """``on``: a pull request, or a repository for its default branch."""
    if not act.name.strip():
        raise invalid("WorkflowRun", "name", "missing_field")
    pull = on if isinstance(on, Issue) else None
    repo = on if isinstance(on, Repository) else store.repositories[on.at.repo]
    sha = tip(store, repo.id) if pull is None else branch_of(pull).head
    commit = found(store, repo, sha)
    if commit is not None:
        store = replace(store, commits=store.commits.set(sha, commit))
    if isinstance(act, acts.SetStatus):
        if act.state not in STATES:
            raise invalid("Status", "state")
        status = CommitStatus(0, repo.id, sha, act.name, act.state, act.summary, None, by.user, now)
        return checks.add_status(store, status)
    if isinstance(act, acts.EndWorkflow):
        job = CheckRun(0, repo.id, sha, ACTIONS, act.job or act.name, now)
        return _end_workflow(store, by, job, pull, act)
    if act.conclusion not in CONCLUSIONS:
        raise invalid("CheckRun", "conclusion")
    check = CheckRun(0, repo.id, sha, OTHER_CI, act.name, now, "completed", act.conclusion, now)
    if act.summary is not None:
        check = replace(check, output=Output(act.name, act.summary))
    return checks.create(store, by, check)


def rerun(store: Store, by: By, run: WorkflowRun, now: Instant) -> Change:
    """Begin another attempt of the run. Its job waits until an ``EndWorkflow`` ends it."""
    job_name = store.checks[run.jobs[-1]].name
    made = checks.create(store, by, CheckRun(0, run.repo, run.head_sha, ACTIONS, job_name, now))
    run = replace(run, jobs=(*run.jobs, made.effect.id))
    store = replace(made.store, workflows=made.store.workflows.set(run.id, run))
    effect = replace(made.effect, kind="workflow-rerun", id=run.id)
    return Change(store, effect, made.happened)


def _end_workflow(
    store: Store, by: By, job: CheckRun, pull: Issue | None, act: acts.EndWorkflow
) -> Change:
    """End the run that waits with such a job, or else a new run."""
    conclusion = JOB_ENDINGS.get(act.conclusion, act.conclusion)
    if conclusion not in CONCLUSIONS:
        raise invalid("WorkflowRun", "conclusion")
    now = job.started_at
    output = Output(annotations=job_output.write_annotations(act))
    job = replace(job, status="completed", conclusion=conclusion, completed_at=now, output=output)
    run = _find_waiting_run(store, act.name, job)
    if run is None:
        made = checks.create(store, by, job)
        event = "dynamic" if act.dynamic else "push" if pull is None else "pull_request"
        store, run = _add_run(made.store, by, act.name, made.store.checks[made.effect.id], event)
    else:
        made = checks.update(store, by, replace(job, id=run.jobs[-1]))
        store = made.store
    if act.conclusion not in (NEVER_STARTED, "skipped"):
        store = replace(store, logs=store.logs.set(run.jobs[-1], job_output.write_log(act, now)))
    payload = {"workflow_run": workflow_run(store, run), "workflow": workflow(store, run)}
    repo = store.repositories[run.repo]
    happenings = about(store, repo, ("workflow_run", "completed"), by.user, payload)
    number, login = None if pull is None else pull.at.number, store.users[by.user].login
    effect = Effect("workflow-ended", run.id, repo.id, number, f"{run.name}: {conclusion}", login)
    return Change(store, replace(effect, check=made.effect.check), (*made.happened, *happenings))


def _find_waiting_run(store: Store, name: str, job: CheckRun) -> WorkflowRun | None:
    for run in store.waiting_runs():
        if (run.repo, run.head_sha, run.name) == (job.repo, job.head_sha, name):
            return run
    return None


def _add_run(
    store: Store, by: By, name: str, job: CheckRun, event: str
) -> tuple[Store, WorkflowRun]:
    store, run_id = store.fresh()
    earlier = sum((run.repo, run.name) == (job.repo, name) for run in store.workflows.values())
    run = WorkflowRun(
        id=run_id,
        repo=job.repo,
        name=name,
        head_sha=job.head_sha,
        event=event,
        by=by.user,
        at=job.started_at,
        number=earlier + 1,
        jobs=(job.id,),
    )
    return replace(store, workflows=store.workflows.set(run_id, run)), run
