"""Reads and writes the body of an issue. GitHub has no conditional write.

The webhook of a write contains what it replaced (``changes.body.from``); the decision about it restores lost edits.

https://docs.github.com/rest/issues/issues#update-an-issue
"""

from functools import partial
from typing import Any

from bot.errors import Outage
from bot.github.objects import parse
from bot.github.port import Call
from bot.github.reader import Issue
from bot.github.writes.classify import Denied, Later, Success, ask
from bot.github.writes.own_comments import thread_path
from bot.github.writes.task import Task

BODY_LIMIT = 65_536
"""Code points of one body; GitHub refuses more."""


async def read_body(task: Task) -> Success | Denied | Later:
    """The body of the action's item; ``""`` for an empty one."""
    call = Call(task.installation, "GET", thread_path(task))
    return await ask(task, call, partial(_body_of, task))


async def write_body(task: Task, body: str) -> Success | Denied | Later:
    return await ask(task, Call(task.installation, "PATCH", thread_path(task), body={"body": body}))


def _body_of(task: Task, answer: Any) -> str:
    """Raises Outage for another issue: GitHub redirects reads of a transferred issue, but not writes."""
    issue = parse(answer, Issue, "an issue")
    home = issue.repository_url.casefold()
    there = home.endswith(f"/{task.repo.owner}/{task.repo.name}".casefold())
    if not there or issue.number != task.action.item.number:
        raise Outage("the issue is elsewhere now")
    return issue.body or ""
