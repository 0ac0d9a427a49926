"""Maps the paths of the HTTP server to their handlers. It contains no other logic."""

from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from starlette.routing import BaseRoute, Route
from starlette.types import ASGIApp, Receive, Scope, Send

from bot.api.event_stream import EventStreamEndpoint
from bot.api.health import HealthEndpoints
from bot.api.operation import Operation
from bot.api.operator import OperatorEndpoint
from bot.api.rpc.server import OperationRunner, RpcEndpoint
from bot.api.rpc.version_guard import VersionGuard
from bot.basics.record import Record
from bot.messaging.service import MessagingService
from bot.webhooks.endpoint import WebhookEndpoint

WEBHOOKS_PATH = "/webhooks"


def build_operator_routes(health: HealthEndpoints, operator: OperatorEndpoint) -> list[BaseRoute]:
    """Return the routes for the operator: health checks, metrics and ``/operator``.

    Webhooks are routed by ``WebhookRouter`` instead.
    """
    return [
        Route("/livez", health.serve_liveness),
        Route("/readyz", health.serve_readiness),
        Route("/metrics", health.serve_metrics),
        Route("/operator", operator.handle_request, methods=["POST"]),
    ]


def build_messaging_routes(
    messaging: MessagingService,
    operator: OperatorEndpoint,
    operations: Iterable[Operation[Any, Any]],
    run_operation: OperationRunner,
    versions: VersionGuard,
) -> tuple[list[BaseRoute], Callable[[], None]]:
    """Return the routes for API clients, and a callback that ends their waiting requests so that the server
    can stop.
    """
    authenticate = partial(messaging.tokens.authenticate, from_terminal=operator.is_from_terminal)
    stream = EventStreamEndpoint(messaging.feed, messaging.access, authenticate, messaging.group)
    endpoint = RpcEndpoint(operations, run_operation, authenticate, messaging.group, versions)

    def end_waiting_requests() -> None:
        stream.close()
        for dispatcher in messaging.dispatchers.values():
            dispatcher.close()

    return [
        Route("/events", stream, methods=["GET"]),
        Route("/rpc", endpoint.handle_request, methods=["POST"]),
    ], end_waiting_requests


class WebhookRouter(Record):
    """An ASGI app that sends ``/webhooks`` directly to ``endpoint``, and all other requests to ``rest``.

    A general router in front of the webhooks would cost a third of the speed.
    """

    endpoint: WebhookEndpoint
    rest: ASGIApp

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        is_webhook = scope["type"] == "http" and scope["path"] == WEBHOOKS_PATH
        if is_webhook:
            await self.endpoint(scope, receive, send)
        else:
            await self.rest(scope, receive, send)
