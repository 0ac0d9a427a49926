"""Builds requests to GitHub and parses its answers: each ``build_x_call`` builds a request, and its
``read_x`` parses the outcome.

A result of ``None`` (or ``NONE``) means that GitHub shows ecos no such thing. :class:`bot.basics.errors.Outage`
means that nobody can tell at present. This module sends nothing and never salts texts: titles and bodies are
returned as people wrote them, without sections by ecos.
"""

import re
from collections.abc import Container
from copy import replace
from urllib.parse import parse_qsl, quote, urlsplit

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import (
    PERMISSIONS_BY_ROLE_NAME,
    InstallationId,
    Instant,
    IssueRef,
    Permission,
    RepoId,
    RepoName,
    UserId,
)
from bot.github.limits import is_rate_limited
from bot.github.objects import (
    FetchedItem,
    GitHubAccount,
    GitHubInstallation,
    GitHubRepository,
    GitHubShape,
    IssueWithLabels,
    ObjectWithId,
    build_unexpected_answer_error,
    extract_label_names,
    parse_shape,
    to_actor,
    to_instant,
)
from bot.github.port import TOKEN_REFUSED_PHRASE, Call, GitHubAnswer, NoToken, Outcome
from bot.github.sunset import API_VERSION_ENDED_MESSAGE, is_api_version_ended
from bot.record.import_pages import RelationSummary
from bot.record.inbound import Actor, RepositorySnapshot
from bot.record.policy import RepositorySelection, is_selected
from bot.record.snapshots import GHOST

_PAGE_SIZE_QUERY = (("per_page", "100"),)
_NEXT_PAGE_LINK = re.compile(r"<([^<>]*)>\s*;[^,]*\brel=\"?next\b")
_NO_LIST_STATUSES = frozenset({410, 451})
"""The statuses that mean that there is no such list.

The repository has issues turned off, or the issue that had the list was deleted or is withheld by law.
"""
BLOCKED_MESSAGE = "Repository access blocked"
ABSENT_STATUSES = frozenset({403, 404, 410, 451})
"""The statuses that mean that something is missing, hidden, blocked, or withheld by law.

A 403 that is not a rate limit does not go away when the call is repeated.
"""


class App(ObjectWithId):
    slug: str
    owner: GitHubAccount | None = None
    permissions: dict[str, str] | None = None
    events: tuple[str, ...] | None = None


class RelationCounts(GitHubShape):
    """The numbers of an issue's sub-issues or dependencies, as GitHub sums them up."""

    total: int | None = None
    total_blocked_by: int | None = None
    total_blocking: int | None = None


class RestIssue(IssueWithLabels, kw_only=True):
    """An item in a REST answer. It names its repository only in ``repository_url``."""

    repository_url: str
    parent_issue_url: str | None = None
    sub_issues_summary: RelationCounts | None = None
    issue_dependencies_summary: RelationCounts | None = None


class _UserPermission(GitHubShape):
    permission: str
    role_name: str | None = None
    user: ObjectWithId | None = None


class _Collaborator(ObjectWithId):
    role_name: str | None = None


class _RepositoryPage(GitHubShape):
    repositories: list[GitHubRepository]


class FetchedInstallation(Record):
    """An installation of the App as read from GitHub."""

    id: InstallationId
    account: Actor
    suspended: bool
    at: Instant = Instant(0)
    """When the installation last changed, by GitHub's clock."""


def build_repository_path(name: RepoName) -> str:
    return f"/repos/{quote_path_segment(name.owner)}/{quote_path_segment(name.name)}"


def quote_path_segment(text: str) -> str:
    """Quote ``text`` as one segment of a URL's path, so that it is never a separator and never a step upwards."""
    quoted = quote(text.encode("utf-8", "surrogatepass"), safe="")
    return quoted.replace(".", "%2E") if quoted in (".", "..") else quoted


def build_permission_call(installation: InstallationId, repo: RepoName, login: str) -> Call:
    """Build the request for the role that the user ``login`` has in a repository.

    https://docs.github.com/rest/collaborators/collaborators#get-repository-permissions-for-a-user
    """
    path = f"{build_repository_path(repo)}/collaborators/{quote_path_segment(login)}/permission"
    return Call(installation, "GET", path)


