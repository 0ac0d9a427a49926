"""``POST /webhooks`` as a raw ASGI application: check, translate, propose, and 202 only once it is committed.

Answers and log lines never contain what a stranger sent, and a body without a valid signature is never parsed.
"""

import asyncio
import re
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple, Protocol

import structlog
from starlette.types import Receive, Scope, Send

from bot.errors import Outage
from bot.record import codec
from bot.record.entry import MAX_ENTRY_BYTES, Proposal
from bot.record.payload import Received, make_webhook_cause
from bot.record.text import Text
from bot.vocabulary import DeliveryId, Duration
from bot.webhooks.client_limits import RETRY_AFTER, Quota
from bot.webhooks.request_body import Disconnected, Memory, Refused, read_body
from bot.webhooks.signature import claimed, verified
from bot.webhooks.translate import Ignored, Malformed, Texts, Translated, translate

BODY_LIMIT = 25 * 1000 * 1000
"""GitHub sends no payload over 25 MB. https://docs.github.com/webhooks/webhook-events-and-payloads"""
MEMORY = Quota(in_all=64 * 1000 * 1000, by_address=32 * 1000 * 1000)
"""Bytes of unfinished bodies. One address has room for a body of the largest size, and leaves room for another's."""
_BODY_TIMEOUT = Duration(10_000)
_COMMIT_TIMEOUT = Duration(5_000)
_REST_TIMEOUT = Duration(2_000)

_EVENT = re.compile(rb"[a-z0-9_]{1,60}")
_DELIVERY = re.compile(rb"[0-9A-Za-z-]{1,100}")

_log = structlog.get_logger("ecos.webhooks")


@dataclass(frozen=True, slots=True)
class WebhookSettings:
    """The App that the webhooks are for, and the limits for requests. GitHub itself waits 10 seconds for an answer."""

    app_id: int
    secrets: tuple[bytes, ...] = field(repr=False)
    body_limit: int = BODY_LIMIT
    body_timeout: Duration = _BODY_TIMEOUT
    commit_timeout: Duration = _COMMIT_TIMEOUT
    rest_timeout: Duration = _REST_TIMEOUT


class Answer(NamedTuple):
    """``outcome`` is its name in the metrics, ``says`` its text."""

    status: int
    outcome: str
    says: str = ""


COMMITTED = Answer(202, "committed")
NOT_OURS = Answer(204, "ignored")
NOT_LISTED = Answer(204, "not-listed")
UNSIGNED = Answer(401, "unsigned", "the signature is missing or wrong\n")
NO_SECRET = Answer(401, "refused", "ecos polls GitHub, and takes no webhooks\n")
WRONG_METHOD = Answer(405, "wrong-method", "send deliveries with POST\n")
TOO_MUCH = Answer(413, "too-large", "the delivery is too large for the log\n")
AWAY = Answer(503, "unavailable", "not committed: please deliver again\n")


class Lag(Protocol):
    """A member of a group, whose state may be behind; far behind while it is ``starting``."""

    starting: bool

    async def catch_up(self) -> None: ...


