"""Twins (Bano and others, 2020): a replica runs twice with one key, unchanged, while the network is split.

The two equivocate and forget votes without any code for it.
"""

from collections.abc import Collection, Sequence
from copy import replace
from dataclasses import dataclass
from itertools import permutations

from bot.consensus.pbft.options import Options as PbftOptions
from bot.lab.simulation.options import MILLI, Disks, Load, Machines, Wire
from bot.lab.simulation.pbft.run import PbftRun
from bot.lab.simulation.pbft.setup import Setup, drawn
from bot.lab.simulation.timeline import Micros

TICK = 50 * MILLI


@dataclass(frozen=True, slots=True)
class Round:
    """For ``ticks``, the hosts of ``side`` and the others cannot reach each other. A timeout has 10 ticks."""

    side: Collection[int]
    ticks: int


def with_twins(replicas: int, twins: Sequence[int], seed: int = 0) -> Setup:
    """No other faults. ``seed`` decides the delays and the load."""
    delay: Micros = TICK // 4
    return replace(
        drawn(seed, replicas),
        tick=TICK,
        wire=Wire(delay, 2 * delay, 0, 0, 0, 0),
        machines=Machines(0, 0, 0, 0, 0, 0, 0),
        disks=Disks(MILLI, 0, 0, 0, 0),
        load=Load(4, 0, 16, 0, 0, 0),
        pbft=PbftOptions(heartbeat=3, timeout=10, again=3, checkpoint=4),
        liars=(),
        twins=tuple(twins),
        checking=0,
    )


class TwinsRun(PbftRun):
    """Each round begins with an append on every host. After the last one, the twins go on in a whole network."""

    def __init__(self, setup: Setup, rounds: Sequence[Round], *, whole: bool = False) -> None:
        super().__init__(setup, whole=whole)
        self._rounds = rounds

    def _faults(self) -> None:
        world, hosts = self._world, self._group.replicas
        for one in self._rounds:
            world.trace.note(f"network split: {sorted(one.side)} and the others")
            pairs = permutations(hosts, 2)
            world.network.cut((a, b) for a, b in pairs if (a in one.side) != (b in one.side))
            for process in self._group.running:
                self._clients.append(process)
            end = world.timeline.now + one.ticks * TICK
            while world.timeline.now < end:
                self._step(load=True)
