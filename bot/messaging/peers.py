"""The interface through which the members of a group talk. ``mesh`` implements it with TLS."""

from collections.abc import Awaitable, Callable, Collection, Mapping
from typing import Protocol

from bot.errors import Misconfigured
from bot.frozen import dataclass
from bot.vocabulary import ReplicaId

MESSAGE_LIMIT = 64 * 1024 * 1024
"""Bytes of one message."""


@dataclass(frozen=True, slots=True)
class Identity:
    """``name`` and ``serial`` are those of a member's certificate. ``replica`` is made anew for each empty disk."""

    name: str
    serial: str
    replica: ReplicaId


class Removed(Misconfigured):
    def __init__(self, name: str) -> None:
        super().__init__(
            f"{name} was removed from the group: to join again, it needs new files from `ecos group add`"
        )


Hear = Callable[[Identity, bytes], None]
Serve = Callable[[Identity, bytes], Awaitable[bytes]]


class Peers(Protocol):
    """Messages arrive unchanged and from whom they say, or not at all. Those of an unknown topic are dropped."""

    @property
    def me(self) -> Identity: ...

    @property
    def connected(self) -> Collection[Identity]: ...

    def tell(self, to: ReplicaId, topic: str, body: bytes) -> bool:
        """Send without waiting. Returns False if it was dropped: there is no connection, or too much waits there."""

    def hear(self, topic: str, handler: Hear) -> None:
        """``handler`` gets what others :meth:`tell`."""

    async def ask(self, to: ReplicaId, topic: str, body: bytes) -> bytes:
        """Raises Outage if the connection is or gets lost, and the Outage or UserMistake of the other side."""

    def serve(self, topic: str, handler: Serve) -> None:
        """``handler`` answers what others :meth:`ask`. It is cancelled when their connection is lost."""

    def on_lost(self, handler: Callable[[ReplicaId], None]) -> None:
        """``handler`` is called when the last connection to a member has closed, or has been silent for seconds."""

    def expect(self, addresses: Mapping[str, str], revoked: Collection[str]) -> None:
        """Keep a connection to each of these names, and refuse the certificates with ``revoked`` serials."""


class GroupView(Protocol):
    """What the rest of a replica needs to know of its group."""

    @property
    def peers(self) -> Peers: ...

    @property
    def leader(self) -> ReplicaId | None:
        """As far as this member knows; it may be this one."""

    def repositories(self, name: str) -> tuple[str, ...]:
        """Those whose jobs the member ``name`` takes first, in lower case: ``repository`` or ``owner/repository``."""

    async def catch_up(self) -> None:
        """Return when the state includes all that any member had answered before. Raises Outage within seconds."""
