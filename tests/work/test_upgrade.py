"""Tests of upgrading from a log that earlier rules wrote, such as those that recorded no entries of plans."""

import pytest

from bot.basics.vocabulary import HOUR
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.decide import decision_worker
from bot.orchestrator.rules import link
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.orchestrator.sync import sweeping
from bot.orchestrator.sync.log_upgrade import ENTRIES_RULES_VERSION
from bot.text import outline
from bot.text.headings import HeadingTopic
from bot.text.plan import topics
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

PLAN = "## Phase 1\n- [ ] #31\n- [ ] FLUENCE#20 (after #31)\n- [x] Think"


def test_upgrade_writes_only_changed_rollup_and_label_and_mirrors_no_dependency(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    with monkeypatch.context() as earlier:
        earlier.setattr(decision_worker, "RULES_VERSION", ENTRIES_RULES_VERSION - 1)
        earlier.setattr(link, "record_plan_entries", lambda *_: ())
        harness = ReplicaHarness()
        harness.edit_body("anna", "WAZAA#29", PLAN)
        harness.comment("anna", "DevTools#162", "Depends on WAZAA#31")
        harness.run_until_idle()
        harness.wait(HOUR)
    before = len([*harness.iter_app_writes()])

    for _ in range(2):
        harness.crash_and_restart()
        harness.run_until_idle()
        harness.wait(HOUR)

    written = sorted((deed.kind, deed.number) for deed in [*harness.iter_app_writes()][before:])
    assert written == [("comment-edited", 29), ("label-added", 20)]
    assert "1 of 3 done · 1 blocked · 1 ready" in harness.list_roll_up_texts("WAZAA#29")[0]


def test_upgrade_keeps_native_dependency_mirrored_by_earlier_version(monkeypatch):
    with monkeypatch.context() as earlier:
        earlier.setattr(decision_worker, "RULES_VERSION", ENTRIES_RULES_VERSION - 1)
        earlier.setattr(outline, "read_stated_work_sequence", lambda *_: [])
        harness = ReplicaHarness()
        text = "- [ ] #31\n- [ ] FLUENCE#20\n\n## Dependencies\n- #31 → FLUENCE#20"
        harness.edit_body("anna", "WAZAA#29", text)
        harness.run_until_idle()
        harness.wait(HOUR)
    before = [*harness.iter_app_writes()]
    assert any(record.native.is_made_by_ecos for record in harness.state.links.values())

    harness.crash_and_restart()
    harness.run_until_idle()
    harness.wait(HOUR)

    written = sorted((deed.kind, deed.number) for deed in [*harness.iter_app_writes()][len(before) :])
    assert written == [("comment-edited", 29), ("label-added", 20)]


def test_upgrade_does_not_mirror_dependency_of_former_part_on_its_plan(monkeypatch):
    with monkeypatch.context() as earlier:
        earlier.setattr(decision_worker, "RULES_VERSION", ENTRIES_RULES_VERSION - 1)
        earlier.setattr(topics, "classify_heading", lambda _: HeadingTopic.WORK)
        harness = ReplicaHarness()
        harness.edit_body("anna", "WAZAA#29", "## Scope\n- #31")
        harness.run_until_idle()
        harness.edit_body("anna", "WAZAA#31", "Depends-On: #29")
        harness.run_until_idle()
        harness.wait(HOUR)

    harness.crash_and_restart()
    harness.run_until_idle()
    harness.wait(HOUR)

    assert harness.list_labels("WAZAA#31") == ["blocked"]
    assert "blocker-added" not in {deed.kind for deed in harness.iter_app_writes()}


def test_upgrade_from_previous_rules_imports_nothing_again_and_writes_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as earlier:
        for module in (decision_worker, sweeping):
            earlier.setattr(module, "RULES_VERSION", RULES_VERSION - 1)
        harness = ReplicaHarness()
        harness.edit_body("anna", "WAZAA#29", PLAN)
        harness.run_until_idle()
        harness.wait(HOUR)
    writes_before = [*harness.iter_app_writes()]
    journal_length = len(harness.world.journal)

    harness.crash_and_restart()
    harness.run_until_idle()

    entries = harness.world.journal[journal_length:]
    paths = [entry.path for entry in entries if isinstance(entry, Requested)]
    assert harness.history.find_entries_by_key(f"rules:{RULES_VERSION}:0")
    assert [path for path in paths if path.endswith(("/issues", "/issues/comments"))] == []
    assert [*harness.iter_app_writes()] == writes_before
