"""Serves ``GET /events`` as server-sent events.

https://html.spec.whatwg.org/multipage/server-sent-events.html
"""

import asyncio
from collections import Counter
from collections.abc import AsyncIterator, Callable
from contextlib import suppress
from time import monotonic

from starlette.requests import Request
from starlette.responses import JSONResponse
from starlette.types import Receive, Scope, Send

from bot.api.connection import STREAMING_SCOPE_KEY
from bot.api.http import HEADERS_BY_STATUS, catch_up_with_group, run_while_connected
from bot.basics.errors import Outage, UserMistake
from bot.basics.record import Record
from bot.config.values import quote_for_error
from bot.messaging.access import RepositoryAccess
from bot.messaging.bus.port import MAX_BATCH_MESSAGES
from bot.messaging.events.event import FeedEvent, parse_event_types
from bot.messaging.events.feed import EventFeed
from bot.messaging.events.formats import EventFormat, get_format
from bot.messaging.events.inbox import get_inbox_name
from bot.messaging.events.reader import CURSOR_BEGINNING, EventReader, UnknownCursor
from bot.messaging.group import ReplicaGroup
from bot.record.clients import ApiTokenGrant
from bot.system.files import get_open_file_limit
from bot.webhooks.request_body import BodyRefused, Disconnected

HEARTBEAT_SECONDS = 15.0
"""After this much silence a comment is sent, so that both ends notice a dead connection."""
MAX_READERS = 2_000
MAX_READERS_PER_TOKEN = 100
_QUERY_PARAMETERS = ("after", "type", "repository", "format", "follow", "inbox")
_HEADERS = ((b"content-type", b"text/event-stream"), (b"cache-control", b"no-store"), (b"x-accel-buffering", b"no"))


class _Subscription(Record):
    """One client's parsed request for events."""

    request: Request
    reader: EventReader
    cursor: str
    format: EventFormat
    follow: bool


