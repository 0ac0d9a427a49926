"""What a liar can make with its own key and what it has heard. No honest member may act on any of it."""

from collections.abc import Iterator
from dataclasses import dataclass
from hashlib import blake2s

from bot.basics.record import replace
from bot.cluster.pbft.requests import encode_request
from bot.consensus.pbft import messages as m
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.messages import Phase
from bot.consensus.quorum import NodeId
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.pbft.checker import FALSE
from bot.record.entry import Proposal


@dataclass(frozen=True, slots=True)
class HashKeys:
    """Implements ``SigningKeys`` for the members 0 to ``size``.

    Cheap signatures: a keyed hash. Each process can sign only with its own key.
    """

    me: NodeId
    size: int

    def sign(self, data: bytes) -> bytes:
        return _signature(self.me, data)

    def verify(self, signer: NodeId, data: bytes, signature: bytes) -> bool:
        return 0 <= signer <= self.size and signature == _signature(signer, data)


def _signature(signer: NodeId, data: bytes) -> bytes:
    return blake2s(data, digest_size=8, person=bytes([signer])).digest()


class Forger:
    def __init__(self, member: PbftMember, dice: Dice) -> None:
        self._member, self._dice, self._own = member, dice, member.committee
        size = len(self._own.replicas)
        self._keys = HashKeys(member.me, size)
        self._foreign = Committee("another group", size, member.me, self._keys)

    def request(self) -> m.Request:
        """One that all honest checks refuse."""
        nonce = self._dice.bits() >> 1
        false = Proposal("note", f"{FALSE} {nonce}", b"{}")
        return encode_request([false], self._member.me, nonce, self._member.last_executed)

    def batch(self, seq: int) -> m.Hashed:
        return m.hash_batch(m.Batch(seq, self._member.clock, (self.request(),)))

    def certificate(self, phase: Phase, view: int, seq: int, digest: m.Digest) -> m.Certificate:
        """With too few signers, with one signer again and again, or in the names of others."""
        own = self._own.sign_vote(phase, view, seq, digest)
        names = self._own.replicas[: self._own.quorum_size]
        votes = self._dice.choice(([], [own], [own] * len(names), [self._as(one, own) for one in names]))
        signatures = tuple((one.signer, one.signature) for one in votes)
        return m.Certificate(phase, view, seq, digest, signatures)

    def transfer(self, seq: int) -> m.Transfer:
        """A false batch, or a real one that is only prepared."""
        made, slot = self.batch(seq), self._member.slots.get(seq)
        if slot and slot.prepared and slot.prepared.digest in slot.batches:
            return m.Transfer(((slot.prepared, slot.batches[slot.prepared.digest].batch),))
        certificate = self.certificate(Phase.COMMIT, self._member.view, seq, made.digest)
        return m.Transfer(((certificate, made.batch),))

    def checkpoint(self) -> m.Certificate:
        seq = self._member.stable_checkpoint.seq + self._member.options.checkpoint
        return self.certificate(Phase.CHECKPOINT, 0, seq, self.batch(seq).digest)

    def view_change(self, view: int) -> m.ViewChange:
        """It claims that a false batch is prepared."""
        seq = self._member.last_executed + 1
        prepared = self.certificate(Phase.PREPARE, view - 1, seq, self.batch(seq).digest)
        return m.ViewChange(view, self._member.stable_checkpoint, (prepared,))

    def anything(self) -> list[m.Message]:
        own, view, seq = self._own, self._member.view, self._member.last_executed + 1
        made, other = self.batch(seq), self._dice.choice(own.replicas)
        vote = own.sign_vote(Phase.PREPARE, view, seq, made.digest)
        match self._dice.between(0, 6):
            case 0:
                commit = replace(vote, phase=Phase.COMMIT)
                return [*(self._as(one, commit) for one in own.replicas), made.batch]
            case 1:
                return [m.PrePrepare(self._as(own.get_primary(view), vote), made.batch)]
            case 2:
                foreign = self._foreign.sign_vote(Phase.PREPARE, view, seq, made.digest)
                return [m.PrePrepare(foreign, made.batch), self._foreign.sign_statement(self.transfer(seq))]
            case 3:
                second = replace(vote, digest=bytes(32))
                return [m.Proof(self._as(other, vote), self._as(other, second))]
            case 4:
                return [own.sign_statement(self.transfer(seq))]
            case 5:
                return [replace(own.sign_statement(self.view_change(view + 1)), signer=other)]
            case _:
                return [*self._new_view()]

    def garbage(self, body: bytes) -> bytes:
        """``body`` cut off, or with another byte."""
        at = self._dice.between(0, len(body) - 1)
        rest = body[at + 1 :] if self._dice.chance(0.7) else b""
        return body[:at] + bytes([self._dice.between(0, 255)]) + rest

    def _as(self, signer: NodeId, vote: m.Vote) -> m.Vote:
        vote = replace(vote, signer=signer)
        return replace(vote, signature=self._keys.sign(self._own.encode_for_signing(vote)))

    def _new_view(self) -> Iterator[m.Message]:
        """For its next turn as the primary, with no view change but its own."""
        own, view = self._own, self._member.view + 1
        while own.get_primary(view) != own.me:
            view += 1
        change = own.sign_statement(m.ViewChange(view, self._member.stable_checkpoint, ()))
        yield own.sign_statement(m.NewView(view, (change,) * self._dice.choice((1, own.quorum_size)), ()))
