"""GitHub with a user's token, made to look like an App, so that nothing else in ecos needs to know the difference.

It answers what an App asks about itself. Each owner has a made-up installation, with the repositories in which the user
may write. ecos has a made-up account, :data:`STAND_IN`.
"""

import re
from collections.abc import Callable, Collection
from dataclasses import replace
from typing import Any

from bot.errors import Outage
from bot.github.listing import whole
from bot.github.own.attribution import ACCOUNT, SLUG
from bot.github.own.journal import Journal
from bot.github.port import REFUSED, Answer, Call, GitHub, NoAnswer, Outcome
from bot.github.reader import installation_repositories_call, read_repositories, segment
from bot.record.observed import STAND_IN
from bot.record.policy import Candidate, Selection, selects
from bot.state.imports import token_installation
from bot.state.model import State
from bot.vocabulary import InstallationId, UserId, Visibility

_MISSING = Answer(404, body={"message": "Not Found"})
_INSTALLATION_OF = re.compile(r"(/repos/[^/]+/[^/]+)/installation")

Json = dict[str, Any]


class AsUser:
    """Implements ``GitHub``. ``owners`` returns the logins to serve; if there are none, the user's own is.

    A token that would lose repositories is refused: ecos would forget their claims and notes. ``journal`` knows the
    accounts that were checked for that.
    """

    def __init__(
        self,
        github: GitHub,
        owners: Callable[[State], Collection[str]],
        state: Callable[[], State],
        journal: Journal,
    ) -> None:
        self._github = github
        self._owners, self._state, self._journal = owners, state, journal
        self._accepted = False
        self._user: Json = {}
        self._accounts: dict[InstallationId, Json] = {}

    @property
    def login(self) -> str | None:
        """The user's, once GitHub has said it."""
        return self._user.get("login")

    async def send(self, call: Call) -> Outcome:
        if call.path == "/app":
            return Answer(200, body={"id": STAND_IN, "slug": SLUG})
        if call.path == f"/users/{segment(f'{SLUG}[bot]')}":
            return Answer(200, body=ACCOUNT)
        if call.path == "/app/installations":
            return await self._installations()
        if call.path.startswith("/app/"):
            return _MISSING
        if call.path == "/installation/repositories":
            return await self._repositories(call)
        if asked := _INSTALLATION_OF.fullmatch(call.path):
            return await self._installation_of(replace(call, path=asked[1]))
        if call.writes and not self._accepted:
            await self._installations()
            if not self._accepted:
                return NoAnswer("it is not known that the token may be used", sent=False)
        return await self._github.send(call)

    async def _installations(self) -> Outcome:
        """An owner that GitHub does not know has none."""
        outcome = await self._github.send(Call(None, "GET", "/user"))
        if (user := _object(outcome)) is None:
            return outcome
        scopes = outcome.headers.get("x-oauth-scopes") if isinstance(outcome, Answer) else None
        accounts, own = [], str(user.get("login")).casefold()
        for login in sorted(self._owners(self._state()) or (own,)):
            if login == own:
                accounts.append(user)
                continue
            outcome = await self._github.send(Call(None, "GET", f"/users/{segment(login)}"))
            if (account := _object(outcome)) is not None:
                accounts.append(account)
            elif not isinstance(outcome, Answer) or outcome.status != 404:
                return outcome
        known = {token_installation(UserId(account["id"])): account for account in accounts}
        if (renamed := token_installation(UserId(user["id"]))) in self._accounts:
            known[renamed] = user
        self._user, self._accounts = user, known
        try:
            refusal = await self._refusal(scopes)
        except Outage as outage:
            return NoAnswer(str(outage), sent=False)
        self._accepted = refusal is None
        if refusal is not None:
            return NoAnswer(refusal, sent=False)
        return Answer(200, body=[_installation(account) for account in known.values()])

    async def _refusal(self, scopes: str | None) -> str | None:
        """Why not to use the token, if it is a new account's or lacks the scope for private repositories."""
        user, state = UserId(self._user["id"]), self._state()
        new = user not in self._journal.accepted
        if not new and (scopes is None or "repo" in scopes.replace(",", " ").split()):
            return None
        exclude = state.policy.selection.exclude if state.policy.selection else ()
        lost = {
            repo: home.snapshot.name
            for repo, home in state.repositories.items()
            if home.installation in self._accounts
            if new or home.snapshot.visibility is not Visibility.PUBLIC
            if selects(Selection(exclude=exclude), Candidate(home.snapshot.name))
        }
        for installation in sorted(self._accounts) if lost else ():
            call = installation_repositories_call(installation)
            for reached in await whole(self._repositories, call, read_repositories):
                lost.pop(reached.id, None)
        if not lost:
            self._journal.accept(user)
            return None
        more = f" and {len(lost) - 1} more" if len(lost) > 1 else ""
        return (
            f"the token of {self.login} {REFUSED}, since it may not push to {min(lost.values())}{more}, and ecos "
            "would forget their claims and notes: restart with another token, or name them under `select: exclude`"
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
        if not (isinstance(outcome, Answer) and isinstance(outcome.body, list)):
            return outcome
        # by id: the accounts may have been read again meanwhile
        served = [r for r in outcome.body if (self._home(r) or {}).get("id") == owner["id"]]
        return replace(outcome, body={"repositories": served})

    async def _installation_of(self, repository: Call) -> Outcome:
        outcome = await self._github.send(repository)
        if (shown := _object(outcome)) is None:
            return outcome
        owner = self._home(shown)
        return _MISSING if owner is None else Answer(200, body=_installation(owner))

    def _home(self, repository: object) -> Json | None:
        """The owner of a repository that is served."""
        match repository:
            case {"owner": {"id": int(owner)}} if not is_read_only(repository):
                return self._accounts.get(token_installation(UserId(owner)))
            case _:
                return None


def is_read_only(repository: object) -> bool:
    """Such a repository is not served: without the right to push, GitHub tells nobody's rights."""
    match repository:
        case {"permissions": {"push": False}}:
            return True
        case _:
            return False


def _object(outcome: Outcome) -> Json | None:
    match outcome:
        case Answer(status=200, body={"id": int()} as body):
            return dict(body)
        case _:
            return None


def _installation(account: Json) -> Json:
    return {"id": token_installation(UserId(account["id"])), "account": account}
