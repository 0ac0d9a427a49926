"""Processes that run ``GossipDriver``, with the checks that hold at every moment."""

import asyncio
from collections.abc import Coroutine, Mapping, Sequence
from typing import Any

from bot.basics.errors import Outage
from bot.basics.vocabulary import ReplicaId
from bot.cluster.gossip import GOSSIP_TOPIC, TICK_SECONDS, GossipDriver, decode
from bot.consensus.gossip.messages import MAX_GOSSIP_MESSAGE_BYTES, StreamId
from bot.consensus.gossip.peer_state import SUSPICION_TIMEOUT_MS
from bot.consensus.gossip.port import Health
from bot.consensus.quorum import NodeId
from bot.lab.simulation.checks import Violated
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.ecos.engine import ProcessTime
from bot.lab.simulation.ecos.mesh import Connections, Packet
from bot.lab.simulation.event_loop import virtual_loop
from bot.lab.simulation.host import Host, Hosts, Program
from bot.lab.simulation.options import MILLI
from bot.lab.simulation.world import World
from bot.messaging.peers import MemberIdentity

Written = dict[StreamId, list[bytes]]


class Store:
    """It holds a prefix of each stream of ``written``, which all hosts share, so it keeps only the lengths.

    Each update that arrives is compared with what its origin wrote.
    """

    def __init__(self, written: Written) -> None:
        self.topics: dict[str, dict[str, int]] = {}
        self.failing = False
        self._written = written

    def lengths(self) -> Mapping[str, Mapping[str, int]]:
        return self.topics

    def read(self, topic: str, origin: str, start: int, size: int) -> Sequence[bytes]:
        self._work()
        held = self._written[topic, origin][start : self.topics[topic][origin]]
        for count, update in enumerate(held):
            if (size := size - len(update)) < 0:
                return held[: count or 1]
        return held

    def extend(self, topic: str, origin: str, updates: Sequence[bytes]) -> None:
        self._work()
        if topic not in self.topics:
            raise Violated("only wanted topics", f"{topic} is extended where it is not known")
        start = self.topics[topic].get(origin, 0)
        end = start + len(updates)
        if self._written.get((topic, origin), [])[start:end] != updates:
            raise Violated("updates as written", f"{origin} wrote others at {start} of {topic}")
        self.topics[topic][origin] = end

    def write(self, topic: str, origin: str, updates: Sequence[bytes]) -> None:
        """As their origin."""
        stream = self._written.setdefault((topic, origin), [])
        stream += updates
        self.topics.setdefault(topic, {})[origin] = len(stream)

    def lose_tails(self, dice: Dice) -> None:
        for topic, origins in self.topics.items():
            kept = {origin: length - dice.between(0, 2) for origin, length in origins.items()}
            self.topics[topic] = {origin: length for origin, length in kept.items() if length > 0}

    def _work(self) -> None:
        if self.failing:
            raise Outage("the disk fails")


