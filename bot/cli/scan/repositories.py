"""Finds the repositories of the targets on GitHub."""

from dataclasses import dataclass
from datetime import datetime
from itertools import count
from urllib.parse import urlsplit

from bot.cli.client.targets import Target
from bot.cli.scan.github import ReadOnly, message_of
from bot.config.user_token import SIGN_IN_ADVICE
from bot.errors import UserMistake
from bot.github import reader
from bot.github.objects import Owner, Repository, parse_shape, to_instant
from bot.github.port import Call, GitHubAnswer
from bot.github.user_token import is_read_only
from bot.record.policy import RepositoryCandidate
from bot.record.snapshots import RepositorySnapshot
from bot.vocabulary import FOREVER, InstallationId, Instant, RepoName

NEARBY_PAGES = 3
"""Of an owner who is no target, so many pages of repositories are read, to know what short names mean."""
_ANY = InstallationId(0)
_PAGE = (("per_page", "100"),)


class _Owner(Owner):
    type: object = None


class _Repository(Repository):
    owner: _Owner
    html_url: str | None = None
    pushed_at: datetime | None = None
    open_issues_count: object = None


@dataclass(frozen=True, slots=True)
class Found:
    """``host``: of its pages. ``unused``: a fork in which nobody can have written issues.

    ``read_only``: GitHub says that the token may not push there.
    """

    snapshot: RepositorySnapshot
    host: str
    pushed_at: Instant
    unused: bool
    candidate: RepositoryCandidate
    read_only: bool
    is_personal: bool
    """Whether its owner is a person, not an organization."""


class Repositories:
    """Each answer is asked for once. Its methods raise Outage."""

    def __init__(self, github: ReadOnly) -> None:
        self._github = github
        self.has_token = bool(github.source)
        self._owners: dict[str, list[Found]] = {}
        self._named: dict[RepoName, Found | None] = {}

    async def of_target(self, target: Target) -> list[Found]:
        """Raises UserMistake if GitHub does not show it."""
        if target.repo is None:
            return [one for one in await self._of_owner(target.owner, None) if not one.unused]
        outcome = await self._github.send(reader.build_repository_call(_ANY, target.name))
        found = _found(self._shown(outcome, f"repository {target.name}"))
        self._named[found.snapshot.name.casefold()] = found
        return [found]

    async def named(self, name: RepoName) -> Found | None:
        if (key := name.casefold()) not in self._named:
            answer = await self._github.send(reader.build_repository_call(_ANY, name))
            shown = answer.status == 200
            self._named[key] = _found(answer.body) if shown else None
        return self._named[key]

    async def nearby(self, owner: str) -> list[Found]:
        """The repositories of ``owner`` that short names may mean."""
        try:
            return await self._of_owner(owner, NEARBY_PAGES)
        except UserMistake:
            return self._owners.setdefault(owner.casefold(), [])

    async def _of_owner(self, owner: str, pages: int | None) -> list[Found]:
        if owner.casefold() not in self._owners:
            found = await self._listed(owner, pages)
            self._owners[owner.casefold()] = found
            self._named |= {one.snapshot.name.casefold(): one for one in found}
        return self._owners[owner.casefold()]

    async def _listed(self, owner: str, pages: int | None) -> list[Found]:
        """Only the list of the token's own account has its private repositories."""
        send = self._github.send
        name = reader.quote_path_segment(owner)
        call = Call(_ANY, "GET", f"/orgs/{name}/repos", _PAGE)
        outcome = await send(call)
        if outcome.status == 404:
            call = Call(_ANY, "GET", f"/users/{name}/repos", _PAGE)
            if (await self.login() or "").casefold() == owner.casefold():
                call = Call(_ANY, "GET", "/user/repos", (("affiliation", "owner"), *_PAGE))
            outcome = await send(call)
        found: list[Found] = []
        for page in count(1):
            listed = parse_shape(
                self._shown(outcome, f"account {owner}"), list[object], "repositories"
            )
            found += map(_found, listed)
            if page == pages or (onward := reader.build_next_page_call(call, outcome)) is None:
                break
            outcome = await send(onward)
        return found

    async def login(self) -> str | None:
        """The token of a workflow has no account."""
        outcome = await self._github.send(Call(_ANY, "GET", "/user")) if self.has_token else None
        user = reader.read_user(outcome) if outcome and outcome.status == 200 else None
        return user.login if user else None

    def _shown(self, answer: GitHubAnswer, what: str) -> object:
        if answer.status == 200:
            return answer.body
        if answer.status != 404:
            raise UserMistake(
                f"GitHub refuses the {what} ({answer.status} {message_of(answer)}): check what the token may read"
            )
        private = (
            "" if what.startswith("account") else f"; if it is private, {self._remedy(answer)}"
        )
        raise UserMistake(f"GitHub shows no {what}: check the name{private}")

    def _remedy(self, answer: GitHubAnswer) -> str:
        scopes = answer.headers.get("x-oauth-scopes")
        if not self._github.source:
            return SIGN_IN_ADVICE
        if scopes is not None and "repo" not in scopes.replace(",", " ").split():
            return "the token needs the scope `repo` (`gh auth refresh --scopes repo`)"
        return "give the token access to it"


def _found(body: object) -> Found:
    repository = parse_shape(body, _Repository, "a repository")
    closed = repository.has_issues is False and not repository.open_issues_count
    return Found(
        snapshot=repository.to_snapshot(),
        host=urlsplit(repository.html_url or "").netloc,
        pushed_at=to_instant(repository.pushed_at) if repository.pushed_at else FOREVER,
        unused=bool(repository.fork) and closed,
        candidate=repository.to_candidate(),
        read_only=is_read_only(body),
        is_personal=repository.owner.type == "User",
    )
