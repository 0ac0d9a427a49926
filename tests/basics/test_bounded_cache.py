"""Tests which entries a full cache drops."""

from bot.basics.bounded_cache import BoundedCache


def test_full_cache_drops_the_first_key_even_if_it_was_read_or_replaced():
    cache = BoundedCache(2)
    cache.put("a", 1)
    cache.put("b", 2)
    assert cache.get("a") == 1
    assert cache.put("a", 3) == []

    assert cache.put("c", 4) == [3]
    assert dict(cache.items()) == {"b": 2, "c": 4}


def test_renewed_entry_outlasts_a_later_one():
    cache = BoundedCache(2)
    cache.put("a", 1)
    cache.put("b", 2)
    assert cache.get_and_renew("a") == 1

    assert cache.put("c", 3) == [2]


def test_large_value_drops_only_as_many_entries_as_it_needs():
    cache = BoundedCache(8, measure=len)
    for key in "abcd":
        cache.put(key, key * 2)
    assert cache.pop("d") == "dd"

    assert cache.put("e", "eeeee") == ["aa", "bb"]
