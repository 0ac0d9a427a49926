"""Small seeded cases with many ties for the tests of teams, and the fit as docs/dev/teams.md defines it."""

import math
from random import Random

import pytest

from bot.features.agents.teams.model import AssignableTask, AssignableWorker

SEEDS = [pytest.param(range(60), id="few"), pytest.param(range(60, 2000), id="many", marks=pytest.mark.long)]


def generate_case(
    rng: Random, worker_count: int, task_count: int
) -> tuple[list[AssignableWorker], list[AssignableTask]]:
    """Return random workers and tasks, drawn from few values so that ties are common."""
    names = [f"w{n}" for n in range(worker_count)]
    skills = "abcde"[: rng.randint(2, 5)]
    levels = rng.choice([(1.0,), (0.0, 0.5, 1.0), (0.001, 0.002, 0.999, 1.0)])
    return [
        AssignableWorker(
            name,
            {skill: rng.choice(levels) for skill in rng.sample(skills, rng.randint(0, 2))},
            rng.choice([0, 1, 1, 2, 2, 9]),
            rng.choice([None, frozenset(rng.sample("PQRS", 2))]),
            rng.randrange(3),
        )
        for name in names
    ], [
        AssignableTask(
            f"t{n}",
            rng.choice("PQRS"),
            frozenset(rng.sample(skills, rng.randint(0, 2))),
            rng.randrange(4),
            rng.choice([None, None, "gone", *names]),
            frozenset(name for name in names if rng.random() < 0.1),
        )
        for n in range(task_count)
    ]


def compute_fit(worker: AssignableWorker, task: AssignableTask) -> int:
    """Return how well the worker's skills match the task, from 0 to 1000.

    The fit is 0 if the worker is barred from the task or has no access to its repository.
    """
    if worker.name in task.barred or task.repository not in (worker.repositories or "PQRS"):
        return 0
    levels = [round(1000 * worker.skills.get(skill, 0)) for skill in task.skills] or [1000]
    return math.ceil(sum(levels) / len(levels))
