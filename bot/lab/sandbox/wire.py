"""The messages between a client and the world: requests, responses and webhooks, with bodies as bytes.

No types of a web framework may be used here: ``shell.py`` converts them.
"""

from collections.abc import Mapping
from typing import Literal, Protocol

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import DeliveryId, Instant

AbsenceKind = Literal["timeout-before", "timeout-after", "broken-late"]
"""Not done, no answer; done, no answer; connection broken, done later."""


class Request(Record):
    """One HTTP request. ``path`` has no prefix and is decoded; header names are lower case."""

    method: str
    path: str
    query: Mapping[str, str] = field(default_factory=dict)
    headers: Mapping[str, str] = field(default_factory=dict)
    body: bytes = b""


class Response(Record):
    """One HTTP answer; header names are lower case."""

    status: int
    headers: Mapping[str, str]
    body: bytes


class Answered(Record):
    response: Response


class NoAnswer(Record):
    """What the client sees of a fault: a time-out or a broken connection."""

    kind: AbsenceKind


Answer = Answered | NoAnswer


class Webhook(Record):
    """One attempt to deliver a webhook. It has no URL: the server knows the bot's address."""

    guid: DeliveryId
    event: str
    action: str | None
    attempt: int
    due: Instant
    headers: Mapping[str, str]
    body: bytes


class Observer(Protocol):
    """Gets every exchange and webhook of the world; tests use it to check them against GitHub's schemas."""

    def exchanged(self, request: Request, response: Response) -> None: ...

    def sent(self, webhook: Webhook) -> None: ...
