"""What is there before anybody is known, and what is left when a place goes."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan, Rule, Status
from bot.record.inbound import OperatorSpoke
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.payload import Received
from bot.vocabulary import RepoName
from tests.replica.harness import Village


def test_the_terminal_is_answered_before_any_installation_is_known() -> None:
    village = Village()
    village.propose(Received(OperatorSpoke("root", ("help",))), "terminal:1")
    while "terminal:1" not in village.told:
        assert not village.state.installations
        village.step()

    assert village.told["terminal:1"]


def test_while_github_does_not_show_its_own_account_ecos_answers_nobody() -> None:
    hidden = FaultPlan(rules=(Rule(Status(404), "GET", "/users/", times=10_000),))
    village = Village(plan=hidden)
    village.say("tom", "WAZAA#29", "/ecos help")
    village.wait(60_000)
    assert any("GitHub shows no account" in warning for warning in village.warnings)
    assert village.said("WAZAA#29") == []

    village.world.faults = NO_FAULTS
    village.flow()
    assert len(village.said("WAZAA#29")) == 1


def test_two_names_of_one_item_in_one_text_are_one_link() -> None:
    village = Village()
    village.flow()
    village.say("tom", "WAZAA#29", "see flu#20 and gerivdb/FLUENCE#20")
    village.flow()

    assert village.links() == {("WAZAA#29", "relates", "FLUENCE#20")}
    (record,) = village.state.links.values()
    assert len(record.proofs) == 1


def test_a_repository_that_is_deleted_takes_its_links_along() -> None:
    village = Village()
    village.flow()
    village.say("tom", "WAZAA#29", "Depends on FLUENCE#20")
    village.flow()
    village.act(acts.DeleteRepository("anna", RepoName("gerivdb", "FLUENCE")))
    village.flow()

    assert village.links(confirmed=False) == set()
    assert village.state.named(RepoName("gerivdb", "FLUENCE")) is None
    assert village.shown("WAZAA#29") == []


@pytest.mark.parametrize("name", ["mute", "unmute", "doctor"])
def test_what_is_about_a_thread_means_nothing_on_the_terminal(name: str) -> None:
    village = Village()
    village.flow()
    village.propose(Received(OperatorSpoke("root", (name,))), "terminal:1")
    village.flow()

    (answer,) = village.told["terminal:1"]
    assert isinstance(answer, MistakeNoted)
    assert (answer.kind, answer.command) == (MistakeKind.NO_THREAD, name)
