"""GitHub with a user's token, made to look like an App, so that nothing else in ecos needs to know the difference.

It answers what an App asks about itself. Each owner has a made-up installation, with the repositories in which the user
may write. ecos has a made-up account, :data:`STAND_IN`.
"""

import re
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import replace
from typing import Any

from bot.errors import Outage
from bot.github.listing import whole
from bot.github.own.attribution import ACCOUNT, SLUG
from bot.github.port import REFUSED, Answer, Call, GitHub, NoAnswer, Outcome
from bot.github.reader import NotOffered, installation_repositories_call, read_repositories, segment
from bot.record.observed import STAND_IN_USER_ID
from bot.record.policy import is_left_out_by_name
from bot.state.imports import make_token_installation_id
from bot.state.model import State
from bot.vocabulary import InstallationId, RepoName, UserId

_MISSING = Answer(404, body={"message": "Not Found"})
_INSTALLATION_OF = re.compile(r"(/repos/[^/]+/[^/]+)/installation")

Json = dict[str, Any]


class AsUser:
    """Implements ``GitHub``. ``owners`` returns the logins to serve; if there are none, the user's own is.

    A token that reaches nothing, or lacks an organization's single sign-on, counts as refused, like an expired one.
    """

    def __init__(
        self,
        github: GitHub,
        owners: Callable[[State], Collection[str]],
        state: Callable[[], State],
    ) -> None:
        self._github = github
        self._owners = owners
        self._state = state
        self._accepted = False
        self._user: Json = {}
        self._accounts: dict[InstallationId, Json] = {}

    @property
    def login(self) -> str | None:
        """The user's, once GitHub has said it."""
        return self._user.get("login")

    async def send(self, call: Call) -> Outcome:
        if call.path == "/app":
            return Answer(200, body={"id": STAND_IN_USER_ID, "slug": SLUG})
        if call.path == f"/users/{segment(f'{SLUG}[bot]')}":
            return Answer(200, body=ACCOUNT)
        if call.path == "/app/installations":
            return await self._installations()
        if call.path.startswith("/app/"):
            return _MISSING
        if call.path == "/installation/repositories":
            return await self._checked_repositories(call)
        if asked := _INSTALLATION_OF.fullmatch(call.path):
            return await self._installation_of(replace(call, path=asked[1]))
        if call.writes and not self._accepted:
            await self._installations()
            if not self._accepted:
                return NoAnswer("it is not known that the token may be used", sent=False)
        outcome = await self._github.send(call)
        if _asks_for_sso(outcome) and (owner := self._owner_in(call.path)):
            return self._lacks_sso(owner)
        return outcome

    def _owner_in(self, path: str) -> str | None:
        """The served owner whose repository a call with this ``path`` is about, if any."""
        logins = (account.login for account in self._state().installations.values())
        return next((login for login in logins if path.startswith(f"/repos/{login}/")), None)

    async def _installations(self) -> Outcome:
        """An owner that GitHub does not know has none."""
        outcome = await self._github.send(Call(None, "GET", "/user"))
        if (user := _object(outcome)) is None:
            return outcome
        accounts = []
        own = str(user.get("login")).casefold()
        for login in sorted(self._owners(self._state()) or (own,)):
            if login == own:
                accounts.append(user)
                continue
            outcome = await self._github.send(Call(None, "GET", f"/users/{segment(login)}"))
            if (account := _object(outcome)) is not None:
                accounts.append(account)
            elif not isinstance(outcome, Answer) or outcome.status != 404:
                return outcome
        known = {make_token_installation_id(UserId(account["id"])): account for account in accounts}
        if (renamed := make_token_installation_id(UserId(user["id"]))) in self._accounts:
            known[renamed] = user
        self._user = user
        self._accounts = known
        if not self._accepted and (refusal := await self._accept()):
            return refusal
        return Answer(200, body=[_installation(account) for account in known.values()])

    async def _accept(self) -> NoAnswer | None:
        """Accept the token, unless it reaches no repository at all while ecos serves some.

        Returns why not. That names no repository, since agents read it too.
        """
        try:
            is_useless = bool(self._served(self._accounts)) and not await self._reaches_any()
        except Outage as outage:
            return NoAnswer(str(outage), sent=False)
        self._accepted = not is_useless
        if self._accepted:
            return None
        return NoAnswer(
            f"the token of {self.login} {REFUSED}, since it may not push to any repository that ecos serves: "
            "restart with another token, or name those that are gone under `select: exclude`",
            sent=False,
        )

    def _served(self, installations: Collection[InstallationId | None]) -> list[RepoName]:
        """The repositories that ecos has of these owners, unless the policy leaves them out by now."""
        state = self._state()
        homes = (home for home in state.repositories.values() if home.installation in installations)
        names = (home.snapshot.name for home in homes)
        return [name for name in names if not is_left_out_by_name(state.policy.selection, name)]

    async def _reaches_any(self) -> bool:
        """Raises Outage."""
        for installation in sorted(self._accounts):
            call = installation_repositories_call(installation)
            with suppress(NotOffered):
                if await whole(self._repositories, call, read_repositories):
                    return True
        return False

    async def _checked_repositories(self, call: Call) -> Outcome:
        """The token may have changed since it was accepted, so an empty list is a reason to check it again."""
        outcome = await self._repositories(call)
        is_empty = isinstance(outcome, Answer) and outcome.body == {"repositories": []}
        if is_empty and self._served([call.installation]):
            return await self._accept() or outcome
        return outcome

    def _lacks_sso(self, owner: str) -> NoAnswer:
        return NoAnswer(
            f"the token of {self.login} {REFUSED}, since {owner} requires single sign-on: "
            "authorize it in its settings on GitHub, or run `gh auth refresh`",
            sent=False,
        )

    async def _repositories(self, call: Call) -> Outcome:
        """Only the lists of the user's own account have the private repositories of a person."""
        owner = self._accounts.get(call.installation) if call.installation else None
        if owner is None:
            return _MISSING
        query = dict(call.query)
        if owner.get("type") == "Organization":
            path = f"/orgs/{segment(owner['login'])}/repos"
        else:
            path = "/user/repos"
            query["affiliation"] = "owner" if owner["id"] == self._user["id"] else "collaborator"
        outcome = await self._github.send(replace(call, path=path, query=(*query.items(),)))
        if path != "/user/repos" and _asks_for_sso(outcome) and self._served([call.installation]):
            return self._lacks_sso(owner["login"])
        if not (isinstance(outcome, Answer) and isinstance(outcome.body, list)):
            return outcome
        # Owners are compared by id, since the accounts may have been read again meanwhile.
        served = [r for r in outcome.body if (self._home(r) or {}).get("id") == owner["id"]]
        return replace(outcome, body={"repositories": served})

    async def _installation_of(self, repository: Call) -> Outcome:
        outcome = await self.send(repository)
        if (shown := _object(outcome)) is None:
            return outcome
        owner = self._home(shown)
        return _MISSING if owner is None else Answer(200, body=_installation(owner))

    def _home(self, repository: object) -> Json | None:
        """The owner of a repository that is served."""
        match repository:
            case {"owner": {"id": int(owner)}} if not is_read_only(repository):
                return self._accounts.get(make_token_installation_id(UserId(owner)))
            case _:
                return None


def is_read_only(repository: object) -> bool:
    """Such a repository is not served: without the right to push, GitHub tells nobody's rights."""
    match repository:
        case {"permissions": {"push": False}}:
            return True
        case _:
            return False


def _asks_for_sso(outcome: Outcome) -> bool:
    """Whether GitHub withholds all or a part of an answer, since the token is not authorized for single sign-on."""
    return isinstance(outcome, Answer) and "x-github-sso" in outcome.headers


def _object(outcome: Outcome) -> Json | None:
    match outcome:
        case Answer(status=200, body={"id": int()} as body):
            return dict(body)
        case _:
            return None


def _installation(account: Json) -> Json:
    return {"id": make_token_installation_id(UserId(account["id"])), "account": account}
