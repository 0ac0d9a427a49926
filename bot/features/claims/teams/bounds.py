"""Upper bounds on what any team of a given size reaches. docs/dev/teams.md says why they hold."""

import math
from collections.abc import Iterable
from itertools import accumulate

from bot.features.claims.teams.score import Scorer

ROUNDS = 60
WORK = 5_000_000
"""The most rounds and operations for making the bound on fit tighter."""


def ceilings(scorer: Scorer, near: int) -> dict[int, tuple[int, float]]:
    """For each size, the most skills covered and the highest score. Tightest for the size ``near``."""
    skills = _largest_sums(one.covered for one in scorer.alone)
    fit = _fit(scorer, near)
    cheapest = [list(accumulate(sorted(row))) for row in scorer.costs]  # each starts with its own 0
    found = {}
    for size in range(1, len(scorer.names) + 1):
        covered = min(scorer.coverable, skills[size])
        diversity = scorer.diversity(math.log(max(1, covered)))
        cost = sum(sorted(row[size - 1] for row in cheapest)[:size]) / max(1, size * (size - 1))
        found[size] = covered, scorer.weighed(diversity, cost, fit[size] / scorer.perfect, size)
    return found


def _largest_sums(values: Iterable[int]) -> list[int]:
    return list(accumulate(sorted(values, reverse=True), initial=0))


def _fit(scorer: Scorer, near: int) -> list[int]:
    """By size. Any thresholds give a bound (Lagrangian relaxation); subgradient steps look for good ones."""
    rows = [one.best for one in scorer.alone]
    tops = [max(kind) for kind in zip(*rows, strict=True)]
    bounds = [sum(tops)] * (len(rows) + 1)
    thresholds = [top // 2 for top in tops]
    for nth in range(min(ROUNDS, WORK // (len(rows) * len(tops)))):
        gains = [sum(f - u for f, u in zip(row, thresholds, strict=True) if f > u) for row in rows]
        base = sum(thresholds)
        bounds = [min(b, base + g) for b, g in zip(bounds, _largest_sums(gains), strict=True)]
        chosen = [row for _, row in sorted(zip(gains, rows, strict=True))[-near:]]
        thresholds = [
            min(top, max(0, u + round(top * 0.15 * 0.93**nth * (sum(f > u for f in kind) - 1))))
            for u, top, *kind in zip(thresholds, tops, *chosen, strict=True)
        ]
    return bounds
