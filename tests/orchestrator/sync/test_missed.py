"""P11: a lost webhook is found in GitHub's delivery list, logged as missed, requested again once, and then
processed.
"""

import pytest

from bot.basics.vocabulary import AttemptId, DeliveryId, Duration, Instant
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.wire import Webhook
from bot.lab.sandbox.world import World
from bot.orchestrator.sync.missed_webhooks import MAX_REDELIVERY_REQUESTS
from bot.record.payload import DeliveryMissed, Received, WebhookDeliveriesReconciled
from bot.replica.assembly import App
from tests.lab.sandbox.client import START
from tests.orchestrator.sync.missed_harness import (
    HOUR,
    LOST,
    MINUTE,
    TALK,
    comment_and_lose_webhook,
    count_redelivery_requests,
    list_entry_kinds,
    list_missed_delivery_keys,
    start_idle_harness,
)
from tests.replica import virtual
from tests.replica.harness import ReplicaHarness, build_seeded_store, build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

DAY = 24 * HOUR


def refuse(harness: ReplicaHarness, status: int) -> str:
    """Somebody writes, and whatever listens at our endpoint answers ``status``; nobody tells us."""
    harness.comment("tom", "WAZAA#29", TALK)
    (hook,) = harness.world.due_webhooks(harness.now)
    harness.world.delivered(hook, status, harness.now)
    return f"{harness.world.store.app.id}:{hook.guid}"


def refuses(self: ReplicaHarness, webhook: Webhook) -> None:
    """Whatever comes, in place of our endpoint."""
    self.world.delivered(webhook, 400, self.now)


def test_lost_webhook_is_detected_redelivered_and_processed() -> None:
    harness = start_idle_harness()
    cause = comment_and_lose_webhook(harness)
    harness.wait(6 * MINUTE)
    harness.run_until_idle()

    assert list_missed_delivery_keys(harness) == [cause]
    assert list_entry_kinds(harness, cause)[:3] == ["delivery-missed", "received", "decided"]
    assert count_redelivery_requests(harness) == 1
    assert not harness.state.missed_deliveries
    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert harness.list_links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_lost_webhook_is_recovered_within_a_minute_of_restart() -> None:
    harness = start_idle_harness()
    cause = comment_and_lose_webhook(harness)
    harness.crash_and_restart()
    harness.wait(MINUTE)

    assert list_missed_delivery_keys(harness) == [cause]
    assert len(harness.list_reply_texts("WAZAA#29")) == 1


@pytest.mark.parametrize("status", [0, 200, 202, 401, 502])
def test_webhook_absent_from_log_counts_as_missed_whatever_its_delivery_status(status: int) -> None:
    harness = start_idle_harness()
    cause = refuse(harness, status)
    harness.wait(6 * MINUTE)
    harness.run_until_idle()

    assert list_missed_delivery_keys(harness) == [cause]
    assert len(harness.list_reply_texts("WAZAA#29")) == 1


def test_no_redelivery_is_requested_when_all_webhooks_arrive() -> None:
    harness = ReplicaHarness()
    for _ in range(5):
        harness.comment("tom", "WAZAA#29", TALK)
        harness.wait(20 * MINUTE)

    assert list_missed_delivery_keys(harness) == []
    assert count_redelivery_requests(harness) == 0


def test_webhook_ignored_by_endpoint_is_not_counted_as_missed() -> None:
    harness = ReplicaHarness(policy=build_test_policy(owners=["gerivdb"], adopted=["gerivdb"]))
    harness.run_until_idle()
    harness.comment("tom", "partner/Shop#5", TALK)
    harness.wait(HOUR)

    assert (list_missed_delivery_keys(harness), count_redelivery_requests(harness)) == ([], 0)


def test_lost_ping_webhook_is_not_counted_as_missed() -> None:
    harness = start_idle_harness()
    harness.world.faults = LOST
    harness.world.ping(harness.now)
    harness.world.faults = FaultSchedule()
    harness.wait(HOUR)

    assert (list_missed_delivery_keys(harness), count_redelivery_requests(harness)) == ([], 0)


