"""P11: a webhook that was lost is found in GitHub's own list, noted, asked for once, and heals what was noted."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status, WebhookRates
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.wire import Webhook
from bot.lab.sandbox.world import World
from bot.orchestrator.sync.catch_up import TRIES
from bot.record.payload import DeliveryMissed, Received, Reconciled
from bot.replica import App
from bot.vocabulary import AttemptId, DeliveryId, Duration, Instant
from tests.lab.sandbox.client import START
from tests.replica import virtual
from tests.replica.harness import Village, place, policy, village_store

MINUTE = 60_000
HOUR = 60 * MINUTE
DAY = 24 * HOUR
LOST = FaultPlan(webhooks=WebhookRates(dropped=1.0))
TALK = "Depends on #31\n\n/ecos help"


def settled() -> Village:
    village = Village()
    village.flow()
    return village


def lose(village: Village, text: str = TALK, where: str = "WAZAA#29") -> str:
    """Somebody writes and the webhook never comes; the key that it would have had."""
    before = set(village.world.store.deliveries)
    village.world.faults = LOST
    village.say("tom", where, text)
    village.world.faults = FaultPlan()
    (guid,) = set(village.world.store.deliveries) - before
    return f"{village.world.store.app.id}:{guid}"


def refuse(village: Village, status: int) -> str:
    """Somebody writes, and whoever stands at our door answers ``status``; nobody tells us."""
    village.say("tom", "WAZAA#29", TALK)
    (hook,) = village.world.due_webhooks(village.now)
    village.world.delivered(hook, status, village.now)
    return f"{village.world.store.app.id}:{hook.guid}"


def refuses(self: Village, webhook: Webhook) -> None:
    """Whatever comes, in place of our door."""
    self.world.delivered(webhook, 400, self.now)


def missed(village: Village) -> list[str]:
    return [one.entry.key for one in village.history.read() if one.entry.kind == "delivery-missed"]


def asked(village: Village) -> int:
    """How often GitHub was asked to send something again."""
    return sum(
        isinstance(entry, Requested) and entry.method == "POST" and "/attempts" in entry.path
        for entry in village.world.journal
    )


def life(village: Village, cause: str) -> list[str]:
    return [one.entry.kind for one in village.history.by_key(cause)]


def test_a_lost_webhook_is_found_noted_asked_for_and_done_as_any_other() -> None:
    village = settled()
    cause = lose(village)
    village.wait(6 * MINUTE)
    village.flow()

    assert missed(village) == [cause]
    assert life(village, cause)[:3] == ["delivery-missed", "received", "decided"]
    assert asked(village) == 1
    assert not village.state.missed
    assert len(village.said("WAZAA#29")) == 1
    assert village.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}


def test_what_is_lost_while_the_bot_is_down_is_found_within_a_minute() -> None:
    village = settled()
    cause = lose(village)
    village.die()
    village.wait(MINUTE)

    assert missed(village) == [cause]
    assert len(village.said("WAZAA#29")) == 1


@pytest.mark.parametrize("status", [0, 200, 202, 401, 502])
def test_whatever_github_was_answered_only_what_is_in_the_log_has_come(status: int) -> None:
    village = settled()
    cause = refuse(village, status)
    village.wait(6 * MINUTE)
    village.flow()

    assert missed(village) == [cause]
    assert len(village.said("WAZAA#29")) == 1


def test_nothing_is_asked_for_while_nothing_is_missing() -> None:
    village = Village()
    for _ in range(5):
        village.say("tom", "WAZAA#29", TALK)
        village.wait(20 * MINUTE)

    assert missed(village) == []
    assert asked(village) == 0


def test_what_our_own_door_found_to_be_nothing_to_us_is_not_missing() -> None:
    village = Village(policy=policy(owners=["gerivdb"], adopted=["gerivdb"]))
    village.flow()
    village.say("tom", "partner/Shop#5", TALK)
    village.wait(HOUR)

    assert (missed(village), asked(village)) == ([], 0)


def test_a_lost_event_that_means_nothing_to_us_is_not_missing() -> None:
    village = settled()
    village.world.faults = LOST
    village.world.ping(village.now)
    village.world.faults = FaultPlan()
    village.wait(HOUR)

    assert (missed(village), asked(village)) == ([], 0)


def test_one_that_is_on_its_way_is_not_asked_for() -> None:
    """It was lost within the grace before the look; the next look finds it."""
    village = settled()
    village.wait(5 * MINUTE - village.course.limits.grace // 2)
    lose(village)
    village.wait(village.course.limits.grace)
    assert missed(village) == []

    village.wait(5 * MINUTE)
    assert len(missed(village)) == 1


def test_one_that_comes_by_itself_after_it_was_noted_is_decided_once() -> None:
    village = settled()
    village.say("tom", "WAZAA#29", TALK)
    (hook,) = village.world.due_webhooks(village.now)
    village.world.delivered(hook, 0, village.now)
    while not missed(village):
        village.step()
    village._doorstep.append(hook)
    village.flow()

    assert not village.state.missed
    assert len(village.said("WAZAA#29")) == 1


def test_one_that_is_noted_twice_is_asked_for_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """By the leader of now and by the one before, whose entry was not in the log yet."""
    village = settled()
    cause = refuse(village, 400)
    monkeypatch.setattr(Village, "receive", refuses)
    while not asked(village):
        village.step()
    village.propose(village.state.missed[cause], cause)
    village.wait(MINUTE)

    assert missed(village) == [cause, cause]
    assert asked(village) == 1


def test_one_that_had_come_when_it_was_noted_is_not_asked_for() -> None:
    """The note stands behind what it misses, as when GitHub's answer was long on its way."""
    village = settled()
    village.say("tom", "WAZAA#29", TALK)
    (hook,) = village.world.due_webhooks(village.now)
    village._doorstep.append(hook)
    village.flow()
    cause = f"{village.world.store.app.id}:{hook.guid}"
    (attempt,) = village.world.store.deliveries[hook.guid].attempts
    note = DeliveryMissed(
        DeliveryId(hook.guid), AttemptId(attempt.id), "issue_comment", None, attempt.at
    )
    village.propose(note, cause)
    village.wait(6 * MINUTE)

    assert life(village, cause)[-2:] == ["delivery-missed", "reconciled"]
    assert not village.state.missed
    assert len(village.said("WAZAA#29")) == 1


