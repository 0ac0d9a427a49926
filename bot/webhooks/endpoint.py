"""Serves ``POST /webhooks`` as a raw ASGI application that verifies, translates and logs each delivery.

It responds with 202 only once the delivery is committed. Responses and log lines never contain what a
stranger sent, and a body without a valid signature is never parsed.
"""

import asyncio
import re
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple, Protocol

import structlog
from starlette.types import Receive, Scope, Send

from bot.basics.errors import Outage
from bot.basics.vocabulary import DeliveryId, Duration
from bot.record import codec
from bot.record.entry import MAX_ENTRY_BYTES, Proposal
from bot.record.payload import Received, make_webhook_cause
from bot.record.text import Text
from bot.webhooks.client_limits import RETRY_AFTER_SECONDS, ClientQuota
from bot.webhooks.request_body import BodyMemoryLimiter, BodyRefused, Disconnected, read_body
from bot.webhooks.signature import has_valid_signature, parse_signature_header
from bot.webhooks.translate import IgnoredDelivery, Malformed, Texts, TranslatedDelivery, translate

MAX_BODY_BYTES = 25 * 1000 * 1000
"""GitHub sends no payload over 25 MB. https://docs.github.com/webhooks/webhook-events-and-payloads"""
BODY_MEMORY_QUOTA = ClientQuota(in_all=64 * 1000 * 1000, by_address=32 * 1000 * 1000)
"""The quota, in bytes, for request bodies that are still being received.

One address has room for a body of the largest size, and leaves room for another address's body.
"""
_BODY_TIMEOUT = Duration(10_000)
_COMMIT_TIMEOUT = Duration(5_000)
_DISCARD_TIMEOUT = Duration(2_000)

_EVENT_PATTERN = re.compile(rb"[a-z0-9_]{1,60}")
_DELIVERY_PATTERN = re.compile(rb"[0-9A-Za-z-]{1,100}")

_log = structlog.get_logger("ecos.webhooks")


@dataclass(frozen=True, slots=True)
class WebhookSettings:
    """The App that the webhooks are for, and the limits for requests. GitHub itself waits 10 seconds for an answer."""

    app_id: int
    secrets: tuple[bytes, ...] = field(repr=False)
    body_limit: int = MAX_BODY_BYTES
    body_timeout: Duration = _BODY_TIMEOUT
    commit_timeout: Duration = _COMMIT_TIMEOUT
    rest_timeout: Duration = _DISCARD_TIMEOUT
    """How long the rest of a refused request is read and discarded."""


class WebhookResponse(NamedTuple):
    """The HTTP response to a webhook delivery."""

    status: int
    outcome: str
    """The name under which the metrics count this response."""
    says: str = ""
    """The text of the response's body."""


COMMITTED = WebhookResponse(202, "committed")
EVENT_IGNORED = WebhookResponse(204, "ignored")
NOT_ADMITTED = WebhookResponse(204, "not-listed")
UNSIGNED = WebhookResponse(401, "unsigned", "the signature is missing or wrong\n")
NO_SECRET = WebhookResponse(401, "refused", "ecos polls GitHub, and takes no webhooks\n")
WRONG_METHOD = WebhookResponse(405, "wrong-method", "send deliveries with POST\n")
TOO_LARGE_FOR_LOG = WebhookResponse(413, "too-large", "the delivery is too large for the log\n")
LOG_UNAVAILABLE = WebhookResponse(503, "unavailable", "not committed: please deliver again\n")


class LaggingMember(Protocol):
    """A member of a group of replicas, whose state may be behind the log. It is far behind while it is ``starting``."""

    starting: bool

    async def catch_up(self) -> None: ...


