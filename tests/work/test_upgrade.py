"""A log from before the entries of plans were in it."""

import pytest

from bot.orchestrator.decide import decision_worker
from bot.orchestrator.rules import link
from bot.orchestrator.sync.earlier_entries import ENTRIES_RULES_VERSION
from bot.text import outline
from bot.text.headings import HeadingTopic
from bot.text.plan import topics
from bot.vocabulary import HOUR
from tests.replica.harness import ReplicaHarness

PLAN = "## Phase 1\n- [ ] #31\n- [ ] FLUENCE#20 (after #31)\n- [x] Think"


def test_only_what_differs_is_written_and_nothing_is_copied_to_github(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    with monkeypatch.context() as earlier:
        earlier.setattr(decision_worker, "RULES_VERSION", ENTRIES_RULES_VERSION - 1)
        earlier.setattr(link, "record_plan_entries", lambda *_: ())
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


def test_dependency_that_an_earlier_version_copied_to_github_stays(monkeypatch):
    with monkeypatch.context() as earlier:
        earlier.setattr(decision_worker, "RULES_VERSION", ENTRIES_RULES_VERSION - 1)
        earlier.setattr(outline, "read_order", lambda *_: [])
        harness = ReplicaHarness()
        text = "- [ ] #31\n- [ ] FLUENCE#20\n\n## Dependencies\n- #31 → FLUENCE#20"
        harness.rewrite("anna", "WAZAA#29", text)
        harness.flow()
        harness.wait(HOUR)
    before = [*harness.deeds()]
    assert any(record.native.is_made_by_ecos for record in harness.state.links.values())

    harness.die()
    harness.flow()
    harness.wait(HOUR)

    written = sorted((deed.kind, deed.number) for deed in [*harness.deeds()][len(before) :])
    assert written == [("comment-edited", 29), ("label-added", 20)]


def test_dependency_of_a_former_part_on_its_plan_is_not_copied_to_github(monkeypatch):
    with monkeypatch.context() as earlier:
        earlier.setattr(decision_worker, "RULES_VERSION", ENTRIES_RULES_VERSION - 1)
        earlier.setattr(topics, "classify_heading", lambda _: HeadingTopic.WORK)
        harness = ReplicaHarness()
        harness.rewrite("anna", "WAZAA#29", "## Scope\n- #31")
        harness.flow()
        harness.rewrite("anna", "WAZAA#31", "Depends-On: #29")
        harness.flow()
        harness.wait(HOUR)

    harness.die()
    harness.flow()
    harness.wait(HOUR)

    assert harness.labels("WAZAA#31") == ["blocked"]
    assert "blocker-added" not in {deed.kind for deed in harness.deeds()}
