"""Stores the log of a Raft member in a ``History``: converts Raft entries to slots, and slots to entries.

The log is never truncated, so a follower that is far behind gets entries, not a snapshot.
"""

import re
from bisect import bisect_right
from struct import Struct

from msgspec import MsgspecError, msgpack

from bot.cluster.frame import from_bytes, to_bytes
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import (
    Command,
    CommandId,
    Entry,
    HardState,
    Opening,
    Position,
    Snapshot,
)
from bot.consensus.raft.membership import (
    Change,
    ChangeKind,
    Configuration,
    MembershipChange,
    Transition,
)
from bot.consensus.raft.ready import Persist
from bot.errors import BrokenInvariant, Misconfigured
from bot.frozen import replace
from bot.log.history import START_INDEX, History, Slot, Vote
from bot.log.history import Change as Write
from bot.log.port import MEMBERSHIP_CHANGED, TERM_STARTED
from bot.record import codec
from bot.record.entry import CommittedEntry, Proposal
from bot.record.payload import MembershipChanged
from bot.vocabulary import Index, Instant, ReplicaId, Term

CACHED = 2 * 1024 * 1024
"""Bytes of the newest entries that are kept in memory; older ones are read from the disk."""
REPLAYED = 8 * 1024 * 1024
"""Bytes of entries after which a checkpoint is due, however few they are."""
NOBODY = NodeId(0)
_MARK = Struct(">QQQQ")


def replica_of(node: NodeId) -> ReplicaId:
    return ReplicaId(f"replica-{node}")


def node_of(replica: ReplicaId) -> NodeId:
    """``NOBODY`` for a replica that led before the group existed."""
    kind, _, number = replica.rpartition("-")
    return NodeId(int(number)) if kind == "replica" and number.isdecimal() else NOBODY


