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
_DIGEST_BYTES = 32
"""The length of a SHA-256 digest."""


def parse_signature_header(header: bytes) -> bytes | None:
    """Return the digest in an ``X-Hub-Signature-256`` header, or ``None`` if the header is malformed."""
    if not header.startswith(_PREFIX):
        return None
    try:
        digest = unhexlify(header[len(_PREFIX) :])
    except Error:
        return None
    return digest if len(digest) == _DIGEST_BYTES else None


def has_valid_signature(secrets: Iterable[bytes], body: bytes, header: bytes) -> bool:
    """Return whether ``header`` (``X-Hub-Signature-256``) signs the raw ``body`` with one of ``secrets``.

    Several secrets allow rotation. All of them are tried, so that the timing does not reveal which one fits.

    https://docs.github.com/webhooks/using-webhooks/validating-webhook-deliveries
    """
    digest = parse_signature_header(header)
    if digest is None:
        return False
    is_valid = False
    for secret in secrets:
        mac = _get_hmac_template(secret).copy()
        mac.update(body)
        is_valid |= compare_digest(mac.finalize(), digest)
    return is_valid


@lru_cache(maxsize=8)
def _get_hmac_template(secret: bytes) -> HMAC:
    """Return a cached HMAC with the key ``secret``, for the caller to copy. OpenSSL copies one faster than it
    sets one up.
    """
    return HMAC(secret, SHA256())
