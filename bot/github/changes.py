"""Requests for what changed last in a repository, newest first, and for who edited a text.

Like :mod:`bot.github.reader`, it never sends. An entry keeps GitHub's JSON, since a webhook has the same objects.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Generic, TypeVar

import msgspec

from bot.errors import Outage
from bot.github.objects import Account, Id, Repository, Shape, instant, parse, verdict_of
from bot.github.port import GRAPHQL, Answer, Call, Outcome
from bot.github.reader import Issue, parsed, repository_path, spoken
from bot.record.snapshots import Verdict
from bot.vocabulary import InstallationId, Instant, IssueRef, RepoName

Json = dict[str, Any]
T = TypeVar("T")

PAGE = 30
"""Entries of a page. Only the first page is read while little changes, so it is short."""
MOST_NODES = 100
"""GraphQL's limit for one query."""
EDITORS = """query($ids: [ID!]!) { nodes(ids: $ids) { id ... on Comment { body lastEditedAt editor {
  __typename login ... on User { databaseId } ... on Bot { databaseId } } } } }"""
_UPDATED = (("sort", "updated"), ("direction", "desc"))


@dataclass(frozen=True, slots=True)
class Listed(Generic[T]):
    """One entry of a list, as ``read`` and as GitHub sent it."""

    read: T
    json: Json


@dataclass(frozen=True, slots=True)
class Edit:
    """The last edit of a text. ``by``: an account as in a REST answer; ``None`` if it was deleted."""

    by: Json | None
    at: Instant


class ChangedItem(Issue, kw_only=True):
    node_id: str = ""
    comments: int = 0


class ChangedComment(Shape):
    id: Id
    created_at: datetime
    updated_at: datetime
    node_id: str = ""
    body: str | None = None
    user: Account | None = None
    issue_url: str = ""
    pull_request_url: str = ""


class Review(Shape):
    """One that is not submitted yet has no time, and only its writer sees it."""

    id: Id
    node_id: str = ""
    body: str | None = None
    user: Account | None = None
    submitted_at: datetime | None = None
    state: str = ""
    commit_id: str | None = None

    @property
    def verdict(self) -> Verdict | None:
        return verdict_of(self.state)


class Numbered(Shape):
    number: Id


class Reference(Numbered):
    repository: Repository


class Label(Shape):
    name: str = ""


class IssueEvent(Shape):
    """https://docs.github.com/rest/issues/events. The last four fields name the other end of a relation."""

    id: Id
    event: str
    created_at: datetime
    actor: Account | None = None
    issue: Numbered | None = None
    label: Label | None = None
    assignee: Account | None = None
    sub_issue: Reference | None = None
    parent_issue: Reference | None = None
    blocked_by: Reference | None = None
    blocking: Reference | None = None


class PushedRepository(Repository):
    default_branch: str = ""
    pushed_at: datetime | None = None


class _Editor(Shape, rename="camel"):
    login: str
    database_id: Id | None = None
    kind: str = msgspec.field(name="__typename", default="User")


class _Edited(Shape, rename="camel"):
    id: str
    last_edited_at: datetime | None = None
    editor: _Editor | None = None


@dataclass(frozen=True, slots=True)
class ChangeList(Generic[T]):
    """One of a repository's lists. ``within``: the key of its entries, if the answer is an object."""

    name: str
    path: str
    shape: type[T]
    query: tuple[tuple[str, str], ...] = ()
    within: str = ""
    size: int = PAGE

    def call(self, installation: InstallationId, repo: RepoName) -> Call:
        """The address never changes, so its ETag holds until the list does."""
        query = (*self.query, ("per_page", str(self.size)))
        return Call(installation, "GET", f"{repository_path(repo)}/{self.path}", query, etag="")

    def page(self, outcome: Outcome) -> list[Listed[T]]:
        """Raises Outage: NotOffered if GitHub does not show it."""
        if spoken(outcome, self.name).status in (410, 451):  # issues are off, or withheld by law
            return []
        return entries(outcome, self.shape, self.name, self.within)


