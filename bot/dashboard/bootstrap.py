"""In how many days work will be done: a bootstrap of past weeks or days, with a pace that drifts.

Pure and deterministic. Days are counted from 1970, in UTC. ``docs/dev/forecast.md`` has the method and its backtest.
"""

from array import array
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

from bot.work.activity import DORMANT_AFTER_WEEKS

WEEK = 7
WINDOW = 26
"""Weeks that trials draw from."""
HORIZON = 104
"""Weeks that a trial runs at most, and weeks of history that measure the drift."""
LEAST_ITEMS = 5
LEAST_WEEKS = 4
"""Counting in weeks needs that many finished items in the window, in that many different weeks."""
LEAST_DAYS = 3
"""Counting in days needs finished items on that many different days of the last ``LEAST_WEEKS`` weeks."""
SETTLING_DAYS = 14
"""For so many days, new items may outnumber finished ones: the plan is still being written out."""
EARLY_GROWTH = 0.5
"""When counting in days, at most so many new items are expected for each finished one."""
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
    """What happened in each past period, oldest first."""

    done: tuple[int, ...]
    added: tuple[int, ...]
    active: tuple[int, ...]
    """The days on which any item was finished."""
    period_days: int

    @property
    def is_daily(self) -> bool:
        return self.period_days == 1

    @property
    def window(self) -> "Pace":
        """The periods that trials draw from."""
        start = -WINDOW * WEEK // self.period_days
        return Pace(self.done[start:], self.added[start:], self.active[start:], self.period_days)

    @property
    def is_sufficient(self) -> bool:
        """Whether enough was finished to give a date."""
        done = self.window.done
        busy_periods = sum(map(bool, done))
        if self.is_daily:
            return busy_periods >= LEAST_DAYS
        return sum(done) >= LEAST_ITEMS and busy_periods >= LEAST_WEEKS


def pace_at(today: int, finished: Sequence[int], opened: Sequence[int] = ()) -> Pace:
    """Count the pace in weeks, or in days if only those suffice. Both lists of days ascend; later days do not count."""
    weekly = count_periods(today, finished, opened)
    if weekly.is_sufficient:
        return weekly
    recent = finished[bisect_right(finished, today - LEAST_WEEKS * WEEK) :]
    daily = count_periods(today, recent, opened, period_days=1)
    return daily if daily.is_sufficient else weekly


def count_periods(
    today: int, finished: Sequence[int], opened: Sequence[int] = (), period_days: int = WEEK
) -> Pace:
    """Count the periods from the first finished item until ``today``."""
    first = finished[0] if finished else today + 1
    ends = range(today, first - 1, -period_days)[:HORIZON][::-1]

    def count_days(days: Sequence[int]) -> tuple[int, ...]:
        return tuple(
            bisect_right(days, end) - bisect_right(days, end - period_days) for end in ends
        )

    # What was opened until the first item was finished is the plan, not growth.
    added = opened[bisect_right(opened, first) :]
    active = list(dict.fromkeys(finished))
    return Pace(count_days(finished), count_days(added), count_days(active), period_days)


@lru_cache(maxsize=8192)
def days_until(left: int, pace: Pace, chain: float = 1) -> Days | Refusal:
    """When ``left`` > 0 items and those added meanwhile are done. Their longest ``chain`` takes so many active days."""
    if refusal := _find_refusal(pace):
        return refusal
    window = pace.window
    net = _subtract_growth(window)
    mean = sum(net) / len(net)
    # Where growth nearly cancels the work, the mean itself is less certain than the pace.
    error = sqrt(sum((step - mean) ** 2 for step in net)) / len(net) / mean
    # A few days show no drift apart from that error.
    change = 0 if pace.is_daily else _change(pace.done, ceil(left / mean))
    sigma = max(DRIFT * change, min(error, 10))
    ends = []
    for normal, draws in _dice(HORIZON * WEEK // pace.period_days):
        speed = exp(sigma * normal)
        in_turn = _draw_periods(chain / speed, window.active, draws) if chain > 1 else 0
        ends.append(pace.period_days * max(_draw_periods(left / speed, net, draws), in_turn))
    ends.sort()
    p50 = ends[TRIALS // 2]
    p85 = ends[TRIALS * 85 // 100]
    return Refusal.TOO_FAR if p85 == inf else Days(ceil(p50), ceil(p85))


def _find_refusal(pace: Pace) -> Refusal | None:
    window = pace.window
    if window.done and not any(window.done[-DORMANT_AFTER_WEEKS * WEEK // pace.period_days :]):
        return Refusal.IDLE
    if not pace.is_sufficient:
        return Refusal.LITTLE_HISTORY
    is_settled = len(window.done) * pace.period_days > SETTLING_DAYS
    if is_settled and sum(window.added) >= sum(window.done):
        return Refusal.OUTGROWN
    return None


def _subtract_growth(pace: Pace) -> Sequence[float]:
    """Return by how many items each period shortens the work that is left."""
    if not pace.is_daily:
        return [done - added for done, added in zip(pace.done, pace.added, strict=True)]
    # Among a few days, one with a batch of new issues would be drawn far too often. So growth is spread over the work.
    growth = min(EARLY_GROWTH, sum(pace.added) / sum(pace.done))
    return [done * (1 - growth) for done in pace.done]


def _draw_periods(left: float, steps: Sequence[float], draws: Sequence[int]) -> float:
    """Return how many drawn periods add up to ``left``, with a fraction of the last."""
    count = len(steps)
    for passed, draw in enumerate(draws):
        step = steps[draw % count]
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
def _dice(periods: int) -> list[tuple[float, Sequence[int]]]:
    """For each trial a quantile of the normal distribution, and a number for each period; the same everywhere."""
    return [
        (
            NormalDist().inv_cdf((trial + 0.5) / TRIALS),
            array("H", unpack(f">{periods}H", shake_128(b"%d" % trial).digest(2 * periods))),
        )
        for trial in range(TRIALS)
    ]
