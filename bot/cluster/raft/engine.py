"""Implements ``ConsensusEngine`` for a member of a Raft group.

The module ``runner`` does the work, and the protocol itself is in ``bot/consensus/raft/``.
"""

import asyncio
from collections.abc import AsyncIterator, Callable, Sequence

from bot.basics.vocabulary import Index, Instant, ReplicaId
from bot.cluster.raft import wire
from bot.cluster.raft.journal import NO_NODE, to_node_id, to_replica_id
from bot.cluster.raft.runner import RaftRunner
from bot.cluster.raft.settings import MemberBootstrap, RaftRunnerSettings
from bot.consensus.raft import membership_steps
from bot.consensus.raft.membership import MembershipChange
from bot.log.admission import MAX_WAITING_PROPOSALS, validate_batch
from bot.log.errors import NotCommitted, OutcomeUnknown, Overloaded, Stopped
from bot.log.history import History
from bot.log.port import Electorate, Fence, LogGuarantees, Receipt, ReplicaRole, ReplicaStatus
from bot.messaging.peers import Peers
from bot.record.entry import CommittedEntry, Proposal

__all__ = ["MemberBootstrap", "RaftEngine", "RaftRunnerSettings"]

MAX_CONFIRM_TIMEOUT_FRACTION = 0.75
"""The fraction of an election timeout that a try may take and still confirm the leadership."""
MAX_CONFIRM_TRIES = 4
"""How many tries are made to confirm the leadership once."""


class RaftEngine:
    """The replicated log of a Raft group, as one member uses it.

    ``ConsensusEngine`` says what the methods promise. The caller closes ``history`` and ``peers`` after it has closed
    the engine.
    """

    def __init__(
        self,
        history: History,
        bootstrap: MemberBootstrap,
        peers: Peers,
        now: Callable[[], Instant],
        settings: RaftRunnerSettings = RaftRunnerSettings(),
    ) -> None:
        self._history = history
        self._peers = peers
        self._now = now
        self._settings = settings
        self._runner = RaftRunner(history, bootstrap, peers, now, settings)
        self._driver = self._runner.driver
        self._member = self._driver.node.member
        self._tail = self._runner.tail

    @property
    def guarantees(self) -> LogGuarantees:
        voters = len(self._member.configuration.voters.incoming.voters)
        tolerated = max(0, (voters - 1) // 2)
        return LogGuarantees(self._history.is_durable, voters - tolerated, tolerated, byzantine=False)

    @property
    def fence(self) -> Fence | None:
        return self._runner.fence

    @property
    def electorate(self) -> Electorate:
        configuration = self._member.configuration
        voters, learners = (map(to_replica_id, configuration.voters.voters), map(to_replica_id, configuration.learners))
        return Electorate(frozenset(voters), frozenset(learners))

    def on_leadership_change(self, changed: Callable[[], None]) -> None:
        self._runner.leadership_listeners.append(changed)

    def transfer_leadership(self, to: ReplicaId) -> None:
        """Start a transfer of the leadership to the given member, if this member leads and that one is connected.

        No transfer goes to a member that is down, since a leader accepts no proposals while it tries.
        """
        if self._driver.is_leader and to_node_id(to) in {self._member.me, *wire.get_connected_nodes(self._peers)}:
            self._runner.step_protocol(self._driver.node.transfer_leadership, to_node_id(to))

    def step_towards_voters(self, target_voters: frozenset[ReplicaId]) -> None:
        """Take the next safe step towards the wanted voters, if this member leads."""
        if self.fence is None or self._tail.closing:
            return
        nodes = frozenset(map(to_node_id, target_voters)) - {NO_NODE}
        step = membership_steps.choose_next_step(self._member, nodes, wire.get_connected_nodes(self._peers))
        if isinstance(step, MembershipChange):
            self._runner.step_protocol(self._driver.node.propose, step)
        elif step is not None:
            self.transfer_leadership(to_replica_id(step))

    async def claim_leadership(self) -> Fence:
        """Become the leader, by an election or by asking the leader to hand over. Retry until it succeeds."""
        while (fence := self.fence) is None:
            self._tail.raise_if_stopped()
            self._runner.step_protocol(self._driver.seek_leadership, self._now())
            await self._runner.wait_until(lambda: self.fence, self._settings.election_timeout_seconds)
        return fence

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        self._tail.raise_if_stopped()
        validate_batch(batch)
        if not batch:
            return ()
        if self._driver.pending_command_count + len(batch) > MAX_WAITING_PROPOSALS:
            raise Overloaded(f"{self._driver.pending_command_count} proposals wait for the group; ask again")
        answer = await self._runner.register_call(self._driver.append(batch, self._now()))
        return answer.receipts

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._tail.follow(after)

    async def fetch_read_index(self) -> Index:
        self._tail.raise_if_stopped()
        try:
            answer = await self._runner.register_call(self._driver.request_barrier(self._now()))
        except OutcomeUnknown as error:
            raise Stopped(str(error)) from error
        assert answer.index is not None
        return answer.index

    async def confirm_leadership(self, fence: Fence) -> None:
        """Confirm with a majority that this member still leads in the term of ``fence``, or raise NotCommitted.

        A slow try is repeated: since the answers were sent, this process may have been frozen and another
        member elected.
        """
        loop = asyncio.get_running_loop()
        self._tail.raise_if_stopped()
        for _ in range(MAX_CONFIRM_TRIES):
            started_at = loop.time()
            if fence == self.fence:
                await self.fetch_read_index()
            if fence != self.fence:
                raise NotCommitted(f"term {fence.term} does not lead any more")
            if loop.time() - started_at < MAX_CONFIRM_TIMEOUT_FRACTION * self._settings.election_timeout_seconds:
                return
        raise NotCommitted("the majority answers too slowly to confirm who leads; ask again")

    def get_status(self) -> ReplicaStatus:
        member, fault = self._member, self._tail.fault
        stopped = self._tail.closing or fault is not None
        return ReplicaStatus(
            replica=to_replica_id(member.me),
            role=ReplicaRole.STOPPED
            if stopped
            else ReplicaRole.LEADER
            if self._driver.is_leader
            else ReplicaRole.FOLLOWER,
            term=member.term,
            leader=None if member.leader is None or stopped else to_replica_id(member.leader),
            committed=self._tail.head_index,
            last_recorded_at=self._tail.last_recorded_at,
            waiting=self._driver.pending_command_count,
            fault=None if fault is None else str(fault),
        )

    async def close(self) -> None:
        """Let waiting calls finish, and stop this member.

        A leader hands over first, so that the others need not notice that it is gone.
        """
        self._tail.closing = True
        runner, settings = self._runner, self._settings

        def are_all_calls_answered() -> bool:
            return all(future.done() for future in runner.pending_calls.values())

        try:
            await runner.wait_until(are_all_calls_answered, settings.tick * settings.retry.give_up)
            await self._resign_leadership()
        finally:
            await runner.stop()

    async def _resign_leadership(self) -> None:
        """Hand the leadership to a successor, and wait until it leads, since it may need this member's vote."""
        member = self._member
        successor = member.successor or membership_steps.choose_successor(member, wire.get_connected_nodes(self._peers))
        if successor is None or not self._driver.is_leader:
            return

        def is_transfer_over() -> bool:
            return member.leader not in (None, member.me) or successor not in wire.get_connected_nodes(self._peers)

        self.transfer_leadership(to_replica_id(successor))
        await self._runner.wait_until(is_transfer_over, self._settings.election_timeout_seconds)
