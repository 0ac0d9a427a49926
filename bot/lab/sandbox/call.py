"""The input and the output of an endpoint."""

from collections.abc import Callable, Mapping
from typing import Any

from msgspec import field

from bot.basics.errors import BrokenInvariant
from bot.basics.record import Record
from bot.basics.vocabulary import DeliveryId, Instant, IssueId, Permission
from bot.lab.sandbox.caller import AsInstallation, AsUser, Caller
from bot.lab.sandbox.changes.change import By, Change, Effect, Happening
from bot.lab.sandbox.model.records import Installation, Issue, Repository
from bot.lab.sandbox.model.refusal import Refusal, invalid, not_found
from bot.lab.sandbox.model.rights import role_of
from bot.lab.sandbox.model.store import Store

TriedMerges = dict[IssueId, tuple[str, str | None]]
"""The head and the base with which GitHub has last tried the merge of each pull request that was read."""


class Call(Record):
    """``store``: the current state; ``listed``: what lists show, which is older under the fault ``stale_lists``."""

    store: Store
    listed: Store
    caller: Caller
    args: Mapping[str, str]
    query: Mapping[str, str]
    body: Mapping[str, Any]
    now: Instant
    path: str
    found: Repository | None = None
    tried_merges: TriedMerges = field(default_factory=dict)

    @property
    def repo(self) -> Repository:
        if self.found is None:
            raise BrokenInvariant(f"no repository was looked up for {self.path}")
        return self.found

    @property
    def by(self) -> By:
        if isinstance(self.caller, AsUser):
            return By(self.caller.user)
        return By(self.store.app.user, app=True)

    def covers(self, least: Permission) -> bool:
        """Whether the caller has this role in the repository. An installation has none: its permissions count."""
        if not isinstance(self.caller, AsUser):
            return True
        return role_of(self.store, self.store.users[self.caller.user], self.repo).is_at_least(least)

    def number(self, name: str) -> int:
        return int(self.args[name])

    def issue(self) -> Issue:
        """The issue of the path: 410 when deleted, 301 when transferred, 404 when unknown."""
        number = self.args.get("issue_number") or self.args["pull_number"]
        at = IssueId(self.repo.id, int(number))
        found = self.store.issues.get(at)
        if found is not None:
            return found
        if at not in self.store.moved:
            raise not_found()
        to = self.store.moved[at]
        if to is None:
            raise Refusal(410, "This issue was deleted")
        raise self._moved(to)

    def _moved(self, to: IssueId) -> Refusal:
        repo = self.store.repositories.get(to.repo)
        if repo is None or not can_see(self.store, self.caller, repo):
            return not_found()
        issue_url = f"{self.store.links.api}/repositories/{repo.id}/issues/{to.number}"
        path_below_issue = self.path.split("/", 6)[6:]
        url = "/".join([issue_url, *path_below_issue])
        return Refusal(301, "Moved Permanently", {"location": url})

    def text(self, name: str, resource: str) -> str:
        """A string of the body that must be there."""
        value = self.body.get(name)
        if not isinstance(value, str):
            raise invalid(resource, name, "missing_field" if value is None else "invalid")
        return value

    def names(self, field: str, key: str) -> tuple[str, ...] | None:
        """A list of the body, of names or of objects that have only a name as ``key``; None if it is not there."""
        given = self.body.get(field)
        if given is None:
            return None
        listed = given if isinstance(given, list) else [None]
        plain = [one[key] if isinstance(one, dict) and [*one] == [key] else one for one in listed]
        names = tuple(one for one in plain if isinstance(one, str))
        if len(names) < len(plain):
            raise invalid("Issue", field)
        return names


class Outcome(Record):
    """``store`` is None if nothing changed; ``redeliver`` asks for one more attempt."""

    status: int
    body: object = None
    store: Store | None = None
    effect: Effect | None = None
    happened: tuple[Happening, ...] = ()
    headers: Mapping[str, str] | None = None
    redeliver: DeliveryId | None = None


Handler = Callable[[Call], Outcome]


def changed(change: Change, status: int, body: object = None) -> Outcome:
    return Outcome(status, body, change.store, change.effect, change.happened)


def check_running(installation: Installation) -> None:
    """Raises Refusal(403) while it is suspended."""
    if installation.suspended is not None:
        raise Refusal(403, "This installation has been suspended")


def reaches(store: Store, caller: Caller, repo: Repository) -> bool:
    """Whether the repository is among those the caller's token is for."""
    if not isinstance(caller, AsInstallation):
        return False
    installation = store.installations.get(caller.token.installation)
    if installation is None or repo.owner != installation.account:
        return False
    chosen = installation.repositories
    if chosen is not None and repo.id not in chosen:
        return False
    return caller.token.repositories is None or repo.id in caller.token.repositories


def can_see(store: Store, caller: Caller, repo: Repository) -> bool:
    if isinstance(caller, AsUser):
        return role_of(store, store.users[caller.user], repo) is not Permission.NONE
    return repo.visibility.value == "public" or reaches(store, caller, repo)
