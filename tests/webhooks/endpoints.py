"""A router with all its endpoints, joined to lists and callables that a test can look into."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from prometheus_client import CollectorRegistry
from starlette.applications import Starlette

from bot.api.health import Check, HealthEndpoints
from bot.api.operator import OperatorEndpoint
from bot.api.routes import WebhookRouter, build_operator_routes
from bot.record.entry import Proposal
from bot.vocabulary import DAY, Duration
from bot.webhooks.client_limits import Quota
from bot.webhooks.endpoint import (
    BODY_MEMORY_QUOTA,
    MAX_BODY_BYTES,
    WebhookEndpoint,
    WebhookSettings,
)
from bot.webhooks.metrics import RequestMetrics
from bot.webhooks.request_body import BodyMemoryLimiter
from bot.webhooks.translate import Texts, Translated
from tests.webhooks.deliveries import OLD_SECRET, SECRET

TOKEN = "a token nobody may see"


@dataclass
class EndpointHarness:
    """``fail`` is raised by whatever is proposed or spoken; ``hang`` lets a proposal wait for ever."""

    committed: list[Proposal] = field(default_factory=list)
    spoken: list[Mapping[str, Any]] = field(default_factory=list)
    checks: dict[str, Callable[[], Check]] = field(default_factory=dict)
    fail: Exception | None = None
    hang: bool = False
    listed: bool = True
    body_limit: int = MAX_BODY_BYTES
    body_timeout: Duration = DAY
    commit_timeout: Duration = DAY
    rest_timeout: Duration = Duration(20)
    memory: Quota = BODY_MEMORY_QUOTA
    registry: CollectorRegistry = field(default_factory=CollectorRegistry)

    async def propose(self, proposal: Proposal) -> None:
        if self.fail:
            raise self.fail
        if self.hang:
            await asyncio.Event().wait()
        self.committed.append(proposal)

    async def speak(self, act: Mapping[str, Any]) -> Mapping[str, Any]:
        if self.fail:
            raise self.fail
        self.spoken.append(act)
        return {"cause": "operator:1"}

    def endpoint(
        self, propose: Callable[[Proposal], Awaitable[object]] | None = None
    ) -> WebhookEndpoint:
        hook = WebhookSettings(
            42,
            (SECRET, OLD_SECRET),
            self.body_limit,
            self.body_timeout,
            self.commit_timeout,
            self.rest_timeout,
        )
        meters = RequestMetrics(self.registry)
        return WebhookEndpoint(
            hook,
            propose or self.propose,
            self.admits,
            Texts(lambda: bytes(16)),
            meters.count_webhook,
            BodyMemoryLimiter(self.memory),
        )

    def admits(self, webhook: Translated) -> bool:
        return self.listed

    def front(self) -> WebhookRouter:
        health, operator = (
            HealthEndpoints(self.checks, self.registry),
            OperatorEndpoint(TOKEN, self.speak),
        )
        return WebhookRouter(
            self.endpoint(), Starlette(routes=build_operator_routes(health, operator))
        )

    def counted(self, event: str, outcome: str) -> float | None:
        labels = {"event": event, "outcome": outcome}
        return self.registry.get_sample_value("ecos_webhooks_total", labels)
