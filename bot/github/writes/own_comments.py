"""The App's own comments in one thread: found by marker and author; duplicates are deleted.

https://docs.github.com/rest/issues/comments
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from urllib.parse import quote

from bot.github.comment import comment_path as path_of
from bot.github.listing import changed_since
from bot.github.objects import Comment, instant, parse
from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success, ask, ask_all
from bot.github.writes.marker import marker_of
from bot.github.writes.task import Task
from bot.record.link import Origin
from bot.vocabulary import CommentId, Instant, UserId

CLOCKS_DIFFER = 10 * 60_000
"""Milliseconds that GitHub's clock may be behind ours."""


class ThreadComment(Comment):
    updated_at: datetime | None = None  # type: ignore[assignment]  # only `edited` needs it here
    node_id: str | None = None
    pin: object = None
    minimized: object = None


@dataclass(frozen=True, slots=True)
class SeenComment:
    """``at``: when it was written; ``author`` is ``None`` if the account was deleted. ``pinned``: it is shown first."""

    id: CommentId
    at: Instant
    author: UserId | None
    body: str
    pinned: bool = False
    edited: bool = False


@dataclass(frozen=True, slots=True)
class Found:
    comments: tuple[SeenComment, ...]
    at: Instant


@dataclass(frozen=True, slots=True)
class Removed:
    count: int


def repository_path(task: Task) -> str:
    return f"/repos/{quote(task.repo.owner, safe='')}/{quote(task.repo.name, safe='')}"


def thread_path(task: Task) -> str:
    return f"{repository_path(task)}/issues/{task.action.item.number}"


def comment_path(task: Task, comment: CommentId) -> str:
    return path_of(task.repo, Origin(task.action.item, comment))


async def find(
    task: Task, wanted: Callable[[str | None], bool], since: Instant | None
) -> Found | Denied | Later:
    """The App's comments in the thread that changed at ``since`` or later; ``wanted`` checks the marker."""
    call = Call(task.installation, "GET", f"{thread_path(task)}/comments", (("per_page", "100"),))
    if since is not None:
        call = changed_since(call, Instant(since - CLOCKS_DIFFER))

    def read(body: Any) -> list[SeenComment]:
        listed = map(_seen, parse(body, list[ThreadComment], "comments"))
        return [one for one in listed if one.author == task.me and wanted(marker_of(one.body))]

    meaning = await ask_all(task, call, read)
    return Found(meaning.body, meaning.at) if isinstance(meaning, Success) else meaning


def kept_first(task: Task, found: Found) -> tuple[SeenComment, ...]:
    """The comment to keep, then its duplicates. It is the receipt's, else the oldest, so that all replicas agree."""
    return tuple(sorted(found.comments, key=lambda each: (each.id != task.comment, each.id)))


async def remove(task: Task, comments: Sequence[SeenComment]) -> Removed | Denied | Later:
    """Delete and count ``comments``. One that is already gone counts only if our earlier call may have deleted it."""
    removed = 0
    for comment in comments:
        call = Call(task.installation, "DELETE", comment_path(task, comment.id))
        meaning = await ask(task, call)
        unseen = isinstance(meaning, Later) and meaning.uncertain
        if unseen:
            meaning = await ask(task, call)
        match meaning:
            case Success():
                removed += 1
            case Denied(status=404 | 410):
                removed += unseen
            case _:
                return meaning
    return Removed(removed)


def read_comment(body: Any) -> SeenComment:
    """Raises Outage if ``body`` is no comment."""
    return _seen(parse(body, ThreadComment, "a comment"))


def _seen(comment: ThreadComment) -> SeenComment:
    author = comment.user.id if comment.user else None
    at = instant(comment.created_at)
    pinned = comment.pin is not None
    edited = comment.updated_at not in (None, comment.created_at)
    return SeenComment(
        id=CommentId(comment.id),
        at=at,
        author=author,
        body=comment.body or "",
        pinned=pinned,
        edited=edited,
    )
