"""Assigns tasks to workers within their capacity."""

from collections import Counter, defaultdict
from collections.abc import Sequence

from bot.features.claims.teams.fit import FULL, MOST_TASKS, fits, has_access, ordered
from bot.features.claims.teams.model import (
    Algorithm,
    Assignment,
    Match,
    Reason,
    Task,
    Unassigned,
    Worker,
)


class Problem:
    """Tasks and workers are known by their position in ``tasks`` and ``workers``. Raises UserMistake."""

    def __init__(self, workers: Sequence[Worker], tasks: Sequence[Task]) -> None:
        self.workers, self.tasks = ordered(workers, tasks)
        self.fits = fits(self.workers, self.tasks)

    def greedy(self) -> Assignment:
        """Rank by rank, the best fits come first. A tie keeps an offer, or leaves capacity for later tasks."""
        turns = defaultdict(list)
        offers = {}
        for t, task in enumerate(self.tasks):
            for w, (worker, fit) in enumerate(zip(self.workers, self.fits[t], strict=True)):
                if fit:
                    turns[task.rank, -fit, worker.name != task.offered, t].append(w)
                    if worker.name == task.offered:
                        offers[t] = w
        given: dict[int, int] = {}
        room = [worker.capacity for worker in self.workers]
        load = [worker.load for worker in self.workers]
        later = Counter(offers.values())
        for (_, _, _, t), alike in sorted(turns.items()):
            if t not in given and (free := [w for w in alike if room[w] > 0]):
                given[t] = min(free, key=lambda w: (later[w] >= room[w], load[w] + later[w]))
                room[given[t]] -= 1
                load[given[t]] += 1
                if t in offers:
                    later[offers[t]] -= 1
        return self.result(given, Algorithm.GREEDY)

    def numbers(self) -> tuple[list[list[int]], list[int], list[int]]:
        """Gains, capacities and loads for the solver. Rank outweighs fit, fit an offer, and an offer load.

        An assignment that is not the best can be improved by a chain of moves that meets each worker once. So a unit
        need only exceed what such a chain changes in the smaller ones, and gains stay exact as floats (below 2**49).
        """
        capacities = [max(0, min(worker.capacity, len(self.tasks))) for worker in self.workers]
        loads = [max(0, min(worker.load, MOST_TASKS)) for worker in self.workers]
        chain = len(self.workers) + 1
        per_offer = max(loads) + max(capacities) + 1
        per_fit = per_offer * chain
        ranks = sorted({task.rank for task in self.tasks}, reverse=True)
        worth = {rank: nth * per_fit * FULL * chain for nth, rank in enumerate(ranks, 1)}
        gains = [
            [
                worth[task.rank] + per_fit * fit + per_offer * (worker.name == task.offered)
                if fit and worker.capacity > 0
                else 0
                for worker, fit in zip(self.workers, row, strict=True)
            ]
            for task, row in zip(self.tasks, self.fits, strict=True)
        ]
        return gains, capacities, loads

    def allows(self, given: dict[int, int]) -> bool:
        return all(
            0 <= t < len(self.tasks) and 0 <= w < len(self.workers) and self.fits[t][w]
            for t, w in given.items()
        ) and all(n <= self.workers[w].capacity for w, n in Counter(given.values()).items())

    def result(self, given: dict[int, int], algorithm: Algorithm) -> Assignment:
        """``given``: the worker of each task that has one."""
        matches = tuple(
            Match(self.tasks[t].name, self.workers[w].name, self.fits[t][w] / FULL)
            for t, w in sorted(given.items())
        )
        left = tuple(
            Unassigned(task.name, self._reason(t))
            for t, task in enumerate(self.tasks)
            if t not in given
        )
        return Assignment(matches, left, algorithm)

    def _reason(self, t: int) -> Reason:
        if any(self.fits[t]):
            return Reason.NO_CAPACITY
        task = self.tasks[t]
        allowed = [worker for worker in self.workers if has_access(worker, task)]
        if not allowed:
            return Reason.NO_ACCESS if self.workers else Reason.NO_WORKERS
        if task.skills and not any(w.skills.get(s) for w in allowed for s in task.skills):
            return Reason.NO_SKILL
        return Reason.BARRED
