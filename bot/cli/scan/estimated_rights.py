"""Estimates people's rights where GitHub hides them, as it does from a token that may not push to a repository.

Each item and comment says how its author is associated with the repository. That is too coarse to allow anything,
since a member of an organization may have no more than read rights. It is enough to tell the project's own people
from passers-by in a draft that is only printed, and in the prompt from which it is written.
"""

from collections.abc import Awaitable, Callable
from urllib.parse import unquote

from bot.basics.vocabulary import RepoName, UserId
from bot.github.objects import GitHubAccount, GitHubShape, try_parse_shape
from bot.github.port import Call, GitHubAnswer
from bot.github.reader import find_repository_in_path
from bot.record.snapshots import Actor

INSIDER_ASSOCIATIONS = ("OWNER", "MEMBER", "COLLABORATOR")
"""The associations that an owner has granted. One merged commit is enough for ``CONTRIBUTOR``."""


class _AuthoredText(GitHubShape):
    """An item or a comment."""

    author_association: str
    user: GitHubAccount
    repository_url: str = ""


class EstimatedRights:
    """Learns associations from GitHub's answers, and uses them to answer the questions that GitHub refuses."""

    def __init__(self) -> None:
        self.repositories: set[RepoName] = set()
        """The casefolded names of the repositories whose rights GitHub has refused to tell."""
        self._insiders: dict[tuple[RepoName, str], UserId] = {}
        """The id of each insider, by the casefolded repository and login."""

    def add_insider(self, repository: RepoName, user: Actor) -> None:
        self._insiders[repository.casefold(), user.login.casefold()] = user.id

    async def send(self, call: Call, send: Callable[[Call], Awaitable[GitHubAnswer]]) -> GitHubAnswer:
        """Return GitHub's answer to ``call``, or an estimate if it asks for a person's role and GitHub refuses."""
        repository = find_repository_in_path(call)
        if repository is None:
            return await send(call)
        match call.path.split("/")[4:]:
            case ["collaborators", login, "permission"]:
                if repository not in self.repositories and (answer := await send(call)).status != 403:
                    return answer
                self.repositories.add(repository)
                return self._estimate_role(repository, unquote(login))
            case _:
                answer = await send(call)
                self._note_associations(repository, answer.body)
                return answer

    def _estimate_role(self, repository: RepoName, login: str) -> GitHubAnswer:
        user = self._insiders.get((repository, login.casefold()))
        if user is None:
            return GitHubAnswer(404)
        return GitHubAnswer(200, body={"permission": "read", "role_name": "triage", "user": {"id": user}})

    def _note_associations(self, repository: RepoName, body: object) -> None:
        for entry in body if isinstance(body, list) else [body]:
            text = try_parse_shape(entry, _AuthoredText)
            if text is None or not text.user.login or text.author_association not in INSIDER_ASSOCIATIONS:
                continue
            # A list of sub-issues or blockers also has items of other repositories, where the author may be anybody.
            if not text.repository_url or text.repository_url.casefold().endswith(f"/{repository}"):
                self.add_insider(repository, Actor(text.user.id, text.user.login))
