"""A suspended installation blocks no other one. Its pending events and actions wait until it is unsuspended."""

from collections.abc import Callable

import pytest

from bot.basics.vocabulary import InstallationId, Instant, RepoName
from bot.github.port import Call
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.wire import Webhook
from bot.record.fact import InstallationObserved
from bot.record.payload import Decided, Failed, Parked
from tests.replica.harness import ReplicaHarness, build_test_policy

pytestmark = pytest.mark.slow

HOUR = 3_600_000
DAY = 24 * HOUR
SHOP = "partner/Shop#5"


def settled() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.run_until_idle()
    return harness


def suspend(harness: ReplicaHarness, account: str = "partner") -> None:
    harness.act(acts.Suspend("anna", account))


def unsuspend(harness: ReplicaHarness, account: str = "partner") -> None:
    harness.act(acts.Unsuspend("anna", account))


def lose_webhooks(harness: ReplicaHarness) -> None:
    for hook in harness.world.due_webhooks(harness.now):
        harness.world.delivered(hook, 0, harness.now)


def suspended(harness: ReplicaHarness) -> set[str]:
    return {installation.login for installation in harness.state.installations.values() if installation.suspended}


def calls_there(harness: ReplicaHarness, since: int) -> list[Call]:
    """What we would ask of the suspended installation, had we a token."""
    shut = {
        installation.id
        for installation in harness.world.store.installations.values()
        if installation.suspended is not None
    }
    sent = (effect for effect in harness.effects[since:] if isinstance(effect, Call))
    return [call for call in sent if call.installation in shut]


def asked_since(harness: ReplicaHarness, entries: int, path: str) -> int:
    return sum(isinstance(entry, Requested) and path in entry.path for entry in harness.world.journal[entries:])


def test_suspend_and_unsuspend_webhooks_update_installation_state() -> None:
    harness = settled()
    suspend(harness)
    harness.run_until_idle()
    assert suspended(harness) == {"partner"}

    unsuspend(harness)
    harness.run_until_idle()
    assert suspended(harness) == set()


@pytest.mark.parametrize("told", [True, False], ids=["told", "its webhook lost"])
def test_reference_to_issue_of_suspended_installation_does_not_block_reply(told: bool) -> None:
    harness = settled()
    suspend(harness)
    if told:
        harness.run_until_idle()
    else:
        lose_webhooks(harness)
    before = len(harness.effects)
    harness.comment("tom", "WAZAA#29", f"Depends on #31 and {SHOP}6\n\n/ecos status {SHOP}")
    harness.wait(60_000)
    assert bool(calls_there(harness, before)) is not told, "what is known is not asked in vain"

    assert not harness.state.waiting_causes
    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert harness.list_links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_pending_reply_waits_during_suspension_and_is_posted_after_unsuspend() -> None:
    harness = settled()
    harness.comment("tom", SHOP, "/ecos help")
    while not harness.state.outbox:
        harness.step()
    suspend(harness)
    harness.wait(DAY + HOUR)
    assert harness.state.outbox
    assert not any(isinstance(payload, Failed) and payload.retry_at is None for payload in harness.list_payloads())
    assert harness.list_reply_texts(SHOP) == []

    unsuspend(harness)
    harness.run_until_idle()
    assert len(harness.list_reply_texts(SHOP)) == 1


def test_pending_reply_is_not_retried_during_suspension() -> None:
    harness = settled()
    harness.comment("tom", SHOP, "/ecos help")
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
def test_received_event_waits_during_suspension_and_is_decided_after_unsuspend(told: bool) -> None:
    """The comment is in the log before the suspension begins, and GitHub answers nothing about it any more."""
    harness = settled()
    harness.comment("tom", SHOP, "/ecos help")
    while not harness.state.waiting_causes:
        harness.step()
    suspend(harness)
    if not told:
        lose_webhooks(harness)
    harness.wait(HOUR)
    before = len(harness.world.journal)
    harness.wait(DAY)
    assert asked_since(harness, before, "/collaborators/") == 0
    assert suspended(harness) == {"partner"}
    assert harness.state.waiting_causes
    assert not any(isinstance(payload, Parked) for payload in harness.list_payloads())

    unsuspend(harness)
    harness.run_until_idle()
    assert len(harness.list_reply_texts(SHOP)) == 1


def test_issue_lookup_interrupted_by_suspension_is_not_treated_as_not_found() -> None:
    """The suspension begins between the question who speaks and the one what he speaks of."""
    harness = settled()
    harness.act(acts.OpenIssue("anna", _shop(), "A drawer", ""))
    lose_webhooks(harness)
    harness.comment("tom", SHOP, "Depends on #6")
    before = len(harness.world.journal)
    while not asked_since(harness, before, "/collaborators/"):
        harness.step()
    suspend(harness)
    harness.wait(HOUR)
    assert harness.state.waiting_causes

    unsuspend(harness)
    harness.run_until_idle()
    assert harness.list_links() == {("Shop#5", "depends-on", "Shop#6")}


@pytest.mark.parametrize("owed", ["cause", "action"])
@pytest.mark.parametrize("again", ["suspended", "let in"])
def test_work_pending_during_suspension_survives_crash_and_runs_once(owed: str, again: str) -> None:
    """A crash while it waits, and one right after the suspension has ended."""
    harness = settled()
    harness.comment("tom", SHOP, "/ecos help")
    while not (harness.state.waiting_causes if owed == "cause" else harness.state.outbox):
        harness.step()
    (cause,) = harness.state.waiting_causes or {pending.cause for pending in harness.state.outbox.values()}
    suspend(harness)
    harness.wait(HOUR)
    if again == "suspended":
        harness.crash_and_restart()
        harness.wait(HOUR)
        assert harness.state.waiting_causes or harness.state.outbox
    unsuspend(harness)
    while suspended(harness):
        harness.step()
    if again == "let in":
        harness.crash_and_restart()
    harness.run_until_idle()

    decided = [
        payload for payload in harness.list_payloads() if isinstance(payload, Decided) and payload.cause == cause
    ]
    assert (len(decided), len(harness.list_reply_texts(SHOP))) == (1, 1)


