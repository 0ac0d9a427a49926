"""A run of PBFT: load under faults, then a time in which only the liars go on, and the group must make progress."""

from collections.abc import Callable, Iterator

from bot.lab.simulation.checks import Violated
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.nemesis import Nemesis
from bot.lab.simulation.options import MILLI
from bot.lab.simulation.pbft.clients import Clients
from bot.lab.simulation.pbft.liar import Liar
from bot.lab.simulation.pbft.members import Group
from bot.lab.simulation.pbft.setup import Setup
from bot.lab.simulation.result import Violation
from bot.lab.simulation.run import Simulation
from bot.lab.simulation.timeline import SECOND, Micros

_STEP = 50 * MILLI
_HEALING = 150
"""Timeouts until progress is due. The timeout may have grown to 32 of them, and two primaries in a row may lie."""
_CATCHING_UP = 10
"""Timeouts after that until each honest member has all entries."""


class PbftRun(Simulation):
    def __init__(self, setup: Setup, *, whole: bool = False) -> None:
        super().__init__(setup, (), whole=whole)
        self._setup = setup
        self._hosts = self._group = Group(self._world, setup, Liar)
        self._clients = Clients(self._world, self._group)
        self._dice = Dice(setup.seed, "pbft")

    def _play(self) -> Iterator[Violation]:
        self._set_clocks()
        for name in self._group.replicas:
            self._group.restart(name)
        self._faults()
        self._heal()
        yield from self._progress()
        yield from self._clients.violations()

    def _counts(self) -> dict[str, int]:
        return {what: count for what, count in super()._counts().items() if count}

    def _faults(self) -> None:
        nemesis = Nemesis(self._world, self._group)
        nemesis.begin()
        while self._world.timeline.now < self._setup.seconds * SECOND:
            self._step(load=True)
            if self._dice.chance(0.01):
                self._set_clocks()  # or their jumps would soon stop the group
        nemesis.calm()

    def _set_clocks(self) -> None:
        """They differ, by less than the protocol allows."""
        most = self._setup.pbft.clocks // 4
        for host in self._group.replicas.values():
            host.clock.set(self._dice.between(-most, most))

    def _heal(self) -> None:
        self._world.trace.note("faults end")
        self._world.network.calm()
        self._group.calm = True
        self._set_clocks()
        for name in self._group.replicas:
            self._group.restart(name)

    def _progress(self) -> Iterator[Violation]:
        honest, served = self._group.honest, self._clients.served
        for process in self._group.running:
            if process.honest:
                self._clients.insist(process)
        if not self._until(lambda: len(served) == len(honest), _HEALING * self._setup.timeout):
            waiting = [one.name for one in honest if one.name not in served]
            yield Violation("progress", f"{waiting} get no receipt")
            return
        last = len(self._group.checker.log)

        def behind() -> list[int]:
            return [one.name for one in honest if one.disk.get_head().index < last]

        if not self._until(lambda: not behind(), _CATCHING_UP * self._setup.timeout):
            yield Violation("catching up", f"{behind()} lack entries up to {last}")

    def _until(self, is_met: Callable[[], bool], most: Micros) -> bool:
        end = self._world.timeline.now + most
        while not is_met() and self._world.timeline.now < end:
            self._step(load=False)
        return is_met()

    def _step(self, *, load: bool) -> None:
        group, timeline = self._group, self._world.timeline
        timeline.run(timeline.now + _STEP)
        for process in group.running:
            process.act()
        if load and group.running:
            self._clients.use(self._dice.choice(group.running), _STEP / SECOND)
        for first in group.checker.found[:1]:
            raise Violated(first.check, first.found)