@dataclass(frozen=True, slots=True)
class WebhookEndpoint:
    """The ASGI application that receives GitHub's webhooks and appends them to the log."""

    hook: WebhookSettings
    propose: Callable[[Proposal], Awaitable[object]]
    """Appends an entry to the log. It returns once the entry is committed, or raises Outage."""
    admits: Callable[[TranslatedDelivery], bool]
    """Returns whether the policy includes the repository of a delivery."""
    texts: Texts
    count: Callable[[str, str], None]
    """Counts a delivery in the metrics, by its event and its outcome."""
    memory: BodyMemoryLimiter = field(default_factory=lambda: BodyMemoryLimiter(BODY_MEMORY_QUOTA))
    lag: LaggingMember | None = None
    encode: Callable[[Received, str, tuple[Text, ...]], Proposal] = codec.encode_as_proposal
    """Encodes an entry. A replica passes a function that remembers the payload, so that it need not decode
    its own entries.
    """
    attributed: Callable[[bytes], bytes] = lambda payload: payload
    """Returns the payload with a bot as the author of whatever ecos wrote with a user's token."""

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        headers = dict(scope["headers"])
        try:
            body = await self._read_body(scope, headers, receive)
        except Disconnected:
            return
        refused = isinstance(body, WebhookResponse)
        response = body if isinstance(body, WebhookResponse) else await self.handle_request(headers, body)
        self.count(headers.get(b"x-github-event", b"").decode("latin-1"), response.outcome)
        await _send_response(send, response, close_connection=refused)
        if refused:
            await self._discard_remaining_body(receive)
            await send({"type": "http.response.body"})

    async def _read_body(
        self, scope: Scope, headers: Mapping[bytes, bytes], receive: Receive
    ) -> bytes | WebhookResponse:
        """Return the body of the request, or the response that refuses the request before it is read to its end."""
        if scope["method"] != "POST":
            return WRONG_METHOD
        if not self.hook.secrets:
            return NO_SECRET
        if parse_signature_header(headers.get(b"x-hub-signature-256", b"")) is None:
            return UNSIGNED
        settings = self.hook
        try:
            return await read_body(scope, receive, settings.body_limit, settings.body_timeout, self.memory)
        except BodyRefused as refusal:
            outcome = "no-memory" if refusal.status == 503 else "refused"
            return WebhookResponse(refusal.status, outcome, f"{refusal}\n")

    async def _discard_remaining_body(self, receive: Receive) -> None:
        """Read and discard the rest of a request that was refused.

        If the connection were closed at once, a client that is still sending would see an error instead of
        the response.
        """
        with suppress(TimeoutError):
            async with asyncio.timeout(self.hook.rest_timeout / 1000):
                while (await receive()).get("more_body"):
                    pass

    async def handle_request(self, headers: Mapping[bytes, bytes], body: bytes) -> WebhookResponse:
        """Check the signature and the headers of a fully read request, log its delivery, and return the response."""
        if not has_valid_signature(self.hook.secrets, body, headers.get(b"x-hub-signature-256", b"")):
            return UNSIGNED
        event = headers.get(b"x-github-event", b"")
        delivery = headers.get(b"x-github-delivery", b"")
        if not (_EVENT_PATTERN.fullmatch(event) and _DELIVERY_PATTERN.fullmatch(delivery)):
            return WebhookResponse(400, "malformed", "X-GitHub-Event or X-GitHub-Delivery is missing or invalid\n")
        guid = DeliveryId(delivery.decode())
        try:
            async with asyncio.timeout(self.hook.commit_timeout / 1000):
                return await self.receive_delivery(event.decode(), guid, body)
        except (Outage, TimeoutError) as outage:
            key = make_webhook_cause(self.hook.app_id, guid)
            _log.warning("delivery not committed", key=key, why=type(outage).__name__)
            return LOG_UNAVAILABLE

    async def receive_delivery(self, event: str, delivery: DeliveryId, body: bytes) -> WebhookResponse:
        """Translate a delivery whose signature was verified, append it to the log, and return the response.
        Raises Outage.
        """
        if self.lag is not None and self.lag.starting:
            await self.lag.catch_up()
        try:
            translated = translate(event, delivery, self.attributed(body), self.texts)
        except Malformed as mistake:
            _log.warning("malformed delivery", delivery=delivery, why=str(mistake))
            return WebhookResponse(400, "malformed", f"{mistake}\n")
        if isinstance(translated, IgnoredDelivery):
            return EVENT_IGNORED
        if self.lag is not None and not self.admits(translated):
            await self.lag.catch_up()  # its owner may have been added a moment ago
        if not self.admits(translated):
            return NOT_ADMITTED
        key = make_webhook_cause(self.hook.app_id, delivery)
        proposal = self.encode(Received(translated.inbound), key, translated.texts)
        if len(proposal.payload) > MAX_ENTRY_BYTES:
            _log.error("delivery exceeds an entry", delivery=delivery, size=len(proposal.payload))
            return TOO_LARGE_FOR_LOG
        await self.propose(proposal)
        return COMMITTED


async def _send_response(send: Send, response: WebhookResponse, *, close_connection: bool) -> None:
    """Send ``response`` over ASGI.

    ``close_connection`` is for a request that was not read to its end, since its connection cannot be used
    again.
    """
    body = response.says.encode()
    headers = [(b"content-type", b"text/plain; charset=utf-8")] if body else []
    if response.status != 204:
        headers.append((b"content-length", b"%d" % len(body)))
    if response.status == 405:
        headers.append((b"allow", b"POST"))
    if response.status == 503:
        headers.append((b"retry-after", b"%d" % RETRY_AFTER_SECONDS))
    if close_connection:
        headers.append((b"connection", b"close"))
    await send({"type": "http.response.start", "status": response.status, "headers": headers})
    await send({"type": "http.response.body", "body": body, "more_body": close_connection})
