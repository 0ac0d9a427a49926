"""Gets webhooks into the log of a PBFT group.

GitHub lists a delivery only once it is answered, and the replicas check it against that list. So a member answers
first and proposes afterwards. The executor proposes what is lost in between, or what a liar has dropped.
"""

import asyncio
from collections import defaultdict
from collections.abc import Callable

import structlog

from bot.cluster.untrusted.deliveries import Deliveries
from bot.cluster.untrusted.review import REPEATED
from bot.cluster.untrusted.times import Times
from bot.errors import Outage
from bot.github.port import GitHub
from bot.github.reconcile import DeliveryAttempt
from bot.log.outcome import OutcomeUnknown, Overloaded
from bot.log.port import Log
from bot.record.entry import Proposal
from bot.record.payload import make_webhook_cause
from bot.replica import Replica
from bot.vocabulary import Instant
from bot.webhooks.endpoint import WebhookEndpoint
from bot.webhooks.translate.table import has_translator

WAITING = 1_000
"""Webhooks that are answered and not committed yet. Further ones get 503."""
TRIES = 15
"""Of the executor, for a webhook that the log lacks. The pause doubles, so they last as long as GitHub keeps it."""

log = structlog.get_logger()


class Intake:
    def __init__(self, agreed: Log, replica: Replica) -> None:
        self._log, self._replica = agreed, replica
        self._waiting: dict[str, asyncio.Task[None]] = {}

    async def take(self, proposal: Proposal) -> None:
        """Returns before it is committed. Raises Overloaded."""
        if proposal.key in self._waiting or self._replica.has_received(proposal.key):
            return
        if len(self._waiting) >= WAITING:
            raise Overloaded(f"{WAITING} webhooks wait for the group")
        self._waiting[proposal.key] = asyncio.create_task(self._propose(proposal))

    async def _propose(self, proposal: Proposal) -> None:
        try:
            await self._log.append([proposal])
        except OutcomeUnknown:
            why = "GitHub does not list it yet, or too few members are up"
            log.warning("webhook not committed yet", key=proposal.key, why=why)
        except Outage as outage:
            if str(outage) != REPEATED:
                log.warning("webhook not committed", key=proposal.key, why=str(outage))
        finally:
            del self._waiting[proposal.key]


class Sweeper:
    """The executor's part. It passes to ``endpoint`` each delivery that GitHub lists and the log lacks.

    ``endpoint`` must have an ``Intake`` of its own: forged webhooks can fill that of the public one.
    """

    def __init__(
        self,
        replica: Replica,
        github: GitHub,
        endpoint: WebhookEndpoint,
        now: Callable[[], Instant],
        times: Times,
    ) -> None:
        self._replica, self._endpoint, self._times = replica, endpoint, times
        self.deliveries = Deliveries(github, self._appeared, times.listed)
        replica.on_delivery_fetched = self.deliveries.learn
        state = replica.state
        self._since = Instant((state.reconciled or state.recorded_at or now()) - 1_000)
        self._round = 0
        self._due = defaultdict[int, list[tuple[DeliveryAttempt, int]]](list)

    async def run(self) -> None:
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self.deliveries.run(self._times.poll, self._times.sweep))
            while True:
                await asyncio.sleep(self._times.sweep)
                self._round += 1
                for attempt, tries in self._due.pop(self._round, ()):
                    if await self._tried(attempt, tries) and tries < TRIES:
                        self._due[self._round + 2**tries].append((attempt, tries + 1))

    def _appeared(self, attempt: DeliveryAttempt) -> None:
        """Whatever the answer to it was: that may be a lie, too. The replicas get a whole period to commit it."""
        if attempt.at >= self._since and has_translator(attempt.event, attempt.action):
            self._due[self._round + 2].append((attempt, 0))

    async def _tried(self, attempt: DeliveryAttempt, tries: int) -> bool:
        """False if there is nothing to do: it is in the log, ecos ignores it, or ``CatchUp`` gets it."""
        cause = make_webhook_cause(self._replica.app_id, attempt.delivery)
        if self._replica.is_accounted_for(cause) or cause in self._replica.state.missed:
            return False
        if tries:
            log.warning("a webhook is still not in the log", key=cause, tries=tries)
        try:
            payload = await self.deliveries.payload(attempt)
            return (
                await self._endpoint.receive_delivery(attempt.event, attempt.delivery, payload)
            ).status == 202
        except Outage as outage:
            log.warning("webhook not committed", key=cause, why=str(outage))
            return True
