"""Caches GitHub's last answers, so that GitHub may reply "not modified", which does not count against the rate limit.

The cache stores bytes, not objects: they take less memory, and nobody can change them.

https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api#use-conditional-requests
"""

from collections.abc import Hashable, Mapping

from bot.bounded_cache import BoundedCache
from bot.frozen import dataclass


@dataclass(frozen=True, slots=True)
class CachedResponse:
    etag: str
    headers: Mapping[str, str]
    content: bytes


class EtagCache:
    """A cache of answers with their ETags. It drops the least recently used ones once they take more than
    ``max_bytes`` together.
    """

    def __init__(self, max_bytes: int = 4_000_000) -> None:
        self._responses = BoundedCache[Hashable, CachedResponse](max_bytes, _estimate_entry_bytes)

    def get(self, key: Hashable) -> CachedResponse | None:
        return self._responses.get_and_renew(key)

    def put(self, key: Hashable, answer: CachedResponse) -> None:
        """Store ``answer``, unless it alone would take more than a quarter of the cache."""
        self._responses.pop(key)
        if _estimate_entry_bytes(answer) * 4 <= self._responses.max_size:
            self._responses.put(key, answer)


ENTRY_OVERHEAD_BYTES = 2_000
"""The bytes that each entry is assumed to need for headers and bookkeeping, besides its content."""


def _estimate_entry_bytes(answer: CachedResponse) -> int:
    return len(answer.content) + ENTRY_OVERHEAD_BYTES
