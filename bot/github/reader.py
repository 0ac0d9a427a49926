"""Requests to GitHub and what its answers mean: each ``x_call`` builds a request, its ``read_x`` reads the outcome.

``None`` (or ``NONE``) means that GitHub shows ecos no such thing; :class:`bot.errors.Outage` that nobody can tell at
present. Never sends, never salts: titles and bodies are returned as people wrote them, without sections by ecos.
"""

import dataclasses
import re
from typing import TypeVar
from urllib.parse import parse_qsl, quote, urlsplit

from bot.errors import Outage
from bot.frozen import dataclass, replace
from bot.github.limits import is_limit
from bot.github.objects import (
    GHOST,
    Account,
    Installation,
    ItemRead,
    MarkedIssue,
    Named,
    Repository,
    Shape,
    actor,
    instant,
    label_names,
    parse,
    unexpected,
)
from bot.github.port import REFUSED, Answer, Call, NoToken, Outcome
from bot.github.sunset import ENDED, ended
from bot.record.inbound import Actor, RepositorySnapshot
from bot.record.listed import RelationSummary
from bot.record.policy import RepositorySelection, is_selected
from bot.vocabulary import (
    PERMISSIONS_BY_ROLE_NAME,
    InstallationId,
    Instant,
    IssueRef,
    Permission,
    RepoName,
    UserId,
)

T = TypeVar("T")
_PAGE = (("per_page", "100"),)
_NEXT = re.compile(r"<([^<>]*)>\s*;[^,]*\brel=\"?next\b")
ABSENT = frozenset({403, 404, 410, 451})
"""Hidden, blocked, or withheld by law: a 403 that is no rate limit does not go away when the call is repeated."""


class App(Named):
    slug: str
    owner: Account | None = None
    permissions: dict[str, str] | None = None
    events: tuple[str, ...] | None = None


class Summary(Shape):
    total: int | None = None
    total_blocked_by: int | None = None
    total_blocking: int | None = None


class Issue(MarkedIssue, kw_only=True):
    """An item in a REST answer. It names its repository only in ``repository_url``."""

    repository_url: str
    parent_issue_url: str | None = None
    sub_issues_summary: Summary | None = None
    issue_dependencies_summary: Summary | None = None


class _Role(Shape):
    permission: str
    role_name: str | None = None
    user: Named | None = None


class _Collaborator(Named):
    role_name: str | None = None


class _Repositories(Shape):
    repositories: list[Repository]


@dataclass(frozen=True, slots=True)
class InstallationRead:
    """``at``: GitHub's time of its last change."""

    id: InstallationId
    account: Actor
    suspended: bool
    at: Instant = Instant(0)


def repository_path(name: RepoName) -> str:
    return f"/repos/{segment(name.owner)}/{segment(name.name)}"


def segment(text: str) -> str:
    """``text`` as one segment of a path: never a separator, never a step upwards."""
    quoted = quote(text.encode("utf-8", "surrogatepass"), safe="")
    return quoted.replace(".", "%2E") if quoted in (".", "..") else quoted


def permission_call(installation: InstallationId, repo: RepoName, login: str) -> Call:
    """https://docs.github.com/rest/collaborators/collaborators#get-repository-permissions-for-a-user."""
    path = f"{repository_path(repo)}/collaborators/{segment(login)}/permission"
    return Call(installation, "GET", path)


def read_permission(outcome: Outcome, user: UserId, *, or_unknown: bool = False) -> Permission:
    """The role of ``user``; ``NONE`` if the login that was asked for belongs to another account by now."""
    answer = spoken(outcome, "a permission")
    if or_unknown and answer.status == 403:
        return Permission.UNKNOWN
    if answer.status in (404, 410):
        return Permission.NONE
    role = parsed(answer, _Role, "a permission")
    if role.user is None or role.user.id != user:
        return Permission.NONE
    # An organisation's own role counts as the built-in permission that it is based on.
    return PERMISSIONS_BY_ROLE_NAME.get(role.role_name or "") or PERMISSIONS_BY_ROLE_NAME.get(
        role.permission, Permission.NONE
    )


