"""Which path leads to which handler. Contains no other logic."""

from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from starlette.routing import BaseRoute, Route
from starlette.types import ASGIApp, Receive, Scope, Send

from bot.api.event_stream import Stream
from bot.api.health import Health
from bot.api.operation import Operation
from bot.api.operator import Operator
from bot.api.rpc.server import Endpoint, Run
from bot.frozen import dataclass
from bot.messaging.service import Messaging
from bot.webhooks.endpoint import WebhookEndpoint

WEBHOOKS = "/webhooks"


def routes(health: Health, operator: Operator) -> list[BaseRoute]:
    """Those for the operator. For webhooks, see ``Router``."""
    return [
        Route("/livez", health.live),
        Route("/readyz", health.ready),
        Route("/metrics", health.metrics),
        Route("/operator", operator.answer, methods=["POST"]),
    ]


def messaging_routes(
    messaging: Messaging, operator: Operator, operations: Iterable[Operation[Any, Any]], run: Run
) -> tuple[list[BaseRoute], Callable[[], None]]:
    """Those for other programs, and a function that ends their waiting requests, so that the server can stop."""
    caller = partial(messaging.tokens.caller, from_terminal=operator.sent)
    stream = Stream(messaging.feed, messaging.access, caller, messaging.group)
    endpoint = Endpoint(operations, run, caller, messaging.group)

    def close() -> None:
        stream.close()
        for dispatcher in messaging.dispatchers.values():
            dispatcher.close()

    return [
        Route("/events", stream, methods=["GET"]),
        Route("/rpc", endpoint.answer, methods=["POST"]),
    ], close


@dataclass(frozen=True, slots=True)
class Router:
    """``/webhooks`` directly to ``endpoint``, all else to ``rest``: a router in between costs a third of the speed."""

    endpoint: WebhookEndpoint
    rest: ASGIApp

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        is_webhook = scope["type"] == "http" and scope["path"] == WEBHOOKS
        if is_webhook:
            await self.endpoint(scope, receive, send)
        else:
            await self.rest(scope, receive, send)
