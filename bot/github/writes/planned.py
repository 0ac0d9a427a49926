"""Writes that consist of one idempotent call, the ``plan`` of their task; and GraphQL mutations."""

from typing import Any

from bot.errors import Outage
from bot.github.objects import Shape, parse
from bot.github.port import GRAPHQL, Call
from bot.github.writes.classify import Denied, Meaning, Success, ask, failure
from bot.github.writes.own_comments import thread_path
from bot.github.writes.repetition import settle_at
from bot.github.writes.task import Performed, Result, Settled, Settlement, Task


def closing_call(task: Task) -> Call:
    body = {"state": "closed", "state_reason": "completed"}
    return Call(task.installation, "PATCH", thread_path(task), body=body)


def unplanned(task: Task) -> Performed | None:
    """The receipt if no call is needed."""
    return Performed(0, as_of=task.as_of, already=True) if task.plan is None else None


async def send_planned(task: Task, *, settles: bool = False) -> Result:
    """Send the task's call. ``settles``: a late earlier attempt would do harm, so check once more afterwards."""
    assert isinstance(task.plan, Call)
    meaning = await ask(task, task.plan)
    if not isinstance(meaning, Success):
        return failure(task, meaning)
    again = settle_at(task, meaning.at) if settles else None
    return Performed(
        meaning.status, as_of=task.as_of, request_id=meaning.request_id, settle_at=again
    )


async def send_again(task: Task) -> Settlement:
    result = await send_planned(task) if task.plan else None
    return Settled() if result is None or isinstance(result, Performed) else result


_REFUSALS = {"FORBIDDEN": 403, "INSUFFICIENT_SCOPES": 403, "NOT_FOUND": 404, "UNPROCESSABLE": 422}
"""The types of errors that GitHub would repeat, with their status in REST."""


class _Error(Shape):
    type: str | None = None


class _Mutation(Shape):
    errors: list[_Error] | None = None


async def mutate(task: Task, query: str, **variables: str) -> Meaning:
    """Send a GraphQL mutation. Errors come with the status 200; a temporary one, such as a rate limit, is an outage.

    https://docs.github.com/graphql/guides/forming-calls-with-graphql
    """
    call = Call(task.installation, "POST", GRAPHQL, body={"query": query, "variables": variables})
    meaning = await ask(task, call, _refusal)
    if isinstance(meaning, Success) and meaning.body is not None:
        reason = f"GraphQL refused it: {meaning.body}"
        return Denied(_REFUSALS[meaning.body], reason, meaning.at, meaning.request_id)
    return meaning


def _refusal(body: Any) -> str | None:
    errors = parse(body, _Mutation, "a mutation").errors
    if errors is None:
        return None
    for error in errors:
        if error.type in _REFUSALS:
            return error.type
    raise Outage("GraphQL answered with an error")
