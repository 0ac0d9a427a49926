"""The whole of ecos under every fault there is, from one seed each: what it promises holds, and a planted bug shows."""

import gc
from functools import partial

import pytest

from bot.lab.simulation.ecos.run import EcosSimulation
from bot.lab.simulation.options import drawn
from bot.lab.simulation.result import RunResult
from tests.conftest import LONG
from tests.lab.simulation.mutants import Tune, must_be_found
from tests.lab.simulation.mutants_of_ecos import MUTANTS as ABOVE_THE_LOG
from tests.lab.simulation.mutants_of_groups import GROUPS, restarting
from tests.lab.simulation.tally import Record, tally

SECONDS = 30
SHORT = 30 if not LONG else 60
SEEDS = 60
PART = 10
MUTANTS = ABOVE_THE_LOG | GROUPS
WORK = ("elections", "commits", "crashes", "membership changes", "webhooks accepted", "writes", "runs of crews")
RARE = (
    "sections",
    "lost disks",
    "members removed",
    "ends with another state",
    "starts from a checkpoint",
)
"""What few of these do, and some must."""


def outcome(seed: int, tune: Tune) -> RunResult:
    return EcosSimulation(tune(drawn(seed, seconds=SECONDS))).build_result()


def held(seed: int) -> RunResult:
    return EcosSimulation(drawn(seed, seconds=SHORT)).build_result()


@pytest.mark.long
@pytest.mark.parametrize("first_seed", range(1, SEEDS + 1, PART))
def test_what_ecos_promises_holds(first_seed: int, record_property: Record) -> None:
    counts = tally("ecos", map(held, range(first_seed, first_seed + PART)), record_property)

    assert [what for what in WORK if not counts[what]] == []


@pytest.mark.long
def test_what_is_rare_happens_too() -> None:
    seen: set[str] = set()
    for seed in range(1, 100):
        counts = held(seed).counts
        seen |= {what for what in RARE if counts.get(what)}
        if seen == {*RARE}:
            return

    raise AssertionError(f"only {seen} of {RARE} in 99 seeds")


@pytest.mark.long
@pytest.mark.parametrize("name", MUTANTS)
def test_a_planted_bug_is_found(name: str) -> None:
    mutant = MUTANTS[name]

    must_be_found(mutant.plant, mutant.seeds, partial(outcome, tune=mutant.tune), mutant.by)


@pytest.mark.long
def test_the_garbage_collector_changes_nothing() -> None:
    """It ends the coroutines of killed replicas whenever it likes."""
    before = gc.get_threshold()
    try:
        gc.set_threshold(0)
        never = outcome(3, restarting)
        gc.set_threshold(10)
        assert outcome(3, restarting) == never
    finally:
        gc.set_threshold(*before)
