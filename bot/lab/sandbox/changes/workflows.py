"""What CI reports: a commit status, a check run, or a workflow run with one job, whose check GitHub Actions owns."""

from dataclasses import replace

from bot.lab.sandbox import acts
from bot.lab.sandbox.changes import checks
from bot.lab.sandbox.changes.change import By, Change, Effect
from bot.lab.sandbox.changes.tell import about
from bot.lab.sandbox.model.check_records import (
    CONCLUSIONS,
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
    if act.conclusion not in CONCLUSIONS:
        raise invalid("WorkflowRun", "conclusion")
    job = CheckRun(0, repo.id, sha, ACTIONS, act.name, now, "completed", act.conclusion, now)
    if act.summary is not None:
        job = replace(job, output=Output(act.name, act.summary))
    if isinstance(act, acts.EndCheck):
        return checks.create(store, by, replace(job, app=OTHER_CI))
    return _end_workflow(checks.create(store, by, job), by, pull, job, dynamic=act.dynamic)


def _end_workflow(
    made: Change, by: By, pull: Issue | None, job: CheckRun, *, dynamic: bool
) -> Change:
    repo, sha, now = made.store.repositories[job.repo], job.head_sha, job.started_at
    name, conclusion = job.name, str(job.conclusion)
    store, fresh = made.store.fresh()
    same = sum((one.repo, one.name) == (repo.id, name) for one in store.workflows.values())
    event = "dynamic" if dynamic else "push" if pull is None else "pull_request"
    run = WorkflowRun(
        fresh, repo.id, name, sha, event, conclusion, by.user, now, same + 1, made.effect.id
    )
    store = replace(store, workflows=store.workflows.set(fresh, run))
    payload = {"workflow_run": workflow_run(store, run), "workflow": workflow(store, run)}
    happenings = about(store, repo, ("workflow_run", "completed"), by.user, payload)
    number, login = None if pull is None else pull.at.number, store.users[by.user].login
    effect = Effect("workflow-ended", fresh, repo.id, number, f"{name}: {conclusion}", login)
    return Change(store, replace(effect, check=made.effect.check), (*made.happened, *happenings))
