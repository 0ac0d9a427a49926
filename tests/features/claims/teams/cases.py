"""Small seeded cases with many ties, and the fit as docs/dev/teams.md defines it."""

import math
from random import Random

import pytest

from bot.features.claims.teams.model import Task, Worker

SEEDS = [
    pytest.param(range(60), id="few"),
    pytest.param(range(60, 2000), id="many", marks=pytest.mark.long),
]


def case(dice: Random, workers: int, tasks: int) -> tuple[list[Worker], list[Task]]:
    names = [f"w{n}" for n in range(workers)]
    skills = "abcde"[: dice.randint(2, 5)]
    levels = dice.choice([(1.0,), (0.0, 0.5, 1.0), (0.001, 0.002, 0.999, 1.0)])
    return [
        Worker(
            name,
            {skill: dice.choice(levels) for skill in dice.sample(skills, dice.randint(0, 2))},
            dice.choice([0, 1, 1, 2, 2, 9]),
            dice.choice([None, frozenset(dice.sample("PQRS", 2))]),
            dice.randrange(3),
        )
        for name in names
    ], [
        Task(
            f"t{n}",
            dice.choice("PQRS"),
            frozenset(dice.sample(skills, dice.randint(0, 2))),
            dice.randrange(4),
            dice.choice([None, None, "gone", *names]),
            frozenset(name for name in names if dice.random() < 0.1),
        )
        for n in range(tasks)
    ]


def fit(worker: Worker, task: Task) -> int:
    if worker.name in task.barred or task.repository not in (worker.repositories or "PQRS"):
        return 0
    levels = [round(1000 * worker.skills.get(skill, 0)) for skill in task.skills] or [1000]
    return math.ceil(sum(levels) / len(levels))
