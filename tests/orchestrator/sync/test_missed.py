"""P11: a webhook that was lost is found in GitHub's own list, noted, asked for once, and heals what was noted."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status, WebhookRates
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.wire import Webhook
from bot.lab.sandbox.world import World
from bot.orchestrator.sync.catch_up import MAX_REDELIVERY_REQUESTS
from bot.record.payload import DeliveryMissed, Received, Reconciled
from bot.replica import App
from bot.vocabulary import AttemptId, DeliveryId, Duration, Instant
from tests.lab.sandbox.client import START
from tests.replica import virtual
from tests.replica.harness import ReplicaHarness, place, policy, seeded_store

MINUTE = 60_000
HOUR = 60 * MINUTE
DAY = 24 * HOUR
LOST = FaultPlan(webhooks=WebhookRates(dropped=1.0))
TALK = "Depends on #31\n\n/ecos help"


def settled() -> ReplicaHarness:
    harness = ReplicaHarness()
    harness.flow()
    return harness


def lose(harness: ReplicaHarness, text: str = TALK, where: str = "WAZAA#29") -> str:
    """Somebody writes and the webhook never comes; the key that it would have had."""
    before = set(harness.world.store.deliveries)
    harness.world.faults = LOST
    harness.say("tom", where, text)
    harness.world.faults = FaultPlan()
    (guid,) = set(harness.world.store.deliveries) - before
    return f"{harness.world.store.app.id}:{guid}"


def refuse(harness: ReplicaHarness, status: int) -> str:
    """Somebody writes, and whatever listens at our endpoint answers ``status``; nobody tells us."""
    harness.say("tom", "WAZAA#29", TALK)
    (hook,) = harness.world.due_webhooks(harness.now)
    harness.world.delivered(hook, status, harness.now)
    return f"{harness.world.store.app.id}:{hook.guid}"


def refuses(self: ReplicaHarness, webhook: Webhook) -> None:
    """Whatever comes, in place of our endpoint."""
    self.world.delivered(webhook, 400, self.now)


def missed(harness: ReplicaHarness) -> list[str]:
    return [one.entry.key for one in harness.history.read() if one.entry.kind == "delivery-missed"]


def asked(harness: ReplicaHarness) -> int:
    """How often GitHub was asked to send something again."""
    return sum(
        isinstance(entry, Requested) and entry.method == "POST" and "/attempts" in entry.path
        for entry in harness.world.journal
    )


def life(harness: ReplicaHarness, cause: str) -> list[str]:
    return [one.entry.kind for one in harness.history.find_entries_by_key(cause)]


def test_a_lost_webhook_is_found_noted_asked_for_and_done_as_any_other() -> None:
    harness = settled()
    cause = lose(harness)
    harness.wait(6 * MINUTE)
    harness.flow()

    assert missed(harness) == [cause]
    assert life(harness, cause)[:3] == ["delivery-missed", "received", "decided"]
    assert asked(harness) == 1
    assert not harness.state.missed
    assert len(harness.said("WAZAA#29")) == 1
    assert harness.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_what_is_lost_while_the_bot_is_down_is_found_within_a_minute() -> None:
    harness = settled()
    cause = lose(harness)
    harness.die()
    harness.wait(MINUTE)

    assert missed(harness) == [cause]
    assert len(harness.said("WAZAA#29")) == 1


@pytest.mark.parametrize("status", [0, 200, 202, 401, 502])
def test_whatever_github_was_answered_only_what_is_in_the_log_has_come(status: int) -> None:
    harness = settled()
    cause = refuse(harness, status)
    harness.wait(6 * MINUTE)
    harness.flow()

    assert missed(harness) == [cause]
    assert len(harness.said("WAZAA#29")) == 1


def test_nothing_is_asked_for_while_nothing_is_missing() -> None:
    harness = ReplicaHarness()
    for _ in range(5):
        harness.say("tom", "WAZAA#29", TALK)
        harness.wait(20 * MINUTE)

    assert missed(harness) == []
    assert asked(harness) == 0


def test_what_our_own_door_found_to_be_nothing_to_us_is_not_missing() -> None:
    harness = ReplicaHarness(policy=policy(owners=["gerivdb"], adopted=["gerivdb"]))
    harness.flow()
    harness.say("tom", "partner/Shop#5", TALK)
    harness.wait(HOUR)

    assert (missed(harness), asked(harness)) == ([], 0)


def test_a_lost_event_that_means_nothing_to_us_is_not_missing() -> None:
    harness = settled()
    harness.world.faults = LOST
    harness.world.ping(harness.now)
    harness.world.faults = FaultPlan()
    harness.wait(HOUR)

    assert (missed(harness), asked(harness)) == ([], 0)


def test_one_that_is_on_its_way_is_not_asked_for() -> None:
    """It was lost within the grace before the look; the next look finds it."""
    harness = settled()
    harness.wait(5 * MINUTE - harness.course.limits.grace // 2)
    lose(harness)
    harness.wait(harness.course.limits.grace)
    assert missed(harness) == []

    harness.wait(5 * MINUTE)
    assert len(missed(harness)) == 1


def test_one_that_comes_by_itself_after_it_was_noted_is_decided_once() -> None:
    harness = settled()
    harness.say("tom", "WAZAA#29", TALK)
    (hook,) = harness.world.due_webhooks(harness.now)
    harness.world.delivered(hook, 0, harness.now)
    while not missed(harness):
        harness.step()
    harness._doorstep.append(hook)
    harness.flow()

    assert not harness.state.missed
    assert len(harness.said("WAZAA#29")) == 1


def test_one_that_is_noted_twice_is_asked_for_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """By the leader of now and by the one before, whose entry was not in the log yet."""
    harness = settled()
    cause = refuse(harness, 400)
    monkeypatch.setattr(ReplicaHarness, "receive", refuses)
    while not asked(harness):
        harness.step()
    harness.propose(harness.state.missed[cause], cause)
    harness.wait(MINUTE)

    assert missed(harness) == [cause, cause]
    assert asked(harness) == 1


def test_one_that_had_come_when_it_was_noted_is_not_asked_for() -> None:
    """The note stands behind what it misses, as when GitHub's answer was long on its way."""
    harness = settled()
    harness.say("tom", "WAZAA#29", TALK)
    (hook,) = harness.world.due_webhooks(harness.now)
    harness._doorstep.append(hook)
    harness.flow()
    cause = f"{harness.world.store.app.id}:{hook.guid}"
    (attempt,) = harness.world.store.deliveries[hook.guid].attempts
    note = DeliveryMissed(
        DeliveryId(hook.guid), AttemptId(attempt.id), "issue_comment", None, attempt.at
    )
    harness.propose(note, cause)
    harness.wait(6 * MINUTE)

    assert life(harness, cause)[-2:] == ["delivery-missed", "reconciled"]
    assert not harness.state.missed
    assert len(harness.said("WAZAA#29")) == 1


