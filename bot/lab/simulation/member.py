"""One replica with registers above its log."""

from bot.cluster.raft.journal import replica_of
from bot.errors import Misconfigured
from bot.lab.simulation.host import Host
from bot.lab.simulation.process import Process


class Replica(Host[Process]):
    """``damaged``: its disk has lost or changed data. ``lost``: it was refused for that, and is never started again."""

    damaged = lost = False

    def start(self, *, fresh: bool = False) -> None:
        """Raises ``Misconfigured`` if the disk is another member's, or damaged."""
        self.disk.failure = None
        verdict = self.disk.verify()
        if not verdict.holds:
            raise Misconfigured(f"{replica_of(self.name)}: {verdict.bad}: {verdict.reason}")
        self.process = process = Process(self, self._world, fresh=fresh, seed=self.dice.bits())
        self.started()
        self._tick(process)

    def _tick(self, process: Process) -> None:
        if process.ended:
            return
        self._world.timeline.after(self.clock.period, self._tick, process)
        process.tick()
