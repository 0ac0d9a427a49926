"""A suspended installation can do nothing, and holds nobody else up; what it owes waits, and is done once it may."""

from collections.abc import Callable

import pytest

from bot.github.port import Call
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.wire import Webhook
from bot.record.fact import InstallationObserved
from bot.record.payload import Decided, Failed, Parked
from bot.vocabulary import InstallationId, Instant, RepoName
from tests.replica.harness import ReplicaHarness, policy

HOUR = 3_600_000
DAY = 24 * HOUR
SHOP = "partner/Shop#5"


def settled() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.flow()
    return harness


def suspend(harness: ReplicaHarness, account: str = "partner") -> None:
    harness.act(acts.Suspend("anna", account))


def unsuspend(harness: ReplicaHarness, account: str = "partner") -> None:
    harness.act(acts.Unsuspend("anna", account))


def lose_webhooks(harness: ReplicaHarness) -> None:
    for hook in harness.world.due_webhooks(harness.now):
        harness.world.delivered(hook, 0, harness.now)


def suspended(harness: ReplicaHarness) -> set[str]:
    return {one.login for one in harness.state.installations.values() if one.suspended}


def calls_there(harness: ReplicaHarness, since: int) -> list[Call]:
    """What we would ask of the suspended installation, had we a token."""
    shut = {
        one.id for one in harness.world.store.installations.values() if one.suspended is not None
    }
    sent = (effect for effect in harness.effects[since:] if isinstance(effect, Call))
    return [call for call in sent if call.installation in shut]


def asked_since(harness: ReplicaHarness, entries: int, path: str) -> int:
    return sum(
        isinstance(entry, Requested) and path in entry.path
        for entry in harness.world.journal[entries:]
    )


def test_a_suspension_and_its_end_are_known_from_their_webhooks() -> None:
    harness = settled()
    suspend(harness)
    harness.flow()
    assert suspended(harness) == {"partner"}

    unsuspend(harness)
    harness.flow()
    assert suspended(harness) == set()


@pytest.mark.parametrize("told", [True, False], ids=["told", "its webhook lost"])
def test_an_item_of_a_suspended_installation_holds_no_thread_up(told: bool) -> None:
    harness = settled()
    suspend(harness)
    if told:
        harness.flow()
    else:
        lose_webhooks(harness)
    before = len(harness.effects)
    harness.say("tom", "WAZAA#29", f"Depends on #31 and {SHOP}6\n\n/ecos status {SHOP}")
    harness.wait(60_000)
    assert bool(calls_there(harness, before)) is not told, "what is known is not asked in vain"

    assert not harness.state.waiting
    assert len(harness.said("WAZAA#29")) == 1
    assert harness.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_what_is_owed_there_waits_and_is_done_at_the_end_of_the_suspension() -> None:
    harness = settled()
    harness.say("tom", SHOP, "/ecos help")
    while not harness.state.outbox:
        harness.step()
    suspend(harness)
    harness.wait(DAY + HOUR)
    assert harness.state.outbox
    assert not any(isinstance(one, Failed) and one.retry_at is None for one in harness.payloads())
    assert harness.said(SHOP) == []

    unsuspend(harness)
    harness.flow()
    assert len(harness.said(SHOP)) == 1


def test_what_is_owed_there_is_not_tried_in_vain() -> None:
    harness = settled()
    harness.say("tom", SHOP, "/ecos help")
    while not harness.state.outbox:
        harness.step()
    suspend(harness)
    harness.wait(60_000)
    warned, before = len(harness.warnings), len(harness.world.journal)
    harness.wait(6 * HOUR)

    assert len(harness.warnings) == warned
    assert asked_since(harness, before, "/comments") == 0
    assert asked_since(harness, before, "/app/installations") <= 6


@pytest.mark.parametrize("told", [True, False], ids=["told", "its webhook lost"])
def test_what_was_received_from_there_waits_and_is_decided_at_the_end(told: bool) -> None:
    """The comment is in the log before the suspension begins, and GitHub answers nothing about it any more."""
    harness = settled()
    harness.say("tom", SHOP, "/ecos help")
    while not harness.state.waiting:
        harness.step()
    suspend(harness)
    if not told:
        lose_webhooks(harness)
    harness.wait(HOUR)
    before = len(harness.world.journal)
    harness.wait(DAY)
    assert asked_since(harness, before, "/collaborators/") == 0
    assert suspended(harness) == {"partner"}
    assert harness.state.waiting
    assert not any(isinstance(one, Parked) for one in harness.payloads())

    unsuspend(harness)
    harness.flow()
    assert len(harness.said(SHOP)) == 1


def test_what_cannot_be_asked_of_its_own_installation_any_more_is_not_taken_to_be_gone() -> None:
    """The suspension begins between the question who speaks and the one what he speaks of."""
    harness = settled()
    harness.act(acts.OpenIssue("anna", _shop(), "A drawer", ""))
    lose_webhooks(harness)
    harness.say("tom", SHOP, "Depends on #6")
    before = len(harness.world.journal)
    while not asked_since(harness, before, "/collaborators/"):
        harness.step()
    suspend(harness)
    harness.wait(HOUR)
    assert harness.state.waiting

    unsuspend(harness)
    harness.flow()
    assert harness.links() == {("Shop#5", "depends-on", "Shop#6")}


