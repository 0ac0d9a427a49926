"""What CI reports: a commit status, a check run, or a workflow run with its jobs, whose checks GitHub Actions owns."""

from copy import replace

from bot.basics.vocabulary import Instant
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes import checks, job_output
from bot.lab.sandbox.changes.change import By, Change, Effect
from bot.lab.sandbox.changes.tell import about
from bot.lab.sandbox.model.check_records import (
    CONCLUSIONS,
    CONTINUED_ON_ERROR,
    INVALID_FILE,
    JOB_ENDINGS,
    STATES,
    WHY_UNSTARTED,
    CheckRun,
    CommitStatus,
    Output,
    WorkflowRun,
)
from bot.lab.sandbox.model.commits import found
from bot.lab.sandbox.model.records import Issue, Repository
from bot.lab.sandbox.model.refusal import invalid, not_found
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.checks import ACTIONS, OTHER_CI
from bot.lab.sandbox.shapes.pull import branch_of
from bot.lab.sandbox.shapes.workflow import make_workflow_path, workflow, workflow_run


def report(store: Store, by: By, on: Repository | Issue, now: Instant, act: acts.CiAct) -> Change:
    """``on``: a pull request, or a repository for the act's ``ref`` or its default branch."""
    if not act.name.strip():
        raise invalid("WorkflowRun", "name", "missing_field")
    pull = on if isinstance(on, Issue) else None
    repo = on if isinstance(on, Repository) else store.repositories[on.at.repo]
    commit = found(store, repo, (act.ref or "HEAD") if pull is None else branch_of(pull).head)
    if commit is None:
        raise not_found()
    sha = commit.sha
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
    app = ACTIONS if act.by_step else OTHER_CI
    check = CheckRun(0, repo.id, sha, app, act.name, now, "completed", act.conclusion, now)
    if act.summary is not None:
        check = replace(check, output=Output(act.name, act.summary))
    return checks.create(store, by, check)


def rerun(store: Store, by: By, run: WorkflowRun, now: Instant) -> Change:
    """Begin another attempt of the run. Its job waits until an ``EndWorkflow`` ends it."""
    job_name = store.checks[run.jobs[-1]].name
    job = CheckRun(0, run.repo, run.head_sha, ACTIONS, job_name, now, run=run.id)
    made = checks.create(store, by, job)
    run = replace(run, jobs=(*run.jobs, made.effect.id))
    store = replace(made.store, workflows=made.store.workflows.set(run.id, run))
    effect = replace(made.effect, kind="workflow-rerun", id=run.id)
    return Change(store, effect, made.happened)


def set_enabled(store: Store, by: By, repo: Repository, path: str, *, enabled: bool) -> Change:
    """Enable or disable a workflow. GitHub sends no event for that."""
    changed = {(repo.id, path)}
    disabled = store.disabled_workflows - changed if enabled else store.disabled_workflows | changed
    effect = Effect("workflow-set", repo.id, repo.id, None, path, store.users[by.user].login)
    return Change(replace(store, disabled_workflows=disabled), effect)


def _end_workflow(store: Store, by: By, job: CheckRun, pull: Issue | None, act: acts.EndWorkflow) -> Change:
    """End the run that waits with such a job, or else a new run."""
    conclusion = JOB_ENDINGS.get(act.conclusion, act.conclusion)
    if conclusion not in CONCLUSIONS:
        raise invalid("WorkflowRun", "conclusion")
    now = job.started_at
    output = Output(annotations=job_output.write_annotations(act))
    job = replace(job, status="completed", conclusion=conclusion, completed_at=now, output=output)
    job = replace(job, continues_on_error=act.conclusion == CONTINUED_ON_ERROR)
    run = _find_waiting_run(store, act.name, job)
    if run is None:
        is_push = pull is None or act.conclusion == INVALID_FILE
        event = "dynamic" if act.dynamic else "push" if is_push else "pull_request"
        made, run = _add_run(store, by, act, job, event)
    else:
        made = checks.update(store, by, replace(job, id=run.jobs[-1], run=run.id))
    store = made.store
    if act.conclusion not in (*WHY_UNSTARTED, INVALID_FILE, "skipped"):
        store = replace(store, logs=store.logs.set(run.jobs[-1], job_output.write_log(act, now)))
    payload = {
        "workflow_run": workflow_run(store, run),
        "workflow": workflow(store, run.repo, make_workflow_path(run), run.name),
    }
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


def _add_run(store: Store, by: By, act: acts.EndWorkflow, job: CheckRun, event: str) -> tuple[Change, WorkflowRun]:
    """Add a run that has ended, with ``job`` and the act's other jobs."""
    store, run_id = store.fresh()
    job = replace(job, run=run_id)
    made = checks.create(store, by, job)
    if act.conclusion == INVALID_FILE:
        made = Change(replace(made.store, checked=store.checked), made.effect)
    store = made.store
    happened = [*made.happened]
    other_jobs = []
    for name, conclusion in act.other_jobs.items():
        if conclusion not in CONCLUSIONS:
            raise invalid("WorkflowRun", "other_jobs")
        other = checks.create(store, by, replace(job, name=name, conclusion=conclusion))
        store = other.store
        if conclusion != "skipped":
            log = job_output.write_log(replace(act, conclusion=conclusion), job.started_at)
            store = replace(store, logs=store.logs.set(other.effect.id, log))
        happened += other.happened
        other_jobs.append(other.effect.id)
    earlier = sum((run.repo, run.name) == (job.repo, act.name) for run in store.workflows.values())
    run = WorkflowRun(
        id=run_id,
        repo=job.repo,
        name=act.name,
        head_sha=job.head_sha,
        event=event,
        by=by.user,
        at=job.started_at,
        number=earlier + 1,
        jobs=(made.effect.id,),
        other_jobs=tuple(other_jobs),
        is_invalid=act.conclusion == INVALID_FILE,
    )
    store = replace(store, workflows=store.workflows.set(run_id, run))
    return Change(store, made.effect, tuple(happened)), run
