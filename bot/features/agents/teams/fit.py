"""Computes how well a worker fits a task, and validates the workers and tasks that are given."""

from collections import Counter
from collections.abc import Sequence

from bot.basics.errors import UserMistake
from bot.features.agents.teams.model import AssignableTask, AssignableWorker

MAX_FIT = 1000
"""The value of a perfect fit. Fits are whole numbers, so that ties are exact."""
MAX_WORKERS = 200
MAX_TASKS = 2000
MAX_SKILLS = 200


def validate_and_sort_input(
    workers: Sequence[AssignableWorker], tasks: Sequence[AssignableTask]
) -> tuple[list[AssignableWorker], list[AssignableTask]]:
    """Return the workers sorted by name, and the tasks sorted by rank and name.

    Raises UserMistake if there are too many, if a name occurs twice, or if a skill level is out of range.
    """
    skills = {skill for task in tasks for skill in task.skills}
    for noun, names, limit in (
        ("agents and people", [worker.name for worker in workers], MAX_WORKERS),
        ("items", [task.name for task in tasks], MAX_TASKS),
        ("required skills", list(skills), MAX_SKILLS),
    ):
        if len(names) > limit:
            hint = "" if noun == "agents and people" else ", with --issue"
            raise UserMistake(f"{len(names)} {noun} are too many: choose at most {limit}{hint}")
        if duplicates := [name for name, count in Counter(names).items() if count > 1]:
            raise UserMistake(f"two {noun} are called {min(duplicates)}: rename one")
    for worker in workers:
        if not all(0 <= level <= 1 for level in worker.skills.values()):
            raise UserMistake(f"give {worker.name} skill levels from 0 to 1")
    return sorted(workers, key=lambda worker: worker.name), sorted(tasks, key=lambda task: (task.rank, task.name))


def has_access(worker: AssignableWorker, task: AssignableTask) -> bool:
    return worker.repositories is None or task.repository in worker.repositories


def scale_skill_levels(worker: AssignableWorker) -> dict[str, int]:
    """Return the worker's skills with their levels as whole numbers from 1 to :data:`MAX_FIT`."""
    return {skill: max(1, round(MAX_FIT * level)) for skill, level in worker.skills.items() if level}


def compute_fit_matrix(workers: Sequence[AssignableWorker], tasks: Sequence[AssignableTask]) -> list[list[int]]:
    """Return the fit of each worker for each task, with one row for each task.

    A fit is the worker's mean level in the task's skills, rounded up. It is 0 if the worker cannot take the
    task.
    """
    levels_by_worker = [scale_skill_levels(worker) for worker in workers]
    means = {
        skills: [
            -(-sum(worker_levels[skill] for skill in skills & worker_levels.keys()) // len(skills))
            for worker_levels in levels_by_worker
        ]
        for skills in {task.skills for task in tasks if task.skills}
    }
    means[frozenset()] = [MAX_FIT] * len(workers)
    return [
        [
            mean if mean and has_access(worker, task) and worker.name not in task.barred else 0
            for worker, mean in zip(workers, means[task.skills], strict=True)
        ]
        for task in tasks
    ]
