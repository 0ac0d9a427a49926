"""Posts and withdraws replies. A reply is never edited, and is searched for before a retry creates it again.

https://docs.github.com/rest/issues/comments
"""

from collections.abc import Awaitable, Callable

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Instant
from bot.github.port import Call
from bot.github.writes.classify import (
    CallResult,
    CallSuccess,
    PermanentRefusal,
    RetryLater,
    postpone_or_give_up,
    send_and_classify,
)
from bot.github.writes.marker import (
    FAILURE_MARK,
    append_marker,
    build_counted_commands_mark,
    build_reply_marker,
    hash_text,
    is_kept_comment_marker,
    strip_marker,
)
from bot.github.writes.own_comments import (
    DeletedComments,
    Found,
    build_comment_path,
    build_comments_path,
    delete_comments,
    find_own_comments,
    parse_comment,
    sort_comment_to_keep_first,
)
from bot.github.writes.retry_timing import classify_failure_with_quiet_period, compute_settle_time, postpone_if_too_soon
from bot.github.writes.task import FinalCheckResult, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.record.action import Reply, WithdrawOwnComment
from bot.record.comment import CommentKind

FindPosted = Callable[[WriteTask], Awaitable[Found | PermanentRefusal | RetryLater]]
CreateComment = Callable[[WriteTask, str], Awaitable[CallResult]]


async def find_posted_replies(
    task: WriteTask, kind: CommentKind = CommentKind.COMMENT
) -> Found | PermanentRefusal | RetryLater:
    """Fetch the comments that earlier attempts of this task have posted."""
    marker = build_reply_marker(task.id)
    return await find_own_comments(
        task, lambda comment_marker: comment_marker == marker, task.tries.unlogged or task.tries.first, kind
    )


async def create_thread_comment(task: WriteTask, body: str) -> CallResult:
    call = Call(task.installation, "POST", build_comments_path(task), body={"body": body})
    return await send_and_classify(task, call, parse_comment)


async def post_reply(
    task: WriteTask, *, find: FindPosted = find_posted_replies, create: CreateComment = create_thread_comment
) -> WriteResult:
    """Post the task's text as a comment, unless an earlier attempt turns out to have posted it already.

    Raises BrokenInvariant if the task has no text.
    """
    if task.text is None:
        raise BrokenInvariant(f"reply {task.id} has no text")
    if task.tries.uncertain or task.tries.unlogged is not None:
        search = await find(task)
        if not isinstance(search, Found):
            return postpone_or_give_up(task, search)
        if search.comments:
            return await _keep_reply_and_delete_duplicates(task, search)
        if (postponement := postpone_if_too_soon(task, search.at)) is not None:
            return postponement
    if isinstance(task.action, Reply) and task.action.was_posted:
        return WritePerformed(status=0, as_of=task.as_of, already=True)
    marker = build_reply_marker(task.id)
    if isinstance(task.action, Reply) and task.action.reports_failure:
        marker += FAILURE_MARK + build_counted_commands_mark(task.action.counted)
    response = await create(task, append_marker(task.text, marker))
    if not isinstance(response, CallSuccess):
        return classify_failure_with_quiet_period(task, response)
    return WritePerformed(
        response.status,
        comment=response.body.id,
        text=hash_text(task.text),
        as_of=task.as_of,
        request_id=response.request_id,
        settle_at=compute_settle_time(task, response.at),
    )


async def settle_reply(task: WriteTask, *, find: FindPosted = find_posted_replies) -> SettleResult:
    """Look for a posted reply again, and delete the duplicates that ecos has posted.

    A reply that a person deleted stays deleted.
    """
    search = await find(task)
    if not isinstance(search, Found):
        return postpone_or_give_up(task, search)
    deletion = await delete_comments(task, sort_comment_to_keep_first(task, search)[1:])
    return (
        FinalCheckResult(deletion.count)
        if isinstance(deletion, DeletedComments)
        else postpone_or_give_up(task, deletion)
    )


async def _keep_reply_and_delete_duplicates(task: WriteTask, search: Found) -> WriteResult:
    kept_comment, *duplicates = sort_comment_to_keep_first(task, search)
    deletion = await delete_comments(task, duplicates)
    if not isinstance(deletion, DeletedComments):
        return postpone_or_give_up(task, deletion)
    has_several_writes = task.tries.count > 1
    return WritePerformed(
        200,
        comment=kept_comment.id,
        text=hash_text(strip_marker(kept_comment.body)),
        already=True,
        twins_removed=deletion.count,
        settle_at=compute_settle_time(task, search.at) if has_several_writes else None,
    )


async def withdraw_reply(task: WriteTask) -> WriteResult:
    """Delete the comment that the task's ``WithdrawOwnComment`` names, or all replies up to the action's time."""
    action = task.action
    if not isinstance(action, WithdrawOwnComment):
        raise BrokenInvariant(f"{task.id} is no withdrawal")
    if action.until is not None:
        return await _withdraw_replies_until(task, action.until)
    call = Call(task.installation, "DELETE", build_comment_path(task, action.comment))
    response = await send_and_classify(task, call)
    match response:
        case CallSuccess():
            return WritePerformed(response.status, request_id=response.request_id)
        case PermanentRefusal(status=404 | 410):
            return WritePerformed(response.status, already=True)
        case _:
            return postpone_or_give_up(task, response)


async def _withdraw_replies_until(task: WriteTask, until: Instant) -> WriteResult:
    """Delete the comments that ecos wrote in the thread up to ``until``, except those that it keeps up to date."""
    search = await find_own_comments(task, lambda marker: not is_kept_comment_marker(marker), None)
    if not isinstance(search, Found):
        return postpone_or_give_up(task, search)
    deletion = await delete_comments(task, [comment for comment in search.comments if comment.at <= until])
    if not isinstance(deletion, DeletedComments):
        return postpone_or_give_up(task, deletion)
    return WritePerformed(204, already=not deletion.count)