class Journal:
    """Implements ``Storage`` on ``history``. ``founders`` is the configuration at ``founded``.

    The entries up to ``founded`` are older than the group. They are copied, and mean nothing to the protocol.
    """

    def __init__(
        self, history: History, founders: Configuration, founded: Index = START_INDEX
    ) -> None:
        self._history = history
        self._founders = founders
        self._founded = founded
        self._cache: list[Entry] = []  # consecutive entries, up to the last
        self._cached = 0  # the bytes of the cached entries, or more
        self._checkpoint = history.get_vote().checkpoint
        self._covered = founded  # the index of the last checkpoint since this start
        self._uncovered = 0
        self._page: list[Entry] = []  # consecutive entries, last read from the disk
        self._terms = self._read_terms()  # (first index, term), ascending

    def start(self, me: NodeId, *, fresh: bool) -> int:
        """Record that ``me`` starts on this disk, and return how often it has done so.

        ``fresh`` is given only at the first start of a member. Raises ``Misconfigured`` if the disk is empty without
        ``fresh``, is not empty with it, or belongs to another member: a member that lost its votes must not vote again
        under the same name.
        """
        before, name = self._history.get_vote(), replica_of(me)
        if before.member is None and not fresh:
            raise Misconfigured(f"{name}: its disk is empty; remove {name}, and join as a new one")
        if before.member is not None and (fresh or before.member != name):
            raise Misconfigured(f"{name}: this disk is {before.member}'s; start it as that one")
        after = replace(before, member=name, starts=before.starts + 1)
        self._history.write(Write(vote=after))
        return after.starts

    def hard(self) -> HardState:
        vote, head = self._history.get_vote(), self._history.get_head()
        candidate = None if vote.candidate is None else node_of(vote.candidate)
        return HardState(vote.term, candidate, head.index)

    def snapshot(self) -> Snapshot:
        """Where a start begins: at the checkpoint, unless it is an earlier group's. It is never sent."""
        head = self._history.get_head().index
        if self._checkpoint:
            try:
                kept = msgpack.decode(self._checkpoint, type=Snapshot)
            except MsgspecError as error:
                raise Misconfigured(
                    f"the ledger's checkpoint is damaged ({error}): join again with an empty folder"
                ) from error
            if self._founded < kept.last.index <= head:
                return kept
        index = min(self._founded, head)
        return Snapshot(Position(index, self.term(index) or Term(0)), self._founders)

    def needs_checkpoint(self, applied: Index, every: int) -> bool:
        return applied - self._covered >= (1 if self._uncovered > REPLAYED else every)

    def checkpoint(self, applied: Snapshot) -> None:
        """Store configuration and sessions with the next change."""
        self._checkpoint = msgpack.encode(applied)
        self._covered, self._uncovered = applied.last.index, 0

    def first(self) -> Index:
        return Index(1)

    def last(self) -> Index:
        return self._history.get_tip().index

    def term(self, index: Index) -> Term | None:
        if index == 0:
            return Term(0)
        if not 0 < index <= self.last():
            return None
        start, newest = self._terms[-1]
        if index >= start:
            return newest
        at = bisect_right(self._terms, index, key=lambda start: start[0])
        return self._terms[at - 1][1]

    def entries(self, after: Index, upto: Index, size: int) -> tuple[Entry, ...]:
        found: list[Entry] = []
        total, at = 0, after
        while at < upto:
            for entry in self._some(at, upto):
                total += entry.size
                if total > size and found:
                    return tuple(found)
                found.append(entry)
            at = found[-1].index
        return tuple(found)

    def write(self, wanted: Persist) -> tuple[CommittedEntry, ...]:
        """Make ``wanted`` durable in one atomic step; returns what it committed. Raises as ``History.write``."""
        committed = self._history.write(self.change(wanted))
        self.wrote(wanted)
        return committed

    def change(self, wanted: Persist) -> Write:
        """Convert ``wanted`` to a change of the history."""
        if wanted.snapshot is not None:
            raise BrokenInvariant("a snapshot of a log that nobody truncates")
        last = self.last()
        first = wanted.entries[0].index if wanted.entries else Index(last + 1)
        vote = self._vote(wanted.hard or self.hard())
        return Write(
            vote=None if vote == self._history.get_vote() else vote,
            cut_after=Index(first - 1) if first <= last else None,
            slots=[slot_of(entry) for entry in wanted.entries],
            commit_to=wanted.hard.commit if wanted.hard and wanted.hard.commit else None,
            sync=wanted.sync,
        )

    def wrote(self, wanted: Persist) -> None:
        """``wanted`` is on disk: update the cache."""
        entries = wanted.entries
        if not entries:
            return
        first = entries[0].index
        if self._page and first <= self._page[-1].index:
            self._page = []
        while self._cache and self._cache[-1].index >= first:
            self._cache.pop()
        while self._terms and self._terms[-1][0] >= first:
            self._terms.pop()
        for entry in entries:
            if not self._terms or self._terms[-1][1] != entry.term:
                self._terms.append((entry.index, entry.term))
        size = sum(entry.size for entry in entries)
        self._cache += entries
        self._cached += size
        self._uncovered += size
        while self._cached > CACHED and len(self._cache) > 1:
            del self._cache[: len(self._cache) * 2 // 3]
            self._cached = sum(entry.size for entry in self._cache)

    def _vote(self, hard: HardState) -> Vote:
        candidate = None if hard.vote is None else replica_of(hard.vote)
        before = self._history.get_vote()
        return replace(before, term=hard.term, candidate=candidate, checkpoint=self._checkpoint)

    def _some(self, after: Index, upto: Index) -> list[Entry]:
        if self._cache and (start := after + 1 - self._cache[0].index) >= 0:
            return self._cache[start : start + upto - after]
        if not self._page or not self._page[0].index <= after + 1 <= self._page[-1].index:
            self._page = [
                _inherited(slot) if slot.index <= self._founded else entry_of(slot)
                for slot in self._history.slots(after)
            ]
        start = after + 1 - self._page[0].index
        return self._page[start : start + upto - after]

    def _read_terms(self) -> list[tuple[Index, Term]]:
        """Terms never decrease, so binary search finds the end of each without reading the whole log."""
        terms: list[tuple[Index, Term]] = []
        at, last = 1, int(self.last())
        while at <= last:
            term = self._term_at(at)
            terms.append((Index(at), term))
            low, high = at, last
            while low < high:
                middle = (low + high + 1) // 2
                low, high = (middle, high) if self._term_at(middle) == term else (low, middle - 1)
            at = low + 1
        return terms

    def _term_at(self, index: int) -> Term:
        (slot,) = self._history.slots(Index(index - 1), 1)
        return slot.term


def slot_of(entry: Entry) -> Slot:
    at = (entry.index, entry.term)
    stamp = Instant(entry.stamp)
    match entry.content:
        case Command() as command:
            proposal, command_id, settled = from_bytes(command.data), command.id, command.settled
            mark = _MARK.pack(command_id.origin, command_id.incarnation, command_id.number, settled)
            mark = b"" if command_id.origin == NOBODY else mark
            return Slot(
                *at, proposal.kind, proposal.key, proposal.payload, stamp, proposal.texts, mark
            )
        case MembershipChange() as change:
            proposal = codec.encode(MembershipChanged(in_words(change)), MEMBERSHIP_CHANGED)
            return Slot(*at, proposal.kind, proposal.key, proposal.payload, stamp)
        case Opening(leader):
            return Slot(*at, TERM_STARTED, replica_of(leader), b"", stamp)


def entry_of(slot: Slot) -> Entry:
    match slot.kind:
        case kind if kind == TERM_STARTED:
            opening = Opening(node_of(ReplicaId(slot.key)))
            return Entry(slot.index, slot.term, opening, slot.stamped_at)
        case kind if kind == MEMBERSHIP_CHANGED:
            written: MembershipChanged = codec.from_bytes(slot.kind, slot.payload)
            return Entry(slot.index, slot.term, from_words(written.change), slot.stamped_at)
        case _ if not slot.mark:
            return _inherited(slot)
        case _:
            origin, incarnation, number, settled = _MARK.unpack(slot.mark)
            return _command(slot, CommandId(origin, incarnation, number), settled)


def _inherited(slot: Slot) -> Entry:
    """An entry written before the group existed, of any kind, is a command with an id that no member uses."""
    return _command(slot, CommandId(NOBODY, 0, slot.index), slot.index)


def _command(slot: Slot, command_id: CommandId, settled: int) -> Entry:
    data = to_bytes(Proposal(slot.kind, slot.key, slot.payload, slot.texts))
    return Entry(slot.index, slot.term, Command(command_id, settled, data), slot.stamped_at)


def in_words(change: MembershipChange) -> str:
    """For example ``auto: voter 4, remove 1``. Without changes after the colon, it ends a joint configuration."""
    changes = ", ".join(f"{one.kind} {one.node}" for one in change.changes)
    return f"{change.transition}: {changes}".rstrip()


def from_words(words: str) -> MembershipChange:
    """The inverse of :func:`in_words`."""
    transition, _, changes = words.partition(":")
    named = re.findall(r"(\w+) (\d+)", changes)
    return MembershipChange(
        tuple(Change(ChangeKind(kind), NodeId(int(node))) for kind, node in named),
        Transition(transition),
    )
