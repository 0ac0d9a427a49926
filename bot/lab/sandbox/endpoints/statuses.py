"""Commit statuses, with GitHub's limits (https://docs.github.com/rest/commits/statuses)."""

from copy import replace

from bot.lab.sandbox.call import Call, Outcome, changed
from bot.lab.sandbox.changes import checks
from bot.lab.sandbox.model.check_records import STATES, CommitStatus
from bot.lab.sandbox.model.commits import found
from bot.lab.sandbox.model.refusal import Refusal, invalid, not_found, unfit
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.checks import commit_status
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url, repository
from bot.lab.sandbox.shapes.user import simple_user

FIELDS = "context description state target_url"
MOST_STATUSES, MOST_DESCRIPTION = 1_000, 140


def create(call: Call) -> Outcome:
    sha, state = call.args["sha"], call.text("state", "Status")
    commit = found(call.store, call.repo, sha)
    if commit is None or commit.sha != sha:
        raise Refusal(422, f"No commit found for SHA: {sha}")
    if state not in STATES:
        raise invalid("Status", "state")
    context, description, target = (
        None if call.body.get(name) is None else call.text(name, "Status")
        for name in ("context", "description", "target_url")
    )
    context = context or "default"
    if len(description or "") > MOST_DESCRIPTION:
        raise unfit("Status", f"description is too long (maximum is {MOST_DESCRIPTION} characters)")
    if max(description or " ") > "\uffff":
        raise unfit("Status", "description doesn't accept 4-byte Unicode")
    earlier = call.store.statuses.get(sha, ())
    if sum(status.is_of(context) for status in earlier) >= MOST_STATUSES:
        raise unfit("Status", "This SHA and context has reached the maximum number of statuses.")
    draft = CommitStatus(0, call.repo.id, sha, context, state, description, target, call.by.user, call.now)
    made = checks.add_status(call.store, draft)
    return changed(made, 201, _with_creator(made.store, made.store.statuses[sha][-1]))


def list_of_commit(call: Call) -> Outcome:
    """All of them, newest first."""
    statuses = call.listed.statuses.get(_commit(call), ())
    return paged(call, statuses[::-1], lambda status: _with_creator(call.listed, status))


def show_combined(call: Call) -> Outcome:
    """The newest of each context."""
    store, sha = call.listed, _commit(call)
    newest = store.statuses_of(sha)
    states = {status.state for status in newest}
    passed = "success" if states == {"success"} else "pending"
    page = paged(call, newest, lambda status: commit_status(store, status))
    url = f"{api_url(store, call.repo)}/commits/{sha}"
    body = {
        "state": "failure" if states & {"error", "failure"} else passed,
        "statuses": page.body,
        "sha": sha,
        "total_count": len(newest),
        "repository": repository(store, call.repo),
        "commit_url": url,
        "url": f"{url}/status",
    }
    return replace(page, body=body)


def _commit(call: Call) -> str:
    commit = found(call.listed, call.repo, call.args["ref"])
    if commit is None:
        raise not_found()
    return commit.sha


def _with_creator(store: Store, status: CommitStatus) -> Json:
    return commit_status(store, status) | {"creator": simple_user(store, store.users[status.by])}
