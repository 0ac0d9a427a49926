"""Backtest of the forecast on the days when pull requests were merged in git repositories."""

import argparse
import json
import re
import subprocess
from bisect import bisect_right
from collections import Counter
from collections.abc import Callable, Iterator
from functools import partial
from math import ceil
from pathlib import Path
from random import Random
from statistics import median
from typing import Any, NamedTuple

from benchmarks.harness.report import percentile, spread
from bot.dashboard.pace_simulation import (
    SIMULATION_COUNT,
    WINDOW_WEEKS,
    DaysEstimate,
    count_items_per_period,
    estimate_days_left,
)

SIZES = (5, 10, 20, 50, 100)
STARTS = 25
HISTORY = 7 * WINDOW_WEEKS
_MERGE = re.compile(r"\tMerge (pull request )?#\d|\tAuto merge of #|\(#\d+\)\t|\t\S+/pull/\d+$")
_BOT = re.compile("dependabot|renovate|pre-commit-ci|pyup|greenkeeper|github-actions")


class Case(NamedTuple):
    """``took``: days until ``size`` more were merged, None if the history ends first; it ends after ``seen`` days."""

    size: int
    said: DaysEstimate | None
    took: int | None
    seen: int


def merge_days(git_dir: Path) -> list[int]:
    """From the first parents of HEAD, without the updates of bots."""
    shape = "--format=%ct\t%an\t%s\t%(trailers:key=PR-URL,valueonly,separator=%x09)"
    command = ["git", "--git-dir", str(git_dir), "log", "--first-parent", shape]
    log = subprocess.run(command, capture_output=True, check=False)
    if log.returncode:
        raise SystemExit(f"git cannot read {git_dir}: name a bare clone, or the .git of a clone")
    lines = log.stdout.decode(errors="replace").split("\n")
    merges = (line for line in lines if _MERGE.search(line) and not _BOT.search(line))
    days = sorted(int(line.partition("\t")[0]) // 86_400 for line in merges)
    if not days or days[-1] - days[0] < 2 * HISTORY:
        raise SystemExit(f"{git_dir} has less than a year of merged pull requests: leave it out")
    return days


def shipped(known: list[int], today: int, size: int, weeks: int | None = None) -> DaysEstimate | None:
    """The forecast that counts in weeks. With ``weeks``, as for a master issue of that age."""
    recent = known[bisect_right(known, today - 7 * weeks) :] if weeks else known
    said = estimate_days_left(size, count_items_per_period(today, recent))
    return said if isinstance(said, DaysEstimate) else None


def textbook(known: list[int], today: int, size: int) -> DaysEstimate | None:
    """Draws single days, at a constant pace. Asked only where ecos gives a date."""
    if shipped(known, today, size) is None:
        return None
    merged, dice = Counter(known), Random(today)
    daily = [merged[today - back] for back in range(HISTORY)]
    ends: list[float] = []
    for _ in range(SIMULATION_COUNT):
        days, left = 0, size
        while left > 0:
            days, left = days + 1, left - daily[int(dice.random() * HISTORY)]
        ends.append(days)
    ends.sort()
    return DaysEstimate(ceil(percentile(ends, 0.5)), ceil(percentile(ends, 0.85)))


Method = Callable[[list[int], int, int], DaysEstimate | None]
METHODS: dict[str, Method] = {
    "ecos": shipped,
    "ecos, 8 weeks of history": partial(shipped, weeks=8),
    "textbook": textbook,
}


def cases(days: list[int], method: Method) -> Iterator[Case]:
    first = days[0] + HISTORY
    for start in range(STARTS):
        today = first + (days[-1] - first) * start // STARTS
        known = bisect_right(days, today)
        for size in SIZES:
            took = days[known + size - 1] - today if known + size <= len(days) else None
            yield Case(size, method(days[:known], today, size), took, days[-1] - today)


def score(asked: list[Case]) -> dict[str, float]:
    """A forecast is judged once its P85 has passed, whatever happened: early successes alone would flatter it."""
    due = [(one.said, one.took) for one in asked if one.said and one.said.p85 <= one.seen]
    counts = {"refused": sum(one.said is None for one in asked), "judged": len(due)}
    if not due:
        return {**counts}
    ended = [(said, took) for said, took in due if took is not None]
    return counts | {
        "p50 held": round(sum(took <= said.p50 for said, took in ended) / len(due), 3),
        "p85 held": round(sum(took <= said.p85 for said, took in ended) / len(due), 3),
        "p85 / p50": round(median(said.p85 / said.p50 for said, _ in due), 2),
    }


def backtest(histories: dict[str, list[int]], method: Method) -> dict[str, Any]:
    each = [list(cases(days, method)) for days in histories.values()]
    every = [one for some in each for one in some]
    scores = dict(zip(histories, map(score, each), strict=True))
    held = [one["p85 held"] for one in scores.values() if one["judged"]]
    return {
        "all": score(every),
        "halves": [score([one for some in each[nth::2] for one in some]) for nth in (0, 1)],
        "sizes": {size: score([one for one in every if one.size == size]) for size in SIZES},
        "spread": spread(held) if held else None,
        "repositories": scores,
    }


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m benchmarks forecast", description=__doc__)
    parser.add_argument("git_dirs", nargs="+", type=Path, metavar="GIT_DIR")
    parser.add_argument("--json", action="store_true", help="on one line")
    said = parser.parse_args(arguments)
    histories = {str(path): merge_days(path) for path in said.git_dirs}
    report = {"name": "forecast", "merges": {name: len(days) for name, days in histories.items()}}
    report |= {name: backtest(histories, method) for name, method in METHODS.items()}
    print(json.dumps(report, indent=None if said.json else 2))
    return 0
