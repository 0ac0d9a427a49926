"""Runs the driver of a Raft member on asyncio: gives it messages and ticks, and carries out its turns.

Proposals that arrive during a write are written together in the next one.
"""

import asyncio
from collections.abc import Callable

from bot.cluster.raft import wire
from bot.cluster.raft.driver import Answer, Driver, Ticket
from bot.cluster.raft.journal import Journal, node_of, replica_of
from bot.cluster.raft.settings import Membership, Pace
from bot.cluster.turns import Turns
from bot.consensus.quorum import NodeId
from bot.consensus.raft.automaton import Role
from bot.consensus.raft.messages import Forward, Peer
from bot.consensus.raft.node import Node
from bot.log.history import History
from bot.log.outcome import OutcomeUnknown
from bot.log.port import Fence
from bot.messaging.peers import MemberIdentity, Peers
from bot.record.entry import CommittedEntry
from bot.vocabulary import Instant, ReplicaId

ROUNDS = 8
"""Chances to campaign early after the connection to the leader was lost. Then the election timeout applies."""


class Runner(Turns):
    def __init__(
        self,
        history: History,
        member: Membership,
        peers: Peers,
        now: Callable[[], Instant],
        pace: Pace,
    ) -> None:
        self._peers = peers
        self._now = now
        self._pace = pace
        self._journal = Journal(history, member.founders, member.founded)
        incarnation = self._journal.start(member.me, fresh=member.fresh)
        node = Node(member.me, self._journal, pace.options, pace.seed)
        self.driver = Driver(node, incarnation, pace.retry)
        while self.driver.turn() is not None:  # apply what was committed after the checkpoint
            self.driver.written(())
        super().__init__(history, pace.write)
        self.asked: dict[Ticket, asyncio.Future[Answer]] = {}
        self._member = node.member
        pace.observe(node.member)
        self._outbox = wire.Outbox(peers, pace.tick / 5)
        peers.register_message_handler(wire.TOPIC, self._hear)
        peers.on_member_lost(self._lost)

    def answer(self, ticket: Ticket) -> "asyncio.Future[Answer]":
        answer = self.asked[ticket] = self._loop.create_future()
        self._stirred.set()
        return answer

    async def stop(self) -> None:
        self._outbox.flush()
        await super().stop()

    def _set_clock(self) -> None:
        self._member.clock = self._now()

    def _hear(self, sender: MemberIdentity, body: bytes) -> None:
        for message in wire.received(self._member.me, sender, body):
            self.step(self.driver.hear, message, self._now())
            if isinstance(message, Forward):
                self._outbox.awaited[message.source] = self._member.log.last

    def _lost(self, replica: ReplicaId) -> None:
        peer = node_of(replica)
        if peer == self._member.leader and not self.tail.ended.is_set():
            self._spawn(self._succeed, peer)
        if peer == self._member.successor:
            self.step(self.driver.node.transfer, self._member.me)
        self.step(self.driver.lost, peer)

    async def _succeed(self, leader: NodeId) -> None:
        """The voters campaign in the order of their ids, so that they rarely split the vote.

        If the leader is alive, the others still hear it and ignore the pre-vote. Each round restores the order, which
        a stall of the machine can undo.
        """
        member, gap = self._member, self._pace.tick / 2
        others = member.configuration.voters.voters & wire.connected(self._peers) - {leader}
        rank, delay = sum(other < member.me for other in others), gap / 10
        for _ in range(ROUNDS):
            term = member.term
            await asyncio.sleep(delay)
            await asyncio.sleep(gap * rank)
            if member.leader is not None:
                return
            if member.term == term:  # else an election is under way
                self.step(self.driver.node.campaign)
            delay = gap * (len(others) + 1)

    async def _tick(self) -> None:
        """A stall of the loop is one tick for elections, since messages wait unread. Waiting calls count all of it."""
        member, tick = self._member, self._pace.tick
        began, counted = self._loop.time(), 0
        while True:
            alone = member.configuration.voters.voters == {member.me}
            if alone and member.role is Role.FOLLOWER:
                self.step(self.driver.node.campaign)
            await asyncio.sleep(tick)
            before, counted = counted, round((self._loop.time() - began) / tick)
            self.step(self.driver.tick, self._now(), counted - before)
            self._watch_disk(tick)

    async def _turn(self) -> bool:
        if (turn := self.driver.turn()) is None:
            return False
        self._send(turn.early)
        committed: tuple[CommittedEntry, ...] = ()
        if turn.write:
            if self._journal.needs_checkpoint(self.driver.applied, self._pace.checkpoint):
                self._journal.checkpoint(self.driver.node.snapshot(b""))
            committed = await self._write(self._journal.change(turn.write))
            self._journal.wrote(turn.write)
        settled = self.driver.written(committed)
        self._send(settled.late)
        if settled.run:
            self.tail.add_entries(settled.run)
        self._look()
        for answer in settled.answers:
            self._give(answer)
        return True

    def _send(self, messages: tuple[Peer, ...]) -> None:
        if messages:
            for peer in self._outbox.send(messages):
                self.driver.node.unreachable(peer)

    def _give(self, answer: Answer) -> None:
        future = self.asked.pop(answer.ticket)
        if future.done():
            return
        if answer.error is None:
            future.set_result(answer)
        else:
            future.set_exception(answer.error)

    def _look(self) -> None:
        """A leader has a fence once it has applied the first entry of its term."""
        member = self._member
        self._pace.observe(member)
        leads = self.driver.leads and not self.tail.ended.is_set()
        if self.fence is not None:
            if not leads or self.fence.term != member.term:
                self._lead(None)
        elif leads and member.log.term(self.driver.applied) == member.term:
            self._lead(Fence(member.term, replica_of(member.me)))

    def _abandon(self, why: str) -> None:
        """The outcome is unknown: another member may have their proposals."""
        for ticket in list(self.asked):
            self._give(Answer(ticket, error=OutcomeUnknown(why)))
