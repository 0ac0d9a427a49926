"""Implements ``SigningKeys`` with Ed25519."""

from collections.abc import Mapping

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey

from bot.consensus.quorum import NodeId

KEY_BYTES = 32


def derive_public_key(private_key: bytes) -> bytes:
    """Return the public key for ``private_key``, which is any :data:`KEY_BYTES` random bytes."""
    return Ed25519PrivateKey.from_private_bytes(private_key).public_key().public_bytes_raw()


class Ed25519Keys:
    """One member's private Ed25519 key, and the public keys of all members."""

    def __init__(self, private_key: bytes, public_keys: Mapping[NodeId, bytes]) -> None:
        self._private_key = Ed25519PrivateKey.from_private_bytes(private_key)
        self._public_keys = {node: Ed25519PublicKey.from_public_bytes(key) for node, key in public_keys.items()}

    def sign(self, data: bytes) -> bytes:
        return self._private_key.sign(data)

    def verify(self, signer: NodeId, data: bytes, signature: bytes) -> bool:
        try:
            self._public_keys[signer].verify(signature, data)
        except KeyError, InvalidSignature:
            return False
        return True
