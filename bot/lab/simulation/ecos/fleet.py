"""The hosts that run all of ecos, and what is installed on each."""

from collections import Counter
from pathlib import Path

from bot.cluster.group.ownership import ensure_ledger_owner
from bot.cluster.raft.journal import to_node_id, to_replica_id
from bot.consensus.quorum import NodeId
from bot.lab.simulation.ecos.census import DISKS, GROUP
from bot.lab.simulation.ecos.mesh import Packet
from bot.lab.simulation.ecos.pipeline import Pipeline, Setup, SharedParts
from bot.lab.simulation.host import Host, Hosts
from bot.messaging.peers import MemberIdentity


class Fleet(Hosts[Pipeline]):
    replicas: dict[NodeId, Host[Pipeline]]

    def __init__(self, shared: SharedParts) -> None:
        super().__init__(shared.world)
        self.replicas = {}
        self.setups: dict[NodeId, Setup] = {}
        self._shared = shared
        self._losses: Counter[NodeId] = Counter()
        self._started: list[Pipeline] = []

    @property
    def serving(self) -> list[Pipeline]:
        return [one for one in self.running if not one.stopping]

    def host(self, name: NodeId) -> Host[Pipeline]:
        if name not in self.replicas:
            self.replicas[name] = Host(name, self._world, self._ended)
        return self.replicas[name]

    def install(self, name: NodeId, setup: Setup) -> None:
        """A host that was a member before keeps its disk."""
        self.host(name).ended("to get new files")
        self.setups[name] = setup
        self.idle.discard(name)
        self.restart(name)

    def retire(self, name: NodeId) -> None:
        self.idle.add(name)
        self.replicas[name].ended("for good")

    def lose_disk(self, name: NodeId) -> None:
        host = self.replicas[name]
        host.ended("and loses its disk")
        if (replica := host.disk.get_vote().member) is not None:
            self._world.checks.disks[to_node_id(replica)] = None
        self._world.counts["lost disks"] += 1
        self._losses[name] += 1
        host.wipe()

    def restart(self, name: NodeId) -> None:
        host, setup = self.replicas[name], self.setups[name]
        if setup.serial is None:
            self.idle.add(name)
        if host.process is not None or setup.serial is None or name in self.idle:
            return
        self._clean_up()
        host.disk.failure = None
        fresh = to_replica_id(NodeId(DISKS * name + self._losses[name] + 1))
        replica = ensure_ledger_owner(host.disk, GROUP, f"{name}", Path(), lambda: fresh)
        node = to_node_id(replica)
        self._world.checks.disks[node] = host.disk
        host.process = Pipeline(host, self._shared, MemberIdentity(f"{name}", setup.serial, replica), setup)
        self._started.append(host.process)
        host.started(f", as {node}")

    def deliver(self, packet: Packet) -> None:
        host = self.replicas.get(packet.target)
        if host is not None and host.process is not None:
            host.process.peers.arrive(packet)

    def end(self) -> None:
        super().end()
        self._clean_up()

    def _clean_up(self) -> None:
        for process in [one for one in self._started if one.ended]:
            self._started.remove(process)
            process.events.unwind()
