"""What is there before anybody is known, and what is left when a place goes."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan, Rule, Status
from bot.record.inbound import OperatorSpoke
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.payload import Received
from bot.vocabulary import RepoName
from tests.replica.harness import ReplicaHarness


def test_the_terminal_is_answered_before_any_installation_is_known() -> None:
    harness = ReplicaHarness()
    harness.propose(Received(OperatorSpoke("root", ("help",))), "terminal:1")
    while "terminal:1" not in harness.told:
        assert not harness.state.installations
        harness.step()

    assert harness.told["terminal:1"]


def test_while_github_does_not_show_its_own_account_ecos_answers_nobody() -> None:
    hidden = FaultPlan(rules=(Rule(Status(404), "GET", "/users/", times=10_000),))
    harness = ReplicaHarness(plan=hidden)
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.wait(60_000)
    assert any("GitHub shows no account" in warning for warning in harness.warnings)
    assert harness.said("WAZAA#29") == []

    harness.world.faults = NO_FAULTS
    harness.flow()
    assert len(harness.said("WAZAA#29")) == 1


def test_two_names_of_one_item_in_one_text_are_one_link() -> None:
    harness = ReplicaHarness()
    harness.flow()
    harness.say("tom", "WAZAA#29", "see flu#20 and gerivdb/FLUENCE#20")
    harness.flow()

    assert harness.links() == {("WAZAA#29", "relates", "FLUENCE#20")}
    (record,) = harness.state.links.values()
    assert len(record.proofs) == 1


def test_a_repository_that_is_deleted_takes_its_links_along() -> None:
    harness = ReplicaHarness()
    harness.flow()
    harness.say("tom", "WAZAA#29", "Depends on FLUENCE#20")
    harness.flow()
    harness.act(acts.DeleteRepository("anna", RepoName("gerivdb", "FLUENCE")))
    harness.flow()

    assert harness.links(confirmed=False) == set()
    assert harness.state.find_repository_by_name(RepoName("gerivdb", "FLUENCE")) is None
    assert harness.shown("WAZAA#29") == []


@pytest.mark.parametrize("name", ["mute", "unmute", "doctor"])
def test_what_is_about_a_thread_means_nothing_on_the_terminal(name: str) -> None:
    harness = ReplicaHarness()
    harness.flow()
    harness.propose(Received(OperatorSpoke("root", (name,))), "terminal:1")
    harness.flow()

    (answer,) = harness.told["terminal:1"]
    assert isinstance(answer, MistakeNoted)
    assert (answer.kind, answer.command) == (MistakeKind.NO_THREAD, name)
