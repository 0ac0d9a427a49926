"""A webhook that comes after newer ones undoes nothing, and one that comes again after a restore is answered once."""

from copy import deepcopy

import pytest

from bot.basics.vocabulary import Index, RepoName, Visibility
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.wire import Webhook
from bot.log.history import Change
from tests.orchestrator.sync.missed_harness import HOUR, MINUTE, start_idle_harness
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow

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
    harness.run_until_idle()


def known(harness: ReplicaHarness) -> tuple[object, ...]:
    state = harness.state
    return dict(state.installations), dict(state.repositories), dict(state.items)


@pytest.mark.parametrize(("act", "where"), LEAVES.values(), ids=LEAVES)
def test_late_webhook_does_not_restore_removed_repository_or_installation(act: acts.Act, where: str) -> None:
    harness = start_idle_harness()
    harness.comment("anna", where, "Late words. Depends on gerivdb/WAZAA#31\n\n/ecos help")
    late = held(harness)
    harness.act(act)
    harness.run_until_idle()
    before = known(harness)
    let_come(harness, late)
    harness.wait(MINUTE)

    assert known(harness) == before
    assert not harness.state.waiting_causes
    (text,) = (text_id for text_id, words in harness.proposed_texts.items() if words.startswith("Late words"))
    assert harness.history.get_text(text) is None


def test_late_install_webhook_does_not_restore_removed_installation() -> None:
    harness = start_idle_harness()
    harness.act(acts.Uninstall("anna", "partner"))
    harness.run_until_idle()
    before = known(harness)
    harness.act(acts.Install("anna", "partner"))
    late = held(harness)
    harness.act(acts.Uninstall("anna", "partner"))
    harness.run_until_idle()
    let_come(harness, late)

    assert known(harness) == before


@pytest.mark.parametrize("last", [(WAZAA,), (WAZAA, FLUENCE)], ids=["removed", "added"])
def test_latest_repository_selection_wins_when_webhooks_are_out_of_order(last: tuple[RepoName, ...]) -> None:
    harness = start_idle_harness()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", last))
    harness.run_until_idle()
    other = (WAZAA,) if FLUENCE in last else (WAZAA, FLUENCE)
    harness.act(acts.ChooseRepositories("anna", "gerivdb", other))
    late = held(harness)
    harness.act(acts.ChooseRepositories("anna", "gerivdb", last))
    harness.run_until_idle()
    let_come(harness, late)

    assert (harness.state.find_repository_by_name(FLUENCE) is not None) is (FLUENCE in last)


def test_command_in_readded_repository_is_answered_before_the_added_webhook_arrives() -> None:
    harness = start_idle_harness()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)))
    harness.run_until_idle()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA, FLUENCE)))
    held(harness)
    harness.comment("anna", "FLUENCE#20", "/ecos help")
    harness.wait(MINUTE)

    assert len(harness.list_reply_texts("FLUENCE#20")) == 1


def test_command_is_answered_after_stale_repository_removed_webhook() -> None:
    harness = start_idle_harness()
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)))
    late = held(harness)
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA, FLUENCE)))
    harness.run_until_idle()
    harness.comment("anna", "FLUENCE#20", "/ecos help")
    let_come(harness, [*late, *held(harness)])
    harness.wait(MINUTE)

    assert len(harness.list_reply_texts("FLUENCE#20")) == 1


def test_late_webhook_does_not_block_other_events_while_listing_installations_fails() -> None:
    harness = start_idle_harness()
    harness.comment("anna", "FLUENCE#20", "Late words")
    late = held(harness)
    harness.act(acts.ChooseRepositories("anna", "gerivdb", (WAZAA,)))
    harness.run_until_idle()
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "GET", "/app/installations$", 1000),))
    for hook in late:
        harness.receive(hook)
    harness.comment("anna", "WAZAA#31", "/ecos help")
    harness.wait(MINUTE)

    assert len(harness.list_reply_texts("WAZAA#31")) == 1


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("order", [(3, 0, 1, 2), (3, 2, 1, 0), (2, 3, 1, 0)])
@pytest.mark.parametrize("closed", [False, True])
def test_time_of_last_issue_state_change_is_independent_of_webhook_order(closed: bool, order: tuple[int, ...]) -> None:
    """Three changes of its state, an hour apart, then a comment."""
    harness, ref, hooks = start_idle_harness(), parse_issue_name("FLUENCE#20"), []
    close, reopen = (act_type("anna", ref.repo, 20) for act_type in (acts.CloseIssue, acts.ReopenIssue))
    if not closed:
        harness.act(close)
    for act in (close, reopen, close) if closed else (reopen, close, reopen):
        harness.wait(HOUR)
        harness.act(act)
        hooks += held(harness)
    last = harness.now - harness.now % 1000
    harness.wait(HOUR)
    harness.comment("anna", "FLUENCE#20", "A remark")
    hooks += held(harness)
    for nth in order:
        let_come(harness, [hooks[nth]])

    assert harness.state.in_state_since[harness.get_item_id("FLUENCE#20")] == last


@pytest.mark.parametrize("backed_up", ["nothing", "received", "decided"])
def test_command_is_not_answered_again_after_backup_restore(backed_up: str) -> None:
    """``backed_up``: the last entry of the command that the backup has."""
    harness = start_idle_harness()
    harness.wait(MINUTE)
    before = harness.history.get_head().index
    harness.comment("anna", "WAZAA#31", "/ecos status")

    def kinds() -> set[str]:
        return {"nothing", *(committed.entry.kind for committed in harness.history.read(Index(before)))}

    while backed_up not in kinds():
        harness.step()
    backup = deepcopy(harness.history)
    backup.write(Change(cut_after=backup.get_head().index))
    harness.wait(HOUR)
    answered = harness.list_reply_texts("WAZAA#31")
    harness.history = backup
    harness.crash_and_restart()
    harness.wait(HOUR)

    assert "done" in kinds()
    assert len(answered) == 1
    assert harness.list_reply_texts("WAZAA#31") == answered


def test_reply_found_after_backup_restore_is_deleted_when_named_repository_goes_private() -> None:
    harness = start_idle_harness()
    harness.comment("anna", "WAZAA#31", "Uses FLUENCE#20")
    harness.wait(MINUTE)
    backup = deepcopy(harness.history)
    backup.write(Change(cut_after=backup.get_head().index))
    harness.comment("anna", "WAZAA#31", "/ecos status")
    harness.wait(HOUR)
    harness.history = backup
    harness.crash_and_restart()
    harness.wait(HOUR)
    (reply,) = harness.list_reply_texts("WAZAA#31")
    harness.act(acts.ChangeVisibility("anna", FLUENCE, Visibility.PRIVATE))
    harness.wait(HOUR)

    assert "FLUENCE" in reply
    assert not harness.list_reply_texts("WAZAA#31")
