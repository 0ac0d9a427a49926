"""A sleep of the machine uses none of a model's budget of time."""

from bot.basics.vocabulary import HOUR
from bot.system.awake_clock import AwakeClock


def test_awake_clock_leaves_out_a_sleep():
    readings = iter([500, 1_500, 8 * HOUR, 8 * HOUR + 2_000])
    clock = AwakeClock(lambda: next(readings))
    assert [clock(), clock(), clock()] == [1_000, 1_000, 3_000]
