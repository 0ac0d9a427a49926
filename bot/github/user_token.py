"""Makes GitHub with a user's token look like GitHub with an App, so that nothing else in ecos needs to know
the difference.

The wrapper answers the requests that an App makes about itself. Each owner has a made-up installation, with
the repositories in which the user may write. ecos has a made-up account, :data:`PLACEHOLDER_USER_ID`.
"""

import re
from collections.abc import Callable, Collection
from contextlib import suppress
from copy import replace
from typing import Any

from bot.basics.errors import Outage
from bot.basics.vocabulary import InstallationId, RepoName, UserId
from bot.github.listing import fetch_all_pages
from bot.github.own.attribution import PLACEHOLDER_ACCOUNT, PLACEHOLDER_SLUG
from bot.github.port import TOKEN_REFUSED_PHRASE, Call, GitHub, GitHubAnswer, NoAnswer, Outcome
from bot.github.reader import (
    NotOffered,
    build_installation_repositories_call,
    build_repository_call,
    find_repository_in_path,
    is_repository_blocked,
    quote_path_segment,
    read_repositories,
)
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.policy import is_repository_excluded_by_name
from bot.state.imports import make_token_installation_id
from bot.state.model import State

_NOT_FOUND = GitHubAnswer(404, body={"message": "Not Found"})
_REPOSITORY_INSTALLATION_PATH = re.compile(r"(/repos/[^/]+/[^/]+)/installation")

Json = dict[str, Any]


