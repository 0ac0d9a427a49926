"""Computes hashes of secrets, by which the bot recognizes the secrets in a text without ever being told them."""

from collections.abc import Iterable, Iterator
from hashlib import blake2s

MIN_SECRET_CHARS = 16
"""The minimum length of a value that gets a fingerprint. A shorter value could be guessed from its hash."""
MAX_SECRET_CHARS = 2_000
"""The maximum length of what one fingerprint stands for. A longer value gets one for each of its sections."""
MAX_FINGERPRINTS = 300
"""The number of fingerprints that one heartbeat carries."""

Fingerprint = tuple[str, int, str]
"""The hash of a value's last ``MIN_SECRET_CHARS`` characters, the value's length, and the hash of the whole value."""


def compute_secret_fingerprints(values: Iterable[str]) -> tuple[Fingerprint, ...]:
    """Return the fingerprints of the values that are too long to be guessed, in a fixed order."""
    sections = {section for value in values if len(value) >= MIN_SECRET_CHARS for section in _list_sections(value)}
    return tuple(
        sorted((_hash_text(section[-MIN_SECRET_CHARS:]), len(section), _hash_text(section)) for section in sections)
    )


def _list_sections(value: str) -> list[str]:
    """Cut ``value`` into sections that overlap, and so are masked as one."""
    starts = range(0, len(value) - MAX_SECRET_CHARS, MAX_SECRET_CHARS - MIN_SECRET_CHARS)
    return [*(value[start : start + MAX_SECRET_CHARS] for start in starts), value[-MAX_SECRET_CHARS:]]


def find_secrets_by_fingerprint(text: str, fingerprints: Iterable[Fingerprint]) -> Iterator[str]:
    """Yield the parts of ``text`` that have one of the fingerprints."""
    candidates_by_ending: dict[str, list[tuple[int, str]]] = {}
    for ending_hash, length, value_hash in fingerprints:
        candidates_by_ending.setdefault(ending_hash, []).append((min(length, MAX_SECRET_CHARS), value_hash))
    for end in range(MIN_SECRET_CHARS, len(text) + 1):
        for length, value_hash in candidates_by_ending.get(_hash_text(text[end - MIN_SECRET_CHARS : end]), ()):
            value = text[max(0, end - length) : end]
            if _hash_text(value) == value_hash:
                yield value


def _hash_text(text: str) -> str:
    return blake2s(text.encode(errors="replace"), digest_size=6).hexdigest()
