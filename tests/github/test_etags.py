from copy import replace

import pytest

from bot.github.etags import ENTRY_OVERHEAD_BYTES, CachedResponse, EtagCache
from bot.github.port import Call


def remembered(size: int, etag: str = "e") -> CachedResponse:
    return CachedResponse(etag, {}, b"a" * (size - ENTRY_OVERHEAD_BYTES))


def test_etag_cache_evicts_the_least_recently_used_entry_first() -> None:
    etags = EtagCache(max_bytes=40_000)
    for name in "abcd":
        etags.put(name, remembered(10_000))
    assert etags.get("a")
    etags.put("e", remembered(5_000))
    assert [name for name in "abcde" if etags.get(name)] == ["a", "c", "d", "e"]


def test_etag_cache_replaces_an_entry_with_the_newer_response() -> None:
    etags = EtagCache(max_bytes=40_000)
    for round_ in range(10):
        etags.put("a", remembered(10_000, str(round_)))
        etags.put("b", remembered(10_000))
    found = etags.get("a")
    assert found is not None
    assert found.etag == "9"


def test_oversized_response_is_not_cached_and_evicts_no_other_entry() -> None:
    etags = EtagCache(max_bytes=40_000)
    etags.put("a", remembered(10_000))
    etags.put("b", remembered(10_000))
    etags.put("b", remembered(10_001))
    assert etags.get("a")
    assert etags.get("b") is None


@pytest.mark.parametrize(
    ("content", "headers", "is_offered"),
    [
        (b"[]", {}, True),
        (b'{"total_count":0,"check_runs":[]}', {}, True),
        (b'[{"id":1}]', {}, False),
        (b"[]", {"link": "<next>"}, False),
    ],
)
def test_only_the_etag_of_a_wholly_empty_list_is_offered_for_another_address(
    content: bytes, headers: dict[str, str], is_offered: bool
) -> None:
    etags = EtagCache()
    first, second = (Call(None, "GET", f"/repos/o/{name}/pulls") for name in "ab")
    etags.remember(first, first.path, {"etag": "e", **headers}, content)
    assert bool(etags.find_likely_answer(second, second.path)) == is_offered
    assert etags.find_likely_answer(replace(second, etag="its own"), second.path) is None
    assert etags.find_likely_answer(replace(second, method="POST"), second.path) is None
