"""Builds and parses the requests for a repository's lists: its issues and pull requests, and the comments on
them and on lines of diffs.

Each call reads one page. Reviews are not read, since GitHub lists them only for one pull request at a time.
Like :mod:`bot.github.reader`, this module sends nothing by itself and never salts texts.
"""

from collections.abc import Awaitable, Callable, Iterable
from copy import replace
from datetime import UTC, datetime

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, InstallationId, Instant, IssueRef, ItemKind, RepoName
from bot.github import reader
from bot.github.objects import Comment, FetchedItem, GitHubShape, Pull, PullBranch, parse_shape, to_actor, to_instant
from bot.github.port import Call, Outcome
from bot.github.reader import RestIssue, build_repository_path
from bot.record.comment import CommentKind, make_comment_id
from bot.record.inbound import Actor
from bot.record.snapshots import GHOST, Branches

PAGE_SIZE = 100
_PAGE_SIZE_QUERY = (("per_page", str(PAGE_SIZE)),)
_OLDEST_FIRST = (("sort", "created"), ("direction", "asc"), *_PAGE_SIZE_QUERY)
"""The query that puts new entries last, so that they push no entry to another page."""


class FetchedComment(Record):
    """A comment or review comment of the item ``number``, as read from GitHub. An empty body is None."""

    id: CommentId
    number: int
    author: Actor
    body: str | None
    created_at: Instant
    updated_at: Instant


class FetchedPullHead(Record):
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
    head: PullBranch


class _CrossReferenceSource(GitHubShape):
    issue: RestIssue | None = None


def build_items_call(installation: InstallationId, repo: RepoName, state: str = "all") -> Call:
    """Build the request for a repository's items, oldest first. GitHub lists pull requests among the issues.

    https://docs.github.com/rest/issues/issues#list-repository-issues
    """
    path = f"{build_repository_path(repo)}/issues"
    return Call(installation, "GET", path, (("state", state), *_OLDEST_FIRST))


def build_newest_items_call(installation: InstallationId, repo: RepoName) -> Call:
    """Build the request for a repository's items, those that were opened last first."""
    query = (("state", "all"), ("sort", "created"), ("direction", "desc"), *_PAGE_SIZE_QUERY)
    return replace(build_items_call(installation, repo), query=query)


def build_recently_closed_call(installation: InstallationId, repo: RepoName, count: int) -> Call:
    """Build the request for the ``count`` closed items of a repository that changed last."""
    query = (("state", "closed"), ("sort", "updated"), ("direction", "desc"), ("per_page", str(count)))
    return Call(installation, "GET", f"{build_repository_path(repo)}/issues", query)


def read_items(outcome: Outcome) -> tuple[FetchedItem, ...]:
    """Return the items of one page, or none if there is no such list.

    Raises Outage, and in particular NotOffered if GitHub does not show the list.
    """
    return tuple(map(reader.convert_issue, _parse_page(outcome, list[RestIssue], "items")))


def build_sub_issues_call(installation: InstallationId, parent: IssueRef) -> Call:
    """Build the request for the sub-issues of ``parent``. The answer is a list of items.

    https://docs.github.com/rest/issues/sub-issues#list-sub-issues
    """
    path = f"{build_repository_path(parent.repo)}/issues/{parent.number}/sub_issues"
    return Call(installation, "GET", path, _PAGE_SIZE_QUERY)


def build_timeline_call(installation: InstallationId, item: IssueRef) -> Call:
    """Build the request for the timeline events of ``item``.

    https://docs.github.com/rest/issues/timeline#list-timeline-events-for-an-issue
    """
    path = f"{build_repository_path(item.repo)}/issues/{item.number}/timeline"
    return Call(installation, "GET", path, _PAGE_SIZE_QUERY)


def read_cross_references(outcome: Outcome) -> tuple[FetchedItem, ...]:
    """Return the items that mention the timeline's item, according to one page of that timeline.

    Raises Outage, and in particular NotOffered if GitHub does not show the timeline.
    """
    events = _parse_page(outcome, list[dict[str, object]], "a timeline")
    raw_sources = [event.get("source") for event in events if event.get("event") == "cross-referenced"]
    sources = parse_shape(raw_sources, list[_CrossReferenceSource | None], "a timeline")
    return tuple(reader.convert_issue(source.issue) for source in sources if source and source.issue)


async def fetch_all_pages[T](
    send: Callable[[Call], Awaitable[Outcome]], first: Call, read: Callable[[Outcome], Iterable[T]]
) -> list[T]:
    """Fetch every page of the list that ``first`` asks for, and return all entries. Raises whatever ``read`` raises."""
    entries: list[T] = []
    call: Call | None = first
    while call is not None:
        outcome = await send(call)
        entries += read(outcome)
        call = reader.build_next_page_call(call, outcome)
    return entries


