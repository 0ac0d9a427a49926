"""The real solver assigns tasks as well as a brute force; without it, the greedy fallback is used and reported."""

import asyncio
import sys
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from copy import replace
from itertools import product
from pathlib import Path
from random import Random

import pytest
import uvloop

from bot.basics.vocabulary import AssignmentAlgorithm
from bot.crews.settings import CrewSettings
from bot.features.agents.teams.assignment import AssignmentProblem
from bot.features.agents.teams.model import AssignableTask, AssignableWorker, AssignmentResult, UnassignedReason
from bot.features.agents.teams.planner import TeamPlanner
from bot.features.agents.teams.solver_process import SolverProcess
from tests.crews.conftest import python as python
from tests.features.agents.teams.cases import SEEDS, compute_fit, generate_case

pytestmark = pytest.mark.slow

Assign = Callable[[list[AssignableWorker], list[AssignableTask]], AssignmentResult]
ONE = [AssignableWorker("ada")], [AssignableTask("t", "P")]


@contextmanager
def solving(python: Path, deadline: float = 600) -> Iterator[Assign]:
    planner = TeamPlanner(SolverProcess(CrewSettings(python), deadline))
    with asyncio.Runner(loop_factory=uvloop.new_event_loop) as runner:
        try:
            yield lambda *given: runner.run(planner.assign_tasks(given[0], given[1], AssignmentAlgorithm.HUNGARIAN))
        finally:
            runner.run(planner.close())


@pytest.fixture(scope="module")
def hungarian(python: Path) -> Iterator[Assign]:
    with solving(python) as assign:
        yield assign


def greedy(workers: list[AssignableWorker], tasks: list[AssignableTask]) -> AssignmentResult:
    return AssignmentProblem(workers, tasks).solve_greedily()


def pairs(result: AssignmentResult) -> dict[str, str]:
    return {match.task: match.worker for match in result.matches}


def merit(
    workers: list[AssignableWorker], tasks: list[AssignableTask], to: Sequence[AssignableWorker | None]
) -> tuple[int, ...]:
    """Empty if the assignment is not allowed."""
    made = [(worker, task) for worker, task in zip(to, tasks, strict=True) if worker]
    taken = Counter(worker.name for worker, _ in made)
    if any(taken[w.name] > w.capacity for w in workers) or not all(compute_fit(*pair) for pair in made):
        return ()
    return (
        *(sum(task.rank == rank for _, task in made) for rank in range(4)),
        sum(compute_fit(*pair) for pair in made),
        sum(task.offered == worker.name for worker, task in made),
        -sum((w.load + taken[w.name]) ** 2 for w in workers),
    )


@pytest.mark.long
@pytest.mark.parametrize("seeds", SEEDS)
def test_solver_assignment_matches_brute_force_and_greedy_assignment_is_valid(hungarian: Assign, seeds: range) -> None:
    for seed in seeds:
        dice = Random(seed)
        workers, tasks = generate_case(dice, dice.randint(2, 4), dice.randint(3, 6))
        choices = [[None, *(w for w in workers if w.capacity and compute_fit(w, t))] for t in tasks]
        best = max(merit(workers, tasks, to) for to in product(*choices))
        named = {worker.name: worker for worker in workers}
        for assign in (hungarian, greedy):
            result = assign(workers, tasks)

            to = pairs(result)
            reached = merit(workers, tasks, [named.get(to.get(task.name, "")) for task in tasks])
            assert result.trouble is None
            assert reached == best if assign is hungarian else () < reached <= best, seed
            assert len(to) + len(result.unassigned) == len(tasks), seed
            assert assign(workers[::-1], dice.sample(tasks, len(tasks))) == result, seed
            offered = [replace(task, offered=to.get(task.name)) for task in tasks]
            assert assign(workers, offered) == result, seed


def test_assignment_ties_keep_existing_offers_and_balance_the_load(hungarian: Assign) -> None:
    two = [AssignableTask("new", "P"), AssignableTask("old", "P", rank=1, offered="ada")]
    roomy = [AssignableWorker("ada", capacity=9, load=2), AssignableWorker("bo", capacity=10**30)]
    for assign in (hungarian, greedy):
        assert pairs(assign([AssignableWorker("ada"), AssignableWorker("bo", load=5)], two))["old"] == "ada"
        assert pairs(assign([AssignableWorker("ada")], two)) == {"new": "ada"}
        spread = pairs(assign(roomy, [AssignableTask(name, "P") for name in "uvwxyz"]))
        assert Counter(spread.values()) == {"ada": 2, "bo": 4}


def test_solver_assigns_tasks_that_the_greedy_algorithm_leaves_unassigned(hungarian: Assign) -> None:
    workers = [AssignableWorker("ada", {"a": 1, "b": 1}, 20), AssignableWorker("bo", {"a": 0.5}, 99)]
    workers += [AssignableWorker(f"idle{n}") for n in range(20)]
    tasks = [AssignableTask(f"{skill}{n}", "P", frozenset(skill)) for skill in "ab" for n in range(20)]

    assert Counter(pairs(greedy(workers, tasks)).values()) == {"ada": 20}
    assert Counter(pairs(hungarian(workers, tasks)).values()) == {"ada": 20, "bo": 20}


def test_each_unassigned_task_reports_its_reason(hungarian: Assign) -> None:
    tasks = [
        AssignableTask("no-access", "Q"),
        AssignableTask("no-skill", "P", frozenset("a")),
        AssignableTask("barred", "P", barred=frozenset({"ada"})),
        AssignableTask("no-capacity", "P"),
    ]

    result = hungarian([AssignableWorker("ada", {"a": 0}, 0, frozenset("P"))], tasks)

    assert [unassigned.reason for unassigned in result.unassigned] == sorted(task.name for task in tasks)
    assert {unassigned.reason for unassigned in hungarian([], tasks).unassigned} == {UnassignedReason.NO_WORKERS}
    assert hungarian([], []) == AssignmentResult((), (), AssignmentAlgorithm.HUNGARIAN)


def interpreter(folder: Path, script: str) -> Path:
    if script:
        (folder / "python").write_text(f"#!/bin/sh\n{script}\n")
        (folder / "python").chmod(0o755)
    return folder / "python"


@pytest.mark.long
@pytest.mark.parametrize(
    ("script", "said"),
    [
        ("", "no interpreter for crews"),
        (f'exec "{sys.executable}" -S "$@"', "-m pip install"),
        ("exit 1", "without an answer"),
        ("echo hello; echo '[[0, 0]]'", "invalid"),
        ("echo '[[0, 7]]'", "invalid"),
        ("read a; read b", "took more than"),
    ],
    ids=range(6),
)
def test_assignment_falls_back_to_greedy_when_the_solver_fails(tmp_path: Path, script: str, said: str) -> None:
    with solving(interpreter(tmp_path, script), 0.1 if "took" in said else 600) as assign:
        result = assign(*ONE)
        assert assign(*ONE) == result

    assert (result.algorithm, pairs(result)) == (AssignmentAlgorithm.GREEDY, {"t": "ada"})
    assert said in str(result.trouble)


def test_solver_process_is_restarted_after_it_exits(tmp_path: Path) -> None:
    with solving(interpreter(tmp_path, "read a; echo '[[0, 0]]'")) as assign:
        assert [assign(*ONE).trouble for _ in range(5)] == [None] * 5