class EventStreamEndpoint:
    """The ASGI application that serves ``/events``."""

    def __init__(
        self,
        feed: EventFeed,
        access: RepositoryAccess,
        authenticate: Callable[[Request], ApiTokenGrant],
        group: ReplicaGroup,
    ) -> None:
        """Create the endpoint. ``authenticate`` returns the grant of a request, or raises Refused."""
        self._group = group
        self._feed = feed
        self._access = access
        self._authenticate = authenticate
        self._max_readers = min(MAX_READERS, get_open_file_limit() // 4)
        self._closed = False
        self._encoded_events: dict[str, tuple[FeedEvent, EventFormat, bytes]] = {}
        self.readers = Counter[str]()
        """The number of connected readers, by the name of their token."""

    def close(self) -> None:
        """End all streams."""
        self._closed = True
        self._feed.news.notify_all()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        request = Request(scope)
        try:
            await catch_up_with_group(self._group, request)
            grant = self._admit_reader(request)
            scope[STREAMING_SCOPE_KEY] = True
            self.readers[grant.name] += 1
            try:
                with suppress(Disconnected):
                    await run_while_connected(receive, self._send_stream(request, grant, send))
            finally:
                self.readers[grant.name] -= 1
                del scope[STREAMING_SCOPE_KEY]
        except (BodyRefused, UserMistake, Outage) as error:
            status = _choose_http_status(error)
            answer = JSONResponse({"error": str(error)}, status, HEADERS_BY_STATUS.get(status))
            await answer(scope, receive, send)

    def _admit_reader(self, request: Request) -> ApiTokenGrant:
        """Return the grant of ``request``. Raises Refused if its token may not read events, or there are too
        many readers.
        """
        grant = self._authenticate(request)
        if grant.agent:
            self._access.get_agent_and_user(grant)
        if grant.only:
            raise BodyRefused(403, "the token of one issue reads no events")
        if grant.queues:
            raise BodyRefused(403, "a worker's token reads no events: see `ecos token add --help`")
        if self.readers[grant.name] >= MAX_READERS_PER_TOKEN:
            raise BodyRefused(429, f"{MAX_READERS_PER_TOKEN} readers use this token already")
        if self.readers.total() >= self._max_readers:
            raise BodyRefused(429, f"{self._max_readers} readers are connected already")
        return grant

    async def _parse_subscription(self, request: Request, grant: ApiTokenGrant) -> _Subscription:
        query = request.query_params
        if unknown := {*query}.difference(_QUERY_PARAMETERS):
            parameter_names = ", ".join(_QUERY_PARAMETERS)
            raise UserMistake(f"{quote_for_error(min(unknown))} is no parameter: choose from {parameter_names}")
        follow = query.get("follow", "true")
        inbox = query.get("inbox", "false")
        if not {follow, inbox} <= {"true", "false"}:
            raise UserMistake("follow and inbox are true or false")
        holder = get_inbox_name(grant) if inbox == "true" else None
        types, names = (
            sorted({entry.strip() for value in query.getlist(name) for entry in value.split(",")})
            for name in ("type", "repository")
        )
        format_ = get_format(query.get("format", "cloudevents"))
        repositories = frozenset([await self._access.resolve_repository(grant, name) for name in names])
        reader = EventReader(
            feed=self._feed,
            access=self._access,
            grant=grant,
            types=parse_event_types(types),
            repositories=repositories,
            holder=holder,
        )
        cursor = request.headers.get("last-event-id") or query.get("after") or CURSOR_BEGINNING
        follows = follow == "true" and request.method != "HEAD"
        return _Subscription(request, reader, await reader.seek(cursor), format_, follows)

    async def _send_stream(self, request: Request, grant: ApiTokenGrant, send: Send) -> None:
        subscription = await self._parse_subscription(request, grant)
        await send({"type": "http.response.start", "status": 200, "headers": _HEADERS})
        end = b"event: end\ndata: no more events at present\n\n"
        try:
            async for chunk in self._generate_chunks(subscription):
                await send({"type": "http.response.body", "body": chunk, "more_body": True})
        except (Outage, BodyRefused, UserMistake) as error:
            end = f"event: interrupted\ndata: {error}\n\n".encode()
        await send({"type": "http.response.body", "body": end})

    async def _generate_chunks(self, subscription: _Subscription) -> AsyncIterator[bytes]:
        """Yield the chunks of the response: a greeting, then the events and heartbeats.

        Hidden events wake this generator too, but they change neither what is sent nor the time of a
        heartbeat.
        """
        yield f"retry: 1000\nevent: start\nid: {subscription.cursor}\ndata: connected\n\n".encode()
        news = self._feed.news
        next_heartbeat = monotonic() + HEARTBEAT_SECONDS
        while not self._closed:
            seen = news.notification_count
            events = await subscription.reader.read()
            self._authenticate(subscription.request)  # the token may have been revoked
            if self._group.fault is not None:
                raise Outage(self._group.fault)
            if events or monotonic() >= next_heartbeat:
                lines = (self._encode_event(event, subscription.format) for event in events)
                yield b"".join(lines) or b":\n\n"
                next_heartbeat = monotonic() + HEARTBEAT_SECONDS
                await asyncio.sleep(0)
            elif subscription.follow:
                await news.wait(seen, next_heartbeat - monotonic())
            else:
                return
        raise Outage("ecos stops")

    def _encode_event(self, event: FeedEvent, format_: EventFormat) -> bytes:
        """Encode ``event`` as a server-sent event. The result is cached, since most readers get the same
        newest events.
        """
        cached = self._encoded_events.get(event.id)
        if cached is None or cached[:2] != (event, format_):
            if len(self._encoded_events) >= MAX_BATCH_MESSAGES:
                self._encoded_events.clear()
            block = b"id: %s\ndata: %s\n\n" % (event.id.encode(), format_.encode(event))
            cached = self._encoded_events[event.id] = event, format_, block
        return cached[2]


def _choose_http_status(error: Exception) -> int:
    if isinstance(error, BodyRefused):
        return error.status
    if isinstance(error, Outage):
        return 503
    return 410 if isinstance(error, UnknownCursor) else 400
