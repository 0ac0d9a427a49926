"""Processes that run ``PbftEngine`` on a virtual event loop. The checker sees what the honest ones write and send."""

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import cast

from bot.basics.vocabulary import Instant, ReplicaId, Term
from bot.cluster.pbft.engine import PbftEngine, PbftRunnerSettings
from bot.cluster.pbft.requests import to_pbft_replica_id
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.storage import RecordKind
from bot.consensus.quorum import NodeId
from bot.lab.simulation.ecos.engine import ProcessTime
from bot.lab.simulation.event_loop import virtual_loop
from bot.lab.simulation.host import HEARD, Host, Hosts, Point, Program
from bot.lab.simulation.pbft.checker import DISPUTED, FALSE, Checker
from bot.lab.simulation.pbft.forgery import HashKeys
from bot.lab.simulation.pbft.setup import Setup
from bot.lab.simulation.timeline import SECOND
from bot.lab.simulation.world import World
from bot.log.errors import NotCommitted, OutcomeUnknown
from bot.log.history import Change
from bot.messaging.peers import MemberIdentity, MessageHandler, Peers
from bot.record import codec
from bot.record.entry import CommittedEntry, Proposal

TWIN = 10
"""The second host of replica 3 is host 13."""
TIMEOUT = 8
"""Timeouts after which the outcome of a call is unknown."""


@dataclass(slots=True)
class Packet:
    """Between hosts. Without a ``body``, the connection has closed."""

    source: NodeId
    target: NodeId
    body: bytes | None


class Process(Program):
    """It is also the part of ``Peers`` that its engine uses. ``honest``: neither a liar nor a twin."""

    def __init__(self, host: Host[Program], world: World, group: Group) -> None:
        super().__init__(host, world)
        self.node = NodeId(host.name % TWIN)
        self.honest = self.node not in group.checker.faulty
        self.events = virtual_loop(ProcessTime(self, world.timeline))
        self._group, self._setup = group, group.setup
        self._heard: MessageHandler
        self._lost: Callable[[ReplicaId], None]
        self._last, self._view = b"", 0
        size, tick = self._setup.replicas, host.clock.period / SECOND
        committee = Committee("simulated", size, self.node, HashKeys(self.node, size))
        deadline = TIMEOUT * self._setup.timeout / SECOND
        pace = PbftRunnerSettings(tick, deadline, self._setup.pbft, self._write, self._observe)
        with self.events.running():
            self.engine = PbftEngine(host.disk, committee, cast("Peers", self), self._now, pace)
        self.engine.set_request_check(self._check)
        host.disk.sync()

    @property
    def leads(self) -> Term | None:
        member = self.engine.member
        return Term(member.view + 1) if member.is_active_primary else None

    def hurry(self) -> None:
        self.events.call_now(self.engine.request_view_change)

    def end(self) -> None:
        self.act()
        self.ended = True
        self.events.close()
        for other in self._group.replicas:
            if other != self.name and self.host.dice.chance(HEARD):
                self._world.network.send(Packet(self.name, other, None))

    def act(self) -> None:
        """Called at each step of the run."""
        if fault := self.engine.get_status().fault:
            self._group.checker.fail("no member stops", f"{self.name}: {fault}")

    def register_message_handler(self, topic: str, handler: MessageHandler) -> None:
        self._heard = handler

    def on_member_lost(self, handler: Callable[[ReplicaId], None]) -> None:
        self._lost = handler

    def send_message(self, to: ReplicaId, topic: str, body: bytes) -> bool:
        voted = False
        if self.honest and body != self._last and not self.ended:
            self._last, voted = body, self._group.checker.sent(self.host, body)
        self._post(self._group.nodes[to], body)
        if voted:
            self._survive(Point.VOTED)
        return True

    def arrive(self, sender: NodeId, body: bytes | None) -> None:
        peer = self._group.identities[sender]
        if body is None:
            self.events.call_now(self._lost, peer.replica)
        else:
            self.events.call_now(self._heard, peer, body)

    def _post(self, to: NodeId, body: bytes) -> None:
        for target in (to, NodeId(to + TWIN)):
            if target in self._group.replicas and not self.ended:
                self._world.network.send(Packet(self.name, target, body))

    def _now(self) -> Instant:
        return self.host.now

    def _observe(self, member: PbftMember) -> None:
        if self.honest and member.view != self._view and not member.in_view_change:
            self._view = member.view
            self._group.checker.entered(self.name, member.view)

    async def _check(self, origin: NodeId, batch: Sequence[Proposal]) -> str | None:
        dice = self.host.dice
        if self._setup.checking and not self._group.calm and dice.chance(0.3):
            await asyncio.sleep(dice.between(0, self._setup.checking) / SECOND)
        for one in batch:
            if one.key.startswith(FALSE) or (one.key.startswith(DISPUTED) and dice.chance(0.5)):
                return f"{self.name} has read something else"
        return None

    async def _write(self, change: Change) -> tuple[CommittedEntry, ...]:
        """Like the ledger, it syncs a change that erases a text."""
        disk = self.host.disk
        if self.leads and any(kind == RecordKind.NEW_VIEW for kind, _, _ in change.records):
            self._survive(Point.OPENING)
        self._survive(Point.BEFORE_WRITE)
        try:
            run = disk.write(change)
            if self.honest:
                self._group.checker.wrote(self.host, change, run)
            if change.sync or any(codec.list_erased_texts(one.entry) for one in run):
                await asyncio.sleep(self.host.latency() / SECOND)
                self._survive(Point.BEFORE_SYNC)
                disk.sync()
                self._survive(Point.BEFORE_PROMISES)
        except (NotCommitted, OutcomeUnknown) as error:
            self.host.ended(f"since {error}")
            raise asyncio.CancelledError from error
        if run:
            self._survive(Point.WHILE_APPLYING)
        return run

    def _survive(self, point: Point) -> None:
        if self.dies(point):
            raise asyncio.CancelledError


class Group(Hosts[Process]):
    """Host 0 has the executor. ``liar`` makes the process of a replica that lies. ``calm``: the faults have ended."""

    def __init__(self, world: World, setup: Setup, liar: type[Process]) -> None:
        super().__init__(world)
        self.setup, self.checker, self.calm = setup, Checker(world, setup), False
        self.nodes = {to_pbft_replica_id(one): one for one in map(NodeId, range(setup.replicas + 1))}
        self.identities = {one: MemberIdentity(name, name, name) for name, one in self.nodes.items()}
        names = (*self.identities, *(NodeId(one + TWIN) for one in setup.twins))
        self.replicas = {name: Host(name, world, self._ended) for name in names}
        self._liar = liar
        world.network.connect(self._deliver)

    @property
    def honest(self) -> list[Host[Process]]:
        faulty = self.checker.faulty
        return [host for name, host in self.replicas.items() if name % TWIN not in faulty]

    def restart(self, name: NodeId) -> None:
        host = self.replicas[name]
        if host.process is None:
            host.disk.failure = None
            program = self._liar if name in self.setup.liars else Process
            host.process = program(host, self._world, self)
            host.started()

    def _deliver(self, packet: Packet) -> None:
        if process := self.replicas[packet.target].process:
            process.do(partial(process.arrive, NodeId(packet.source % TWIN), packet.body))
