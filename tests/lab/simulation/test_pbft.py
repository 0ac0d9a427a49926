"""PBFT keeps its promises under faults, while up to f replicas lie, and the simulation finds planted bugs."""

from collections import Counter

import pytest

from bot.cli.main import main
from bot.lab.simulation.disk import Disk
from bot.lab.simulation.host import Point
from bot.lab.simulation.pbft.run import PbftRun
from bot.lab.simulation.pbft.setup import Lie, Setup, drawn
from bot.log.history import Change
from tests.choice import mark_long_except
from tests.lab.simulation import mutants_of_pbft
from tests.lab.simulation.mutants import must_be_found
from tests.lab.simulation.mutants_of_pbft import BUGS, lying

pytestmark = pytest.mark.slow

SECONDS = 12
SEEDS, PART = 120, 60
EVENTS = (
    *(f"times that liars {one}" for one in Lie),
    *(f"ends {one}" for one in Point),
    *(f"answers {one}" for one in ("Disputed", "NotCommitted", "OutcomeUnknown")),
    *(f"messages {one}" for one in ("cut", "duplicated", "lost", "reordered")),
    *("barriers", "clock jumps back", "erased texts", "null batches", "pauses", "proofs"),
    *("receipts", "terms", "views", "writes lost in a crash"),
)
"""Each part of the seeds must have them all."""


def counts_of(setup: Setup) -> Counter[str]:
    outcome = PbftRun(setup).build_result()
    assert outcome.has_passed, "\n".join((*outcome.story, *outcome.lines("pbft")))
    return Counter(outcome.counts)


@pytest.mark.parametrize("replicas", mark_long_except([4, 5, 6, 7], 4))
def test_each_size_holds(replicas: int) -> None:
    assert counts_of(drawn(replicas, replicas, seconds=6))["receipts"] > replicas


@pytest.mark.long
@pytest.mark.parametrize("first_seed", range(1, SEEDS, PART))
def test_seeds_hold(first_seed: int) -> None:
    setups = (drawn(seed, seconds=SECONDS) for seed in range(first_seed, first_seed + PART))
    counts = sum(map(counts_of, setups), Counter[str]())

    assert [one for one in EVENTS if not counts[one]] == []


def test_every_bug_can_be_planted(monkeypatch: pytest.MonkeyPatch) -> None:
    for bug in BUGS.values():
        bug.plant(monkeypatch)
        monkeypatch.undo()


@pytest.mark.long
@pytest.mark.parametrize("name", BUGS)
def test_a_planted_bug_is_found(name: str) -> None:
    bug = BUGS[name]

    must_be_found(
        bug.plant, mutants_of_pbft.SEEDS, lambda seed: PbftRun(lying(bug.lie, seed)).build_result(), {bug.check}
    )


@pytest.mark.long
def test_the_terminal_repeats_a_run(capsys: pytest.CaptureFixture[str]) -> None:
    words = ["simulate", "--above=pbft", "--seed=18", "--minutes=0.1", "--replicas=4", "--trace"]
    first, second = ((main(words, {}), capsys.readouterr().out) for _ in range(2))

    assert first == second
    assert "liars     1: forge, replay" in first[1]
    assert "executes batch 1 " in first[1]
    assert first[1].endswith("all that was promised holds\n")


@pytest.mark.parametrize("size", [2, 3, 8])
def test_the_terminal_names_the_sizes(size: int, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["simulate", f"--replicas={size}", "--above=pbft", "--seed=1"], {}) == 2
    assert f"PBFT needs 4 to 7 replicas, not {size}" in capsys.readouterr().err


@pytest.mark.parametrize(("kept", "left"), [(0, [(1, b"old")]), (1, [(1, b"new"), (2, b"new")]), (2, [(2, b"new")])])
def test_a_crash_undoes_records(kept: int, left: list[tuple[int, bytes]]) -> None:
    disk = Disk()
    disk.write(Change(records=[("kind", 1, b"old")]))
    disk.sync()
    disk.write(Change(records=[("kind", 1, b"new"), ("kind", 2, b"new")]))
    disk.write(Change(records=[("kind", 1, None)]))
    assert (disk.after_crash("kind", 1), disk.after_crash("kind", 2)) == (b"old", None)

    disk.crash(kept)

    assert disk.read_records("kind", 0, 9) == left
