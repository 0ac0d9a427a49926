"""How much of the server one client may use, and all clients together."""

from collections.abc import Collection
from ipaddress import IPv6Network
from typing import Protocol, TypeVar

from bot.frozen import dataclass

Peer = tuple[str, int | None] | None
"""Address and port of one end of a connection, as ASGI has them."""

RETRY_AFTER = 10
"""Seconds after which a client that was refused may try again."""


class Use(Protocol):
    """Something that a client uses, such as a connection."""

    @property
    def address(self) -> str: ...

    @property
    def size(self) -> int: ...


Used = TypeVar("Used", bound=Use)


@dataclass(frozen=True, slots=True)
class Quota:
    """The largest sum of sizes, in all and for one address."""

    in_all: int
    by_address: int

    def exceeded_by(self, new: Used, uses: Collection[Used]) -> list[Used]:
        """The uses that are too large together with ``new``: those of the same address, or all; else none."""
        if new.address:
            same = [use for use in uses if use.address == new.address]
            if sum(use.size for use in same) > self.by_address:
                return same
        return list(uses) if sum(use.size for use in uses) > self.in_all else []


def address_of(client: Peer, server: Peer) -> str:
    """The address that counts as one client. Empty for a client on this machine: it may be the proxy, which serves
    many.

    A connection from this machine has the same address at both ends, and no other machine can open such a one.
    """
    if client is None or server is None or client[0] == server[0]:
        return ""
    if ":" in client[0]:
        # A provider gives each customer a network of this size, not a single address.
        return str(IPv6Network((client[0], 64), strict=False))
    return client[0]
