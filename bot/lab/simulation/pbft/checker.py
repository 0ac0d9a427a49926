"""Checks what honest members write and send. It reads their disks and messages, and counts quorums by itself."""

from collections import defaultdict
from collections.abc import Iterator, Sequence

from bot.consensus.pbft import messages as m
from bot.consensus.pbft.storage import Hard, Promise, RecordKind
from bot.consensus.quorum import NodeId
from bot.lab.simulation.disk import Disk
from bot.lab.simulation.host import Host, Program
from bot.lab.simulation.pbft.setup import Setup
from bot.lab.simulation.result import Violation
from bot.lab.simulation.world import World
from bot.log.history import Change
from bot.record.entry import CommittedEntry

FALSE, DISPUTED = "false", "disputed"
"""How the key of a proposal begins that all honest checks refuse, and that of one on which they differ."""


class Checker:
    """``found``: the violations so far. They are not raised, since a member would catch them and stop."""

    def __init__(self, world: World, setup: Setup) -> None:
        self.found: list[Violation] = []
        self.log = world.checks.agreed
        self.places: dict[str, int] = {}
        """The index of each note, by its key."""
        self.faulty = {*setup.liars, *setup.twins}
        self._world, self._setup = world, setup
        self._batches: dict[int, bytes] = {}
        self._hashes: dict[int, bytes] = {}
        self._clocks: dict[m.Digest, int] = {}  # of the first honest replica that accepted it
        self._votes: dict[tuple[NodeId, m.Phase, int, int], m.Digest] = {}
        self._commits: dict[tuple[int, int, m.Digest], int] = defaultdict(int)
        self._chosen: dict[int, m.Vote] = {}
        self._views = {0}

    def fail(self, check: str, found: str) -> None:
        self.found.append(Violation(check, found))

    def wrote(self, host: Host[Program], change: Change, run: Sequence[CommittedEntry]) -> None:
        for kind, number, value in change.records:
            if kind == RecordKind.PROMISE and value is not None:
                self._clocks.setdefault(m.decode(value, Promise).accepted.digest, host.now)
            elif kind == RecordKind.BATCH and value is not None:
                self._executed(host.name, number, value)
            elif kind == RecordKind.PROOF:
                self._world.counts["proofs"] += 1
                self._world.trace.note(f"{host.name} has a proof against {number}")
                if number not in self.faulty:
                    self.fail("no false accusation", f"{host.name} accuses {number}")
        for one in run:
            self._logged(host.name, one)
        head = host.disk.get_head()
        if run and self._hashes.setdefault(head.index, head.hash) != head.hash:
            self.fail("same log", f"{host.name} has another hash at {head.index}")

    def sent(self, host: Host[Program], body: bytes) -> bool:
        """Returns whether it has a new vote."""
        before = len(self._votes)
        for one in _parts(m.decode(body, list[m.Message])):
            if isinstance(one, m.Vote):
                if one.signer == host.name:
                    self._voted(host.disk, one)
            elif isinstance(one, m.ViewChange) and _hard(host.disk).view < one.view:
                self.fail("disk before vote", f"{host.name} may forget view {one.view}")
        return len(self._votes) > before

    def entered(self, name: NodeId, view: int) -> None:
        self._world.trace.note(f"{name} is in view {view}")
        self._world.counts["views"] += view not in self._views
        self._views.add(view)

    def _executed(self, name: NodeId, seq: int, record: bytes) -> None:
        if seq in self._batches:
            if self._batches[seq] != record:
                self.fail("same batches", f"{name} executes another batch {seq}")
            return
        self._batches[seq] = record
        batch: m.Batch = m.decode(record, tuple[int, int, m.Batch])[2]
        self._world.counts["null batches" if batch == m.Batch(seq) else "batches"] += 1
        self._world.trace.note(f"{name} executes batch {seq} with {len(batch.requests)} requests")
        clock = self._clocks.get(m.hash_batch(batch).digest)
        if clock is None:
            self.fail("executed after votes", f"no honest replica has accepted batch {seq}")
        elif batch.requests and abs(batch.stamp - clock) > self._setup.pbft.clocks:
            self.fail("stamps in bounds", f"batch {seq} is {batch.stamp - clock} ms off")

    def _logged(self, name: NodeId, committed: CommittedEntry) -> None:
        entry = committed.entry
        if entry.index <= len(self.log):
            if self.log[entry.index - 1] != committed:
                self.fail("same log", f"{name} has another entry at {entry.index}")
            return
        self._world.checks.inherit([committed])
        if entry.key.startswith(FALSE):
            self.fail("refused is not executed", f"{name} has {entry.key} at {entry.index}")
        if entry.kind == "note" and self.places.setdefault(entry.key, entry.index) != entry.index:
            self.fail("executed once", f"{entry.key} is at {entry.index} again")

    def _voted(self, disk: Disk, vote: m.Vote) -> None:
        place = (vote.signer, vote.phase, vote.view, vote.seq)
        if self._votes.get(place) == vote.digest:
            return
        what = f"{vote.phase.name.lower()} {vote.seq} of {vote.signer} in view {vote.view}"
        if place in self._votes:
            self.fail("one vote", f"{what} has two digests")
        self._votes[place] = vote.digest
        if not _is_stored(disk, vote):
            self.fail("disk before vote", f"{what} may be forgotten")
        if vote.phase is m.Phase.CHECKPOINT:
            return
        chosen = self._chosen.get(vote.seq)
        if chosen is not None and chosen.view < vote.view and chosen.digest != vote.digest:
            self.fail("committed is kept", f"{what} replaces the batch of view {chosen.view}")
        if vote.phase is m.Phase.COMMIT:
            self._commits[vote.view, vote.seq, vote.digest] += 1
            signers = self._commits[vote.view, vote.seq, vote.digest] + len(self.faulty)
            size = self._setup.replicas
            if 2 * signers > size + (size - 1) // 3:  # the liars can make a certificate
                self._chosen.setdefault(vote.seq, vote)


def _parts(messages: list[m.Message]) -> Iterator[m.Vote | m.Statement]:
    for one in messages:
        match one:
            case m.Vote():
                yield one
            case m.PrePrepare(vote) | m.Prepare(vote):
                yield vote
            case m.Signed():
                message: m.Statement = m.decode(one.body, m.Statement)
                yield from message.proposals if isinstance(message, m.NewView) else (message,)
            case _:
                pass


def _hard(disk: Disk) -> Hard:
    data = disk.after_crash(RecordKind.HARD, 0)
    return Hard() if data is None else m.decode(data, Hard)


def _is_stored(disk: Disk, vote: m.Vote) -> bool:
    """After a crash the replica would know the vote, or would not vote on its seq in its view again."""
    if data := disk.after_crash(RecordKind.PROMISE, vote.seq):
        promise: Promise = m.decode(data, Promise)
        kept = {m.Phase.PREPARE: promise.accepted, m.Phase.COMMIT: promise.prepared}.get(vote.phase)
        if kept and (kept.view > vote.view or (kept.view, kept.digest) == (vote.view, vote.digest)):
            return True
    hard = _hard(disk)
    if vote.phase is m.Phase.CHECKPOINT:
        return hard.executed >= vote.seq
    return max(hard.executed, hard.stable.seq) >= vote.seq
