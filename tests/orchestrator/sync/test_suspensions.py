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
from tests.replica.harness import Village, policy

HOUR = 3_600_000
DAY = 24 * HOUR
SHOP = "partner/Shop#5"


def settled() -> Village:
    village = Village()
    village.flow()
    return village


def suspend(village: Village, account: str = "partner") -> None:
    village.act(acts.Suspend("anna", account))


def unsuspend(village: Village, account: str = "partner") -> None:
    village.act(acts.Unsuspend("anna", account))


def lose_webhooks(village: Village) -> None:
    for hook in village.world.due_webhooks(village.now):
        village.world.delivered(hook, 0, village.now)


def suspended(village: Village) -> set[str]:
    return {one.login for one in village.state.installations.values() if one.suspended}


def calls_there(village: Village, since: int) -> list[Call]:
    """What we would ask of the suspended installation, had we a token."""
    shut = {
        one.id for one in village.world.store.installations.values() if one.suspended is not None
    }
    sent = (effect for effect in village.effects[since:] if isinstance(effect, Call))
    return [call for call in sent if call.installation in shut]


def asked_since(village: Village, entries: int, path: str) -> int:
    return sum(
        isinstance(entry, Requested) and path in entry.path
        for entry in village.world.journal[entries:]
    )


def test_a_suspension_and_its_end_are_known_from_their_webhooks() -> None:
    village = settled()
    suspend(village)
    village.flow()
    assert suspended(village) == {"partner"}

    unsuspend(village)
    village.flow()
    assert suspended(village) == set()


@pytest.mark.parametrize("told", [True, False], ids=["told", "its webhook lost"])
def test_an_item_of_a_suspended_installation_holds_no_thread_up(told: bool) -> None:
    village = settled()
    suspend(village)
    if told:
        village.flow()
    else:
        lose_webhooks(village)
    before = len(village.effects)
    village.say("tom", "WAZAA#29", f"Depends on #31 and {SHOP}6\n\n/ecos status {SHOP}")
    village.wait(60_000)
    assert bool(calls_there(village, before)) is not told, "what is known is not asked in vain"

    assert not village.state.waiting
    assert len(village.said("WAZAA#29")) == 1
    assert village.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_what_is_owed_there_waits_and_is_done_at_the_end_of_the_suspension() -> None:
    village = settled()
    village.say("tom", SHOP, "/ecos help")
    while not village.state.outbox:
        village.step()
    suspend(village)
    village.wait(DAY + HOUR)
    assert village.state.outbox
    assert not any(isinstance(one, Failed) and one.retry_at is None for one in village.payloads())
    assert village.said(SHOP) == []

    unsuspend(village)
    village.flow()
    assert len(village.said(SHOP)) == 1


def test_what_is_owed_there_is_not_tried_in_vain() -> None:
    village = settled()
    village.say("tom", SHOP, "/ecos help")
    while not village.state.outbox:
        village.step()
    suspend(village)
    village.wait(60_000)
    warned, before = len(village.warnings), len(village.world.journal)
    village.wait(6 * HOUR)

    assert len(village.warnings) == warned
    assert asked_since(village, before, "/comments") == 0
    assert asked_since(village, before, "/app/installations") <= 6


@pytest.mark.parametrize("told", [True, False], ids=["told", "its webhook lost"])
def test_what_was_received_from_there_waits_and_is_decided_at_the_end(told: bool) -> None:
    """The comment is in the log before the suspension begins, and GitHub answers nothing about it any more."""
    village = settled()
    village.say("tom", SHOP, "/ecos help")
    while not village.state.waiting:
        village.step()
    suspend(village)
    if not told:
        lose_webhooks(village)
    village.wait(HOUR)
    before = len(village.world.journal)
    village.wait(DAY)
    assert asked_since(village, before, "/collaborators/") == 0
    assert suspended(village) == {"partner"}
    assert village.state.waiting
    assert not any(isinstance(one, Parked) for one in village.payloads())

    unsuspend(village)
    village.flow()
    assert len(village.said(SHOP)) == 1


def test_what_cannot_be_asked_of_its_own_installation_any_more_is_not_taken_to_be_gone() -> None:
    """The suspension begins between the question who speaks and the one what he speaks of."""
    village = settled()
    village.act(acts.OpenIssue("anna", _shop(), "A drawer", ""))
    lose_webhooks(village)
    village.say("tom", SHOP, "Depends on #6")
    before = len(village.world.journal)
    while not asked_since(village, before, "/collaborators/"):
        village.step()
    suspend(village)
    village.wait(HOUR)
    assert village.state.waiting

    unsuspend(village)
    village.flow()
    assert village.links() == {("Shop#5", "depends-on", "Shop#6")}


