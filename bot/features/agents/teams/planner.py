"""Runs team formation and task assignment outside the event loop, so that they do not block it."""

import asyncio
import json
from collections.abc import Sequence
from copy import replace

from bot.basics.errors import Outage
from bot.basics.vocabulary import AssignmentAlgorithm
from bot.features.agents.teams.assignment import AssignmentProblem
from bot.features.agents.teams.formation import form_team
from bot.features.agents.teams.model import (
    AssignableTask,
    AssignableWorker,
    AssignmentResult,
    Distances,
    Team,
    TeamCriteria,
)
from bot.features.agents.teams.solver_process import SolverProcess


class TeamPlanner:
    """Forms teams and assigns tasks in a thread, or in the solver's process.

    Without ``solver`` the planner starts no process, works on virtual time, and assigns with the greedy
    algorithm. ``form_team`` and ``assign_tasks`` raise UserMistake for input that is invalid or too large.
    """

    def __init__(self, solver: SolverProcess | None = None) -> None:
        self._solver = solver

    async def form_team(
        self,
        workers: Sequence[AssignableWorker],
        tasks: Sequence[AssignableTask],
        distances: Distances,
        criteria: TeamCriteria,
    ) -> Team:
        return await asyncio.to_thread(form_team, workers, tasks, distances, criteria)

    async def assign_tasks(
        self, workers: Sequence[AssignableWorker], tasks: Sequence[AssignableTask], algorithm: AssignmentAlgorithm
    ) -> AssignmentResult:
        """Assign the tasks to the workers with ``algorithm``.

        If the solver fails, the result comes from the greedy algorithm, and its ``trouble`` says why.
        """
        problem = await asyncio.to_thread(AssignmentProblem, workers, tasks)
        trouble = None
        if algorithm is AssignmentAlgorithm.HUNGARIAN:
            try:
                worker_by_task = await self._solve_optimally(problem)
                return await asyncio.to_thread(problem.build_assignment, worker_by_task, algorithm)
            except Outage as error:
                trouble = str(error)
        return replace(await asyncio.to_thread(problem.solve_greedily), trouble=trouble)

    async def close(self) -> None:
        if self._solver is not None:
            await self._solver.close()

    async def _solve_optimally(self, problem: AssignmentProblem) -> dict[int, int]:
        """Return the index of the optimal worker for each task's index, computed by the solver. Raises Outage."""
        if not any(map(any, problem.fit_matrix)):
            return {}
        if self._solver is None:
            raise Outage("no interpreter for crews in this process")
        line = await asyncio.to_thread(lambda: json.dumps(problem.build_solver_input()).encode())
        return await self._solver.solve(line, problem.is_valid_assignment)
