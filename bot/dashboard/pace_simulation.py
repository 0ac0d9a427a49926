"""Estimates in how many days work will be done, by resampling past weeks or days (a statistical bootstrap).

The simulated pace drifts. All functions are pure and deterministic. Days are counted from 1970, in UTC.
``docs/dev/forecast.md`` describes the method and its backtest.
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

DAYS_PER_WEEK = 7
WINDOW_WEEKS = 26
"""The number of recent weeks from which the simulations draw their samples."""
HORIZON_WEEKS = 104
"""The most weeks that a simulation simulates, and also the weeks of history from which the drift is measured."""
MIN_FINISHED_ITEMS = 5
"""Counting the pace in weeks needs this many finished items in the window."""
MIN_ACTIVE_WEEKS = 4
"""Counting the pace in weeks needs finished items in this many different weeks of the window."""
MIN_ACTIVE_DAYS = 3
"""Counting the pace in days needs finished items on this many different days of the last ``MIN_ACTIVE_WEEKS`` weeks."""
SETTLING_DAYS = 14
"""For this many days, new items may outnumber finished ones, because the plan is still being written out."""
MAX_EARLY_GROWTH_RATE = 0.5
"""When the pace is counted in days, at most this many new items are expected for each finished one."""
SIMULATION_COUNT = 400
DRIFT_SHARE = 0.55
"""The share of past changes of pace that is taken as drift. The sampled weeks already vary by themselves."""
DEFAULT_LOG_PACE_CHANGE = 0.8
"""The change of the pace's logarithm that is assumed while the history shows only few changes."""


class NoDateReason(Enum):
    """The reason why a forecast gives no date."""

    IDLE = auto()
    LITTLE_HISTORY = auto()
    OUTGROWN = auto()
    TOO_FAR = auto()


class DaysEstimate(NamedTuple):
    """The numbers of days from today by whose end 50 % and 85 % of the simulations are done."""

    p50: int
    p85: int


class PaceHistory(NamedTuple):
    """How many items were finished and added in each past period (a week or a day), oldest first."""

    done: tuple[int, ...]
    added: tuple[int, ...]
    active: tuple[int, ...]
    """For each period, the number of days on which any item was finished."""
    period_days: int

    @property
    def is_daily(self) -> bool:
        return self.period_days == 1

    @property
    def window(self) -> PaceHistory:
        """The recent periods from which the simulations draw their samples."""
        start = -WINDOW_WEEKS * DAYS_PER_WEEK // self.period_days
        return PaceHistory(self.done[start:], self.added[start:], self.active[start:], self.period_days)

    @property
    def is_sufficient(self) -> bool:
        """Whether enough items were finished to forecast a date."""
        done = self.window.done
        busy_periods = sum(map(bool, done))
        if self.is_daily:
            return busy_periods >= MIN_ACTIVE_DAYS
        return sum(done) >= MIN_FINISHED_ITEMS and busy_periods >= MIN_ACTIVE_WEEKS


def measure_pace(today: int, finished: Sequence[int], opened: Sequence[int] = ()) -> PaceHistory:
    """Measure the pace up to ``today`` in weeks, or in days if only a daily count suffices for a forecast.

    ``finished`` and ``opened`` are ascending lists of days. Days after ``today`` do not count.
    """
    weekly = count_items_per_period(today, finished, opened)
    if weekly.is_sufficient:
        return weekly
    recent = finished[bisect_right(finished, today - MIN_ACTIVE_WEEKS * DAYS_PER_WEEK) :]
    daily = count_items_per_period(today, recent, opened, period_days=1)
    return daily if daily.is_sufficient else weekly


def count_items_per_period(
    today: int, finished: Sequence[int], opened: Sequence[int] = (), period_days: int = DAYS_PER_WEEK
) -> PaceHistory:
    """Count the finished and added items in each period, from the first finished item until ``today``."""
    first = finished[0] if finished else today + 1
    ends = range(today, first - 1, -period_days)[:HORIZON_WEEKS][::-1]

    def count_per_period(days: Sequence[int]) -> tuple[int, ...]:
        return tuple(bisect_right(days, end) - bisect_right(days, end - period_days) for end in ends)

    # What was opened until the first item was finished is the plan, not growth.
    added = opened[bisect_right(opened, first) :]
    active = list(dict.fromkeys(finished))
    return PaceHistory(count_per_period(finished), count_per_period(added), count_per_period(active), period_days)


