"""How long ``/metrics`` says that something waits: an alarm is raised for what fails, and for nothing else."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.vocabulary import HOUR
from tests.orchestrator.act.test_older_servers import FOR_EVER, without
from tests.replica.harness import ReplicaHarness

MINUTE = 60_000


def hours(harness: ReplicaHarness) -> dict[str, float]:
    """Of the oldest of each kind that waits."""
    waiting = harness.replica.build_metrics_collector().waiting()
    return {str(one.what): one.seconds / 3_600 for one in waiting if one.number}


@pytest.fixture
def harness() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.flow()
    return harness


def test_an_update_that_fails_waits_since_its_first_failure_however_often_it_changes(
    harness: ReplicaHarness,
) -> None:
    refused = [
        Rule(Status(502), method, "/comments", times=FOR_EVER) for method in ("POST", "PATCH")
    ]
    harness.world.faults = FaultPlan(rules=tuple(refused))
    for _ in range(12):
        harness.open("tom", "WAZAA", "More", "Part of #29")
        harness.wait(20 * MINUTE)

    assert 3.9 < hours(harness)["updates"] <= 4


def test_what_a_mute_holds_back_does_not_wait(harness: ReplicaHarness) -> None:
    harness.say("anna", "WAZAA#29", "/ecos mute")
    harness.wait(MINUTE)
    harness.open("tom", "WAZAA", "More", "Part of #29")
    harness.wait(24 * HOUR)

    assert harness.state.outbox
    assert hours(harness) == {}


def test_what_comes_for_a_suspended_installation_does_not_wait(harness: ReplicaHarness) -> None:
    missing = Rule(Status(502), "GET", "/permission$", times=FOR_EVER)
    harness.world.faults = FaultPlan(rules=(missing,))
    harness.say("anna", "WAZAA#29", "/ecos help")
    harness.wait(MINUTE)
    assert set(hours(harness)) == {"events"}

    harness.act(acts.Suspend("anna", "gerivdb"))
    harness.wait(2 * HOUR)
    assert harness.state.waiting
    assert hours(harness) == {}


def test_an_import_without_a_list_that_github_does_not_show_does_not_wait() -> None:
    harness = without("/pulls/comments$")

    assert harness.state.imports
    assert hours(harness) == {}
