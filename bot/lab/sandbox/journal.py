"""The journal of the world: every API request, every act of a person, every webhook and its result.

It is for the auditor. The world only writes it, and the pages for people show it.
"""

from msgspec import to_builtins

from bot.basics.record import Record
from bot.basics.vocabulary import DeliveryId, Instant
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.shapes.json import Json


class Requested(Record):
    """One API request. ``status``: the world's answer, even if the client never got it; ``effect``: what changed.

    A late write has another entry when it takes effect, with ``fault`` "late-write-landed" and the number of its
    request. ``effect`` is None if nothing changed.
    """

    at: Instant
    number: int
    method: str
    path: str
    caller: str
    status: int | None
    effect: Effect | None
    fault: str | None = None


class Acted(Record):
    """Something a person did."""

    at: Instant
    act: str
    effect: Effect


class Happened(Record):
    """An event for the App; ``copies`` is 0 if it was lost on purpose."""

    at: Instant
    guid: DeliveryId
    event: str
    action: str | None
    copies: int


class Delivered(Record):
    """The result of one attempt; status 0 means refused or timed out."""

    at: Instant
    guid: DeliveryId
    attempt: int
    status: int


Entry = Requested | Acted | Happened | Delivered


def as_json(entry: Entry) -> Json:
    """``{"type": "request" | "act" | "event" | "delivery", …}``, one line of the journal file."""
    match entry:
        case Requested():
            kind = "request"
        case Acted():
            kind = "act"
        case Happened():
            kind = "event"
        case Delivered():
            kind = "delivery"
    return {"type": kind, **to_builtins(entry)}