def read_permission(outcome: Outcome, user: UserId, *, or_unknown: bool = False) -> Permission:
    """Return the role of ``user``, or ``NONE`` if the login that was asked for belongs to another account by now.

    With ``or_unknown``, a 403 gives ``UNKNOWN`` instead of an error.
    """
    answer = require_answer(outcome, "a permission")
    if or_unknown and answer.status == 403:
        return Permission.UNKNOWN
    if answer.status in (404, 410):
        return Permission.NONE
    role = parse_answer(answer, _UserPermission, "a permission")
    if role.user is None or role.user.id != user:
        return Permission.NONE
    # An organisation's own role counts as the built-in permission that it is based on.
    return PERMISSIONS_BY_ROLE_NAME.get(role.role_name or "") or PERMISSIONS_BY_ROLE_NAME.get(
        role.permission, Permission.NONE
    )


def build_item_call(installation: InstallationId, ref: IssueRef) -> Call:
    """Build the request for one item. To GitHub every pull request is an issue too.

    https://docs.github.com/rest/issues/issues#get-an-issue
    """
    return Call(installation, "GET", f"{build_repository_path(ref.repo)}/issues/{ref.number}")


def read_item(outcome: Outcome) -> FetchedItem | None:
    issue = parse_if_present(outcome, RestIssue, "an item")
    return None if issue is None else convert_issue(issue)


def read_label_names(outcome: Outcome) -> tuple[str, ...]:
    """Return the names of the labels in the answer to :func:`build_item_call`."""
    issue = parse_if_present(outcome, RestIssue, "an item")
    return () if issue is None else extract_label_names(issue.labels)


def convert_issue(issue: RestIssue) -> FetchedItem:
    """Convert an item of a REST answer to a ``FetchedItem`` with all its fields. Raises Outage if it names no
    repository.
    """
    owner, name = ("", "", *issue.repository_url.split("/"))[-2:]
    if not owner or not name:
        raise build_unexpected_answer_error("an item", "its repository_url names no repository")
    sub_issues = issue.sub_issues_summary
    blockers = issue.issue_dependencies_summary
    return replace(
        issue.to_fetched_item(RepoName(owner, name), GHOST),
        closed_at=to_instant(issue.closed_at) if issue.closed_at else None,
        marks=issue.extract_marks(),
        labels=extract_label_names(issue.labels),
        relatives=RelationSummary(
            issue.number,
            _parse_item_url(issue.parent_issue_url) if issue.parent_issue_url else None,
            sub_issues.total if sub_issues else None,
            blockers.total_blocked_by if blockers else None,
        ),
    )


def _parse_item_url(url: str) -> IssueRef | None:
    owner, name, _ = ("", "", "", *url.split("/"))[-4:-1]
    return IssueRef(RepoName(owner, name), number) if (number := parse_item_number(url)) else None


def parse_item_number(url: str) -> int:
    """Return the number at the end of an item's URL. If the URL is of another kind, return 0, which no item has."""
    last = url.rpartition("/")[2]
    return int(last) if last.isascii() and last.isdigit() and len(last) < 19 else 0


def build_repository_call(installation: InstallationId, name: RepoName) -> Call:
    """Build the request for one repository.

    https://docs.github.com/rest/repos/repos#get-a-repository
    """
    return Call(installation, "GET", build_repository_path(name))


def read_repository(outcome: Outcome) -> RepositorySnapshot | None:
    repository = parse_if_present(outcome, GitHubRepository, "a repository")
    return None if repository is None else repository.to_snapshot()


def read_is_repository_selected(outcome: Outcome, selection: RepositorySelection, kept: Container[RepoId]) -> bool:
    """Return whether the outcome shows a repository that ``selection`` includes."""
    repository = parse_if_present(outcome, GitHubRepository, "a repository")
    return repository is not None and is_selected(selection, repository.to_candidate(kept))


def build_app_call() -> Call:
    """Build the request for the App itself.

    https://docs.github.com/rest/apps/apps#get-the-authenticated-app
    """
    return Call(None, "GET", "/app")


