"""What the runner asks GitHub with the user's token: where a repository is, and the pull request of a branch.

https://docs.github.com/rest/pulls/pulls
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal
from urllib.parse import urlsplit

from bot.errors import Outage
from bot.github.objects import ItemRead, Named, Shape, parse
from bot.github.port import Answer, Call, GitHub
from bot.github.reader import if_present, parsed, read_item, repository_path, spoken
from bot.system.network.proxies import LOOPBACK
from bot.vocabulary import IssueRef, RepoName


class UnreadableRepository(Outage):
    """It does not exist, or the token cannot read it."""


class Remote(Named):
    """A repository on GitHub."""

    clone_url: str
    default_branch: str


class _Listed(Shape):
    full_name: str
    archived: bool = False


class _Issue(Shape):
    state: str
    number: int


class _File(Shape):
    name: str


class _Described(Shape):
    body: str | None = None


class _Branch(Shape):
    ref: str


class _Pull(Shape):
    base: _Branch
    number: int
    state: str
    merged_at: str | None = None


@dataclass(frozen=True, slots=True)
class PullRequest:
    number: int
    state: Literal["open", "merged", "closed"]
    created: bool = False
    base: str = ""
    """The branch that it would be merged into."""


@dataclass(frozen=True, slots=True)
class Pulls:
    """Each method raises Outage, and may be repeated."""

    github: GitHub
    api_url: str
    token: Callable[[], str]

    async def remote(self, repo: RepoName) -> Remote:
        outcome = await self.github.send(Call(None, "GET", repository_path(repo)))
        remote = if_present(outcome, Remote, f"the repository {repo}")
        if remote is None:
            raise UnreadableRepository(
                f"cannot clone {repo}: it does not exist, or your token cannot read it"
            )
        if not _same_site(self.api_url, remote.clone_url):
            raise Outage(f"cannot clone {repo}: its address is not on the host of {self.api_url}")
        return remote

    async def find_last_pushed(self) -> RepoName | None:
        """Find the user's own repository with the newest push that is not archived."""
        call = Call(None, "GET", "/user/repos", (("affiliation", "owner"), ("sort", "pushed")))
        listed = parsed(await self.github.send(call), list[_Listed], "your repositories")
        names = (repository.full_name for repository in listed if not repository.archived)
        return next((RepoName(*name.split("/")) for name in names), None)

    async def list_files(self, repo: RepoName) -> set[str]:
        """Return the names in the root of the default branch. An empty repository has none."""
        outcome = await self.github.send(Call(None, "GET", f"{repository_path(repo)}/contents/"))
        answer = spoken(outcome, f"the files of {repo}")
        if answer.status == 404:
            return set()
        return {file.name for file in parsed(answer, list[_File], f"the files of {repo}")}

    async def has_ended(self, ref: IssueRef) -> bool:
        """Whether the issue is closed, deleted or transferred. One that the token cannot see may still be open."""
        path = f"{repository_path(ref.repo)}/issues/{ref.number}"
        answer = spoken(await self.github.send(Call(None, "GET", path)), str(ref))
        if answer.status == 410:
            return True
        issue = if_present(answer, _Issue, str(ref))
        if issue is None:
            return False
        return issue.state == "closed" or issue.number != ref.number

    async def fetch_issue(self, ref: IssueRef) -> ItemRead | None:
        """Return the issue as GitHub shows it now, or ``None`` if it is gone."""
        path = f"{repository_path(ref.repo)}/issues/{ref.number}"
        return read_item(await self.github.send(Call(None, "GET", path)))

    async def add_label(self, ref: IssueRef, label: str) -> None:
        path = f"{repository_path(ref.repo)}/issues/{ref.number}/labels"
        what = f"a label for {ref}"
        outcome = await self.github.send(Call(None, "POST", path, body={"labels": [label]}))
        answer = spoken(outcome, what)
        if answer.status != 200:
            raise Outage(f"GitHub refused {what} with {answer.status}: {_why(answer)}")

    async def open(self, ref: IssueRef, branch: str, title: str, body: str) -> PullRequest:
        """Return the pull request of ``branch``, or open a draft. What a person has ended is not proposed again."""
        if found := await self.newest(ref.repo, branch):
            return found
        base = (await self.remote(ref.repo)).default_branch
        wanted = {"title": title, "body": body, "head": branch, "base": base}
        path = f"{repository_path(ref.repo)}/pulls"
        what = f"a pull request for {ref}"
        outcome = await self.github.send(Call(None, "POST", path, body=wanted | {"draft": True}))
        if isinstance(outcome, Answer) and "draft pull requests are not" in _why(outcome).lower():
            outcome = await self.github.send(Call(None, "POST", path, body=wanted))
        if isinstance(outcome, Answer) and outcome.status == 201:
            return PullRequest(
                parse(outcome.body, _Pull, what).number, "open", created=True, base=base
            )
        # The answer may have been lost, or an earlier request arrived late. GitHub allows one for each branch.
        if (found := await self.newest(ref.repo, branch)) and found.state == "open":
            return found
        answer = spoken(outcome, what)
        raise Outage(f"GitHub refused {what} with {answer.status}: {_why(answer)}")

    async def read_description(self, pull: IssueRef) -> str:
        call = Call(None, "GET", f"{repository_path(pull.repo)}/pulls/{pull.number}")
        return parsed(await self.github.send(call), _Described, str(pull)).body or ""

    async def write_description(self, pull: IssueRef, body: str) -> None:
        path = f"{repository_path(pull.repo)}/issues/{pull.number}"
        what = f"the description of {pull}"
        answer = spoken(
            await self.github.send(Call(None, "PATCH", path, body={"body": body})), what
        )
        if answer.status != 200:
            raise Outage(f"GitHub refused {what} with {answer.status}: {_why(answer)}")

    async def newest(self, repo: RepoName, branch: str) -> PullRequest | None:
        """The open one, or else the last."""
        query = (("head", f"{repo.owner}:{branch}"), ("state", "all"), ("per_page", "100"))
        call = Call(None, "GET", f"{repository_path(repo)}/pulls", query)
        pulls = parsed(await self.github.send(call), list[_Pull], f"the pull requests of {repo}")
        pull = max(pulls, key=lambda one: (one.state == "open", one.number), default=None)
        if pull is None:
            return None
        if pull.state == "open":
            return PullRequest(pull.number, "open", base=pull.base.ref)
        return PullRequest(
            pull.number, "merged" if pull.merged_at else "closed", base=pull.base.ref
        )


def _why(answer: Answer) -> str:
    """GitHub's message, with those about single fields."""
    body = answer.body if isinstance(answer.body, dict) else {}
    errors = body["errors"] if isinstance(body.get("errors"), list) else []
    said = (one.get("message") if isinstance(one, dict) else one for one in (body, *errors))
    return "; ".join(" ".join(one.split()) for one in said if isinstance(one, str))[:300]


def _same_site(api_url: str, clone_url: str) -> bool:
    """The token goes to ``clone_url``, and git would also accept a command there."""
    api = urlsplit(api_url)
    try:
        clone = urlsplit(clone_url)
    except ValueError:
        return False
    if api.hostname in LOOPBACK:
        local = clone.scheme in ("http", "https") and clone.hostname in LOOPBACK
        return local or clone_url.startswith("file:///")
    hosts = (api.netloc, api.netloc.removeprefix("api."))
    return clone.scheme == api.scheme and clone.netloc in hosts
