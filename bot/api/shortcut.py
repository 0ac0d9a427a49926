"""Passes a webhook that arrives in one piece to the door without ASGI, which saves CPU time.

Any other request, and a webhook of which a part is missing, is handled by uvicorn.
"""

import asyncio
from functools import lru_cache

from uvicorn.protocols.http.httptools_impl import STATUS_LINE, HttpToolsProtocol

from bot.api.routes import WEBHOOKS, Router
from bot.webhooks.endpoint import Answer, WebhookEndpoint, headers_of

_URL = WEBHOOKS.encode()
_BROKEN = Answer(500, "broken", "Internal Server Error")


class _Cycle:
    """What a connection reads and sets of uvicorn's ``RequestResponseCycle``, for a request that is complete."""

    body = b""
    more_body = response_started = response_complete = disconnected = False
    message_event = asyncio.Event()  # nothing waits for it

    def __init__(self, scope: object, keep_alive: bool) -> None:
        self.scope = scope
        self.keep_alive = keep_alive


class Shortcut(HttpToolsProtocol):
    """``_held``: the body so far of a webhook that uvicorn has not been told of; only while one piece is parsed."""

    _held: list[bytes] | None = None

    def data_received(self, data: bytes) -> None:
        super().data_received(data)
        if self._held is not None:
            self._release(self._held)

    def on_headers_complete(self) -> None:
        parser = self.parser
        webhook = self.url == _URL and parser.get_method() == b"POST"
        free = (self.cycle is None or self.cycle.response_complete) and not self.flow.write_paused
        if webhook and free and not parser.should_upgrade():
            self._held = []
        else:
            super().on_headers_complete()

    def on_body(self, body: bytes) -> None:
        if self._held is None:
            super().on_body(body)
        else:
            self._held.append(body)

    def on_message_complete(self) -> None:
        if self._held is not None:
            app, headers, body = self.app, dict(self.headers), b"".join(self._held)
            if isinstance(app, Router) and app.endpoint.reads(headers, len(body)):
                self._start(app.endpoint, headers, body)
                return
            self._release(self._held)
        super().on_message_complete()

    def _release(self, held: list[bytes]) -> None:
        self._held = None
        super().on_headers_complete()
        for body in held:
            super().on_body(body)

    def _start(self, endpoint: WebhookEndpoint, headers: dict[bytes, bytes], body: bytes) -> None:
        keep_alive = self.parser.should_keep_alive() and self.parser.get_http_version() != "1.0"
        cycle = _Cycle(self.scope, keep_alive)
        self._held, self.cycle = None, cycle  # type: ignore[assignment]
        self.tasks.add(self.loop.create_task(self._answer(endpoint, headers, body, cycle)))

    async def _answer(
        self, endpoint: WebhookEndpoint, headers: dict[bytes, bytes], body: bytes, cycle: _Cycle
    ) -> None:
        try:
            answer = endpoint.counted(headers, await endpoint.answer(headers, body))
        except BaseException:  # as uvicorn does, also when it cancels the request at its end
            self.logger.exception("Exception while receiving a webhook")
            answer, cycle.keep_alive = _BROKEN, False
        self.tasks.discard(asyncio.current_task(self.loop))  # cheaper than a done callback
        if self.transport.is_closing():
            return
        self.transport.write(
            _response(answer, cycle.keep_alive, *self.server_state.default_headers)
        )
        cycle.response_started = cycle.response_complete = True
        if not cycle.keep_alive:
            self.transport.close()
        self.on_response_complete()


@lru_cache(maxsize=16)
def _response(answer: Answer, keep_alive: bool, *defaults: tuple[bytes, bytes]) -> bytes:
    """``defaults``: uvicorn's headers, of which the date changes once a second."""
    headers = (*defaults, *headers_of(answer, closes=not keep_alive))
    lines = [b"%s: %s\r\n" % header for header in headers]
    return b"".join((STATUS_LINE[answer.status], *lines, b"\r\n", answer.says.encode()))
