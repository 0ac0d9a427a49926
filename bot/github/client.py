"""Sends a call to GitHub over HTTP, once, and returns its outcome.

No secret may reach an outcome, so the message of an exception is never quoted: it may contain a header.
"""

import asyncio
import json
from collections.abc import AsyncGenerator, Callable, Mapping
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from types import TracebackType
from typing import Self, TypeGuard

import httpx2
from msgspec import Struct

from bot.basics.record import Record
from bot.github.app_auth import (
    ANONYMOUS,
    AppAuth,
    BearerToken,
    UserAuth,
    is_installation_suspended,
    is_outside_token_scope,
)
from bot.github.etags import EtagCache
from bot.github.evidence.log_download import download_log
from bot.github.http import API_VERSION, decode_json, is_same_origin, remove_token
from bot.github.port import GRAPHQL_PATH, Call, GitHubAnswer, NoAnswer, NoToken, Outcome
from bot.github.watch import add_watchers
from bot.system.network.clients import create_transport
from bot.system.network.failures import describe_connection_error

MAX_RESPONSE_BYTES = 80_000_000
"""The size of the largest body that is read: a page of 100 comments of 65,536 characters, each escaped with
up to 12 bytes.
"""
LARGE_RESPONSE_BYTES = 8_000_000
"""The size beyond which an answer waits until no other large answer is being read, so that memory stays bounded."""
LARGE_RESPONSE_TIMEOUT_SECONDS = 120.0
"""The time limit for reading a large answer once it is its turn. Other answers have the client's timeout."""
MAX_REDIRECTS = 3
CONNECT_TIMEOUT_SECONDS = 5.0

_ERRORS_BEFORE_SENDING = (
    httpx2.ConnectError,
    httpx2.ConnectTimeout,
    httpx2.PoolTimeout,
    httpx2.ProxyError,
    httpx2.UnsupportedProtocol,
    httpx2.LocalProtocolError,
)


class Vetoed(Exception):
    """Raised when a call's veto stops it while it is being sent, so that GitHub gets no complete request."""


class _SendProgress(Struct):
    """The timeout of one call, which a large answer extends, and whether the request was sent before it expired."""

    timeout: asyncio.Timeout
    sent: bool = False

    @asynccontextmanager
    async def take_large_response_lock(self, lock: asyncio.Lock) -> AsyncGenerator[None]:
        """Hold ``lock`` while a large answer is read, and give that answer a longer timeout.

        The wait for the lock has no limit, since each answer before this one has its own.
        """
        self.timeout.reschedule(None)
        async with lock:
            self.timeout.reschedule(asyncio.get_running_loop().time() + LARGE_RESPONSE_TIMEOUT_SECONDS)
            yield


class _RawResponse(Record):
    status: int
    headers: Mapping[str, str]
    content: bytes | None
    """The body, or None if it was too long to read."""


