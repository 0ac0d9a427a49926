"""How ecos behaves before it knows any installation, and what remains after a repository is deleted."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, ErrorStatus, FaultSchedule, Rule
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.payload import Received
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow


def test_terminal_command_is_answered_before_any_installation_is_known() -> None:
    harness = ReplicaHarness()
    harness.propose(Received(TerminalCommandSubmitted("root", ("help",))), "terminal:1")
    while "terminal:1" not in harness.answers_by_cause:
        assert not harness.state.installations
        harness.step()

    assert harness.answers_by_cause["terminal:1"]


def test_replies_are_held_back_until_bot_account_can_be_fetched() -> None:
    hidden = FaultSchedule(rules=(Rule(ErrorStatus(404), "GET", "/users/", times=10_000),))
    harness = ReplicaHarness(plan=hidden)
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.wait(60_000)
    assert any("GitHub shows no account" in warning for warning in harness.warnings)
    assert harness.list_reply_texts("WAZAA#29") == []

    harness.world.faults = NO_FAULTS
    harness.run_until_idle()
    assert len(harness.list_reply_texts("WAZAA#29")) == 1


def test_alias_and_full_reference_to_same_issue_create_one_link() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "see flu#20 and gerivdb/FLUENCE#20")
    harness.run_until_idle()

    assert harness.list_links() == {("WAZAA#29", "relates", "FLUENCE#20")}
    (record,) = harness.state.links.values()
    assert len(record.proofs) == 1


def test_deleting_repository_removes_its_links() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Depends on FLUENCE#20")
    harness.run_until_idle()
    harness.act(acts.DeleteRepository("anna", RepoName("gerivdb", "FLUENCE")))
    harness.run_until_idle()

    assert harness.list_links(confirmed=False) == set()
    assert harness.state.find_repository_by_name(RepoName("gerivdb", "FLUENCE")) is None
    assert harness.list_roll_up_texts("WAZAA#29") == []


@pytest.mark.parametrize("name", ["mute", "unmute", "doctor"])
def test_thread_only_commands_are_rejected_on_terminal(name: str) -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.propose(Received(TerminalCommandSubmitted("root", (name,))), "terminal:1")
    harness.run_until_idle()

    (answer,) = harness.answers_by_cause["terminal:1"]
    assert isinstance(answer, MistakeNoted)
    assert (answer.kind, answer.command) == (MistakeKind.NO_THREAD, name)
