"""Reads GitHub's lists of what a repository contains: its issues and pull requests, and the comments on them and on
lines of diffs. One page for each call. Reviews are not read, since GitHub lists them only for one pull request at a
time.

Like :mod:`bot.github.reader`, it never sends and never salts.
"""

from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from typing import TypeVar

from bot.github import reader
from bot.github.objects import GHOST, Branch, Comment, ItemRead, Pull, Shape, actor, instant, parse
from bot.github.port import Call, Outcome
from bot.github.reader import Issue, repository_path
from bot.record.comment import CommentKind, make_comment_id
from bot.record.inbound import Actor
from bot.record.snapshots import Branches
from bot.vocabulary import CommentId, InstallationId, Instant, IssueRef, ItemKind, RepoName

T = TypeVar("T")

_NONE = frozenset({410, 451})
"""There is no such list: the repository has no issues, or is withheld by law."""
_PAGE = (("per_page", "100"),)
_OLDEST_FIRST = (("sort", "created"), ("direction", "asc"), *_PAGE)
"""New entries come last, so they push nothing to another page."""


@dataclass(frozen=True, slots=True)
class CommentRead:
    """A comment, or review comment, of the item ``number``. An empty body is ``None``."""

    id: CommentId
    number: int
    author: Actor
    body: str | None
    created_at: Instant
    updated_at: Instant


@dataclass(frozen=True, slots=True)
class HeadRead:
    """The newest commit and the branches of the pull request ``number``."""

    number: int
    commit: str
    updated_at: Instant
    branches: Branches | None = None


class _ThreadComment(Comment, kw_only=True):
    issue_url: str


class _LineComment(Comment, kw_only=True):
    pull_request_url: str


class OpenPull(Pull, kw_only=True):
    head: Branch


class _Source(Shape):
    issue: Issue | None = None


def items_call(installation: InstallationId, repo: RepoName, state: str = "all") -> Call:
    """https://docs.github.com/rest/issues/issues#list-repository-issues: pull requests are among them."""
    path = f"{repository_path(repo)}/issues"
    return Call(installation, "GET", path, (("state", state), *_OLDEST_FIRST))


def read_items(outcome: Outcome) -> tuple[ItemRead, ...]:
    """One page; empty if there is no list. Raises Outage: NotOffered if GitHub does not show it."""
    return tuple(map(reader.item_from, _page(outcome, list[Issue], "items")))


def parts_call(installation: InstallationId, parent: IssueRef) -> Call:
    """https://docs.github.com/rest/issues/sub-issues#list-sub-issues: a list of items."""
    path = f"{repository_path(parent.repo)}/issues/{parent.number}/sub_issues"
    return Call(installation, "GET", path, _PAGE)


def timeline_call(installation: InstallationId, item: IssueRef) -> Call:
    """https://docs.github.com/rest/issues/timeline#list-timeline-events-for-an-issue."""
    path = f"{repository_path(item.repo)}/issues/{item.number}/timeline"
    return Call(installation, "GET", path, _PAGE)


def read_references(outcome: Outcome) -> tuple[ItemRead, ...]:
    """The items on one page of a timeline that name its item. Raises Outage: NotOffered if GitHub does not show it."""
    events = _page(outcome, list[dict[str, object]], "a timeline")
    named = [event.get("source") for event in events if event.get("event") == "cross-referenced"]
    sources = parse(named, list[_Source | None], "a timeline")
    return tuple(reader.item_from(source.issue) for source in sources if source and source.issue)


async def whole(
    send: Callable[[Call], Awaitable[Outcome]], first: Call, read: Callable[[Outcome], Iterable[T]]
) -> list[T]:
    """Everything on the pages of the list that ``first`` asks for. Raises what ``read`` raises."""
    found: list[T] = []
    call: Call | None = first
    while call is not None:
        outcome = await send(call)
        found += read(outcome)
        call = reader.next_page(call, outcome)
    return found


async def thread(
    send: Callable[[Call], Awaitable[Outcome]], installation: InstallationId, item: ItemRead
) -> list[CommentRead]:
    """The comments of one item, oldest first, those on lines of a diff included. Raises Outage."""
    path = repository_path(item.repository)
    first = Call(installation, "GET", f"{path}/issues/{item.number}/comments", _PAGE)
    found = await whole(send, first, read_comments)
    if item.kind is ItemKind.PULL_REQUEST:
        first = Call(installation, "GET", f"{path}/pulls/{item.number}/comments", _PAGE)
        found += await whole(send, first, read_review_comments)
    return sorted(found, key=lambda one: one.created_at)


def comments_call(installation: InstallationId, repo: RepoName) -> Call:
    """https://docs.github.com/rest/issues/comments#list-issue-comments-for-a-repository."""
    return Call(installation, "GET", f"{repository_path(repo)}/issues/comments", _OLDEST_FIRST)


def read_comments(outcome: Outcome) -> tuple[CommentRead, ...]:
    """One page; empty if there is no list. Raises Outage: NotOffered if GitHub does not show it."""
    page = _page(outcome, list[_ThreadComment], "comments")
    return tuple(_comment(comment, CommentKind.COMMENT, comment.issue_url) for comment in page)


def review_comments_call(installation: InstallationId, repo: RepoName) -> Call:
    """https://docs.github.com/rest/pulls/comments#list-review-comments-in-a-repository."""
    return Call(installation, "GET", f"{repository_path(repo)}/pulls/comments", _OLDEST_FIRST)


def read_review_comments(outcome: Outcome) -> tuple[CommentRead, ...]:
    """One page; empty if there is no list. Raises Outage: NotOffered if GitHub does not show it."""
    page = _page(outcome, list[_LineComment], "review comments")
    kind = CommentKind.REVIEW_COMMENT
    return tuple(_comment(comment, kind, comment.pull_request_url) for comment in page)


def pulls_call(installation: InstallationId, repo: RepoName) -> Call:
    """https://docs.github.com/rest/pulls/pulls#list-pull-requests: only this list has their commits."""
    path = f"{repository_path(repo)}/pulls"
    return Call(installation, "GET", path, (("state", "open"), *_OLDEST_FIRST))


def closed_pulls_call(installation: InstallationId, repo: RepoName) -> Call:
    """The call for the closed pull requests, those that changed last first."""
    query = (("state", "closed"), ("sort", "updated"), ("direction", "desc"), *_PAGE)
    return replace(pulls_call(installation, repo), query=query)


def read_heads(outcome: Outcome) -> tuple[HeadRead, ...]:
    """One page; empty if there is no list. Raises Outage: NotOffered if GitHub does not show it."""
    return tuple(
        HeadRead(pull.number, pull.head.sha, instant(pull.updated_at), pull.branches())
        for pull in _page(outcome, list[OpenPull], "pull requests")
    )


def changed_since(call: Call, at: Instant) -> Call:
    """``call`` for a list, without what was last changed before ``at``."""
    since = datetime.fromtimestamp(at // 1000, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    return replace(call, query=(*call.query, ("since", since)))


def _page(outcome: Outcome, shape: type[list[T]], what: str) -> list[T]:
    absent = reader.spoken(outcome, what).status in _NONE
    return [] if absent else reader.parsed(outcome, shape, what)


def _comment(comment: Comment, kind: CommentKind, item_url: str) -> CommentRead:
    return CommentRead(
        id=make_comment_id(kind, comment.id),
        number=reader.number_at(item_url),
        author=actor(comment.user, GHOST),
        body=comment.body or None,
        created_at=instant(comment.created_at),
        updated_at=instant(comment.updated_at),
    )
