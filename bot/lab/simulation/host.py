"""Machines, their clocks and processes. A clock may be wrong, a process freeze or end, and a disk be lost."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from enum import StrEnum
from typing import Generic, TypeVar

from bot.basics.vocabulary import Index, Instant, Term
from bot.consensus.quorum import NodeId
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.disk import Disk
from bot.lab.simulation.options import MILLI, Options
from bot.lab.simulation.timeline import BEGIN, Micros
from bot.lab.simulation.world import World

_LONGEST_JUMP = 300_000


class Clock:
    """``period``: the true length of its ticks."""

    def __init__(self, options: Options, dice: Dice) -> None:
        self._dice = dice
        self._tick = options.tick
        most = int(options.machines.skew * options.tick)
        self.period: Micros = options.tick + dice.between(-most, most)
        self._ahead = 0

    def wall(self, true: Micros) -> Instant:
        return Instant(BEGIN + true // MILLI + self._ahead)

    def jump(self) -> int:
        """Set the wall clock forward or back. Returns by how many milliseconds."""
        by = self._dice.between(-_LONGEST_JUMP, _LONGEST_JUMP)
        self._ahead += by
        return by

    def set(self, ahead: int) -> None:
        """Make the wall clock differ from true time by so many milliseconds."""
        self._ahead = ahead

    def calm(self) -> None:
        """Give ticks their normal length. The wall clock stays as it is."""
        self.period = self._tick


HEARD = 0.5
"""The share of peers that notice at once when a process ends."""
_STALL = 50
"""How many times as long a slow sync takes."""


class Point(StrEnum):
    """Where a process may end, besides between two events."""

    OPENING = "after its opening entry has left, and before it is written"
    BEFORE_WRITE = "before a write"
    BEFORE_SYNC = "before a sync"
    BEFORE_PROMISES = "between sync and promises"
    VOTED = "after its vote has left"
    WHILE_APPLYING = "while applying"


class Program(ABC):
    """One process. ``inbox`` is a list while it is paused: it handles what arrives afterwards."""

    def __init__(self, host: Host[Program], world: World) -> None:
        self.host = host
        self.name = host.name
        self.ended = False
        self.crash_at: Point | None = None
        self.inbox: list[Callable[[], None]] | None = None
        self._world = world

    @property
    @abstractmethod
    def leads(self) -> Term | None:
        """The term that it believes it leads."""

    @abstractmethod
    def hurry(self) -> None:
        """Make it stop waiting for its leader."""

    @abstractmethod
    def end(self) -> None:
        """End it. Open requests get no answer."""

    def after(self, delay: Micros, call: Callable[[], None]) -> None:
        self._world.timeline.after(delay, self.do, call)

    def do(self, call: Callable[[], None]) -> None:
        """Call it now, or as soon as the process resumes, or never if it has ended."""
        if self.inbox is not None:
            self.inbox.append(call)
        elif not self.ended:
            call()

    def pause(self, time: Micros) -> None:
        def over() -> None:
            if not self.ended and self.inbox is not None:
                self._world.trace.note(f"{self.name} goes on")
                self.resume()

        self._world.counts["pauses"] += 1
        self._world.trace.note(f"{self.name} stands still")
        self.inbox = self.inbox or []
        self._world.timeline.after(time, over)

    def resume(self) -> None:
        inbox, self.inbox = self.inbox or [], None
        for call in inbox:
            self.do(call)

    def dies(self, point: Point) -> bool:
        """End it if that is planned for ``point``. Returns whether it has ended."""
        if self.crash_at is point and not self.ended:
            self._world.counts[f"ends {point}"] += 1
            self.host.ended(f"{point}")
        return self.ended


Runs_co = TypeVar("Runs_co", bound=Program, covariant=True)


class Host(Generic[Runs_co]):  # noqa: UP046 type parameters cannot be declared covariant
    """A disk, a clock, and at most one process. ``ended`` is called with its name when that has ended."""

    def __init__(self, name: NodeId, world: World, ended: Callable[[NodeId], None]) -> None:
        self.name = name
        self.disk = Disk()
        self.dice = Dice(world.options.seed, "member", name)
        self.clock = Clock(world.options, self.dice)
        self.process: Runs_co | None = None
        self._world = world
        self._ended = ended

    @property
    def now(self) -> Instant:
        return self.clock.wall(self._world.timeline.now)

    @property
    def running(self) -> Runs_co | None:
        """Its process, if it has one that is not paused."""
        process = self.process
        return process if process is not None and process.inbox is None else None

    def latency(self) -> Micros:
        disks = self._world.options.disks
        stall = _STALL if self.dice.chance(disks.stalls) else 1
        if stall > 1:
            self._world.counts["slow syncs"] += 1
        return stall * self.dice.between(disks.latency // 2, disks.latency * 2)

    def started(self, more: str = "") -> None:
        self._world.trace.note(f"{self.name} starts for the {self.disk.get_vote().starts}. time{more}")
        self._world.counts["starts"] += 1

    def ended(self, why: str) -> None:
        process, self.process = self.process, None
        if process is None:
            return
        self._world.trace.note(f"{self.name} ends {why}")
        kept = self.dice.between(0, self.disk.unsynced)
        self._world.counts["writes kept by a crash"] += kept
        self._world.counts["writes lost in a crash"] += self.disk.unsynced - kept
        self.disk.crash(kept)
        process.end()
        self._ended(self.name)

    def rot(self) -> None:
        """Damage a committed entry, if there is one."""
        if self.disk.get_head().index:
            self._world.counts["disks that rot"] += 1
            self.disk.rot(Index(self.dice.between(1, self.disk.get_head().index)))

    def wipe(self) -> None:
        """Replace the disk with an empty one."""
        self._world.counts["disks made empty"] += 1
        self.disk = Disk()


class Hosts(ABC, Generic[Runs_co]):  # noqa: UP046 type parameters cannot be declared covariant
    """All machines that ever existed. Their processes are restarted, except for those in ``idle``."""

    replicas: Mapping[NodeId, Host[Runs_co]]

    def __init__(self, world: World) -> None:
        self.idle: set[NodeId] = set()
        self._world = world
        self._dice = Dice(world.options.seed, "group")

    @property
    def running(self) -> list[Runs_co]:
        """Processes that are not paused."""
        found = (replica.running for replica in self.replicas.values())
        return [process for process in found if process is not None]

    @property
    def leader(self) -> NodeId | None:
        """The running leader with the highest term."""
        leading = [(term, one.name) for one in self.running if (term := one.leads)]
        return max(leading)[1] if leading else None

    @abstractmethod
    def restart(self, name: NodeId) -> None:
        """Start its process, unless it has one or is idle."""

    def end(self) -> None:
        """End all processes."""
        for replica in self.replicas.values():
            if replica.process is not None:
                replica.process.end()

    def _ended(self, name: NodeId) -> None:
        self._world.counts["ends"] += 1
        most = self._world.options.machines.down
        down = self._dice.between(0, most // 50 if self._dice.chance(0.4) else most)
        self._world.timeline.after(down, self.restart, name)
