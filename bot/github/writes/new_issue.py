"""Opens an issue exactly once. It is found again by the marker in its body.

https://docs.github.com/rest/issues/issues#create-an-issue
"""

from dataclasses import replace
from typing import Any

from bot.frozen import dataclass
from bot.github import listing
from bot.github.objects import Item, actor, parse
from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success, ask, ask_all, failure
from bot.github.writes.marker import marker_of, reply_marker, signed
from bot.github.writes.own_comments import CLOCKS_DIFFER, repository_path
from bot.github.writes.repetition import settle_at, slow_retry, too_soon
from bot.github.writes.task import GivenUp, Performed, Result, Settled, Settlement, Task
from bot.record.detail import Details, WriteDetail
from bot.record.kind import kind
from bot.vocabulary import Instant

NOT_PLANNED = {"state": "closed", "state_reason": "not_planned"}


@dataclass(frozen=True, slots=True)
class NewIssue:
    """The plan of the task; its text is the body."""

    title: str
    labels: tuple[str, ...] = ()


@kind("issue-filed")
class IssueFiled(WriteDetail):
    number: int


async def file_issue(task: Task) -> Result:
    if task.text is None:
        return GivenUp(
            "it is not wanted any more, or its repository is gone or has other readers now",
            task.tries.uncertain,
        )
    if not isinstance(task.plan, NewIssue):
        return GivenUp("its title was erased", task.tries.uncertain)
    if task.tries.uncertain or task.tries.unlogged is not None:
        found = await _find(task)
        if not isinstance(found, Success):
            return failure(task, found)
        if found.body:
            return replace(_filed(task, found, min(found.body)), already=True)
        if (wait := too_soon(task, found.at)) is not None:
            return wait
    labels = {"labels": [*task.plan.labels]} if task.plan.labels else {}
    body = {"title": task.plan.title, "body": signed(task.text, reply_marker(task.id)), **labels}
    call = Call(task.installation, "POST", f"{repository_path(task)}/issues", body=body)
    made = await ask(task, call, lambda body: parse(body, Item, "an issue").number)
    return _filed(task, made, made.body) if isinstance(made, Success) else slow_retry(task, made)


async def close_twins(task: Task) -> Settlement:
    """Close the duplicates of a filed issue. An App cannot delete issues."""
    if task.text is None:
        return Settled()
    found = await _find(task)
    if not isinstance(found, Success):
        return failure(task, found)
    twins = sorted(found.body)[1:]
    for number in twins:
        path = f"{repository_path(task)}/issues/{number}"
        closed = await ask(task, Call(task.installation, "PATCH", path, body=NOT_PLANNED))
        if not isinstance(closed, Success):
            return failure(task, closed)
    return Settled(len(twins))


async def _find(task: Task) -> Success | Denied | Later:
    def numbers(body: Any) -> list[int]:
        issues = parse(body, list[Item], "issues")
        own = (issue for issue in issues if actor(issue.user).id == task.me)
        marker = reply_marker(task.id)
        return [issue.number for issue in own if marker_of(issue.body or "") == marker]

    call = listing.items_call(task.installation, task.repo)
    if (since := task.tries.unlogged or task.tries.first) is not None:
        call = listing.changed_since(call, Instant(since - CLOCKS_DIFFER))
    return await ask_all(task, call, numbers)


def _filed(task: Task, heard: Success, number: int) -> Performed:
    again = settle_at(task, heard.at)
    details = Details(IssueFiled(number))
    return Performed(heard.status, request_id=heard.request_id, settle_at=again, details=details)