def item_call(installation: InstallationId, ref: IssueRef) -> Call:
    """https://docs.github.com/rest/issues/issues#get-an-issue: every pull request is an issue too."""
    return Call(installation, "GET", f"{repository_path(ref.repo)}/issues/{ref.number}")


def read_item(outcome: Outcome) -> ItemRead | None:
    issue = if_present(outcome, Issue, "an item")
    return None if issue is None else item_from(issue)


def item_from(issue: Issue) -> ItemRead:
    """Raises Outage."""
    owner, name = ("", "", *issue.repository_url.split("/"))[-2:]
    if not owner or not name:
        raise unexpected("an item", "its repository_url names no repository")
    parts = issue.sub_issues_summary
    blockers = issue.issue_dependencies_summary
    return replace(
        issue.read(RepoName(owner, name), GHOST),
        closed_at=instant(issue.closed_at) if issue.closed_at else None,
        marks=issue.marks(),
        labels=label_names(issue.labels),
        relatives=RelationSummary(
            issue.number,
            _item_at(issue.parent_issue_url) if issue.parent_issue_url else None,
            parts.total if parts else None,
            blockers.total_blocked_by if blockers else None,
        ),
    )


def _item_at(url: str) -> IssueRef | None:
    owner, name, _ = ("", "", "", *url.split("/"))[-4:-1]
    return IssueRef(RepoName(owner, name), number) if (number := number_at(url)) else None


def number_at(url: str) -> int:
    """The number of the item; 0, which none has, if the URL is of another kind."""
    last = url.rpartition("/")[2]
    return int(last) if last.isascii() and last.isdigit() and len(last) < 19 else 0


def repository_call(installation: InstallationId, name: RepoName) -> Call:
    """https://docs.github.com/rest/repos/repos#get-a-repository."""
    return Call(installation, "GET", repository_path(name))


def read_repository(outcome: Outcome) -> RepositorySnapshot | None:
    repository = if_present(outcome, Repository, "a repository")
    return None if repository is None else repository.snapshot()


def read_selected(outcome: Outcome, selection: RepositorySelection) -> bool:
    """Whether GitHub shows a repository that ``selection`` has."""
    repository = if_present(outcome, Repository, "a repository")
    return repository is not None and is_selected(selection, repository.candidate())


def app_call() -> Call:
    """https://docs.github.com/rest/apps/apps#get-the-authenticated-app."""
    return Call(None, "GET", "/app")


def read_app(outcome: Outcome) -> App:
    return parsed(outcome, App, "the App")


def bot_user_call(installation: InstallationId, slug: str) -> Call:
    """The App's own account, ``slug[bot]``: an App's JWT may not read users, an installation may."""
    return user_call(installation, f"{slug}[bot]")


def user_call(installation: InstallationId, login: str) -> Call:
    return Call(installation, "GET", f"/users/{segment(login)}")


def read_user(outcome: Outcome) -> Actor | None:
    answer = spoken(outcome, "a user")
    return None if answer.status in (404, 410) else actor(parsed(answer, Account, "a user"))


def installations_call() -> Call:
    """https://docs.github.com/rest/apps/apps#list-installations-for-the-authenticated-app."""
    return Call(None, "GET", "/app/installations", _PAGE)


def read_installations(outcome: Outcome) -> tuple[InstallationRead, ...]:
    """One page; see :func:`next_page`."""
    return tuple(map(_installation, parsed(outcome, list[Installation], "the accounts to serve")))


def installation_repositories_call(installation: InstallationId) -> Call:
    """https://docs.github.com/rest/apps/installations#list-repositories-accessible-to-the-app-installation."""
    return Call(installation, "GET", "/installation/repositories", _PAGE)


def read_repositories(
    outcome: Outcome, selection: RepositorySelection | None = None
) -> tuple[RepositorySnapshot, ...]:
    """Those of one page that ``selection`` has; see :func:`next_page`."""
    page = parsed(outcome, _Repositories, "repositories")
    return tuple(r.snapshot() for r in page.repositories if is_selected(selection, r.candidate()))


