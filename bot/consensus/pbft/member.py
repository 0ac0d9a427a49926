"""Holds the whole state of one PBFT member, and writes it to disk and reads it again."""

from collections import Counter, deque
from collections.abc import Iterator

from msgspec import Struct, field

from bot.consensus.pbft.committee import EXECUTOR, Committee
from bot.consensus.pbft.messages import (
    Batch,
    Certificate,
    Digest,
    Hashed,
    Message,
    Phase,
    Proof,
    Signed,
    ViewChange,
    Vote,
    decode,
    encode,
    hash_batch,
)
from bot.consensus.pbft.options import Options
from bot.consensus.pbft.pool import RequestPool
from bot.consensus.pbft.storage import Done, Hard, OutgoingMessage, PbftReady, PbftStorage, Promise, RecordKind
from bot.consensus.quorum import NodeId

_NO_LIMIT = 2**31


class SequenceSlot(Struct):
    """The votes, batches and certificates that a member has for one sequence number."""

    seq: int
    votes: dict[tuple[Phase, NodeId], Vote] = field(default_factory=dict)
    """The newest vote of each replica in each phase."""
    batches: dict[Digest, Hashed] = field(default_factory=dict)
    held: list[Digest] = field(default_factory=list)
    """The digests of those ``batches`` that are on disk."""
    accepted: Vote | None = None
    """The primary's proposal that this replica has voted to prepare."""
    prepared: Certificate | None = None
    committed: Certificate | None = None

    def list_matching_votes(self, vote: Vote) -> list[Vote]:
        """Return the votes with the same phase, view and digest as ``vote``."""
        subject = (vote.phase, vote.view, vote.digest)
        return [other for other in self.votes.values() if (other.phase, other.view, other.digest) == subject]


