"""Implements ``Engine`` on etcd. An append is answered once etcd has committed it and this replica's ledger has it."""

import asyncio
from collections.abc import AsyncIterator, Callable, Coroutine, Sequence
from typing import Any, TypeVar

from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.election import Election, Pace
from bot.cluster.etcd.gateway import Gateway
from bot.cluster.etcd.layout import NOW
from bot.cluster.etcd.mirror import Mirror
from bot.cluster.etcd.sender import Sender
from bot.cluster.etcd.sweeper import Sweeper
from bot.config.group import EtcdAddress
from bot.log.admission import find_required_term, validate_batch
from bot.log.history import History
from bot.log.outcome import NoLeader, Stopped
from bot.log.port import Electorate, Fence, Guarantees, Receipt, ReplicaRole, Status
from bot.record.entry import CommittedEntry, Proposal
from bot.system.tasks import cancel_and_wait
from bot.vocabulary import Index, Instant, ReplicaId

_Result = TypeVar("_Result")


class Etcd:
    """See ``Engine`` for what the methods promise. The caller keeps and closes ``history``."""

    def __init__(
        self,
        history: History,
        replica: ReplicaId,
        address: EtcdAddress,
        now: Callable[[], Instant],
        pace: Pace = Pace(),
    ) -> None:
        """Build it in a running loop, after ``founding.upload``. Raises Misconfigured."""
        self._replica = replica
        self._now = now
        self._pace = pace
        self._nodes = 1
        self._gateway = Gateway(address)
        self._mirror = Mirror(history, self._gateway)
        self._tail = self._mirror.tail
        self._sender = Sender(self._gateway, self._mirror, pace.timeout)
        self._election = Election(self._gateway, self._mirror, replica, now, pace)
        self._sweeper = Sweeper(self._gateway, self._mirror, history, pace.abandoned)
        self._drained = asyncio.Event()
        self._running = asyncio.create_task(self._run())

    @property
    def guarantees(self) -> Guarantees:
        """Counts the nodes of etcd, as of this replica's start."""
        return Guarantees(True, self._nodes // 2 + 1, (self._nodes - 1) // 2, byzantine=False)

    @property
    def fence(self) -> Fence | None:
        return self._election.fence

    @property
    def electorate(self) -> Electorate | None:
        return None

    def on_leadership_change(self, changed: Callable[[], None]) -> None:
        self._election.listeners.append(changed)

    def transfer_leadership(self, to: ReplicaId) -> None:
        self._election.hand_over(to)

    def step_towards_voters(self, target_voters: frozenset[ReplicaId]) -> None:
        """The replicas do not vote."""

    async def claim_leadership(self) -> Fence:
        self._tail.raise_if_stopped()
        return await self._while_running(self._election.claim(), None)

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        self._tail.raise_if_stopped()
        validate_batch(batch)
        if not batch:
            return ()
        return await self._sender.append(Batch.of(batch, self._now()), find_required_term(batch))

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._tail.follow(after)

    async def fetch_read_index(self) -> Index:
        self._tail.raise_if_stopped()
        await self._while_running(self._mirror.catch_up(), self._pace.timeout)
        return self._tail.head_index

    async def confirm_leadership(self, fence: Fence) -> None:
        self._tail.raise_if_stopped()
        await self._election.confirm(fence)

    def get_status(self) -> Status:
        fault = self._tail.fault
        role = ReplicaRole.FOLLOWER if self.fence is None else ReplicaRole.LEADER
        return Status(
            replica=self._replica,
            role=ReplicaRole.STOPPED if self._tail.closing else role,
            term=self._mirror.term,
            leader=None if self._tail.closing else self._election.leader,
            committed=self._tail.head_index,
            last_recorded_at=self._tail.last_recorded_at,
            waiting=self._sender.waiting,
            fault=None if fault is None else str(fault),
        )

    async def close(self) -> None:
        self._tail.closing = True
        try:
            await self._sender.drain()
        finally:
            self._drained.set()
        await asyncio.shield(self._running)

    async def _run(self) -> None:
        works = (
            self._copy(),
            self._gateway.watch(NOW, self._mirror.heard),
            self._sender.run(),
            self._election.run(),
            self._sweeper.run(self._election.leading),
            self._drained.wait(),
        )
        tasks = [asyncio.create_task(work) for work in works]
        fault: Exception | None = None
        try:
            ended, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
            for task in ended:
                task.result()
        except Exception as error:  # noqa: BLE001 - the log ends here; its tail reports the error
            self._tail.fault = fault = error
        finally:
            self._tail.closing = True
            self._sender.stop(Stopped(f"the log stopped: {fault or 'closed'}"))
            await cancel_and_wait(*tasks)
            await self._election.resign()
            await self._gateway.close()
            await self._mirror.close()
            self._tail.mark_ended(fault)

    async def _copy(self) -> None:
        members = (await self._gateway.call("cluster/member/list", {}))["members"]
        self._nodes = sum(not member.get("isLearner") for member in members)
        await self._mirror.run()

    async def _while_running(
        self, work: Coroutine[Any, Any, _Result], timeout: float | None
    ) -> _Result:
        task = asyncio.create_task(work)
        try:
            either = (task, self._running)
            await asyncio.wait(either, timeout=timeout, return_when=asyncio.FIRST_COMPLETED)
            if task.done():
                return task.result()
        finally:
            task.cancel()
        self._tail.raise_if_stopped()
        raise NoLeader(self._gateway.trouble)
