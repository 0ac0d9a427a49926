"""Limits how much of the server's resources one client may use, and all clients together."""

from collections.abc import Collection
from ipaddress import IPv6Network
from typing import Protocol

from bot.basics.record import Record

SocketAddress = tuple[str, int | None] | None
"""Address and port of one end of a connection, as ASGI has them."""

RETRY_AFTER_SECONDS = 10
"""The time after which a client that was refused may try again."""


class ResourceUse(Protocol):
    """A share of a limited resource that a client holds, such as a connection."""

    @property
    def address(self) -> str: ...

    @property
    def size(self) -> int: ...


class ClientQuota(Record):
    """A limit on the total size of the resources that clients hold."""

    in_all: int
    """The limit for all clients together."""
    by_address: int
    """The limit for the clients of one address."""

    def find_uses_over_limit[ResourceUseT: ResourceUse](
        self, new_use: ResourceUseT, uses: Collection[ResourceUseT]
    ) -> list[ResourceUseT]:
        """Return the group of ``uses`` that is over its limit: those with the address of ``new_use``, or else all.

        The list is empty if neither limit is exceeded.
        """
        if new_use.address:
            same_address = [use for use in uses if use.address == new_use.address]
            if sum(use.size for use in same_address) > self.by_address:
                return same_address
        return list(uses) if sum(use.size for use in uses) > self.in_all else []


def get_client_address(client: SocketAddress, server: SocketAddress) -> str:
    """Return the address under which a client is counted against its quota.

    It is empty for a client on this machine, since that may be the proxy, which serves many clients. A
    connection from this machine has the same address at both ends, and no other machine can open such a
    connection.
    """
    if client is None or server is None or client[0] == server[0]:
        return ""
    if ":" in client[0]:
        # A provider gives each customer a network of this size, not a single address.
        return str(IPv6Network((client[0], 64), strict=False))
    return client[0]
