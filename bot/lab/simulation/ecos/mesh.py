"""Implements ``Peers`` on the simulated network. Connections open, close and are refused when those of ``Mesh`` are.

Unlike TCP, an open connection may lose, repeat and reorder messages.
"""

import asyncio
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from functools import partial

from bot.basics.vocabulary import ReplicaId
from bot.cluster.mesh.mesh import MAX_SILENT_TICKS, PING_INTERVAL_SECONDS
from bot.cluster.raft import wire
from bot.consensus.quorum import NodeId
from bot.consensus.raft.messages import RequestVoteResponse
from bot.lab.simulation.event_loop import VirtualLoop
from bot.lab.simulation.host import HEARD, Point, Program
from bot.lab.simulation.world import World
from bot.messaging.peers import MemberIdentity, MessageHandler, RequestHandler

_HELLO, _CLOSED, _REVOKED = "hello", "closed", "revoked"


@dataclass(slots=True)
class Packet:
    """``to``: the process at the other end of its connection; ``None`` for whichever listens at ``target``."""

    source: NodeId
    target: NodeId
    sender: Connections
    to: Connections | None
    topic: str
    body: bytes = b""


class Connections:
    """Those of one process. A member's address is the name of its host. ``removed``: another member said so."""

    def __init__(self, me: MemberIdentity, process: Program, events: VirtualLoop, world: World) -> None:
        self.me = me
        self.process = process
        self.removed = asyncio.Event()
        self.on_expect: Callable[[Collection[str]], None] = lambda _: None
        self._events = events
        self._world = world
        self._routes: dict[ReplicaId, Connections] = {}
        self._silent: dict[ReplicaId, int] = {}
        self._hearing: dict[str, MessageHandler] = {}
        self._lost: list[Callable[[ReplicaId], None]] = []
        self._addresses: Mapping[str, str] = {}
        self._revoked: Collection[str] = ()
        events.call_later(0, self._tick)

    @property
    def connected(self) -> Collection[MemberIdentity]:
        return [one.me for one in self._routes.values()]

    def send_message(self, to: ReplicaId, topic: str, body: bytes) -> bool:
        if self.process.ended or to not in self._routes:
            return False
        self._send(self._routes[to], topic, body)
        for message in wire.decode(body) if topic == wire.RAFT_TOPIC else ():
            self._world.checks.promises(message)
            voted = isinstance(message, RequestVoteResponse) and message.granted and not message.pre
            if voted and self.process.dies(Point.VOTED):
                break
        return True

    def register_message_handler(self, topic: str, handler: MessageHandler) -> None:
        self._hearing[topic] = handler

    async def send_request(self, to: ReplicaId, topic: str, body: bytes) -> bytes:
        raise NotImplementedError("only messaging and the terminal ask, and they are not simulated")

    def register_request_handler(self, topic: str, handler: RequestHandler) -> None:
        """Nobody asks."""

    def on_member_lost(self, handler: Callable[[ReplicaId], None]) -> None:
        self._lost.append(handler)

    def update_connections_and_revocations(self, addresses: Mapping[str, str], revoked: Collection[str]) -> None:
        self._addresses, self._revoked = addresses, revoked
        self.on_expect(addresses.values())
        for other in [one for one in self._routes.values() if one.me.serial in revoked]:
            self._send(other, _REVOKED)
            self.drop(other.me.replica)

    def drop(self, replica: ReplicaId) -> None:
        if self._routes.pop(replica, None) is not None:
            for handler in self._lost:
                handler(replica)

    def close(self) -> None:
        """The process ends. The others learn it at once, or from its silence."""
        for other in self._routes.values():
            if self.process.host.dice.chance(HEARD):
                self._send(other, _CLOSED)

    def arrive(self, packet: Packet) -> None:
        if packet.to in (None, self):
            self.process.do(partial(self._events.call_now, self._read, packet))

    def _read(self, packet: Packet) -> None:
        other, peer = packet.sender, packet.sender.me
        if packet.topic == _REVOKED:
            self.removed.set()
        elif self._routes.get(peer.replica) is other or self._accepts(other):
            self._silent[peer.replica] = 0
            if packet.topic == _CLOSED:
                self.drop(peer.replica)
            elif handler := self._hearing.get(packet.topic):
                handler(peer, packet.body)

    def _accepts(self, other: Connections) -> bool:
        peer = other.me
        if peer.serial in self._revoked:
            self._send(other, _REVOKED)
            return False
        if other.process.ended or any(peer != one and peer.name == one.name for one in self.connected):
            return False
        self._routes[peer.replica] = other
        self._send(other, _HELLO)
        return True

    def _tick(self) -> None:
        """There are no pings: the reports of members keep a connection open."""
        self._events.call_later(PING_INTERVAL_SECONDS, self._tick)
        for replica in [*self._routes]:
            self._silent[replica] += 1
            if self._silent[replica] > MAX_SILENT_TICKS:
                self.drop(replica)
        busy = {self.me.name, *(one.name for one in self.connected)}
        for name, address in self._addresses.items():
            if name not in busy:
                hello = Packet(self.process.name, NodeId(int(address)), self, None, _HELLO)
                self._world.network.send(hello)

    def _send(self, to: Connections, topic: str, body: bytes = b"") -> None:
        if not self.process.ended:
            self._world.network.send(Packet(self.process.name, to.process.name, self, to, topic, body))
