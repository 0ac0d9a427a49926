"""A log from before the entries of plans were in it."""

import pytest

from bot.orchestrator.decide import decision_worker
from bot.orchestrator.rules import link
from bot.orchestrator.sync.earlier_entries import SINCE
from bot.vocabulary import HOUR
from tests.replica.harness import ReplicaHarness

PLAN = "## Phase 1\n- [ ] #31\n- [ ] FLUENCE#20 (after #31)\n- [x] Think"


def test_only_what_differs_is_written_and_nothing_is_copied_to_github(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    with monkeypatch.context() as earlier:
        earlier.setattr(decision_worker, "RULES_VERSION", SINCE - 1)
        earlier.setattr(link, "note_entries", lambda *_: ())
        harness = ReplicaHarness()
        harness.rewrite("anna", "WAZAA#29", PLAN)
        harness.say("anna", "DevTools#162", "Depends on WAZAA#31")
        harness.flow()
        harness.wait(HOUR)
    before = len([*harness.deeds()])

    for _ in range(2):
        harness.die()
        harness.flow()
        harness.wait(HOUR)

    written = sorted((one.kind, one.number) for one in [*harness.deeds()][before:])
    assert written == [("comment-edited", 29), ("label-added", 20)]
    assert "1 of 3 done · 1 waiting · 1 ready" in harness.shown("WAZAA#29")[0]
