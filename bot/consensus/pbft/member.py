"""The whole state of one member, and how it is written to disk and read again."""

from collections import Counter, deque
from collections.abc import Iterator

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
    hashed,
)
from bot.consensus.pbft.options import Options
from bot.consensus.pbft.pool import Pool
from bot.consensus.pbft.storage import Done, Hard, Kind, Outgoing, Promise, Ready, Storage
from bot.consensus.quorum import NodeId
from bot.frozen import dataclass, field

_ALL = 2**31


@dataclass(slots=True)
class Slot:
    """One seq. ``votes``: the newest of each replica in each phase. ``held``: the ``batches`` that are on disk."""

    seq: int
    votes: dict[tuple[Phase, NodeId], Vote] = field(default_factory=dict)
    batches: dict[Digest, Hashed] = field(default_factory=dict)
    held: list[Digest] = field(default_factory=list)
    accepted: Vote | None = None
    prepared: Certificate | None = None
    committed: Certificate | None = None

    def like(self, vote: Vote) -> list[Vote]:
        """The votes for the same thing."""
        same = (vote.phase, vote.view, vote.digest)
        return [one for one in self.votes.values() if (one.phase, one.view, one.digest) == same]


class Member:
    """``changing``: it has left the view before ``view``, and waits for the new primary. ``clock``: in milliseconds."""

    def __init__(self, committee: Committee, storage: Storage, options: Options) -> None:
        self.committee, self.storage, self.options = committee, storage, options
        self.me = committee.me
        hard = next((decode(data, Hard) for _, data in self._read(Kind.HARD)), Hard())
        self.view: int = hard.view
        self.changing: bool = hard.changing
        self.stable: Certificate = hard.stable
        self.executed: int = hard.executed
        self.chain: Digest = hard.chain
        self.slots: dict[int, Slot] = {}
        self.pool = Pool(options)
        self.recent: set[Digest] = set()
        """The requests that counted in the last ``lifetime`` batches."""
        self._recent: deque[tuple[Digest, ...]] = deque()
        self.proofs: dict[NodeId, Proof] = {
            NodeId(liar): decode(data, Proof) for liar, data in self._read(Kind.PROOF)
        }
        self.new_view: Signed | None = next(
            (decode(data, Signed) for _, data in self._read(Kind.NEW_VIEW)), None
        )
        self.wants = dict.fromkeys(committee.replicas, 0)
        """The highest view that each replica has asked for."""
        self.changes: dict[NodeId, tuple[Signed, ViewChange]] = {}
        self.offers: dict[NodeId, dict[int, tuple[Certificate, Batch]]] = {}
        """The last transfer of each replica."""
        self.clock = self.ticks = 0
        self.failures = 0
        """Views in a row in which nothing was executed."""
        self.watched: tuple[object, int] = (None, 0)
        """What the timer runs for, and since which tick."""
        self.primary_heard = self.entered_at = 0
        """The tick of the primary's last heartbeat, and the last executed seq when its view began."""
        self.dropped: Counter[str] = Counter()
        """Messages that no honest member sends, by what is wrong with them."""
        self.out = Ready()
        self._restore()

    @property
    def votes(self) -> bool:
        return self.me != EXECUTOR

    @property
    def primary(self) -> NodeId:
        return self.committee.primary(self.view)

    @property
    def leads(self) -> bool:
        return self.primary == self.me and not self.changing

    def in_window(self, seq: int) -> bool:
        """Whether a view change would report ``seq``. A replica votes on no other."""
        return self.stable.seq < seq <= self.stable.seq + self.options.window

    def collects(self, seq: int) -> bool:
        """Whether votes on ``seq`` are kept. This bounds the memory that a liar can fill."""
        return min(self.stable.seq, self.executed) < seq <= self.executed + 2 * self.options.window

    def slot(self, seq: int) -> Slot:
        return self.slots.get(seq) or self.slots.setdefault(seq, Slot(seq))

    def pending(self) -> list[Slot]:
        """The slots that are not executed, in order."""
        return [self.slots[seq] for seq in sorted(self.slots) if seq > self.executed]

    def remember(self, requests: tuple[Digest, ...]) -> None:
        """Call it for each executed batch."""
        self._recent.append(requests)
        self.recent.update(requests)
        if len(self._recent) > self.options.lifetime:
            self.recent.difference_update(self._recent.popleft())

    def sign(self, phase: Phase, view: int, seq: int, digest: Digest) -> Vote:
        """Make a vote, and count it."""
        vote = self.slot(seq).votes[phase, self.me] = self.committee.vote(phase, view, seq, digest)
        return vote

    def send(self, message: Message, to: NodeId | None = None) -> None:
        """It leaves after all that was stored before is on disk."""
        self.out.late.append((to, message))

    def to_replicas(self, message: Message) -> list[Outgoing]:
        """Addresses ``message`` to the other replicas, without the executor."""
        return [(one, message) for one in self.committee.replicas if one != self.me]

    def store(self, kind: Kind, number: int, value: object, *, sync: bool = True) -> None:
        """``None`` deletes the record."""
        self.out.records[kind.value, number] = None if value is None else encode(value)
        self.out.sync |= sync

    def store_hard(self, *, sync: bool) -> None:
        hard = Hard(self.view, self.changing, self.stable, self.executed, self.chain)
        self.store(Kind.HARD, 0, hard, sync=sync)

    def store_promise(self, slot: Slot) -> None:
        """With the batch, if it is known: others may need it after a view change."""
        assert slot.accepted is not None
        self.store(Kind.PROMISE, slot.seq, Promise(slot.accepted, slot.prepared))
        if slot.accepted.digest in slot.batches and slot.accepted.digest not in slot.held:
            slot.held.append(slot.accepted.digest)
            self.store(Kind.HELD, slot.seq, [slot.batches[one].batch for one in slot.held])

    def _restore(self) -> None:
        """Signatures are deterministic, so the votes of before are made again."""
        oldest = min(self.stable.seq, self.executed - self.options.lifetime)
        for seq, data in self._read(Kind.DONE, oldest):
            done: Done = decode(data, Done)
            self.remember(done.requests)
            if seq > self.stable.seq:
                self.slot(seq).committed = done.certificate
                if self.votes and seq % self.options.checkpoint == 0:
                    self.sign(Phase.CHECKPOINT, 0, seq, done.chain)
        for seq, data in self._read(Kind.PROMISE):
            slot, promise = self.slot(seq), decode(data, Promise)
            slot.accepted, slot.prepared = promise.accepted, promise.prepared
            slot.votes[Phase.PREPARE, promise.accepted.signer] = promise.accepted
            self.sign(Phase.PREPARE, promise.accepted.view, seq, promise.accepted.digest)
            if slot.prepared is not None:
                self.sign(Phase.COMMIT, slot.prepared.view, seq, slot.prepared.digest)
        for seq, data in self._read(Kind.HELD):
            slot = self.slot(seq)
            slot.batches = {one.digest: one for one in map(hashed, decode(data, list[Batch]))}
            slot.held = [*slot.batches]

    def _read(self, kind: Kind, after: int = -1) -> Iterator[tuple[int, bytes]]:
        yield from self.storage.records(kind.value, after, _ALL)