def read_app(outcome: Outcome) -> App:
    return parse_answer(outcome, App, "the App")


def build_bot_user_call(installation: InstallationId, slug: str) -> Call:
    """Build the request for the App's own account, ``slug[bot]``.

    It is sent as an installation, since an App's JWT may not read users.
    """
    return build_user_call(installation, f"{slug}[bot]")


def build_user_call(installation: InstallationId, login: str) -> Call:
    return Call(installation, "GET", f"/users/{quote_path_segment(login)}")


def read_user(outcome: Outcome) -> Actor | None:
    answer = require_answer(outcome, "a user")
    return None if answer.status in (404, 410) else to_actor(parse_answer(answer, GitHubAccount, "a user"))


def build_installations_call() -> Call:
    """Build the request for the App's installations.

    https://docs.github.com/rest/apps/apps#list-installations-for-the-authenticated-app
    """
    return Call(None, "GET", "/app/installations", _PAGE_SIZE_QUERY)


def read_installations(outcome: Outcome) -> tuple[FetchedInstallation, ...]:
    """Return the installations of one page. :func:`build_next_page_call` leads to the next page."""
    return tuple(map(_convert_installation, parse_answer(outcome, list[GitHubInstallation], "the list of accounts")))


def build_installation_repositories_call(installation: InstallationId) -> Call:
    """Build the request for the repositories that ``installation`` may access.

    https://docs.github.com/rest/apps/installations#list-repositories-accessible-to-the-app-installation
    """
    return Call(installation, "GET", "/installation/repositories", _PAGE_SIZE_QUERY)


def read_repositories(
    outcome: Outcome, selection: RepositorySelection | None = None, kept: Container[RepoId] = ()
) -> tuple[RepositorySnapshot, ...]:
    """Return the repositories of one page that ``selection`` includes. :func:`build_next_page_call` leads to
    the next page.
    """
    page = parse_answer(outcome, _RepositoryPage, "repositories")
    return tuple(
        repository.to_snapshot()
        for repository in page.repositories
        if is_selected(selection, repository.to_candidate(kept))
    )


def read_full_repositories(outcome: Outcome) -> list[GitHubRepository]:
    """Return the repositories of one page, with the fields that a snapshot lacks."""
    return parse_answer(outcome, _RepositoryPage, "repositories").repositories


def build_repository_installation_call(name: RepoName) -> Call:
    """Build the request for the App's installation that covers the repository ``name``.

    https://docs.github.com/rest/apps/apps#get-a-repository-installation-for-the-authenticated-app
    """
    return Call(None, "GET", f"{build_repository_path(name)}/installation")


def read_installation(outcome: Outcome) -> FetchedInstallation | None:
    installation = parse_if_present(outcome, GitHubInstallation, "an installation")
    return None if installation is None else _convert_installation(installation)


def build_next_page_call(call: Call, outcome: Outcome) -> Call | None:
    """Build the request for the page after that of ``call`` from the ``Link`` header. Return None after the last page.

    Only the link's query is used, so a header cannot lead ecos to another address. The server decides how
    long a page is.
    """
    link = outcome.headers.get("link", "") if isinstance(outcome, GitHubAnswer) else ""
    next_link = _NEXT_PAGE_LINK.search(link)
    if next_link is None:
        return None
    query = tuple(parse_qsl(urlsplit(next_link[1]).query))
    return replace(call, query=query)


def require_answer(outcome: Outcome, subject: str) -> GitHubAnswer:
    """Return GitHub's answer about ``subject``, which may be a refusal. Raises Outage if there is none, or
    only a temporary one.
    """
    if isinstance(outcome, NoToken):
        return GitHubAnswer(403)  # without a token, GitHub shows nothing
    if not isinstance(outcome, GitHubAnswer):
        if TOKEN_REFUSED_PHRASE in outcome.reason:
            raise Outage(outcome.reason)
        if outcome.reason in ("ConnectError", "ConnectTimeout"):
            raise Outage("cannot connect to GitHub: check the network")
        raise Outage(f"GitHub gave no answer when asked for {subject}: {outcome.reason}")
    if is_rate_limited(outcome):
        raise Outage(f"GitHub's rate limit was reached when ecos asked for {subject}")
    if is_api_version_ended(outcome):
        raise Outage(API_VERSION_ENDED_MESSAGE)
    if outcome.status >= 500:
        raise Outage(f"GitHub answered {outcome.status} when asked for {subject}")
    return outcome


