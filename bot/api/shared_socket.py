"""The socket on which all members of a group on one machine accept connections."""

import asyncio
import socket
from dataclasses import dataclass, field

from bot.api.server import HttpServer
from bot.webhooks.endpoint import LaggingMember

_POLL_SECONDS = 0.02


@dataclass(frozen=True, slots=True)
class SharedSocket:
    """A socket on which all members accept connections, so a dead or frozen one gets none. Unlike behind a proxy, they
    see the address of the client. ``token``: the terminal's. ``dashboard``: a second such socket.
    """

    listening: socket.socket
    token: str = field(repr=False)
    dashboard: socket.socket | None = None

    async def serve(self, server: HttpServer, member: LaggingMember | None) -> None:
        """Until ``server`` is told to exit. A member that still copies the log leaves the requests to the others."""
        # A connection that stays open would bring its next request to a member that has frozen since.
        server.config.headers.append(("connection", "close"))
        while member is not None and member.starting:
            if server.should_exit:
                return
            await asyncio.sleep(_POLL_SECONDS)
        with self.listening.dup() as own:
            await server.serve(sockets=[own])
