"""Implements ``Engine`` for a member of a Raft group. ``runner`` does the work; the protocol is in ``consensus``."""

import asyncio
from collections.abc import AsyncIterator, Callable, Sequence

from bot.cluster.raft import wire
from bot.cluster.raft.journal import NOBODY, node_of, replica_of
from bot.cluster.raft.runner import Runner
from bot.cluster.raft.settings import Membership, Pace
from bot.consensus.raft import steering
from bot.consensus.raft.membership import MembershipChange
from bot.log.admission import MAX_WAITING_PROPOSALS, validate_batch
from bot.log.history import History
from bot.log.outcome import NotCommitted, OutcomeUnknown, Overloaded, Stopped
from bot.log.port import Electorate, Fence, Guarantees, Receipt, ReplicaRole, Status
from bot.messaging.peers import Peers
from bot.record.entry import CommittedEntry, Proposal
from bot.vocabulary import Index, Instant, ReplicaId

__all__ = ["Membership", "Pace", "Raft"]

FRESH = 0.75
"""The part of an election timeout that a round may take and still confirm the lead."""
CONFIRMATIONS = 4
"""Rounds that are tried for one confirmation."""


class Raft:
    """See ``Engine`` for what the methods promise. The caller closes ``history`` and ``peers``, after this."""

    def __init__(
        self,
        history: History,
        member: Membership,
        peers: Peers,
        now: Callable[[], Instant],
        pace: Pace = Pace(),
    ) -> None:
        self._history = history
        self._peers = peers
        self._now = now
        self._pace = pace
        self._runner = Runner(history, member, peers, now, pace)
        self._driver = self._runner.driver
        self._member = self._driver.node.member
        self._tail = self._runner.tail

    @property
    def guarantees(self) -> Guarantees:
        voters = len(self._member.configuration.voters.incoming.voters)
        tolerated = max(0, (voters - 1) // 2)
        return Guarantees(self._history.is_durable, voters - tolerated, tolerated, byzantine=False)

    @property
    def fence(self) -> Fence | None:
        return self._runner.fence

    @property
    def electorate(self) -> Electorate:
        now = self._member.configuration
        voters, learners = map(replica_of, now.voters.voters), map(replica_of, now.learners)
        return Electorate(frozenset(voters), frozenset(learners))

    def on_leadership_change(self, changed: Callable[[], None]) -> None:
        self._runner.watchers.append(changed)

    def transfer_leadership(self, to: ReplicaId) -> None:
        """Not to a member that is down: a leader accepts no proposals while it tries."""
        if self._driver.leads and node_of(to) in {self._member.me, *wire.connected(self._peers)}:
            self._runner.step(self._driver.node.transfer, node_of(to))

    def step_towards_voters(self, target_voters: frozenset[ReplicaId]) -> None:
        if self.fence is None or self._tail.closing:
            return
        nodes = frozenset(map(node_of, target_voters)) - {NOBODY}
        step = steering.next_step(self._member, nodes, wire.connected(self._peers))
        if isinstance(step, MembershipChange):
            self._runner.step(self._driver.node.propose, step)
        elif step is not None:
            self.transfer_leadership(replica_of(step))

    async def claim_leadership(self) -> Fence:
        """Become the leader: by an election, or by asking the leader to hand over. Repeated until it succeeds."""
        while (fence := self.fence) is None:
            self._tail.raise_if_stopped()
            self._runner.step(self._driver.seek_lead, self._now())
            await self._runner.until(lambda: self.fence, self._pace.timeout)
        return fence

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        self._tail.raise_if_stopped()
        validate_batch(batch)
        if not batch:
            return ()
        if self._driver.waiting + len(batch) > MAX_WAITING_PROPOSALS:
            raise Overloaded(f"{self._driver.waiting} proposals wait for the group; ask again")
        answer = await self._runner.answer(self._driver.append(batch, self._now()))
        return answer.receipts

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._tail.follow(after)

    async def fetch_read_index(self) -> Index:
        self._tail.raise_if_stopped()
        try:
            answer = await self._runner.answer(self._driver.barrier(self._now()))
        except OutcomeUnknown as error:
            raise Stopped(str(error)) from error
        assert answer.index is not None
        return answer.index

    async def confirm_leadership(self, fence: Fence) -> None:
        """A slow round is repeated: this process may have been frozen, and another elected, since the answers left."""
        loop = asyncio.get_running_loop()
        self._tail.raise_if_stopped()
        for _ in range(CONFIRMATIONS):
            began = loop.time()
            if fence == self.fence:
                await self.fetch_read_index()
            if fence != self.fence:
                raise NotCommitted(f"term {fence.term} does not lead any more")
            if loop.time() - began < FRESH * self._pace.timeout:
                return
        raise NotCommitted("the majority answers too slowly to confirm who leads; ask again")

    def get_status(self) -> Status:
        member, fault = self._member, self._tail.fault
        stopped = self._tail.closing or fault is not None
        return Status(
            replica=replica_of(member.me),
            role=ReplicaRole.STOPPED
            if stopped
            else ReplicaRole.LEADER
            if self._driver.leads
            else ReplicaRole.FOLLOWER,
            term=member.term,
            leader=None if member.leader is None or stopped else replica_of(member.leader),
            committed=self._tail.head_index,
            last_recorded_at=self._tail.last_recorded_at,
            waiting=self._driver.waiting,
            fault=None if fault is None else str(fault),
        )

    async def close(self) -> None:
        """A leader hands over first, so that the others need not notice that it is gone."""
        self._tail.closing = True
        runner, pace = self._runner, self._pace

        def answered() -> bool:
            return all(one.done() for one in runner.asked.values())

        try:
            await runner.until(answered, pace.tick * pace.retry.give_up)
            await self._resign()
        finally:
            await runner.stop()

    async def _resign(self) -> None:
        """Stay until the successor leads: it may need this member's vote."""
        member = self._member
        to = member.successor or steering.successor(member, wire.connected(self._peers))
        if to is None or not self._driver.leads:
            return

        def over() -> bool:
            return member.leader not in (None, member.me) or to not in wire.connected(self._peers)

        self.transfer_leadership(replica_of(to))
        await self._runner.until(over, self._pace.timeout)