@dataclass(frozen=True, slots=True)
class WebhookEndpoint:
    """``propose`` returns once committed, or raises Outage; ``admits`` says whether the policy has the repository.

    ``encode``: a replica passes one that remembers the payload, so that it need not decode its own entries.
    ``attributed``: the payload with a bot as the author of what ecos wrote with a user's token.
    """

    hook: WebhookSettings
    propose: Callable[[Proposal], Awaitable[object]]
    admits: Callable[[Translated], bool]
    texts: Texts
    count: Callable[[str, str], None]
    memory: Memory = field(default_factory=lambda: Memory(MEMORY))
    lag: Lag | None = None
    encode: Callable[[Received, str, tuple[Text, ...]], Proposal] = codec.encode
    attributed: Callable[[bytes], bytes] = lambda payload: payload

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        headers = dict(scope["headers"])
        try:
            body = await self._read(scope, headers, receive)
        except Disconnected:
            return
        refused = isinstance(body, Answer)
        answer = body if isinstance(body, Answer) else await self.answer(headers, body)
        self.count(headers.get(b"x-github-event", b"").decode("latin-1"), answer.outcome)
        await _send(send, answer, closes=refused)
        if refused:
            await self._discard(receive)
            await send({"type": "http.response.body"})

    async def _read(
        self, scope: Scope, headers: Mapping[bytes, bytes], receive: Receive
    ) -> bytes | Answer:
        """The body, or why it was not read to its end."""
        if scope["method"] != "POST":
            return WRONG_METHOD
        if not self.hook.secrets:
            return NO_SECRET
        if claimed(headers.get(b"x-hub-signature-256", b"")) is None:
            return UNSIGNED
        hook = self.hook
        try:
            return await read_body(scope, receive, hook.body_limit, hook.body_timeout, self.memory)
        except Refused as refusal:
            outcome = "no-memory" if refusal.status == 503 else "refused"
            return Answer(refusal.status, outcome, f"{refusal}\n")

    async def _discard(self, receive: Receive) -> None:
        """Drop the rest of a request that was refused.

        If the connection were closed at once, a client that still sends would see an error instead of the answer.
        """
        with suppress(TimeoutError):
            async with asyncio.timeout(self.hook.rest_timeout / 1000):
                while (await receive()).get("more_body"):
                    pass

    async def answer(self, headers: Mapping[bytes, bytes], body: bytes) -> Answer:
        """The answer to a request that was read to its end."""
        if not verified(self.hook.secrets, body, headers.get(b"x-hub-signature-256", b"")):
            return UNSIGNED
        event = headers.get(b"x-github-event", b"")
        delivery = headers.get(b"x-github-delivery", b"")
        if not (_EVENT.fullmatch(event) and _DELIVERY.fullmatch(delivery)):
            return Answer(
                400, "malformed", "X-GitHub-Event or X-GitHub-Delivery is missing or invalid\n"
            )
        guid = DeliveryId(delivery.decode())
        try:
            async with asyncio.timeout(self.hook.commit_timeout / 1000):
                return await self.receive(event.decode(), guid, body)
        except (Outage, TimeoutError) as outage:
            key = make_webhook_cause(self.hook.app_id, guid)
            _log.warning("delivery not committed", key=key, why=type(outage).__name__)
            return AWAY

    async def receive(self, event: str, delivery: DeliveryId, body: bytes) -> Answer:
        """Translate and propose a delivery whose signature was checked. Raises Outage."""
        if self.lag is not None and self.lag.starting:
            await self.lag.catch_up()
        try:
            meaning = translate(event, delivery, self.attributed(body), self.texts)
        except Malformed as mistake:
            _log.warning("malformed delivery", delivery=delivery, why=str(mistake))
            return Answer(400, "malformed", f"{mistake}\n")
        if isinstance(meaning, Ignored):
            return NOT_OURS
        if self.lag is not None and not self.admits(meaning):
            await self.lag.catch_up()  # its owner may have been added a moment ago
        if not self.admits(meaning):
            return NOT_LISTED
        key = make_webhook_cause(self.hook.app_id, delivery)
        proposal = self.encode(Received(meaning.inbound), key, meaning.texts)
        if len(proposal.payload) > MAX_ENTRY_BYTES:
            _log.error("delivery exceeds an entry", delivery=delivery, size=len(proposal.payload))
            return TOO_MUCH
        await self.propose(proposal)
        return COMMITTED


async def _send(send: Send, answer: Answer, *, closes: bool) -> None:
    """``closes``: the request was not read to its end, so the connection cannot be used again."""
    body = answer.says.encode()
    headers = [(b"content-type", b"text/plain; charset=utf-8")] if body else []
    if answer.status != 204:
        headers.append((b"content-length", b"%d" % len(body)))
    if answer.status == 405:
        headers.append((b"allow", b"POST"))
    if answer.status == 503:
        headers.append((b"retry-after", b"%d" % RETRY_AFTER))
    if closes:
        headers.append((b"connection", b"close"))
    await send({"type": "http.response.start", "status": answer.status, "headers": headers})
    await send({"type": "http.response.body", "body": body, "more_body": closes})
