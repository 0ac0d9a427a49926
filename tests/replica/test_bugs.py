"""A bug in one event, text or worker parks that one, and everything else goes on."""

from collections.abc import Callable
from typing import Any

import pytest

from bot.features.checks import follow_up
from bot.features.config_files.watcher import ConfigFileWatcher
from bot.features.drafts.writers import masters
from bot.features.rollup import wanted
from bot.orchestrator.inputs import text_parsing
from bot.record.payload import ParkedChoice, Unparked
from bot.state.views import list_parked_causes
from tests.replica.harness import ReplicaHarness, policy


def plant(patch: pytest.MonkeyPatch, module: object, name: str, when: Callable[..., bool]) -> None:
    real = getattr(module, name)

    def planted(*given: Any) -> Any:
        if when(*given):
            raise ZeroDivisionError("somebody's words")
        return real(*given)

    patch.setattr(module, name, planted)


def reasons(harness: ReplicaHarness) -> list[str | None]:
    return [row.parked for row in list_parked_causes(harness.state)]


def measured(harness: ReplicaHarness) -> float:
    """The metric of parked events."""
    samples = (
        one
        for family in harness.replica.build_metrics_collector().collect()
        for one in family.samples
    )
    return next(one.value for one in samples if one.labels == {"what": "parked"})


def retry(harness: ReplicaHarness) -> None:
    for row in list_parked_causes(harness.state):
        harness.propose(Unparked(row.cause, ParkedChoice.RETRY, "anna"), row.cause)
    harness.flow()


def test_a_bug_in_the_parser_parks_one_event_and_the_next_command_is_answered() -> None:
    harness = ReplicaHarness()
    harness.flow()
    with pytest.MonkeyPatch.context() as patch:
        plant(patch, text_parsing, "read_text", lambda text: "boom" in text)
        harness.say("tom", "WAZAA#31", "boom. Depends on #30")
        harness.say("tom", "WAZAA#31", "/ecos help")
        harness.flow()
        harness.die()
        harness.flow()

    assert (reasons(harness), measured(harness)) == (["ZeroDivisionError while gathering"], 1)
    assert len(harness.said("WAZAA#31")) == 1
    assert [one for one in harness.warnings if "raised in planted" in one]
    assert not [one for one in harness.warnings if "somebody's words" in one]
    retry(harness)
    assert harness.links() == {("WAZAA#31", "depends-on", "WAZAA#30")}


def test_a_roll_up_that_cannot_be_rendered_is_parked_once_and_written_after_a_retry() -> None:
    harness = ReplicaHarness()
    harness.flow()
    with pytest.MonkeyPatch.context() as patch:
        plant(patch, wanted, "roll_up", lambda *_: True)
        for where in ("WAZAA#30", "WAZAA#31"):
            harness.say("tom", where, "Part of #29")
            harness.flow()

    assert reasons(harness) == ["ZeroDivisionError while rendering a write"]
    assert (measured(harness), harness.shown("WAZAA#29")) == (1, [])
    retry(harness)
    assert "0 of 2 done" in harness.shown("WAZAA#29")[0]
    assert reasons(harness) == []


def test_a_master_issue_that_cannot_be_compared_is_parked(monkeypatch: pytest.MonkeyPatch) -> None:
    plant(monkeypatch, masters, "marks", lambda item, _: item.number == 29)
    harness = ReplicaHarness(
        policy=policy(master_issues=["gerivdb/WAZAA#29", "gerivdb/FLUENCE#20"])
    )
    harness.flow()
    harness.say("anna", "FLUENCE#20", "Uses WAZAA#29\n\n/ecos help")
    harness.flow().wait(120_000)

    assert reasons(harness) == ["ZeroDivisionError while comparing master issues"]
    assert len(harness.said("FLUENCE#20")) == 1


def test_a_bug_in_a_hook_of_a_feature_is_parked(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = ReplicaHarness()
    harness.flow()
    plant(monkeypatch, follow_up, "_further", lambda *_: True)
    harness.say("tom", "WAZAA#31", "/ecos help")
    harness.flow()

    assert reasons(harness) == ["ZeroDivisionError while FurtherChecks.decided ran"]
    assert len(harness.said("WAZAA#31")) == 1


def test_a_worker_with_a_bug_is_started_again(monkeypatch: pytest.MonkeyPatch) -> None:
    calls = iter(range(1_000_000))
    plant(monkeypatch, ConfigFileWatcher, "_places", lambda _: next(calls) < 3)
    harness = ReplicaHarness()
    harness.flow().wait(60_000)

    assert reasons(harness) == ["ZeroDivisionError while FileWatcher ran"]
    assert [one for one in harness.effects if "/contents/" in getattr(one, "path", "")]
