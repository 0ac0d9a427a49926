"""Decisions that do not touch one another are agreed on together; one that reads what another changes waits for it."""

import pytest

from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.runtime.locks import StateKeyLocks
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import Decided
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import Course

PLACES = ("WAZAA#30", "WAZAA#31", "ECOYSTEM#236", "FLUENCE#20", "DevTools#162")
LOG_IS_SLOW = Course(commit=500)


def in_flight(harness: ReplicaHarness) -> int:
    """Decisions that were proposed and are not yet in the log."""
    kind = codec.get_kind_name(Decided)
    proposed = sum(isinstance(one, Proposal) and one.kind == kind for one in harness.effects)
    return proposed - sum(one.entry.kind == kind for one in harness.history.read())


def most_in_flight(harness: ReplicaHarness) -> int:
    most = 0
    while not harness.quiet():
        harness.step()
        most = max(most, in_flight(harness))
    return most


def void(harness: ReplicaHarness) -> int:
    """Decisions that were made in vain."""
    outcomes = [
        one.outcome for one in replay_decisions(harness.history.read(), harness.history.get_text)
    ]
    return outcomes.count(ReplayOutcome.VOID)


def greeted() -> ReplicaHarness:
    """Every item is known already, so that a greeting changes that item and nothing else."""
    harness = ReplicaHarness(LOG_IS_SLOW)
    harness.flow()
    for where in PLACES:
        harness.say("tom", where, "hello")
        harness.flow()
    return harness


def test_decisions_of_different_items_are_proposed_in_the_same_turn() -> None:
    harness = greeted()
    for where in PLACES:
        harness.say("tom", where, "hello again")

    assert most_in_flight(harness) == len(PLACES)
    assert void(harness) == 0


def test_a_decision_that_reads_what_another_changes_waits() -> None:
    harness = greeted()
    harness.say("tom", "WAZAA#30", "Uses: ECOYSTEM#236")
    harness.say("tom", "ECOYSTEM#236", "/ecos status")

    assert most_in_flight(harness) == 1
    assert void(harness) == 0


def test_without_waiting_it_would_be_made_in_vain(monkeypatch: pytest.MonkeyPatch) -> None:
    async def free(self: StateKeyLocks, keys: frozenset[str]) -> None:
        """Nobody waits."""

    monkeypatch.setattr(StateKeyLocks, "wait_until_free", free)
    harness = greeted()
    harness.say("tom", "WAZAA#30", "Uses: ECOYSTEM#236")
    harness.say("tom", "ECOYSTEM#236", "/ecos status")

    assert most_in_flight(harness) == 2
    assert void(harness) >= 1
