"""Assigns tasks to workers within their capacity."""

from collections import Counter, defaultdict
from collections.abc import Sequence

from bot.basics.vocabulary import AssignmentAlgorithm
from bot.features.agents.teams.fit import MAX_FIT, MAX_TASKS, compute_fit_matrix, has_access, validate_and_sort_input
from bot.features.agents.teams.model import (
    AssignableTask,
    AssignableWorker,
    AssignmentResult,
    Match,
    UnassignedReason,
    UnassignedTask,
)


class AssignmentProblem:
    """The problem of assigning tasks to workers, with the fit of each worker for each task.

    Tasks and workers are identified by their index in ``tasks`` and ``workers``. The constructor raises
    UserMistake for invalid input.
    """

    def __init__(self, workers: Sequence[AssignableWorker], tasks: Sequence[AssignableTask]) -> None:
        self.workers, self.tasks = validate_and_sort_input(workers, tasks)
        self.fit_matrix = compute_fit_matrix(self.workers, self.tasks)

    def solve_greedily(self) -> AssignmentResult:
        """Assign the tasks greedily: rank by rank, and within a rank the best fits first.

        A tie is broken so that an existing offer is kept, or else so that capacity is left for later tasks.
        """
        workers_by_priority = defaultdict(list)
        offered_worker_by_task = {}
        for task_index, task in enumerate(self.tasks):
            for worker_index, (worker, fit) in enumerate(zip(self.workers, self.fit_matrix[task_index], strict=True)):
                if fit:
                    workers_by_priority[task.rank, -fit, worker.name != task.offered, task_index].append(worker_index)
                    if worker.name == task.offered:
                        offered_worker_by_task[task_index] = worker_index
        worker_by_task: dict[int, int] = {}
        free_capacity = [worker.capacity for worker in self.workers]
        load = [worker.load for worker in self.workers]
        pending_offers = Counter(offered_worker_by_task.values())
        for (_, _, _, task_index), tied_workers in sorted(workers_by_priority.items()):
            if task_index not in worker_by_task and (
                free_workers := [worker_index for worker_index in tied_workers if free_capacity[worker_index] > 0]
            ):
                worker_by_task[task_index] = min(
                    free_workers,
                    key=lambda worker_index: (
                        pending_offers[worker_index] >= free_capacity[worker_index],
                        load[worker_index] + pending_offers[worker_index],
                    ),
                )
                free_capacity[worker_by_task[task_index]] -= 1
                load[worker_by_task[task_index]] += 1
                if task_index in offered_worker_by_task:
                    pending_offers[offered_worker_by_task[task_index]] -= 1
        return self.build_assignment(worker_by_task, AssignmentAlgorithm.GREEDY)

    def build_solver_input(self) -> tuple[list[list[int]], list[int], list[int]]:
        """Return the gains, capacities and loads that the solver works with.

        The gains are scaled so that rank outweighs fit, fit outweighs an existing offer, and an offer
        outweighs load.

        An assignment that is not the best can be improved by a chain of moves that meets each worker once. So
        each unit need only exceed what such a chain can change in the smaller units, and the gains stay exact
        as floats (below 2**49).
        """
        capacities = [max(0, min(worker.capacity, len(self.tasks))) for worker in self.workers]
        loads = [max(0, min(worker.load, MAX_TASKS)) for worker in self.workers]
        chain_length = len(self.workers) + 1
        gain_per_offer = max(loads) + max(capacities) + 1
        gain_per_fit = gain_per_offer * chain_length
        ranks = sorted({task.rank for task in self.tasks}, reverse=True)
        gain_by_rank = {
            rank: position * gain_per_fit * MAX_FIT * chain_length for position, rank in enumerate(ranks, 1)
        }
        gains = [
            [
                gain_by_rank[task.rank] + gain_per_fit * fit + gain_per_offer * (worker.name == task.offered)
                if fit and worker.capacity > 0
                else 0
                for worker, fit in zip(self.workers, row, strict=True)
            ]
            for task, row in zip(self.tasks, self.fit_matrix, strict=True)
        ]
        return gains, capacities, loads

    def is_valid_assignment(self, worker_by_task: dict[int, int]) -> bool:
        """Return whether each task goes to a worker who fits it, and no worker gets more tasks than its capacity."""
        return all(
            0 <= task_index < len(self.tasks)
            and 0 <= worker_index < len(self.workers)
            and self.fit_matrix[task_index][worker_index]
            for task_index, worker_index in worker_by_task.items()
        ) and all(
            task_count <= self.workers[worker_index].capacity
            for worker_index, task_count in Counter(worker_by_task.values()).items()
        )

    def build_assignment(self, worker_by_task: dict[int, int], algorithm: AssignmentAlgorithm) -> AssignmentResult:
        """Return the assignment by names, with a reason for each task that got no worker.

        ``worker_by_task`` maps the index of each task that has a worker to the index of that worker.
        """
        matches = tuple(
            Match(
                self.tasks[task_index].name,
                self.workers[worker_index].name,
                self.fit_matrix[task_index][worker_index] / MAX_FIT,
            )
            for task_index, worker_index in sorted(worker_by_task.items())
        )
        unassigned = tuple(
            UnassignedTask(task.name, self._find_unassigned_reason(task_index))
            for task_index, task in enumerate(self.tasks)
            if task_index not in worker_by_task
        )
        return AssignmentResult(matches, unassigned, algorithm)

    def _find_unassigned_reason(self, task_index: int) -> UnassignedReason:
        if any(self.fit_matrix[task_index]):
            return UnassignedReason.NO_CAPACITY
        task = self.tasks[task_index]
        workers_with_access = [worker for worker in self.workers if has_access(worker, task)]
        if not workers_with_access:
            return UnassignedReason.NO_ACCESS if self.workers else UnassignedReason.NO_WORKERS
        if task.skills and not any(worker.skills.get(skill) for worker in workers_with_access for skill in task.skills):
            return UnassignedReason.NO_SKILL
        return UnassignedReason.BARRED
