"""Sends a call to GitHub over HTTP, once, and returns its outcome.

No secret may reach an outcome, so the message of an exception is never quoted: it may contain a header.
"""

import asyncio
import json
from collections.abc import AsyncGenerator, Callable, Mapping
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from dataclasses import dataclass
from types import TracebackType
from typing import Self, TypeGuard

import httpx

from bot.github.app_auth import ANONYMOUS, AppAuth, Token, UserAuth, out_of_reach, suspended
from bot.github.etags import Etags, Remembered
from bot.github.evidence.log_download import download_log
from bot.github.http import API_VERSION, decode_json, is_same_origin, remove_token
from bot.github.port import GRAPHQL, NOT_MODIFIED, Answer, Call, NoAnswer, NoToken, Outcome
from bot.system.network.clients import create_client
from bot.system.network.failures import describe_connection_error

MOST_BYTES = 80_000_000
"""A page of 100 comments of 65,536 characters, each escaped with up to 12 bytes."""
LARGE = 8_000_000
"""Bytes after which an answer waits until no other one of this size is being read, so that memory stays bounded."""
LARGE_SECONDS = 120.0
"""The time limit for a large answer once it is its turn; a usual one has that of the client."""
MOST_REDIRECTS = 3
CONNECT_SECONDS = 5.0

_NOT_SENT = (
    httpx.ConnectError,
    httpx.ConnectTimeout,
    httpx.PoolTimeout,
    httpx.ProxyError,
    httpx.UnsupportedProtocol,
    httpx.LocalProtocolError,
)


class Vetoed(Exception):
    """GitHub got no complete request."""


@dataclass(slots=True)
class _Progress:
    """Whether the request was sent before the time-out, which a large answer extends."""

    timeout: asyncio.Timeout
    sent: bool = False

    @asynccontextmanager
    async def large(self, turn: asyncio.Lock) -> AsyncGenerator[None, None]:
        """Wait for the ``turn`` without a limit, since each answer before this one has its own."""
        self.timeout.reschedule(None)
        async with turn:
            self.timeout.reschedule(asyncio.get_running_loop().time() + LARGE_SECONDS)
            yield


@dataclass(frozen=True, slots=True)
class _Raw:
    status: int
    headers: Mapping[str, str]
    content: bytes | None


