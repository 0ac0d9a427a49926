"""Pages of large imports as jobs. The bot still paces them, and decides what they mean.

A worker on another machine gets a token that reads the issues and pull requests of one repository, for an hour. If it
brings no page, the bot asks GitHub itself: only the bot knows what a refusal means.
"""

import json
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager
from dataclasses import dataclass, field
from hashlib import sha256
from typing import Any

import structlog

from bot.github.port import Call, GitHub, GitHubAnswer, Outcome
from bot.messaging.bus.queue import Job
from bot.messaging.jobs.dispatcher import Dispatcher
from bot.messaging.jobs.worker import Perform, Progress
from bot.messaging.jsonrpc import BODY_LIMIT
from bot.record import codec
from bot.record.plain import from_plain
from bot.system.tasks import wait_for
from bot.vocabulary import HOUR, InstallationId, Instant, RepoName

TIMEOUT = 45.0
"""Seconds to wait for a worker, since all imports of the installation wait, too."""
_PERMISSIONS = {"issues": "read", "pull_requests": "read"}


@dataclass(frozen=True, slots=True)
class _Order:
    """``token``: ``None`` if GitHub gave none."""

    api: str
    token: str | None = field(repr=False)
    path: str
    query: tuple[tuple[str, str], ...]


@dataclass(slots=True)
class _Page:
    pages: "QueuedPages"
    call: Call
    repository: RepoName
    outcome: Outcome | None = None

    async def input(self, *, remote: bool) -> Any:
        if not remote:
            return self.call
        token = await self.pages.token(self.call.installation, self.repository)
        return _Order(self.pages.api, token, self.call.path, self.call.query)

    def waits(self) -> None:
        pass

    def take(self, output: Any) -> None:
        self.outcome = output if isinstance(output, Outcome) else from_plain(GitHubAnswer, output)


class QueuedPages:
    """Implements ``GitHub``: calls for a large import go through the queue, all others directly."""

    def __init__(
        self, github: GitHub, api: str, dispatcher: Dispatcher, now: Callable[[], Instant]
    ) -> None:
        self.api = api
        self._github = github
        self._dispatcher = dispatcher
        self._now = now
        self._tokens: dict[InstallationId | None, tuple[RepoName, str, Instant]] = {}

    async def send(self, call: Call) -> Outcome:
        if call.imports is None:
            return await self._github.send(call)
        page = _Page(self, call, call.imports)
        name = sha256(codec.dump((call.installation, call.path, call.query))).hexdigest()[:12]
        try:
            await wait_for(self._dispatcher.do(Job(name, str(call.imports)), page), TIMEOUT)
        except TimeoutError:
            structlog.get_logger().warning(
                f"no worker brought a page of {call.imports}, so ecos reads it"
            )
        return page.outcome or await self._github.send(call)

    async def perform(self, call: Any, progress: Progress) -> Outcome | None:
        """For the worker in this process. A call from another member is JSON, and only a page goes back."""
        if isinstance(call, Call):
            return await self._github.send(call)
        outcome = await self._github.send(from_plain(Call, call))
        return outcome if isinstance(outcome, GitHubAnswer) and outcome.status == 200 else None

    async def token(self, installation: InstallationId | None, repository: RepoName) -> str | None:
        """The last one is used again: an installation imports one repository at a time."""
        known, token, since = self._tokens.get(installation, (None, None, 0))
        if known == repository and 0 <= self._now() - since < HOUR // 2:
            return token
        path = f"/app/installations/{installation}/access_tokens"
        scope = {"repositories": [repository.name], "permissions": _PERMISSIONS}
        match await self._github.send(Call(None, "POST", path, body=scope)):
            case GitHubAnswer(status=201, body={"token": str(token)}):
                self._tokens[installation] = (repository, token, self._now())
                return token
            case _:
                return None


def performer(connect: Callable[[str, str], AbstractAsyncContextManager[GitHub]]) -> Perform:
    """For a worker on another machine. ``connect`` takes the API's address and a token."""

    async def perform(given: Any, progress: Progress) -> GitHubAnswer | None:
        order = from_plain(_Order, given)
        why = "GitHub gave no token"
        if order.token is not None:
            async with connect(order.api, order.token) as github:
                outcome = await github.send(Call(None, "GET", order.path, order.query))
            if not isinstance(outcome, GitHubAnswer):
                why = f"no answer from {order.api}: {outcome.reason}"
            elif outcome.status != 200:
                why = f"GitHub answered {outcome.status}"
            elif len(json.dumps(outcome.body)) > BODY_LIMIT // 2:
                why = "it is too large to pass on"
            else:
                return outcome
        structlog.get_logger().warning(f"the bot reads a page of {order.path} itself: {why}")
        return None

    return perform