@pytest.mark.long
@pytest.mark.parametrize("waits", ["cause", "action"])
def test_suspension_time_does_not_count_toward_outage_limit(waits: str) -> None:
    """GitHub stumbles once more right after the suspension, which began while it was being asked."""
    harness = settled()
    harness.comment("tom", SHOP, "/ecos help")
    while not (harness.state.waiting_causes if waits == "cause" else harness.state.outbox):
        harness.step()
    suspend(harness)
    lose_webhooks(harness)
    harness.wait(3 * DAY)
    assert suspended(harness) == {"partner"}
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(503), "*", "Shop", times=2),))
    unsuspend(harness)
    harness.run_until_idle()

    assert not harness.state.waiting_causes
    assert len(harness.list_reply_texts(SHOP)) == 1


def test_unsuspend_is_detected_within_an_hour_when_its_webhook_is_lost() -> None:
    harness = settled()
    harness.comment("tom", SHOP, "/ecos help")
    while not harness.state.outbox:
        harness.step()
    suspend(harness)
    harness.wait(60_000)
    unsuspend(harness)
    lose_webhooks(harness)
    harness.wait(HOUR + 60_000)

    assert suspended(harness) == set()
    assert len(harness.list_reply_texts(SHOP)) == 1


def test_repository_deleted_during_suspension_is_dropped_after_unsuspend() -> None:
    harness = settled()
    suspend(harness)
    harness.run_until_idle()
    harness.act(acts.DeleteRepository("anna", _shop()))
    assert harness.world.idle(), "nobody tells of a suspended installation"
    unsuspend(harness)
    harness.run_until_idle()

    assert harness.state.find_repository_by_name(_shop()) is None


def _shop() -> RepoName:
    return RepoName("partner", "Shop")


@pytest.mark.parametrize("late", ["suspend", "unsuspend"])
def test_newer_of_suspend_and_unsuspend_wins_when_webhooks_are_reordered(late: str) -> None:
    harness = settled()
    first, second = (unsuspend, suspend) if late == "unsuspend" else (suspend, unsuspend)
    if late == "unsuspend":
        suspend(harness)
        harness.run_until_idle()
        harness.now = Instant(harness.now + 5_000)
    hooks = _told(harness, first)
    harness.now = Instant(harness.now + 5_000)
    hooks += _told(harness, second)
    before = len(harness.list_payloads())
    for hook in reversed(hooks):
        harness._undelivered_webhooks.append(hook)
        harness.run_until_idle()

    assert suspended(harness) == ({"partner"} if second is suspend else set())
    observed = [
        fact.suspended
        for payload in harness.list_payloads()[before:]
        if isinstance(payload, Decided)
        for fact in payload.facts
        if isinstance(fact, InstallationObserved)
    ]
    assert observed == ([True] if second is suspend else [False, True, False])


def _told(harness: ReplicaHarness, act: Callable[[ReplicaHarness], None]) -> list[Webhook]:
    act(harness)
    return list(harness.world.due_webhooks(harness.now))


def test_startup_with_one_suspended_installation_still_serves_the_others() -> None:
    """The first installation to be asked who we are is the one that gives no token."""
    harness = ReplicaHarness()
    suspend(harness, "gerivdb")
    lose_webhooks(harness)
    harness.run_until_idle()

    assert suspended(harness) == {"gerivdb"}
    harness.comment("tom", SHOP, "/ecos help")
    harness.run_until_idle()
    assert len(harness.list_reply_texts(SHOP)) == 1

    unsuspend(harness, "gerivdb")
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Depends on #31\n\n/ecos help")
    harness.run_until_idle()
    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert harness.list_links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_startup_with_only_a_suspended_installation_works_after_unsuspend() -> None:
    harness = ReplicaHarness(policy=build_test_policy(owners=["gerivdb"], adopted=["gerivdb"]))
    suspend(harness, "gerivdb")
    lose_webhooks(harness)
    harness.wait(10_000)
    assert suspended(harness) == {"gerivdb"}

    unsuspend(harness, "gerivdb")
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.run_until_idle()
    assert len(harness.list_reply_texts("WAZAA#29")) == 1


def test_installation_that_is_denied_a_token_is_treated_as_suspended(monkeypatch: pytest.MonkeyPatch) -> None:
    """The list says that all is well, and then its repositories are not shown: the others are taken in all the same."""
    harness = ReplicaHarness()
    store = harness.world.store
    (partner,) = [
        candidate.id for candidate in store.installations.values() if candidate.account == store.logins["partner"]
    ]
    lets_in = Port._lets_in

    def lets_others_in(port: Port, installation: InstallationId) -> bool:
        return installation != partner and lets_in(port, installation)

    monkeypatch.setattr(Port, "_lets_in", lets_others_in)
    harness.run_until_idle()
    assert suspended(harness) == {"partner"}
    assert harness.state.find_repository_by_name(_shop()) is None

    monkeypatch.undo()
    harness.wait(HOUR + 60_000)
    assert suspended(harness) == set()
    assert harness.state.find_repository_by_name(_shop()) is not None