def test_webhook_is_not_counted_as_missed_during_grace_period() -> None:
    """It was lost within the grace before the look; the next look finds it."""
    harness = start_idle_harness()
    harness.wait(5 * MINUTE - harness.course.limits.grace // 2)
    comment_and_lose_webhook(harness)
    harness.wait(harness.course.limits.grace)
    assert list_missed_delivery_keys(harness) == []

    harness.wait(5 * MINUTE)
    assert len(list_missed_delivery_keys(harness)) == 1


def test_webhook_arriving_after_being_marked_missed_is_processed_once() -> None:
    harness = start_idle_harness()
    harness.comment("tom", "WAZAA#29", TALK)
    (hook,) = harness.world.due_webhooks(harness.now)
    harness.world.delivered(hook, 0, harness.now)
    while not list_missed_delivery_keys(harness):
        harness.step()
    harness._undelivered_webhooks.append(hook)
    harness.run_until_idle()

    assert not harness.state.missed_deliveries
    assert len(harness.list_reply_texts("WAZAA#29")) == 1


def test_webhook_marked_missed_twice_gets_one_redelivery_request(monkeypatch: pytest.MonkeyPatch) -> None:
    """By the leader of now and by the one before, whose entry was not in the log yet."""
    harness = start_idle_harness()
    cause = refuse(harness, 400)
    monkeypatch.setattr(ReplicaHarness, "receive", refuses)
    while not count_redelivery_requests(harness):
        harness.step()
    harness.propose(harness.state.missed_deliveries[cause], cause)
    harness.wait(MINUTE)

    assert list_missed_delivery_keys(harness) == [cause, cause]
    assert count_redelivery_requests(harness) == 1


def test_missed_marker_for_already_received_webhook_is_cleared_without_second_reply() -> None:
    """The note stands behind what it misses, as when GitHub's answer was long on its way."""
    harness = start_idle_harness()
    harness.comment("tom", "WAZAA#29", TALK)
    (hook,) = harness.world.due_webhooks(harness.now)
    harness._undelivered_webhooks.append(hook)
    harness.run_until_idle()
    cause = f"{harness.world.store.app.id}:{hook.guid}"
    (attempt,) = harness.world.store.deliveries[hook.guid].attempts
    note = DeliveryMissed(DeliveryId(hook.guid), AttemptId(attempt.id), "issue_comment", None, attempt.at)
    harness.propose(note, cause)
    harness.wait(6 * MINUTE)

    assert list_entry_kinds(harness, cause)[-2:] == ["delivery-missed", "reconciled"]
    assert not harness.state.missed_deliveries
    assert len(harness.list_reply_texts("WAZAA#29")) == 1


@pytest.mark.long
def test_many_lost_webhooks_are_found_across_pages_and_fetched_without_redelivery() -> None:
    harness = start_idle_harness()
    causes = [comment_and_lose_webhook(harness, f"Depends on #31, {number}") for number in range(120)]
    harness.wait(2 * HOUR)
    harness.run_until_idle()

    assert sorted(list_missed_delivery_keys(harness)) == sorted(causes)
    assert not harness.state.missed_deliveries
    assert count_redelivery_requests(harness) == 0, "so many are read"


def test_lost_webhook_is_found_when_github_lists_it_minutes_late() -> None:
    harness = start_idle_harness()
    harness.wait(HOUR)
    harness.world.list_deliveries_late(Duration(25 * MINUTE))
    causes = [comment_and_lose_webhook(harness, "/ecos help") for _ in range(4)]
    harness.wait(6 * MINUTE)
    assert len(list_missed_delivery_keys(harness)) < len(causes), "a look has passed over them"

    harness.wait(25 * MINUTE)
    assert sorted(list_missed_delivery_keys(harness)) == sorted(causes)
    assert len(harness.list_reply_texts("WAZAA#29")) == len(causes)


def test_lost_webhook_listed_after_its_period_was_reconciled_is_found_after_restart() -> None:
    harness = start_idle_harness()
    harness.wait(57 * MINUTE)
    harness.world.list_deliveries_late(Duration(29 * MINUTE))
    sent, causes = harness.now, [comment_and_lose_webhook(harness, "/ecos help") for _ in range(4)]
    while harness.state.reconciled_until <= sent:
        harness.step()
    assert len(list_missed_delivery_keys(harness)) < len(causes)
    harness.crash_and_restart()
    harness.wait(HOUR)

    assert len(harness.list_reply_texts("WAZAA#29")) == len(causes)


def test_webhook_payload_is_fetched_when_redelivery_fails(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = start_idle_harness()
    cause = refuse(harness, 503)
    monkeypatch.setattr(ReplicaHarness, "receive", refuses)
    harness.wait(6 * MINUTE)

    assert count_redelivery_requests(harness) == 1
    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert cause not in harness.state.missed_deliveries


def test_unrecoverable_webhook_gets_limited_retries_per_restart_and_is_then_given_up(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    harness = start_idle_harness()
    cause = refuse(harness, 400)
    monkeypatch.setattr(ReplicaHarness, "receive", refuses)
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(404), "GET", r"/deliveries/\d+$", 99),))
    harness.wait(HOUR)
    assert (count_redelivery_requests(harness), len(list_missed_delivery_keys(harness))) == (MAX_REDELIVERY_REQUESTS, 1)
    assert harness.state.missed_deliveries

    harness.crash_and_restart()
    harness.wait(HOUR)
    assert (count_redelivery_requests(harness), len(list_missed_delivery_keys(harness))) == (
        2 * MAX_REDELIVERY_REQUESTS,
        1,
    )

    harness.now = Instant(harness.now + 4 * DAY)
    harness.crash_and_restart()
    harness.wait(HOUR)
    assert cause not in harness.state.missed_deliveries
    assert harness.list_links() == {("WAZAA#29", "depends-on", "WAZAA#31")}, "the comment was read again"


