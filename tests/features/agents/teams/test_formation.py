"""The team search finds the same teams as an independent brute force, and its bounds hold."""

import math
from itertools import combinations, product
from random import Random
from statistics import fmean

import pytest

from bot.basics.errors import UserMistake
from bot.features.agents.teams import formation
from bot.features.agents.teams.formation import form_team
from bot.features.agents.teams.model import (
    AssignableTask,
    AssignableWorker,
    Team,
    TeamCriteria,
    TeamGoal,
    TeamScoreWeights,
)
from tests.features.agents.teams.cases import SEEDS, compute_fit, generate_case

pytestmark = pytest.mark.slow

LINKS = {("P", "Q"): 1, ("R", "Q"): 2}
COSTS = {"PQ": 1 / 2, "QR": 2 / 3, "PR": 3 / 4, "PP": 0, "QQ": 0, "RR": 0, "SS": 0}


def terms(team: tuple[AssignableWorker, ...], tasks: list[AssignableTask]) -> tuple[int, float, float, float]:
    own = [[task for task in tasks if compute_fit(worker, task)] for worker in team]
    mass = {skill: 0.0 for task in tasks for skill in task.skills}
    for worker, its in zip(team, own, strict=True):
        for skill in {skill for task in its for skill in task.skills}:
            mass[skill] += worker.skills.get(skill, 0)
    shares = [amount / sum(mass.values()) for amount in mass.values() if amount]
    costs = [
        fmean(min(COSTS.get(min(x + y, y + x), 1) for y in b) for x in a)
        for a, b in product([{task.repository for task in its} for its in own], repeat=2)
        if a is not b
    ]
    return (
        len(shares),
        -sum(p * math.log(p, len(mass)) for p in shares if p < 1),
        fmean(costs or [0]),
        fmean(max(compute_fit(worker, task) for worker in team) for task in tasks) / 1000,
    )


def brute_force(
    workers: list[AssignableWorker], tasks: list[AssignableTask], wanted: TeamCriteria
) -> tuple[tuple[str, ...], tuple[float, ...]]:
    able = [worker for worker in workers if worker.capacity and any(compute_fit(worker, task) for task in tasks)]
    found, w = [], wanted.weights
    for size in range(1, len(able) + 1):
        for team in combinations(able, size) if size == min(wanted.size or size, len(able)) else ():
            covered, diversity, cost, fits = figures = terms(team, tasks)
            score = w.fit * fits - w.communication * cost - w.size * size
            score += w.diversity * diversity * (wanted.mix != "specialised")
            order = (-covered, size * (wanted.mix == "covering"), -round(score, 9), size)
            found.append((order, tuple(worker.name for worker in team), (*figures, score)))
    return min(found)[1:] if found else ((), (0, 0, 0, 0, 0))


@pytest.mark.parametrize("seeds", SEEDS)
def test_team_search_matches_brute_force_and_its_bounds_hold(seeds: range, monkeypatch: pytest.MonkeyPatch) -> None:
    for seed in seeds:
        dice = Random(seed)
        workers, tasks = generate_case(dice, dice.randint(3, 8), dice.randint(2, 8))
        weights = dice.choice([TeamScoreWeights(), TeamScoreWeights(*(dice.randrange(4) / 4 for _ in range(4)))])
        wanted = TeamCriteria(dice.choice(list(TeamGoal)), dice.choice([None, dice.randint(1, 4)]), weights)
        members, figures = brute_force(workers, tasks, wanted)
        monkeypatch.setattr(formation, "LOCAL_SEARCH_BUDGET", dice.choice([-1, 10**6]))  # -1: a poor first team
        rough = form_team(workers, tasks, LINKS, wanted, exhaustive_budget=0)
        dice.shuffle(workers)
        dice.shuffle(tasks)

        team = form_team(workers, tasks, LINKS, wanted)

        assert (team.members, team.exact, team.bound) == (members, True, team.score), seed
        told = (len(team.covered), team.diversity, team.communication, team.fit, team.score)
        assert told == pytest.approx(figures, abs=1e-8), seed
        assert rough == form_team(workers, tasks, LINKS, wanted, exhaustive_budget=0), seed
        assert rough.bound >= team.score, seed
        assert rough.most_covered >= len(team.covered), seed
        assert rough.fewest <= len(members), seed
        assert wanted.size or not rough.uncovered, seed


def test_optimal_team_omits_redundant_workers_and_reports_skill_coverage() -> None:
    workers = [
        AssignableWorker("ada", {"a": 1}),
        AssignableWorker("bo", {"b": 0.9}),
        AssignableWorker("cy", {"b": 0.8}),
    ]
    tasks = [AssignableTask(skill, "P", frozenset(skill)) for skill in "abc"]

    solo_team = form_team(workers, tasks, {}, TeamCriteria(size=1))

    assert (solo_team.covered, solo_team.uncovered, solo_team.missing) == (("a",), ("b",), ("c",))
    assert form_team(workers, tasks, {}, TeamCriteria()).members == ("ada", "bo")
    assert form_team([], tasks, {}, TeamCriteria()) == Team(missing=("a", "b", "c"))
    assert form_team(workers, [], {}, TeamCriteria()) == form_team([], [], {}, TeamCriteria()) == Team()


@pytest.mark.long
def test_largest_roster_gets_an_approximate_team_and_an_upper_bound() -> None:
    team = form_team(*generate_case(Random(1), 200, 2000), LINKS, TeamCriteria(size=80))

    assert (len(team.members), team.exact) == (80, False)
    assert team.score <= team.bound


@pytest.mark.parametrize(
    ("workers", "wanted", "said"),
    [
        ([AssignableWorker(str(n)) for n in range(201)], TeamCriteria(), "at most 200"),
        ([AssignableWorker("ada")] * 2, TeamCriteria(), "called ada"),
        ([AssignableWorker("ada", {"a": math.nan})], TeamCriteria(), "levels from 0 to 1"),
        ([], TeamCriteria(size=0), "size of 1 or more"),
        ([], TeamCriteria(weights=TeamScoreWeights(fit=-1)), "weights from 0"),
    ],
)
def test_team_formation_rejects_invalid_input(workers: list[AssignableWorker], wanted: TeamCriteria, said: str) -> None:
    with pytest.raises(UserMistake, match=said):
        form_team(workers, [], {}, wanted)
