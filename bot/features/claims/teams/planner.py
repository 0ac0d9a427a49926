"""Forms teams and assigns tasks off the event loop."""

import asyncio
import json
from collections.abc import Sequence
from dataclasses import replace

from bot.errors import Outage
from bot.features.claims.teams.assignment import Problem
from bot.features.claims.teams.formation import form_team
from bot.features.claims.teams.model import (
    Algorithm,
    Assignment,
    Distances,
    Task,
    Team,
    Wanted,
    Worker,
)
from bot.features.claims.teams.solver_process import SolverProcess


class Planner:
    """Without ``solver`` it starts no process, works on virtual time, and assigns with ``greedy``.

    Both methods raise UserMistake for input that is invalid or too large.
    """

    def __init__(self, solver: SolverProcess | None = None) -> None:
        self._solver = solver

    async def form_team(
        self, workers: Sequence[Worker], tasks: Sequence[Task], distances: Distances, wanted: Wanted
    ) -> Team:
        return await asyncio.to_thread(form_team, workers, tasks, distances, wanted)

    async def assign(
        self, workers: Sequence[Worker], tasks: Sequence[Task], algorithm: Algorithm
    ) -> Assignment:
        """If the solver fails, the result is that of ``greedy`` and says why."""
        problem = await asyncio.to_thread(Problem, workers, tasks)
        trouble = None
        if algorithm is Algorithm.HUNGARIAN:
            try:
                given = await self._solved(problem)
                return await asyncio.to_thread(problem.result, given, algorithm)
            except Outage as error:
                trouble = str(error)
        return replace(await asyncio.to_thread(problem.greedy), trouble=trouble)

    async def close(self) -> None:
        if self._solver is not None:
            await self._solver.close()

    async def _solved(self, problem: Problem) -> dict[int, int]:
        if not any(map(any, problem.fits)):
            return {}
        if self._solver is None:
            raise Outage("no interpreter for crews: run make setup, or set ECOS_CREW_PYTHON")
        line = await asyncio.to_thread(lambda: json.dumps(problem.numbers()).encode())
        return await self._solver.ask(line, problem.allows)
