"""Finds the App's own comments in one thread by their marker and author, and deletes duplicates.

https://docs.github.com/rest/issues/comments
"""

from collections.abc import Callable, Sequence
from datetime import datetime
from typing import Any
from urllib.parse import quote

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Instant, UserId
from bot.github.comment import build_comment_path as path_of
from bot.github.listing import add_since_filter
from bot.github.objects import Comment, parse_shape, to_instant
from bot.github.port import Call
from bot.github.writes.classify import (
    CallSuccess,
    PermanentRefusal,
    RetryLater,
    fetch_pages_and_classify,
    send_and_classify,
)
from bot.github.writes.marker import find_marker
from bot.github.writes.task import WriteTask
from bot.record.comment import CommentKind, make_comment_id
from bot.record.link import Origin

MAX_CLOCK_SKEW_MS = 10 * 60_000
"""How many milliseconds GitHub's clock may be behind ours."""


class ThreadComment(Comment):
    """A comment as GitHub's REST API returns it for the thread of an issue or pull request."""

    updated_at: datetime | None = None  # type: ignore[assignment]  # only `edited` needs it here
    node_id: str | None = None
    pin: object = None
    minimized: object = None


class FetchedComment(Record):
    """A comment that was read from GitHub, in ecos's own types."""

    id: CommentId
    at: Instant
    """The time at which the comment was written."""
    author: UserId | None
    """The comment's author, or None if the account was deleted."""
    body: str
    pinned: bool = False
    """Whether the comment is pinned, so that GitHub shows it first."""
    edited: bool = False


class Found(Record):
    """The comments by ecos that a search of a thread found, and the time of GitHub's answer."""

    comments: tuple[FetchedComment, ...]
    at: Instant


class DeletedComments(Record):
    """The result of deleting comments: how many were deleted."""

    count: int


def build_repository_path(task: WriteTask) -> str:
    """Return the REST path of the task's repository."""
    return f"/repos/{quote(task.repo.owner, safe='')}/{quote(task.repo.name, safe='')}"


def build_thread_path(task: WriteTask) -> str:
    """Return the REST path of the issue or pull request that the task's action is about."""
    return f"{build_repository_path(task)}/issues/{task.action.item.number}"


def build_comments_path(task: WriteTask, kind: CommentKind = CommentKind.COMMENT) -> str:
    """Return the REST path of the comments in the task's thread, or of those on the lines of its pull request."""
    resource = "issues" if kind is CommentKind.COMMENT else "pulls"
    return f"{build_repository_path(task)}/{resource}/{task.action.item.number}/comments"


def build_comment_path(task: WriteTask, comment: CommentId) -> str:
    """Return the REST path of ``comment``, which is in the thread of the task's item."""
    return path_of(task.repo, Origin(task.action.item, comment))


async def find_own_comments(
    task: WriteTask,
    accepts_marker: Callable[[str | None], bool],
    since: Instant | None,
    kind: CommentKind = CommentKind.COMMENT,
) -> Found | PermanentRefusal | RetryLater:
    """Fetch the App's comments in the task's thread whose marker passes ``accepts_marker``.

    If ``since`` is given, GitHub is asked only for comments that changed at that time or later, with an
    allowance for clock skew.
    """
    call = Call(task.installation, "GET", build_comments_path(task, kind), (("per_page", "100"),))
    if since is not None:
        call = add_since_filter(call, Instant(since - MAX_CLOCK_SKEW_MS))

    def parse_own_comments(body: Any) -> list[FetchedComment]:
        listed = parse_shape(body, list[ThreadComment], "comments")
        comments = (_convert_comment(comment, kind) for comment in listed)
        return [
            comment for comment in comments if comment.author == task.me and accepts_marker(find_marker(comment.body))
        ]

    response = await fetch_pages_and_classify(task, call, parse_own_comments)
    return Found(response.body, response.at) if isinstance(response, CallSuccess) else response


def sort_comment_to_keep_first(task: WriteTask, search: Found) -> tuple[FetchedComment, ...]:
    """Return the comments that were found, with the one to keep first and its duplicates after it.

    The one to keep is the comment that the receipt names, or else the oldest, so that all replicas agree.
    """
    return tuple(sorted(search.comments, key=lambda comment: (comment.id != task.comment, comment.id)))


async def delete_comments(
    task: WriteTask, comments: Sequence[FetchedComment]
) -> DeletedComments | PermanentRefusal | RetryLater:
    """Delete ``comments`` on GitHub, and return how many were deleted.

    A comment that is already gone counts only if our earlier call may have deleted it.
    """
    deleted_count = 0
    for comment in comments:
        call = Call(task.installation, "DELETE", build_comment_path(task, comment.id))
        response = await send_and_classify(task, call)
        was_uncertain = isinstance(response, RetryLater) and response.uncertain
        if was_uncertain:
            response = await send_and_classify(task, call)
        match response:
            case CallSuccess():
                deleted_count += 1
            case PermanentRefusal(status=404 | 410):
                deleted_count += was_uncertain
            case _:
                return response
    return DeletedComments(deleted_count)


def parse_comment(body: Any, kind: CommentKind = CommentKind.COMMENT) -> FetchedComment:
    """Parse the body of GitHub's response as one comment. Raises Outage if it is not a comment."""
    return _convert_comment(parse_shape(body, ThreadComment, "a comment"), kind)


def _convert_comment(comment: ThreadComment, kind: CommentKind) -> FetchedComment:
    author = comment.user.id if comment.user else None
    created_at = to_instant(comment.created_at)
    pinned = comment.pin is not None
    edited = comment.updated_at not in (None, comment.created_at)
    return FetchedComment(
        id=make_comment_id(kind, comment.id),
        at=created_at,
        author=author,
        body=comment.body or "",
        pinned=pinned,
        edited=edited,
    )
