"""Cleans up a transferred issue, since its new readers may not be allowed to see what ecos had written on it before.

GitHub moves the comments shortly after the issue, so the thread is checked twice. A section in the body is
removed only if nobody has edited it, since an edited section belongs to the person who edited it.
"""

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Instant
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater, postpone_or_give_up
from bot.github.writes.issue_body import fetch_issue_body, write_issue_body
from bot.github.writes.marker import is_kept_comment_marker
from bot.github.writes.own_comments import DeletedComments, Found, delete_comments, find_own_comments
from bot.github.writes.task import FinalCheckResult, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.record.action import CleanUpAfterTransfer
from bot.text.section import find_section, list_section_names, set_section


async def clean_up_transferred_issue(task: WriteTask) -> WriteResult:
    """Delete ecos's old comments from a transferred issue, and remove ecos's unedited sections from its body."""
    removed = await _delete_transferred_comments(task)
    if not isinstance(removed, DeletedComments):
        return postpone_or_give_up(task, removed)
    current = await fetch_issue_body(task)
    if not isinstance(current, CallSuccess):
        return postpone_or_give_up(task, current)
    cleaned_body = _remove_unedited_sections(current.body)
    written = current if cleaned_body == current.body else await write_issue_body(task, cleaned_body)
    if not isinstance(written, CallSuccess):
        return postpone_or_give_up(task, written)
    return WritePerformed(
        written.status,
        already=not removed.count and written is current,
        settle_at=Instant(written.at + 2 * task.timeouts.quiet_period),
    )


async def settle_clean_up(task: WriteTask) -> SettleResult:
    """Delete ecos's old comments that GitHub moved to the transferred issue only after the first clean-up."""
    removed = await _delete_transferred_comments(task)
    return FinalCheckResult() if isinstance(removed, DeletedComments) else postpone_or_give_up(task, removed)


async def _delete_transferred_comments(task: WriteTask) -> DeletedComments | PermanentRefusal | RetryLater:
    """Delete ecos's comments that came with the issue. ``task.comment`` stays, since it was written at the
    new place meanwhile.
    """
    action = task.action
    if not isinstance(action, CleanUpAfterTransfer):
        raise BrokenInvariant(f"{task.id} cleans nothing up")
    search_result = await find_own_comments(task, lambda mark: action.replies or is_kept_comment_marker(mark), None)
    if not isinstance(search_result, Found):
        return search_result
    transferred = [
        comment for comment in search_result.comments if comment.at <= action.until and comment.id != task.comment
    ]
    return await delete_comments(task, transferred)


def _remove_unedited_sections(body: str) -> str:
    for name in list_section_names(body):
        section = find_section(body, name)
        if section is not None and section.intact:
            body = set_section(body, name, None)
    return body