@pytest.mark.parametrize("owed", ["cause", "action"])
@pytest.mark.parametrize("again", ["suspended", "let in"])
def test_what_waits_survives_the_end_of_the_process_and_is_done_once(owed: str, again: str) -> None:
    """A crash while it waits, and one right after the suspension has ended."""
    harness = settled()
    harness.say("tom", SHOP, "/ecos help")
    while not (harness.state.waiting if owed == "cause" else harness.state.outbox):
        harness.step()
    (cause,) = harness.state.waiting or {one.cause for one in harness.state.outbox.values()}
    suspend(harness)
    harness.wait(HOUR)
    if again == "suspended":
        harness.die()
        harness.wait(HOUR)
        assert harness.state.waiting or harness.state.outbox
    unsuspend(harness)
    while suspended(harness):
        harness.step()
    if again == "let in":
        harness.die()
    harness.flow()

    decided = [one for one in harness.payloads() if isinstance(one, Decided) and one.cause == cause]
    assert (len(decided), len(harness.said(SHOP))) == (1, 1)


@pytest.mark.parametrize("waits", ["cause", "action"])
def test_the_time_of_a_suspension_is_not_counted_as_an_outage(waits: str) -> None:
    """GitHub stumbles once more right after the suspension, which began while it was being asked."""
    harness = settled()
    harness.say("tom", SHOP, "/ecos help")
    while not (harness.state.waiting if waits == "cause" else harness.state.outbox):
        harness.step()
    suspend(harness)
    lose_webhooks(harness)
    harness.wait(3 * DAY)
    assert suspended(harness) == {"partner"}
    harness.world.faults = FaultPlan(rules=(Rule(Status(503), "*", "Shop", times=2),))
    unsuspend(harness)
    harness.flow()

    assert not harness.state.waiting
    assert len(harness.said(SHOP)) == 1


def test_without_the_webhook_of_its_end_a_survey_finds_it_within_the_hour() -> None:
    harness = settled()
    harness.say("tom", SHOP, "/ecos help")
    while not harness.state.outbox:
        harness.step()
    suspend(harness)
    harness.wait(60_000)
    unsuspend(harness)
    lose_webhooks(harness)
    harness.wait(HOUR + 60_000)

    assert suspended(harness) == set()
    assert len(harness.said(SHOP)) == 1


def test_repositories_that_went_meanwhile_are_found_at_its_end() -> None:
    harness = settled()
    suspend(harness)
    harness.flow()
    harness.act(acts.DeleteRepository("anna", _shop()))
    assert harness.world.idle(), "nobody tells of a suspended installation"
    unsuspend(harness)
    harness.flow()

    assert harness.state.find_repository_by_name(_shop()) is None


def _shop() -> RepoName:
    return RepoName("partner", "Shop")


@pytest.mark.parametrize("late", ["suspend", "unsuspend"])
def test_the_later_word_counts_in_whatever_order_it_comes(late: str) -> None:
    harness = settled()
    first, second = (unsuspend, suspend) if late == "unsuspend" else (suspend, unsuspend)
    if late == "unsuspend":
        suspend(harness)
        harness.flow()
        harness.now = Instant(harness.now + 5_000)
    hooks = _told(harness, first)
    harness.now = Instant(harness.now + 5_000)
    hooks += _told(harness, second)
    before = len(harness.payloads())
    for hook in reversed(hooks):
        harness._doorstep.append(hook)
        harness.flow()

    assert suspended(harness) == ({"partner"} if second is suspend else set())
    observed = [
        fact.suspended
        for one in harness.payloads()[before:]
        if isinstance(one, Decided)
        for fact in one.facts
        if isinstance(fact, InstallationObserved)
    ]
    assert observed == ([True] if second is suspend else [False, True, False])


def _told(harness: ReplicaHarness, act: Callable[[ReplicaHarness], None]) -> list[Webhook]:
    act(harness)
    return list(harness.world.due_webhooks(harness.now))


def test_a_start_with_a_suspended_installation_takes_in_the_others() -> None:
    """The first installation to be asked who we are is the one that gives no token."""
    harness = ReplicaHarness()
    suspend(harness, "gerivdb")
    lose_webhooks(harness)
    harness.flow()

    assert suspended(harness) == {"gerivdb"}
    harness.say("tom", SHOP, "/ecos help")
    harness.flow()
    assert len(harness.said(SHOP)) == 1

    unsuspend(harness, "gerivdb")
    harness.flow()
    harness.say("tom", "WAZAA#29", "Depends on #31\n\n/ecos help")
    harness.flow()
    assert len(harness.said("WAZAA#29")) == 1
    assert harness.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_a_start_with_nothing_but_a_suspended_installation_waits_for_its_end() -> None:
    harness = ReplicaHarness(policy=policy(owners=["gerivdb"], adopted=["gerivdb"]))
    suspend(harness, "gerivdb")
    lose_webhooks(harness)
    harness.wait(10_000)
    assert suspended(harness) == {"gerivdb"}

    unsuspend(harness, "gerivdb")
    harness.flow()
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.flow()
    assert len(harness.said("WAZAA#29")) == 1


def test_an_installation_that_gives_no_token_is_as_good_as_suspended(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The list says that all is well, and then its repositories are not shown: the others are taken in all the same."""
    harness = ReplicaHarness()
    store = harness.world.store
    (partner,) = [
        one.id for one in store.installations.values() if one.account == store.logins["partner"]
    ]
    lets_in = Port._lets_in

    def lets_others_in(port: Port, installation: InstallationId) -> bool:
        return installation != partner and lets_in(port, installation)

    monkeypatch.setattr(Port, "_lets_in", lets_others_in)
    harness.flow()
    assert suspended(harness) == {"partner"}
    assert harness.state.find_repository_by_name(_shop()) is None

    monkeypatch.undo()
    harness.wait(HOUR + 60_000)
    assert suspended(harness) == set()
    assert harness.state.find_repository_by_name(_shop()) is not None
