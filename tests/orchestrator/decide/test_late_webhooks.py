"""A webhook that comes after newer ones undoes nothing, and one that comes again after a restore is answered once."""

from copy import deepcopy

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.wire import Webhook
from bot.log.history import Change
from bot.vocabulary import Index, RepoName, Visibility
from tests.orchestrator.sync.test_missed import HOUR, MINUTE, settled
from tests.replica.harness import ReplicaHarness, place

SHOP, FLUENCE = RepoName("partner", "Shop"), RepoName("gerivdb", "FLUENCE")
WAZAA = RepoName("gerivdb", "WAZAA")
LEAVES = {
    "deselected": (acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)), "FLUENCE#20"),
    "deleted": (acts.DeleteRepository("anna", FLUENCE), "FLUENCE#20"),
    "uninstalled": (acts.Uninstall("anna", "partner"), "partner/Shop#5"),
}


def held(harness: ReplicaHarness) -> list[Webhook]:
    """The webhooks that are due. They come only when the test says so."""
    return harness.world.due_webhooks(harness.now)


def let_come(harness: ReplicaHarness, hooks: list[Webhook]) -> None:
    for hook in hooks:
        harness.receive(hook)
    harness.flow()


def known(harness: ReplicaHarness) -> tuple[object, ...]:
    state = harness.state
    return dict(state.installations), dict(state.repositories), dict(state.items)


@pytest.mark.parametrize(("act", "where"), LEAVES.values(), ids=LEAVES)
def test_a_late_webhook_does_not_bring_back_what_left(act: acts.Act, where: str) -> None:
    harness = settled()
    harness.say("anna", where, "Late words. Depends on gerivdb/WAZAA#31\n\n/ecos help")
    late = held(harness)
    harness.act(act)
    harness.flow()
    before = known(harness)
    let_come(harness, late)
    harness.wait(MINUTE)

    assert known(harness) == before
    assert not harness.state.waiting
    (text,) = (one for one, words in harness.words.items() if words.startswith("Late words"))
    assert harness.history.get_text(text) is None


def test_a_late_webhook_of_an_installation_does_not_bring_it_back() -> None:
    harness = settled()
    harness.act(acts.Uninstall("anna", "partner"))
    harness.flow()
    before = known(harness)
    harness.act(acts.Install("anna", "partner"))
    late = held(harness)
    harness.act(acts.Uninstall("anna", "partner"))
    harness.flow()
    let_come(harness, late)

    assert known(harness) == before


@pytest.mark.parametrize("last", [(WAZAA,), (WAZAA, FLUENCE)], ids=["removed", "added"])
def test_the_last_choice_of_repositories_counts_in_any_order_of_its_webhooks(
    last: tuple[RepoName, ...],
) -> None:
    harness = settled()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", last))
    harness.flow()
    other = (WAZAA,) if FLUENCE in last else (WAZAA, FLUENCE)
    harness.act(acts.ChooseRepositories("anna", "gerivdb", other))
    late = held(harness)
    harness.act(acts.ChooseRepositories("anna", "gerivdb", last))
    harness.flow()
    let_come(harness, late)

    assert (harness.state.find_repository_by_name(FLUENCE) is not None) is (FLUENCE in last)


def test_a_command_in_a_repository_that_returned_may_come_before_the_news_of_that() -> None:
    harness = settled()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)))
    harness.flow()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA, FLUENCE)))
    held(harness)
    harness.say("anna", "FLUENCE#20", "/ecos help")
    harness.wait(MINUTE)

    assert len(harness.said("FLUENCE#20")) == 1


def test_a_command_behind_the_late_news_of_a_removal_is_answered() -> None:
    harness = settled()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)))
    late = held(harness)
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA, FLUENCE)))
    harness.flow()
    harness.say("anna", "FLUENCE#20", "/ecos help")
    let_come(harness, [*late, *held(harness)])
    harness.wait(MINUTE)

    assert len(harness.said("FLUENCE#20")) == 1


def test_a_late_webhook_holds_up_no_other_while_surveys_fail() -> None:
    harness = settled()
    harness.say("anna", "FLUENCE#20", "Late words")
    late = held(harness)
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)))
    harness.flow()
    harness.world.faults = FaultPlan(rules=(Rule(Status(502), "GET", "/app/installations$", 1000),))
    for hook in late:
        harness.receive(hook)
    harness.say("anna", "WAZAA#31", "/ecos help")
    harness.wait(MINUTE)

    assert len(harness.said("WAZAA#31")) == 1


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("order", [(3, 0, 1, 2), (3, 2, 1, 0), (2, 3, 1, 0)])
@pytest.mark.parametrize("closed", [False, True])
def test_since_when_an_issue_has_its_state_does_not_depend_on_the_order_of_webhooks(
    closed: bool, order: tuple[int, ...]
) -> None:
    """Three changes of its state, an hour apart, then a comment."""
    harness, ref, hooks = settled(), place("FLUENCE#20"), []
    close, reopen = (one("anna", ref.repo, 20) for one in (acts.CloseIssue, acts.ReopenIssue))
    if not closed:
        harness.act(close)
    for act in (close, reopen, close) if closed else (reopen, close, reopen):
        harness.wait(HOUR)
        harness.act(act)
        hooks += held(harness)
    last = harness.now - harness.now % 1000
    harness.wait(HOUR)
    harness.say("anna", "FLUENCE#20", "A remark")
    hooks += held(harness)
    for nth in order:
        let_come(harness, [hooks[nth]])

    assert harness.state.since[harness.id("FLUENCE#20")] == last


@pytest.mark.parametrize("backed_up", ["nothing", "received", "decided"])
def test_after_a_restore_a_command_is_not_answered_again(backed_up: str) -> None:
    """``backed_up``: the last entry of the command that the backup has."""
    harness = settled()
    harness.wait(MINUTE)
    before = harness.history.get_head().index
    harness.say("anna", "WAZAA#31", "/ecos status")

    def kinds() -> set[str]:
        return {"nothing", *(one.entry.kind for one in harness.history.read(Index(before)))}

    while backed_up not in kinds():
        harness.step()
    backup = deepcopy(harness.history)
    backup.write(Change(cut_after=backup.get_head().index))
    harness.wait(HOUR)
    answered = harness.said("WAZAA#31")
    harness.history = backup
    harness.die()
    harness.wait(HOUR)

    assert "done" in kinds()
    assert len(answered) == 1
    assert harness.said("WAZAA#31") == answered


def test_a_reply_that_is_found_after_a_restore_goes_when_what_it_names_is_hidden() -> None:
    harness = settled()
    harness.say("anna", "WAZAA#31", "Uses FLUENCE#20")
    harness.wait(MINUTE)
    backup = deepcopy(harness.history)
    backup.write(Change(cut_after=backup.get_head().index))
    harness.say("anna", "WAZAA#31", "/ecos status")
    harness.wait(HOUR)
    harness.history = backup
    harness.die()
    harness.wait(HOUR)
    (reply,) = harness.said("WAZAA#31")
    harness.act(acts.ChangeVisibility("anna", FLUENCE, Visibility.PRIVATE))
    harness.wait(HOUR)

    assert "FLUENCE" in reply
    assert not harness.said("WAZAA#31")
