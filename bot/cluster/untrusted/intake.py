"""Gets webhooks into the log of a PBFT group.

GitHub lists a delivery only once it is answered, and the replicas check it against that list. So a member
answers first and proposes afterwards. The executor proposes the webhooks that are lost in between, or that a
liar has dropped.
"""

import asyncio
from collections import defaultdict
from collections.abc import Callable

import structlog

from bot.basics.backoff import compute_backoff
from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant
from bot.cluster.untrusted.deliveries import DeliveryCache
from bot.cluster.untrusted.review import DUPLICATE_REFUSAL
from bot.cluster.untrusted.timeouts import PbftTimeouts
from bot.github.port import GitHub
from bot.github.reconcile import DeliveryAttempt
from bot.log.errors import OutcomeUnknown, Overloaded
from bot.log.port import Log
from bot.record.entry import Proposal
from bot.record.payload import make_webhook_cause
from bot.replica.assembly import Replica
from bot.webhooks.endpoint import WebhookEndpoint
from bot.webhooks.translate.table import has_translator

MAX_PENDING_WEBHOOKS = 1_000
"""How many webhooks may be answered and not committed yet. Further webhooks get status 503."""
MAX_RECOVERY_TRIES = 15
"""How often the executor tries to propose a webhook that the log lacks.

The pause doubles each time, so the tries last as long as GitHub keeps the webhook.
"""

log = structlog.get_logger()


class WebhookIntake:
    """Proposes webhooks in the background, so that GitHub gets its answer before they are committed."""

    def __init__(self, group_log: Log, replica: Replica) -> None:
        self._log, self._replica = group_log, replica
        self._pending_tasks: dict[str, asyncio.Task[None]] = {}

    async def enqueue(self, proposal: Proposal) -> None:
        """Start proposing a webhook unless it is known, and return before it is committed. Raises Overloaded."""
        if proposal.key in self._pending_tasks or self._replica.has_received(proposal.key):
            return
        if len(self._pending_tasks) >= MAX_PENDING_WEBHOOKS:
            raise Overloaded(f"{MAX_PENDING_WEBHOOKS} webhooks wait for the group")
        self._pending_tasks[proposal.key] = asyncio.create_task(self._propose_webhook(proposal))

    async def _propose_webhook(self, proposal: Proposal) -> None:
        try:
            await self._log.append([proposal])
        except OutcomeUnknown:
            reason = "GitHub does not list it yet, or too few members are up"
            log.warning("webhook not committed yet", key=proposal.key, why=reason)
        except Outage as outage:
            if str(outage) != DUPLICATE_REFUSAL:
                log.warning("webhook not committed", key=proposal.key, why=str(outage))
        finally:
            del self._pending_tasks[proposal.key]


class MissedWebhookSweeper:
    """Runs on the executor, and passes to ``endpoint`` each delivery that GitHub lists and the log lacks.

    ``endpoint`` must have a ``WebhookIntake`` of its own, since forged webhooks can fill that of the public
    endpoint.
    """

    def __init__(
        self,
        replica: Replica,
        github: GitHub,
        endpoint: WebhookEndpoint,
        now: Callable[[], Instant],
        timeouts: PbftTimeouts,
    ) -> None:
        self._replica, self._endpoint, self._timeouts = replica, endpoint, timeouts
        self.deliveries = DeliveryCache(github, self._schedule_delivery_check, timeouts.listed)
        replica.on_delivery_fetched = self.deliveries.add_delivery
        state = replica.state
        self._since = Instant((state.reconciled_until or state.recorded_at or now()) - 1_000)
        self._tick_count = 0
        self._due_by_tick = defaultdict[int, list[tuple[DeliveryAttempt, int]]](list)

    async def run(self) -> None:
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self.deliveries.run(self._timeouts.poll, self._timeouts.sweep))
            while True:
                await asyncio.sleep(self._timeouts.sweep)
                self._tick_count += 1
                for attempt, tries in self._due_by_tick.pop(self._tick_count, ()):
                    if await self._try_to_recover(attempt, tries) and tries < MAX_RECOVERY_TRIES:
                        due_tick = self._tick_count + compute_backoff(1, tries)
                        self._due_by_tick[due_tick].append((attempt, tries + 1))

    def _schedule_delivery_check(self, attempt: DeliveryAttempt) -> None:
        """Schedule a check whether a newly listed delivery has reached the log.

        The status with which the delivery was answered is ignored, since that may be a lie too. The replicas
        get a whole period to commit it.
        """
        if attempt.at >= self._since and has_translator(attempt.event, attempt.action):
            self._due_by_tick[self._tick_count + 2].append((attempt, 0))

    async def _try_to_recover(self, attempt: DeliveryAttempt, tries: int) -> bool:
        """Pass a missing delivery to the endpoint, and return whether it should be checked again later.

        Returns False if there is nothing to do: the delivery is in the log, ecos ignores it, or
        ``MissedWebhookFetcher`` gets it.
        """
        cause = make_webhook_cause(self._replica.app_id, attempt.delivery)
        if self._replica.is_accounted_for(cause) or cause in self._replica.state.missed_deliveries:
            return False
        if tries:
            log.warning("a webhook is still not in the log", key=cause, tries=tries)
        try:
            payload = await self.deliveries.load_payload(attempt)
            return (await self._endpoint.receive_delivery(attempt.event, attempt.delivery, payload)).status == 202
        except Outage as outage:
            log.warning("webhook not committed", key=cause, why=str(outage))
            return True