@pytest.mark.parametrize("hours", [1, 60])
def test_webhook_lost_hours_before_restart_is_recovered_at_startup(hours: int) -> None:
    harness = start_idle_harness()
    comment_and_lose_webhook(harness)
    harness.now = Instant(harness.now + hours * HOUR)
    harness.crash_and_restart()
    harness.run_until_idle()
    harness.wait(MINUTE)

    assert len(harness.list_reply_texts("WAZAA#29")) == 1


def test_webhook_older_than_github_retention_is_not_requested() -> None:
    harness = start_idle_harness()
    comment_and_lose_webhook(harness)
    harness.now = Instant(harness.now + 4 * DAY)
    harness.crash_and_restart()
    harness.wait(HOUR)

    assert (list_missed_delivery_keys(harness), count_redelivery_requests(harness)) == ([], 0)


def test_webhook_sent_before_first_start_is_not_counted_as_missed() -> None:
    before = World(build_seeded_store(), LOST)
    where = parse_issue_name("WAZAA#29")
    before.act(acts.Comment("tom", where.repo, where.number, TALK), Instant(START - HOUR))
    harness = ReplicaHarness(store=before.store)
    harness.wait(HOUR)

    assert len(before.store.deliveries) == 1
    assert (list_missed_delivery_keys(harness), count_redelivery_requests(harness)) == ([], 0)


def test_delivery_check_watermark_is_logged_and_reused_after_restart() -> None:
    harness = start_idle_harness()
    harness.wait(3 * HOUR)
    marks = [payload.upto for payload in harness.list_payloads() if isinstance(payload, WebhookDeliveriesReconciled)]
    assert 2 <= len(marks) <= 3
    assert harness.state.reconciled_until == marks[-1]

    before = len(harness.world.journal)
    harness.crash_and_restart()
    harness.wait(MINUTE)
    pages = [
        entry
        for entry in harness.world.journal[before:]
        if isinstance(entry, Requested) and entry.path == "/app/hook/deliveries"
    ]
    assert len(pages) == 2, "the newest, and once more for what was too young then"


def test_missing_deliveries_endpoint_warns_once_and_is_not_polled_again() -> None:
    plan = FaultSchedule(rules=(Rule(ErrorStatus(404), method="GET", path="/app/hook", times=99),))
    harness = ReplicaHarness(plan=plan)
    harness.wait(HOUR)

    assert len([warning for warning in harness.warnings if "deliveries" in warning]) == 1
    assert harness.world.faults.rules[0].times == 98


def test_lost_webhook_is_recovered_despite_502s_from_deliveries_api() -> None:
    harness = start_idle_harness()
    comment_and_lose_webhook(harness)
    harness.world.faults = FaultSchedule(
        rules=(
            Rule(ErrorStatus(502), method="GET", path="/app/hook", times=3),
            Rule(ErrorStatus(502), method="POST", path="/attempts"),
        )
    )
    harness.wait(HOUR)

    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert count_redelivery_requests(harness) == 1, "then it is read"
    assert [type(payload) for payload in harness.list_payloads()].count(Received) > 0


@pytest.mark.long
@pytest.mark.parametrize(("host", "fetched"), [("github.com", 0), ("ghes.example", 1)])
def test_lookback_for_lost_webhooks_matches_retention_of_github_host(
    host: str, fetched: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Github.com keeps them for three days, an Enterprise Server for seven."""
    monkeypatch.setattr(virtual, "App", lambda id_: App(id_, f"https://{host}", host))
    harness = start_idle_harness()
    comment_and_lose_webhook(harness)
    away = Rule(ErrorStatus(502), "GET", "/hook/deliveries$", times=10**6)
    harness.world.faults = FaultSchedule(rules=(away,))
    harness.wait(5 * DAY)
    harness.world.faults = FaultSchedule()
    harness.wait(HOUR)

    assert len(list_missed_delivery_keys(harness)) == fetched
    assert len(harness.list_reply_texts("WAZAA#29")) == 1
