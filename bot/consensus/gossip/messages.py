"""The gossip messages that members send to one another. A field that is added later goes last and has a default."""

from typing import Annotated

from msgspec import Meta, Struct

MAX_GOSSIP_MESSAGE_BYTES = 256 * 1024
"""The largest size of one encoded message."""
MAX_CONTENT_BYTES = 192 * 1024
"""The bytes that the rows or pieces of a message may take. The rest is for its other fields."""

Count = Annotated[int, Meta(ge=0, lt=2**62)]
StreamId = tuple[str, str]
"""Identifies a stream by its topic and its origin."""
StreamLength = tuple[StreamId, Count]
"""A stream together with its length."""
Stamp = tuple[Count, Count, Count]
"""Orders the statements that a member makes about itself.

It consists of the member's incarnation, the random number of its process, and a counter.
"""
LengthsVersion = tuple[Count, Count]
"""The version of a member's stream lengths: an epoch, and the number of changes in that epoch."""
NO_STAMP: Stamp = (0, 0, 0)
"""The stamp of a member from which nothing has been heard yet."""


def estimate_row_bytes(stream: StreamId) -> int:
    """Return an upper bound for the encoded size of a row, or of a piece without its updates."""
    return len(stream[0].encode()) + len(stream[1].encode()) + 40


class Pulse(Struct, frozen=True, array_like=True):
    """The newest heartbeat of the member ``name`` that the sender knows."""

    name: str
    stamp: Stamp
    age: Count
    """The age of the heartbeat in milliseconds."""
    version: LengthsVersion
    presence: Stamp
    """The stamp of the sender's copy of that member's presence."""


class Piece(Struct, frozen=True, array_like=True):
    """Consecutive updates of one stream, beginning with number ``start``."""

    stream: StreamId
    start: Count
    updates: list[bytes]
    length: Count
    """The length of the whole stream at the sender."""


class _Message(Struct, frozen=True, array_like=True, tag=True):
    pass


class Beat(_Message, frozen=True):
    """The sender's own heartbeat, and the newest one that it knows of each other member."""

    pulses: list[Pulse]


class Ask(_Message, frozen=True):
    """A request for the stream lengths that changed after the version ``since``."""

    ticket: Count
    since: LengthsVersion
    own: LengthsVersion | None
    """The sender's own version, if the receiver should catch up with the sender too."""


class Report(_Message, frozen=True):
    """The answer to an ``Ask``: the changed lengths after change number ``since``, up to ``version``."""

    ticket: Count
    since: Count
    version: LengthsVersion
    rows: list[StreamLength]
    more: bool
    """Whether there are more changes that did not fit."""


class Relay(_Message, frozen=True):
    """An ``Ask`` or a ``Report`` that travels to ``target`` through other members."""

    path: Annotated[list[str], Meta(min_length=1)]
    """The members that the message has passed, beginning with its author."""
    target: str
    message: Ask | Report


class Pull(_Message, frozen=True):
    """A request for the updates that follow the given length of each stream."""

    ticket: Count
    rows: list[StreamLength]


class Pulled(_Message, frozen=True):
    """The answer to a ``Pull``."""

    ticket: Count
    pieces: list[Piece]


class Presence(_Message, frozen=True):
    """What the member ``name`` currently announces about itself."""

    name: str
    stamp: Stamp
    body: bytes


class Notification(_Message, frozen=True):
    """A one-off message to all members, numbered by the process that sent it."""

    process: Count
    number: Count
    body: bytes


class Push(_Message, frozen=True):
    """New updates that are sent without a request."""

    pieces: list[Piece]


class Rumor(_Message, frozen=True):
    """News that spreads from member to member.

    A member to which the news is new passes it on to the members that are not in ``reached``.
    """

    reached: list[str]
    news: Push | Presence | Notification


Message = Beat | Ask | Report | Relay | Pull | Pulled | Rumor
