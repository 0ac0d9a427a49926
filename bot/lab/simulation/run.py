"""One run: a time of faults, then a majority without them, which must make progress. Every error is a finding."""

import traceback
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator

from bot.consensus.quorum import NodeId
from bot.lab.simulation import linear
from bot.lab.simulation.checks import Checks, Violated
from bot.lab.simulation.clients import Clients
from bot.lab.simulation.electorate import Electorate
from bot.lab.simulation.group import Group
from bot.lab.simulation.healing import heal
from bot.lab.simulation.host import Hosts, Program
from bot.lab.simulation.nemesis import Nemesis
from bot.lab.simulation.network import Network
from bot.lab.simulation.operator import Operator
from bot.lab.simulation.options import Options
from bot.lab.simulation.roster import Roster
from bot.lab.simulation.timeline import SECOND, Timeline
from bot.lab.simulation.trace import Trace
from bot.lab.simulation.verdict import RunResult, Violation
from bot.lab.simulation.witness import Witness
from bot.lab.simulation.world import World


class Simulation(ABC):
    """``voters``: those at the start. ``whole``: keep the trace from the start."""

    _hosts: Hosts[Program]

    def __init__(self, options: Options, voters: Iterable[int], *, whole: bool) -> None:
        timeline = Timeline()
        network = Network(options.wire, options.seed, timeline)
        checks = Checks(Electorate(frozenset(map(NodeId, voters))))
        trace = Trace(timeline, whole=whole)
        self._world = World(options, timeline, network, checks, trace, Witness())

    def verdict(self) -> RunResult:
        world = self._world
        violations: list[Violation] = []
        try:
            violations += self._play()
        except Violated as violated:
            violations.append(Violation(violated.check, str(violated)))
        except Exception as error:  # noqa: BLE001 - any error of a member is a finding
            where = traceback.extract_tb(error.__traceback__)[-1]
            what = f"{type(error).__name__} in {where.name}: {error}"
            violations.append(Violation("invariant of a member", what))
        self._hosts.end()
        for violation in violations:
            world.trace.note(f"VIOLATED {violation}")
        return RunResult(
            world.options,
            world.timeline.now,
            self._counts(),
            world.checks.digest,
            tuple(violations),
            tuple(world.trace.lines()),
        )

    @abstractmethod
    def _play(self) -> Iterator[Violation]:
        """Raises ``Violated`` during the run, or yields what is wrong at its end."""

    def _counts(self) -> dict[str, int]:
        world = self._world
        own = {
            "steps": world.timeline.steps,
            "elections": len(world.checks.leaders),
            "commits": len(world.checks.agreed),
        }
        wire = {f"messages {what}": count for what, count in sorted(world.network.counts.items())}
        return own | dict(sorted(world.counts.items())) | wire


class Run(Simulation):
    """Raft's driver, with registers above the log. It is fast, and changes members in all ways of the core."""

    def __init__(self, options: Options, *, whole: bool = False) -> None:
        super().__init__(options, range(1, options.replicas + 1), whole=whole)
        self._hosts = self._group = Group(self._world)
        self._world.network.connect(self._group.deliver)

    def _play(self) -> Iterator[Violation]:
        world, group = self._world, self._group
        nemesis, clients, roster = Nemesis(world, group), Clients(world, group), Roster(world)
        operator = Operator(world, group, roster)
        group.found()
        for part in (nemesis, clients, operator):
            part.begin()
        world.timeline.run(world.options.seconds * SECOND)
        for one in (world.network, clients, operator, nemesis):
            one.calm()
        heal(world, group, roster, clients)
        for process in group.running:
            process.give_up()
        found = linear.violations(world.witness.history())
        # if the log is wrong, checks above it say nothing
        yield from [Violation("linear log", str(one)) for one in found] or clients.violations()
