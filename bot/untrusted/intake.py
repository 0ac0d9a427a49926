"""Gets webhooks into the log of a PBFT group.

GitHub lists a delivery only once it is answered, and the replicas check it against that list. So a member answers
first and proposes afterwards. The executor proposes what is lost in between, or what a liar has dropped.
"""

import asyncio
from collections import deque
from collections.abc import Callable
from contextlib import suppress

import structlog

from bot.cluster.outcome import Overloaded
from bot.cluster.port import Log
from bot.errors import Outage
from bot.github.port import GitHub
from bot.github.reconcile import Attempt
from bot.record.entry import Proposal
from bot.record.payload import cause_of
from bot.replica import Replica
from bot.untrusted.deliveries import Deliveries
from bot.untrusted.review import REPEATED
from bot.untrusted.times import Times
from bot.vocabulary import DeliveryId, Instant
from bot.webhooks.door import Door
from bot.webhooks.translate.table import handles

WAITING = 1_000
"""Webhooks that are answered and not committed yet. Further ones get 503."""
TRIES = 5
"""Of the executor, for a webhook that the log lacks."""

log = structlog.get_logger()


class Intake:
    def __init__(self, agreed: Log, replica: Replica) -> None:
        self._log, self._replica = agreed, replica
        self._waiting: dict[str, asyncio.Task[None]] = {}

    async def take(self, proposal: Proposal) -> None:
        """Returns before it is committed. Raises Overloaded."""
        if proposal.key in self._waiting or self._replica.received(proposal.key):
            return
        if len(self._waiting) >= WAITING:
            raise Overloaded(f"{WAITING} webhooks wait for the group")
        self._waiting[proposal.key] = asyncio.create_task(self._propose(proposal))

    async def _propose(self, proposal: Proposal) -> None:
        try:
            await self._log.append([proposal])
        except Outage as outage:
            if str(outage) != REPEATED:
                log.warning("webhook not committed", key=proposal.key, why=str(outage))
        finally:
            del self._waiting[proposal.key]


class Sweeper:
    """The executor's part. It passes to its own ``door`` each delivery that GitHub lists and the log lacks."""

    def __init__(
        self, replica: Replica, github: GitHub, door: Door, now: Callable[[], Instant], times: Times
    ) -> None:
        self._replica, self._door, self._times = replica, door, times
        self._deliveries = Deliveries(github, self._appeared)
        self._since = Instant(
            (replica.state.reconciled or replica.state.recorded_at or now()) - 1_000
        )
        self._listed: deque[tuple[Attempt, int]] = deque()

    @property
    def trouble(self) -> str | None:
        return self._deliveries.trouble

    async def find(self, delivery: DeliveryId) -> tuple[str, bytes] | None:
        return await self._deliveries.find(delivery, self._times.listed)

    async def run(self) -> None:
        """The replicas get at least one period to commit a delivery by themselves."""
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self._deliveries.run(self._times.poll, self._times.sweep))
            while True:
                due = len(self._listed)
                await asyncio.sleep(self._times.sweep)
                for _ in range(due):
                    await self._sweep(*self._listed.popleft())

    def _appeared(self, attempt: Attempt) -> None:
        """Whatever the answer to it was: that may be a lie, too."""
        if attempt.at >= self._since and handles(attempt.event, attempt.action):
            self._listed.append((attempt, 1))

    async def _sweep(self, attempt: Attempt, tries: int) -> None:
        if self._replica.received(cause_of(self._replica.app_id, attempt.delivery)):
            return
        with suppress(Outage):  # it is tried again, and in the end left to ReconcileWorker
            found = await self.find(attempt.delivery)
            if (
                found is None
                or (await self._door.receive(found[0], attempt.delivery, found[1])).status != 202
            ):
                return
        if tries < TRIES:
            self._listed.append((attempt, tries + 1))
