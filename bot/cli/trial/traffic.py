"""Records a trial's requests to GitHub's API, and holds back those that delete or concern another repository."""

import json
import re
from collections.abc import Iterable
from dataclasses import dataclass

import httpx2

from bot.basics.vocabulary import RepoName
from bot.github.http import decode_json
from bot.github.limits import is_rate_limited
from bot.github.port import GRAPHQL_PATH, Call, GitHubAnswer
from bot.github.reader import find_repository_in_path
from bot.system.network.failures import describe_connection_error

MAX_QUOTED_CHARACTERS = 300
RECENT_ANSWERS = 30
"""Among so many of the newest answers, the one is sought that ecos could not read."""
_OPTIONAL_READS = re.compile(r"/(contents|labels|rules|protection|check-runs|check-suites|parent)(/|$)")
"""Matches what may be missing, what the free plan lacks, and what a fine-grained token cannot read."""


@dataclass(eq=False)
class Exchange:
    """One request, with GitHub's answer."""

    call: Call
    answer: GitHubAnswer | None = None
    """A body that is not JSON is kept as text."""
    flaw: str = ""
    """Why no answer came, or why ecos could not read it."""

    @property
    def has_failed(self) -> bool:
        answer = self.answer
        if answer is None or self.flaw:
            return True
        return answer.status >= 400 or (isinstance(answer.body, dict) and bool(answer.body.get("errors")))

    @property
    def is_usual_refusal(self) -> bool:
        """Whether this is a read that GitHub may refuse although all is well."""
        is_refused = self.answer is not None and self.answer.status in (403, 404)
        return is_refused and not self.call.is_write and bool(_OPTIONAL_READS.search(self.call.path))

    def __str__(self) -> str:
        request = f"{self.call.method} {self.call.path}"
        if self.answer is None:
            return f"{request} got no answer: {self.flaw}"
        if self.flaw:
            return f"{request} got an answer in an unknown form: {self.flaw}"
        text = f"{request} got {self.answer.status}"
        body = self.answer.body
        if self.has_failed and isinstance(body, dict):
            reasons = " ".join(str(body[key]) for key in ("message", "errors") if body.get(key))
            text += f": {reasons[:MAX_QUOTED_CHARACTERS]}"
        if self.answer.status == 403 and (needed := self.answer.headers.get("x-accepted-github-permissions")):
            text += f" (this needs the permission {needed})"
        return text


class Traffic:
    """The ``GitHubWatcher`` of a trial."""

    def __init__(self, api_url: str, repositories: Iterable[RepoName]) -> None:
        self.exchanges: list[Exchange] = []
        self.fatal: Exchange | None = None
        """The first exchange that shows a fault which no repetition fixes."""
        self._base_path = httpx2.URL(api_url).path.rstrip("/")
        self._repositories = {name.casefold() for name in repositories}

    def wrap_transport(self, transport: httpx2.AsyncBaseTransport) -> httpx2.AsyncBaseTransport:
        return _WatchedTransport(self, transport)

    async def send(self, request: httpx2.Request, transport: httpx2.AsyncBaseTransport) -> httpx2.Response:
        """Send and record ``request``, or answer in GitHub's place if a trial may not send it."""
        call = self._read_call(request)
        if not self._is_within_trial(call):
            return httpx2.Response(404, json={"message": "This is outside the trial."})
        if call.method == "DELETE":
            return httpx2.Response(204)
        exchange = Exchange(call, flaw="the wait for it ended")
        try:
            response = await transport.handle_async_request(request)
            body = decode_json(await response.aread())
            answer = GitHubAnswer(response.status_code, dict(response.headers), response.text if body is None else body)
            exchange = Exchange(call, answer)
        except httpx2.RequestError as error:
            exchange.flaw = describe_connection_error(error)
            raise
        finally:
            self.exchanges.append(exchange)
        is_needed_write = call.is_write and not call.path.endswith("/pin")  # A roll-up need not be pinned.
        if is_needed_write and answer.status == 403 and not is_rate_limited(answer):
            self.fatal = self.fatal or exchange
        return response

    def note_unreadable(self, body: object, flaw: str, *, is_skipped: bool) -> None:
        """Mark the answer that is most like ``body``, which may be a part of it, or have ecos as its author."""
        words = _collect_words(body)

        def measure_distance(exchange: Exchange) -> tuple[int, int]:
            theirs = _collect_words(exchange.answer.body if exchange.answer else None)
            return len(words - theirs), len(theirs - words)

        answered = [row for row in reversed(self.exchanges) if row.answer and row.answer.status < 300]
        if exchange := min(answered[:RECENT_ANSWERS], key=measure_distance, default=None):
            exchange.flaw = flaw
            if not is_skipped:
                self.fatal = self.fatal or exchange

    def list_failures(self, start: int = 0) -> list[Exchange]:
        """List the requests from the index ``start`` on whose last try has failed."""
        changed = (row for row in self.exchanges[start:] if not (row.answer and row.answer.status == 304))
        last_tries = {(row.call.method, row.call.path, row.call.is_write): row for row in changed}
        return [row for row in last_tries.values() if row.has_failed]

    def list_oddities(self) -> list[Exchange]:
        """List the failures that are worth a warning although the trial has passed. A read may just be too early."""
        return [
            row
            for row in self.list_failures()
            if row.answer and not row.is_usual_refusal and (row.call.is_write or row.answer.status in (200, 403))
        ]

    def _read_call(self, request: httpx2.Request) -> Call:
        path = request.url.path
        is_graphql = path == self._base_path.removesuffix("/v3") + GRAPHQL_PATH
        return Call(
            installation=None,
            method=request.method,
            path=GRAPHQL_PATH if is_graphql else path.removeprefix(self._base_path),
            query=tuple(request.url.params.multi_items()),
            body=None if request.method == "GET" else decode_json(request.read()),
        )

    def _is_within_trial(self, call: Call) -> bool:
        if repository := find_repository_in_path(call):
            return repository in self._repositories
        # A mutation names its item by an id, which ecos can have read only in the two repositories.
        return call.path == GRAPHQL_PATH or not call.is_write


@dataclass
class _WatchedTransport(httpx2.AsyncBaseTransport):
    traffic: Traffic
    transport: httpx2.AsyncBaseTransport

    async def handle_async_request(self, request: httpx2.Request) -> httpx2.Response:
        return await self.traffic.send(request, self.transport)

    async def aclose(self) -> None:
        await self.transport.aclose()


def _collect_words(body: object) -> set[str]:
    """Return the words of a JSON object or list. Anything else has none."""
    return set(re.findall(r"\w+", json.dumps(body, default=str))) if isinstance(body, dict | list) else set()
