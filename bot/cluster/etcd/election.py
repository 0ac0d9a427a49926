"""Elects the leader: the replica that wrote the leader's key, with its lease, in the transaction that started the term.

A replica campaigns when the key is gone. It also campaigns when the key names it but is not held by its
lease, as after a restart or a leadership transfer.
"""

import asyncio
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from secrets import token_hex
from time import monotonic, time

from bot.basics.errors import EcosError
from bot.basics.vocabulary import Instant, ReplicaId
from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.gateway import TRANSACTION_PATH, EtcdGateway, LeaseGone
from bot.cluster.etcd.keys import ABSENT_KEY, build_transaction, get_first_or_absent
from bot.cluster.etcd.layout import LEADER_KEY, EtcdEntry
from bot.cluster.etcd.mirror import LogMirror, wait_for_event
from bot.log.errors import NoLeader, NotCommitted
from bot.log.port import TERM_STARTED, Fence

LEASE_RENEWAL_SECONDS = 0.5
"""The time between two renewals of the lease."""
RESIGN_TIMEOUT_SECONDS = 2.0
"""How long a replica tries to give its lease back. If that fails, the lease expires."""


@dataclass(frozen=True, slots=True)
class EtcdTimeouts:
    """The time limits of the etcd engine, in seconds."""

    lease: int = 3
    """The time to live of the leader's lease."""
    timeout: float = 4.0
    """The time until a call gives up, and until a leader that cannot reach etcd steps down."""
    fresh: float = 0.5
    """The greatest age of an answer that still confirms leadership."""
    abandoned: float = 60.0
    """The time until texts that were sent without their batch are deleted."""


