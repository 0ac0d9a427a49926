"""Workflow runs. Each has one job, whose check run GitHub Actions owns."""

from dataclasses import replace
from typing import NamedTuple

from bot.lab.sandbox.changes import checks
from bot.lab.sandbox.changes.change import By, Change, Effect
from bot.lab.sandbox.changes.tell import about
from bot.lab.sandbox.model.check_records import CONCLUSIONS, CheckRun, WorkflowRun
from bot.lab.sandbox.model.commits import found, tip
from bot.lab.sandbox.model.records import Issue, Repository
from bot.lab.sandbox.model.refusal import invalid
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.checks import ACTIONS
from bot.lab.sandbox.shapes.pull import branch_of
from bot.lab.sandbox.shapes.workflow import workflow, workflow_run
from bot.vocabulary import Instant


class Result(NamedTuple):
    """``dynamic``: GitHub itself started the run, as for Dependabot."""

    name: str
    conclusion: str
    dynamic: bool = False


def end(store: Store, by: By, on: Repository | Issue, now: Instant, result: Result) -> Change:
    """``on``: a pull request, or a repository for its default branch."""
    name, conclusion, dynamic = result
    if not name.strip():
        raise invalid("WorkflowRun", "name", "missing_field")
    if conclusion not in CONCLUSIONS:
        raise invalid("WorkflowRun", "conclusion")
    pull = on if isinstance(on, Issue) else None
    repo = on if isinstance(on, Repository) else store.repositories[on.at.repo]
    sha = tip(store, repo.id) if pull is None else branch_of(pull).head
    commit = found(store, repo, sha)
    if commit is not None:
        store = replace(store, commits=store.commits.set(sha, commit))
    job = CheckRun(0, repo.id, sha, ACTIONS, name, now, "completed", conclusion, now)
    made = checks.create(store, by, job)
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
