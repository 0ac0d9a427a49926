"""Which path leads to which handler. Contains no other logic."""

from dataclasses import dataclass

from starlette.routing import BaseRoute, Route
from starlette.types import ASGIApp, Receive, Scope, Send

from bot.api.health import Health
from bot.api.operator import Operator
from bot.webhooks.endpoint import WebhookEndpoint

WEBHOOKS = "/webhooks"


def routes(health: Health, operator: Operator) -> list[BaseRoute]:
    """The routes of the Starlette application: all but webhooks, see ``Router``."""
    return [
        Route("/livez", health.live),
        Route("/readyz", health.ready),
        Route("/metrics", health.metrics),
        Route("/operator", operator.answer, methods=["POST"]),
    ]


@dataclass(frozen=True, slots=True)
class Router:
    """``/webhooks`` directly to ``endpoint``, all else to ``rest``: a router in between costs a third of the speed."""

    endpoint: WebhookEndpoint
    rest: ASGIApp

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        deliveries = scope["type"] == "http" and scope["path"] == WEBHOOKS
        await (self.endpoint if deliveries else self.rest)(scope, receive, send)
