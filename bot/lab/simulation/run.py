"""One run: a time of faults, then an undisturbed majority that must make progress in time. Every error is a finding."""

import traceback
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator

from bot.basics.vocabulary import Index
from bot.consensus.quorum import NodeId
from bot.lab.simulation import linear
from bot.lab.simulation.checks import Checks, Electorate, Violated
from bot.lab.simulation.clients import Clients
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.group import Group
from bot.lab.simulation.host import Hosts, Program
from bot.lab.simulation.nemesis import Nemesis
from bot.lab.simulation.network import Network
from bot.lab.simulation.operator import Operator
from bot.lab.simulation.options import Options
from bot.lab.simulation.result import RunResult, Violation
from bot.lab.simulation.roster import Roster, majority
from bot.lab.simulation.timeline import SECOND, Micros, Timeline
from bot.lab.simulation.witness import Witness
from bot.lab.simulation.world import Trace, World

_TIMEOUTS = 40
"""Until there is a leader, failed elections included."""
_TICKS_AN_ENTRY = 4
"""For a member that has to catch up on everything, one entry at a time."""


def core(world: World, group: Group, roster: Roster) -> set[NodeId]:
    """All members with an undamaged disk; or as few as are a majority of every configuration that may be in force.

    Configurations that members still believe in count too: until they know that a member was removed, they may need it.
    """
    whole = [one for one in group.replicas.values() if not one.damaged]
    possible = roster.possible(whole)
    believed = roster.believed(whole)
    members = frozenset[NodeId]().union(*(one.members for one in (*possible, *believed)))
    kept = {one.name for one in whole} & members
    if not all(majority(one, kept) for one in possible):
        raise Violated("simulation", f"nobody could recover: {possible} of {sorted(kept)}")
    needed = [one for one in (*possible, *believed) if majority(one, kept)]
    dice = Dice(world.options.seed, "core")
    if dice.chance(0.5):
        for name in dice.some(sorted(kept), len(kept), len(kept)):
            if all(majority(one, kept - {name}) for one in needed):
                kept.discard(name)
    return kept


def heal(world: World, group: Group, roster: Roster, clients: Clients) -> None:
    """Raises ``Violated`` when a member of the core has not applied a new proposal in time."""
    kept = core(world, group, roster)
    world.trace.note(f"faults end; {sorted(kept)} are whole, nobody else is")
    group.keep(kept)
    before, begun = clients.placed, world.timeline.now
    bound, dice = _bound(world), Dice(world.options.seed, "probes")
    goal = Index(0)
    while world.timeline.now < begun + bound:
        clients.probe(dice.choice(group.running))
        world.timeline.run(world.timeline.now + world.options.timeout // 4)
        if not goal and clients.placed > before:
            goal = clients.placed
        needed = kept & roster.now.members
        behind = [p.host.name for p in group.running if p.applied < goal and p.host.name in needed]
        if goal and not behind:
            world.counts["healed after ticks"] = (world.timeline.now - begun) // world.options.tick
            return
    raise Violated("liveness", f"after {bound / SECOND:.0f} s no new proposal at {behind or kept}")


def _bound(world: World) -> Micros:
    entries = len(world.checks.agreed)
    return _TIMEOUTS * world.options.timeout + _TICKS_AN_ENTRY * entries * world.options.tick


class Simulation(ABC):
    """``voters``: those at the start. ``whole``: keep the trace from the start."""

    _hosts: Hosts[Program]

    def __init__(self, options: Options, voters: Iterable[int], *, whole: bool) -> None:
        timeline = Timeline()
        network = Network(options.wire, options.seed, timeline)
        checks = Checks(Electorate(frozenset(map(NodeId, voters))))
        trace = Trace(timeline, whole=whole)
        self._world = World(options, timeline, network, checks, trace, Witness())

    def build_result(self) -> RunResult:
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
