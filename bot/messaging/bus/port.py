"""Defines the interface of a bus, which stores topics and queues.

A bus may lose its newest writes or everything, so writers say what they expect to be there. Every method
raises Outage if the bus does not work at present, and may be called again later.
"""

from collections.abc import Sequence
from typing import Protocol

from bot.basics.record import Record
from bot.basics.vocabulary import DAY, Duration

MAX_MESSAGE_BYTES = 64 * 1024
"""The largest body of a message. It is the size that CloudEvents asks all intermediaries to pass on."""
MAX_BATCH_MESSAGES = 256
"""The most messages that are received at once."""
MESSAGE_RETENTION_MS = Duration(30 * DAY)
"""How long a message stays after it was published. It stays longer if a consumer group has not acknowledged it."""


class BusMessage(Record):
    """A message to publish on a topic."""

    id: str
    body: bytes

    def __post_init__(self) -> None:
        assert len(self.body) <= MAX_MESSAGE_BYTES, f"message {self.id} is too large"


class ReceivedMessage(Record):
    """A message that a consumer group has received from a topic."""

    position: str
    """The position of the message in its topic."""
    body: bytes
    fault: str | None = None
    """Why the message has no body, or None. Such a message was put there by another program."""


class Bus(Protocol):
    """Storage for topics, which consumer groups read, and for job queues."""

    async def get_last_id(self, topic: str) -> str | None:
        """Return the id of the newest message that was published on ``topic`` and that the bus has not lost."""

    async def publish(self, topic: str, after: str | None, messages: Sequence[BusMessage]) -> bool:
        """Append all ``messages`` to ``topic`` if its last id is ``after``; otherwise append none and return False.

        This condition ensures that a topic has no gaps.
        """

    async def receive(self, topic: str, group: str, wait: float) -> Sequence[ReceivedMessage]:
        """Return the oldest messages that the consumer ``group`` has not acknowledged, in order.

        The result is empty if no message comes within ``wait`` seconds. A group that the bus does not know
        starts at the oldest message.
        """

    async def acknowledge(self, topic: str, group: str, messages: Sequence[ReceivedMessage]) -> None:
        """Record that the consumer ``group`` has handled ``messages``.

        They must be what the group received last, or the first part of that.
        """

    async def trim_topic(self, topic: str, retention: Duration = MESSAGE_RETENTION_MS) -> None:
        """Delete the messages that are older than ``retention`` and that all consumer groups have acknowledged."""

    async def delete_topic(self, topic: str) -> None:
        """Delete the topic together with its consumer groups."""

    async def load_queue(self, queue: str) -> bytes:
        """Return the stored bytes of ``queue``, which are empty if there is no such queue."""

    async def compare_and_swap_queue(self, queue: str, old: bytes, new: bytes) -> bool:
        """Store ``new`` as the bytes of ``queue`` if they are ``old`` now; otherwise return False."""

    async def close(self) -> None: ...
