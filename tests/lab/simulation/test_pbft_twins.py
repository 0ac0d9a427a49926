"""Twins: up to f replicas that run twice break nothing, and the checker sees what one more breaks."""

from collections.abc import Iterator, Sequence
from itertools import combinations, product

import pytest

from bot.consensus.pbft import committee
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.pbft.members import TWIN
from bot.lab.simulation.result import RunResult
from tests.choice import mark_long_except
from tests.lab.simulation.twins import Round, TwinsRun, with_twins

pytestmark = pytest.mark.slow

TICKS = 30
"""Enough for a side with a quorum to change the view and go on."""
ROUNDS = 6


def hosts(replicas: int, twins: Sequence[int]) -> list[int]:
    """Without the executor, which is on the other side of each split."""
    return [*range(1, replicas + 1), *(one + TWIN for one in twins)]


def sides(twin: int) -> Iterator[tuple[int, ...]]:
    for size in range(6):
        yield from combinations(hosts(4, [twin]), size)


def split(replicas: int, twins: Sequence[int], side: Sequence[int]) -> RunResult:
    return TwinsRun(with_twins(replicas, twins), [Round(side, TICKS)]).build_result()


def changing(replicas: int, twins: Sequence[int], seed: int) -> RunResult:
    """Rounds of any length, so that a split also begins between two phases. Twins are apart in each."""
    dice, rounds = Dice(seed, "rounds"), []
    others = [one for one in range(replicas + 1) if one not in twins]
    for _ in range(ROUNDS):
        side = [*dice.some(others, 1, len(others) - 1)]
        side += (one + dice.choice((0, TWIN)) for one in twins)
        rounds.append(Round(side, dice.between(2, TICKS)))
    return TwinsRun(with_twins(replicas, twins, seed), rounds).build_result()


def must_hold(outcome: RunResult) -> None:
    assert outcome.has_passed, "\n".join((*outcome.story, *outcome.options.lines()))


def checks(outcome: RunResult) -> list[str]:
    return [one.check for one in outcome.violations]


def test_a_primary_that_runs_twice_breaks_nothing() -> None:
    must_hold(split(4, [1], [1, 2, 3]))


@pytest.mark.long
@pytest.mark.parametrize("twin", [1, 2, 3, 4])
def test_one_twin_of_four_breaks_nothing_in_any_split(twin: int) -> None:
    for side in sides(twin):
        must_hold(split(4, [twin], side))


@pytest.mark.long
@pytest.mark.parametrize("twin", [1, 2, 3, 4])
def test_one_twin_of_four_breaks_nothing_in_any_two_splits_that_part_it(twin: int) -> None:
    apart = [side for side in sides(twin) if twin in side and twin + TWIN not in side]
    for first, second in product(apart, repeat=2):
        rounds = [Round(first, TICKS // 2), Round(second, TICKS // 2)]
        must_hold(TwinsRun(with_twins(4, [twin]), rounds).build_result())


@pytest.mark.long
@pytest.mark.parametrize(("replicas", "seeds"), [(4, 60), (5, 10), (6, 10), (7, 10)])
def test_f_twins_break_nothing_while_splits_change(replicas: int, seeds: int) -> None:
    views = 0
    for seed in range(seeds):
        twins = [(seed + nth) % replicas + 1 for nth in range((replicas - 1) // 3)]
        must_hold(outcome := changing(replicas, twins, seed))
        views += outcome.counts.get("views", 0)

    assert views > seeds


@pytest.mark.parametrize(("replicas", "twins", "side"), [(4, [1, 2], [1, 2, 3]), (7, [1, 2, 3], [1, 2, 3, 4, 5])])
def test_one_more_twin_breaks_safety(replicas: int, twins: list[int], side: list[int]) -> None:
    assert checks(split(replicas, twins, side)) == ["same batches"]


@pytest.mark.parametrize("replicas", mark_long_except([5, 6], 5))
def test_a_quorum_of_2f_plus_1_is_too_small(replicas: int, monkeypatch: pytest.MonkeyPatch) -> None:
    must_hold(split(replicas, [1], [1, 2, 3]))

    monkeypatch.setattr(committee, "compute_quorum_size", lambda size: 2 * committee.compute_max_faulty(size) + 1)

    assert checks(split(replicas, [1], [1, 2, 3])) == ["same batches"]
