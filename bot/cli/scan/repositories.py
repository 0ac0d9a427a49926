"""Finds on GitHub the repositories that the targets of a scan name."""

from dataclasses import dataclass
from datetime import datetime
from itertools import count
from urllib.parse import urlsplit

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import FOREVER, InstallationId, Instant, RepoName
from bot.cli.client.targets import ScanTarget
from bot.cli.scan.github import ReadOnlyGitHub
from bot.config.user_token import SIGN_IN_ADVICE
from bot.github import reader
from bot.github.error_message import extract_error_message
from bot.github.objects import GitHubOwner, GitHubRepository, parse_shape, to_instant
from bot.github.port import Call, GitHubAnswer
from bot.github.user_token import is_read_only
from bot.record.policy import RepositoryCandidate
from bot.record.snapshots import RepositorySnapshot

MAX_PAGES_FOR_SHORT_NAMES = 3
"""How many pages of repositories are read of an owner who is not a target, to learn what short names mean."""
_PLACEHOLDER_INSTALLATION = InstallationId(0)
_PAGE_SIZE_QUERY = (("per_page", "100"),)


class _OwnerWithType(GitHubOwner):
    type: object = None


class _ScanCandidateRepository(GitHubRepository):
    owner: _OwnerWithType
    html_url: str | None = None
    pushed_at: datetime | None = None
    open_issues_count: object = None
    default_branch: str | None = None


@dataclass(frozen=True, slots=True)
class Found:
    """What a scan learned from GitHub about one repository."""

    snapshot: RepositorySnapshot
    host: str
    """The host of the repository's web pages."""
    pushed_at: Instant
    unused: bool
    """Whether it is a fork in which nobody can have written issues."""
    candidate: RepositoryCandidate
    read_only: bool
    """Whether GitHub says that the token may not push to it."""
    is_personal: bool
    """Whether its owner is a person, not an organization."""
    default_branch: str = ""


class RepositoryFinder:
    """Looks up repositories on GitHub by name or by owner, and caches the answers. Its methods raise Outage."""

    def __init__(self, github: ReadOnlyGitHub) -> None:
        self._github = github
        self.has_token = bool(github.token_source)
        self._by_owner: dict[str, list[Found]] = {}
        self._by_name: dict[RepoName, Found | None] = {}

    async def find_for_target(self, target: ScanTarget) -> list[Found]:
        """Return the repository that ``target`` names, or if it names an owner, all of theirs except unused forks.

        Raises UserMistake if GitHub does not show the target.
        """
        if target.repo is None:
            return [candidate for candidate in await self._list_cached(target.owner, None) if not candidate.unused]
        outcome = await self._github.send(reader.build_repository_call(_PLACEHOLDER_INSTALLATION, target.name))
        repository = _parse_repository(self._require_body(outcome, f"repository {target.name}"))
        self._by_name[repository.snapshot.name.casefold()] = repository
        return [repository]

    async def find_by_name(self, name: RepoName) -> Found | None:
        """Return the repository ``name``, or None if GitHub does not show it."""
        if (key := name.casefold()) not in self._by_name:
            answer = await self._github.send(reader.build_repository_call(_PLACEHOLDER_INSTALLATION, name))
            is_visible = answer.status == 200
            self._by_name[key] = _parse_repository(answer.body) if is_visible else None
        return self._by_name[key]

    async def list_for_short_names(self, owner: str) -> list[Found]:
        """Return the repositories of ``owner`` that a short name such as ``api#12`` may mean."""
        try:
            return await self._list_cached(owner, MAX_PAGES_FOR_SHORT_NAMES)
        except UserMistake:
            return self._by_owner.setdefault(owner.casefold(), [])

    async def _list_cached(self, owner: str, max_pages: int | None) -> list[Found]:
        if owner.casefold() not in self._by_owner:
            repositories = await self._fetch_owner_repositories(owner, max_pages)
            self._by_owner[owner.casefold()] = repositories
            self._by_name |= {repository.snapshot.name.casefold(): repository for repository in repositories}
        return self._by_owner[owner.casefold()]

    async def _fetch_owner_repositories(self, owner: str, max_pages: int | None) -> list[Found]:
        """Fetch up to ``max_pages`` pages of the repositories of an organization or a user; all pages if it is None.

        GitHub lists a user's private repositories only at the endpoint for the token's own account.
        """
        send = self._github.send
        name = reader.quote_path_segment(owner)
        call = Call(_PLACEHOLDER_INSTALLATION, "GET", f"/orgs/{name}/repos", _PAGE_SIZE_QUERY)
        outcome = await send(call)
        if outcome.status == 404:
            call = Call(_PLACEHOLDER_INSTALLATION, "GET", f"/users/{name}/repos", _PAGE_SIZE_QUERY)
            if (await self.fetch_login() or "").casefold() == owner.casefold():
                call = Call(
                    _PLACEHOLDER_INSTALLATION, "GET", "/user/repos", (("affiliation", "owner"), *_PAGE_SIZE_QUERY)
                )
            outcome = await send(call)
        repositories: list[Found] = []
        for page in count(1):
            listed = parse_shape(self._require_body(outcome, f"account {owner}"), list[object], "repositories")
            repositories += map(_parse_repository, listed)
            if page == max_pages or (next_call := reader.build_next_page_call(call, outcome)) is None:
                break
            outcome = await send(next_call)
        return repositories

    async def fetch_login(self) -> str | None:
        """Return the login of the token's account, or None if there is none, as with the token of a workflow."""
        outcome = await self._github.send(Call(_PLACEHOLDER_INSTALLATION, "GET", "/user")) if self.has_token else None
        user = reader.read_user(outcome) if outcome and outcome.status == 200 else None
        return user.login if user else None

    def _require_body(self, answer: GitHubAnswer, subject: str) -> object:
        """Return the body of a successful ``answer``, or raise UserMistake that says why GitHub hides ``subject``."""
        if answer.status == 200:
            return answer.body
        if reader.is_repository_blocked(answer):
            raise UserMistake(f"GitHub has blocked the {subject}: its page on GitHub says why")
        if answer.status != 404:
            raise UserMistake(
                f"GitHub refuses the {subject} ({answer.status} {extract_error_message(answer.body)}): "
                "check what the token may read"
            )
        private_hint = (
            "" if subject.startswith("account") else f"; if it is private, {self._suggest_access_remedy(answer)}"
        )
        raise UserMistake(f"GitHub shows no {subject}: check the name{private_hint}")

    def _suggest_access_remedy(self, answer: GitHubAnswer) -> str:
        """Say what the user must do so that the scan can read a private repository."""
        scopes = answer.headers.get("x-oauth-scopes")
        if not self._github.token_source:
            return SIGN_IN_ADVICE
        if scopes is not None and "repo" not in scopes.replace(",", " ").split():
            return "the token needs the scope `repo` (`gh auth refresh --scopes repo`)"
        return "give the token access to it"


def _parse_repository(body: object) -> Found:
    repository = parse_shape(body, _ScanCandidateRepository, "a repository")
    has_no_issues = repository.has_issues is False and not repository.open_issues_count
    return Found(
        snapshot=repository.to_snapshot(),
        host=urlsplit(repository.html_url or "").netloc,
        pushed_at=to_instant(repository.pushed_at) if repository.pushed_at else FOREVER,
        unused=bool(repository.fork) and has_no_issues,
        candidate=repository.to_candidate(),
        read_only=is_read_only(body),
        is_personal=repository.owner.type == "User",
        default_branch=repository.default_branch or "",
    )