class HttpGitHub:
    """GitHub over HTTP. Open it once for the whole process: ``async with client``.

    ``auth``: the App, the user, or a token for every call. ``timeout`` (seconds) limits one :meth:`send` as a whole,
    including the request for a token. ``dated`` gets the ``Date`` header of each answer.
    """

    def __init__(
        self,
        base_url: str,
        auth: AppAuth | UserAuth | Token,
        *,
        timeout: float = 10.0,
        user_agent: str = "ecos",
    ) -> None:
        self._base = base_url.rstrip("/")
        self._url = httpx.URL(self._base)
        self._auth = auth
        self._timeout = timeout
        self._user_agent = user_agent
        self.dated: Callable[[str | None], None] = lambda _: None
        self._etags = Etags()
        self._large = asyncio.Lock()
        self._opened = AsyncExitStack()
        self._pool: httpx.AsyncClient | None = None

    async def __aenter__(self) -> Self:
        # This is shorter than the overall timeout, so that a failed connection is reported as such.
        brief = min(CONNECT_SECONDS, self._timeout / 2)
        pool = create_client(
            self._url,
            headers={"User-Agent": self._user_agent, "Accept": "application/vnd.github+json"},
            timeout=httpx.Timeout(self._timeout, connect=brief, pool=brief),
        )
        self._pool = await self._opened.enter_async_context(pool)
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        if isinstance(self._auth, AppAuth):
            await self._auth.cancel_requests()
        await self._opened.aclose()

    async def send(self, call: Call) -> Outcome:
        """Send ``call`` once; again only with a new token if the old one was refused, which had no effect."""
        progress = _Progress(asyncio.timeout(self._timeout))
        try:
            async with progress.timeout:
                outcome = await self._as_whom(call, progress)
        except TimeoutError:
            return NoAnswer(f"no answer within {self._timeout:g} s", sent=progress.sent)
        if link := _find_log_link(call, outcome):
            return await download_log(link, self._url)
        return outcome

    async def ask_date(self) -> None:
        """Make a request only for the ``Date`` of its answer. It needs no token, and no rate limit counts it."""
        progress = _Progress(asyncio.timeout(self._timeout))
        with suppress(TimeoutError):
            async with progress.timeout:
                await self._follow(Call(None, "GET", "/rate_limit"), ANONYMOUS, progress)

    async def _as_whom(self, call: Call, progress: _Progress) -> Outcome:
        auth = self._auth
        if isinstance(auth, Token):
            return await self._follow(call, auth, progress)
        if isinstance(auth, UserAuth):
            return await self._as_user(call, auth, progress)
        if call.installation is None:
            if auth.relay is not None:
                return await auth.relay(call)
            outcome = await self._follow(call, auth.jwt(), progress)
            if _refused(outcome) and auth.learn_clock(outcome.headers.get("date")):
                outcome = await self._follow(call, auth.jwt(), progress)
                if _refused(outcome):
                    auth.trust_own_clock()
            return outcome
        token = await auth.token(call.installation, self.send)
        if not isinstance(token, Token):
            return token
        outcome = await self._follow(call, token, progress)
        if suspended(outcome):
            auth.forget(call.installation, token)
            return NoToken(call.installation, "the installation is suspended")
        stale = out_of_reach(outcome) and auth.outdated(token)
        if not _refused(outcome) and not stale:
            return outcome
        progress.sent = False
        auth.forget(call.installation, token)
        token = await auth.token(call.installation, self.send)
        if not isinstance(token, Token):
            return token
        return await self._follow(call, token, progress)

    async def _as_user(self, call: Call, auth: UserAuth, progress: _Progress) -> Outcome:
        """A refused token is an outage, since the user may renew it: nothing is given up."""
        token = auth.token
        outcome = await self._follow(call, token, progress)
        if _refused(outcome):
            progress.sent = False
            if await auth.renewed(token):
                outcome = await self._follow(call, auth.token, progress)
        return NoAnswer(auth.refusal, sent=False) if _refused(outcome) else outcome

    async def _follow(self, call: Call, token: Token, progress: _Progress) -> Outcome:
        """Send a call; a read follows redirects to the new place of a transferred issue or a renamed repository."""
        base = self._base.removesuffix("/v3") if call.path == GRAPHQL else self._base
        try:
            url = httpx.URL(base + call.path)
            url = url.copy_merge_params(call.query) if call.query else url
        except httpx.InvalidURL:
            return NoAnswer("the path is no URL", sent=False)
        for _ in range(MOST_REDIRECTS + 1):
            outcome = await self._ask(call, url, token, progress)
            onward = self._onward(call, url, outcome)
            if onward is None:
                return outcome
            url = onward
        return NoAnswer("too many redirects", sent=False)

    def _onward(self, call: Call, url: httpx.URL, outcome: Outcome) -> httpx.URL | None:
        """The target of a redirect, if ecos may follow it: its token must not reach another server."""
        if call.writes or not isinstance(outcome, Answer) or _find_log_link(call, outcome):
            return None
        if outcome.status not in (301, 302, 307, 308):
            return None
        try:
            onward = url.join(outcome.headers.get("location", ""))
        except httpx.InvalidURL:
            return None
        return onward if is_same_origin(onward, self._url) and onward != url else None

    async def _ask(self, call: Call, url: httpx.URL, token: Token, progress: _Progress) -> Outcome:
        """Send the ETag of the last answer, and return that answer again if it is still valid."""
        key = (call.installation, str(url))
        cached = call.method == "GET" and call.etag is None
        known = self._etags.get(key) if cached else None
        headers = {"X-GitHub-Api-Version": API_VERSION}
        if token.value:
            headers["Authorization"] = f"Bearer {token.value}"
        if known is not None or call.etag:
            headers["If-None-Match"] = known.etag if known else call.etag or ""
        progress.sent = True
        raw = await self._exchange(call, url, headers, progress)
        if isinstance(raw, NoAnswer):
            return raw
        if known is not None and raw.status == 304:
            confirmed = {**known.headers, **raw.headers, NOT_MODIFIED: "1"}
            return Answer(200, confirmed, decode_json(known.content))
        etag = raw.headers.get("etag")
        if etag and raw.content and raw.status == 200 and cached:
            self._etags.put(key, Remembered(etag, raw.headers, raw.content))
        body = decode_json(raw.content)
        if raw.status >= 300 or (isinstance(body, dict) and "errors" in body):
            body = decode_json(remove_token(token.value, raw.content))
        return Answer(raw.status, raw.headers, body)

    async def _exchange(
        self, call: Call, url: httpx.URL, headers: dict[str, str], progress: _Progress
    ) -> _Raw | NoAnswer:
        assert self._pool is not None, "open the client first: async with client"
        content = None
        if call.body is not None:
            # ASCII escapes can contain even a lone surrogate, for which UTF-8 would raise.
            content = json.dumps(dict(call.body)).encode()
            headers["Content-Type"] = "application/json"
        request = self._pool.build_request(call.method, url, content=content, headers=headers)
        _ask_veto(request, call)
        try:
            return await self._read(await self._pool.send(request, stream=True), progress)
        except Vetoed as veto:
            return NoAnswer(str(veto), sent=False)
        # InvalidURL: httpx parses the address of a redirect even if it does not follow it.
        except (httpx.RequestError, httpx.InvalidURL, OSError) as error:
            return NoAnswer(describe_connection_error(error), sent=not isinstance(error, _NOT_SENT))

    async def _read(self, response: httpx.Response, progress: _Progress) -> _Raw:
        """Read the whole body, or none of it if it is longer than any answer that ecos asks for."""
        headers = {name.lower(): value for name, value in response.headers.items()}
        self.dated(headers.get("date"))
        content = bytearray()
        large = False
        async with AsyncExitStack() as stack:
            stack.push_async_callback(response.aclose)
            async for chunk in response.aiter_bytes():
                content += chunk
                if len(content) > LARGE and not large:
                    large = True
                    await stack.enter_async_context(progress.large(self._large))
                if len(content) > MOST_BYTES:
                    return _Raw(response.status_code, headers, None)
        return _Raw(response.status_code, headers, bytes(content))


def _ask_veto(request: httpx.Request, call: Call) -> None:
    """Have ``call.veto`` asked when the connection is there, right before the last part of the request is sent."""
    if (veto := call.veto) is None:
        return
    last = f"send_request_{'body' if request.content else 'headers'}.started"

    async def trace(step: str, _: object) -> None:
        if step.endswith(last) and (why := await veto()) is not None:
            raise Vetoed(why)

    request.extensions["trace"] = trace


def _find_log_link(call: Call, outcome: Outcome) -> str | None:
    """Return the link to a job's log, if GitHub answered with one. It gets no token, even on GitHub's own host."""
    if call.reads_log and isinstance(outcome, Answer) and outcome.status == 302:
        return outcome.headers.get("location")
    return None


def _refused(outcome: Outcome) -> TypeGuard[Answer]:
    return isinstance(outcome, Answer) and outcome.status == 401
