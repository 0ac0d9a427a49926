"""Searches for the best team of workers for a set of tasks.

A local search comes first. An exhaustive search then tries all teams of those sizes whose upper bound allows
a better team. Both stop after a fixed number of operations, so the result is the same on a slow machine. See
docs/dev/teams.md.
"""

import math
from collections.abc import Iterable, Iterator, Sequence
from copy import replace
from itertools import accumulate

from msgspec.structs import astuple

from bot.basics.errors import UserMistake
from bot.features.agents.teams.model import AssignableTask, AssignableWorker, Distances, Team, TeamCriteria, TeamGoal
from bot.features.agents.teams.score import CandidateGroup, TeamScorer

MAX_FIT_BOUND_ITERATIONS = 60
"""The maximum number of iterations for tightening the upper bound on fit."""
MAX_FIT_BOUND_OPERATIONS = 5_000_000
"""The maximum number of operations for tightening the upper bound on fit."""


def compute_upper_bounds(scorer: TeamScorer, target_size: int) -> dict[int, tuple[int, float]]:
    """Return, for each team size, upper bounds on the number of covered skills and on the score.

    The bounds are tightest for ``target_size``.
    """
    skill_bounds = _accumulate_largest_values(solo_group.covered_skill_count for solo_group in scorer.solo_groups)
    fit_bounds = _compute_fit_upper_bounds(scorer, target_size)
    cheapest_cost_sums = [list(accumulate(sorted(row))) for row in scorer.pair_costs]  # each starts with its own 0
    bounds = {}
    for size in range(1, len(scorer.candidate_names) + 1):
        covered = min(scorer.coverable_skill_count, skill_bounds[size])
        diversity = scorer.compute_diversity(math.log(max(1, covered)))
        cost = sum(sorted(row[size - 1] for row in cheapest_cost_sums)[:size]) / max(1, size * (size - 1))
        bounds[size] = (
            covered,
            scorer.compute_weighted_score(diversity, cost, fit_bounds[size] / scorer.perfect_fit, size),
        )
    return bounds


def _accumulate_largest_values(values: Iterable[int]) -> list[int]:
    """Return a list whose entry ``n`` is the sum of the ``n`` largest values."""
    return list(accumulate(sorted(values, reverse=True), initial=0))


