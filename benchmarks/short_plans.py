"""Backtest of the forecast on generated histories of plans that take 5 to 20 days."""

import argparse
import json
from bisect import bisect_right
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice
from random import Random
from statistics import median
from typing import NamedTuple

from bot.dashboard.pace_simulation import DaysEstimate, estimate_days_left, measure_pace

SHORTEST_DAYS = 5
LONGEST_DAYS = 20


@dataclass(frozen=True)
class Habits:
    """How a plan is worked on. By default, items are finished at random moments, at a constant rate."""

    workdays: int = 7
    """Days of each week on which anything happens."""
    busy_share: float = 1
    """The share of the workdays into which all work is packed."""
    follow_ups: float = 0
    """The chance that a finished item leads to a new one."""
    batch: float = 0
    """Items that are added at once on one of the first days, as a share of the plan's first size."""
    trend: float = 1
    """The factor by which the rate changes each day."""


HABITS = {
    "steady": Habits(),
    "weekends": Habits(workdays=5),
    "bursts": Habits(busy_share=0.4),
    "follow-ups": Habits(follow_ups=0.3),
    "second batch": Habits(batch=0.5),
    "slowing": Habits(trend=0.93),
    "quickening": Habits(trend=1.07),
    "mixed": Habits(workdays=5, busy_share=0.6, follow_ups=0.2, batch=0.25),
}


class History(NamedTuple):
    """The ascending days on which a plan's items were opened and finished. The plan was filed on day 0."""

    opened: list[int]
    finished: list[int]


def generate_histories(habits: Habits, seed: int) -> Iterator[History]:
    """Yield plans without end, leaving out those that took too few or too many days."""
    dice = Random(seed)
    while True:
        history = _simulate_plan(habits, dice)
        is_finished = len(history.finished) == len(history.opened)
        if is_finished and history.finished[-1] + 1 >= SHORTEST_DAYS:
            yield history


def _simulate_plan(habits: Habits, dice: Random) -> History:
    size = dice.randint(5, 30)
    rate = size / dice.uniform(SHORTEST_DAYS, LONGEST_DAYS) / habits.busy_share
    first_weekday = dice.randrange(habits.workdays)
    batch_day = dice.randint(2, 7)
    opened = [0] * size
    finished: list[int] = []
    for day in range(LONGEST_DAYS):
        if day == batch_day and len(finished) < len(opened):
            opened += [day] * round(habits.batch * size)
        rate *= habits.trend
        if (first_weekday + day) % 7 >= habits.workdays or dice.random() >= habits.busy_share:
            continue
        moment = dice.expovariate(rate)
        while moment < 1 and len(finished) < len(opened):
            finished.append(day)
            if dice.random() < habits.follow_ups:
                opened.append(day)
            moment += dice.expovariate(rate)
    return History(opened, finished)


def score_forecasts(habits: Habits, plans: int, seed: int) -> dict[str, float]:
    """Forecast each plan on each evening from its third day with a closing on, and compare with its end."""
    asked = 0
    outcomes: list[tuple[DaysEstimate, int]] = []
    for opened, finished in islice(generate_histories(habits, seed), plans):
        closing_days = sorted(set(finished))
        if len(closing_days) < 3:
            continue
        for today in range(closing_days[2], finished[-1]):
            known = opened[: bisect_right(opened, today)]
            done = finished[: bisect_right(finished, today)]
            estimate = estimate_days_left(len(known) - len(done), measure_pace(today, done, known))
            asked += 1
            if isinstance(estimate, DaysEstimate):
                outcomes.append((estimate, finished[-1] - today))
    counts: dict[str, float] = {"asked": asked, "dated": len(outcomes)}
    if not outcomes:
        return counts
    return counts | {
        "p50 held": round(sum(took <= days.p50 for days, took in outcomes) / len(outcomes), 3),
        "p85 held": round(sum(took <= days.p85 for days, took in outcomes) / len(outcomes), 3),
        "p85 / days taken": round(median(days.p85 / took for days, took in outcomes), 2),
    }


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m benchmarks short-plans", description=__doc__)
    parser.add_argument("--plans", type=int, default=500, help="of each kind")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args(arguments)
    for name, habits in HABITS.items():
        print(json.dumps({"kind": name, **score_forecasts(habits, options.plans, options.seed)}))
    return 0
