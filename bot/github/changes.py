"""Builds and parses the requests for a repository's latest changes, newest first, and for who edited a text.

Like :mod:`bot.github.reader`, this module sends nothing. Each entry keeps GitHub's JSON, since a webhook has
the same objects.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

import msgspec

from bot.basics.errors import Outage
from bot.basics.vocabulary import InstallationId, Instant, IssueRef, RepoName
from bot.github.objects import (
    GitHubAccount,
    GitHubRepository,
    GitHubShape,
    Id,
    parse_review_stance,
    parse_shape,
    to_instant,
)
from bot.github.port import GRAPHQL_PATH, Call, GitHubAnswer, Outcome
from bot.github.reader import RestIssue, build_repository_path, has_no_list, parse_answer, require_answer
from bot.github.watch import report_unreadable
from bot.record.snapshots import ReviewStance

Json = dict[str, Any]

DEFAULT_PAGE_SIZE = 30
"""The number of entries on a page. It is small, because only the first page is read while little changes."""
MAX_NODES_PER_QUERY = 100
"""The greatest number of nodes that one GraphQL query may ask for."""
EDITORS_QUERY = """query($ids: [ID!]!) { nodes(ids: $ids) { id ... on Comment { body lastEditedAt editor {
  __typename login ... on User { databaseId } ... on Bot { databaseId } } } } }"""
_RECENTLY_UPDATED_FIRST = (("sort", "updated"), ("direction", "desc"))


@dataclass(frozen=True, slots=True)
class ListEntry[T]:
    """One entry of a list from GitHub, both parsed (``read``) and as GitHub sent it (``json``)."""

    read: T
    json: Json


@dataclass(frozen=True, slots=True)
class LastEdit:
    """Who last edited a text, and when."""

    by: Json | None
    """The editor's account as in a REST answer, or None if the account was deleted."""
    at: Instant


class ChangedItem(RestIssue, kw_only=True):
    node_id: str = ""
    comments: int = 0


class ChangedComment(GitHubShape):
    id: Id
    created_at: datetime
    updated_at: datetime
    node_id: str = ""
    body: str | None = None
    user: GitHubAccount | None = None
    issue_url: str = ""
    pull_request_url: str = ""


class Review(GitHubShape):
    """A review of a pull request in a REST answer.

    A review that is not submitted yet has no time, and only its writer sees it.
    """

    id: Id
    node_id: str = ""
    body: str | None = None
    user: GitHubAccount | None = None
    submitted_at: datetime | None = None
    state: str = ""
    commit_id: str | None = None

    @property
    def stance(self) -> ReviewStance | None:
        return parse_review_stance(self.state)


class NumberedItem(GitHubShape):
    number: Id


class RelatedItem(NumberedItem):
    """The item at the other end of a relation, as an issue event names it."""

    repository: GitHubRepository


class Label(GitHubShape):
    name: str = ""


class IssueEvent(GitHubShape):
    """An event in the history of an issue, such as a new label. The last four fields name the other end of a relation.

    https://docs.github.com/rest/issues/events
    """

    id: Id
    event: str
    created_at: datetime
    actor: GitHubAccount | None = None
    issue: NumberedItem | None = None
    label: Label | None = None
    assignee: GitHubAccount | None = None
    sub_issue: RelatedItem | None = None
    parent_issue: RelatedItem | None = None
    blocked_by: RelatedItem | None = None
    blocking: RelatedItem | None = None


class PushedRepository(GitHubRepository):
    default_branch: str = ""
    pushed_at: datetime | None = None


class _TextEditorAccount(GitHubShape, rename="camel"):
    login: str
    database_id: Id | None = None
    kind: str = msgspec.field(name="__typename", default="User")


class _EditedText(GitHubShape, rename="camel"):
    id: str
    last_edited_at: datetime | None = None
    editor: _TextEditorAccount | None = None


@dataclass(frozen=True, slots=True)
class ListEndpoint[T]:
    """Describes one of a repository's lists in the REST API: how to request it and how to parse its pages."""

    name: str
    path: str
    shape: type[T]
    query: tuple[tuple[str, str], ...] = ()
    within: str = ""
    """The key under which the entries are, if the answer is an object and not an array."""
    size: int = DEFAULT_PAGE_SIZE

    def build_call(self, installation: InstallationId, repo: RepoName) -> Call:
        """Build the request for the first page of the list.

        Its URL never changes, so its ETag stays valid until the list changes.
        """
        query = (*self.query, ("per_page", str(self.size)))
        return Call(installation, "GET", f"{build_repository_path(repo)}/{self.path}", query, etag="")

    def parse_page(self, outcome: Outcome) -> list[ListEntry[T]]:
        """Return the entries of one page, or none if the repository has no such list.

        Raises Outage, and in particular NotOffered if GitHub does not show the list.
        """
        return parse_entries(outcome, self.shape, self.name, self.within)


