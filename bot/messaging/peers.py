"""The interface through which the members of a group talk. ``mesh`` implements it with TLS."""

from collections.abc import Awaitable, Callable, Collection, Mapping
from typing import Protocol

from bot.basics.errors import Misconfigured
from bot.basics.record import Record
from bot.basics.vocabulary import ReplicaId

MAX_MESSAGE_BYTES = 64 * 1024 * 1024
"""The largest message that one member may send to another."""


class MemberIdentity(Record):
    """Identifies a member of the group by its certificate and its replica id."""

    name: str
    """The name in the member's certificate."""
    serial: str
    """The serial number of the member's certificate."""
    replica: ReplicaId
    """The id of the replica. A new one is created for each empty disk."""


class Removed(Misconfigured):
    """Raised when this member has been removed from its group."""

    def __init__(self, name: str) -> None:
        super().__init__(f"{name} was removed from the group: to join again, it needs new files from `ecos group add`")


MessageHandler = Callable[[MemberIdentity, bytes], None]
"""A function that receives a one-way message with its sender."""
RequestHandler = Callable[[MemberIdentity, bytes], Awaitable[bytes]]
"""A function that receives a request with its sender, and returns the response."""


class Peers(Protocol):
    """Sends messages and requests to the other members of a group.

    A message arrives unchanged and from the sender that it names, or not at all. Messages of an unknown topic
    are dropped.
    """

    @property
    def me(self) -> MemberIdentity:
        """The identity of this member."""

    @property
    def connected(self) -> Collection[MemberIdentity]:
        """The members to which this one has a connection now."""

    def send_message(self, to: ReplicaId, topic: str, body: bytes) -> bool:
        """Send a one-way message to the member ``to``, without waiting.

        Returns False if the message was dropped, because there is no connection or too much is queued on it.
        """

    def register_message_handler(self, topic: str, handler: MessageHandler) -> None:
        """Make ``handler`` receive the messages of ``topic`` that others send with :meth:`send_message`."""

    async def send_request(self, to: ReplicaId, topic: str, body: bytes) -> bytes:
        """Send a request to the member ``to``, and return its response.

        Raises Outage if the connection is or gets lost. An Outage or UserMistake of the other side is raised
        here too.
        """

    def register_request_handler(self, topic: str, handler: RequestHandler) -> None:
        """Make ``handler`` answer the requests of ``topic`` that others send with :meth:`send_request`.

        The handler is cancelled when the sender's connection is lost.
        """

    def on_member_lost(self, handler: Callable[[ReplicaId], None]) -> None:
        """Call ``handler`` whenever the last connection to a member has closed, or has been silent for seconds."""

    def update_connections_and_revocations(self, addresses: Mapping[str, str], revoked: Collection[str]) -> None:
        """Keep a connection to each member in ``addresses``, and refuse certificates whose serials are in
        ``revoked``.
        """


class GroupView(Protocol):
    """The interface through which the rest of a replica sees its group."""

    @property
    def peers(self) -> Peers: ...

    @property
    def leader(self) -> ReplicaId | None:
        """The leader as far as this member knows, which may be this member itself."""

    def get_preferred_repositories(self, name: str) -> tuple[str, ...]:
        """Return the repositories whose jobs the member ``name`` takes first.

        Each is in lower case, as ``repository`` or ``owner/repository``.
        """

    async def catch_up(self) -> None:
        """Wait until the state includes everything that any member had acknowledged before this call.

        If that is not possible, it raises Outage within seconds.
        """