def test_the_end_of_a_day_away_is_found_over_many_pages() -> None:
    harness = settled()
    causes = [lose(harness, f"Depends on #31, {number}") for number in range(120)]
    harness.wait(2 * HOUR)
    harness.flow()

    assert sorted(missed(harness)) == sorted(causes)
    assert not harness.state.missed
    assert asked(harness) == 0, "so many are read"


def test_one_that_github_lists_minutes_late_is_found() -> None:
    harness = settled()
    harness.wait(HOUR)
    harness.world.list_deliveries_late(Duration(25 * MINUTE))
    causes = [lose(harness, "/ecos help") for _ in range(4)]
    harness.wait(6 * MINUTE)
    assert len(missed(harness)) < len(causes), "a look has passed over them"

    harness.wait(25 * MINUTE)
    assert sorted(missed(harness)) == sorted(causes)
    assert len(harness.said("WAZAA#29")) == len(causes)


def test_one_that_is_listed_after_the_log_says_that_its_time_is_checked_is_found() -> None:
    harness = settled()
    harness.wait(57 * MINUTE)
    harness.world.list_deliveries_late(Duration(29 * MINUTE))
    sent, causes = harness.now, [lose(harness, "/ecos help") for _ in range(4)]
    while harness.state.reconciled <= sent:
        harness.step()
    assert len(missed(harness)) < len(causes)
    harness.die()
    harness.wait(HOUR)

    assert len(harness.said("WAZAA#29")) == len(causes)


