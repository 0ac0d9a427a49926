"""How well a worker fits a task, and which input is accepted."""

from collections import Counter
from collections.abc import Sequence

from bot.errors import UserMistake
from bot.features.claims.teams.model import Task, Worker

FULL = 1000
"""The best fit. Fits are whole numbers, so that ties are exact."""
MOST_WORKERS = 200
MOST_TASKS = 2000
MOST_SKILLS = 200


def ordered(workers: Sequence[Worker], tasks: Sequence[Task]) -> tuple[list[Worker], list[Task]]:
    """Workers by name, tasks by rank and name. Raises UserMistake."""
    skills = {skill for task in tasks for skill in task.skills}
    for what, names, most in (
        ("agents and people", [worker.name for worker in workers], MOST_WORKERS),
        ("items", [task.name for task in tasks], MOST_TASKS),
        ("required skills", list(skills), MOST_SKILLS),
    ):
        if len(names) > most:
            how = "" if what == "agents and people" else ", with --issue"
            raise UserMistake(f"{len(names)} {what} are too many: choose at most {most}{how}")
        if twice := [name for name, times in Counter(names).items() if times > 1]:
            raise UserMistake(f"two {what} are called {min(twice)}: rename one")
    for worker in workers:
        if not all(0 <= level <= 1 for level in worker.skills.values()):
            raise UserMistake(f"give {worker.name} skill levels from 0 to 1")
    return sorted(workers, key=lambda w: w.name), sorted(tasks, key=lambda t: (t.rank, t.name))


def has_access(worker: Worker, task: Task) -> bool:
    return worker.repositories is None or task.repository in worker.repositories


def levels(worker: Worker) -> dict[str, int]:
    """The worker's skills, with levels from 1 to :data:`FULL`."""
    return {skill: max(1, round(FULL * level)) for skill, level in worker.skills.items() if level}


def fits(workers: Sequence[Worker], tasks: Sequence[Task]) -> list[list[int]]:
    """For each task and worker, the mean level of the task's skills, rounded up; 0 if it cannot take the task."""
    known = [levels(worker) for worker in workers]
    means = {
        skills: [-(-sum(has[s] for s in skills & has.keys()) // len(skills)) for has in known]
        for skills in {task.skills for task in tasks if task.skills}
    }
    means[frozenset()] = [FULL] * len(workers)
    return [
        [
            mean if mean and has_access(worker, task) and worker.name not in task.barred else 0
            for worker, mean in zip(workers, means[task.skills], strict=True)
        ]
        for task in tasks
    ]