class EtcdElection:
    """Campaigns for leadership through etcd, and renews the lease while this replica leads."""

    def __init__(
        self,
        gateway: EtcdGateway,
        mirror: LogMirror,
        replica: ReplicaId,
        now: Callable[[], Instant],
        timeouts: EtcdTimeouts,
    ) -> None:
        self.fence: Fence | None = None
        self.listeners: list[Callable[[], None]] = []
        self.leading = asyncio.Event()
        """An event that is set while this replica leads."""
        self._gateway = gateway
        self._keys = gateway.keys
        self._mirror = mirror
        self._replica = replica
        self._now = now
        self._timeouts = timeouts
        self._lease_id = 0
        self._pending_claims = 0
        self._successor: ReplicaId | None = None
        self._wakeup = asyncio.Event()
        mirror.on_change = self._update_fence

    @property
    def leader(self) -> ReplicaId | None:
        """The current leader, or None if there is none or this replica's knowledge is out of date."""
        named_replica = ReplicaId(self._mirror.leader_key.value.decode())
        if self.fence is None and (named_replica == self._replica or self._is_out_of_date):
            return None
        return named_replica or None

    async def run(self) -> None:
        """Renew the lease as the leader, or campaign when that is allowed, until cancelled."""
        await self._mirror.ready.wait()
        while True:
            self._wakeup.clear()
            try:
                if self.fence is not None:
                    await self._maintain_leadership()
                elif self._can_campaign:
                    await self._campaign()
            except NoLeader, LeaseGone:
                self.step_down()
            await wait_for_event(self._wakeup, LEASE_RENEWAL_SECONDS)

    async def claim_leadership(self) -> Fence:
        """Campaign even against a current leader until this replica leads, and return its fencing token."""
        self._pending_claims += 1
        try:
            await self._mirror.catch_up()
            while self.fence is None:
                self._wakeup.set()
                await self.leading.wait()
            return self.fence
        finally:
            self._pending_claims -= 1

    async def confirm_leadership(self, fence: Fence) -> None:
        """Confirm with etcd that the term of ``fence`` still leads, or raise ``NotCommitted``.

        An answer may have waited in the socket while this process was frozen, so a late answer does not
        count. The wall clock is read too, since the other clocks stand still while the machine sleeps.
        """
        deadline = monotonic() + self._timeouts.timeout
        read = build_transaction([self._keys.build_get(LEADER_KEY)])
        while fence == self.fence:
            started_monotonic, started_wall_clock = monotonic(), time()
            (leader,) = self._keys.parse_get_results(
                await self._gateway.call(TRANSACTION_PATH, read, deadline - started_monotonic)
            )
            if fence != self.fence or get_first_or_absent(leader).revision != self._mirror.term_start_revision:
                break
            if max(monotonic() - started_monotonic, time() - started_wall_clock) <= self._timeouts.fresh:
                return
        raise NotCommitted(f"term {fence.term} does not lead any more")

    def transfer_leadership(self, to: ReplicaId) -> None:
        """Schedule a transfer of leadership to the replica ``to``, if this replica leads."""
        if self.fence is not None and to != self._replica:
            self._successor = to
            self._wakeup.set()

    def step_down(self) -> int:
        """Stop leading, and return the id of the lease, which is not renewed any more."""
        lease, self._lease_id = self._lease_id, 0
        self._update_fence()
        return lease

    async def resign(self) -> None:
        """Step down and try to revoke the lease, so that another replica can lead at once."""
        if lease := self.step_down():
            with suppress(EcosError):
                await self._gateway.call("lease/revoke", {"ID": str(lease)}, RESIGN_TIMEOUT_SECONDS)

    @property
    def _is_out_of_date(self) -> bool:
        """Whether the ledger has not been in sync with etcd for longer than the timeout."""
        return monotonic() - self._mirror.synced_at > self._timeouts.timeout

    @property
    def _can_campaign(self) -> bool:
        leader = self._mirror.leader_key
        return leader is ABSENT_KEY or leader.value.decode() == self._replica or self._pending_claims > 0

    def _update_fence(self) -> None:
        """Derive ``fence`` from the leader's key, call the listeners if it changed, and trigger a campaign if
        one is due.
        """
        leader = self._mirror.leader_key
        is_leader = self._lease_id and (leader.lease, leader.revision) == (
            self._lease_id,
            self._mirror.term_start_revision,
        )
        fence = Fence(self._mirror.term, self._replica) if is_leader else None
        if fence != self.fence:
            self.fence, self._successor = fence, None
            (self.leading.set if is_leader else self.leading.clear)()
            for listener in self.listeners:
                listener()
        if fence is None and self._can_campaign:
            self._wakeup.set()

    async def _campaign(self) -> None:
        """Try once to become the leader, by writing the leader's key and the start of a term in one transaction."""
        await self._mirror.catch_up()
        if not self._can_campaign:
            return
        unchanged = self._keys.require_revision(LEADER_KEY, self._mirror.leader_key.revision)
        granted = await self._gateway.call("lease/grant", {"TTL": self._timeouts.lease})
        self._lease_id = int(granted["ID"])
        term_start = Batch(token_hex(8), [EtcdEntry(TERM_STARTED, self._replica, b"", self._now())])
        put_leader = self._keys.build_put(LEADER_KEY, self._replica.encode(), self._lease_id)
        if not await self._mirror.commit_batch(term_start, lambda _: None, [unchanged], [put_leader]):
            await self.resign()

    async def _maintain_leadership(self) -> None:
        """Renew the lease, unless leadership is to be transferred or this replica is out of date and must resign."""
        timeout = self._timeouts.timeout
        if successor := self._successor:
            still_leader = self._keys.require_revision(LEADER_KEY, self._mirror.term_start_revision)
            offer = self._keys.build_put(LEADER_KEY, successor.encode(), self.step_down())
            await self._gateway.call(TRANSACTION_PATH, build_transaction([offer], [still_leader]), timeout)
        elif self._is_out_of_date:  # for example, its disk hangs
            await self.resign()
        else:
            renewal = await self._gateway.call("lease/keepalive", {"ID": str(self._lease_id)}, timeout)
            if int(renewal.get("TTL", 0)) <= 0:
                self.step_down()
