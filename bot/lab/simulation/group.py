"""All replicas that ever existed, each with registers above its log. They are restarted, unless a disk is lost."""

from functools import partial

from bot.basics.errors import Misconfigured
from bot.cluster.raft.journal import to_replica_id
from bot.consensus.quorum import NodeId
from bot.consensus.raft.messages import RaftMessage
from bot.lab.simulation.host import HEARD, Host, Hosts
from bot.lab.simulation.process import Process
from bot.lab.simulation.world import World


class Replica(Host[Process]):
    """``damaged``: its disk has lost or changed data. ``lost``: it was refused for that, and is never started again."""

    damaged = lost = False

    def start(self, *, fresh: bool = False) -> None:
        """Raises ``Misconfigured`` if the disk is another member's, or damaged."""
        self.disk.failure = None
        verification = self.disk.verify()
        if not verification.is_valid:
            raise Misconfigured(f"{to_replica_id(self.name)}: {verification.bad}: {verification.reason}")
        self.process = process = Process(self, self._world, fresh=fresh, seed=self.dice.bits())
        self.started()
        self._tick(process)

    def _tick(self, process: Process) -> None:
        if process.ended:
            return
        self._world.timeline.after(self.clock.period, self._tick, process)
        process.tick()


class Group(Hosts[Process]):
    """``idle``: removed members, and those left out when the faults end."""

    replicas: dict[NodeId, Replica]

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.replicas = {}
        self._disks = world.checks.disks

    def found(self) -> None:
        for name in sorted(self._world.founders.members):
            self.add(name)

    def add(self, name: NodeId) -> Replica:
        """A new member on a new disk."""
        self.replicas[name] = replica = Replica(name, self._world, self._ended)
        self._disks[name] = replica.disk
        replica.start(fresh=True)
        return replica

    def deliver(self, message: RaftMessage) -> None:
        replica = self.replicas.get(message.target)
        if replica is not None and replica.process is not None:
            replica.process.hear(message)

    def restart(self, name: NodeId) -> None:
        """Start a replica that is down. One with a damaged disk is refused and never comes back."""
        replica = self.replicas[name]
        if replica.process is not None or replica.lost or replica.name in self.idle:
            return
        try:
            self._disks[replica.name] = replica.disk
            replica.start()
        except Misconfigured as refusal:
            self._world.trace.note(f"{replica.name} is refused: {refusal}")
            self._world.counts["lost disks"] += 1
            replica.lost = True
            self._disks[replica.name] = None

    def keep(self, core: set[NodeId]) -> None:
        """Run only ``core`` from here on."""
        self.idle = set(self.replicas) - core
        for replica in self.replicas.values():
            if replica.name in core:
                self.restart(replica.name)
            else:
                replica.ended("for good")

    def _ended(self, name: NodeId) -> None:
        for process in self.running:
            if self._dice.chance(HEARD):
                delay = self._dice.between(1, self._world.options.timeout // 4)
                process.after(delay, partial(process.hear_lost, name))
        super()._ended(name)
