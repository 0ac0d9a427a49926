"""Independent decisions are committed concurrently; a decision that reads what another one changes waits for it."""

import pytest

from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.runtime.locks import StateKeyLocks
from tests.orchestrator.decide.commit_harness import count_uncommitted_decisions
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

PLACES = ("WAZAA#30", "WAZAA#31", "ECOYSTEM#236", "FLUENCE#20", "DevTools#162")
LOG_IS_SLOW = SimulationSettings(commit=500)


def most_in_flight(harness: ReplicaHarness) -> int:
    most = 0
    while not harness.is_simulation_idle():
        harness.step()
        most = max(most, count_uncommitted_decisions(harness))
    return most


def void(harness: ReplicaHarness) -> int:
    """Decisions that were made in vain."""
    outcomes = [replayed.outcome for replayed in replay_decisions(harness.history.read(), harness.history.get_text)]
    return outcomes.count(ReplayOutcome.VOID)


def greeted() -> ReplicaHarness:
    """Every item is known already, so that a greeting changes that item and nothing else."""
    harness = ReplicaHarness(LOG_IS_SLOW)
    harness.run_until_idle()
    for where in PLACES:
        harness.comment("tom", where, "hello")
        harness.run_until_idle()
    return harness


def test_decisions_about_different_issues_are_proposed_concurrently() -> None:
    harness = greeted()
    for where in PLACES:
        harness.comment("tom", where, "hello again")

    assert most_in_flight(harness) == len(PLACES)
    assert void(harness) == 0


def test_decision_waits_for_uncommitted_decision_that_changes_its_input() -> None:
    harness = greeted()
    harness.comment("tom", "WAZAA#30", "Uses: ECOYSTEM#236")
    harness.comment("tom", "ECOYSTEM#236", "/ecos status")

    assert most_in_flight(harness) == 1
    assert void(harness) == 0


def test_conflicting_decision_is_discarded_when_locks_are_disabled(monkeypatch: pytest.MonkeyPatch) -> None:
    async def free(self: StateKeyLocks, keys: frozenset[str]) -> None:
        """Nobody waits."""

    monkeypatch.setattr(StateKeyLocks, "wait_until_free", free)
    harness = greeted()
    harness.comment("tom", "WAZAA#30", "Uses: ECOYSTEM#236")
    harness.comment("tom", "ECOYSTEM#236", "/ecos status")

    assert most_in_flight(harness) == 2
    assert void(harness) >= 1