ITEMS = ListEndpoint("issues", "issues", ChangedItem, (("state", "all"), *_RECENTLY_UPDATED_FIRST))
COMMENTS = ListEndpoint("comments", "issues/comments", ChangedComment, _RECENTLY_UPDATED_FIRST)
LINE_COMMENTS = ListEndpoint("review comments", "pulls/comments", ChangedComment, _RECENTLY_UPDATED_FIRST)
EVENTS = ListEndpoint("issue events", "issues/events", IssueEvent)


def parse_entries[T](outcome: Outcome, shape: type[T], subject: str, within: str = "") -> list[ListEntry[T]]:
    """Parse the entries of one page as ``shape``, or return none if there is no such list. Raises Outage.

    An entry of another shape is left out, so that it does not hide the others.
    """
    if has_no_list(outcome, subject):
        return []
    body = parse_answer(outcome, Json, subject).get(within) if within else parse_answer(outcome, object, subject)
    page = []
    for entry in parse_shape(body, list[Json], subject):
        try:
            page.append(ListEntry(msgspec.convert(entry, shape), entry))
        except (msgspec.ValidationError, UnicodeEncodeError) as error:
            report_unreadable(entry, str(error), is_skipped=True)
    return page


def build_pull_call(installation: InstallationId, pull: IssueRef) -> Call:
    """Build the request for one pull request.

    https://docs.github.com/rest/pulls/pulls#get-a-pull-request
    """
    return Call(installation, "GET", f"{build_repository_path(pull.repo)}/pulls/{pull.number}")


def build_reviews_call(installation: InstallationId, pull: IssueRef) -> Call:
    """Build the request for the reviews of a pull request.

    https://docs.github.com/rest/pulls/reviews#list-reviews-for-a-pull-request
    """
    path = f"{build_pull_call(installation, pull).path}/reviews"
    return Call(installation, "GET", path, (("per_page", "100"),))


def build_issue_events_call(installation: InstallationId, issue: IssueRef) -> Call:
    """Build the request for the events of an issue, oldest first.

    https://docs.github.com/rest/issues/events#list-issue-events
    """
    path = f"{build_repository_path(issue.repo)}/issues/{issue.number}/events"
    return Call(installation, "GET", path, (("per_page", "100"),))


def build_issue_comments_call(installation: InstallationId, issue: IssueRef) -> Call:
    """Build the request for the comments of an issue, oldest first.

    https://docs.github.com/rest/issues/comments#list-issue-comments
    """
    path = f"{build_repository_path(issue.repo)}/issues/{issue.number}/comments"
    return Call(installation, "GET", path, (("per_page", "100"),))


def build_editors_call(installation: InstallationId, nodes: Sequence[str]) -> Call:
    """Build the GraphQL request for the last editor of each text in ``nodes``.

    REST does not say who edited a text, nor whether an item's text was edited.
    """
    body = {"query": EDITORS_QUERY, "variables": {"ids": [*nodes]}}
    return Call(installation, "POST", GRAPHQL_PATH, body=body)


def read_editors(outcome: Outcome) -> dict[str, LastEdit | None]:
    """Return the last edit of each text by its node id, with None for a text that was never edited.

    Texts that GitHub does not show are left out. Raises Outage if GitHub cannot answer now.
    """
    match require_answer(outcome, "editors"):
        case GitHubAnswer(status=200, body={"data": {"nodes": list(nodes)}}):
            texts = parse_shape(nodes, list[_EditedText | None], "editors")
            return {text.id: _convert_last_edit(text) for text in texts if text is not None}
        case GitHubAnswer(status=200, body={"errors": list(errors)}) if any(map(_is_temporary_graphql_error, errors)):
            raise Outage("GitHub's GraphQL API failed when asked for editors")
        case _:
            return {}


def _is_temporary_graphql_error(error: object) -> bool:
    """Return whether a GraphQL error may go away when the query is repeated.

    A refusal has a type, and a mistake in the query has extensions. A timeout has neither.
    """
    match error:
        case {"type": kind}:
            return kind in ("SERVICE_UNAVAILABLE", "INTERNAL")
        case {"extensions": _}:
            return False
        case _:
            return True


def _convert_last_edit(text: _EditedText) -> LastEdit | None:
    """Return the last edit of ``text`` with its editor in the form of a REST account, or None if it was never
    edited.
    """
    if text.last_edited_at is None:
        return None
    editor = text.editor
    account = None
    if editor is not None and editor.database_id is not None:
        login = f"{editor.login}[bot]" if editor.kind == "Bot" else editor.login
        account = {"id": editor.database_id, "login": login, "type": editor.kind}
    return LastEdit(account, to_instant(text.last_edited_at))
