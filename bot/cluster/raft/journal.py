"""Stores the log of a Raft member in a ``History``: converts Raft entries to slots, and slots to entries.

The log is never truncated, so a follower that is far behind gets entries, not a snapshot.
"""

import re
from bisect import bisect_right
from struct import Struct

from msgspec import MsgspecError, msgpack

from bot.basics.errors import BrokenInvariant, Misconfigured
from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, ReplicaId, Term
from bot.cluster.frame import decode_proposal, encode_proposal
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Command, CommandId, Entry, HardState, Opening, Position, RaftSnapshot
from bot.consensus.raft.membership import Change, ChangeKind, Configuration, JointTransition, MembershipChange
from bot.consensus.raft.ready import PersistRequest
from bot.log.history import START_INDEX, History, LogSlot, Vote
from bot.log.history import Change as Write
from bot.log.port import MEMBERSHIP_CHANGED, TERM_STARTED
from bot.record import codec
from bot.record.entry import CommittedEntry, Proposal
from bot.record.payload import MembershipChanged

MAX_CACHED_BYTES = 2 * 1024 * 1024
"""How many bytes of the newest entries are kept in memory. Older entries are read from the disk."""
MAX_BYTES_BETWEEN_CHECKPOINTS = 8 * 1024 * 1024
"""A checkpoint is due after this many bytes of entries, however few entries they are."""
NO_NODE = NodeId(0)
"""The node id that no member has."""
_COMMAND_MARK = Struct(">QQQQ")
"""The layout of a slot's mark: the origin, incarnation and number of its command, and its ``settled`` number."""


def to_replica_id(node: NodeId) -> ReplicaId:
    return ReplicaId(f"replica-{node}")


def to_node_id(replica: ReplicaId) -> NodeId:
    """Return the Raft node id of ``replica``, or ``NO_NODE`` for a replica that led before the group existed."""
    kind, _, number = replica.rpartition("-")
    return NodeId(int(number)) if kind == "replica" and number.isdecimal() else NO_NODE


