"""Fetches what GitHub shows of a pull request now: its branch, conflicts, reviews, comments, and the logs of
its jobs.
"""

from collections.abc import Awaitable, Callable
from contextlib import suppress
from copy import replace

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import InstallationId, IssueRef
from bot.github import reader
from bot.github.changes import ListEndpoint, Review, build_pull_call
from bot.github.objects import Comment, GitHubShape, Pull, parse_shape
from bot.github.port import GRAPHQL_PATH, Call, GitHubAnswer, Outcome

Send = Callable[[Call], Awaitable[Outcome]]
LIST_UNAVAILABLE = "GitHub does not list them at present"
MAX_PAGES = 5
"""The greatest number of pages, of 100 entries each, that are read of one list."""
REVIEW_THREADS_QUERY = """query($id: ID!) { node(id: $id) { ... on PullRequestReviewComment { pullRequest {
  reviewThreads(last: 100) { nodes { isResolved comments(first: 100) { nodes { id } } } } } } } }"""


class MergeablePull(Pull):
    """A pull request together with whether it can be merged without conflicts."""

    mergeable: bool | None = None
    """Whether the pull request can be merged, or None while GitHub is still computing that."""


class LineComment(Comment):
    """A review comment on a line, a range of lines or a whole file of a pull request's diff."""

    path: str = ""
    line: int | None = None
    """The line that the comment is on. It is None once a later commit has changed that line, and for a
    comment on a whole file.
    """
    start_line: int | None = None
    """The first line, if the comment is on a range of lines."""
    original_line: int | None = None
    """The value of ``line`` when the comment was written."""
    original_start_line: int | None = None
    """The value of ``start_line`` when the comment was written."""
    original_commit_id: str = ""
    side: str | None = None
    subject_type: str | None = None
    diff_hunk: str | None = None
    """The part of the diff that ends with the line on which the comment was written."""
    node_id: str = ""
    in_reply_to_id: int | None = None
    pull_request_review_id: int | None = None


class _NodeWithId(GitHubShape):
    id: str


class _CommentNodes(GitHubShape):
    nodes: list[_NodeWithId | None]


class _ReviewThread(GitHubShape, rename="camel"):
    is_resolved: bool
    comments: _CommentNodes


class FeedbackReader(Record):
    """Fetches the reviews, comments and job logs of one pull request.

    No public method raises Outage. What cannot be fetched is recorded in ``missing``.
    """

    send: Send
    installation: InstallationId
    ref: IssueRef
    missing: dict[str, int | str]
    """For each kind of data that is incomplete, how many entries are left out, or why."""

    async def fetch_pull(self) -> MergeablePull | None:
        try:
            outcome = await self.send(build_pull_call(self.installation, self.ref))
            return reader.parse_answer(outcome, MergeablePull, "a pull request")
        except Outage:
            self.missing["branch"] = "GitHub does not show it at present"
            return None

    async def fetch_log(self, job: int) -> str:
        """Fetch a sample of a job's log. Return an empty text if GitHub does not give it."""
        path = f"{reader.build_repository_path(self.ref.repo)}/actions/jobs/{job}/logs"
        match await self.send(Call(self.installation, "GET", path)):
            case GitHubAnswer(status=200, body=str(log)):
                return log
            case GitHubAnswer(status=403):
                self.missing["job_logs"] = "ecos may not read them"
            case GitHubAnswer(status=404 | 410):
                self.missing["job_logs"] = "GitHub no longer has them"
            case _:
                self.missing["job_logs"] = "GitHub does not show them at present"
        return ""

    async def fetch_reviews(self) -> list[Review]:
        path = f"pulls/{self.ref.number}/reviews"
        return await self.fetch_list(ListEndpoint("reviews", path, Review, size=100))

    async def _fetch_line_comments(self) -> list[LineComment]:
        path = f"pulls/{self.ref.number}/comments"
        sorting = (("sort", "created"), ("direction", "desc"))
        return await self.fetch_list(ListEndpoint("line comments", path, LineComment, sorting, size=100))

    async def fetch_unresolved_line_comments(self) -> list[LineComment]:
        """Fetch the comments on lines of the diff that are not resolved.

        Only GraphQL says which comments are resolved. If it does not answer, all of them count as unresolved.
        """
        comments = await self._fetch_line_comments()
        resolved = set[str]()
        if comments:
            with suppress(Outage):
                resolved = await self._fetch_resolved_comment_ids(comments[0].node_id)
        unresolved = [comment for comment in comments if comment.node_id not in resolved]
        if len(unresolved) < len(comments):
            self.missing["resolved_comments"] = len(comments) - len(unresolved)
        return unresolved

    async def _fetch_resolved_comment_ids(self, comment_node_id: str) -> set[str]:
        """Fetch the node ids of the resolved comments in the pull request that has the given comment. Raises Outage."""
        body = {"query": REVIEW_THREADS_QUERY, "variables": {"id": comment_node_id}}
        match await self.send(Call(self.installation, "POST", GRAPHQL_PATH, body=body)):
            case GitHubAnswer(body={"data": {"node": {"pullRequest": {"reviewThreads": {"nodes": nodes}}}}}):
                threads = filter(None, parse_shape(nodes, list[_ReviewThread | None], "review threads"))
                resolved = (thread.comments.nodes for thread in threads if thread.is_resolved)
                return {node.id for comments in resolved for node in comments if node}
            case _:
                return set()

    async def fetch_comments(self) -> list[Comment]:
        path = f"issues/{self.ref.number}/comments"
        return await self.fetch_list(ListEndpoint("pull request comments", path, Comment, size=100))

    async def fetch_list[T](self, endpoint: ListEndpoint[T]) -> list[T]:
        """Fetch up to ``MAX_PAGES`` pages of a list, and record in ``missing`` if the result is incomplete."""
        call: Call | None = replace(endpoint.build_call(self.installation, self.ref.repo), etag=None)
        entries = list[T]()
        name = endpoint.name.replace(" ", "_")
        try:
            for _ in range(MAX_PAGES):
                assert call is not None
                outcome = await self.send(call)
                entries += (entry.read for entry in endpoint.parse_page(outcome))
                if (call := reader.build_next_page_call(call, outcome)) is None:
                    return entries
            self.missing[name] = f"all but {len(entries)}"
        except reader.NotOffered:
            self.missing[name] = "ecos may not read them"
        except Outage:
            self.missing[name] = LIST_UNAVAILABLE
        return entries
