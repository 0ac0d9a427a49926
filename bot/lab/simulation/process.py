"""One process of one member: journal, node and driver of production. It does what the driver asks, in that order.

It may end at any moment. It must not do more for the driver than production does.
"""

from collections.abc import Iterable, Sequence
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import Index, Instant, Term
from bot.cluster.raft.driver import CallTicket, FinishedFlush, Flush, RaftDriver
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Opening
from bot.consensus.raft.membership import MembershipChange
from bot.consensus.raft.messages import (
    NO_TERM,
    Forward,
    InstallSnapshot,
    RaftMessage,
    RequestVoteResponse,
    TransferLeadership,
)
from bot.consensus.raft.node import RaftNode
from bot.consensus.raft.ready import PersistRequest
from bot.lab.simulation.compaction import Compacting
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.host import Host, Point, Program
from bot.lab.simulation.witness import Answered, Registers, slot_of
from bot.lab.simulation.world import World
from bot.record.entry import CommittedEntry, Proposal


class Process(Program):
    def __init__(self, host: Host[Program], world: World, *, fresh: bool, seed: int) -> None:
        """Raises ``Misconfigured`` if the disk is another member's."""
        super().__init__(host, world)
        self._journal = Compacting(host.disk, world.founders)
        self.incarnation = self._journal.record_start(host.name, fresh=fresh)
        host.disk.sync()
        node = RaftNode(host.name, self._journal, world.options.raft, seed)
        self.driver = RaftDriver(node, self.incarnation, world.options.patience)
        self._dice = Dice(seed, "process")
        self._waiting: dict[CallTicket, Answered] = {}
        self._writing = False
        self.machine = Registers()
        self.applied = self._begin()
        self._seen = world.witness.begins(host.name, self.applied)

    @property
    def leads(self) -> Term | None:
        return self.driver.node.member.term if self.driver.is_leader else None

    @property
    def now(self) -> Instant:
        return self.host.now

    def append(self, batch: Sequence[Proposal], answered: Answered) -> None:
        self._waiting[self.driver.append(batch, self.now)] = answered
        self.work()

    def barrier(self, answered: Answered) -> None:
        self._waiting[self.driver.request_barrier(self.now)] = answered
        self.work()

    def change(self, change: MembershipChange) -> None:
        self.hear(Forward(self.name, self.name, NO_TERM, (change,)))

    def transfer(self, to: NodeId) -> None:
        me = self.name
        self.hear(TransferLeadership(me, me, self.driver.node.member.term, to))

    def seek_lead(self) -> None:
        self.driver.seek_leadership(self.now)
        self.work()

    def hear(self, message: RaftMessage) -> None:
        if self.inbox is not None:
            self.inbox.append(partial(self.hear, message))
        else:
            self.driver.receive_message(message, self.now)
            self.work()

    def tick(self) -> None:
        if self.inbox is None:
            self.driver.tick(self.now)
            self.work()

    def hurry(self) -> None:
        """Make its clock run so fast for a moment that it stops waiting for a leader."""
        for _ in range(2 * self._world.options.raft.election_ticks):
            if not (self.ended or self.driver.is_leader):
                self.tick()

    def end(self) -> None:
        self.ended = True
        self.give_up()

    def give_up(self) -> None:
        """End all open requests without an answer."""
        waiting, self._waiting = self._waiting, {}
        for answered in waiting.values():
            answered(None)

    def work(self) -> None:
        """Do what the driver asks, until it waits for the disk or for an event."""
        self._world.checks.looked(self.driver.node.member)
        while not (self.ended or self._writing):
            flush = self.driver.begin_flush()
            if flush is None:
                return
            self._take(flush)

    def _take(self, flush: Flush) -> None:
        self._send(flush.early)
        if self.ended or (self._opens(flush.write) and self.dies(Point.OPENING)):
            return
        if not flush.write:
            self._settle(self.driver.finish_flush(()))
        elif not self.dies(Point.BEFORE_WRITE):
            self._write(flush.write)

    def _send(self, messages: Iterable[RaftMessage]) -> None:
        for message in messages:
            self._world.checks.promises(message)
            self._world.network.send(message)
            match message:
                case RequestVoteResponse(granted=True, pre=False) if self.dies(Point.VOTED):
                    return
                case InstallSnapshot():
                    self._world.counts["snapshots sent"] += 1
                    delay = self._dice.between(1, self._world.options.timeout)
                    self.after(delay, partial(self._sent, message.target))
                case _:
                    pass

    def _sent(self, to: NodeId) -> None:
        """The transport has finished with a snapshot; what it reports about the arrival may be wrong."""
        self.driver.node.report_snapshot_status(to, arrived=self._dice.chance(0.5))
        self.work()

    def hear_lost(self, peer: NodeId) -> None:
        self.driver.on_peer_lost(peer)
        self.work()

    def _write(self, wanted: PersistRequest) -> None:
        change = self._journal.build_history_change(wanted)
        self._world.witness.wrote(change.slots, self._world.timeline.steps)
        try:
            committed = self.host.disk.write(change)
        except Outage as outage:
            self._world.counts["ends with a full disk"] += 1
            self.host.ended(f"because its disk is full: {outage}")
            return
        if not wanted.sync:
            self._written(wanted, committed)
        elif not self.dies(Point.BEFORE_SYNC):
            self._writing = True
            self._world.timeline.after(self.host.latency(), self._sync, wanted, committed)

    def _sync(self, wanted: PersistRequest, committed: tuple[CommittedEntry, ...]) -> None:
        if self.ended:
            return
        if self.inbox is not None:
            self.inbox.append(partial(self._sync, wanted, committed))
            return
        try:
            self.host.disk.sync()
        except Outage as outage:
            self._world.counts["ends with a failed sync"] += 1
            self.host.ended(f"because a sync failed: {outage}")
            return
        self._writing = False
        if not self.dies(Point.BEFORE_PROMISES):
            self._written(wanted, committed)
            self.work()

    def _written(self, wanted: PersistRequest, committed: tuple[CommittedEntry, ...]) -> None:
        checks, me = self._world.checks, self.name
        self._journal.update_cache(wanted)
        if wanted.hard is not None and wanted.hard.vote is not None:
            checks.voted(me, wanted.hard.term, wanted.hard.vote)
        if wanted.entries:
            before = self._journal.find_term(Index(wanted.entries[0].index - 1))
            checks.wrote(me, wanted.entries, before)
        if wanted.snapshot is not None:
            self._world.counts["snapshots installed"] += 1
        self._settle(self.driver.finish_flush(committed))

    def _settle(self, settled: FinishedFlush) -> None:
        self._world.checks.looked(self.driver.node.member)
        self._send(settled.late)
        run = settled.run
        if self.ended:
            return
        if run and self.dies(Point.WHILE_APPLYING):
            return
        if run:
            self._apply(run)
        for answer in settled.answers:
            answered = self._waiting.pop(answer.ticket, None)
            if answered is not None:
                answered(answer)
        self._compact()

    def _compact(self) -> None:
        how = self._world.options.compaction
        installing = self.driver.node.member.log.pending_snapshot is not None  # it replaces the log
        if not (self.ended or installing) and self._journal.is_due(self.driver.applied_index, how):
            self._journal.compact(self.driver.node.create_snapshot(b""), how)
            self._world.counts["snapshots taken"] += 1

    def _apply(self, run: Sequence[CommittedEntry]) -> None:
        host = self.host
        self._world.checks.applied(host.name, self.applied, run, host.disk.get_head().hash)
        self.applied = run[-1].entry.index
        self._seen += map(slot_of, run)
        self._world.witness.applied(run, self._world.timeline.steps)
        self.machine.applied(run)

    def _begin(self) -> Index:
        """Give the machine what is on the disk. Entries that no replica has applied yet are applied here first."""
        disk, checks = self.host.disk, self._world.checks
        head = disk.get_head()
        known = min(head.index, len(checks.agreed))
        rest = tuple(disk.read(Index(known)))
        checks.started(self.driver.node.member, head, rest)
        self._world.witness.applied(rest, self._world.timeline.steps)
        self.machine.applied(tuple(disk.read()))
        return head.index

    def _opens(self, wanted: PersistRequest) -> bool:
        """Whether this is the first write of a leader in its term."""
        mine = any(isinstance(entry.content, Opening) for entry in wanted.entries)
        return mine and self.driver.is_leader
