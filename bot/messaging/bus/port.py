"""The interface of a bus. It may lose its newest writes or everything, so writers say what they expect to be there.

Every method raises Outage if the bus does not work at present, and may be called again later.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Protocol

from bot.vocabulary import DAY, Duration

MESSAGE_LIMIT = 64 * 1024
"""Bytes of a message's body, at most: the size that CloudEvents asks all intermediaries to pass on."""
BATCH = 256
"""Messages that are received at once, at most."""
KEPT = Duration(30 * DAY)
"""How long a message stays after it was published; longer if a group has not confirmed it."""


@dataclass(frozen=True, slots=True)
class Message:
    id: str
    body: bytes

    def __post_init__(self) -> None:
        assert len(self.body) <= MESSAGE_LIMIT, f"message {self.id} is too large"


@dataclass(frozen=True, slots=True)
class Delivery:
    """A message at ``position`` of a topic. ``fault``: why it has no body; another program put it there."""

    position: str
    body: bytes
    fault: str | None = None


class Bus(Protocol):
    async def last(self, topic: str) -> str | None:
        """The id of the newest message that was published and that the bus has not lost."""

    async def publish(self, topic: str, after: str | None, messages: Sequence[Message]) -> bool:
        """Append all ``messages`` if :meth:`last` is ``after``; else none, and return false. So there are no gaps."""

    async def receive(self, topic: str, group: str, wait: float) -> Sequence[Delivery]:
        """The oldest messages that ``group`` has not confirmed, in order; empty if none comes within ``wait`` seconds.

        A group that the bus does not know starts at the oldest message.
        """

    async def confirm(self, topic: str, group: str, deliveries: Sequence[Delivery]) -> None:
        """``group`` has handled ``deliveries``: what it received last, or the first part of that."""

    async def trim(self, topic: str, kept: Duration = KEPT) -> None:
        """Delete the messages that are older than ``kept`` and that all groups have confirmed."""

    async def delete(self, topic: str) -> None:
        """Delete the topic with its groups."""

    async def load(self, queue: str) -> bytes:
        """The stored form of ``queue``; empty if there is none."""

    async def swap(self, queue: str, old: bytes, new: bytes) -> bool:
        """Store ``new`` if :meth:`load` is ``old``; else return false."""

    async def close(self) -> None: ...