def read_whole_repositories(outcome: Outcome) -> list[Repository]:
    """Read the repositories of one page, with the fields that a snapshot lacks."""
    return parsed(outcome, _Repositories, "repositories").repositories


def repository_installation_call(name: RepoName) -> Call:
    """https://docs.github.com/rest/apps/apps#get-a-repository-installation-for-the-authenticated-app."""
    return Call(None, "GET", f"{repository_path(name)}/installation")


def read_installation(outcome: Outcome) -> InstallationRead | None:
    installation = if_present(outcome, Installation, "an installation")
    return None if installation is None else _installation(installation)


def next_page(call: Call, outcome: Outcome) -> Call | None:
    """The call for the page after that of ``call``, from the ``Link`` header; ``None`` after the last.

    Only the query is used, so a header cannot lead ecos to another address. How long a page is, the server decides.
    """
    link = outcome.headers.get("link", "") if isinstance(outcome, Answer) else ""
    found = _NEXT.search(link)
    if found is None:
        return None
    query = tuple(parse_qsl(urlsplit(found[1]).query))
    return dataclasses.replace(call, query=query)


def spoken(outcome: Outcome, what: str) -> Answer:
    """GitHub's answer about ``what``. Raises Outage if there is none, or only a temporary one."""
    if isinstance(outcome, NoToken):
        return Answer(403)  # without a token, GitHub shows nothing
    if not isinstance(outcome, Answer):
        if REFUSED in outcome.reason:
            raise Outage(outcome.reason)
        raise Outage(f"GitHub gave no answer when asked for {what}: {outcome.reason}")
    if is_limit(outcome):
        raise Outage(f"GitHub's rate limit stands before {what}")
    if ended(outcome):
        raise Outage(ENDED)
    if outcome.status >= 500:
        raise Outage(f"GitHub answered {outcome.status} when asked for {what}")
    return outcome


class NotOffered(Outage):
    """This GitHub has no such thing, or the App lacks a permission for it: asking again soon changes nothing."""


def good(answer: Answer, what: str) -> Answer:
    """``answer`` if it can be read. Raises Outage for any other."""
    if answer.status == 200:
        return answer
    # GitHub names the missing permission; the operator can grant it.
    needs = answer.headers.get("x-accepted-github-permissions")
    right = f" (the App needs {needs})" if needs else ""
    kind = NotOffered if answer.status in (403, 404) else Outage
    raise kind(f"GitHub answered {answer.status} when asked for {what}{right}")


def parsed(outcome: Outcome, shape: type[T], what: str) -> T:
    """The body of GitHub's answer about ``what``. Raises Outage: NotOffered if GitHub does not show it."""
    return parse(good(spoken(outcome, what), what).body, shape, what)


def if_present(outcome: Outcome, shape: type[T], what: str) -> T | None:
    """The same, but ``None`` if GitHub does not show it."""
    return None if spoken(outcome, what).status in ABSENT else parsed(outcome, shape, what)


def _installation(installation: Installation) -> InstallationRead:
    if installation.account is None:
        raise unexpected("an installation", "it has no account")
    return InstallationRead(
        InstallationId(installation.id),
        actor(installation.account),
        installation.suspended_at is not None,
        installation.changed_at,
    )


# Reads who has which role in a repository, with one request for a hundred people.


def collaborators_call(installation: InstallationId, repo: RepoName) -> Call:
    """https://docs.github.com/rest/collaborators/collaborators#list-repository-collaborators."""
    path = f"{repository_path(repo)}/collaborators"
    return Call(installation, "GET", path, (("per_page", "100"),))


def read_collaborators(outcome: Outcome) -> dict[UserId, Permission | None]:
    """One page. ``None`` for a role that an organization made itself. Raises Outage: NotOffered if it is refused."""
    users = parsed(outcome, list[_Collaborator], "collaborators")
    return {UserId(user.id): PERMISSIONS_BY_ROLE_NAME.get(user.role_name or "") for user in users}
