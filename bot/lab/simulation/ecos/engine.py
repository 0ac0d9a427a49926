"""A process with the ``RaftEngine`` of production on a virtual event loop. The checks see each step and write."""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass

from bot.basics.vocabulary import Index, Term
from bot.cluster.raft.engine import MemberBootstrap, RaftEngine, RaftRunnerSettings
from bot.cluster.raft.journal import slot_to_entry, to_node_id
from bot.consensus.raft.member import RaftMember
from bot.lab.simulation.ecos.mesh import Connections
from bot.lab.simulation.event_loop import virtual_loop
from bot.lab.simulation.host import Host, Point, Program
from bot.lab.simulation.timeline import SECOND, Timeline
from bot.lab.simulation.world import World
from bot.log.history import Change
from bot.log.port import MEMBERSHIP_CHANGED, TERM_STARTED, ReplicaRole
from bot.messaging.peers import MemberIdentity
from bot.record.entry import CommittedEntry


@dataclass(frozen=True, slots=True)
class ProcessTime:
    process: Program
    timeline: Timeline

    def seconds(self) -> float:
        return self.timeline.now / SECOND

    def after(self, seconds: float, call: Callable[[], None]) -> None:
        if not self.process.ended:
            self.process.after(round(seconds * SECOND), call)


class EngineProcess(Program):
    """Its coroutines may run on for a moment after it has ended. They reach no disk, network or check then."""

    def __init__(self, host: Host[Program], world: World, me: MemberIdentity, membership: MemberBootstrap) -> None:
        super().__init__(host, world)
        self.node = membership.me
        self.events = virtual_loop(ProcessTime(self, world.timeline))
        self.peers = Connections(me, self, self.events, world)
        self._founded = membership.founded
        self._begun = False
        options = world.options
        pace = RaftRunnerSettings(
            tick=host.clock.period / SECOND,
            options=options.raft,
            retry=options.patience,
            seed=host.dice.bits(),
            checkpoint=options.compaction.every or RaftRunnerSettings().checkpoint,
            write=self._write,
            observe=self._observe,
        )
        with self.events.running():
            self.engine = RaftEngine(host.disk, membership, self.peers, lambda: host.now, pace)
        host.disk.sync()

    @property
    def leads(self) -> Term | None:
        status = self.engine.get_status()
        return status.term if status.role is ReplicaRole.LEADER else None

    def hurry(self) -> None:
        """Its connection to the leader breaks."""
        if (leader := self.engine.get_status().leader) is not None:
            self.events.call_soon(self.peers.drop, leader)

    def end(self) -> None:
        self.peers.close()
        self.ended = True

    def _observe(self, member: RaftMember) -> None:
        checks, disk = self._world.checks, self.host.disk
        if not self._begun:
            self._begun = True
            checks.started(member, disk.get_head(), tuple(disk.read(Index(len(checks.agreed)))))
            self._world.counts["starts from a checkpoint"] += bool(disk.get_vote().checkpoint)
        elif not self.ended:
            checks.looked(member)

    async def _write(self, change: Change) -> tuple[CommittedEntry, ...]:
        disk = self.host.disk
        if any(slot.kind == TERM_STARTED for slot in change.slots) and self.leads:
            self._survive(Point.OPENING)
        self._survive(Point.BEFORE_WRITE)
        run = disk.write(change)
        if change.sync or any(one.entry.kind == MEMBERSHIP_CHANGED for one in run):
            self._survive(Point.BEFORE_SYNC)
            await asyncio.sleep(self.host.latency() / SECOND)
            self._survive(Point.BEFORE_SYNC)
            disk.sync()
            self._survive(Point.BEFORE_PROMISES)
        if run:
            self._survive(Point.WHILE_APPLYING)
        self._check(change, run)
        return run

    def _survive(self, point: Point) -> None:
        if self.dies(point):
            raise asyncio.CancelledError

    def _check(self, change: Change, run: tuple[CommittedEntry, ...]) -> None:
        checks, disk, vote = self._world.checks, self.host.disk, change.vote
        if vote is not None and vote.candidate is not None:
            checks.voted(self.node, vote.term, to_node_id(vote.candidate))
        if entries := [slot_to_entry(one) for one in change.slots if one.index > self._founded]:
            (before,) = disk.slots(Index(entries[0].index - 2), 1)
            checks.wrote(self.node, entries, before.term)
        if run:
            checks.applied(self.node, Index(run[0].entry.index - 1), run, disk.get_head().hash)
