"""In how many days work will be done: a bootstrap of past weeks, with a pace that drifts. Pure and deterministic.

Days are counted from 1970, in UTC. ``docs/dev/forecast.md`` has the method and its backtest.
"""

from bisect import bisect_right
from collections.abc import Sequence
from enum import Enum, auto
from functools import cache, lru_cache
from hashlib import shake_128
from itertools import accumulate
from math import ceil, exp, inf, log, sqrt
from statistics import NormalDist
from struct import unpack
from typing import NamedTuple

WINDOW = 26
"""Weeks that trials draw from."""
HORIZON = 104
"""Weeks that a trial runs at most, and weeks of history that measure the drift."""
LEAST_ITEMS, LEAST_WEEKS = 5, 4
"""A forecast needs that many finished items in the window, in that many different weeks."""
IDLE_WEEKS = 8
"""After so many weeks without a finished item, the earlier pace is no basis for a date."""
TRIALS = 400
DRIFT = 0.55
"""The share of past changes of pace that is taken as drift; the drawn weeks already vary by themselves."""
USUAL_CHANGE = 0.8
"""The change of the pace's logarithm that is assumed while the history shows few."""


class Refusal(Enum):
    """Why there is no date."""

    IDLE = auto()
    LITTLE_HISTORY = auto()
    OUTGROWN = auto()
    TOO_FAR = auto()


class Days(NamedTuple):
    """Days from today, by whose end 50 % and 85 % of the trials are done."""

    p50: int
    p85: int


class Pace(NamedTuple):
    """For each week, oldest first: items finished, items added, and days on which any was finished."""

    done: tuple[int, ...]
    added: tuple[int, ...]
    active: tuple[int, ...]


def pace_at(today: int, finished: Sequence[int], opened: Sequence[int] = ()) -> Pace:
    """The weeks from the first finished item until ``today``. Both lists of days ascend; later days do not count.

    What was opened until the first item was finished is the plan, not growth.
    """
    first = finished[0] if finished else today + 1
    ends = range(today, first - 1, -7)[:HORIZON][::-1]

    def weekly(days: Sequence[int]) -> tuple[int, ...]:
        return tuple(bisect_right(days, end) - bisect_right(days, end - 7) for end in ends)

    added = opened[bisect_right(opened, first) :]
    return Pace(weekly(finished), weekly(added), weekly(list(dict.fromkeys(finished))))


@lru_cache(maxsize=8192)
def days_until(left: int, pace: Pace, chain: int = 1) -> Days | Refusal:
    """When ``left`` > 0 items and those added meanwhile are done; ``chain`` of them wait for one another in turn."""
    done, added, active = (weeks[-WINDOW:] for weeks in pace)
    if done and not any(done[-IDLE_WEEKS:]):
        return Refusal.IDLE
    if sum(done) < LEAST_ITEMS or sum(map(bool, done)) < LEAST_WEEKS:
        return Refusal.LITTLE_HISTORY
    net = [out - new for out, new in zip(done, added, strict=True)]
    mean = sum(net) / len(net)
    if mean <= 0:
        return Refusal.OUTGROWN
    # Where growth nearly cancels the work, the mean itself is less certain than the pace.
    error = sqrt(sum((one - mean) ** 2 for one in net)) / len(net) / mean
    sigma = max(DRIFT * _change(pace.done, ceil(left / mean)), min(error, 10))
    ends = []
    for normal, draws in _dice():
        speed = exp(sigma * normal)
        in_turn = _weeks(chain / speed, active, draws) if chain > 1 else 0
        ends.append(max(_weeks(left / speed, net, draws), in_turn))
    ends.sort()
    p50, p85 = ends[TRIALS // 2], ends[TRIALS * 85 // 100]
    return Refusal.TOO_FAR if p85 == inf else Days(ceil(7 * p50), ceil(7 * p85))


def _weeks(left: float, weekly: Sequence[int], draws: Sequence[int]) -> float:
    """How many drawn weeks add up to ``left``, with a fraction of the last."""
    count = len(weekly)
    for passed, draw in enumerate(draws):
        step = weekly[draw % count]
        if step >= left:
            return passed + left / step
        left -= step
    return inf


def _change(done: Sequence[int], weeks: int) -> float:
    """The root mean square of the change in the pace's logarithm, from one span of ``weeks`` to the next."""
    span = max(LEAST_WEEKS, min(weeks, len(done) // 4))
    sums = [0, *accumulate(done)]
    logs = [log(end - start + 0.5) for start, end in zip(sums, sums[span:], strict=False)]
    squares = [(after - before) ** 2 for before, after in zip(logs, logs[span:], strict=False)]
    # Spans overlap, so ``span`` of them weigh as one observation, and so does the usual change.
    return sqrt((sum(squares) + span * USUAL_CHANGE**2) / (len(squares) + span))


@cache
def _dice() -> list[tuple[float, tuple[int, ...]]]:
    """For each trial a quantile of the normal distribution, and a number for each week; the same on every machine."""
    return [
        (
            NormalDist().inv_cdf((trial + 0.5) / TRIALS),
            unpack(f">{HORIZON}H", shake_128(b"%d" % trial).digest(2 * HORIZON)),
        )
        for trial in range(TRIALS)
    ]