class UserTokenGitHub:
    """Implements ``GitHub`` with a user's token, and emulates the endpoints of an App.

    ``owners`` returns the logins to serve. If there are none, the user's own login is served. A token that
    reaches nothing, or lacks an organization's single sign-on, counts as refused, like an expired one.
    """

    def __init__(self, github: GitHub, owners: Callable[[State], Collection[str]], state: Callable[[], State]) -> None:
        self._github = github
        self._owners = owners
        self._state = state
        self._is_token_accepted = False
        self._user: Json = {}
        self._accounts: dict[InstallationId, Json] = {}
        self._blocked: set[RepoName] = set()
        """The casefolded names of the repositories of which GitHub last said that it has blocked them."""

    @property
    def login(self) -> str | None:
        """The user's login, or None until GitHub has told it."""
        return self._user.get("login")

    async def send(self, call: Call) -> Outcome:
        if call.path == "/app":
            return GitHubAnswer(
                200, body={"id": PLACEHOLDER_USER_ID, "slug": PLACEHOLDER_SLUG, "owner": self._user or None}
            )
        if call.path == f"/users/{quote_path_segment(f'{PLACEHOLDER_SLUG}[bot]')}":
            return GitHubAnswer(200, body=PLACEHOLDER_ACCOUNT)
        if call.path == "/app/installations":
            return await self._list_installations()
        if call.path.startswith("/app/"):
            return _NOT_FOUND
        if call.path == "/installation/repositories":
            return await self._list_repositories_and_revalidate(call)
        if path_match := _REPOSITORY_INSTALLATION_PATH.fullmatch(call.path):
            return await self._fetch_repository_installation(replace(call, path=path_match[1]))
        if call.is_write and not self._is_token_accepted:
            await self._list_installations()
            if not self._is_token_accepted:
                return NoAnswer("it is not known that the token may be used", sent=False)
        outcome = await self._github.send(call)
        if is_repository_blocked(outcome) and (name := find_repository_in_path(call)):
            self._blocked.add(name)
        if _requires_sso(outcome) and (owner := self._find_owner_in_path(call.path)):
            return self._build_sso_refusal(owner)
        return outcome

    def _find_owner_in_path(self, path: str) -> str | None:
        """Return the login of the served owner whose repository a call with this ``path`` is about, if any."""
        logins = (account.login for account in self._state().installations.values())
        return next((login for login in logins if path.startswith(f"/repos/{login}/")), None)

    async def _list_installations(self) -> Outcome:
        """Emulate ``/app/installations``: fetch the owners to serve, and answer with a made-up installation for each.

        An owner that GitHub does not know has no installation.
        """
        outcome = await self._github.send(Call(None, "GET", "/user"))
        if (user := _extract_json_object(outcome)) is None:
            return outcome
        accounts = []
        own_login = str(user.get("login")).casefold()
        for login in sorted(self._owners(self._state()) or (own_login,)):
            if login == own_login:
                accounts.append(user)
                continue
            outcome = await self._github.send(Call(None, "GET", f"/users/{quote_path_segment(login)}"))
            if (account := _extract_json_object(outcome)) is not None:
                accounts.append(account)
            elif not isinstance(outcome, GitHubAnswer) or outcome.status != 404:
                return outcome
        accounts_by_installation = {make_token_installation_id(UserId(account["id"])): account for account in accounts}
        if (own_installation := make_token_installation_id(UserId(user["id"]))) in self._accounts:
            accounts_by_installation[own_installation] = user
        self._user = user
        self._accounts = accounts_by_installation
        if not self._is_token_accepted and (refusal := await self._validate_token()):
            return refusal
        return GitHubAnswer(
            200, body=[_build_fake_installation(account) for account in accounts_by_installation.values()]
        )

    async def _validate_token(self) -> NoAnswer | None:
        """Accept the token, unless it reaches no repository at all while ecos serves some.

        Return None if it is accepted, and otherwise the reason. The reason names no repository, since agents
        read it too.
        """
        try:
            is_useless = (
                bool(self._list_served_repositories(self._accounts)) and not await self._can_push_to_any_repository()
            )
        except Outage as outage:
            return NoAnswer(str(outage), sent=False)
        self._is_token_accepted = not is_useless
        if self._is_token_accepted:
            return None
        return NoAnswer(
            f"the token of {self.login} {TOKEN_REFUSED_PHRASE}, "
            "since it may not push to any repository that ecos serves: "
            "restart with another token, or name those that are gone under `select: exclude`",
            sent=False,
        )

    def _list_served_repositories(self, installations: Collection[InstallationId | None]) -> list[RepoName]:
        """Return the repositories that ecos has in ``installations``, except those that the policy leaves out
        by now.
        """
        state = self._state()
        repositories = (
            repository for repository in state.repositories.values() if repository.installation in installations
        )
        names = (repository.snapshot.name for repository in repositories)
        return [name for name in names if not is_repository_excluded_by_name(state.policy.selection, name)]

    async def _can_push_to_any_repository(self) -> bool:
        """Return whether the token may push to at least one repository of the served owners. Raises Outage."""
        for installation in sorted(self._accounts):
            call = build_installation_repositories_call(installation)
            with suppress(NotOffered):
                if await fetch_all_pages(self._list_repositories, call, read_repositories):
                    return True
        return False

    async def _list_repositories_and_revalidate(self, call: Call) -> Outcome:
        """List an installation's repositories, and validate the token again if there are none although ecos
        serves some.

        The token may have changed since it was accepted.
        """
        outcome = await self._list_repositories(call)
        is_empty = isinstance(outcome, GitHubAnswer) and outcome.body == {"repositories": []}
        if is_empty and self._list_served_repositories([call.installation]):
            return await self._validate_token() or outcome
        return outcome

    def _build_sso_refusal(self, owner: str) -> NoAnswer:
        return NoAnswer(
            f"the token of {self.login} {TOKEN_REFUSED_PHRASE}, since {owner} requires single sign-on: "
            "authorize it in its settings on GitHub, or run `gh auth refresh`",
            sent=False,
        )

    async def _list_repositories(self, call: Call) -> Outcome:
        """Emulate ``/installation/repositories``: fetch one page of the owner's repositories to which the
        user may push.

        For an owner who is a person, the list of the user's own account is read, since only that has a
        person's private repositories.
        """
        owner = self._accounts.get(call.installation) if call.installation else None
        if owner is None:
            return _NOT_FOUND
        query = dict(call.query)
        if owner.get("type") == "Organization":
            path = f"/orgs/{quote_path_segment(owner['login'])}/repos"
        else:
            path = "/user/repos"
            query["affiliation"] = "owner" if owner["id"] == self._user["id"] else "collaborator"
        outcome = await self._github.send(replace(call, path=path, query=(*query.items(),)))
        if path != "/user/repos" and _requires_sso(outcome) and self._list_served_repositories([call.installation]):
            return self._build_sso_refusal(owner["login"])
        if not (isinstance(outcome, GitHubAnswer) and isinstance(outcome.body, list)):
            return outcome
        # Owners are compared by id, since the accounts may have been read again meanwhile.
        served = [
            repository
            for repository in outcome.body
            if (self._find_served_owner(repository) or {}).get("id") == owner["id"]
            and not await self._is_still_blocked(repository)
        ]
        return replace(outcome, body={"repositories": served})

    async def _is_still_blocked(self, listed: Json) -> bool:
        """Return whether a listed repository must stay out of reach, because GitHub blocks it.

        The list does not say that. So GitHub is asked about each repository that was blocked or out of reach.
        """
        name = RepoName(str(listed["owner"].get("login")), str(listed.get("name")))
        was_blocked = name.casefold() in self._blocked
        if not was_blocked and not self._state().is_out_of_reach(listed.get("id", 0)):
            return False
        installation = make_token_installation_id(UserId(listed["owner"]["id"]))
        outcome = await self._github.send(build_repository_call(installation, name))
        if _extract_json_object(outcome) is None:
            return True
        self._blocked.discard(name.casefold())
        return False

    async def _fetch_repository_installation(self, repository_call: Call) -> Outcome:
        """Emulate the request for a repository's installation: fetch the repository, and answer with its
        owner's made-up installation.
        """
        outcome = await self.send(repository_call)
        if (repository_json := _extract_json_object(outcome)) is None:
            return outcome
        owner = self._find_served_owner(repository_json)
        return _NOT_FOUND if owner is None else GitHubAnswer(200, body=_build_fake_installation(owner))

    def _find_served_owner(self, repository: object) -> Json | None:
        """Return the account that owns ``repository`` if that repository is served, and otherwise None."""
        match repository:
            case {"owner": {"id": int(owner)}} if not is_read_only(repository):
                return self._accounts.get(make_token_installation_id(UserId(owner)))
            case _:
                return None


def is_read_only(repository: object) -> bool:
    """Return whether the user may not push to ``repository``.

    Such a repository is not served, since GitHub tells nobody's rights to a user who lacks the right to push.
    """
    match repository:
        case {"permissions": {"push": False}}:
            return True
        case _:
            return False


def _requires_sso(outcome: Outcome) -> bool:
    """Return whether GitHub withholds all or a part of an answer because the token is not authorized for
    single sign-on.
    """
    return isinstance(outcome, GitHubAnswer) and "x-github-sso" in outcome.headers


def _extract_json_object(outcome: Outcome) -> Json | None:
    """Return the body of a successful answer if it is an object with an id, and otherwise None."""
    match outcome:
        case GitHubAnswer(status=200, body={"id": int()} as body):
            return dict(body)
        case _:
            return None


def _build_fake_installation(account: Json) -> Json:
    return {"id": make_token_installation_id(UserId(account["id"])), "account": account}