ITEMS = ChangeList("issues", "issues", ChangedItem, (("state", "all"), *_UPDATED))
COMMENTS = ChangeList("comments", "issues/comments", ChangedComment, _UPDATED)
LINE_COMMENTS = ChangeList("review comments", "pulls/comments", ChangedComment, _UPDATED)
EVENTS = ChangeList("issue events", "issues/events", IssueEvent)


def entries(outcome: Outcome, shape: type[T], what: str, within: str = "") -> list[Listed[T]]:
    """One page. An entry of another shape is left out, so that it does not hide the others. Raises Outage."""
    body = parsed(outcome, Json, what).get(within) if within else parsed(outcome, object, what)
    page = []
    for entry in parse(body, list[Json], what):
        try:
            page.append(Listed(msgspec.convert(entry, shape), entry))
        except (msgspec.ValidationError, UnicodeEncodeError):
            continue
    return page


def pull_call(installation: InstallationId, pull: IssueRef) -> Call:
    """https://docs.github.com/rest/pulls/pulls#get-a-pull-request."""
    return Call(installation, "GET", f"{repository_path(pull.repo)}/pulls/{pull.number}")


def reviews_call(installation: InstallationId, pull: IssueRef) -> Call:
    """https://docs.github.com/rest/pulls/reviews#list-reviews-for-a-pull-request."""
    path = f"{pull_call(installation, pull).path}/reviews"
    return Call(installation, "GET", path, (("per_page", "100"),))


def events_call(installation: InstallationId, issue: IssueRef) -> Call:
    """https://docs.github.com/rest/issues/events#list-issue-events. Oldest first."""
    path = f"{repository_path(issue.repo)}/issues/{issue.number}/events"
    return Call(installation, "GET", path, (("per_page", "100"),))


def thread_call(installation: InstallationId, issue: IssueRef) -> Call:
    """https://docs.github.com/rest/issues/comments#list-issue-comments. Oldest first."""
    path = f"{repository_path(issue.repo)}/issues/{issue.number}/comments"
    return Call(installation, "GET", path, (("per_page", "100"),))


def editors_call(installation: InstallationId, nodes: Sequence[str]) -> Call:
    """REST does not say who edited a text, nor whether an item's text was edited."""
    body = {"query": EDITORS, "variables": {"ids": [*nodes]}}
    return Call(installation, "POST", GRAPHQL, body=body)


def read_editors(outcome: Outcome) -> dict[str, Edit | None]:
    """By node id; ``None`` for a text that was never edited. Texts that GitHub does not show are left out.

    Raises Outage if it cannot answer now.
    """
    match spoken(outcome, "editors"):
        case Answer(status=200, body={"data": {"nodes": list(nodes)}}):
            texts = parse(nodes, list[_Edited | None], "editors")
            return {text.id: _edit(text) for text in texts if text is not None}
        case Answer(status=200, body={"errors": list(errors)}) if any(map(_is_temporary, errors)):
            raise Outage("GitHub's GraphQL API failed when asked for editors")
        case _:
            return {}


def _is_temporary(error: object) -> bool:
    """A refusal has a type, and a mistake in the query has extensions. A timeout has neither."""
    match error:
        case {"type": kind}:
            return kind in ("RATE_LIMITED", "RATE_LIMIT", "SERVICE_UNAVAILABLE", "INTERNAL")
        case {"extensions": _}:
            return False
        case _:
            return True


def _edit(text: _Edited) -> Edit | None:
    if text.last_edited_at is None:
        return None
    editor = text.editor
    account = None
    if editor is not None and editor.database_id is not None:
        login = f"{editor.login}[bot]" if editor.kind == "Bot" else editor.login
        account = {"id": editor.database_id, "login": login, "type": editor.kind}
    return Edit(account, instant(text.last_edited_at))
