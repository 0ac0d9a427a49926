"""A harness that connects the HTTP router and all its endpoints to fakes that a test can inspect."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from prometheus_client import CollectorRegistry
from starlette.applications import Starlette

from bot.api.health import Check, HealthEndpoints
from bot.api.operator import OperatorEndpoint
from bot.api.routes import WebhookRouter, build_operator_routes
from bot.basics.vocabulary import DAY, Duration
from bot.record.entry import Proposal
from bot.webhooks.client_limits import ClientQuota
from bot.webhooks.endpoint import BODY_MEMORY_QUOTA, MAX_BODY_BYTES, WebhookEndpoint, WebhookSettings
from bot.webhooks.metrics import RequestMetrics
from bot.webhooks.request_body import BodyMemoryLimiter
from bot.webhooks.translate import Texts, TranslatedDelivery
from tests.webhooks.deliveries import OLD_SECRET, SECRET

TOKEN = "a token nobody may see"
"""The operator's token, which must not appear in any response or log."""


@dataclass
class EndpointHarness:
    """Builds the HTTP endpoints on fakes that record the proposed log entries and the operator's commands."""

    committed: list[Proposal] = field(default_factory=list)
    spoken: list[Mapping[str, Any]] = field(default_factory=list)
    """The operator's commands that were received."""
    checks: dict[str, Callable[[], Check]] = field(default_factory=dict)
    fail: Exception | None = None
    """If it is set, every proposal and every operator's command raises this error."""
    hang: bool = False
    """Whether a proposal waits forever instead of being committed."""
    listed: bool = True
    """Whether the policy lists the owner, so that webhooks are accepted."""
    body_limit: int = MAX_BODY_BYTES
    body_timeout: Duration = DAY
    commit_timeout: Duration = DAY
    rest_timeout: Duration = Duration(20)
    memory: ClientQuota = BODY_MEMORY_QUOTA
    registry: CollectorRegistry = field(default_factory=CollectorRegistry)

    async def propose(self, proposal: Proposal) -> None:
        if self.fail:
            raise self.fail
        if self.hang:
            await asyncio.Event().wait()
        self.committed.append(proposal)

    async def speak(self, act: Mapping[str, Any]) -> Mapping[str, Any]:
        """Record an operator's command, or raise ``fail``."""
        if self.fail:
            raise self.fail
        self.spoken.append(act)
        return {"cause": "operator:1"}

    def endpoint(self, propose: Callable[[Proposal], Awaitable[object]] | None = None) -> WebhookEndpoint:
        """Return a webhook endpoint with the harness's limits. It commits through ``propose`` if that is given."""
        hook = WebhookSettings(
            42, (SECRET, OLD_SECRET), self.body_limit, self.body_timeout, self.commit_timeout, self.rest_timeout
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

    def admits(self, webhook: TranslatedDelivery) -> bool:
        return self.listed

    def build_router(self) -> WebhookRouter:
        """Return the ASGI application with the webhook, health and operator endpoints."""
        health, operator = (HealthEndpoints(self.checks, self.registry), OperatorEndpoint(TOKEN, self.speak))
        return WebhookRouter(self.endpoint(), Starlette(routes=build_operator_routes(health, operator)))

    def read_webhook_counter(self, event: str, outcome: str) -> float | None:
        """Return the value of ``ecos_webhooks_total`` for this event and outcome, or None if there is no such
        sample.
        """
        labels = {"event": event, "outcome": outcome}
        return self.registry.get_sample_value("ecos_webhooks_total", labels)