@pytest.mark.parametrize("owed", ["cause", "action"])
@pytest.mark.parametrize("again", ["suspended", "let in"])
def test_what_waits_survives_the_end_of_the_process_and_is_done_once(owed: str, again: str) -> None:
    """A crash while it waits, and one right after the suspension has ended."""
    village = settled()
    village.say("tom", SHOP, "/ecos help")
    while not (village.state.waiting if owed == "cause" else village.state.outbox):
        village.step()
    (cause,) = village.state.waiting or {one.cause for one in village.state.outbox.values()}
    suspend(village)
    village.wait(HOUR)
    if again == "suspended":
        village.die()
        village.wait(HOUR)
        assert village.state.waiting or village.state.outbox
    unsuspend(village)
    while suspended(village):
        village.step()
    if again == "let in":
        village.die()
    village.flow()

    decided = [one for one in village.payloads() if isinstance(one, Decided) and one.cause == cause]
    assert (len(decided), len(village.said(SHOP))) == (1, 1)


@pytest.mark.parametrize("waits", ["cause", "action"])
def test_the_time_of_a_suspension_is_not_counted_as_an_outage(waits: str) -> None:
    """GitHub stumbles once more right after the suspension, which began while it was being asked."""
    village = settled()
    village.say("tom", SHOP, "/ecos help")
    while not (village.state.waiting if waits == "cause" else village.state.outbox):
        village.step()
    suspend(village)
    lose_webhooks(village)
    village.wait(3 * DAY)
    assert suspended(village) == {"partner"}
    village.world.faults = FaultPlan(rules=(Rule(Status(503), "*", "Shop", times=2),))
    unsuspend(village)
    village.flow()

    assert not village.state.waiting
    assert len(village.said(SHOP)) == 1


def test_without_the_webhook_of_its_end_a_survey_finds_it_within_the_hour() -> None:
    village = settled()
    village.say("tom", SHOP, "/ecos help")
    while not village.state.outbox:
        village.step()
    suspend(village)
    village.wait(60_000)
    unsuspend(village)
    lose_webhooks(village)
    village.wait(HOUR + 60_000)

    assert suspended(village) == set()
    assert len(village.said(SHOP)) == 1


def test_repositories_that_went_meanwhile_are_found_at_its_end() -> None:
    village = settled()
    suspend(village)
    village.flow()
    village.act(acts.DeleteRepository("anna", _shop()))
    assert village.world.idle(), "nobody tells of a suspended installation"
    unsuspend(village)
    village.flow()

    assert village.state.named(_shop()) is None


def _shop() -> RepoName:
    return RepoName("partner", "Shop")


@pytest.mark.parametrize("late", ["suspend", "unsuspend"])
def test_the_later_word_counts_in_whatever_order_it_comes(late: str) -> None:
    village = settled()
    first, second = (unsuspend, suspend) if late == "unsuspend" else (suspend, unsuspend)
    if late == "unsuspend":
        suspend(village)
        village.flow()
        village.now = Instant(village.now + 5_000)
    hooks = _told(village, first)
    village.now = Instant(village.now + 5_000)
    hooks += _told(village, second)
    before = len(village.payloads())
    for hook in reversed(hooks):
        village._doorstep.append(hook)
        village.flow()

    assert suspended(village) == ({"partner"} if second is suspend else set())
    observed = [
        fact.suspended
        for one in village.payloads()[before:]
        if isinstance(one, Decided)
        for fact in one.facts
        if isinstance(fact, InstallationObserved)
    ]
    assert observed == ([True] if second is suspend else [False, True, False])


def _told(village: Village, act: Callable[[Village], None]) -> list[Webhook]:
    act(village)
    return list(village.world.due_webhooks(village.now))


def test_a_start_with_a_suspended_installation_takes_in_the_others() -> None:
    """The first installation to be asked who we are is the one that gives no token."""
    village = Village()
    suspend(village, "gerivdb")
    lose_webhooks(village)
    village.flow()

    assert suspended(village) == {"gerivdb"}
    village.say("tom", SHOP, "/ecos help")
    village.flow()
    assert len(village.said(SHOP)) == 1

    unsuspend(village, "gerivdb")
    village.flow()
    village.say("tom", "WAZAA#29", "Depends on #31\n\n/ecos help")
    village.flow()
    assert len(village.said("WAZAA#29")) == 1
    assert village.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_a_start_with_nothing_but_a_suspended_installation_waits_for_its_end() -> None:
    village = Village(policy=policy(owners=["gerivdb"], adopted=["gerivdb"]))
    suspend(village, "gerivdb")
    lose_webhooks(village)
    village.wait(10_000)
    assert suspended(village) == {"gerivdb"}

    unsuspend(village, "gerivdb")
    village.flow()
    village.say("tom", "WAZAA#29", "/ecos help")
    village.flow()
    assert len(village.said("WAZAA#29")) == 1


def test_an_installation_that_gives_no_token_is_as_good_as_suspended(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The list says that all is well, and then its repositories are not shown: the others are taken in all the same."""
    village = Village()
    store = village.world.store
    (partner,) = [
        one.id for one in store.installations.values() if one.account == store.logins["partner"]
    ]
    lets_in = Port._lets_in

    def lets_others_in(port: Port, installation: InstallationId) -> bool:
        return installation != partner and lets_in(port, installation)

    monkeypatch.setattr(Port, "_lets_in", lets_others_in)
    village.flow()
    assert suspended(village) == {"partner"}
    assert village.state.named(_shop()) is None

    monkeypatch.undo()
    village.wait(HOUR + 60_000)
    assert suspended(village) == set()
    assert village.state.named(_shop()) is not None
