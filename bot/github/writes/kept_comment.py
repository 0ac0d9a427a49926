"""Keeps one comment of an item up to date, such as its roll-up: finds or creates it, edits it, and deletes it if empty.

It is read before anything is written; changes that a person made in it are overwritten. If it named something that is
hidden today, it is deleted and written again, since readers can see the text before an edit.

https://docs.github.com/rest/issues/comments#update-an-issue-comment
"""

from collections.abc import Awaitable, Callable

from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success, ask, failure
from bot.github.writes.marker import digest, kept_marker, marks_kept, same_body, signed
from bot.github.writes.own_comments import (
    Found,
    Removed,
    SeenComment,
    comment_path,
    find,
    kept_first,
    read_comment,
    remove,
    thread_path,
)
from bot.github.writes.repetition import settle_at, slow_retry, too_soon
from bot.github.writes.task import Performed, Result, Settled, Settlement, Task
from bot.record.action import Aspect, Refresh

Then = Callable[[Task, Result, Found], Awaitable[Result]]
"""A further step after the write. It gets the comments as they were before."""


async def keep_comment(task: Task, then: Then | None = None) -> Result:
    """Write ``task.text`` into the comment, or delete it."""
    found = await _find(task)
    if not isinstance(found, Found):
        return failure(task, found)
    kept, others = _sorted(task, found)
    removed = await remove(task, others)
    if not isinstance(removed, Removed):
        return failure(task, removed)
    twins = 0 if task.anew else removed.count
    if _says_so(task, kept):
        done: Result = Performed(
            200,
            comment=kept.id if kept else None,
            text=_digest(task),
            as_of=task.as_of,
            already=not task.anew,
            twins_removed=twins,
            settle_at=settle_at(task, found.at),
        )
    elif (wait := too_soon(task, found.at)) is not None:
        return wait
    else:
        done = await _write(task, kept, twins)
    return await then(task, done, found) if then else done


async def settle_comment(task: Task) -> Settlement:
    """Check once more: remove duplicates, and repair what a late write has undone. Creates nothing."""
    found = await _marked(task)
    if not isinstance(found, Found):
        return failure(task, found)
    kept, *twins = kept_first(task, found) or (None,)
    removed = await remove(task, twins)
    if not isinstance(removed, Removed):
        return failure(task, removed)
    if kept is None or task.anew or _says_so(task, kept):
        # A comment that must be replaced is not edited here. A separate refresh replaces it.
        return Settled(removed.count)
    written = await _write(task, kept, removed.count)
    if not isinstance(written, Performed):
        return written
    return Settled(removed.count, rewritten=True, text=written.text, as_of=written.as_of)


def _sorted(task: Task, found: Found) -> tuple[SeenComment | None, list[SeenComment]]:
    """The comment to keep, and those to delete. With ``task.anew`` only one that an earlier try has written is kept."""
    first, *others = kept_first(task, found) or (None,)
    if not task.anew:
        return first, others
    fresh = (one for one in found.comments if one.id != task.comment and _says_so(task, one))
    kept = next(fresh, None)
    return kept, [one for one in found.comments if one is not kept]


async def _find(task: Task) -> Found | Denied | Later:
    """The last known comment; if it is gone or not by ecos, all that contain the marker."""
    if task.comment is not None:
        call = Call(task.installation, "GET", comment_path(task, task.comment))
        meaning = await ask(task, call, read_comment)
        match meaning:
            case Success(body=SeenComment(author=author)) if author == task.me:
                return Found((meaning.body,), meaning.at)
            case Success() | Denied(status=404 | 410):
                pass
            case _:
                return meaning
    return await _marked(task)


async def _write(task: Task, kept: SeenComment | None, twins_removed: int) -> Result:
    call = _call(task, kept)
    meaning = await ask(task, call, None if task.text is None else read_comment)
    match meaning:
        case Success():
            made = None if task.text is None else meaning.body.id
        case Denied(status=404 | 410) if task.text is None:
            made = None
        case Denied(status=404 | 410) if kept is not None:
            gone = Later("the comment went before it was written", meaning.at, meaning.at, False)
            return failure(task, gone)
        case _:
            return slow_retry(task, meaning)
    return Performed(
        meaning.status,
        comment=made,
        text=_digest(task),
        as_of=task.as_of,
        twins_removed=twins_removed,
        request_id=meaning.request_id,
        settle_at=settle_at(task, meaning.at),
    )


def _call(task: Task, kept: SeenComment | None) -> Call:
    if task.text is None:
        assert kept is not None, "no comment says nothing already"
        return Call(task.installation, "DELETE", comment_path(task, kept.id))
    body = {"body": _signed(task, task.text)}
    if kept is None:
        return Call(task.installation, "POST", f"{thread_path(task)}/comments", body=body)
    return Call(task.installation, "PATCH", comment_path(task, kept.id), body=body)


def _says_so(task: Task, kept: SeenComment | None) -> bool:
    if task.text is None or kept is None:
        return task.text is None and kept is None
    return same_body(kept.body, _signed(task, task.text))


def _digest(task: Task) -> str | None:
    return None if task.text is None else digest(task.text)


async def _marked(task: Task) -> Found | Denied | Later:
    return await find(task, lambda marker: marks_kept(marker, _aspect(task)), None)


def _signed(task: Task, text: str) -> str:
    return signed(text, kept_marker(_aspect(task), text))


def _aspect(task: Task) -> Aspect:
    assert isinstance(task.action, Refresh), "no other action is written here"
    return task.action.aspect