def test_the_end_of_a_day_away_is_found_over_many_pages() -> None:
    village = settled()
    causes = [lose(village, f"Depends on #31, {number}") for number in range(120)]
    village.wait(2 * HOUR)
    village.flow()

    assert sorted(missed(village)) == sorted(causes)
    assert not village.state.missed
    assert asked(village) == 0, "so many are read"


def test_one_that_github_lists_minutes_late_is_found() -> None:
    village = settled()
    village.wait(HOUR)
    village.world.list_deliveries_late(Duration(25 * MINUTE))
    causes = [lose(village, "/ecos help") for _ in range(4)]
    village.wait(6 * MINUTE)
    assert len(missed(village)) < len(causes), "a look has passed over them"

    village.wait(25 * MINUTE)
    assert sorted(missed(village)) == sorted(causes)
    assert len(village.said("WAZAA#29")) == len(causes)


def test_one_that_is_listed_after_the_log_says_that_its_time_is_checked_is_found() -> None:
    village = settled()
    village.wait(57 * MINUTE)
    village.world.list_deliveries_late(Duration(29 * MINUTE))
    sent, causes = village.now, [lose(village, "/ecos help") for _ in range(4)]
    while village.state.reconciled <= sent:
        village.step()
    assert len(missed(village)) < len(causes)
    village.die()
    village.wait(HOUR)

    assert len(village.said("WAZAA#29")) == len(causes)


def test_one_that_fails_when_it_comes_again_is_read(monkeypatch: pytest.MonkeyPatch) -> None:
    village = settled()
    cause = refuse(village, 503)
    monkeypatch.setattr(Village, "receive", refuses)
    village.wait(6 * MINUTE)

    assert asked(village) == 1
    assert len(village.said("WAZAA#29")) == 1
    assert cause not in village.state.missed