async def fetch_item_comments(
    send: Callable[[Call], Awaitable[Outcome]], installation: InstallationId, item: FetchedItem
) -> list[FetchedComment]:
    """Fetch the comments of one item, oldest first, including those on lines of a diff. Raises Outage."""
    path = build_repository_path(item.repository)
    first = Call(installation, "GET", f"{path}/issues/{item.number}/comments", _PAGE_SIZE_QUERY)
    comments = await fetch_all_pages(send, first, read_comments)
    if item.kind is ItemKind.PULL_REQUEST:
        first = Call(installation, "GET", f"{path}/pulls/{item.number}/comments", _PAGE_SIZE_QUERY)
        comments += await fetch_all_pages(send, first, read_review_comments)
    return sorted(comments, key=lambda comment: comment.created_at)


def build_repository_comments_call(installation: InstallationId, repo: RepoName) -> Call:
    """Build the request for the comments on all items of a repository, oldest first.

    https://docs.github.com/rest/issues/comments#list-issue-comments-for-a-repository
    """
    return Call(installation, "GET", f"{build_repository_path(repo)}/issues/comments", _OLDEST_FIRST)


def read_comments(outcome: Outcome) -> tuple[FetchedComment, ...]:
    """Return the comments of one page, or none if there is no such list.

    Raises Outage, and in particular NotOffered if GitHub does not show the list.
    """
    page = _parse_page(outcome, list[_ThreadComment], "comments")
    return tuple(_convert_comment(comment, CommentKind.COMMENT, comment.issue_url) for comment in page)


def build_review_comments_call(installation: InstallationId, repo: RepoName) -> Call:
    """Build the request for all review comments of a repository, oldest first.

    https://docs.github.com/rest/pulls/comments#list-review-comments-in-a-repository
    """
    return Call(installation, "GET", f"{build_repository_path(repo)}/pulls/comments", _OLDEST_FIRST)


def read_review_comments(outcome: Outcome) -> tuple[FetchedComment, ...]:
    """Return the review comments of one page, or none if there is no such list.

    Raises Outage, and in particular NotOffered if GitHub does not show the list.
    """
    page = _parse_page(outcome, list[_LineComment], "review comments")
    kind = CommentKind.REVIEW_COMMENT
    return tuple(_convert_comment(comment, kind, comment.pull_request_url) for comment in page)


def build_open_pulls_call(installation: InstallationId, repo: RepoName) -> Call:
    """Build the request for a repository's open pull requests. Only the list of pull requests has their commits.

    https://docs.github.com/rest/pulls/pulls#list-pull-requests
    """
    path = f"{build_repository_path(repo)}/pulls"
    return Call(installation, "GET", path, (("state", "open"), *_OLDEST_FIRST))


def build_closed_pulls_call(installation: InstallationId, repo: RepoName) -> Call:
    """Build the request for a repository's closed pull requests, the most recently changed first."""
    query = (("state", "closed"), ("sort", "updated"), ("direction", "desc"), *_PAGE_SIZE_QUERY)
    return replace(build_open_pulls_call(installation, repo), query=query)


def read_pull_heads(outcome: Outcome) -> tuple[FetchedPullHead, ...]:
    """Return the newest commit and the branches of each pull request on one page, or none if there is no such list.

    Raises Outage, and in particular NotOffered if GitHub does not show the list.
    """
    return tuple(
        FetchedPullHead(pull.number, pull.head.sha, to_instant(pull.updated_at), pull.extract_branches())
        for pull in _parse_page(outcome, list[OpenPull], "pull requests")
    )


def add_since_filter(call: Call, earliest: Instant) -> Call:
    """Return the ``call`` for a list with a filter that leaves out the entries that were last changed before
    ``earliest``.
    """
    since = datetime.fromtimestamp(earliest // 1000, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    return replace(call, query=(*call.query, ("since", since)))


def _parse_page[T](outcome: Outcome, shape: type[list[T]], subject: str) -> list[T]:
    absent = reader.has_no_list(outcome, subject)
    return [] if absent else reader.parse_answer(outcome, shape, subject)


def _convert_comment(comment: Comment, kind: CommentKind, item_url: str) -> FetchedComment:
    return FetchedComment(
        id=make_comment_id(kind, comment.id),
        number=reader.parse_item_number(item_url),
        author=to_actor(comment.user, GHOST),
        body=comment.body or None,
        created_at=to_instant(comment.created_at),
        updated_at=to_instant(comment.updated_at),
    )
