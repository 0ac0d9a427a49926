"""Performs the acts of people on files, checks and the merge queue."""

from collections.abc import Mapping

from bot.lab.sandbox import acts
from bot.lab.sandbox.changes import checks, code, queue, workflows
from bot.lab.sandbox.changes.change import By, Change
from bot.lab.sandbox.commits import Files
from bot.lab.sandbox.permits import allow
from bot.lab.sandbox.records import Issue, Repository, User
from bot.lab.sandbox.refusal import invalid, not_found
from bot.lab.sandbox.store import Store
from bot.vocabulary import Instant, IssueId


def on_code(store: Store, user: User, repo: Repository, act: acts.CodeAct, now: Instant) -> Change:
    """Raises Refusal."""
    by = By(user.id)
    match act:
        case acts.WriteFile():
            allow(store, user, repo, type(act))
            return code.write_files(store, by, repo, now, contents({act.path: act.body}))
        case acts.RequireCheck():
            allow(store, user, repo, type(act))
            return checks.require(store, by, repo, act.check, off=act.off)
        case acts.EndWorkflow():
            on = repo if act.number is None else _pull(store, user, repo, act)
            allow(store, user, repo, type(act))
            result = workflows.Result(act.name, act.conclusion, act.dynamic)
            return workflows.end(store, by, on, now, result)
        case _:
            return _on_pull(store, user, _pull(store, user, repo, act), act, now)


def _pull(
    store: Store, user: User, repo: Repository, act: acts.PullAct | acts.EndWorkflow
) -> Issue:
    item = store.issues.get(IssueId(repo.id, act.number or 0))
    allow(store, user, repo, type(act), item is not None and item.author == user.id)
    if item is None or item.branch is None:
        raise not_found()
    return item


def _on_pull(store: Store, user: User, pull: Issue, act: acts.PullAct, now: Instant) -> Change:
    by = By(user.id)
    match act:
        case acts.Push():
            return code.push(store, by, pull, now, contents(act.files))
        case acts.QueuePull():
            return (queue.remove if act.off else queue.add)(store, by, pull)
        case acts.RerunCheck():
            if act.check is None:
                return checks.rerequest_all(store, by, pull)
            return checks.rerequest(store, by, checks.named(store, pull, act.check))
        case acts.PressButton():
            return checks.press(store, by, checks.named(store, pull, act.check), act.button)


def contents(texts: acts.Texts) -> Files:
    """Raises Refusal for what is no path or no text."""
    if not isinstance(texts, Mapping):
        raise invalid("Commit", "files")
    for path, text in texts.items():
        if not path.strip("/") or not isinstance(text, str | None):
            raise invalid("Commit", "files")
    return {path: None if text is None else text.encode() for path, text in texts.items()}
