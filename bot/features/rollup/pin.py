"""Pins the roll-up once, unless a person pinned another comment. If somebody unpins it, it stays unpinned.

If a GitHub server cannot pin comments, only the pin is missing. ecos unpins nothing: a pin disappears with its comment.
Whether somebody unpinned it is read from the comment. If ecos stops after it deleted that comment and before the
receipt, this is lost, and the new comment is pinned.

https://docs.github.com/rest/issues/comments#pin-an-issue-comment
"""

from collections.abc import Mapping
from enum import StrEnum
from typing import Any

from bot.frozen import dataclass
from bot.github.objects import Named, Shape, parse
from bot.github.port import Call
from bot.github.writes.classify import Denied, Later, Success, ask
from bot.github.writes.own_comments import Found, SeenComment, comment_path, thread_path
from bot.github.writes.task import Task
from bot.record.detail import WriteDetail
from bot.record.kind import kind
from bot.vocabulary import CommentId


class PinEnd(StrEnum):
    """The result of pinning a roll-up. ``LEFT``: a person pinned another comment, or unpinned the roll-up."""

    PINNED = "pinned"
    LEFT = "left"
    REFUSED = "refused"


@kind("pin-ended")
class PinEnded(WriteDetail):
    """Absent from a receipt: the pin is as before."""

    end: PinEnd


@dataclass(frozen=True, slots=True)
class Pin:
    """``wanted``: the comment should be pinned. ``known``: the last result for the known comment."""

    wanted: bool = False
    known: PinEnd | None = None


@dataclass(frozen=True, slots=True)
class Pinning:
    """``end`` absent: as in earlier receipts. ``refusal``: why GitHub refused."""

    end: PinEnd | None = None
    refusal: str | None = None


_AS_IT_WAS = Pinning()


async def pin(task: Task, comment: CommentId, seen: Found) -> Pinning | Later:
    """Pin ``comment``, which is up to date. ``seen``: ecos's comments as they were before it was written."""
    plan = task.plan if isinstance(task.plan, Pin) else Pin()
    if not plan.wanted:
        return _AS_IT_WAS
    before = {one.id: one for one in seen.comments}
    if plan.known is not None and not _went(plan, task, comment):
        return _AS_IT_WAS
    if plan.known is not None and _taken_off(task, before):
        return Pinning(PinEnd.LEFT)
    if comment in before and before[comment].pinned:
        return Pinning(PinEnd.PINNED)
    return await _place(task, comment)


def _went(plan: Pin, task: Task, comment: CommentId) -> bool:
    """Whether ``comment`` replaced a pinned comment, and so must be pinned."""
    return plan.known is PinEnd.PINNED and comment != task.comment


def _taken_off(task: Task, before: Mapping[CommentId, SeenComment]) -> bool:
    """Whether somebody unpinned the comment before it was deleted."""
    return task.comment is not None and task.comment in before and not before[task.comment].pinned


async def _place(task: Task, comment: CommentId) -> Pinning | Later:
    """Check first: GitHub pins one comment of an issue, and this must not replace a person's pin."""
    seen = await ask(task, Call(task.installation, "GET", thread_path(task)), _read_pinned)
    if isinstance(seen, Success) and seen.body is not None and seen.body != comment:
        return Pinning(PinEnd.LEFT)
    if isinstance(seen, Success):
        path = f"{comment_path(task, comment)}/pin"
        seen = await ask(task, Call(task.installation, "PUT", path))
    match seen:
        case Success():
            return Pinning(PinEnd.PINNED)
        case Denied(reason=reason):
            return Pinning(PinEnd.REFUSED, f"the comment is not pinned: {reason}")
        case Later():
            return seen


class _Issue(Shape):
    pinned_comment: Named | None = None


def _read_pinned(body: Any) -> int | None:
    """The comment that is pinned on an issue. Raises Outage if ``body`` is no issue."""
    pinned = parse(body, _Issue, "an issue").pinned_comment
    return pinned.id if pinned else None