class Gossiper(Program):
    """``notified``: what it sent or got. ``announced``: its presence, which begins with its name."""

    def __init__(self, host: Host[Program], world: World, group: Gossipers) -> None:
        super().__init__(host, world)
        self.store = group.stores[host.name]
        self.origin = f"{host.name}.{world.counts['starts']}"
        self.notified: set[bytes] = set()
        self.announced: bytes | None = None
        self.events = virtual_loop(ProcessTime(self, world.timeline))
        me = MemberIdentity(f"{host.name}", f"{host.name}", group.disks[host.name])
        self.peers = Connections(me, self, self.events, world)
        self.peers.update_connections_and_revocations({name: name for name in group.names}, ())
        seed = host.dice.bits()
        self.gossip = GossipDriver(self.peers, self.store, lambda: group.names, self._notified, seed)
        self._tasks: set[asyncio.Task[None]] = set()
        self.start(self.gossip.run())
        self.start(self._watch())

    @property
    def leads(self) -> None:
        return None

    def hurry(self) -> None:
        """One of its connections breaks."""
        if connected := [*self.peers.connected]:
            self.peers.drop(self.host.dice.choice(connected).replica)

    def end(self) -> None:
        self.peers.close()
        self.ended = True
        self.events.unwind()

    def start(self, work: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        task = self.events.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._done)
        return task

    def announce(self, text: str) -> None:
        self.announced = f"{self.origin} {text}".encode()
        self.events.call_now(self.gossip.announce_presence, self.announced)

    def notify(self, body: bytes) -> None:
        self.notified.add(body)
        self.events.call_now(self.gossip.broadcast_notification, body)

    def write(self, topic: str, updates: list[bytes]) -> None:
        self.store.write(topic, self.origin, updates)
        self.events.call_soon(self.gossip.disseminate, topic, self.origin)

    def _done(self, task: asyncio.Task[None]) -> None:
        self._tasks.remove(task)
        if not task.cancelled():
            task.result()

    def _notified(self, body: bytes) -> None:
        if body in self.notified:
            raise Violated("notified at most once", f"{self.name} gets {body!r} again")
        self.notified.add(body)
        self._world.counts["notifications received"] += 1

    async def _watch(self) -> None:
        world = self._world
        seen: dict[str, Health] = {}
        alive: dict[str, int] = {}
        while True:
            now, present = world.timeline.now // MILLI, self.gossip.get_presences()
            for one in self.gossip.list_standings(""):
                before, seen[one.name] = seen.get(one.name), one.health
                found = f"{self.name} finds {one.name} {one.health}"
                if before not in (None, one.health):
                    world.trace.note(found)
                    world.counts[f"found {one.health}"] += 1
                if before is None or one.health == Health.ALIVE:
                    alive[one.name] = now
                early = before == Health.ALIVE or now - alive[one.name] < SUSPICION_TIMEOUT_MS - 1
                if one.health == Health.DEAD and early:
                    raise Violated("suspicion before death", f"{found} too early")
                if one.name in present and not present[one.name].startswith(one.name.encode()):
                    raise Violated("presence", f"{found} with {present[one.name]!r}")
            await asyncio.sleep(TICK_SECONDS)


class Gossipers(Hosts[Gossiper]):
    """``names``: the roster. ``kinds``: of the messages that arrived."""

    def __init__(self, world: World) -> None:
        super().__init__(world)
        nodes = [NodeId(number + 1) for number in range(world.options.replicas)]
        written: Written = {}
        self.names = [f"{node}" for node in nodes]
        self.kinds: set[str] = set()
        self.replicas = {node: Host(node, world, self._ended) for node in nodes}
        self.stores = {node: Store(written) for node in nodes}
        self.disks = {node: ReplicaId(f"{node}") for node in nodes}
        world.network.connect(self._deliver)

    def restart(self, name: NodeId) -> None:
        host = self.replicas[name]
        if host.process is None and name not in self.idle:
            self._world.counts["starts"] += 1
            self.stores[name].lose_tails(host.dice)
            host.process = Gossiper(host, self._world, self)
            self._world.trace.note(f"{name} starts as origin {host.process.origin}")

    def lose_disk(self, name: NodeId) -> None:
        self._world.counts["lost disks"] += 1
        self.replicas[name].ended("and loses its disk")
        self.stores[name].topics.clear()
        self.disks[name] = ReplicaId(f"{name}.{self._world.counts['lost disks']}")

    def _deliver(self, packet: Packet) -> None:
        if len(packet.body) > MAX_GOSSIP_MESSAGE_BYTES:
            raise Violated("bounded messages", f"{packet.source} sends {len(packet.body)} bytes")
        self._world.counts["bytes"] += len(packet.body)
        if packet.topic == GOSSIP_TOPIC:
            self.kinds.add(type(decode(packet.body)).__name__)
        if process := self.replicas[packet.target].process:
            process.peers.arrive(packet)
