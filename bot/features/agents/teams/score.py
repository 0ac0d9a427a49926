"""Computes the terms of a team's score. Candidates are identified by their index, in the order of their names."""

import math
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from functools import reduce
from heapq import heappop, heappush
from operator import add

from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.features.agents.teams.fit import MAX_FIT, compute_fit_matrix, scale_skill_levels, validate_and_sort_input
from bot.features.agents.teams.model import AssignableTask, AssignableWorker, Distances, TeamScoreWeights

MAX_REPOSITORIES = 200


class CandidateGroup(Record):
    """A possible team, with the running totals from which its score is computed."""

    members: tuple[int, ...]
    """The sorted indexes of the candidates in the group."""
    best: list[int]
    """For each kind of task, the best fit of any member, multiplied by the number of tasks of that kind."""
    mass: list[int]
    """For each skill, the sum of the members' levels."""
    cost: float = 0.0
    """The cost of communication, summed over all pairs of members."""

    @property
    def covered_skill_count(self) -> int:
        return len(self.mass) - self.mass.count(0)


class TeamScorer:
    """Scores possible teams for a set of tasks.

    Tasks for which each candidate has the same fit are treated as one kind of task.
    """

    def __init__(
        self,
        workers: Sequence[AssignableWorker],
        tasks: Sequence[AssignableTask],
        distances: Distances,
        weights: TeamScoreWeights,
    ) -> None:
        workers, tasks = validate_and_sort_input(workers, tasks)
        self.weights = weights
        self.operation_count = 0
        """The number of operations so far. The searches use it in place of a clock."""
        self.skills = sorted({skill for task in tasks for skill in task.skills})
        self.candidate_names: list[str] = []
        columns = []
        masses = []
        repos_by_candidate = []
        for worker, *column in zip(workers, *compute_fit_matrix(workers, tasks), strict=True):
            fitting_tasks = [task for task, fit in zip(tasks, column, strict=True) if fit]
            if fitting_tasks and worker.capacity > 0:
                worker_levels = scale_skill_levels(worker)
                used_skills = set[str]().union(*(task.skills for task in fitting_tasks))
                self.candidate_names.append(worker.name)
                columns.append(column)
                masses.append([worker_levels.get(skill, 0) if skill in used_skills else 0 for skill in self.skills])
                repos_by_candidate.append(frozenset(task.repository for task in fitting_tasks))
        kinds = Counter(zip(*columns, strict=True))
        self.perfect_fit = MAX_FIT * max(1, len(tasks))
        self.pair_costs = _compute_pair_costs(repos_by_candidate, distances)
        self.empty_group = CandidateGroup((), [0] * len(kinds), [0] * len(self.skills))
        self.solo_groups = [
            CandidateGroup((candidate,), [kind[candidate] * count for kind, count in kinds.items()], mass)
            for candidate, mass in enumerate(masses)
        ]
        self.coverable_skill_count = sum(map(any, zip(*masses, strict=True)))
        self.operations_per_step = 100 + len(kinds) + 3 * len(self.skills)
        """The number of operations that it takes to add a member and score the result."""

    def add_member(self, group: CandidateGroup, candidate: int) -> CandidateGroup:
        """Return a new group that consists of ``group`` and ``candidate``."""
        self.operation_count += self.operations_per_step
        solo_group = self.solo_groups[candidate]
        costs = self.pair_costs[candidate]
        return CandidateGroup(
            tuple(sorted((*group.members, candidate))),
            [a if a > b else b for a, b in zip(group.best, solo_group.best, strict=True)],  # noqa: FURB136 faster
            list(map(add, group.mass, solo_group.mass, strict=False)),
            group.cost + sum(map(costs.__getitem__, group.members)),
        )

    def build_group(self, members: Iterable[int]) -> CandidateGroup:
        return reduce(self.add_member, members, self.empty_group)

    def compute_terms(self, group: CandidateGroup) -> tuple[float, float, float]:
        """Return the three terms of the group's score: diversity, communication cost and fit."""
        total = sum(group.mass)
        entropy = sum(mass / total * math.log(total / mass) for mass in group.mass if mass)
        pairs = max(1, math.comb(len(group.members), 2))
        return (self.compute_diversity(entropy), group.cost / pairs, sum(group.best) / self.perfect_fit)

    def compute_diversity(self, entropy: float) -> float:
        """Convert the entropy of a group's skills to a diversity from 0 to 1."""
        return min(1.0, entropy / math.log(max(2, len(self.skills))))

    def compute_weighted_score(self, diversity: float, cost: float, fit: float, size: int) -> float:
        """Return the weighted sum of the terms, less the penalty for the team's size.

        The result is rounded, so that the order of additions does not break a tie.
        """
        weights = self.weights
        return round(
            weights.diversity * diversity - weights.communication * cost + weights.fit * fit - weights.size * size, 9
        )

    def score_group(self, group: CandidateGroup) -> float:
        return self.compute_weighted_score(*self.compute_terms(group), len(group.members))


def _compute_pair_costs(repos_by_candidate: list[frozenset[str]], distances: Distances) -> list[list[float]]:
    """Return the matrix of communication costs between each pair of candidates.

    The cost of a pair is the mean cost from each repository of one candidate to the nearest repository of the
    other, averaged over both directions.
    """
    used_repos = set[str]().union(*repos_by_candidate)
    if len(used_repos) > MAX_REPOSITORIES or len(distances) > MAX_REPOSITORIES**2:
        raise UserMistake(f"too many repositories for one team: choose at most {MAX_REPOSITORIES}")
    edges = defaultdict(list)
    for (a, b), steps in distances.items():
        if steps < 0:
            raise UserMistake(f"give a distance of 0 or more between {a} and {b}")
        edges[a].append((b, steps))
        edges[b].append((a, steps))
    costs_to = {
        repos: dict.fromkeys(used_repos, 1.0) | _compute_costs_from(repos, edges) for repos in set(repos_by_candidate)
    }
    mean_costs = {(a, b): math.fsum(map(costs_to[b].__getitem__, a)) / len(a) for a in costs_to for b in costs_to}
    return [[(mean_costs[a, b] + mean_costs[b, a]) / 2 for b in repos_by_candidate] for a in repos_by_candidate]


def _compute_costs_from(start_repos: frozenset[str], edges: dict[str, list[tuple[str, int]]]) -> dict[str, float]:
    """Return the cost, from 0 to 1, of reaching each connected repository from the nearest of ``start_repos``.

    The distances come from Dijkstra's algorithm, started from several repositories at once.
    """
    shortest = dict.fromkeys(start_repos, 0)
    queue = [(0, name) for name in sorted(start_repos)]
    while queue:
        distance, name = heappop(queue)
        if distance != shortest[name]:
            continue  # A shorter path was found after this entry was queued.
        for neighbour, steps in edges.get(name, ()):
            if distance + steps < shortest.get(neighbour, math.inf):
                shortest[neighbour] = distance + steps
                heappush(queue, (distance + steps, neighbour))
    return {name: distance / (distance + 1) for name, distance in shortest.items()}
