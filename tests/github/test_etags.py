from bot.github.etags import ENTRY_OVERHEAD_BYTES, CachedResponse, EtagCache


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
