"""The waiting times in ``/metrics`` grow for work that keeps failing, and not for work that is held on purpose."""

import pytest

from bot.basics.vocabulary import HOUR
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from tests.orchestrator.act.older_servers_harness import FOR_EVER, run_with_missing_endpoint
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

MINUTE = 60_000


def hours(harness: ReplicaHarness) -> dict[str, float]:
    """Of the oldest of each kind that waits."""
    waiting = harness.replica.build_metrics_collector().waiting()
    return {str(backlog.what): backlog.seconds / 3_600 for backlog in waiting if backlog.number}


@pytest.fixture
def harness() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.run_until_idle()
    return harness


def test_wait_metric_of_a_failing_update_counts_from_its_first_failure_despite_changes(harness: ReplicaHarness) -> None:
    refused = [Rule(ErrorStatus(502), method, "/comments", times=FOR_EVER) for method in ("POST", "PATCH")]
    harness.world.faults = FaultSchedule(rules=tuple(refused))
    for _ in range(12):
        harness.create_issue("tom", "WAZAA", "More", "Part of #29")
        harness.wait(20 * MINUTE)

    assert 3.9 < hours(harness)["updates"] <= 4


@pytest.mark.long
def test_wait_metric_ignores_writes_held_back_by_a_mute(harness: ReplicaHarness) -> None:
    harness.comment("anna", "WAZAA#29", "/ecos mute")
    harness.wait(MINUTE)
    harness.create_issue("tom", "WAZAA", "More", "Part of #29")
    harness.wait(24 * HOUR)

    assert harness.state.outbox
    assert hours(harness) == {}


def test_wait_metric_ignores_events_of_a_suspended_installation(harness: ReplicaHarness) -> None:
    missing = Rule(ErrorStatus(502), "GET", "/permission$", times=FOR_EVER)
    harness.world.faults = FaultSchedule(rules=(missing,))
    harness.comment("anna", "WAZAA#29", "/ecos help")
    harness.wait(MINUTE)
    assert set(hours(harness)) == {"events"}

    harness.act(acts.Suspend("anna", "gerivdb"))
    harness.wait(2 * HOUR)
    assert harness.state.waiting_causes
    assert hours(harness) == {}


def test_wait_metric_ignores_an_import_that_lacks_a_list_github_withholds() -> None:
    harness = run_with_missing_endpoint("/pulls/comments$")

    assert harness.state.imports
    assert hours(harness) == {}
