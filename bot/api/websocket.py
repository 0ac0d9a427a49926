"""uvicorn's WebSocket connection, with corrections for one that is closing."""

from typing import Any

from uvicorn.protocols.utils import ClientDisconnected
from uvicorn.protocols.websockets.websockets_sansio_impl import WebSocketsSansIOProtocol


class WebSocketConnection(WebSocketsSansIOProtocol):
    async def send(self, message: Any) -> None:
        """Uvicorn would log an error after each refused handshake, and for a message after it closed by itself."""
        if self.close_sent:
            raise ClientDisconnected
        await super().send(message)
        self.handshake_complete |= self.close_sent

    def shutdown(self) -> None:
        """Uvicorn would raise if the client has just closed."""
        self.close_sent |= self.transport.is_closing()
        super().shutdown()
