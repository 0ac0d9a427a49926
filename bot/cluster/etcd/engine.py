"""Implements ``ConsensusEngine`` on etcd.

An append is acknowledged once etcd has committed it and this replica's ledger has it.
"""

import asyncio
from collections.abc import AsyncIterator, Callable, Coroutine, Sequence
from typing import Any

from bot.basics.vocabulary import Index, Instant, ReplicaId
from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.election import EtcdElection, EtcdTimeouts
from bot.cluster.etcd.gateway import EtcdGateway
from bot.cluster.etcd.layout import NOW_PREFIX
from bot.cluster.etcd.mirror import LogMirror
from bot.cluster.etcd.sender import BatchSender
from bot.cluster.etcd.sweeper import TextSweeper
from bot.config.group import EtcdAddress
from bot.log.admission import find_required_term, validate_batch
from bot.log.errors import NoLeader, Stopped
from bot.log.history import History
from bot.log.port import Electorate, Fence, LogGuarantees, Receipt, ReplicaRole, ReplicaStatus
from bot.record.entry import CommittedEntry, Proposal
from bot.system.tasks import cancel_and_wait


class EtcdEngine:
    """The log of a group that uses etcd. It implements ``ConsensusEngine``, which documents the methods.

    The caller keeps and closes ``history``.
    """

    def __init__(
        self,
        history: History,
        replica: ReplicaId,
        address: EtcdAddress,
        now: Callable[[], Instant],
        timeouts: EtcdTimeouts = EtcdTimeouts(),
    ) -> None:
        """Start the engine. Build it in a running loop, after ``founding.upload_log``. Raises Misconfigured."""
        self._replica = replica
        self._now = now
        self._timeouts = timeouts
        self._voting_node_count = 1
        self._gateway = EtcdGateway(address)
        self._mirror = LogMirror(history, self._gateway)
        self._tail = self._mirror.tail
        self._sender = BatchSender(self._gateway, self._mirror, timeouts.timeout)
        self._election = EtcdElection(self._gateway, self._mirror, replica, now, timeouts)
        self._sweeper = TextSweeper(self._gateway, self._mirror, history, timeouts.abandoned)
        self._drained = asyncio.Event()
        self._main_task = asyncio.create_task(self._run())

    @property
    def guarantees(self) -> LogGuarantees:
        """The fault tolerance of the log, from the number of nodes that etcd had when this replica started."""
        return LogGuarantees(
            True, self._voting_node_count // 2 + 1, (self._voting_node_count - 1) // 2, byzantine=False
        )

    @property
    def fence(self) -> Fence | None:
        return self._election.fence

    @property
    def electorate(self) -> Electorate | None:
        return None

    def on_leadership_change(self, changed: Callable[[], None]) -> None:
        self._election.listeners.append(changed)

    def transfer_leadership(self, to: ReplicaId) -> None:
        self._election.transfer_leadership(to)

    def step_towards_voters(self, target_voters: frozenset[ReplicaId]) -> None:
        """Do nothing, since the replicas do not vote themselves when they use etcd."""

    async def claim_leadership(self) -> Fence:
        self._tail.raise_if_stopped()
        return await self._await_unless_stopped(self._election.claim_leadership(), None)

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        self._tail.raise_if_stopped()
        validate_batch(batch)
        if not batch:
            return ()
        return await self._sender.append(Batch.from_entries(batch, self._now()), find_required_term(batch))

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._tail.follow(after)

    async def fetch_read_index(self) -> Index:
        self._tail.raise_if_stopped()
        await self._await_unless_stopped(self._mirror.catch_up(), self._timeouts.timeout)
        return self._tail.head_index

    async def confirm_leadership(self, fence: Fence) -> None:
        self._tail.raise_if_stopped()
        await self._election.confirm_leadership(fence)

    def get_status(self) -> ReplicaStatus:
        fault = self._tail.fault
        role = ReplicaRole.FOLLOWER if self.fence is None else ReplicaRole.LEADER
        return ReplicaStatus(
            replica=self._replica,
            role=ReplicaRole.STOPPED if self._tail.closing else role,
            term=self._mirror.term,
            leader=None if self._tail.closing else self._election.leader,
            committed=self._tail.head_index,
            last_recorded_at=self._tail.last_recorded_at,
            waiting=self._sender.waiting_proposals,
            fault=None if fault is None else str(fault),
        )

    async def close(self) -> None:
        self._tail.closing = True
        try:
            await self._sender.drain()
        finally:
            self._drained.set()
        await asyncio.shield(self._main_task)

    async def _run(self) -> None:
        """Run all parts of the engine until one fails or the log is closed, and then shut them down."""
        coroutines = (
            self._run_mirror(),
            self._gateway.watch(NOW_PREFIX, self._mirror.on_watch_event),
            self._sender.run(),
            self._election.run(),
            self._sweeper.run(self._election.leading),
            self._drained.wait(),
        )
        tasks = [asyncio.create_task(coroutine) for coroutine in coroutines]
        fault: Exception | None = None
        try:
            ended, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
            for task in ended:
                task.result()
        except Exception as error:  # noqa: BLE001 - the log ends here; its tail reports the error
            self._tail.fault = fault = error
        finally:
            self._tail.closing = True
            self._sender.fail_all(Stopped(f"the log stopped: {fault or 'closed'}"))
            await cancel_and_wait(*tasks)
            await self._election.resign()
            await self._gateway.close()
            await self._mirror.close()
            self._tail.mark_ended(fault)

    async def _run_mirror(self) -> None:
        """Count the voting nodes of etcd, and then keep copying the log into the ledger."""
        members = (await self._gateway.call("cluster/member/list", {}))["members"]
        self._voting_node_count = sum(not member.get("isLearner") for member in members)
        await self._mirror.run()

    async def _await_unless_stopped[Result](self, work: Coroutine[Any, Any, Result], timeout: float | None) -> Result:
        """Return the result of ``work``. Raises ``Stopped`` if the engine ends first, and ``NoLeader`` after
        ``timeout``.
        """
        task = asyncio.create_task(work)
        try:
            tasks = (task, self._main_task)
            await asyncio.wait(tasks, timeout=timeout, return_when=asyncio.FIRST_COMPLETED)
            if task.done():
                return task.result()
        finally:
            task.cancel()
        self._tail.raise_if_stopped()
        raise NoLeader(self._gateway.retry_reason)
