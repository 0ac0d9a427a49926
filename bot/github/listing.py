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
from bot.github.fields import Fields, objects
from bot.github.port import Answer, Call, Outcome
from bot.github.pulls import pull_from
from bot.github.reader import ItemRead, repository_path
from bot.record.comment import CommentKind, comment_id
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
    """The newest commit of the open pull request ``number``."""

    number: int
    commit: str
    updated_at: Instant
    branches: Branches | None = None


def items_call(installation: InstallationId, repo: RepoName, state: str = "all") -> Call:
    """https://docs.github.com/rest/issues/issues#list-repository-issues: pull requests are among them."""
    path = f"{repository_path(repo)}/issues"
    return Call(installation, "GET", path, (("state", state), *_OLDEST_FIRST))


def read_items(outcome: Outcome) -> tuple[ItemRead, ...]:
    """One page; empty if there is no list. Raises Outage: NotOffered if GitHub does not show it."""
    found = (reader.read_item(Answer(200, body=one.value)) for one in _elements(outcome, "items"))
    return tuple(one for one in found if one is not None)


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
    events = _elements(outcome, "a timeline")
    named = (one for one in events if one.value.get("event") == "cross-referenced")
    sources = (one.object("source") for one in named if one.has("source"))
    return read_items(Answer(200, body=[one.value["issue"] for one in sources if one.has("issue")]))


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
    kind = CommentKind.COMMENT
    return tuple(_comment(one, kind, "issue_url") for one in _elements(outcome, "comments"))


def review_comments_call(installation: InstallationId, repo: RepoName) -> Call:
    """https://docs.github.com/rest/pulls/comments#list-review-comments-in-a-repository."""
    return Call(installation, "GET", f"{repository_path(repo)}/pulls/comments", _OLDEST_FIRST)


def read_review_comments(outcome: Outcome) -> tuple[CommentRead, ...]:
    """One page; empty if there is no list. Raises Outage: NotOffered if GitHub does not show it."""
    kind = CommentKind.REVIEW_COMMENT
    listed = _elements(outcome, "review comments")
    return tuple(_comment(one, kind, "pull_request_url") for one in listed)


def pulls_call(installation: InstallationId, repo: RepoName) -> Call:
    """https://docs.github.com/rest/pulls/pulls#list-pull-requests: only this list has their commits."""
    path = f"{repository_path(repo)}/pulls"
    return Call(installation, "GET", path, (("state", "open"), *_OLDEST_FIRST))


def read_heads(outcome: Outcome) -> tuple[HeadRead, ...]:
    """One page; empty if there is no list. Raises Outage: NotOffered if GitHub does not show it."""
    return tuple(map(_head, _elements(outcome, "pull requests")))


def _head(found: Fields) -> HeadRead:
    commit, pull = found.object("head").text("sha"), pull_from(found)
    branches = pull.branches if pull else None
    return HeadRead(found.number("number"), commit, found.instant("updated_at"), branches)


def changed_since(call: Call, at: Instant) -> Call:
    """``call`` for a list, without what was last changed before ``at``."""
    since = datetime.fromtimestamp(at // 1000, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    return replace(call, query=(*call.query, ("since", since)))


def _elements(outcome: Outcome, what: str) -> tuple[Fields, ...]:
    answer = reader.spoken(outcome, what)
    if answer.status in _NONE:
        return ()
    return objects(reader.good(answer, what).body, what)


def _comment(found: Fields, kind: CommentKind, item: str) -> CommentRead:
    """``item`` is the field with the URL of the item."""
    body = found.text("body") if found.has("body") else ""
    return CommentRead(
        id=comment_id(kind, found.number("id")),
        number=_number(found.text(item)),
        author=reader.author_of(found),
        body=body or None,
        created_at=found.instant("created_at"),
        updated_at=found.instant("updated_at"),
    )


def _number(url: str) -> int:
    """The number of the item; 0, which none has, if the URL is of another kind."""
    last = url.rpartition("/")[2]
    return int(last) if last.isascii() and last.isdigit() else 0
