"""Reads and writes the body of an issue, and reads its title.

GitHub has no conditional write, so a write may overwrite somebody's edit. The webhook of a write contains
what it replaced (``changes.body.from``), and the decision about that webhook restores lost edits.

https://docs.github.com/rest/issues/issues#update-an-issue
"""

from typing import Any

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import Instant
from bot.github.changes import ChangedItem, build_editors_call, read_editors
from bot.github.objects import parse_shape
from bot.github.port import Call
from bot.github.reader import RestIssue
from bot.github.writes.classify import (
    MIN_RETRY_DELAY,
    CallSuccess,
    PermanentRefusal,
    RetryLater,
    compute_retry_delay,
    send_and_classify,
)
from bot.github.writes.own_comments import build_thread_path
from bot.github.writes.task import WriteTask

MAX_BODY_CODE_POINTS = 65_536
"""The greatest number of code points that GitHub accepts in one body."""


async def fetch_issue_body(task: WriteTask) -> CallSuccess | PermanentRefusal | RetryLater:
    """Fetch the body of the action's item. An empty body is returned as ``""``."""
    call = Call(task.installation, "GET", build_thread_path(task))
    return await send_and_classify(task, call, lambda answer: _parse_issue(task, answer).body or "")


async def fetch_issue_title(task: WriteTask) -> CallSuccess | PermanentRefusal | RetryLater:
    call = Call(task.installation, "GET", build_thread_path(task))
    return await send_and_classify(task, call, lambda answer: _parse_issue(task, answer).title)


async def fetch_last_body_edit(task: WriteTask) -> CallSuccess | PermanentRefusal | RetryLater:
    """Fetch the ``LastEdit`` of the body of the action's item, which is None if GitHub shows none."""
    call = Call(task.installation, "GET", build_thread_path(task))
    node = await send_and_classify(task, call, lambda answer: parse_shape(answer, ChangedItem, "an issue").node_id)
    if not isinstance(node, CallSuccess):
        return node
    answered = await task.send(build_editors_call(task.installation, [node.body]))
    try:
        return replace(node, body=read_editors(answered.outcome).get(node.body))
    except Outage as outage:
        delay = compute_retry_delay(MIN_RETRY_DELAY, task.tries.failure_count)
        return RetryLater(str(outage), answered.at, Instant(answered.at + delay), uncertain=False)


async def write_issue_body(task: WriteTask, body: str) -> CallSuccess | PermanentRefusal | RetryLater:
    return await send_and_classify(task, Call(task.installation, "PATCH", build_thread_path(task), body={"body": body}))


def _parse_issue(task: WriteTask, answer: Any) -> RestIssue:
    """Return the issue in ``answer``. Raises Outage if that is another issue than the task's.

    GitHub redirects reads of a transferred issue, but not writes.
    """
    issue = parse_shape(answer, RestIssue, "an issue")
    repository_url = issue.repository_url.casefold()
    is_same_repository = repository_url.endswith(f"/{task.repo.owner}/{task.repo.name}".casefold())
    if not is_same_repository or issue.number != task.action.item.number:
        raise Outage("the issue is elsewhere now")
    return issue