def test_one_that_fails_when_it_comes_again_is_read(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = settled()
    cause = refuse(harness, 503)
    monkeypatch.setattr(ReplicaHarness, "receive", refuses)
    harness.wait(6 * MINUTE)

    assert asked(harness) == 1
    assert len(harness.said("WAZAA#29")) == 1
    assert cause not in harness.state.missed


def test_one_that_neither_comes_nor_can_be_read_is_asked_for_some_times_a_term_and_given_up(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    harness = settled()
    cause = refuse(harness, 400)
    monkeypatch.setattr(ReplicaHarness, "receive", refuses)
    harness.world.faults = FaultPlan(rules=(Rule(Status(404), "GET", r"/deliveries/\d+$", 99),))
    harness.wait(HOUR)
    assert (asked(harness), len(missed(harness))) == (MAX_REDELIVERY_REQUESTS, 1)
    assert harness.state.missed

    harness.die()
    harness.wait(HOUR)
    assert (asked(harness), len(missed(harness))) == (2 * MAX_REDELIVERY_REQUESTS, 1)

    harness.now = Instant(harness.now + 4 * DAY)
    harness.die()
    harness.wait(HOUR)
    assert cause not in harness.state.missed
    assert harness.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}, "the comment was read again"


@pytest.mark.parametrize("hours", [1, 60])
def test_what_was_lost_while_the_process_was_away_is_found_at_its_start(hours: int) -> None:
    harness = settled()
    lose(harness)
    harness.now = Instant(harness.now + hours * HOUR)
    harness.die()
    harness.flow()
    harness.wait(MINUTE)

    assert len(harness.said("WAZAA#29")) == 1


def test_what_github_keeps_no_more_is_not_asked_for() -> None:
    harness = settled()
    lose(harness)
    harness.now = Instant(harness.now + 4 * DAY)
    harness.die()
    harness.wait(HOUR)

    assert (missed(harness), asked(harness)) == ([], 0)


def test_what_was_sent_before_the_log_began_is_not_ours_to_miss() -> None:
    before = World(seeded_store(), LOST)
    where = place("WAZAA#29")
    before.act(acts.Comment("tom", where.repo, where.number, TALK), Instant(START - HOUR))
    harness = ReplicaHarness(store=before.store)
    harness.wait(HOUR)

    assert len(before.store.deliveries) == 1
    assert (missed(harness), asked(harness)) == ([], 0)


def test_how_far_we_looked_is_in_the_log_and_survives() -> None:
    harness = settled()
    harness.wait(3 * HOUR)
    marks = [one.upto for one in harness.payloads() if isinstance(one, Reconciled)]
    assert 2 <= len(marks) <= 3
    assert harness.state.reconciled == marks[-1]

    before = len(harness.world.journal)
    harness.die()
    harness.wait(MINUTE)
    pages = [
        entry
        for entry in harness.world.journal[before:]
        if isinstance(entry, Requested) and entry.path == "/app/hook/deliveries"
    ]
    assert len(pages) == 2, "the newest, and once more for what was too young then"


def test_a_github_without_such_a_list_costs_one_warning_and_no_more_calls() -> None:
    plan = FaultPlan(rules=(Rule(Status(404), method="GET", path="/app/hook", times=99),))
    harness = ReplicaHarness(plan=plan)
    harness.wait(HOUR)

    assert len([one for one in harness.warnings if "deliveries" in one]) == 1
    assert harness.world.faults.rules[0].times == 98


def test_github_away_is_asked_again_and_loses_nothing() -> None:
    harness = settled()
    lose(harness)
    harness.world.faults = FaultPlan(
        rules=(
            Rule(Status(502), method="GET", path="/app/hook", times=3),
            Rule(Status(502), method="POST", path="/attempts"),
        )
    )
    harness.wait(HOUR)

    assert len(harness.said("WAZAA#29")) == 1
    assert asked(harness) == 1, "then it is read"
    assert [type(one) for one in harness.payloads()].count(Received) > 0


@pytest.mark.parametrize(("host", "fetched"), [("github.com", 0), ("ghes.example", 1)])
def test_lost_webhooks_are_looked_for_as_long_as_that_github_keeps_them(
    host: str, fetched: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Github.com keeps them for three days, an Enterprise Server for seven."""
    monkeypatch.setattr(virtual, "App", lambda id_: App(id_, f"https://{host}", host))
    harness = settled()
    lose(harness)
    away = Rule(Status(502), "GET", "/hook/deliveries$", times=10**6)
    harness.world.faults = FaultPlan(rules=(away,))
    harness.wait(5 * DAY)
    harness.world.faults = FaultPlan()
    harness.wait(HOUR)

    assert len(missed(harness)) == fetched
    assert len(harness.said("WAZAA#29")) == 1
