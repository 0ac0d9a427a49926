"""The interface that gossip needs from its user, and the types in which it reports."""

from collections.abc import Mapping, Sequence
from enum import StrEnum
from typing import Protocol

from bot.basics.record import Record
from bot.basics.vocabulary import Duration

MAX_GOSSIP_ITEM_BYTES = 128 * 1024
"""The largest size of one update, of one notification, and of the presence of one replica."""


class Streams(Protocol):
    """The store of the updates that gossip spreads.

    A topic has one stream of updates for each origin. Only that origin adds new updates, and only at the end.
    """

    def lengths(self) -> Mapping[str, Mapping[str, int]]:
        """Return the length of each stream, by topic and origin.

        Topics that are missing from the result are not wanted here: they are deleted, or not known yet.
        """

    def read(self, topic: str, origin: str, start: int, size: int) -> Sequence[bytes]:
        """Return the updates of a stream from number ``start`` on, counted from 0.

        The result has at least one update, and more for as long as they fit into ``size`` bytes.
        """

    def extend(self, topic: str, origin: str, updates: Sequence[bytes]) -> None:
        """Append the next updates to a stream.

        It raises Outage, as does :meth:`read`. In that case no update was added.
        """


class Health(StrEnum):
    """What the failure detector believes about a member, in the terms of SWIM."""

    ALIVE = "alive"
    SUSPECT = "suspect"
    DEAD = "dead"


class Standing(Record):
    """How another replica compares with this one in one topic, according to the last news of it."""

    name: str
    health: Health
    ahead: int
    """The number of updates that it has and this replica lacks."""
    behind: int
    """The number of updates that it lacks and this replica has."""
    heard: Duration | None
    """The age of these numbers. It is None if the replica never reported them, and then they mean nothing."""
