"""Writes that are one call, which has the same effect however often it is sent: the ``plan`` of their task."""

from bot.github.classify import Success, ask, failure
from bot.github.own_comments import thread_path
from bot.github.port import Call
from bot.github.repetition import settle_at
from bot.github.task import Performed, Result, Settled, Settlement, Task


def closing_call(task: Task) -> Call:
    body = {"state": "closed", "state_reason": "completed"}
    return Call(task.installation, "PATCH", thread_path(task), body=body)


def unplanned(task: Task) -> Performed | None:
    """The receipt if no call is needed."""
    return Performed(0, as_of=task.as_of, already=True) if task.plan is None else None


async def send_planned(task: Task, *, settles: bool = False) -> Result:
    """``settles``: an earlier attempt that takes effect late would do harm, so it is looked at once more."""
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
