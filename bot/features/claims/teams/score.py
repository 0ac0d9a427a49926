"""The terms of a team's score. Candidates are known by their position, in the order of their names."""

import math
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import reduce
from heapq import heappop, heappush
from operator import add

from bot.errors import UserMistake
from bot.features.claims.teams.fit import FULL, fits, levels, ordered
from bot.features.claims.teams.model import Distances, Task, Weights, Worker

MOST_REPOSITORIES = 200


@dataclass(frozen=True, slots=True)
class Group:
    """``best``: the best fit for each kind of task. ``mass``: the sum of levels of each skill.

    ``cost``: the sum over all pairs of members.
    """

    members: tuple[int, ...]
    best: list[int]
    mass: list[int]
    cost: float = 0.0

    @property
    def covered(self) -> int:
        return len(self.mass) - self.mass.count(0)


class Scorer:
    """Tasks that all candidates fit alike form one kind. ``work`` counts operations, in place of a clock."""

    def __init__(
        self, workers: Sequence[Worker], tasks: Sequence[Task], steps: Distances, weights: Weights
    ) -> None:
        workers, tasks = ordered(workers, tasks)
        self.weights = weights
        self.work = 0
        self.skills = sorted({skill for task in tasks for skill in task.skills})
        self.names: list[str] = []
        columns = []
        masses = []
        places = []
        for worker, *column in zip(workers, *fits(workers, tasks), strict=True):
            own = [task for task, fit in zip(tasks, column, strict=True) if fit]
            if own and worker.capacity > 0:
                has = levels(worker)
                used = set[str]().union(*(task.skills for task in own))
                self.names.append(worker.name)
                columns.append(column)
                masses.append([has.get(s, 0) if s in used else 0 for s in self.skills])
                places.append(frozenset(task.repository for task in own))
        kinds = Counter(zip(*columns, strict=True))
        self.perfect = FULL * max(1, len(tasks))
        self.costs = _pair_costs(places, steps)
        self.nobody = Group((), [0] * len(kinds), [0] * len(self.skills))
        self.alone = [
            Group((c,), [kind[c] * times for kind, times in kinds.items()], mass)
            for c, mass in enumerate(masses)
        ]
        self.coverable = sum(map(any, zip(*masses, strict=True)))
        self.step = 100 + len(kinds) + 3 * len(self.skills)
        """The work of adding a member and scoring the result."""

    def joined(self, group: Group, candidate: int) -> Group:
        self.work += self.step
        one = self.alone[candidate]
        costs = self.costs[candidate]
        return Group(
            tuple(sorted((*group.members, candidate))),
            [a if a > b else b for a, b in zip(group.best, one.best, strict=True)],  # noqa: FURB136 faster
            list(map(add, group.mass, one.mass)),
            group.cost + sum(map(costs.__getitem__, group.members)),
        )

    def group(self, members: Iterable[int]) -> Group:
        return reduce(self.joined, members, self.nobody)

    def terms(self, group: Group) -> tuple[float, float, float]:
        """Diversity, communication cost and fit."""
        total = sum(group.mass)
        entropy = sum(mass / total * math.log(total / mass) for mass in group.mass if mass)
        pairs = max(1, math.comb(len(group.members), 2))
        return self.diversity(entropy), group.cost / pairs, sum(group.best) / self.perfect

    def diversity(self, entropy: float) -> float:
        return min(1.0, entropy / math.log(max(2, len(self.skills))))

    def weighed(self, diversity: float, cost: float, fit: float, size: int) -> float:
        """Rounded, so that the order of a sum does not break a tie."""
        w = self.weights
        return round(
            w.diversity * diversity - w.communication * cost + w.fit * fit - w.size * size, 9
        )

    def score(self, group: Group) -> float:
        return self.weighed(*self.terms(group), len(group.members))


def _pair_costs(places: list[frozenset[str]], distances: Distances) -> list[list[float]]:
    """The mean cost from each repository of one candidate to the nearest of another, in both directions."""
    used = set[str]().union(*places)
    if len(used) > MOST_REPOSITORIES or len(distances) > MOST_REPOSITORIES**2:
        raise UserMistake(f"too many repositories for one team: choose at most {MOST_REPOSITORIES}")
    edges = defaultdict(list)
    for (a, b), steps in distances.items():
        if steps < 0:
            raise UserMistake(f"give a distance of 0 or more between {a} and {b}")
        edges[a].append((b, steps))
        edges[b].append((a, steps))
    to = {own: dict.fromkeys(used, 1.0) | _costs_from(own, edges) for own in set(places)}
    mean = {(a, b): math.fsum(map(to[b].__getitem__, a)) / len(a) for a in to for b in to}
    return [[(mean[a, b] + mean[b, a]) / 2 for b in places] for a in places]


def _costs_from(own: frozenset[str], edges: dict[str, list[tuple[str, int]]]) -> dict[str, float]:
    """Dijkstra's algorithm, from several repositories at once."""
    found = dict.fromkeys(own, 0)
    queue = [(0, name) for name in sorted(own)]
    while queue:
        far, name = heappop(queue)
        if far != found[name]:
            continue  # A shorter path was found after this entry was queued.
        for other, steps in edges.get(name, ()):
            if far + steps < found.get(other, math.inf):
                found[other] = far + steps
                heappush(queue, (far + steps, other))
    return {name: far / (far + 1) for name, far in found.items()}
