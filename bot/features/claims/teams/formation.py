"""Searches for the best team: a local search, then all teams of the sizes whose upper bound allows a better one.

Both stop after a fixed number of operations, so the result is the same on a slow machine. See docs/dev/teams.md.
"""

import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import astuple, replace
from itertools import accumulate

from bot.errors import UserMistake
from bot.features.claims.teams.model import Distances, Mix, Task, Team, Wanted, Worker
from bot.features.claims.teams.score import Group, Scorer

ROUNDS = 60
WORK = 5_000_000
"""The most rounds and operations for tightening the bound on fit."""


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
    """Upper bounds on fit by size. Any thresholds give one (Lagrangian relaxation); subgradient steps tune them."""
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


SEARCH = 5_000_000
PROOF = 8_000_000
"""The budgets of operations for the local search and for the exhaustive search."""
ALWAYS_EXACT = 12
STARTS = 8
HEAVIEST = 1000


def form_team(
    workers: Sequence[Worker],
    tasks: Sequence[Task],
    distances: Distances,
    wanted: Wanted,
    proof: int | None = None,
) -> Team:
    """``proof``: the budget of the exhaustive search, to measure the heuristic. Raises UserMistake."""
    weights = wanted.weights
    if not all(0 <= weight <= HEAVIEST for weight in astuple(weights)):
        raise UserMistake(f"give weights from 0 to {HEAVIEST}")
    if wanted.size is not None and wanted.size < 1:
        raise UserMistake("give a size of 1 or more, or optimal")
    if wanted.mix is Mix.SPECIALISED:
        weights = replace(weights, diversity=0.0)
    scorer = Scorer(workers, tasks, distances, weights)
    if not scorer.names:
        return Team(missing=tuple(scorer.skills), weights=weights)
    search = _Search(scorer, wanted)
    usual = PROOF if len(scorer.names) > ALWAYS_EXACT else math.inf
    budget = usual if proof is None else proof
    best, open_bounds = search.proved(search.local(), budget)
    return _described(scorer, best, open_bounds)


class _Search:
    def __init__(self, scorer: Scorer, wanted: Wanted) -> None:
        self._scorer = scorer
        self._count = count = len(scorer.names)
        self._sizes = [min(wanted.size, count)] if wanted.size else range(1, count + 1)
        self._smallest = wanted.mix is Mix.COVERING

    def local(self) -> Group:
        """Grow a team from each of the best candidates, then add, drop or swap a member while that helps."""
        found = []
        for start in sorted(self._scorer.alone, key=self._key)[:STARTS]:
            group = self._grown(start)
            while (better := min(self._around(group), key=self._key)) is not group:
                group = better
            found.append(group)
            if self._spent():
                break
        return min(found, key=self._key)

    def proved(self, best: Group, work: float) -> tuple[Group, dict[int, tuple[int, float]]]:
        """The best team found, and the bounds of the sizes that may still hold a better one."""
        bounds = ceilings(self._scorer, len(best.members))
        left = {size: bounds[size] for size in self._sizes}

        def promises(size: int) -> bool:
            return self._order(*bounds[size], size) <= self._key(best)[0]

        for size in self._sizes:
            needed = math.comb(self._count + 1, size) * self._scorer.step
            if needed <= work and promises(size):
                work -= needed
                first = min(self._all(self._scorer.nobody, 0, size), key=self._key)
                best = min(best, first, key=self._key)
                del left[size]
        return best, {size: bound for size, bound in left.items() if promises(size)}

    def _order(self, covered: int, score: float, size: int) -> tuple[float, ...]:
        """The sort key of a team; the lowest is the best."""
        return -covered, size if self._smallest else 0, -score, size

    def _key(self, group: Group) -> tuple[tuple[float, ...], tuple[int, ...]]:
        members = group.members
        return self._order(group.covered, self._scorer.score(group), len(members)), members

    def _spent(self) -> bool:
        return self._scorer.work > SEARCH

    def _others(self, group: Group) -> list[int]:
        return sorted(set(range(self._count)).difference(group.members))

    def _grown(self, group: Group) -> Group:
        """Add members until the size is allowed and, if it may grow, all is covered."""
        scorer = self._scorer
        while len(group.members) < self._sizes[0 if group.covered == scorer.coverable else -1]:
            others = self._others(group)
            if self._spent():  # score only the one with the most new skills
                lacking = [s for s, mass in enumerate(group.mass) if not mass]
                new = {c: sum(scorer.alone[c].mass[s] > 0 for s in lacking) for c in others}
                others = [max(new, key=new.__getitem__)]
            group = min((scorer.joined(group, c) for c in others), key=self._key)
        return group

    def _around(self, group: Group) -> Iterator[Group]:
        yield group
        others = self._others(group)
        for out in (None, *group.members):
            if self._spent():
                return
            rest = self._scorer.group(c for c in group.members if c != out)
            if out is not None and len(rest.members) in self._sizes:
                yield rest
            if len(rest.members) + 1 in self._sizes:
                yield from (self._scorer.joined(rest, c) for c in others)

    def _all(self, group: Group, start: int, more: int) -> Iterator[Group]:
        if not more:
            yield group
            return
        for c in range(start, self._count - more + 1):
            yield from self._all(self._scorer.joined(group, c), c + 1, more - 1)


def _described(scorer: Scorer, best: Group, left: dict[int, tuple[int, float]]) -> Team:
    skills = zip(scorer.skills, best.mass, *(one.mass for one in scorer.alone), strict=True)
    found = [(skill, bool(own), any(anybody)) for skill, own, *anybody in skills]
    diversity, communication, fit = scorer.terms(best)
    score = scorer.score(best)
    bounds = [(best.covered, score), *left.values()]
    return Team(
        members=tuple(scorer.names[c] for c in best.members),
        candidates=len(scorer.names),
        covered=tuple(skill for skill, own, _ in found if own),
        uncovered=tuple(skill for skill, own, anybody in found if anybody and not own),
        missing=tuple(skill for skill, _, anybody in found if not anybody),
        diversity=diversity,
        communication=communication,
        fit=fit,
        weights=scorer.weights,
        score=score,
        exact=not left,
        bound=max(most for _, most in bounds),
        most_covered=max(most for most, _ in bounds),
        fewest=min([len(best.members), *left]),
    )
