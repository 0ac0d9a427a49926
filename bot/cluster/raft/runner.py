"""Runs the driver of a Raft member on asyncio: gives it messages and ticks, and carries out its flushes.

Proposals that arrive during a write are written together in the next one.
"""

import asyncio
from collections.abc import Callable

from bot.basics.vocabulary import Instant, ReplicaId
from bot.cluster.protocol_driver import ProtocolDriver
from bot.cluster.raft import wire
from bot.cluster.raft.driver import CallResult, CallTicket, RaftDriver
from bot.cluster.raft.journal import RaftJournal, to_node_id, to_replica_id
from bot.cluster.raft.settings import MemberBootstrap, RaftRunnerSettings
from bot.consensus.quorum import NodeId
from bot.consensus.raft.messages import Forward, RaftMessage
from bot.consensus.raft.node import RaftNode
from bot.consensus.raft.roles import RaftRole
from bot.log.errors import OutcomeUnknown
from bot.log.history import History
from bot.log.port import Fence
from bot.messaging.peers import MemberIdentity, Peers
from bot.record.entry import CommittedEntry

MAX_EARLY_CAMPAIGNS = 8
"""How many chances a member has to campaign early after it lost the connection to the leader.

After that, the normal election timeout applies.
"""


class RaftRunner(ProtocolDriver):
    """Runs a ``RaftDriver`` on asyncio, with a real clock, disk and network."""

    def __init__(
        self,
        history: History,
        bootstrap: MemberBootstrap,
        peers: Peers,
        now: Callable[[], Instant],
        settings: RaftRunnerSettings,
    ) -> None:
        self._peers = peers
        self._now = now
        self._settings = settings
        self._journal = RaftJournal(history, bootstrap.founders, bootstrap.founded)
        incarnation = self._journal.record_start(bootstrap.me, fresh=bootstrap.fresh)
        node = RaftNode(bootstrap.me, self._journal, settings.options, settings.seed)
        self.driver = RaftDriver(node, incarnation, settings.retry)
        while self.driver.begin_flush() is not None:  # apply what was committed after the checkpoint
            self.driver.finish_flush(())
        super().__init__(history, settings.write)
        self.pending_calls: dict[CallTicket, asyncio.Future[CallResult]] = {}
        self._member = node.member
        settings.observe(node.member)
        self._outbox = wire.RaftOutbox(peers, settings.tick / 5)
        peers.register_message_handler(wire.RAFT_TOPIC, self._receive_messages)
        peers.on_member_lost(self._on_peer_lost)

    def register_call(self, ticket: CallTicket) -> asyncio.Future[CallResult]:
        """Return a future for the result of the call with ``ticket``, and wake the runner."""
        future = self.pending_calls[ticket] = self._loop.create_future()
        self._flush_needed.set()
        return future

    async def stop(self) -> None:
        self._outbox.flush()
        await super().stop()

    def _set_clock(self) -> None:
        self._member.clock = self._now()

    def _receive_messages(self, sender: MemberIdentity, body: bytes) -> None:
        for message in wire.decode_received_messages(self._member.me, sender, body):
            self.step_protocol(self.driver.receive_message, message, self._now())
            if isinstance(message, Forward):
                self._outbox.awaited_commits[message.source] = self._member.log.last_index

    def _on_peer_lost(self, replica: ReplicaId) -> None:
        peer = to_node_id(replica)
        if peer == self._member.leader and not self.tail.ended.is_set():
            self._spawn_task(self._campaign_after_leader_loss, peer)
        if peer == self._member.successor:
            self.step_protocol(self.driver.node.transfer_leadership, self._member.me)
        self.step_protocol(self.driver.on_peer_lost, peer)

    async def _campaign_after_leader_loss(self, leader: NodeId) -> None:
        """Start an election before the timeout, because the connection to ``leader`` was lost.

        The voters campaign in the order of their ids, so that they rarely split the vote. If the leader is
        alive, the others still hear it and ignore the pre-vote. Each round restores the order, which a stall
        of the machine can undo.
        """
        member, gap = self._member, self._settings.tick / 2
        other_voters = member.configuration.voters.voters & wire.get_connected_nodes(self._peers) - {leader}
        rank, delay = sum(other < member.me for other in other_voters), gap / 10
        for _ in range(MAX_EARLY_CAMPAIGNS):
            term = member.term
            await asyncio.sleep(delay)
            await asyncio.sleep(gap * rank)
            if member.leader is not None:
                return
            if member.term == term:  # else an election is under way
                self.step_protocol(self.driver.node.campaign)
            delay = gap * (len(other_voters) + 1)

    async def _run_ticks(self) -> None:
        """Tick the driver at regular intervals until the task is cancelled.

        A stall of the event loop counts as one tick for elections, since messages wait unread meanwhile. For
        waiting calls, the whole stall counts.
        """
        member, tick = self._member, self._settings.tick
        started_at, total_ticks = self._loop.time(), 0
        while True:
            is_only_voter = member.configuration.voters.voters == {member.me}
            if is_only_voter and member.role is RaftRole.FOLLOWER:
                self.step_protocol(self.driver.node.campaign)
            await asyncio.sleep(tick)
            previous_ticks, total_ticks = (total_ticks, round((self._loop.time() - started_at) / tick))
            self.step_protocol(self.driver.tick, self._now(), total_ticks - previous_ticks)
            self._check_write_timeout(tick)

    async def _flush(self) -> bool:
        if (flush := self.driver.begin_flush()) is None:
            return False
        self._send_messages(flush.early)
        committed: tuple[CommittedEntry, ...] = ()
        if flush.write:
            if self._journal.needs_checkpoint(self.driver.applied_index, self._settings.checkpoint):
                self._journal.stage_checkpoint(self.driver.node.create_snapshot(b""))
            committed = await self._write_change(self._journal.build_history_change(flush.write))
            self._journal.update_cache(flush.write)
        finished = self.driver.finish_flush(committed)
        self._send_messages(finished.late)
        if finished.run:
            self.tail.add_entries(finished.run)
        self._update_fence()
        for answer in finished.answers:
            self._deliver_result(answer)
        return True

    def _send_messages(self, messages: tuple[RaftMessage, ...]) -> None:
        if messages:
            for peer in self._outbox.send(messages):
                self.driver.node.report_unreachable(peer)

    def _deliver_result(self, result: CallResult) -> None:
        future = self.pending_calls.pop(result.ticket)
        if future.done():
            return
        if result.error is None:
            future.set_result(result)
        else:
            future.set_exception(result.error)

    def _update_fence(self) -> None:
        """Update ``fence``. A leader has a fence once it has applied the first entry of its term."""
        member = self._member
        self._settings.observe(member)
        is_leader = self.driver.is_leader and not self.tail.ended.is_set()
        if self.fence is not None:
            if not is_leader or self.fence.term != member.term:
                self._set_fence(None)
        elif is_leader and member.log.find_term(self.driver.applied_index) == member.term:
            self._set_fence(Fence(member.term, to_replica_id(member.me)))

    def _fail_pending_calls(self, reason: str) -> None:
        """Fail all waiting calls with an unknown outcome, since another member may have their proposals."""
        for ticket in list(self.pending_calls):
            self._deliver_result(CallResult(ticket, error=OutcomeUnknown(reason)))
