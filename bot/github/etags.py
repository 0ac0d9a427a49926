"""Caches GitHub's last answers, so that GitHub may reply "not modified", which does not count against the rate limit.

The cache stores bytes, not objects: they take less memory, and nobody can change them.

Most lists of a new issue or pull request are empty, and GitHub gives equal lists the same ETag. So the first request
for a list offers the ETag of the last empty list of its kind. If that does not fit, GitHub answers as usual.

https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api#use-conditional-requests
"""

import re
from collections.abc import Hashable, Mapping

from cachetools import LRUCache

from bot.basics.record import Record
from bot.github.http import decode_json
from bot.github.port import NOT_MODIFIED_HEADER, Call, GitHubAnswer

_EMPTY_LIST = re.compile(rb'\[\]|\{"total_count":0,"\w+":\[\]\}')


class CachedResponse(Record):
    etag: str
    headers: Mapping[str, str]
    content: bytes

    def confirm(self, new_headers: Mapping[str, str]) -> GitHubAnswer:
        """Return the answer that a 304 with ``new_headers`` stands for."""
        return GitHubAnswer(200, {**self.headers, **new_headers, NOT_MODIFIED_HEADER: "1"}, decode_json(self.content))


class EtagCache:
    """A cache of answers with their ETags. It drops the least recently used ones once they take more than
    ``max_bytes`` together.
    """

    def __init__(self, max_bytes: int = 16_000_000) -> None:
        self._responses = LRUCache[Hashable, CachedResponse](max_bytes, _estimate_entry_bytes)

    def find_likely_answer(self, call: Call, url: str) -> CachedResponse | None:
        """Return the answer whose ETag to send with ``call``, unless its caller has an ETag."""
        if call.method != "GET" or call.etag:
            return None
        return self.get((call.installation, url)) or self.get(_make_empty_list_key(call))

    def remember(self, call: Call, url: str, headers: Mapping[str, str], content: bytes | None) -> None:
        """Store what is worth keeping of an answer with the status 200."""
        if call.method != "GET" or not (content and headers.get("etag")):
            return
        answer = CachedResponse(headers["etag"], headers, content)
        if call.etag is None:
            self.put((call.installation, url), answer)
        if _EMPTY_LIST.fullmatch(content) and "link" not in headers:
            self.put(_make_empty_list_key(call), answer)

    def get(self, key: Hashable) -> CachedResponse | None:
        return self._responses.get(key)

    def put(self, key: Hashable, answer: CachedResponse) -> None:
        """Store ``answer``, unless it alone would take more than a quarter of the cache."""
        self._responses.pop(key, None)
        if _estimate_entry_bytes(answer) * 4 <= self._responses.maxsize:
            self._responses[key] = answer


def _make_empty_list_key(call: Call) -> Hashable:
    return call.installation, "empty", call.path.rpartition("/")[2]


ENTRY_OVERHEAD_BYTES = 2_000
"""The bytes that each entry is assumed to need for headers and bookkeeping, besides its content."""


def _estimate_entry_bytes(answer: CachedResponse) -> int:
    return len(answer.content) + ENTRY_OVERHEAD_BYTES
