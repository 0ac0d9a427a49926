"""Implements ``Keys`` with Ed25519."""

from collections.abc import Mapping

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey

from bot.consensus.quorum import NodeId

KEY_BYTES = 32


def public_key(private: bytes) -> bytes:
    """A private key is :data:`KEY_BYTES` random bytes."""
    return Ed25519PrivateKey.from_private_bytes(private).public_key().public_bytes_raw()


class Ed25519:
    def __init__(self, private: bytes, public: Mapping[NodeId, bytes]) -> None:
        self._own = Ed25519PrivateKey.from_private_bytes(private)
        self._all = {one: Ed25519PublicKey.from_public_bytes(key) for one, key in public.items()}

    def sign(self, data: bytes) -> bytes:
        return self._own.sign(data)

    def verify(self, signer: NodeId, data: bytes, signature: bytes) -> bool:
        try:
            self._all[signer].verify(signature, data)
        except (KeyError, InvalidSignature):
            return False
        return True
