"""Tests the one formula of delays that double."""

from bot.basics.backoff import compute_backoff


def test_delay_doubles_until_it_reaches_the_longest():
    assert [compute_backoff(3, doublings, 20) for doublings in range(5)] == [3, 6, 12, 20, 20]


def test_huge_count_of_failures_does_not_overflow():
    assert compute_backoff(0.5, 10**30, 60.0) == 60.0
    assert compute_backoff(1, 10**30) == 1_048_576