def _compute_fit_upper_bounds(scorer: TeamScorer, target_size: int) -> list[int]:
    """Return an upper bound on a team's total fit for each team size.

    Any choice of thresholds gives such a bound (Lagrangian relaxation), and subgradient steps tune the
    thresholds.
    """
    rows = [solo_group.best for solo_group in scorer.solo_groups]
    best_fits = [max(kind_fits) for kind_fits in zip(*rows, strict=True)]
    bounds = [sum(best_fits)] * (len(rows) + 1)
    thresholds = [best_fit // 2 for best_fit in best_fits]
    for iteration in range(min(MAX_FIT_BOUND_ITERATIONS, MAX_FIT_BOUND_OPERATIONS // (len(rows) * len(best_fits)))):
        gains = [
            sum(fit - threshold for fit, threshold in zip(row, thresholds, strict=True) if fit > threshold)
            for row in rows
        ]
        threshold_sum = sum(thresholds)
        bounds = [
            min(bound, threshold_sum + gain_sum)
            for bound, gain_sum in zip(bounds, _accumulate_largest_values(gains), strict=True)
        ]
        chosen_rows = [row for _, row in sorted(zip(gains, rows, strict=True))[-target_size:]]
        thresholds = [
            min(
                best_fit,
                max(
                    0,
                    threshold
                    + round(best_fit * 0.15 * 0.93**iteration * (sum(fit > threshold for fit in kind_fits) - 1)),
                ),
            )
            for threshold, best_fit, *kind_fits in zip(thresholds, best_fits, *chosen_rows, strict=True)
        ]
    return bounds


LOCAL_SEARCH_BUDGET = 5_000_000
"""The number of operations after which the local search stops."""
EXHAUSTIVE_SEARCH_BUDGET = 8_000_000
"""The number of operations that the exhaustive search may use."""
MAX_CANDIDATES_FOR_EXACT_SEARCH = 12
"""With up to this many candidates, the exhaustive search has no budget, so its result is always exact."""
LOCAL_SEARCH_STARTS = 8
MAX_WEIGHT = 1000


def form_team(
    workers: Sequence[AssignableWorker],
    tasks: Sequence[AssignableTask],
    distances: Distances,
    criteria: TeamCriteria,
    exhaustive_budget: int | None = None,
) -> Team:
    """Return the best team that the search finds for ``tasks``. Raises UserMistake for invalid input.

    ``exhaustive_budget`` overrides the budget of the exhaustive search, so that the heuristic can be
    measured.
    """
    weights = criteria.weights
    if not all(0 <= weight <= MAX_WEIGHT for weight in astuple(weights)):
        raise UserMistake(f"give weights from 0 to {MAX_WEIGHT}")
    if criteria.size is not None and criteria.size < 1:
        raise UserMistake("give a size of 1 or more, or optimal")
    if criteria.mix is TeamGoal.SPECIALISED:
        weights = replace(weights, diversity=0.0)
    scorer = TeamScorer(workers, tasks, distances, weights)
    if not scorer.candidate_names:
        return Team(missing=tuple(scorer.skills), weights=weights)
    search = _TeamSearch(scorer, criteria)
    default_budget = (
        EXHAUSTIVE_SEARCH_BUDGET if len(scorer.candidate_names) > MAX_CANDIDATES_FOR_EXACT_SEARCH else math.inf
    )
    budget = default_budget if exhaustive_budget is None else exhaustive_budget
    best, open_bounds = search.search_exhaustively(search.search_locally(), budget)
    return _build_team_result(scorer, best, open_bounds)


class _TeamSearch:
    """The local and the exhaustive search for the best team among a scorer's candidates."""

    def __init__(self, scorer: TeamScorer, criteria: TeamCriteria) -> None:
        self._scorer = scorer
        self._candidate_count = count = len(scorer.candidate_names)
        self._allowed_sizes = [min(criteria.size, count)] if criteria.size else range(1, count + 1)
        self._prefers_smallest = criteria.mix is TeamGoal.COVERING

    def search_locally(self) -> CandidateGroup:
        """Grow a team from each of the best candidates, then add, drop or swap a member while that helps."""
        local_optima = []
        for start in sorted(self._scorer.solo_groups, key=self._rank_group)[:LOCAL_SEARCH_STARTS]:
            group = self._grow_group(start)
            while (better := min(self._iterate_neighbours(group), key=self._rank_group)) is not group:
                group = better
            local_optima.append(group)
            if self._is_local_budget_spent():
                break
        return min(local_optima, key=self._rank_group)

    def search_exhaustively(
        self, best: CandidateGroup, budget: float
    ) -> tuple[CandidateGroup, dict[int, tuple[int, float]]]:
        """Try all teams of each size that may beat ``best``, as far as the budget of operations allows.

        Returns the best team found, and the upper bounds of the sizes that may still hold a better one.
        """
        bounds = compute_upper_bounds(self._scorer, len(best.members))
        unsearched_bounds = {size: bounds[size] for size in self._allowed_sizes}

        def may_have_better_team(size: int) -> bool:
            return self._build_sort_key(*bounds[size], size) <= self._rank_group(best)[0]

        for size in self._allowed_sizes:
            needed_operations = math.comb(self._candidate_count + 1, size) * self._scorer.operations_per_step
            if needed_operations <= budget and may_have_better_team(size):
                budget -= needed_operations
                best_of_size = min(self._iterate_extensions(self._scorer.empty_group, 0, size), key=self._rank_group)
                best = min(best, best_of_size, key=self._rank_group)
                del unsearched_bounds[size]
        return best, {size: bound for size, bound in unsearched_bounds.items() if may_have_better_team(size)}

    def _build_sort_key(self, covered: int, score: float, size: int) -> tuple[float, ...]:
        """Return the sort key of a team with this coverage, score and size. The best team has the lowest key."""
        return -covered, size if self._prefers_smallest else 0, -score, size

    def _rank_group(self, group: CandidateGroup) -> tuple[tuple[float, ...], tuple[int, ...]]:
        """Return the sort key of ``group``, with its members as the tie-breaker. The best group has the lowest key."""
        members = group.members
        return self._build_sort_key(group.covered_skill_count, self._scorer.score_group(group), len(members)), members

    def _is_local_budget_spent(self) -> bool:
        return self._scorer.operation_count > LOCAL_SEARCH_BUDGET

    def _list_non_members(self, group: CandidateGroup) -> list[int]:
        return sorted(set(range(self._candidate_count)).difference(group.members))

    def _grow_group(self, group: CandidateGroup) -> CandidateGroup:
        """Add the best candidates to ``group`` until its size is allowed and, if it may grow, it covers all
        that it can.
        """
        scorer = self._scorer
        while (
            len(group.members)
            < self._allowed_sizes[0 if group.covered_skill_count == scorer.coverable_skill_count else -1]
        ):
            candidates = self._list_non_members(group)
            if self._is_local_budget_spent():  # score only the one with the most new skills
                uncovered_skills = [skill_index for skill_index, mass in enumerate(group.mass) if not mass]
                new_skill_counts = {
                    candidate: sum(
                        scorer.solo_groups[candidate].mass[skill_index] > 0 for skill_index in uncovered_skills
                    )
                    for candidate in candidates
                }
                candidates = [max(new_skill_counts, key=new_skill_counts.__getitem__)]
            group = min((scorer.add_member(group, candidate) for candidate in candidates), key=self._rank_group)
        return group

    def _iterate_neighbours(self, group: CandidateGroup) -> Iterator[CandidateGroup]:
        """Yield ``group``, and each group of an allowed size that differs by one added, dropped or swapped member."""
        yield group
        non_members = self._list_non_members(group)
        for dropped_member in (None, *group.members):
            if self._is_local_budget_spent():
                return
            remaining_group = self._scorer.build_group(
                candidate for candidate in group.members if candidate != dropped_member
            )
            if dropped_member is not None and len(remaining_group.members) in self._allowed_sizes:
                yield remaining_group
            if len(remaining_group.members) + 1 in self._allowed_sizes:
                yield from (self._scorer.add_member(remaining_group, candidate) for candidate in non_members)

    def _iterate_extensions(
        self, group: CandidateGroup, first_candidate: int, members_to_add: int
    ) -> Iterator[CandidateGroup]:
        """Yield every group that adds ``members_to_add`` members to ``group``, from the index
        ``first_candidate`` on.
        """
        if not members_to_add:
            yield group
            return
        for candidate in range(first_candidate, self._candidate_count - members_to_add + 1):
            yield from self._iterate_extensions(
                self._scorer.add_member(group, candidate), candidate + 1, members_to_add - 1
            )


def _build_team_result(scorer: TeamScorer, best: CandidateGroup, open_bounds: dict[int, tuple[int, float]]) -> Team:
    """Return the result for the group ``best``: its members, skills and score, and how much better a team might be."""
    skills = zip(scorer.skills, best.mass, *(solo_group.mass for solo_group in scorer.solo_groups), strict=True)
    coverage = [(skill, bool(in_team), any(in_candidates)) for skill, in_team, *in_candidates in skills]
    diversity, communication, fit = scorer.compute_terms(best)
    score = scorer.score_group(best)
    bounds = [(best.covered_skill_count, score), *open_bounds.values()]
    return Team(
        members=tuple(scorer.candidate_names[candidate] for candidate in best.members),
        candidates=len(scorer.candidate_names),
        covered=tuple(skill for skill, in_team, _ in coverage if in_team),
        uncovered=tuple(skill for skill, in_team, in_candidates in coverage if in_candidates and not in_team),
        missing=tuple(skill for skill, _, in_candidates in coverage if not in_candidates),
        diversity=diversity,
        communication=communication,
        fit=fit,
        weights=scorer.weights,
        score=score,
        exact=not open_bounds,
        bound=max(score_bound for _, score_bound in bounds),
        most_covered=max(coverage_bound for coverage_bound, _ in bounds),
        fewest=min([len(best.members), *open_bounds]),
    )
