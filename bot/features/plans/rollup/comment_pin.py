"""Pins the roll-up once, unless a person pinned another comment. If somebody unpins it, it stays unpinned.

If a GitHub server cannot pin comments, only the pin is missing. ecos unpins nothing, since a pin disappears
with its comment. Whether somebody unpinned the roll-up is read from the comment. If ecos stops after it
deleted that comment and before the receipt, this knowledge is lost, and the new comment is pinned.

https://docs.github.com/rest/issues/comments#pin-an-issue-comment
"""

from collections.abc import Mapping
from enum import StrEnum
from typing import Any

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId
from bot.github.objects import GitHubShape, ObjectWithId, parse_shape
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater, send_and_classify
from bot.github.writes.own_comments import FetchedComment, Found, build_comment_path, build_thread_path
from bot.github.writes.task import WriteTask
from bot.record.detail import WriteOutcomeDetail
from bot.record.kind import kind
from bot.record.log_text import LogFormatter


class CommentPinEnd(StrEnum):
    """The result of pinning a roll-up."""

    PINNED = "pinned"
    LEFT = "left"
    """A person pinned another comment, or unpinned the roll-up."""
    REFUSED = "refused"


@kind("pin-ended")
class CommentPinEnded(WriteOutcomeDetail):
    """The detail of a receipt that records the result of pinning. If a receipt lacks it, the pin is as before."""

    end: CommentPinEnd

    def describe(self, log: LogFormatter) -> str:
        return COMMENT_PIN_DESCRIPTIONS[self.end]


class CommentPinWriteInput(Record):
    """What a write of the roll-up needs to know in order to pin the comment."""

    wanted: bool = False
    """Whether the comment should be pinned."""
    known: CommentPinEnd | None = None
    """The last result of pinning the known comment, if there is one."""


class CommentPinOutcome(Record):
    """The outcome of the pinning step of one write."""

    end: CommentPinEnd | None = None
    """The result, or ``None`` if the pin is as in earlier receipts."""
    refusal: str | None = None
    """The reason why GitHub refused to pin the comment."""


_COMMENT_PIN_UNCHANGED = CommentPinOutcome()


async def pin_comment_if_needed(
    task: WriteTask, comment: CommentId, own_comments: Found
) -> CommentPinOutcome | RetryLater:
    """Pin the up-to-date ``comment``, if the task asks for that and no earlier result stands against it.

    ``own_comments`` holds ecos's comments as they were before this one was written.
    """
    write_input = task.write_input if isinstance(task.write_input, CommentPinWriteInput) else CommentPinWriteInput()
    if not write_input.wanted:
        return _COMMENT_PIN_UNCHANGED
    comments_before = {own_comment.id: own_comment for own_comment in own_comments.comments}
    if write_input.known is not None and not _replaces_pinned_comment(write_input, task, comment):
        return _COMMENT_PIN_UNCHANGED
    if write_input.known is not None and _was_unpinned(task, comments_before):
        return CommentPinOutcome(CommentPinEnd.LEFT)
    if comment in comments_before and comments_before[comment].pinned:
        return CommentPinOutcome(CommentPinEnd.PINNED)
    return await _pin_unless_another_is_pinned(task, comment)


def _replaces_pinned_comment(write_input: CommentPinWriteInput, task: WriteTask, comment: CommentId) -> bool:
    """Return whether ``comment`` replaced a pinned comment, and so must be pinned."""
    return write_input.known is CommentPinEnd.PINNED and comment != task.comment


def _was_unpinned(task: WriteTask, comments_before: Mapping[CommentId, FetchedComment]) -> bool:
    """Return whether somebody unpinned the previous roll-up comment before it was deleted."""
    return task.comment is not None and task.comment in comments_before and not comments_before[task.comment].pinned


async def _pin_unless_another_is_pinned(task: WriteTask, comment: CommentId) -> CommentPinOutcome | RetryLater:
    """Pin ``comment`` on GitHub, after checking that no other comment is pinned.

    GitHub pins only one comment of an issue, and ecos must not replace a person's pin.
    """
    response = await send_and_classify(
        task, Call(task.installation, "GET", build_thread_path(task)), _parse_pinned_comment_id
    )
    if isinstance(response, CallSuccess) and response.body is not None and response.body != comment:
        return CommentPinOutcome(CommentPinEnd.LEFT)
    if isinstance(response, CallSuccess):
        path = f"{build_comment_path(task, comment)}/pin"
        response = await send_and_classify(task, Call(task.installation, "PUT", path))
    match response:
        case CallSuccess():
            return CommentPinOutcome(CommentPinEnd.PINNED)
        case PermanentRefusal(reason=reason):
            return CommentPinOutcome(CommentPinEnd.REFUSED, f"the comment is not pinned: {reason}")
        case RetryLater():
            return response


class _IssueWithPinnedComment(GitHubShape):
    pinned_comment: ObjectWithId | None = None


def _parse_pinned_comment_id(body: Any) -> int | None:
    """Return the id of the comment that is pinned on the issue in ``body``, if any. Raises Outage if it is no issue."""
    pinned = parse_shape(body, _IssueWithPinnedComment, "an issue").pinned_comment
    return pinned.id if pinned else None


COMMENT_PIN_DESCRIPTIONS = {
    CommentPinEnd.PINNED: "pinned",
    CommentPinEnd.LEFT: "not pinned: a person chose otherwise",
    CommentPinEnd.REFUSED: "not pinned: this GitHub does not pin it",
}
