"""Cheap signatures for the simulation: a keyed hash. Each process can sign only with its own key."""

from dataclasses import dataclass
from hashlib import blake2s

from bot.consensus.quorum import NodeId


@dataclass(frozen=True, slots=True)
class HashKeys:
    """Implements ``Keys`` for the members 0 to ``size``."""

    me: NodeId
    size: int

    def sign(self, data: bytes) -> bytes:
        return _signature(self.me, data)

    def verify(self, signer: NodeId, data: bytes, signature: bytes) -> bool:
        return 0 <= signer <= self.size and signature == _signature(signer, data)


def _signature(signer: NodeId, data: bytes) -> bytes:
    return blake2s(data, digest_size=8, person=bytes([signer])).digest()