class RaftJournal:
    """Implements ``RaftStorage`` on a ``History``, with a cache of the newest entries.

    ``founders`` is the configuration at the index ``founded``. The entries up to that index are older than
    the group. They are copied, and mean nothing to the protocol.
    """

    def __init__(self, history: History, founders: Configuration, founded: Index = START_INDEX) -> None:
        self._history = history
        self._founders = founders
        self._founded = founded
        self._cache: list[Entry] = []  # consecutive entries, up to the last
        self._cached_bytes = 0  # the bytes of the cached entries, or more
        self._checkpoint = history.get_vote().checkpoint
        self._checkpoint_index = founded  # the index of the last checkpoint since this start
        self._bytes_since_checkpoint = 0
        self._page: list[Entry] = []  # consecutive entries, last read from the disk
        self._term_starts = self._read_term_starts()  # (first index, term), ascending

    def record_start(self, me: NodeId, *, fresh: bool) -> int:
        """Record that the member ``me`` starts on this disk, and return how often it has done so.

        ``fresh`` is true only at the first start of a member. Raises ``Misconfigured`` if the disk is empty
        without ``fresh``, is not empty with it, or belongs to another member: a member that lost its votes
        must not vote again under the same name.
        """
        old_vote, name = self._history.get_vote(), to_replica_id(me)
        if old_vote.member is None and not fresh:
            raise Misconfigured(f"{name}: its disk is empty; remove {name}, and join as a new one")
        if old_vote.member is not None and (fresh or old_vote.member != name):
            raise Misconfigured(f"{name}: this disk is {old_vote.member}'s; start it as that one")
        new_vote = replace(old_vote, member=name, starts=old_vote.starts + 1)
        self._history.write(Write(vote=new_vote))
        return new_vote.starts

    def read_hard_state(self) -> HardState:
        vote, head = self._history.get_vote(), self._history.get_head()
        candidate = None if vote.candidate is None else to_node_id(vote.candidate)
        return HardState(vote.term, candidate, head.index)

    def read_snapshot(self) -> RaftSnapshot:
        """Return the snapshot from which this member starts: its checkpoint, unless that belongs to an earlier group.

        This snapshot is never sent to another member.
        """
        head = self._history.get_head().index
        if self._checkpoint:
            try:
                checkpoint = msgpack.decode(self._checkpoint, type=RaftSnapshot)
            except MsgspecError as error:
                raise Misconfigured(
                    f"the ledger's checkpoint is damaged ({error}): join again with an empty folder"
                ) from error
            if self._founded < checkpoint.last.index <= head:
                return checkpoint
        index = min(self._founded, head)
        return RaftSnapshot(Position(index, self.find_term(index) or Term(0)), self._founders)

    def needs_checkpoint(self, applied: Index, interval: int) -> bool:
        """Return whether ``interval`` entries were applied, or too many bytes written, since the last checkpoint."""
        return applied - self._checkpoint_index >= (
            1 if self._bytes_since_checkpoint > MAX_BYTES_BETWEEN_CHECKPOINTS else interval
        )

    def stage_checkpoint(self, snapshot: RaftSnapshot) -> None:
        """Keep the configuration and sessions of ``snapshot``, to be stored with the next write."""
        self._checkpoint = msgpack.encode(snapshot)
        self._checkpoint_index, self._bytes_since_checkpoint = snapshot.last.index, 0

    def get_first_index(self) -> Index:
        return Index(1)

    def get_last_index(self) -> Index:
        return self._history.get_tip().index

    def find_term(self, index: Index) -> Term | None:
        if index == 0:
            return Term(0)
        if not 0 < index <= self.get_last_index():
            return None
        newest_start, newest_term = self._term_starts[-1]
        if index >= newest_start:
            return newest_term
        position = bisect_right(self._term_starts, index, key=lambda term_start: term_start[0])
        return self._term_starts[position - 1][1]

    def read_entries(self, after: Index, upto: Index, size: int) -> tuple[Entry, ...]:
        entries: list[Entry] = []
        total_bytes, last_read = 0, after
        while last_read < upto:
            for entry in self._read_chunk(last_read, upto):
                total_bytes += entry.size
                if total_bytes > size and entries:
                    return tuple(entries)
                entries.append(entry)
            last_read = entries[-1].index
        return tuple(entries)

    def write(self, persist: PersistRequest) -> tuple[CommittedEntry, ...]:
        """Make ``persist`` durable in one atomic step, and return the entries that it committed.

        It raises the same errors as ``History.write``.
        """
        committed = self._history.write(self.build_history_change(persist))
        self.update_cache(persist)
        return committed

    def build_history_change(self, persist: PersistRequest) -> Write:
        """Convert the write that Raft asks for to a change of the history."""
        if persist.snapshot is not None:
            raise BrokenInvariant("a snapshot of a log that nobody truncates")
        last = self.get_last_index()
        first = persist.entries[0].index if persist.entries else Index(last + 1)
        vote = self._build_vote_record(persist.hard or self.read_hard_state())
        return Write(
            vote=None if vote == self._history.get_vote() else vote,
            cut_after=Index(first - 1) if first <= last else None,
            slots=[entry_to_slot(entry) for entry in persist.entries],
            commit_to=persist.hard.commit if persist.hard and persist.hard.commit else None,
            sync=persist.sync,
        )

    def update_cache(self, persist: PersistRequest) -> None:
        """Update the cached entries and terms after ``persist`` has reached the disk."""
        entries = persist.entries
        if not entries:
            return
        first = entries[0].index
        if self._page and first <= self._page[-1].index:
            self._page = []
        while self._cache and self._cache[-1].index >= first:
            self._cache.pop()
        while self._term_starts and self._term_starts[-1][0] >= first:
            self._term_starts.pop()
        for entry in entries:
            if not self._term_starts or self._term_starts[-1][1] != entry.term:
                self._term_starts.append((entry.index, entry.term))
        size = sum(entry.size for entry in entries)
        self._cache += entries
        self._cached_bytes += size
        self._bytes_since_checkpoint += size
        while self._cached_bytes > MAX_CACHED_BYTES and len(self._cache) > 1:
            del self._cache[: len(self._cache) * 2 // 3]
            self._cached_bytes = sum(entry.size for entry in self._cache)

    def _build_vote_record(self, hard_state: HardState) -> Vote:
        candidate = None if hard_state.vote is None else to_replica_id(hard_state.vote)
        old_vote = self._history.get_vote()
        return replace(old_vote, term=hard_state.term, candidate=candidate, checkpoint=self._checkpoint)

    def _read_chunk(self, after: Index, upto: Index) -> list[Entry]:
        """Return the first few entries after ``after``, up to ``upto`` at most, from the cache or from one
        page of the disk.
        """
        if self._cache and (start := after + 1 - self._cache[0].index) >= 0:
            return self._cache[start : start + upto - after]
        if not self._page or not self._page[0].index <= after + 1 <= self._page[-1].index:
            self._page = [
                _build_inherited_entry(slot) if slot.index <= self._founded else slot_to_entry(slot)
                for slot in self._history.slots(after)
            ]
        start = after + 1 - self._page[0].index
        return self._page[start : start + upto - after]

    def _read_term_starts(self) -> list[tuple[Index, Term]]:
        """Return the first index of each term in the log, together with that term.

        Terms never decrease, so a binary search finds the end of each without reading the whole log.
        """
        terms: list[tuple[Index, Term]] = []
        start, last = 1, int(self.get_last_index())
        while start <= last:
            term = self._read_term_at(start)
            terms.append((Index(start), term))
            low, high = start, last
            while low < high:
                middle = (low + high + 1) // 2
                low, high = (middle, high) if self._read_term_at(middle) == term else (low, middle - 1)
            start = low + 1
        return terms

    def _read_term_at(self, index: int) -> Term:
        (slot,) = self._history.slots(Index(index - 1), 1)
        return slot.term


def entry_to_slot(entry: Entry) -> LogSlot:
    """Convert a Raft entry to the slot that the history stores."""
    position = (entry.index, entry.term)
    stamp = Instant(entry.stamp)
    match entry.content:
        case Command() as command:
            proposal, command_id, settled = (decode_proposal(command.data), command.id, command.settled)
            mark = _COMMAND_MARK.pack(command_id.origin, command_id.incarnation, command_id.number, settled)
            mark = b"" if command_id.origin == NO_NODE else mark
            return LogSlot(*position, proposal.kind, proposal.key, proposal.payload, stamp, proposal.texts, mark)
        case MembershipChange() as change:
            proposal = codec.encode_as_proposal(MembershipChanged(format_membership_change(change)), MEMBERSHIP_CHANGED)
            return LogSlot(*position, proposal.kind, proposal.key, proposal.payload, stamp)
        case Opening(leader):
            return LogSlot(*position, TERM_STARTED, to_replica_id(leader), b"", stamp)


def slot_to_entry(slot: LogSlot) -> Entry:
    """Convert a slot of the history back to a Raft entry."""
    match slot.kind:
        case kind if kind == TERM_STARTED:
            opening = Opening(to_node_id(ReplicaId(slot.key)))
            return Entry(slot.index, slot.term, opening, slot.stamped_at)
        case kind if kind == MEMBERSHIP_CHANGED:
            payload: MembershipChanged = codec.from_bytes(slot.kind, slot.payload)
            return Entry(slot.index, slot.term, parse_membership_change(payload.change), slot.stamped_at)
        case _ if not slot.mark:
            return _build_inherited_entry(slot)
        case _:
            origin, incarnation, number, settled = _COMMAND_MARK.unpack(slot.mark)
            return _build_command_entry(slot, CommandId(origin, incarnation, number), settled)


def _build_inherited_entry(slot: LogSlot) -> Entry:
    """Convert a slot of any kind that was written before the group existed to a command whose id no member uses."""
    return _build_command_entry(slot, CommandId(NO_NODE, 0, slot.index), slot.index)


def _build_command_entry(slot: LogSlot, command_id: CommandId, settled: int) -> Entry:
    data = encode_proposal(Proposal(slot.kind, slot.key, slot.payload, slot.texts))
    return Entry(slot.index, slot.term, Command(command_id, settled, data), slot.stamped_at)


def format_membership_change(change: MembershipChange) -> str:
    """Return ``change`` as text, for example ``auto: voter 4, remove 1``.

    A text without changes after the colon ends a joint configuration.
    """
    changes = ", ".join(f"{node_change.kind} {node_change.node}" for node_change in change.changes)
    return f"{change.transition}: {changes}".rstrip()


def parse_membership_change(text: str) -> MembershipChange:
    """Parse the text that :func:`format_membership_change` returns."""
    transition, _, changes = text.partition(":")
    pairs = re.findall(r"(\w+) (\d+)", changes)
    return MembershipChange(
        tuple(Change(ChangeKind(kind), NodeId(int(node))) for kind, node in pairs), JointTransition(transition)
    )
