"""Posts and withdraws replies. A reply is never edited, and is searched for before a retry creates it again.

https://docs.github.com/rest/issues/comments
"""

from bot.errors import BrokenInvariant
from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success, ask, failure
from bot.github.writes.marker import (
    FAILURE_MARK,
    digest,
    marks_kept,
    reply_marker,
    signed,
    text_of,
    write_counted,
)
from bot.github.writes.own_comments import (
    Found,
    Removed,
    comment_path,
    find,
    kept_first,
    read_comment,
    remove,
    thread_path,
)
from bot.github.writes.repetition import settle_at, slow_retry, too_soon
from bot.github.writes.task import Performed, Result, Settled, Settlement, Task
from bot.record.action import Reply, Withdraw
from bot.vocabulary import Instant


async def reply(task: Task) -> Result:
    """Raises BrokenInvariant if the task has no text."""
    if task.text is None:
        raise BrokenInvariant(f"reply {task.id} has no text")
    if task.tries.uncertain or task.tries.unlogged is not None:
        looked = await look(task)
        if not isinstance(looked, Found):
            return failure(task, looked)
        if looked.comments:
            return await _keep_one(task, looked)
        if (wait := too_soon(task, looked.at)) is not None:
            return wait
    if isinstance(task.action, Reply) and task.action.was_posted:
        return Performed(status=0, as_of=task.as_of, already=True)
    marker = reply_marker(task.id)
    if isinstance(task.action, Reply) and task.action.reports_failure:
        marker += FAILURE_MARK + write_counted(task.action.counted)
    body = {"body": signed(task.text, marker)}
    call = Call(task.installation, "POST", f"{thread_path(task)}/comments", body=body)
    meaning = await ask(task, call, read_comment)
    if not isinstance(meaning, Success):
        return slow_retry(task, meaning)
    return Performed(
        meaning.status,
        comment=meaning.body.id,
        text=digest(task.text),
        as_of=task.as_of,
        request_id=meaning.request_id,
        settle_at=settle_at(task, meaning.at),
    )


async def settle_reply(task: Task) -> Settlement:
    """Check again and delete our own duplicates. A reply that a person deleted stays deleted."""
    looked = await look(task)
    if not isinstance(looked, Found):
        return failure(task, looked)
    removed = await remove(task, kept_first(task, looked)[1:])
    return Settled(removed.count) if isinstance(removed, Removed) else failure(task, removed)


async def look(task: Task) -> Found | Denied | Later:
    marker = reply_marker(task.id)
    return await find(task, lambda seen: seen == marker, task.tries.unlogged or task.tries.first)


async def _keep_one(task: Task, looked: Found) -> Result:
    kept, *twins = kept_first(task, looked)
    removed = await remove(task, twins)
    if not isinstance(removed, Removed):
        return failure(task, removed)
    several_writes = task.tries.count > 1
    return Performed(
        200,
        comment=kept.id,
        text=digest(text_of(kept.body)),
        already=True,
        twins_removed=removed.count,
        settle_at=settle_at(task, looked.at) if several_writes else None,
    )


async def withdrawal(task: Task) -> Result:
    action = task.action
    if not isinstance(action, Withdraw):
        raise BrokenInvariant(f"{task.id} is no withdrawal")
    if action.until is not None:
        return await _withdraw_until(task, action.until)
    call = Call(task.installation, "DELETE", comment_path(task, action.comment))
    meaning = await ask(task, call)
    match meaning:
        case Success():
            return Performed(meaning.status, request_id=meaning.request_id)
        case Denied(status=404 | 410):
            return Performed(meaning.status, already=True)
        case _:
            return failure(task, meaning)


async def _withdraw_until(task: Task, until: Instant) -> Result:
    found = await find(task, lambda mark: not marks_kept(mark), None)
    if not isinstance(found, Found):
        return failure(task, found)
    removed = await remove(task, [one for one in found.comments if one.at <= until])
    if not isinstance(removed, Removed):
        return failure(task, removed)
    return Performed(204, already=not removed.count)
