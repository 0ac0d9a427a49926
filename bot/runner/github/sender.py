"""Sends the runner's calls to GitHub with githubkit. A call that hits a rate limit waits, and is repeated.

docs/dev/decisions.md#dependencies says which parts of githubkit are left out, and why.
"""

import asyncio
import json
import re
from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager
from typing import Self
from urllib.parse import urlencode

import httpx2
from githubkit import GitHubCore
from githubkit.exception import RequestError, RequestFailed
from githubkit.throttling import LocalThrottler

from bot.github.app_auth import UserAuth
from bot.github.etags import EtagCache
from bot.github.http import API_VERSION, decode_json, is_same_origin, remove_token
from bot.github.port import GRAPHQL_PATH, Call, GitHubAnswer, NoAnswer, Outcome
from bot.github.watch import add_watchers
from bot.runner.github.limit_gate import LimitGate
from bot.system.network.clients import create_transport
from bot.system.network.failures import describe_connection_error

TIMEOUT_SECONDS = 30.0
MAX_CONCURRENT_REQUESTS = 10
READ_PAUSES_SECONDS = (0.25, 1, 3)
"""The pauses before the repetitions of a read that got no answer, or an error of the server."""


class RedirectToOtherHost(Exception):
    """Raised instead of following a redirect to another host, which must not get the token."""


class _Throttler(LocalThrottler):
    """Limits the time of each request, once it is its turn."""

    @asynccontextmanager
    async def async_acquire(self, request: httpx2.Request) -> AsyncGenerator[None]:
        async with super().async_acquire(request), asyncio.timeout(TIMEOUT_SECONDS):
            yield


class RunnerGitHub:
    """A GitHub client that uses the user's token. Open it with ``async with`` before starting the tasks that
    share it.
    """

    def __init__(self, api_url: str, auth: UserAuth, limit_gate: LimitGate | None = None) -> None:
        self.limit_gate = limit_gate or LimitGate()
        self._url = httpx2.URL(api_url)
        self._auth = auth
        self._etags = EtagCache()
        self._githubkit = GitHubCore(
            base_url=api_url,
            user_agent="ecos",
            async_transport=add_watchers(create_transport(self._url)),
            async_event_hooks={"request": [self._authorize], "response": [_drop_unreadable_limit_headers]},
            http_cache=False,
            throttler=_Throttler(MAX_CONCURRENT_REQUESTS),
            auto_retry=False,
        )

    async def __aenter__(self) -> Self:
        await self._githubkit.__aenter__()  # type: ignore[no-untyped-call]
        return self

    async def __aexit__(self, *_: object) -> None:
        await self._githubkit.__aexit__()

    async def send(self, call: Call) -> Outcome:
        """Send a call. A write is repeated only if it had no effect: after a rate limit, or with a renewed token."""
        outcome = await self._send_within_limits(call)
        for seconds in READ_PAUSES_SECONDS:
            if call.method != "GET" or not is_passing_failure(outcome):
                break
            await asyncio.sleep(seconds)
            outcome = await self._send_within_limits(call)
        return outcome

    async def _send_within_limits(self, call: Call) -> Outcome:
        retries = 0
        while await self.limit_gate.wait_for_turn(call):
            outcome = await self._send_with_valid_token(call)
            if not self.limit_gate.record_outcome(call, outcome, retries):
                return outcome
            retries += 1
        return GitHubAnswer(429)

    async def _send_with_valid_token(self, call: Call) -> Outcome:
        token = self._auth.token
        outcome = await self._send_request(call)
        if _is_unauthorized(outcome) and await self._auth.try_renew_token(token):
            outcome = await self._send_request(call)
        return NoAnswer(self._auth.refusal_message, sent=False) if _is_unauthorized(outcome) else outcome

    async def _send_request(self, call: Call) -> Outcome:
        url = f"{call.path}?{urlencode(call.query)}"
        headers = {"X-GitHub-Api-Version": API_VERSION, "Content-Type": "application/json"}
        if cached := self._etags.find_likely_answer(call, url):
            headers["If-None-Match"] = cached.etag
        address = call.path
        if call.path == GRAPHQL_PATH:
            address = str(self._url).rstrip("/").removesuffix("/v3") + GRAPHQL_PATH
        try:
            response = await self._githubkit.arequest(
                call.method,
                address,
                params=call.query or None,
                # ASCII escapes can contain even a lone surrogate, for which UTF-8 would raise.
                content=None if call.body is None else json.dumps(dict(call.body)),
                headers=headers,
            )
        except RequestFailed as failure:
            response = failure.response
        except RequestError as error:
            is_unsent = isinstance(error.exc, RedirectToOtherHost | httpx2.ConnectError)
            # Its message may quote a header.
            return NoAnswer(describe_connection_error(error.exc), sent=not is_unsent)
        except TimeoutError:
            return NoAnswer(f"no answer within {TIMEOUT_SECONDS:g} s", sent=True)
        answer = self._parse_response(response.raw_response)
        if answer.status == 200:
            self._etags.remember(call, url, answer.headers, response.content)
        return cached.confirm(answer.headers) if cached and answer.status == 304 else answer

    def _parse_response(self, response: httpx2.Response) -> GitHubAnswer:
        content: bytes | None = response.content
        if not response.is_success:
            content = remove_token(self._auth.token.value, content)
        return GitHubAnswer(response.status_code, dict(response.headers), decode_json(content))

    async def _authorize(self, request: httpx2.Request) -> None:
        """Add the current token to ``request``, unless it goes to another host. This also runs for each redirect."""
        if not is_same_origin(request.url, self._url):
            raise RedirectToOtherHost
        request.headers["Authorization"] = f"Bearer {self._auth.token.value}"


async def _drop_unreadable_limit_headers(response: httpx2.Response) -> None:
    """Remove the times in the headers for which githubkit would raise, such as a date from a proxy."""
    for name in ("retry-after", "x-ratelimit-reset"):
        if not re.fullmatch("[0-9]{1,10}", response.headers.get(name, "0")):
            del response.headers[name]


def is_passing_failure(outcome: Outcome) -> bool:
    """Return whether a request got an error of the server, or no answer. It may have had its effect all the same."""
    if isinstance(outcome, GitHubAnswer):
        return outcome.status >= 500
    return isinstance(outcome, NoAnswer) and outcome.sent


def _is_unauthorized(outcome: Outcome) -> bool:
    return isinstance(outcome, GitHubAnswer) and outcome.status == 401