@lru_cache(maxsize=8192)
def estimate_days_left(items_left: int, pace: PaceHistory, chain_days: float = 1) -> DaysEstimate | NoDateReason:
    """Estimate in how many days ``items_left`` items and those added meanwhile are done, or say why there is no date.

    ``items_left`` must be positive. ``chain_days`` is the number of active days that their longest chain of
    dependencies takes.
    """
    if refusal := _find_no_date_reason(pace):
        return refusal
    window = pace.window
    net_progress = _subtract_growth(window)
    mean = sum(net_progress) / len(net_progress)
    # Where growth nearly cancels the work, the mean itself is less certain than the pace.
    error = sqrt(sum((step - mean) ** 2 for step in net_progress)) / len(net_progress) / mean
    # A few days show no drift apart from that error.
    change = 0 if pace.is_daily else _measure_pace_change(pace.done, ceil(items_left / mean))
    sigma = max(DRIFT_SHARE * change, min(error, 10))
    simulation_days = []
    for normal_quantile, draws in _generate_random_draws(HORIZON_WEEKS * DAYS_PER_WEEK // pace.period_days):
        speed = exp(sigma * normal_quantile)
        chain_periods = _simulate_periods_needed(chain_days / speed, window.active, draws) if chain_days > 1 else 0
        simulation_days.append(
            pace.period_days * max(_simulate_periods_needed(items_left / speed, net_progress, draws), chain_periods)
        )
    simulation_days.sort()
    p50 = simulation_days[SIMULATION_COUNT // 2]
    p85 = simulation_days[SIMULATION_COUNT * 85 // 100]
    return NoDateReason.TOO_FAR if p85 == inf else DaysEstimate(ceil(p50), ceil(p85))


def _find_no_date_reason(pace: PaceHistory) -> NoDateReason | None:
    """Return the reason why ``pace`` allows no forecast, or None if it allows one."""
    window = pace.window
    if window.done and not any(window.done[-DORMANT_AFTER_WEEKS * DAYS_PER_WEEK // pace.period_days :]):
        return NoDateReason.IDLE
    if not pace.is_sufficient:
        return NoDateReason.LITTLE_HISTORY
    is_settled = len(window.done) * pace.period_days > SETTLING_DAYS
    if is_settled and sum(window.added) >= sum(window.done):
        return NoDateReason.OUTGROWN
    return None


def _subtract_growth(pace: PaceHistory) -> Sequence[float]:
    """Return by how many items each period shortens the work that is left."""
    if not pace.is_daily:
        return [done - added for done, added in zip(pace.done, pace.added, strict=True)]
    # Among a few days, one with a batch of new issues would be drawn far too often. So growth is spread over the work.
    growth = min(MAX_EARLY_GROWTH_RATE, sum(pace.added) / sum(pace.done))
    return [done * (1 - growth) for done in pace.done]


def _simulate_periods_needed(work_left: float, steps: Sequence[float], draws: Sequence[int]) -> float:
    """Return how many randomly drawn periods it takes to do ``work_left``, including a fraction of the last period.

    The result is infinite if ``draws`` runs out first.
    """
    count = len(steps)
    for periods_passed, draw in enumerate(draws):
        step = steps[draw % count]
        if step >= work_left:
            return periods_passed + work_left / step
        work_left -= step
    return inf


def _measure_pace_change(done: Sequence[int], weeks: int) -> float:
    """Return the root mean square of the change in the pace's logarithm, from one span of ``weeks`` to the next."""
    span = max(MIN_ACTIVE_WEEKS, min(weeks, len(done) // 4))
    sums = [0, *accumulate(done)]
    logs = [log(end - start + 0.5) for start, end in zip(sums, sums[span:], strict=False)]
    squares = [(after - before) ** 2 for before, after in zip(logs, logs[span:], strict=False)]
    # Spans overlap, so ``span`` of them weigh as one observation, and so does the usual change.
    return sqrt((sum(squares) + span * DEFAULT_LOG_PACE_CHANGE**2) / (len(squares) + span))


@cache
def _generate_random_draws(periods: int) -> list[tuple[float, Sequence[int]]]:
    """Return, for each simulation, a quantile of the normal distribution and one pseudo-random number per period.

    The values are the same on every machine.
    """
    return [
        (
            NormalDist().inv_cdf((simulation + 0.5) / SIMULATION_COUNT),
            array("H", unpack(f">{periods}H", shake_128(b"%d" % simulation).digest(2 * periods))),
        )
        for simulation in range(SIMULATION_COUNT)
    ]
