"""Corrects uvicorn's WebSocket connection. It reads uvicorn's state, so ``pyproject.toml`` pins uvicorn."""

from typing import Any

from uvicorn.protocols.utils import ClientDisconnected
from uvicorn.protocols.websockets.websockets_sansio_impl import WebSocketsSansIOProtocol


class WebSocketConnection(WebSocketsSansIOProtocol):
    """uvicorn's WebSocket connection, with corrections for one that is closing."""

    async def send(self, message: Any) -> None:
        """Send ``message``, or raise ClientDisconnected if the connection has been closed.

        Uvicorn would log an error after each refused handshake, and for a message after it closed by itself.
        """
        if self.close_sent:
            raise ClientDisconnected
        await super().send(message)
        self.handshake_complete |= self.close_sent

    def shutdown(self) -> None:
        """Shut the connection down, even if the client has just closed it. Uvicorn would raise an error then."""
        self.close_sent |= self.transport.is_closing()
        super().shutdown()
