"""Makes the runner's GitHub requests with the user's token, mainly about repositories and pull requests.

https://docs.github.com/rest/pulls/pulls
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from functools import partial
from typing import Literal
from urllib.parse import urlsplit

from msgspec.structs import replace

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef, RepoName
from bot.github.error_message import extract_error_message
from bot.github.files.comparison import build_containment_call, read_containment
from bot.github.objects import FetchedItem, GitHubShape, ObjectWithId, parse_shape
from bot.github.port import Call, GitHub, GitHubAnswer
from bot.github.reader import build_repository_path, parse_answer, parse_if_present, read_item, require_answer
from bot.runner.github.pushes import TokenAccount, fetch_token_account
from bot.runner.github.remote import RemoteRepository
from bot.runner.github.unclear_writes import send_write
from bot.system.network.proxies import LOOPBACK_HOSTS


class UnreadableRepository(Outage):
    """Raised for a repository that does not exist, or that the token cannot read."""


class _ListedRepository(GitHubShape):
    full_name: str
    archived: bool = False


class _IssueResponse(GitHubShape):
    state: str
    number: int


class PullTexts(GitHubShape):
    """The title and the description of a pull request."""

    title: str = ""
    body: str | None = None


class _BranchResponse(GitHubShape):
    ref: str
    sha: str = ""
    repo: ObjectWithId | None = None


class _PullResponse(GitHubShape):
    base: _BranchResponse
    number: int
    state: str
    merged_at: str | None = None


class _SinglePullResponse(_PullResponse):
    merge_commit_sha: str | None = None
    head: _BranchResponse | None = None


class _ListedPullResponse(GitHubShape):
    base: _BranchResponse
    head: _BranchResponse


@dataclass(frozen=True, slots=True)
class PullRequest:
    number: int
    state: Literal["open", "merged", "closed"]
    created: bool = False
    """Whether the runner has just opened this pull request."""
    base: str = ""
    """The branch that the pull request would be merged into."""


@dataclass(frozen=True, slots=True)
class PullBranches:
    head: str
    base: str


async def _assume_no_configured_base(_repository_id: int) -> str:
    return ""


@dataclass(frozen=True, slots=True)
class PullRequestClient:
    """Reads repositories and issues, and opens and edits pull requests, with the user's token.

    Each method raises Outage if it fails, and is safe to repeat.
    """

    github: GitHub
    api_url: str
    token: Callable[[], str]
    fetch_configured_base: Callable[[int], Awaitable[str]] = _assume_no_configured_base
    """Asks the bot for the base of the repository with an id. Whoever builds, tests or reads work must pass it."""
    _merge_commits: dict[IssueRef, str] = field(default_factory=dict)
    _accounts: dict[str, TokenAccount | None] = field(default_factory=dict, repr=False)

    async def fetch_own_account(self) -> TokenAccount | None:
        """Return the account of the token, for which GitHub is asked once. An App's token has none."""
        token = self.token()
        if token not in self._accounts:
            self._accounts[token] = await fetch_token_account(self.github)
        return self._accounts[token]

    async def fetch_repository(self, repo: RepoName) -> RemoteRepository:
        """Fetch ``repo`` with its base, and check that its clone address is on the host of the API."""
        outcome = await self.github.send(Call(None, "GET", build_repository_path(repo)))
        remote = parse_if_present(outcome, RemoteRepository, f"the repository {repo}")
        if remote is None:
            raise UnreadableRepository(f"cannot clone {repo}: it does not exist, or your token cannot read it")
        if not _is_safe_clone_url(self.api_url, remote.clone_url):
            raise Outage(f"cannot clone {repo}: its address is not on the host of {self.api_url}")
        return replace(remote, configured_base=await self.fetch_configured_base(remote.id))

    async def find_last_pushed_repository(self) -> RepoName | None:
        """Find the user's own repository with the newest push that is not archived."""
        call = Call(None, "GET", "/user/repos", (("affiliation", "owner"), ("sort", "pushed")))
        listed = parse_answer(await self.github.send(call), list[_ListedRepository], "your repositories")
        names = (repository.full_name for repository in listed if not repository.archived)
        return next((RepoName(*name.split("/")) for name in names), None)

    async def has_issue_ended(self, ref: IssueRef) -> bool:
        """Return whether the issue is closed, deleted or transferred.

        An issue that the token cannot see does not count, since it may still be open.
        """
        path = f"{build_repository_path(ref.repo)}/issues/{ref.number}"
        answer = require_answer(await self.github.send(Call(None, "GET", path)), str(ref))
        if answer.status == 410:
            return True
        issue = parse_if_present(answer, _IssueResponse, str(ref))
        if issue is None:
            return False
        return issue.state == "closed" or issue.number != ref.number

    async def fetch_issue(self, ref: IssueRef) -> FetchedItem | None:
        """Return the issue as GitHub shows it now, or ``None`` if it is gone."""
        path = f"{build_repository_path(ref.repo)}/issues/{ref.number}"
        return read_item(await self.github.send(Call(None, "GET", path)))

    async def add_label(self, ref: IssueRef, label: str) -> None:
        path = f"{build_repository_path(ref.repo)}/issues/{ref.number}/labels"
        subject = f"a label for {ref}"
        outcome = await self.github.send(Call(None, "POST", path, body={"labels": [label]}))
        answer = require_answer(outcome, subject)
        if answer.status != 200:
            raise Outage(f"GitHub refused {subject} with {answer.status}: {extract_error_message(answer.body)}")

    async def find_or_open_pull(
        self, ref: IssueRef, branch: str, base: str, title: str, render_body: Callable[[], str]
    ) -> PullRequest:
        """Return the pull request of ``branch``, or open a draft into ``base`` if it has none.

        A pull request that a person has closed or merged is returned too, so that the work is not proposed
        again.
        """
        if existing := await self.find_branch_pull(ref.repo, branch):
            return existing
        payload = {"title": title, "body": render_body(), "head": branch, "base": base}
        path = f"{build_repository_path(ref.repo)}/pulls"
        subject = f"a pull request for {ref}"
        find_pull = partial(self.find_branch_pull, ref.repo, branch)
        draft_call = Call(None, "POST", path, body=payload | {"draft": True})
        outcome = await send_write(self.github, draft_call, find_pull)
        if (
            isinstance(outcome, GitHubAnswer)
            and "draft pull requests are not" in extract_error_message(outcome.body).lower()
        ):
            outcome = await send_write(self.github, Call(None, "POST", path, body=payload), find_pull)
        if isinstance(outcome, GitHubAnswer) and outcome.status == 201:
            return PullRequest(
                parse_shape(outcome.body, _PullResponse, subject).number, "open", created=True, base=base
            )
        # The answer may have been lost, or an earlier request arrived late. GitHub allows one for each branch.
        if existing := await find_pull():
            return existing
        if outcome is None:
            raise Outage(f"GitHub no longer shows {subject}")
        answer = require_answer(outcome, subject)
        raise Outage(f"GitHub refused {subject} with {answer.status}: {extract_error_message(answer.body)}")

    async def _fetch_pull(self, pull: IssueRef) -> _SinglePullResponse | None:
        call = Call(None, "GET", f"{build_repository_path(pull.repo)}/pulls/{pull.number}")
        return parse_if_present(await self.github.send(call), _SinglePullResponse, str(pull))

    async def was_closed_unmerged(self, pull: IssueRef) -> bool:
        shown = await self._fetch_pull(pull)
        return shown is not None and shown.state == "closed" and not shown.merged_at

    async def has_head(self, pull: IssueRef, commit: str) -> bool:
        shown = await self._fetch_pull(pull)
        return shown is not None and shown.head is not None and shown.head.sha == commit

    async def contains_commit(self, pull: IssueRef, commit: str) -> bool:
        shown = await self._fetch_pull(pull)
        if shown is None or shown.head is None:
            return False
        call = build_containment_call(None, pull.repo, shown.head.sha, commit)
        return shown.head.sha == commit or read_containment(await self.github.send(call))

    async def find_merge_commit(self, pull: IssueRef) -> str:
        """Return the commit that the merge, squash or rebase of ``pull`` left on its base, or "" if there is none."""
        if pull not in self._merge_commits:
            shown = await self._fetch_pull(pull)
            # For an open pull request, GitHub names a test merge there.
            if not (shown and shown.merged_at and shown.merge_commit_sha):
                return ""
            self._merge_commits[pull] = shown.merge_commit_sha
        return self._merge_commits[pull]

    async def find_open_branches(self, pull: IssueRef, remote: RemoteRepository) -> PullBranches | None:
        """Return the branches of ``pull``, or ``None`` if it has ended or does not come from ``remote`` itself."""
        shown = await self._fetch_pull(pull)
        if shown is None or shown.state != "open" or shown.head is None:
            return None
        is_own = shown.head.repo is not None and shown.head.repo.id == remote.id
        return PullBranches(shown.head.ref, shown.base.ref) if is_own else None

    async def read_texts(self, pull: IssueRef) -> PullTexts:
        call = Call(None, "GET", f"{build_repository_path(pull.repo)}/pulls/{pull.number}")
        return parse_answer(await self.github.send(call), PullTexts, str(pull))

    async def read_description(self, pull: IssueRef) -> str:
        return (await self.read_texts(pull)).body or ""

    async def write_description(self, pull: IssueRef, body: str, old_body: str, *, title: str = "") -> None:
        """Replace the description ``old_body``, and set ``title`` if it is given. Another edit may win."""

        async def has_changed() -> bool:
            return await self.read_description(pull) != old_body

        path = f"{build_repository_path(pull.repo)}/issues/{pull.number}"
        subject = f"the description of {pull}"
        fields = {"body": body, "title": title} if title else {"body": body}
        outcome = await send_write(self.github, Call(None, "PATCH", path, body=fields), has_changed)
        if outcome is None:
            return
        answer = require_answer(outcome, subject)
        if answer.status != 200:
            raise Outage(f"GitHub refused {subject} with {answer.status}: {extract_error_message(answer.body)}")

    async def find_branch_pull(self, repo: RepoName, branch: str) -> PullRequest | None:
        """Return the open pull request of ``branch``, or else its newest one, or None if it has none."""
        query = (("head", f"{repo.owner}:{branch}"), ("state", "all"), ("per_page", "100"))
        call = Call(None, "GET", f"{build_repository_path(repo)}/pulls", query)
        pulls = parse_answer(await self.github.send(call), list[_PullResponse], f"the pull requests of {repo}")
        pull = max(pulls, key=lambda candidate: (candidate.state == "open", candidate.number), default=None)
        if pull is None:
            return None
        if pull.state == "open":
            return PullRequest(pull.number, "open", base=pull.base.ref)
        return PullRequest(pull.number, "merged" if pull.merged_at else "closed", base=pull.base.ref)