class PbftMember:
    """The protocol state of one member of a PBFT group.

    ``clock`` is the current time in milliseconds.
    """

    def __init__(self, committee: Committee, storage: PbftStorage, options: Options) -> None:
        self.committee, self.storage, self.options = committee, storage, options
        self.me = committee.me
        hard_state = next((decode(data, Hard) for _, data in self._read_records(RecordKind.HARD)), Hard())
        self.view: int = hard_state.view
        self.in_view_change: bool = hard_state.changing
        """Whether the member has left the view before ``view``, and waits for the new primary."""
        self.stable_checkpoint: Certificate = hard_state.stable
        self.last_executed: int = hard_state.executed
        """The sequence number of the last batch that this member has executed."""
        self.chain_digest: Digest = hard_state.chain
        """The digest of all batches up to ``last_executed``."""
        self.slots: dict[int, SequenceSlot] = {}
        self.pool = RequestPool(options)
        self.recently_executed: set[Digest] = set()
        """The digests of the requests that took effect in the last ``lifetime`` batches."""
        self._recent_batches: deque[tuple[Digest, ...]] = deque()
        self.proofs: dict[NodeId, Proof] = {
            NodeId(liar): decode(data, Proof) for liar, data in self._read_records(RecordKind.PROOF)
        }
        self.new_view: Signed | None = next(
            (decode(data, Signed) for _, data in self._read_records(RecordKind.NEW_VIEW)), None
        )
        self.requested_views = dict.fromkeys(committee.replicas, 0)
        """The highest view that each replica has asked for."""
        self.view_changes: dict[NodeId, tuple[Signed, ViewChange]] = {}
        self.transfer_offers: dict[NodeId, dict[int, tuple[Certificate, Batch]]] = {}
        """The batches in the last state transfer from each replica, by sequence number."""
        self.clock = self.ticks = 0
        self.failed_views = 0
        """The number of views in a row in which nothing was executed."""
        self.view_timer: tuple[object, int] = (None, 0)
        """What the view-change timer is waiting for, and the tick at which it began to wait."""
        self.primary_heard_at = self.view_start_seq = 0
        """The tick of the primary's last heartbeat, and the last executed sequence number when its view began."""
        self.dropped: Counter[str] = Counter()
        """Counts the received messages that no honest member sends, by what is wrong with them."""
        self.output = PbftReady()
        """What the driver must send, write and check next."""
        self._restore_from_storage()

    @property
    def is_voter(self) -> bool:
        """Whether this member is a replica. The executor does not vote."""
        return self.me != EXECUTOR

    @property
    def primary(self) -> NodeId:
        return self.committee.get_primary(self.view)

    @property
    def is_active_primary(self) -> bool:
        """Whether this member is the primary, and no view change is under way."""
        return self.primary == self.me and not self.in_view_change

    def is_in_window(self, seq: int) -> bool:
        """Return whether ``seq`` lies between the watermarks, so that a view change would report it.

        A replica votes on no other sequence number.
        """
        return self.stable_checkpoint.seq < seq <= self.stable_checkpoint.seq + self.options.window

    def should_keep_votes(self, seq: int) -> bool:
        """Return whether votes on ``seq`` are kept. This bounds the memory that a liar can fill."""
        return min(self.stable_checkpoint.seq, self.last_executed) < seq <= self.last_executed + 2 * self.options.window

    def get_or_create_slot(self, seq: int) -> SequenceSlot:
        return self.slots.get(seq) or self.slots.setdefault(seq, SequenceSlot(seq))

    def list_pending_slots(self) -> list[SequenceSlot]:
        """Return the slots that are not executed yet, in order."""
        return [self.slots[seq] for seq in sorted(self.slots) if seq > self.last_executed]

    def remember_executed_requests(self, requests: tuple[Digest, ...]) -> None:
        """Record the requests that took effect in a batch, so that none does so twice. Call it for each
        executed batch.
        """
        self._recent_batches.append(requests)
        self.recently_executed.update(requests)
        if len(self._recent_batches) > self.options.lifetime:
            self.recently_executed.difference_update(self._recent_batches.popleft())

    def cast_vote(self, phase: Phase, view: int, seq: int, digest: Digest) -> Vote:
        """Sign a vote, record it in its slot, and return it. The vote is not sent."""
        vote = self.get_or_create_slot(seq).votes[phase, self.me] = self.committee.sign_vote(phase, view, seq, digest)
        return vote

    def send(self, message: Message, to: NodeId | None = None) -> None:
        """Queue ``message`` for the member ``to``, or for all others.

        It leaves only after everything that was stored before is on disk.
        """
        self.output.late.append((to, message))

    def address_to_replicas(self, message: Message) -> list[OutgoingMessage]:
        """Return ``message`` addressed to each other replica, but not to the executor."""
        return [(replica, message) for replica in self.committee.replicas if replica != self.me]

    def store_record(self, kind: RecordKind, number: int, value: object, *, sync: bool = True) -> None:
        """Queue a record for the next write. A ``value`` of None deletes the record."""
        self.output.records[kind.value, number] = None if value is None else encode(value)
        self.output.sync |= sync

    def store_hard_state(self, *, sync: bool) -> None:
        hard_state = Hard(self.view, self.in_view_change, self.stable_checkpoint, self.last_executed, self.chain_digest)
        self.store_record(RecordKind.HARD, 0, hard_state, sync=sync)

    def store_promise(self, slot: SequenceSlot) -> None:
        """Store what this replica has voted for in ``slot``.

        The batch is stored too if it is known, since others may need it after a view change.
        """
        assert slot.accepted is not None
        self.store_record(RecordKind.PROMISE, slot.seq, Promise(slot.accepted, slot.prepared))
        if slot.accepted.digest in slot.batches and slot.accepted.digest not in slot.held:
            slot.held.append(slot.accepted.digest)
            self.store_record(RecordKind.HELD, slot.seq, [slot.batches[digest].batch for digest in slot.held])

    def _restore_from_storage(self) -> None:
        """Rebuild the slots and the recently executed requests from the stored records.

        Signatures are deterministic, so this member's earlier votes are simply signed again.
        """
        oldest = min(self.stable_checkpoint.seq, self.last_executed - self.options.lifetime)
        for seq, data in self._read_records(RecordKind.DONE, oldest):
            done: Done = decode(data, Done)
            self.remember_executed_requests(done.requests)
            if seq > self.stable_checkpoint.seq:
                self.get_or_create_slot(seq).committed = done.certificate
                if self.is_voter and seq % self.options.checkpoint == 0:
                    self.cast_vote(Phase.CHECKPOINT, 0, seq, done.chain)
        for seq, data in self._read_records(RecordKind.PROMISE):
            slot, promise = self.get_or_create_slot(seq), decode(data, Promise)
            slot.accepted, slot.prepared = promise.accepted, promise.prepared
            slot.votes[Phase.PREPARE, promise.accepted.signer] = promise.accepted
            self.cast_vote(Phase.PREPARE, promise.accepted.view, seq, promise.accepted.digest)
            if slot.prepared is not None:
                self.cast_vote(Phase.COMMIT, slot.prepared.view, seq, slot.prepared.digest)
        for seq, data in self._read_records(RecordKind.HELD):
            slot = self.get_or_create_slot(seq)
            slot.batches = {batch.digest: batch for batch in map(hash_batch, decode(data, list[Batch]))}
            slot.held = [*slot.batches]

    def _read_records(self, kind: RecordKind, after: int = -1) -> Iterator[tuple[int, bytes]]:
        yield from self.storage.read_records(kind.value, after, _NO_LIMIT)
