"""The interface to GitHub: a call goes out, an outcome comes back, and nothing is raised."""

import re
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Protocol

from bot.basics.vocabulary import InstallationId, RepoName

GRAPHQL_PATH = "/graphql"
"""The path of the GraphQL API. On GitHub Enterprise Server it is beside ``/api/v3``, not below it."""
NOT_MODIFIED_HEADER = "x-ecos-not-modified"
"""The header that marks an answer which comes from the client's cache after GitHub confirmed it."""
TOKEN_REFUSED_PHRASE = "is refused"
"""The words that the reason of an outcome contains if GitHub or ecos refuses the user's token."""
_JOB_LOG_PATH = re.compile(r"/repos/[^/]+/[^/]+/actions/jobs/[0-9]+/logs")


@dataclass(frozen=True, slots=True)
class Call:
    """One request to GitHub's API."""

    installation: InstallationId | None
    """The installation whose token is used, or None to call as the App."""
    method: str
    path: str
    """The path, which starts with ``/`` and is relative to the API's URL.

    The code that builds a path must quote the segments that come from people.
    """
    query: tuple[tuple[str, str], ...] = ()
    body: Mapping[str, Any] | None = field(default=None, hash=False)
    """The body, which is sent as JSON."""
    imports: RepoName | None = None
    """The repository of whose large import this call reads a page, if it does. A worker may make such a call."""
    veto: Callable[[], Awaitable[str | None]] | None = field(default=None, compare=False, repr=False)
    """A function that returns why the call must not be sent any more, if so. A client that waits before it
    sends asks it after each wait.
    """
    etag: str | None = None
    """The ETag if the caller keeps it, or an empty string for the caller's first request.

    The client then caches nothing, and the status may be 304.
    """
    is_lasting: bool = False
    """Whether its answer cannot change, like the files of an old commit. The leader's workers then share it."""

    @property
    def is_write(self) -> bool:
        """Whether the call may change something on GitHub. A GraphQL query does not."""
        query = self.body.get("query", "") if self.path == GRAPHQL_PATH and self.body else ""
        return self.method not in ("GET", "HEAD") and not query.startswith("query")

    @property
    def is_job_log_request(self) -> bool:
        """Whether the call asks for the log of a job. The body of a successful answer is then a text: see
        ``evidence/``.
        """
        return _JOB_LOG_PATH.fullmatch(self.path) is not None


@dataclass(frozen=True, slots=True)
class GitHubAnswer:
    """The outcome of a call that GitHub answered, with any status."""

    status: int
    headers: Mapping[str, str] = field(default_factory=dict)
    """The headers, with their names in lower case."""
    body: Any = None
    """The decoded JSON, or None if the body is empty."""

    @property
    def is_counted_by_rate_limit(self) -> bool:
        """Whether the request counted against the hourly rate limit."""
        return self.status != 304 and NOT_MODIFIED_HEADER not in self.headers


@dataclass(frozen=True, slots=True)
class NoAnswer:
    """The outcome of a call that GitHub did not answer."""

    reason: str
    sent: bool
    """Whether the request may have taken effect, or may do so within some seconds."""


@dataclass(frozen=True, slots=True)
class NoToken:
    """The outcome of a call for whose ``installation`` GitHub issues no token, since it is suspended or gone.
    Nothing was done.
    """

    installation: InstallationId
    reason: str


Outcome = GitHubAnswer | NoAnswer | NoToken


class GitHub(Protocol):
    """The interface that sends one call to GitHub, once.

    It never retries, never waits for rate limits, and never raises for errors of GitHub or the network.
    """

    async def send(self, call: Call) -> Outcome: ...