async def list_open_heads(github: GitHub, repo: RepoName, prefix: str) -> list[str]:
    """Return the head commits of the newest open pull requests from its own branches that begin with ``prefix``."""
    call = Call(None, "GET", f"{build_repository_path(repo)}/pulls", (("state", "open"), ("per_page", "100")))
    pulls = parse_if_present(await github.send(call), list[_ListedPullResponse], f"the pull requests of {repo}")
    return [
        pull.head.sha
        for pull in pulls or ()
        if pull.head.ref.startswith(prefix) and pull.head.repo is not None and pull.head.repo == pull.base.repo
    ]


def _is_safe_clone_url(api_url: str, clone_url: str) -> bool:
    """Return whether ``clone_url`` is on the same site as ``api_url``.

    This matters because the token is sent to ``clone_url``, and git would also accept a command in its place.
    """
    api = urlsplit(api_url)
    try:
        clone = urlsplit(clone_url)
    except ValueError:
        return False
    if api.hostname in LOOPBACK_HOSTS:
        local = clone.scheme in ("http", "https") and clone.hostname in LOOPBACK_HOSTS
        return local or clone_url.startswith("file:///")
    hosts = (api.netloc, api.netloc.removeprefix("api."))
    return clone.scheme == api.scheme and clone.netloc in hosts
