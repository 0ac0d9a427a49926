"""A webhook that comes after newer ones undoes nothing, and one that comes again after a restore is answered once."""

from copy import deepcopy

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.wire import Webhook
from bot.log.history import Change
from bot.vocabulary import Index, RepoName, Visibility
from tests.orchestrator.sync.test_missed import HOUR, MINUTE, settled
from tests.replica.harness import Village, place

SHOP, FLUENCE = RepoName("partner", "Shop"), RepoName("gerivdb", "FLUENCE")
WAZAA = RepoName("gerivdb", "WAZAA")
LEAVES = {
    "deselected": (acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)), "FLUENCE#20"),
    "deleted": (acts.DeleteRepository("anna", FLUENCE), "FLUENCE#20"),
    "uninstalled": (acts.Uninstall("anna", "partner"), "partner/Shop#5"),
}


def held(village: Village) -> list[Webhook]:
    """The webhooks that are due. They come only when the test says so."""
    return village.world.due_webhooks(village.now)


def let_come(village: Village, hooks: list[Webhook]) -> None:
    for hook in hooks:
        village.receive(hook)
    village.flow()


def known(village: Village) -> tuple[object, ...]:
    state = village.state
    return dict(state.installations), dict(state.repositories), dict(state.items)


@pytest.mark.parametrize(("act", "where"), LEAVES.values(), ids=LEAVES)
def test_a_late_webhook_does_not_bring_back_what_left(act: acts.Act, where: str) -> None:
    village = settled()
    village.say("anna", where, "Late words. Depends on gerivdb/WAZAA#31\n\n/ecos help")
    late = held(village)
    village.act(act)
    village.flow()
    before = known(village)
    let_come(village, late)
    village.wait(MINUTE)

    assert known(village) == before
    assert not village.state.waiting
    (text,) = (one for one, words in village.words.items() if words.startswith("Late words"))
    assert village.history.text(text) is None


def test_a_late_webhook_of_an_installation_does_not_bring_it_back() -> None:
    village = settled()
    village.act(acts.Uninstall("anna", "partner"))
    village.flow()
    before = known(village)
    village.act(acts.Install("anna", "partner"))
    late = held(village)
    village.act(acts.Uninstall("anna", "partner"))
    village.flow()
    let_come(village, late)

    assert known(village) == before


@pytest.mark.parametrize("last", [(WAZAA,), (WAZAA, FLUENCE)], ids=["removed", "added"])
def test_the_last_choice_of_repositories_counts_in_any_order_of_its_webhooks(
    last: tuple[RepoName, ...],
) -> None:
    village = settled()
    village.act(acts.ChooseRepositories("anna", "gerivdb", last))
    village.flow()
    other = (WAZAA,) if FLUENCE in last else (WAZAA, FLUENCE)
    village.act(acts.ChooseRepositories("anna", "gerivdb", other))
    late = held(village)
    village.act(acts.ChooseRepositories("anna", "gerivdb", last))
    village.flow()
    let_come(village, late)

    assert (village.state.named(FLUENCE) is not None) is (FLUENCE in last)


def test_a_command_in_a_repository_that_returned_may_come_before_the_news_of_that() -> None:
    village = settled()
    village.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)))
    village.flow()
    village.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA, FLUENCE)))
    held(village)
    village.say("anna", "FLUENCE#20", "/ecos help")
    village.wait(MINUTE)

    assert len(village.said("FLUENCE#20")) == 1


def test_a_command_behind_the_late_news_of_a_removal_is_answered() -> None:
    village = settled()
    village.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)))
    late = held(village)
    village.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA, FLUENCE)))
    village.flow()
    village.say("anna", "FLUENCE#20", "/ecos help")
    let_come(village, [*late, *held(village)])
    village.wait(MINUTE)

    assert len(village.said("FLUENCE#20")) == 1


def test_a_late_webhook_holds_up_no_other_while_surveys_fail() -> None:
    village = settled()
    village.say("anna", "FLUENCE#20", "Late words")
    late = held(village)
    village.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)))
    village.flow()
    village.world.faults = FaultPlan(rules=(Rule(Status(502), "GET", "/app/installations$", 1000),))
    for hook in late:
        village.receive(hook)
    village.say("anna", "WAZAA#31", "/ecos help")
    village.wait(MINUTE)

    assert len(village.said("WAZAA#31")) == 1


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("order", [(3, 0, 1, 2), (3, 2, 1, 0), (2, 3, 1, 0)])
@pytest.mark.parametrize("closed", [False, True])
def test_since_when_an_issue_has_its_state_does_not_depend_on_the_order_of_webhooks(
    closed: bool, order: tuple[int, ...]
) -> None:
    """Three changes of its state, an hour apart, then a comment."""
    village, ref, hooks = settled(), place("FLUENCE#20"), []
    close, reopen = (one("anna", ref.repo, 20) for one in (acts.CloseIssue, acts.ReopenIssue))
    if not closed:
        village.act(close)
    for act in (close, reopen, close) if closed else (reopen, close, reopen):
        village.wait(HOUR)
        village.act(act)
        hooks += held(village)
    last = village.now - village.now % 1000
    village.wait(HOUR)
    village.say("anna", "FLUENCE#20", "A remark")
    hooks += held(village)
    for nth in order:
        let_come(village, [hooks[nth]])

    assert village.state.since[village.id("FLUENCE#20")] == last


@pytest.mark.parametrize("backed_up", ["nothing", "received", "decided"])
def test_after_a_restore_a_command_is_not_answered_again(backed_up: str) -> None:
    """``backed_up``: the last entry of the command that the backup has."""
    village = settled()
    village.wait(MINUTE)
    before = village.history.head().index
    village.say("anna", "WAZAA#31", "/ecos status")

    def kinds() -> set[str]:
        return {"nothing", *(one.entry.kind for one in village.history.read(Index(before)))}

    while backed_up not in kinds():
        village.step()
    backup = deepcopy(village.history)
    backup.write(Change(cut_after=backup.head().index))
    village.wait(HOUR)
    answered = village.said("WAZAA#31")
    village.history = backup
    village.die()
    village.wait(HOUR)

    assert "done" in kinds()
    assert len(answered) == 1
    assert village.said("WAZAA#31") == answered


def test_a_reply_that_is_found_after_a_restore_goes_when_what_it_names_is_hidden() -> None:
    village = settled()
    village.say("anna", "WAZAA#31", "Uses FLUENCE#20")
    village.wait(MINUTE)
    backup = deepcopy(village.history)
    backup.write(Change(cut_after=backup.head().index))
    village.say("anna", "WAZAA#31", "/ecos status")
    village.wait(HOUR)
    village.history = backup
    village.die()
    village.wait(HOUR)
    (reply,) = village.said("WAZAA#31")
    village.act(acts.ChangeVisibility("anna", FLUENCE, Visibility.PRIVATE))
    village.wait(HOUR)

    assert "FLUENCE" in reply
    assert not village.said("WAZAA#31")