def test_one_that_neither_comes_nor_can_be_read_is_asked_for_some_times_a_term_and_given_up(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    village = settled()
    cause = refuse(village, 400)
    monkeypatch.setattr(Village, "receive", refuses)
    village.world.faults = FaultPlan(rules=(Rule(Status(404), "GET", r"/deliveries/\d+$", 99),))
    village.wait(HOUR)
    assert (asked(village), len(missed(village))) == (TRIES, 1)
    assert village.state.missed

    village.die()
    village.wait(HOUR)
    assert (asked(village), len(missed(village))) == (2 * TRIES, 1)

    village.now = Instant(village.now + 4 * DAY)
    village.die()
    village.wait(HOUR)
    assert cause not in village.state.missed
    assert village.links() == {("WAZAA#29", "depends-on", "WAZAA#31")}, "the comment was read again"


@pytest.mark.parametrize("hours", [1, 60])
def test_what_was_lost_while_the_process_was_away_is_found_at_its_start(hours: int) -> None:
    village = settled()
    lose(village)
    village.now = Instant(village.now + hours * HOUR)
    village.die()
    village.flow()
    village.wait(MINUTE)

    assert len(village.said("WAZAA#29")) == 1


def test_what_github_keeps_no_more_is_not_asked_for() -> None:
    village = settled()
    lose(village)
    village.now = Instant(village.now + 4 * DAY)
    village.die()
    village.wait(HOUR)

    assert (missed(village), asked(village)) == ([], 0)


def test_what_was_sent_before_the_log_began_is_not_ours_to_miss() -> None:
    before = World(village_store(), LOST)
    where = place("WAZAA#29")
    before.act(acts.Comment("tom", where.repo, where.number, TALK), Instant(START - HOUR))
    village = Village(store=before.store)
    village.wait(HOUR)

    assert len(before.store.deliveries) == 1
    assert (missed(village), asked(village)) == ([], 0)


def test_how_far_we_looked_is_in_the_log_and_survives() -> None:
    village = settled()
    village.wait(3 * HOUR)
    marks = [one.upto for one in village.payloads() if isinstance(one, Reconciled)]
    assert 2 <= len(marks) <= 3
    assert village.state.reconciled == marks[-1]

    before = len(village.world.journal)
    village.die()
    village.wait(MINUTE)
    pages = [
        entry
        for entry in village.world.journal[before:]
        if isinstance(entry, Requested) and entry.path == "/app/hook/deliveries"
    ]
    assert len(pages) == 2, "the newest, and once more for what was too young then"


def test_a_github_without_such_a_list_costs_one_warning_and_no_more_calls() -> None:
    plan = FaultPlan(rules=(Rule(Status(404), method="GET", path="/app/hook", times=99),))
    village = Village(plan=plan)
    village.wait(HOUR)

    assert len([one for one in village.warnings if "deliveries" in one]) == 1
    assert village.world.faults.rules[0].times == 98


def test_github_away_is_asked_again_and_loses_nothing() -> None:
    village = settled()
    lose(village)
    village.world.faults = FaultPlan(
        rules=(
            Rule(Status(502), method="GET", path="/app/hook", times=3),
            Rule(Status(502), method="POST", path="/attempts"),
        )
    )
    village.wait(HOUR)

    assert len(village.said("WAZAA#29")) == 1
    assert asked(village) == 1, "then it is read"
    assert [type(one) for one in village.payloads()].count(Received) > 0


@pytest.mark.parametrize(("host", "replies"), [("github.com", 0), ("ghes.example", 1)])
def test_lost_webhooks_are_looked_for_as_long_as_that_github_keeps_them(
    host: str, replies: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Github.com keeps them for three days, an Enterprise Server for seven."""
    monkeypatch.setattr(virtual, "App", lambda id_: App(id_, f"https://{host}", host))
    village = settled()
    lose(village)
    away = Rule(Status(502), "GET", "/hook/deliveries$", times=10**6)
    village.world.faults = FaultPlan(rules=(away,))
    village.wait(5 * DAY)
    village.world.faults = FaultPlan()
    village.wait(HOUR)

    assert len(village.said("WAZAA#29")) == replies
