"""Runs the driver of a Raft member on asyncio: gives it messages and ticks, and carries out its turns.

Proposals that arrive during a write are written together in the next one. Any error stops the member.
"""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import TypeVarTuple

from bot.cluster import wire
from bot.cluster.driver import Answer, Driver, Ticket, Turn
from bot.cluster.history import History
from bot.cluster.journal import Journal, node_of, replica_of
from bot.cluster.outcome import OutcomeUnknown, Stopped
from bot.cluster.pace import Membership, Pace
from bot.cluster.peers import Identity, Peers
from bot.cluster.port import Fence
from bot.cluster.scribe import Scribe
from bot.cluster.tail import Tail
from bot.consensus.quorum import NodeId
from bot.consensus.raft.automaton import Role
from bot.consensus.raft.messages import Forward, Peer
from bot.consensus.raft.node import Node
from bot.record.entry import Committed
from bot.vocabulary import Instant, ReplicaId

Arguments = TypeVarTuple("Arguments")
ROUNDS = 8
"""Chances to campaign early after the connection to the leader was lost. Then the election timeout applies."""
STUCK = 30.0
"""Seconds that one write may take. Then the member stops, so that nobody counts on it."""


class Runner:
    """``watchers`` are called when ``fence`` has changed."""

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
        self._loop = asyncio.get_running_loop()
        self._journal = Journal(history, member.founders, member.founded)
        incarnation = self._journal.start(member.me, fresh=member.fresh)
        node = Node(member.me, self._journal, pace.options, pace.seed)
        self.driver = Driver(node, incarnation, pace.patience)
        while self.driver.turn() is not None:  # apply what was committed after the checkpoint
            self.driver.written(())
        self.tail = Tail(history)
        self.fence: Fence | None = None
        self.watchers: list[Callable[[], None]] = []
        self.asked: dict[Ticket, asyncio.Future[Answer]] = {}
        self._member = node.member
        pace.observe(node.member)
        self._scribe = Scribe(history)
        self._write = pace.write or self._scribe.write
        self._writing: float | None = None  # seconds so far, without stalls of the loop
        self._outbox = wire.Outbox(peers, pace.tick / 5)
        self._stirred = asyncio.Event()
        self._moved = asyncio.Event()
        self._tasks: list[asyncio.Task[None]] = []
        self._spawn(self._tick)
        self._spawn(self._work)
        peers.hear(wire.TOPIC, self._hear)
        peers.on_lost(self._lost)

    def step(self, call: Callable[[*Arguments], object], *arguments: *Arguments) -> None:
        """Call into the driver or the core, unless this member has stopped."""
        if self.tail.ended.is_set():
            return
        try:
            self._member.clock = self._now()
            call(*arguments)
            self._look()
        except Exception as error:  # noqa: BLE001 - after any error no promise can be kept
            self._end(error)
        self._stirred.set()

    def answer(self, ticket: Ticket) -> "asyncio.Future[Answer]":
        answer = self.asked[ticket] = self._loop.create_future()
        self._stirred.set()
        return answer

    async def until(self, holds: Callable[[], object], seconds: float) -> None:
        """Wait until ``holds()``, this member stops, or the time is over."""
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                while not holds() and not self.tail.ended.is_set():
                    self._moved.clear()
                    await self._moved.wait()

    async def stop(self) -> None:
        """When this returns, nothing writes the history any more."""
        self._outbox.flush()
        self._end(None)
        await asyncio.gather(*self._tasks, return_exceptions=True)
        self._scribe.close()

    def _spawn(self, work: Callable[[*Arguments], Awaitable[None]], *arguments: *Arguments) -> None:
        async def guarded() -> None:
            try:
                await work(*arguments)
            except Exception as error:  # noqa: BLE001 - after any error no promise can be kept
                self._end(error)

        task = self._loop.create_task(guarded())
        self._tasks.append(task)
        task.add_done_callback(self._tasks.remove)

    def _hear(self, sender: Identity, body: bytes) -> None:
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

        If the leader is alive, the others still hear it and ignore the pre-vote.
        """
        member, gap = self._member, self._pace.tick / 2
        others = member.configuration.voters.voters & wire.connected(self._peers) - {leader}
        delay = gap * (0.1 + sum(other < member.me for other in others))
        for _ in range(ROUNDS):
            term = member.term
            await asyncio.sleep(delay)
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
            if self._writing is not None:
                self._writing += tick
                if self._writing > STUCK:
                    raise Stopped(f"the disk has not answered for {STUCK:g} s")

    async def _work(self) -> None:
        while True:
            self._stirred.clear()
            while (turn := self.driver.turn()) is not None:
                await self._carry_out(turn)
            self._moved.set()
            await self._stirred.wait()

    async def _carry_out(self, turn: Turn) -> None:
        self._send(turn.early)
        committed: tuple[Committed, ...] = ()
        if turn.write:
            if self._journal.needs_checkpoint(self.driver.applied, self._pace.checkpoint):
                self._journal.checkpoint(self.driver.node.snapshot(b""))
            self._writing = 0.0
            committed = await self._write(self._journal.change(turn.write))
            self._writing = None
            self._journal.wrote(turn.write)
        settled = self.driver.written(committed)
        self._send(settled.late)
        if settled.run:
            self.tail.add(settled.run)
        self._look()
        for answer in settled.answers:
            self._give(answer)
        self._moved.set()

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
            if leads and self.fence.term == member.term:
                return
            self.fence = None
        elif leads and member.log.term(self.driver.applied) == member.term:
            self.fence = Fence(member.term, replica_of(member.me))
        else:
            return
        for changed in self.watchers:
            changed()

    def _end(self, fault: Exception | None) -> None:
        """Waiting calls get ``OutcomeUnknown``: another member may have their proposals."""
        if self.tail.ended.is_set():
            return
        self.tail.end(fault)
        for task in self._tasks:
            task.cancel()
        for ticket in list(self.asked):
            unknown = OutcomeUnknown(f"this member stopped: {fault or 'closed'}")
            self._give(Answer(ticket, error=unknown))
        self._moved.set()
        self._look()