class HttpGitHub:
    """Implements ``GitHub`` over HTTP. Open it once for the whole process, with ``async with client``.

    ``auth`` is the App, the user, or one token for every call. ``timeout`` is in seconds and limits one
    :meth:`send` as a whole, including the request for a token.
    """

    def __init__(
        self, base_url: str, auth: AppAuth | UserAuth | BearerToken, *, timeout: float = 10.0, user_agent: str = "ecos"
    ) -> None:
        self._base_url = base_url.rstrip("/")
        self._url = httpx2.URL(self._base_url)
        self._auth = auth
        self._timeout = timeout
        self._user_agent = user_agent
        self.on_date_header: Callable[[str | None], None] = lambda _: None
        """A callback that gets the ``Date`` header of each answer."""
        self._etags = EtagCache()
        self._large_response_lock = asyncio.Lock()
        self._exit_stack = AsyncExitStack()
        self._pool: httpx2.AsyncClient | None = None

    async def __aenter__(self) -> Self:
        # This is shorter than the overall timeout, so that a failed connection is reported as such.
        connect_timeout = min(CONNECT_TIMEOUT_SECONDS, self._timeout / 2)
        pool = httpx2.AsyncClient(
            transport=add_watchers(create_transport(self._url)),
            headers={"User-Agent": self._user_agent, "Accept": "application/vnd.github+json"},
            timeout=httpx2.Timeout(self._timeout, connect=connect_timeout, pool=connect_timeout),
        )
        self._pool = await self._exit_stack.enter_async_context(pool)
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        if isinstance(self._auth, AppAuth):
            await self._auth.cancel_token_requests()
        await self._exit_stack.aclose()

    async def send(self, call: Call) -> Outcome:
        """Send ``call`` once and return its outcome.

        The call is repeated only with a new token after the old one was refused, in which case the first
        request had no effect.
        """
        progress = _SendProgress(asyncio.timeout(self._timeout))
        try:
            async with progress.timeout:
                outcome = await self._send_authenticated(call, progress)
        except TimeoutError:
            return NoAnswer(f"no answer within {self._timeout:g} s", sent=progress.sent)
        if link := _find_log_link(call, outcome):
            return await download_log(link, self._url)
        return outcome

    async def request_server_date(self) -> None:
        """Make a request only for the ``Date`` header of its answer. The request needs no token, and no rate
        limit counts it.
        """
        progress = _SendProgress(asyncio.timeout(self._timeout))
        with suppress(TimeoutError):
            async with progress.timeout:
                await self._send_following_redirects(Call(None, "GET", "/rate_limit"), ANONYMOUS, progress)

    async def _send_authenticated(self, call: Call, progress: _SendProgress) -> Outcome:
        """Send ``call`` with the right credentials: a fixed token, the user's, the App's JWT or an
        installation's token.

        If GitHub refuses credentials that can be renewed, the call is sent once more with new ones.
        """
        auth = self._auth
        if isinstance(auth, BearerToken):
            return await self._send_following_redirects(call, auth, progress)
        if isinstance(auth, UserAuth):
            return await self._send_as_user(call, auth, progress)
        if call.installation is None:
            if auth.relay is not None:
                return await auth.relay(call)
            outcome = await self._send_following_redirects(call, auth.get_jwt(), progress)
            if _is_unauthorized(outcome) and auth.correct_clock_skew(outcome.headers.get("date")):
                outcome = await self._send_following_redirects(call, auth.get_jwt(), progress)
                if _is_unauthorized(outcome):
                    auth.reset_clock_skew()
            return outcome
        token = await auth.get_installation_token(call.installation, self.send)
        if not isinstance(token, BearerToken):
            return token
        outcome = await self._send_following_redirects(call, token, progress)
        if is_installation_suspended(outcome):
            auth.discard_token(call.installation, token)
            return NoToken(call.installation, "the installation is suspended")
        stale = is_outside_token_scope(outcome) and auth.may_be_outdated(token)
        if not _is_unauthorized(outcome) and not stale:
            return outcome
        progress.sent = False
        auth.discard_token(call.installation, token)
        token = await auth.get_installation_token(call.installation, self.send)
        if not isinstance(token, BearerToken):
            return token
        return await self._send_following_redirects(call, token, progress)

    async def _send_as_user(self, call: Call, auth: UserAuth, progress: _SendProgress) -> Outcome:
        """Send ``call`` with the user's token, and once more if that token is refused and a new one is available.

        A refused token is reported as an outage, since the user may renew it, so nothing is given up.
        """
        token = auth.token
        outcome = await self._send_following_redirects(call, token, progress)
        if _is_unauthorized(outcome):
            progress.sent = False
            if await auth.try_renew_token(token):
                outcome = await self._send_following_redirects(call, auth.token, progress)
        return NoAnswer(auth.refusal_message, sent=False) if _is_unauthorized(outcome) else outcome

    async def _send_following_redirects(self, call: Call, token: BearerToken, progress: _SendProgress) -> Outcome:
        """Send ``call`` with ``token``. A read follows redirects to the new place of a transferred issue or a
        renamed repository.
        """
        base = self._base_url.removesuffix("/v3") if call.path == GRAPHQL_PATH else self._base_url
        try:
            url = httpx2.URL(base + call.path)
            url = url.copy_merge_params(call.query) if call.query else url
        except httpx2.InvalidURL:
            return NoAnswer("the path is no URL", sent=False)
        for _ in range(MAX_REDIRECTS + 1):
            outcome = await self._send_with_etag_cache(call, url, token, progress)
            redirect_url = self._find_redirect_target(call, url, outcome)
            if redirect_url is None:
                return outcome
            url = redirect_url
        return NoAnswer("too many redirects", sent=False)

    def _find_redirect_target(self, call: Call, url: httpx2.URL, outcome: Outcome) -> httpx2.URL | None:
        """Return the target of a redirect if ecos may follow it, or None. The token must not reach another server."""
        if call.is_write or not isinstance(outcome, GitHubAnswer) or _find_log_link(call, outcome):
            return None
        if outcome.status not in (301, 302, 307, 308):
            return None
        try:
            target = url.join(outcome.headers.get("location", ""))
        except httpx2.InvalidURL:
            return None
        return target if is_same_origin(target, self._url) and target != url else None

    async def _send_with_etag_cache(
        self, call: Call, url: httpx2.URL, token: BearerToken, progress: _SendProgress
    ) -> Outcome:
        """Send one request with the ETag of the last answer, and return that cached answer if GitHub says
        that it is still valid.
        """
        cached_response = self._etags.find_likely_answer(call, str(url))
        headers = {"X-GitHub-Api-Version": API_VERSION}
        if token.value:
            headers["Authorization"] = f"Bearer {token.value}"
        if cached_response is not None or call.etag:
            headers["If-None-Match"] = cached_response.etag if cached_response else call.etag or ""
        progress.sent = True
        raw = await self._send_http_request(call, url, headers, progress)
        if isinstance(raw, NoAnswer):
            return raw
        if cached_response is not None and raw.status == 304:
            return cached_response.confirm(raw.headers)
        if raw.status == 200:
            self._etags.remember(call, str(url), raw.headers, raw.content)
        body = decode_json(raw.content)
        if raw.status >= 300 or (isinstance(body, dict) and "errors" in body):
            body = decode_json(remove_token(token.value, raw.content))
        return GitHubAnswer(raw.status, raw.headers, body)

    async def _send_http_request(
        self, call: Call, url: httpx2.URL, headers: dict[str, str], progress: _SendProgress
    ) -> _RawResponse | NoAnswer:
        """Send one HTTP request and read its response. A veto or an error of the network is returned as
        ``NoAnswer``.
        """
        assert self._pool is not None, "open the client first: async with client"
        content = None
        if call.body is not None:
            # ASCII escapes can contain even a lone surrogate, for which UTF-8 would raise.
            content = json.dumps(dict(call.body)).encode()
            headers["Content-Type"] = "application/json"
        request = self._pool.build_request(call.method, url, content=content, headers=headers)
        _install_veto_check(request, call)
        try:
            return await self._read_response(await self._pool.send(request, stream=True), progress)
        except Vetoed as veto:
            return NoAnswer(str(veto), sent=False)
        except (httpx2.RequestError, OSError) as error:
            return NoAnswer(describe_connection_error(error), sent=not isinstance(error, _ERRORS_BEFORE_SENDING))

    async def _read_response(self, response: httpx2.Response, progress: _SendProgress) -> _RawResponse:
        """Read the whole body of ``response``, or return no body if it is longer than any answer that ecos asks for."""
        headers = {name.lower(): value for name, value in response.headers.items()}
        self.on_date_header(headers.get("date"))
        content = bytearray()
        is_large = False
        async with AsyncExitStack() as stack:
            stack.push_async_callback(response.aclose)
            async for chunk in response.aiter_bytes():
                content += chunk
                if len(content) > LARGE_RESPONSE_BYTES and not is_large:
                    is_large = True
                    await stack.enter_async_context(progress.take_large_response_lock(self._large_response_lock))
                if len(content) > MAX_RESPONSE_BYTES:
                    return _RawResponse(response.status_code, headers, None)
        return _RawResponse(response.status_code, headers, bytes(content))


def _install_veto_check(request: httpx2.Request, call: Call) -> None:
    """Arrange for ``call.veto`` to be asked once the connection is open, right before the last part of the
    request is sent.
    """
    if (veto := call.veto) is None:
        return
    last_step = f"send_request_{'body' if request.content else 'headers'}.started"

    async def trace(step: str, _: object) -> None:
        if step.endswith(last_step) and (reason := await veto()) is not None:
            raise Vetoed(reason)

    request.extensions["trace"] = trace


def _find_log_link(call: Call, outcome: Outcome) -> str | None:
    """Return the link to a job's log, if GitHub answered with one. That link is fetched without a token, even
    on GitHub's own host.
    """
    if call.is_job_log_request and isinstance(outcome, GitHubAnswer) and outcome.status == 302:
        return outcome.headers.get("location")
    return None


def _is_unauthorized(outcome: Outcome) -> TypeGuard[GitHubAnswer]:
    return isinstance(outcome, GitHubAnswer) and outcome.status == 401