class NotOffered(Outage):
    """Raised when this GitHub has no such thing, or the App lacks a permission for it. Asking again soon
    changes nothing.
    """


def is_repository_blocked(outcome: Outcome) -> bool:
    """Return whether GitHub says that it has blocked the whole repository, which it still lists.

    The status is 451 for a legal reason, and 403 for any other.
    """
    if not isinstance(outcome, GitHubAnswer) or outcome.status not in (403, 451):
        return False
    body = outcome.body if isinstance(outcome.body, dict) else {}
    return "block" in body or body.get("message") == BLOCKED_MESSAGE


def find_repository_in_path(call: Call) -> RepoName | None:
    """Return the casefolded name of the repository that the path of ``call`` names, if it names one."""
    match call.path.split("/"):
        case ["", "repos", owner, name, *_]:
            return RepoName(owner, name).casefold()
        case _:
            return None


def has_no_list(outcome: Outcome, subject: str) -> bool:
    """Return whether the list ``subject`` does not exist, and so counts as empty. Raises Outage."""
    answer = require_answer(outcome, subject)
    return answer.status in _NO_LIST_STATUSES and not is_repository_blocked(answer)


def require_success(answer: GitHubAnswer, subject: str) -> GitHubAnswer:
    """Return ``answer`` if its status is 200. Raises NotOffered for a 403, 404 or 451, and otherwise Outage."""
    if answer.status == 200:
        return answer
    if is_repository_blocked(answer):
        raise NotOffered(f"GitHub has blocked the repository ({answer.status})")
    # GitHub names the missing permission; the operator can grant it.
    needed_permissions = answer.headers.get("x-accepted-github-permissions")
    permission_hint = f" (the App needs {needed_permissions})" if needed_permissions else ""
    error_type = NotOffered if answer.status in (403, 404, 451) else Outage
    raise error_type(f"GitHub answered {answer.status} when asked for {subject}{permission_hint}")


def parse_answer[T](outcome: Outcome, shape: type[T], subject: str) -> T:
    """Parse the body of GitHub's answer about ``subject`` as ``shape``.

    Raises Outage, and in particular NotOffered if GitHub does not show the subject.
    """
    return parse_shape(require_success(require_answer(outcome, subject), subject).body, shape, subject)


def parse_if_present[T](outcome: Outcome, shape: type[T], subject: str) -> T | None:
    """Parse the body of GitHub's answer about ``subject`` as ``shape``, or return None if GitHub does not
    show it. Raises Outage.
    """
    return None if require_answer(outcome, subject).status in ABSENT_STATUSES else parse_answer(outcome, shape, subject)


def _convert_installation(installation: GitHubInstallation) -> FetchedInstallation:
    if installation.account is None:
        raise build_unexpected_answer_error("an installation", "it has no account")
    return FetchedInstallation(
        InstallationId(installation.id),
        to_actor(installation.account),
        installation.suspended_at is not None,
        installation.changed_at,
    )


# Reads who has which role in a repository, with one request for a hundred people.


def build_collaborators_call(installation: InstallationId, repo: RepoName) -> Call:
    """Build the request for a repository's collaborators and their roles.

    https://docs.github.com/rest/collaborators/collaborators#list-repository-collaborators
    """
    path = f"{build_repository_path(repo)}/collaborators"
    return Call(installation, "GET", path, (("per_page", "100"),))


def read_collaborators(outcome: Outcome) -> dict[UserId, Permission | None]:
    """Return the role of each collaborator on one page, with None for a role that an organization made itself.

    Raises Outage, and in particular NotOffered if the request is refused.
    """
    users = parse_answer(outcome, list[_Collaborator], "collaborators")
    return {UserId(user.id): PERMISSIONS_BY_ROLE_NAME.get(user.role_name or "") for user in users}
