"""Decisions that do not touch one another are agreed on together; one that reads what another changes waits for it."""

import pytest

from bot.orchestrator.decide.replay import Outcome, replay
from bot.orchestrator.runtime.locks import Locks
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import Decided
from tests.replica.harness import Village
from tests.replica.virtual import Course

PLACES = ("WAZAA#30", "WAZAA#31", "ECOYSTEM#236", "FLUENCE#20", "DevTools#162")
LOG_IS_SLOW = Course(commit=500)


def in_flight(village: Village) -> int:
    """Decisions that were proposed and are not yet in the log."""
    kind = codec.kind_of(Decided)
    proposed = sum(isinstance(one, Proposal) and one.kind == kind for one in village.effects)
    return proposed - sum(one.entry.kind == kind for one in village.history.read())


def most_in_flight(village: Village) -> int:
    most = 0
    while not village.quiet():
        village.step()
        most = max(most, in_flight(village))
    return most


def void(village: Village) -> int:
    """Decisions that were made in vain."""
    outcomes = [one.outcome for one in replay(village.history.read(), village.history.text)]
    return outcomes.count(Outcome.VOID)


def greeted() -> Village:
    """Every item is known already, so that a greeting changes that item and nothing else."""
    village = Village(LOG_IS_SLOW)
    village.flow()
    for where in PLACES:
        village.say("tom", where, "hello")
        village.flow()
    return village


def test_decisions_of_different_items_are_proposed_in_the_same_turn() -> None:
    village = greeted()
    for where in PLACES:
        village.say("tom", where, "hello again")

    assert most_in_flight(village) == len(PLACES)
    assert void(village) == 0


def test_a_decision_that_reads_what_another_changes_waits() -> None:
    village = greeted()
    village.say("tom", "WAZAA#30", "Uses: ECOYSTEM#236")
    village.say("tom", "ECOYSTEM#236", "/ecos status")

    assert most_in_flight(village) == 1
    assert void(village) == 0


def test_without_waiting_it_would_be_made_in_vain(monkeypatch: pytest.MonkeyPatch) -> None:
    async def free(self: Locks, keys: frozenset[str]) -> None:
        """Nobody waits."""

    monkeypatch.setattr(Locks, "free", free)
    village = greeted()
    village.say("tom", "WAZAA#30", "Uses: ECOYSTEM#236")
    village.say("tom", "ECOYSTEM#236", "/ecos status")

    assert most_in_flight(village) == 2
    assert void(village) >= 1
