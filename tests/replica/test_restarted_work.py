"""Work in progress when the workers restart, or when the log does not report the outcome of a proposal in time."""

from collections.abc import Sequence
from typing import Any

import pytest

from bot.log.errors import OutcomeUnknown
from bot.log.port import Receipt
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.inputs import situation
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import Decided, Parked, Received
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

HOUR = 3_600_000


def test_events_of_an_issue_are_decided_in_order_while_the_clock_is_set_back() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.clock_ahead_ms = HOUR
    harness.comment("tom", "WAZAA#30", "hello")
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "/ecos help")
    while not harness.state.waiting_causes:
        harness.step()
    (first,) = harness.state.waiting_causes
    second = codec.encode_as_proposal(Received(harness.get_inbound(first)), "second")
    life = harness._life
    harness.clock_ahead_ms = 0
    with life._events.running():
        assert life.replica._context.now  # somebody looks at the clock
        life._commit(life._append_uncommitted(second))
    life._events.run_once()
    harness.run_until_idle()

    decided = [payload.cause for payload in harness.list_payloads() if isinstance(payload, Decided)]
    assert [cause for cause in decided if cause in (first, "second")] == [first, "second"]


def test_log_append_with_unknown_outcome_completes_once_its_entry_is_committed(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    life, done = harness._life, list[int]()
    proposed: list[Proposal] = []

    async def append(batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        proposed.extend(batch)
        raise OutcomeUnknown("no majority has answered in time")

    async def propose(number: int) -> None:
        await life.replica._context.propose(Parked("cause", f"reason {number}"), "cause")
        done.append(number)

    monkeypatch.setattr(life, "append", append)
    with life._events.running():
        for number in range(4):
            life.replica._context.scheduler.start(propose(number))
    life._events.run_once()
    for nth, proposal in enumerate(proposed):
        assert done == [*range(nth)]
        with life._events.running():
            life._commit(life._append_uncommitted(proposal))
        life._events.run_once()

    assert done == [0, 1, 2, 3]


def test_reused_decision_input_equals_freshly_computed_input(monkeypatch: pytest.MonkeyPatch) -> None:
    """The texts to be read, and whose they are, are not looked up again if the state is the same."""
    trusted = 0

    def compared(*given: Any) -> Any:
        nonlocal trusted
        trusted += 1
        found = situation.build_situation(*given)
        assert found == situation.build_situation_if_current(*given)
        return found

    monkeypatch.setattr(decision_worker, "build_situation", compared)
    harness = ReplicaHarness()
    harness.run_until_idle()
    for nth, where in enumerate(("WAZAA#29", "WAZAA#30", "ECOYSTEM#236") * 4):
        harness.comment("tom", where, f"Depends on DevTools#162\n\n/ecos link WAZAA#{30 + nth % 3} as uses")
        harness.comment("anna", where, "/ecos mute for 8h" if nth % 3 else "/ecos unmute")
    harness.run_until_idle()

    assert trusted > 20
