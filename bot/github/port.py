"""The interface to GitHub: a call goes out, an outcome comes back, and nothing is raised."""

import re
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Protocol

from bot.vocabulary import InstallationId, RepoName

GRAPHQL = "/graphql"
"""The path of the GraphQL API. GitHub Enterprise Server has it beside ``/api/v3``, not below."""
NOT_MODIFIED = "x-ecos-not-modified"
"""Header of an answer from the client's cache, which GitHub confirmed."""
REFUSED = "is refused"
"""In the reason of an outcome, if GitHub or ecos refuses the user's token."""
_JOB_LOG = re.compile(r"/repos/[^/]+/[^/]+/actions/jobs/[0-9]+/logs")


@dataclass(frozen=True, slots=True)
class Call:
    """One request. ``path`` starts with ``/`` and is relative to the API's address; no ``installation``: as the App.

    ``body`` is JSON. The code that builds a path must quote the segments that come from people.
    ``imports``: it reads a page of a large import of this repository, which a worker may do.
    ``veto``: why it must not be sent any more, if so. A client that waits before it sends asks this after each wait.
    ``etag``: the caller keeps it, so the client caches nothing, and the status may be 304. Empty for the first time.
    """

    installation: InstallationId | None
    method: str
    path: str
    query: tuple[tuple[str, str], ...] = ()
    body: Mapping[str, Any] | None = field(default=None, hash=False)
    imports: RepoName | None = None
    veto: Callable[[], Awaitable[str | None]] | None = field(
        default=None, compare=False, repr=False
    )
    etag: str | None = None

    @property
    def writes(self) -> bool:
        query = self.body.get("query", "") if self.path == GRAPHQL and self.body else ""
        return self.method not in ("GET", "HEAD") and not query.startswith("query")

    @property
    def reads_log(self) -> bool:
        """Whether it asks for the log of a job. The body of a good answer is then a text: see ``evidence/``."""
        return _JOB_LOG.fullmatch(self.path) is not None


@dataclass(frozen=True, slots=True)
class Answer:
    """GitHub answered, with any status. Header names are lower case; ``body`` is decoded JSON, ``None`` when empty."""

    status: int
    headers: Mapping[str, str] = field(default_factory=dict)
    body: Any = None

    @property
    def counts(self) -> bool:
        """Whether it counted against the hourly rate limit."""
        return self.status != 304 and NOT_MODIFIED not in self.headers


@dataclass(frozen=True, slots=True)
class NoAnswer:
    """GitHub did not answer. ``sent``: the request may have taken effect, or may do so within some seconds."""

    reason: str
    sent: bool


@dataclass(frozen=True, slots=True)
class NoToken:
    """GitHub issues no token for ``installation``: it is suspended, or gone. Nothing was done."""

    installation: InstallationId
    reason: str


Outcome = Answer | NoAnswer | NoToken


class GitHub(Protocol):
    """Sends one call once. Never repeats, never waits for limits, never raises for errors of GitHub or the network."""

    async def send(self, call: Call) -> Outcome: ...
