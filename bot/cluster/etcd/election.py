"""Who leads: the replica that wrote the leader's key, with its lease, in the transaction that started the term.

A replica campaigns when the key is gone, or names it without being its own: after a restart or a hand-over.
"""

import asyncio
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from secrets import token_hex
from time import monotonic, time

from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.gateway import TXN, Gateway, LeaseGone
from bot.cluster.etcd.keys import ABSENT, only, transaction
from bot.cluster.etcd.layout import LEADER, Row
from bot.cluster.etcd.mirror import Mirror, rest
from bot.errors import EcosError
from bot.log.outcome import NoLeader, NotCommitted
from bot.log.port import TERM_STARTED, Fence
from bot.vocabulary import Instant, ReplicaId

RENEW = 0.5
"""Seconds between renewals of the lease."""
RESIGN = 2.0
"""Seconds that a replica tries to give its lease back. Otherwise the lease expires."""


@dataclass(frozen=True, slots=True)
class Pace:
    """Seconds. ``timeout``: until a call gives up, and a leader without etcd steps down. ``fresh``: the age of an
    answer that still confirms the lead. ``abandoned``: until texts that were sent without their batch are deleted.
    """

    lease: int = 3
    timeout: float = 4.0
    fresh: float = 0.5
    abandoned: float = 60.0


class Election:
    def __init__(
        self,
        gateway: Gateway,
        mirror: Mirror,
        replica: ReplicaId,
        now: Callable[[], Instant],
        pace: Pace,
    ) -> None:
        self.fence: Fence | None = None
        self.listeners: list[Callable[[], None]] = []
        self.leading = asyncio.Event()
        self._gateway = gateway
        self._keys = gateway.keys
        self._mirror = mirror
        self._replica = replica
        self._now = now
        self._pace = pace
        self._lease = 0
        self._claims = 0
        self._successor: ReplicaId | None = None
        self._due = asyncio.Event()
        mirror.changed = self._review

    @property
    def leader(self) -> ReplicaId | None:
        named = ReplicaId(self._mirror.leader.value.decode())
        if self.fence is None and (named == self._replica or self._out_of_date):
            return None
        return named or None

    async def run(self) -> None:
        await self._mirror.ready.wait()
        while True:
            self._due.clear()
            try:
                if self.fence is not None:
                    await self._keep()
                elif self._may_campaign:
                    await self._campaign()
            except (NoLeader, LeaseGone):
                self.step_down()
            await rest(self._due, RENEW)

    async def claim(self) -> Fence:
        self._claims += 1
        try:
            await self._mirror.catch_up()
            while self.fence is None:
                self._due.set()
                await self.leading.wait()
            return self.fence
        finally:
            self._claims -= 1

    async def confirm(self, fence: Fence) -> None:
        """An answer may have waited in the socket while this process was frozen, so a late one does not count.

        The machine's own clock is read too: the others stand still while it sleeps.
        """
        deadline = monotonic() + self._pace.timeout
        read = transaction([self._keys.get(LEADER)])
        while fence == self.fence:
            began, asked_at = monotonic(), time()
            (leader,) = self._keys.found(await self._gateway.call(TXN, read, deadline - began))
            if fence != self.fence or only(leader).revision != self._mirror.opened:
                break
            if max(monotonic() - began, time() - asked_at) <= self._pace.fresh:
                return
        raise NotCommitted(f"term {fence.term} does not lead any more")

    def hand_over(self, to: ReplicaId) -> None:
        if self.fence is not None and to != self._replica:
            self._successor = to
            self._due.set()

    def step_down(self) -> int:
        """Returns the lease, which is not renewed any more."""
        lease, self._lease = self._lease, 0
        self._review()
        return lease

    async def resign(self) -> None:
        if lease := self.step_down():
            with suppress(EcosError):
                await self._gateway.call("lease/revoke", {"ID": str(lease)}, RESIGN)

    @property
    def _out_of_date(self) -> bool:
        return monotonic() - self._mirror.current_at > self._pace.timeout

    @property
    def _may_campaign(self) -> bool:
        leader = self._mirror.leader
        return leader is ABSENT or leader.value.decode() == self._replica or self._claims > 0

    def _review(self) -> None:
        leader = self._mirror.leader
        own = self._lease and (leader.lease, leader.revision) == (self._lease, self._mirror.opened)
        fence = Fence(self._mirror.term, self._replica) if own else None
        if fence != self.fence:
            self.fence, self._successor = fence, None
            (self.leading.set if own else self.leading.clear)()
            for changed in self.listeners:
                changed()
        if fence is None and self._may_campaign:
            self._due.set()

    async def _campaign(self) -> None:
        await self._mirror.catch_up()
        if not self._may_campaign:
            return
        unchanged = self._keys.written_at(LEADER, self._mirror.leader.revision)
        granted = await self._gateway.call("lease/grant", {"TTL": self._pace.lease})
        self._lease = int(granted["ID"])
        opening = Batch(token_hex(8), [Row(TERM_STARTED, self._replica, b"", self._now())])
        lead = self._keys.put(LEADER, self._replica.encode(), self._lease)
        if not await self._mirror.commit(opening, lambda _: None, [unchanged], [lead]):
            await self.resign()

    async def _keep(self) -> None:
        timeout = self._pace.timeout
        if successor := self._successor:
            own = self._keys.written_at(LEADER, self._mirror.opened)
            offer = self._keys.put(LEADER, successor.encode(), self.step_down())
            await self._gateway.call(TXN, transaction([offer], [own]), timeout)
        elif self._out_of_date:  # for example, its disk hangs
            await self.resign()
        else:
            left = await self._gateway.call("lease/keepalive", {"ID": str(self._lease)}, timeout)
            if int(left.get("TTL", 0)) <= 0:
                self.step_down()
