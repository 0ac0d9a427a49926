"""A bug in handling one event, text or worker parks only that work, and everything else continues."""

import re

import pytest

from bot.features.plans.drafts.writers import master_progress
from bot.features.plans.rollup import write_preparation
from bot.features.pulls.checks import follow_up
from bot.features.upkeep.config_files.watcher import ConfigFileWatcher
from bot.orchestrator.inputs import text_parsing
from bot.state.views import list_parked_causes
from tests.replica.bugs_harness import list_parked_reasons, plant_exception, retry_parked_events
from tests.replica.harness import ReplicaHarness, build_test_policy

pytestmark = pytest.mark.slow


def measured(harness: ReplicaHarness) -> float:
    """The metric of parked events."""
    samples = (sample for family in harness.replica.build_metrics_collector().collect() for sample in family.samples)
    return next(sample.value for sample in samples if sample.labels == {"what": "parked"})


def test_a_bug_in_the_parser_parks_one_event_and_the_next_command_is_answered() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    with pytest.MonkeyPatch.context() as patch:
        plant_exception(patch, text_parsing, "read_text", lambda text: "boom" in text)
        harness.comment("tom", "WAZAA#31", "boom. Depends on #30")
        harness.comment("tom", "WAZAA#31", "/ecos help")
        harness.run_until_idle()
        harness.crash_and_restart()
        harness.run_until_idle()

    assert (list_parked_reasons(harness), measured(harness)) == (["ZeroDivisionError while gathering"], 1)
    assert len(harness.list_reply_texts("WAZAA#31")) == 1
    assert re.search(r", at bot\.orchestrator\.inputs\.text_parsing:\d+$", list_parked_causes(harness.state)[0].parked)
    assert not [warning for warning in harness.warnings if "somebody's words" in warning]
    retry_parked_events(harness)
    assert harness.list_links() == {("WAZAA#31", "depends-on", "WAZAA#30")}


def test_a_roll_up_that_cannot_be_rendered_is_parked_once_and_written_after_a_retry() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    with pytest.MonkeyPatch.context() as patch:
        plant_exception(patch, write_preparation, "render_roll_up", lambda *_: True)
        for where in ("WAZAA#30", "WAZAA#31"):
            harness.comment("tom", where, "Part of #29")
            harness.run_until_idle()

    assert list_parked_reasons(harness) == ["ZeroDivisionError while rendering a write"]
    assert (measured(harness), harness.list_roll_up_texts("WAZAA#29")) == (1, [])
    retry_parked_events(harness)
    assert "0 of 2 done" in harness.list_roll_up_texts("WAZAA#29")[0]
    assert list_parked_reasons(harness) == []


def test_exception_while_comparing_master_issues_is_parked_and_commands_still_work(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    plant_exception(monkeypatch, master_progress, "list_current_marks", lambda item, _: item.number == 29)
    harness = ReplicaHarness(policy=build_test_policy(master_issues=["gerivdb/WAZAA#29", "gerivdb/FLUENCE#20"]))
    harness.run_until_idle()
    harness.comment("anna", "FLUENCE#20", "Uses WAZAA#29\n\n/ecos help")
    harness.run_until_idle().wait(120_000)

    assert list_parked_reasons(harness) == ["ZeroDivisionError while comparing master issues"]
    assert len(harness.list_reply_texts("FLUENCE#20")) == 1


def test_exception_in_a_feature_hook_is_parked_and_the_command_is_still_answered(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    plant_exception(monkeypatch, follow_up, "_list_follow_ups", lambda *_: True)
    harness.comment("tom", "WAZAA#31", "/ecos help")
    harness.run_until_idle()

    assert list_parked_reasons(harness) == ["ZeroDivisionError while FurtherChecks.on_decision ran"]
    assert len(harness.list_reply_texts("WAZAA#31")) == 1


def test_worker_that_raises_an_exception_is_restarted(monkeypatch: pytest.MonkeyPatch) -> None:
    calls = iter(range(1_000_000))
    plant_exception(monkeypatch, ConfigFileWatcher, "_list_due_places", lambda _: next(calls) < 3)
    harness = ReplicaHarness()
    harness.run_until_idle().wait(60_000)

    assert list_parked_reasons(harness) == ["ZeroDivisionError while ConfigFileWatcher ran"]
    assert [effect for effect in harness.effects if "/contents/" in getattr(effect, "path", "")]
