"""``GET /events``: server-sent events. https://html.spec.whatwg.org/multipage/server-sent-events.html."""

import asyncio
from collections import Counter
from collections.abc import AsyncIterator, Callable
from contextlib import suppress
from time import monotonic

from starlette.requests import Request
from starlette.responses import JSONResponse
from starlette.types import Receive, Scope, Send

from bot.api.connection import STREAMS
from bot.api.http import ADVICE, catch_up, while_connected
from bot.config.values import quote_for_error
from bot.errors import Outage, UserMistake
from bot.frozen import dataclass
from bot.messaging.access import Access
from bot.messaging.bus.port import BATCH
from bot.messaging.events.event import Event, types_named
from bot.messaging.events.feed import Feed
from bot.messaging.events.formats import Format, format_named
from bot.messaging.events.inbox import holder_of
from bot.messaging.events.reader import BEGINNING, Reader, UnknownCursor
from bot.messaging.group import Group
from bot.record.clients import Grant
from bot.system.files import get_open_file_limit
from bot.webhooks.request_body import BodyRefused, Disconnected

HEARTBEAT = 15.0
"""Seconds of silence after which a comment is sent, so that both ends notice a dead connection."""
MOST_READERS = 2_000
MOST_BY_TOKEN = 100
_PARAMETERS = ("after", "type", "repository", "format", "follow", "inbox")
_HEADERS = (
    (b"content-type", b"text/event-stream"),
    (b"cache-control", b"no-store"),
    (b"x-accel-buffering", b"no"),
)


@dataclass(frozen=True, slots=True)
class _Asked:
    request: Request
    reader: Reader
    cursor: str
    format: Format
    follow: bool


class Stream:
    """An ASGI application. ``caller`` raises Refused. ``readers``: how many are connected, by token."""

    def __init__(
        self, feed: Feed, access: Access, caller: Callable[[Request], Grant], group: Group
    ) -> None:
        self._group = group
        self._feed = feed
        self._access = access
        self._caller = caller
        self._most = min(MOST_READERS, get_open_file_limit() // 4)
        self._closed = False
        self._blocks: dict[str, tuple[Event, Format, bytes]] = {}
        self.readers = Counter[str]()

    def close(self) -> None:
        """End all streams."""
        self._closed = True
        self._feed.news.notify_all()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        request = Request(scope)
        try:
            await catch_up(self._group, request)
            grant = self._admitted(request)
            scope[STREAMS] = True
            self.readers[grant.name] += 1
            try:
                with suppress(Disconnected):
                    await while_connected(receive, self._serve(request, grant, send))
            finally:
                self.readers[grant.name] -= 1
                del scope[STREAMS]
        except (BodyRefused, UserMistake, Outage) as error:
            status = _status(error)
            answer = JSONResponse({"error": str(error)}, status, ADVICE.get(status))
            await answer(scope, receive, send)

    def _admitted(self, request: Request) -> Grant:
        grant = self._caller(request)
        if grant.agent:
            self._access.agent(grant)
        if grant.only:
            raise BodyRefused(403, "the token of one issue reads no events")
        if grant.queues:
            raise BodyRefused(403, "a worker's token reads no events: see `ecos token add --help`")
        if self.readers[grant.name] >= MOST_BY_TOKEN:
            raise BodyRefused(429, f"{MOST_BY_TOKEN} readers use this token already")
        if self.readers.total() >= self._most:
            raise BodyRefused(429, f"{self._most} readers are connected already")
        return grant

    async def _asked(self, request: Request, grant: Grant) -> _Asked:
        query = request.query_params
        if unknown := {*query}.difference(_PARAMETERS):
            known = ", ".join(_PARAMETERS)
            raise UserMistake(
                f"{quote_for_error(min(unknown))} is no parameter: choose from {known}"
            )
        follow = query.get("follow", "true")
        inbox = query.get("inbox", "false")
        if not {follow, inbox} <= {"true", "false"}:
            raise UserMistake("follow and inbox are true or false")
        holder = holder_of(grant) if inbox == "true" else None
        types, names = (
            sorted({one.strip() for listed in query.getlist(name) for one in listed.split(",")})
            for name in ("type", "repository")
        )
        format_ = format_named(query.get("format", "cloudevents"))
        repositories = frozenset([await self._access.repository(grant, one) for one in names])
        reader = Reader(
            feed=self._feed,
            access=self._access,
            grant=grant,
            types=types_named(types),
            repositories=repositories,
            holder=holder,
        )
        cursor = request.headers.get("last-event-id") or query.get("after") or BEGINNING
        follows = follow == "true" and request.method != "HEAD"
        return _Asked(request, reader, await reader.seek(cursor), format_, follows)

    async def _serve(self, request: Request, grant: Grant, send: Send) -> None:
        asked = await self._asked(request, grant)
        await send({"type": "http.response.start", "status": 200, "headers": _HEADERS})
        end = b"event: end\ndata: no more events at present\n\n"
        try:
            async for chunk in self._chunks(asked):
                await send({"type": "http.response.body", "body": chunk, "more_body": True})
        except (Outage, BodyRefused, UserMistake) as error:
            end = f"event: interrupted\ndata: {error}\n\n".encode()
        await send({"type": "http.response.body", "body": end})

    async def _chunks(self, asked: _Asked) -> AsyncIterator[bytes]:
        """Hidden events wake it too; they change neither what is sent nor the time of a heartbeat."""
        yield f"retry: 1000\nevent: start\nid: {asked.cursor}\ndata: connected\n\n".encode()
        news = self._feed.news
        beat = monotonic() + HEARTBEAT
        while not self._closed:
            seen = news.notification_count
            events = await asked.reader.read()
            self._caller(asked.request)  # the token may have been revoked
            if self._group.fault is not None:
                raise Outage(self._group.fault)
            if events or monotonic() >= beat:
                lines = (self._block(one, asked.format) for one in events)
                yield b"".join(lines) or b":\n\n"
                beat = monotonic() + HEARTBEAT
                await asyncio.sleep(0)
            elif asked.follow:
                await news.wait(seen, beat - monotonic())
            else:
                return
        raise Outage("ecos stops")

    def _block(self, event: Event, format_: Format) -> bytes:
        """Most readers get the same newest events, which are encoded once."""
        known = self._blocks.get(event.id)
        if known is None or known[:2] != (event, format_):
            if len(self._blocks) >= BATCH:
                self._blocks.clear()
            block = b"id: %s\ndata: %s\n\n" % (event.id.encode(), format_.write(event))
            known = self._blocks[event.id] = event, format_, block
        return known[2]


def _status(error: Exception) -> int:
    if isinstance(error, BodyRefused):
        return error.status
    if isinstance(error, Outage):
        return 503
    return 410 if isinstance(error, UnknownCursor) else 400
