"""Checks whether the holder of the webhook secret sent a body.

Pure: no clock, no random numbers, no IO. It never raises, whatever a stranger puts into the header.
"""

from binascii import Error, unhexlify
from collections.abc import Iterable
from functools import lru_cache
from hmac import compare_digest

from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.hmac import HMAC

_PREFIX = b"sha256="
_SIZE = 32
"""Bytes of a SHA-256."""


def claimed(header: bytes) -> bytes | None:
    """The digest in ``X-Hub-Signature-256``; None if the header is malformed."""
    if not header.startswith(_PREFIX):
        return None
    try:
        digest = unhexlify(header[len(_PREFIX) :])
    except Error:
        return None
    return digest if len(digest) == _SIZE else None


def verified(secrets: Iterable[bytes], body: bytes, header: bytes) -> bool:
    """Whether ``header`` (``X-Hub-Signature-256``) signs the raw ``body`` under one of ``secrets``.

    Several secrets allow rotation. All of them are tried, so that the time does not reveal which one fits.

    https://docs.github.com/webhooks/using-webhooks/validating-webhook-deliveries
    """
    digest = claimed(header)
    if digest is None:
        return False
    fits = False
    for secret in secrets:
        signing = _keyed(secret).copy()
        signing.update(body)
        fits |= compare_digest(signing.finalize(), digest)
    return fits


@lru_cache(maxsize=8)
def _keyed(secret: bytes) -> HMAC:
    """OpenSSL copies an HMAC faster than it sets one up."""
    return HMAC(secret, SHA256())
