"""How long ``/metrics`` says that something waits: an alarm is raised for what fails, and for nothing else."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.vocabulary import HOUR
from tests.orchestrator.act.test_older_servers import FOR_EVER, without
from tests.replica.harness import Village

MINUTE = 60_000


def hours(village: Village) -> dict[str, float]:
    """Of the oldest of each kind that waits."""
    waiting = village.replica.meters().waiting()
    return {str(one.what): one.seconds / 3_600 for one in waiting if one.number}


@pytest.fixture
def village() -> Village:
    village = Village()
    village.flow()
    return village


def test_an_update_that_fails_waits_since_its_first_failure_however_often_it_changes(
    village: Village,
) -> None:
    refused = [
        Rule(Status(502), method, "/comments", times=FOR_EVER) for method in ("POST", "PATCH")
    ]
    village.world.faults = FaultPlan(rules=tuple(refused))
    for _ in range(12):
        village.open("tom", "WAZAA", "More", "Part of #29")
        village.wait(20 * MINUTE)

    assert 3.9 < hours(village)["updates"] <= 4


def test_what_a_mute_holds_back_does_not_wait(village: Village) -> None:
    village.say("anna", "WAZAA#29", "/ecos mute")
    village.wait(MINUTE)
    village.open("tom", "WAZAA", "More", "Part of #29")
    village.wait(24 * HOUR)

    assert village.state.outbox
    assert hours(village) == {}


def test_what_comes_for_a_suspended_installation_does_not_wait(village: Village) -> None:
    missing = Rule(Status(502), "GET", "/permission$", times=FOR_EVER)
    village.world.faults = FaultPlan(rules=(missing,))
    village.say("anna", "WAZAA#29", "/ecos help")
    village.wait(MINUTE)
    assert set(hours(village)) == {"events"}

    village.act(acts.Suspend("anna", "gerivdb"))
    village.wait(2 * HOUR)
    assert village.state.waiting
    assert hours(village) == {}


def test_an_import_without_a_list_that_github_does_not_show_does_not_wait() -> None:
    village = without("/pulls/comments$")

    assert village.state.imports
    assert hours(village) == {}
