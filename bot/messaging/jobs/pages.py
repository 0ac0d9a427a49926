"""Fetches the pages of large imports as queued jobs. The bot still paces the requests, and interprets the pages.

A worker on another machine gets a token that reads the issues and pull requests of one repository for an
hour. If the worker brings no page, the bot asks GitHub itself, since only the bot knows what a refusal means.
"""

import json
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager
from dataclasses import dataclass, field
from hashlib import sha256
from typing import Any

import structlog

from bot.basics.vocabulary import HOUR, InstallationId, Instant, RepoName
from bot.github.port import Call, GitHub, GitHubAnswer, Outcome
from bot.messaging.bus.queue import QueuedJob
from bot.messaging.jobs.dispatcher import JobDispatcher
from bot.messaging.jobs.worker import JobPerformer, ProgressCallback
from bot.messaging.jsonrpc import MAX_BODY_BYTES
from bot.record import codec
from bot.record.plain import from_plain
from bot.system.tasks import wait_for

WORKER_TIMEOUT_SECONDS = 45.0
"""How long to wait for a worker. The wait is limited since all imports of the installation wait, too."""
_READ_TOKEN_PERMISSIONS = {"issues": "read", "pull_requests": "read"}


@dataclass(frozen=True, slots=True)
class _PageRequest:
    """What a remote worker needs to fetch one page from GitHub."""

    api: str
    token: str | None = field(repr=False)
    """The token for the request, or None if GitHub gave none."""
    path: str
    query: tuple[tuple[str, str], ...]


@dataclass(slots=True)
class _PageJobHandler:
    """The bot's side of a job that fetches one page: it supplies the request and keeps the outcome."""

    pages: QueuedPages
    call: Call
    repository: RepoName
    outcome: Outcome | None = None

    async def build_input(self, *, remote: bool) -> Any:
        if not remote:
            return self.call
        token = await self.pages.fetch_read_token(self.call.installation, self.repository)
        return _PageRequest(self.pages.api, token, self.call.path, self.call.query)

    def on_unassigned(self) -> None:
        """Do nothing, since a page job keeps no state about its worker."""

    def accept_output(self, output: Any) -> None:
        self.outcome = output if isinstance(output, Outcome) else from_plain(GitHubAnswer, output)


class QueuedPages:
    """Implements ``GitHub``: calls for a large import go through the job queue, and all others directly to GitHub."""

    def __init__(self, github: GitHub, api: str, dispatcher: JobDispatcher, now: Callable[[], Instant]) -> None:
        self.api = api
        self._github = github
        self._dispatcher = dispatcher
        self._now = now
        self._tokens: dict[InstallationId | None, tuple[RepoName, str, Instant]] = {}

    async def send(self, call: Call) -> Outcome:
        if call.imports is None:
            return await self._github.send(call)
        page = _PageJobHandler(self, call, call.imports)
        job_id = sha256(codec.encode_document((call.installation, call.path, call.query))).hexdigest()[:12]
        try:
            await wait_for(
                self._dispatcher.submit_and_wait(QueuedJob(job_id, str(call.imports)), page), WORKER_TIMEOUT_SECONDS
            )
        except TimeoutError:
            structlog.get_logger().warning(f"no worker brought a page of {call.imports}, so ecos reads it")
        return page.outcome or await self._github.send(call)

    async def perform_page_job(self, call: Any, progress: ProgressCallback) -> Outcome | None:
        """Fetch a page for a worker that runs in this process.

        A call from another member arrives as JSON, and only a successful page goes back to that member.
        """
        if isinstance(call, Call):
            return await self._github.send(call)
        outcome = await self._github.send(from_plain(Call, call))
        return outcome if isinstance(outcome, GitHubAnswer) and outcome.status == 200 else None

    async def fetch_read_token(self, installation: InstallationId | None, repository: RepoName) -> str | None:
        """Return a token that reads the issues and pull requests of ``repository``, or None if GitHub gives none.

        Only the last token of an installation is cached, since an installation imports one repository at a
        time.
        """
        cached_repository, token, issued_at = self._tokens.get(installation, (None, None, 0))
        if cached_repository == repository and 0 <= self._now() - issued_at < HOUR // 2:
            return token
        path = f"/app/installations/{installation}/access_tokens"
        scope = {"repositories": [repository.name], "permissions": _READ_TOKEN_PERMISSIONS}
        match await self._github.send(Call(None, "POST", path, body=scope)):
            case GitHubAnswer(status=201, body={"token": str(token)}):
                self._tokens[installation] = (repository, token, self._now())
                return token
            case _:
                return None


def build_page_performer(connect: Callable[[str, str], AbstractAsyncContextManager[GitHub]]) -> JobPerformer:
    """Return the function with which a worker on another machine fetches a page.

    ``connect`` takes the address of GitHub's API and a token.
    """

    async def perform_page_job(job_input: Any, progress: ProgressCallback) -> GitHubAnswer | None:
        request = from_plain(_PageRequest, job_input)
        reason = "GitHub gave no token"
        if request.token is not None:
            async with connect(request.api, request.token) as github:
                outcome = await github.send(Call(None, "GET", request.path, request.query))
            if not isinstance(outcome, GitHubAnswer):
                reason = f"no answer from {request.api}: {outcome.reason}"
            elif outcome.status != 200:
                reason = f"GitHub answered {outcome.status}"
            elif len(json.dumps(outcome.body)) > MAX_BODY_BYTES // 2:
                reason = "it is too large to pass on"
            else:
                return outcome
        structlog.get_logger().warning(f"the bot reads a page of {request.path} itself: {reason}")
        return None

    return perform_page_job
