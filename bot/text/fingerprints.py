"""Hashes of secrets, by which the bot recognizes them in a text without being told them."""

from collections.abc import Iterable, Iterator
from hashlib import blake2s

SHORTEST = 16
"""Characters. A shorter value could be guessed from its hash."""
LONGEST = 2_000
MOST = 300

Fingerprint = tuple[str, int, str]
"""The hash of a value's last ``SHORTEST`` characters, its length, and the hash of all of it."""


def take_fingerprints(values: Iterable[str]) -> tuple[Fingerprint, ...]:
    """Return the fingerprints of the values that are long enough, the shortest first."""
    fitting = sorted((len(value), value) for value in values if SHORTEST <= len(value) <= LONGEST)
    return tuple(
        (_hash_text(value[-SHORTEST:]), length, _hash_text(value))
        for length, value in fitting[:MOST]
    )


def recognize_values(text: str, fingerprints: Iterable[Fingerprint]) -> Iterator[str]:
    """Yield the parts of ``text`` that have one of the fingerprints."""
    by_ending: dict[str, list[tuple[int, str]]] = {}
    for ending, length, whole in fingerprints:
        by_ending.setdefault(ending, []).append((min(length, LONGEST), whole))
    for end in range(SHORTEST, len(text) + 1):
        for length, whole in by_ending.get(_hash_text(text[end - SHORTEST : end]), ()):
            value = text[max(0, end - length) : end]
            if _hash_text(value) == whole:
                yield value


def _hash_text(text: str) -> str:
    return blake2s(text.encode(errors="replace"), digest_size=6).hexdigest()
