"""Keeps one comment of an item up to date, such as its roll-up: finds or creates it, edits it, and deletes it
if it has no text.

The comment is read before anything is written, and changes that a person made in it are overwritten. If it
named something that is hidden today, it is deleted and written again, since readers can see the text from
before an edit.

https://docs.github.com/rest/issues/comments#update-an-issue-comment
"""

from collections.abc import Awaitable, Callable

from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater, postpone_or_give_up, send_and_classify
from bot.github.writes.marker import (
    append_marker,
    build_kept_comment_marker,
    hash_text,
    is_kept_comment_marker,
    is_same_body,
    strip_marker,
)
from bot.github.writes.own_comments import (
    DeletedComments,
    FetchedComment,
    Found,
    build_comment_path,
    build_thread_path,
    delete_comments,
    find_own_comments,
    parse_comment,
    sort_comment_to_keep_first,
)
from bot.github.writes.retry_timing import classify_failure_with_quiet_period, compute_settle_time, postpone_if_too_soon
from bot.github.writes.task import FinalCheckResult, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.record.action import Aspect, RefreshItemAspect

FollowUpStep = Callable[[WriteTask, WriteResult, Found], Awaitable[WriteResult]]
"""A further step after the write. It gets the task, the result, and the comments as they were before the write."""


async def update_maintained_comment(task: WriteTask, follow_up: FollowUpStep | None = None) -> WriteResult:
    """Write ``task.text`` into the comment that ecos maintains, or delete that comment if the text is None."""
    existing = await _fetch_existing_comments(task)
    if not isinstance(existing, Found):
        return postpone_or_give_up(task, existing)
    comment, others = _choose_comment_to_keep(task, existing)
    removed = await delete_comments(task, others)
    if not isinstance(removed, DeletedComments):
        return postpone_or_give_up(task, removed)
    duplicates_removed = 0 if task.anew else removed.count
    if _is_up_to_date(task, comment):
        result: WriteResult = WritePerformed(
            200,
            comment=comment.id if comment else None,
            text=task.earlier_digest if _has_earlier_words(task, comment) else _compute_text_digest(task),
            as_of=task.as_of,
            already=not task.anew,
            twins_removed=duplicates_removed,
            settle_at=compute_settle_time(task, existing.at),
        )
    elif (postponement := postpone_if_too_soon(task, existing.at)) is not None:
        return postponement
    else:
        result = await _write_or_delete_comment(task, comment, duplicates_removed)
    return await follow_up(task, result, existing) if follow_up else result


async def settle_maintained_comment(task: WriteTask) -> SettleResult:
    """Check the comment once more after a write: delete duplicates, and repair what a late write has undone.

    No comment is created here.
    """
    existing = await _find_comments_with_marker(task)
    if not isinstance(existing, Found):
        return postpone_or_give_up(task, existing)
    comment, *duplicates = sort_comment_to_keep_first(task, existing) or (None,)
    removed = await delete_comments(task, duplicates)
    if not isinstance(removed, DeletedComments):
        return postpone_or_give_up(task, removed)
    if comment is None or task.anew or _is_up_to_date(task, comment):
        # A comment that must be replaced is not edited here. A separate refresh replaces it.
        return FinalCheckResult(removed.count)
    written = await _write_or_delete_comment(task, comment, removed.count)
    if not isinstance(written, WritePerformed):
        return written
    return FinalCheckResult(removed.count, rewritten=True, text=written.text, as_of=written.as_of)


def _choose_comment_to_keep(task: WriteTask, existing: Found) -> tuple[FetchedComment | None, list[FetchedComment]]:
    """Return the comment to keep, if any, and the comments to delete.

    With ``task.anew``, only a comment that an earlier try has written is kept.
    """
    first, *others = sort_comment_to_keep_first(task, existing) or (None,)
    if not task.anew:
        return first, others
    fresh = (comment for comment in existing.comments if comment.id != task.comment and _is_up_to_date(task, comment))
    comment_to_keep = next(fresh, None)
    return comment_to_keep, [comment for comment in existing.comments if comment is not comment_to_keep]


async def _fetch_existing_comments(task: WriteTask) -> Found | PermanentRefusal | RetryLater:
    """Fetch the last known comment. If that is gone or not by ecos, fetch all comments that contain the marker."""
    if task.comment is not None:
        call = Call(task.installation, "GET", build_comment_path(task, task.comment))
        result = await send_and_classify(task, call, parse_comment)
        match result:
            case CallSuccess(body=FetchedComment(author=author)) if author == task.me:
                return Found((result.body,), result.at)
            case CallSuccess() | PermanentRefusal(status=404 | 410):
                pass
            case _:
                return result
    return await _find_comments_with_marker(task)


async def _write_or_delete_comment(
    task: WriteTask, comment: FetchedComment | None, duplicates_removed: int
) -> WriteResult:
    call = _build_write_call(task, comment)
    result = await send_and_classify(task, call, None if task.text is None else parse_comment)
    match result:
        case CallSuccess():
            written_id = None if task.text is None else result.body.id
        case PermanentRefusal(status=404 | 410) if task.text is None:
            written_id = None
        case PermanentRefusal(status=404 | 410) if comment is not None:
            gone = RetryLater("the comment went before it was written", result.at, result.at, False)
            return postpone_or_give_up(task, gone)
        case _:
            return classify_failure_with_quiet_period(task, result)
    return WritePerformed(
        result.status,
        comment=written_id,
        text=_compute_text_digest(task),
        as_of=task.as_of,
        twins_removed=duplicates_removed,
        request_id=result.request_id,
        settle_at=compute_settle_time(task, result.at),
    )


def _build_write_call(task: WriteTask, comment: FetchedComment | None) -> Call:
    """Build the request that deletes, creates or edits the comment, as the task's text requires."""
    if task.text is None:
        assert comment is not None, "no comment says nothing already"
        return Call(task.installation, "DELETE", build_comment_path(task, comment.id))
    body = {"body": _append_marker(task, task.text)}
    if comment is None:
        return Call(task.installation, "POST", f"{build_thread_path(task)}/comments", body=body)
    return Call(task.installation, "PATCH", build_comment_path(task, comment.id), body=body)


def _is_up_to_date(task: WriteTask, comment: FetchedComment | None) -> bool:
    """Return whether ``comment`` already has the task's text, or is absent while the task has no text."""
    if task.text is None or comment is None:
        return task.text is None and comment is None
    return is_same_body(comment.body, _append_marker(task, task.text)) or _has_earlier_words(task, comment)


def _has_earlier_words(task: WriteTask, comment: FetchedComment | None) -> bool:
    return comment is not None and hash_text(strip_marker(comment.body)) == task.earlier_digest


def _compute_text_digest(task: WriteTask) -> str | None:
    return None if task.text is None else hash_text(task.text)


async def _find_comments_with_marker(task: WriteTask) -> Found | PermanentRefusal | RetryLater:
    return await find_own_comments(task, lambda marker: is_kept_comment_marker(marker, _get_aspect(task)), None)


def _append_marker(task: WriteTask, text: str) -> str:
    return append_marker(text, build_kept_comment_marker(_get_aspect(task), text))


def _get_aspect(task: WriteTask) -> Aspect:
    assert isinstance(task.action, RefreshItemAspect), "no other action is written here"
    return task.action.aspect
