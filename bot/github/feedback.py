"""What GitHub shows of a pull request now: its branch, conflicts, reviews, comments, and the logs of its jobs."""

from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TypeVar

from bot.errors import Outage
from bot.github import reader
from bot.github.changes import ChangeList, Review, pull_call
from bot.github.objects import Comment, Pull, Shape, parse
from bot.github.port import GRAPHQL, Answer, Call, Outcome
from bot.vocabulary import InstallationId, IssueRef

T = TypeVar("T")
Send = Callable[[Call], Awaitable[Outcome]]
PAGES = 5
"""Of 100 entries each."""
THREADS = """query($id: ID!) { node(id: $id) { ... on PullRequestReviewComment { pullRequest {
  reviewThreads(last: 100) { nodes { isResolved comments(first: 100) { nodes { id } } } } } } } }"""


class MergeablePull(Pull):
    """``mergeable`` is null while GitHub works it out."""

    mergeable: bool | None = None


class LineComment(Comment):
    """``line`` is null once a later commit has changed it, and for a comment on a whole file.

    A range begins at ``start_line``. ``original_…``: where it was written. ``diff_hunk`` ends with that line.
    """

    path: str = ""
    line: int | None = None
    start_line: int | None = None
    original_line: int | None = None
    original_start_line: int | None = None
    side: str | None = None
    subject_type: str | None = None
    diff_hunk: str | None = None
    node_id: str = ""


class _Node(Shape):
    id: str


class _Comments(Shape):
    nodes: list[_Node | None]


class _Thread(Shape, rename="camel"):
    is_resolved: bool
    comments: _Comments


@dataclass(frozen=True, slots=True)
class FeedbackReader:
    """``missing``: how many entries are left out, or why. Nothing here raises Outage."""

    send: Send
    installation: InstallationId
    ref: IssueRef
    missing: dict[str, int | str]

    async def pull(self) -> MergeablePull | None:
        try:
            outcome = await self.send(pull_call(self.installation, self.ref))
            return reader.parsed(outcome, MergeablePull, "a pull request")
        except Outage:
            self.missing["branch"] = "GitHub does not show it at present"
            return None

    async def fetch_log(self, job: int) -> str:
        """Fetch a sample of a job's log; an empty text if GitHub does not give it."""
        path = f"{reader.repository_path(self.ref.repo)}/actions/jobs/{job}/logs"
        match await self.send(Call(self.installation, "GET", path)):
            case Answer(status=200, body=str(log)):
                return log
            case Answer(status=403):
                self.missing["job_logs"] = "ecos may not read them"
            case Answer(status=404 | 410):
                self.missing["job_logs"] = "GitHub no longer has them"
            case _:
                self.missing["job_logs"] = "GitHub does not show them at present"
        return ""

    async def reviews(self) -> list[Review]:
        path = f"pulls/{self.ref.number}/reviews"
        return await self.fetch_list(ChangeList("reviews", path, Review, size=100))

    async def _line_comments(self) -> list[LineComment]:
        path = f"pulls/{self.ref.number}/comments"
        order = (("sort", "created"), ("direction", "desc"))
        return await self.fetch_list(
            ChangeList("line comments", path, LineComment, order, size=100)
        )

    async def unresolved_comments(self) -> list[LineComment]:
        """The comments on lines. Only GraphQL says which are resolved; if it does not answer, none is."""
        comments = await self._line_comments()
        resolved = set[str]()
        if comments:
            with suppress(Outage):
                resolved = await self._resolved(comments[0].node_id)
        left = [comment for comment in comments if comment.node_id not in resolved]
        if len(left) < len(comments):
            self.missing["resolved_comments"] = len(comments) - len(left)
        return left

    async def _resolved(self, comment: str) -> set[str]:
        """The node ids of the resolved comments in the pull request that has ``comment``. Raises Outage."""
        body = {"query": THREADS, "variables": {"id": comment}}
        match await self.send(Call(self.installation, "POST", GRAPHQL, body=body)):
            case Answer(
                body={"data": {"node": {"pullRequest": {"reviewThreads": {"nodes": nodes}}}}}
            ):
                threads = filter(None, parse(nodes, list[_Thread | None], "review threads"))
                resolved = (thread.comments.nodes for thread in threads if thread.is_resolved)
                return {node.id for comments in resolved for node in comments if node}
            case _:
                return set()

    async def comments(self) -> list[Comment]:
        path = f"issues/{self.ref.number}/comments"
        return await self.fetch_list(ChangeList("pull request comments", path, Comment, size=100))

    async def fetch_list(self, kind: ChangeList[T]) -> list[T]:
        call: Call | None = replace(kind.call(self.installation, self.ref.repo), etag=None)
        entries = list[T]()
        name = kind.name.replace(" ", "_")
        try:
            for _ in range(PAGES):
                assert call is not None
                outcome = await self.send(call)
                entries += (entry.read for entry in kind.page(outcome))
                if (call := reader.next_page(call, outcome)) is None:
                    return entries
            self.missing[name] = f"all but {len(entries)}"
        except reader.NotOffered:
            self.missing[name] = "ecos may not read them"
        except Outage:
            self.missing[name] = "GitHub does not list them at present"
        return entries
