"""``teams``: how long assignments and teams take, and how far greedy and the heuristic are from the best."""

import asyncio
import json
import subprocess
import time
from random import Random
from statistics import mean
from typing import Any

from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import TINY, Size
from bot.basics.vocabulary import AssignmentAlgorithm
from bot.crews.settings import CrewSettings
from bot.features.agents.teams.fit import MAX_FIT, compute_fit_matrix
from bot.features.agents.teams.formation import form_team
from bot.features.agents.teams.model import AssignableTask, AssignableWorker, TeamCriteria
from bot.features.agents.teams.planner import TeamPlanner
from bot.features.agents.teams.solver_process import SolverProcess
from tests.crews.interpreter import find_crew_python

SKILLS = [f"skill-{n}" for n in range(12)]
REPOSITORIES = [f"repo-{n}" for n in range(22)]
TREE = {(name, REPOSITORIES[n // 3]): 1 for n, name in enumerate(REPOSITORIES) if n}
BARE = """
import json, sys, time, numpy
from scipy.optimize import linear_sum_assignment
fit = numpy.repeat(numpy.array(json.load(sys.stdin), float), 20, axis=1)
began = time.perf_counter()
chosen = linear_sum_assignment(fit, maximize=True)
print(time.perf_counter() - began, fit[chosen].sum(), numpy.count_nonzero(fit[chosen]))
"""


def roster(seed: int, workers: int, tasks: int, room: int = 20) -> tuple[list[AssignableWorker], list[AssignableTask]]:
    dice = Random(seed)
    return [
        AssignableWorker(
            f"agent-{n}",
            {skill: dice.randint(3, 10) / 10 for skill in dice.sample(SKILLS, dice.randint(2, 5))},
            room,
            frozenset(dice.sample(REPOSITORIES, dice.randint(6, 22))),
        )
        for n in range(workers)
    ], [
        AssignableTask(f"item-{n}", dice.choice(REPOSITORIES), frozenset(dice.sample(SKILLS, 1 + n % 3)), n)
        for n in range(tasks)
    ]


def run(size: Size) -> dict[str, Any]:
    rows, tiny = Rows(), size.commands == TINY.commands
    shape = (5, 20) if tiny else (50, 1000)
    for seed in range(size.repetitions):
        asyncio.run(_assignments(rows, seed, shape))
        rows.add("scipy alone", _bare(*roster(seed, *shape)))
        given, began = roster(seed, *shape), time.perf_counter()
        team = form_team(*given, TREE, TeamCriteria())
        took, gap = time.perf_counter() - began, 100 * (1 - team.score / team.bound)
        rows.add("team", {"s": took, "members": len(team.members), "below_bound_percent": gap})
    rows.add("heuristic", _gap(1 if tiny else 40))
    return {
        "name": "teams",
        "agents": shape[0],
        "items": shape[1],
        "ecos": rows.table(row for row in rows.samples if row != "scipy alone"),
        "peers": {},
        "floor": rows.table(["scipy alone"]),
        "ratios": {"fit of greedy": rows.ratio("greedy", "warm", "fit")},
    }


async def _assignments(rows: Rows, seed: int, shape: tuple[int, int]) -> None:
    planner = TeamPlanner(SolverProcess(CrewSettings(find_crew_python())))
    rooms = {"cold": 20, "warm": 20, "greedy": 20, "capacity 3": 3, "capacity 1000": 1000}
    try:
        for row, room in rooms.items():
            algorithm = AssignmentAlgorithm.GREEDY if row == "greedy" else AssignmentAlgorithm.HUNGARIAN
            given, began = roster(seed, *shape, room), time.perf_counter()
            result = await planner.assign_tasks(*given, algorithm)
            took, fit = time.perf_counter() - began, sum(match.fit for match in result.matches)
            if result.trouble:
                raise SystemExit(result.trouble)
            rows.add(row, {"s": took, "assigned": len(result.matches), "fit": fit})
    finally:
        await planner.close()


def _bare(workers: list[AssignableWorker], tasks: list[AssignableTask]) -> Measures:
    """Fit alone, without ranks, offers or load. ``s``: the call; ``cold_s``: the whole process."""
    line, began = json.dumps(compute_fit_matrix(workers, tasks)).encode(), time.perf_counter()
    said = subprocess.check_output([find_crew_python(), "-Ic", BARE], input=line, env={"OPENBLAS_NUM_THREADS": "1"})
    took, fit, count = map(float, said.split())
    return {"s": took, "cold_s": time.perf_counter() - began, "assigned": count, "fit": fit / MAX_FIT}


def _gap(cases: int) -> Measures:
    """The local search alone, beside the exact search."""
    gaps, claimed = [], []
    for seed in range(cases):
        given = roster(seed, 16, 60)
        found, best = (form_team(*given, TREE, TeamCriteria(), proof) for proof in (0, 10**12))
        gaps.append(100 * (1 - found.score / best.score))
        claimed.append(100 * (1 - found.score / found.bound))
    return {
        "cases": cases,
        "optimal": gaps.count(0),
        "worst_below_best_percent": max(gaps),
        "mean_below_bound_percent": mean(claimed),
    }
