"""Causes faults, each kind at its own rate, until the run is calm.

It cuts the network in two, in one direction, between two members, around one, or except for one bridge.
"""

from collections.abc import Callable, Sequence
from enum import StrEnum
from functools import partial
from itertools import product
from typing import assert_never

from bot.consensus.quorum import NodeId
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.disk import Failure
from bot.lab.simulation.host import Host, Hosts, Point, Program
from bot.lab.simulation.network import Way
from bot.lab.simulation.timeline import SECOND
from bot.lab.simulation.world import World


class Partition(StrEnum):
    SPLIT = "split"
    ONE_WAY = "one way"
    PARTIAL = "partial"
    LONELY = "lonely"
    BRIDGE = "bridge"


def drawn(dice: Dice, nodes: Sequence[NodeId]) -> tuple[Partition, frozenset[Way]]:
    """One of them. Half are around the first of ``nodes``, which is the leader, so that they do more damage."""
    kind = dice.choice(tuple(Partition))
    one = nodes[0] if dice.chance(0.5) else dice.choice(nodes)
    others = [node for node in nodes if node != one]
    with_it = {one, *dice.some(others, 0, len(others) - 1)}
    rest = [node for node in nodes if node not in with_it]
    match kind:
        case Partition.SPLIT:
            return kind, _both(with_it, rest)
        case Partition.ONE_WAY:
            ways = frozenset(product(with_it, rest))
            return kind, ways if dice.chance(0.5) else frozenset(product(rest, with_it))
        case Partition.PARTIAL:
            return kind, _both([one], [dice.choice(others)])
        case Partition.LONELY:
            return kind, _both([one], others)
        case Partition.BRIDGE:
            bridge = dice.choice(others)
            return kind, _both(with_it - {bridge}, [node for node in rest if node != bridge])
        case _:
            assert_never(kind)


def _both(some: Sequence[NodeId] | set[NodeId], others: Sequence[NodeId]) -> frozenset[Way]:
    return frozenset(product(some, others)) | frozenset(product(others, some))


_BLACKOUT = 0.1
"""The share of crashes that hit all members at once."""
_FLAPS = 8
_LEADER = 0.4
"""The share of faults of one member that hit the leader, if there is one."""


class Nemesis:
    def __init__(self, world: World, group: Hosts[Program]) -> None:
        self._world = world
        self._group = group
        self._dice = Dice(world.options.seed, "nemesis")
        self._calm = self._cut = False

    def begin(self) -> None:
        options = self._world.options
        machines, disks = options.machines, options.disks
        for rate, strike in (
            (machines.crashes, self._crash),
            (machines.pauses, self._pause),
            (machines.jumps, self._jump),
            (machines.rushes, self._rush),
            (options.wire.partitions, self._partition),
            (disks.failures, partial(self._fail, Failure.SYNC)),
            (disks.full, partial(self._fail, Failure.FULL)),
        ):
            if rate:
                mean = int(60 * SECOND / rate)
                self._world.timeline.after(self._soon(2 * mean), self._strike, mean, strike)

    def calm(self) -> None:
        """End all faults, and resume paused processes."""
        self._calm = True
        for replica in self._group.replicas.values():
            replica.clock.calm()
            replica.disk.failure = None
            if replica.process is not None:
                replica.process.crash_at = None
                replica.process.resume()

    def _strike(self, mean: int, strike: Callable[[], None]) -> None:
        if not self._calm:
            strike()
            self._world.timeline.after(self._soon(2 * mean), self._strike, mean, strike)

    def _crash(self) -> None:
        replica = self._victim()
        if replica is None or replica.process is None:
            return
        self._count("crashes")
        if replica.name == self._group.leader:
            self._count("crashes of a leader")
        if self._dice.chance(_BLACKOUT):
            for each in list(self._group.replicas.values()):
                each.ended("in a blackout")
            return
        point = self._dice.choice((None, *Point))
        replica.process.crash_at = point
        if point is None:
            replica.ended("in a crash")

    def _pause(self) -> None:
        replica = self._victim()
        if replica is None or replica.process is None:
            return
        replica.process.pause(self._soon(2 * self._world.options.timeout))

    def _rush(self) -> None:
        """Make several members ask for votes in one term; sometimes one of them ends meanwhile."""
        self._count("rushes")
        running = [one for one in self._group.running if not one.leads]
        for process in running:
            wait = self._dice.between(0, self._world.options.tick)
            self._world.timeline.after(wait, self._hurry, process)
        if running and self._dice.chance(0.7):
            process = self._dice.choice(running)
            process.crash_at = self._dice.choice((Point.VOTED, Point.BEFORE_PROMISES, Point.OPENING))

    def _hurry(self, process: Program) -> None:
        if not (self._calm or process.ended or process.inbox is not None):
            process.hurry()

    def _jump(self) -> None:
        replica = self._victim()
        if replica is not None:
            by = replica.clock.jump()
            self._count(f"clock jumps {'forward' if by > 0 else 'back'}")
            self._world.trace.note(f"{replica.name}: clock set by {by} ms")

    def _fail(self, failure: Failure) -> None:
        replica = self._victim()
        if replica is not None:
            self._count(f"disks where {failure}")
            replica.disk.failure = failure

    def _partition(self) -> None:
        leader = self._group.leader
        nodes = [one for one in self._group.replicas if one not in self._group.idle]
        nodes.sort(key=lambda node: node != leader)
        if len(nodes) < 3 or self._cut:
            return
        kind, ways = drawn(self._dice, nodes)
        self._count("partitions")
        self._count(f"partitions, {kind}")
        spelled = " ".join(f"{source}→{target}" for source, target in sorted(ways))
        self._world.trace.note(f"network cut, {kind}: {spelled}")
        flaps = self._dice.between(2, _FLAPS) if self._dice.chance(0.3) else 1
        self._flap(ways, flaps)

    def _flap(self, ways: frozenset[Way], left: int) -> None:
        if self._calm:
            return
        if self._cut:
            self._count("partitions again")
        self._cut = True
        timeline, timeout = self._world.timeline, self._world.options.timeout
        self._world.network.cut(ways)
        timeline.after(self._soon(timeout if left > 1 else 4 * timeout), self._fix, ways, left - 1)

    def _fix(self, ways: frozenset[Way], flaps: int) -> None:
        """``flaps``: how often it will be cut again."""
        if not self._calm:  # afterwards, cuts are those of the run
            self._world.network.cut(())
        self._cut = flaps > 0
        if self._cut:
            self._world.timeline.after(self._soon(self._world.options.timeout), self._flap, ways, flaps)
        else:
            self._world.trace.note("network whole")

    def _victim(self) -> Host[Program] | None:
        leader = self._group.leader
        if leader is not None and self._dice.chance(_LEADER):
            return self._group.replicas[leader]
        running = [one for one in self._group.replicas.values() if one.running is not None]
        return self._dice.choice(running) if running else None

    def _soon(self, most: int) -> int:
        return self._dice.between(1, max(1, most))

    def _count(self, fault: str) -> None:
        self._world.counts[fault] += 1
