"""How soon polling answers, and what it costs, with 200 repositories in virtual time. ``-s`` shows the figures."""

from bisect import bisect_left
from copy import replace
from functools import cache

import pytest
import yaml

from bot.basics.vocabulary import DAY, HOUR, Instant, ItemState, RepoId, RepoName
from bot.features.upkeep.polling import pacing
from bot.features.upkeep.polling.schedule import MAX_OTHER_LISTS, compute_poll_schedules, limit_request_rate
from bot.github.limits import MINUTE
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.store import Store
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.runner_api import runs
from tests.features.agents.claims.harness import AgentHarness
from tests.features.upkeep.polling.harness import POLL_ROUND_MS, PollingHarness
from tests.replica.harness import build_seeded_store, build_test_policy
from tests.replica.virtual import SimulatedProcess, SimulationSettings
from tests.runner_calls import EVERYBODY

REPOSITORIES = 200
NOW = Instant(100 * DAY)
WAYS = pytest.mark.parametrize("user", ["gerivdb", None], ids=["token", "App"])


@pytest.mark.parametrize("count", [1, 22, 200, 1_000])
@pytest.mark.parametrize("age", [0, 2 * DAY])
def test_polling_schedule_stays_within_the_per_minute_request_budget(count: int, age: int) -> None:
    pace = PollingSettings()
    changed = {RepoId(number): Instant(NOW - age - number) for number in range(count)}
    turns = compute_poll_schedules(changed, pace, NOW)
    rate = sum(MINUTE / t.items + MAX_OTHER_LISTS * MINUTE / t.others for t in turns.values())
    assert rate <= pace.per_minute
    assert (turns[RepoId(0)].items == pace.active) is (age == 0)
    assert count > REPOSITORIES or max(t.items for t in turns.values()) <= pace.quiet


def test_active_repository_is_polled_at_the_slow_rate_once_the_budget_is_used_up() -> None:
    pace = PollingSettings()
    assert compute_poll_schedules({RepoId(1): NOW}, pace, NOW, is_saving_requests=True)[RepoId(1)].items == pace.quiet


@pytest.mark.slow
def test_polling_slows_down_after_its_hourly_request_budget(monkeypatch: pytest.MonkeyPatch) -> None:
    def count_requests(budget: int) -> int:
        monkeypatch.setattr(pacing, "MAX_COUNTED_REQUESTS_PER_HOUR", budget)
        harness = PollingHarness()
        harness.comment("anna", "WAZAA#29", "Hello")
        start = harness.catch_up().now
        harness.wait(2 * POLL_ROUND_MS)
        return len(harness.requests(start))

    assert count_requests(budget=1) < count_requests(budget=1_500)


@cache
def _account() -> Store:
    """One person's repositories, each with four issues and a pull request."""
    items = [
        {"number": number, "by": "gerivdb", "title": f"Item {number}", "pull": number == 5} for number in range(1, 6)
    ]
    repositories = {
        f"gerivdb/r{number}": {"visibility": "public", "issues": [dict(item) for item in items]}
        for number in range(REPOSITORIES)
    }
    act = {"at": "2026-03-02T09:00:00Z", "by": "gerivdb", "comment": "r0#1", "body": "not played"}
    ecosystem = {"app": "ecos", "owners": {"gerivdb": {"kind": "user"}}, "users": {}, "repositories": repositories}
    story = {"name": "many", "ecosystem": ecosystem, "acts": [act], "expect": []}
    return build_seeded_store(yaml.safe_dump(story, sort_keys=False))


def _started(user: str | None) -> PollingHarness:
    chosen = build_test_policy(owners=["gerivdb"], adopted=["gerivdb"], repositories={}, master_issues=["gerivdb/r0#1"])
    return PollingHarness(user, policy=chosen, store=_account())


def _answered_after(harness: PollingHarness, where: str) -> float:
    """Seconds until GitHub has the reply to a command."""
    comment, began = harness.comment("gerivdb", where, "/ecos status"), harness.now
    while harness.world.store.comments_on(harness.get_item_id(where))[-1].id == comment:
        harness.wait(100)
        assert harness.now < began + HOUR
    return (harness.now - began) / 1000


def _most(times: list[Instant], window: int) -> int:
    return max(place - bisect_left(times, at - window + 1) + 1 for place, at in enumerate(times))


@pytest.mark.long
@WAYS
def test_commands_are_answered_within_15_s_in_active_and_120_s_in_quiet_repositories(user: str | None) -> None:
    harness = _started(user)
    quiet, active = [], []
    for number in range(20):
        harness.wait(7_300)
        quiet.append(_answered_after(harness, f"r{number * 10 + 3}#2"))
    for number in range(20):
        harness.wait(1_700 * number)
        active.append(_answered_after(harness, f"r{193 - number % 10 * 10}#3"))
    print(f"\nanswered within {max(active)} s if active, {max(quiet)} s if quiet")
    assert max(active) <= 15
    assert 15 < max(quiet) <= 120


@pytest.mark.long
@WAYS
def test_idle_polling_uses_only_a_small_part_of_the_rate_limit(user: str | None) -> None:
    """As many repositories are active as can be, and the CI of their linked pull requests is read too.

    The first hour reads each list once, so it is left out.
    """
    harness = _started(user)
    for number in range(30):
        harness.comment("gerivdb", f"r{number}#5", "Uses #2")
    began = harness.wait(HOUR + 5 * MINUTE).now
    requests = harness.wait(2 * HOUR).requests(began)
    a_minute = _most([request.at for request in requests], MINUTE)
    counted = _most([request.at for request in requests if request.status != 304], HOUR)
    print(f"\nat most {a_minute} requests a minute, and {counted} an hour that count")
    assert a_minute <= 300
    assert counted <= (250 if user else 1_500)
    assert harness.warnings == []


@pytest.mark.long
@WAYS
def test_polling_catches_up_on_500_overnight_changes_within_8_minutes(user: str | None) -> None:
    harness = _started(user)
    harness.course = replace(harness.course, round_trip=400)
    links, closed = set(), []
    for number in range(500):
        harness.sleep(MINUTE)
        name = f"r{number % REPOSITORIES}"
        if number < REPOSITORIES:
            harness.comment("gerivdb", f"{name}#2", "Part of r0#1")
            links.add((f"{name}#2", "part-of", "r0#1"))
        elif number % 2:
            links.add((harness.create_issue("gerivdb", name, "New", "Depends on #3"), "depends-on", f"{name}#3"))
        else:
            item = 5 if number < 2 * REPOSITORIES else 4
            harness.act(acts.CloseIssue("gerivdb", RepoName("gerivdb", name), item))
            closed.append(harness.get_item_id(f"{name}#{item}"))
    woke = harness.now

    def is_right() -> bool:
        ended = all(harness.state.items[item].state is ItemState.CLOSED for item in closed)
        return ended and harness.list_links() == links

    while not is_right():
        assert harness.wait(1_000).now <= woke + 8 * MINUTE
    requests = harness.requests(woke)
    print(f"\nright after {(harness.now - woke) / 1000} s and {len(requests)} requests")
    requests = harness.wait(10 * MINUTE).requests(woke)
    assert not [request for request in requests if request.status in (403, 429)]
    assert _most([request.at for request in requests], MINUTE) <= 900
    assert "200" in harness.world.store.comments_on(harness.get_item_id("r0#1"))[-1].body


def _answer_after(monkeypatch, milliseconds):
    monkeypatch.setattr(SimulatedProcess, "_compute_latency_ms", lambda *_: milliseconds // 2)


@pytest.mark.long
@WAYS
@pytest.mark.parametrize(("takes", "reply_seconds"), [(400, 20), (3_000, 1_800)])
def test_total_response_time_stays_under_90_seconds_a_minute_when_github_is_slow(
    user, takes, reply_seconds, monkeypatch
):
    """With 3 s for an answer, no repository can be active."""
    harness = _started(user)
    _answer_after(monkeypatch, takes)
    began = harness.now
    harness.comment("gerivdb", "r7#2", "This makes the repository active")
    harness.wait(8 * MINUTE)
    assert _answered_after(harness, "r7#2") <= reply_seconds
    harness.sleep(8 * HOUR)
    harness.comment("gerivdb", "r199#2", "Part of r0#1")
    harness.wait(takes * 1_200)
    assert ("r199#2", "part-of", "r0#1") in harness.list_links()
    assert "r199" in harness.world.store.comments_on(harness.get_item_id("r0#1"))[-1].body
    times = sorted(request.at for request in harness.requests(began))
    assert _most(times, MINUTE) * takes < 90_000


@pytest.mark.parametrize("affordable", [0.5, 20, 135, 258])
def test_slowed_down_polling_schedule_stays_within_the_affordable_request_rate(affordable):
    changed = {RepoId(number): NOW for number in range(REPOSITORIES)}
    turns = compute_poll_schedules(changed, limit_request_rate(PollingSettings(), affordable), NOW)
    rate = sum(MINUTE / t.items + MAX_OTHER_LISTS * MINUTE / t.others for t in turns.values())
    assert affordable / 2 <= rate <= max(1, affordable)


@pytest.mark.long
@pytest.mark.parametrize(("user", "restarts"), [("gerivdb", False), (None, True)], ids=["token-sleep", "App-restart"])
def test_runner_gets_a_job_within_15_seconds_after_a_night_offline(user, restarts, monkeypatch) -> None:
    """Each request takes 100 ms. The work, and its blocker that was closed overnight, are in the last repositories."""
    _answer_after(monkeypatch, 100)
    store = _account()
    tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
    chosen = build_test_policy(
        owners=["gerivdb"],
        adopted=["gerivdb"],
        repositories={},
        master_issues=["gerivdb/r0#1"],
        agent_rules={"label": "agent-ready"},
    )
    harness = AgentHarness(
        chosen,
        store=replace(store, user_tokens=store.user_tokens.update(tokens)),
        course=SimulationSettings(limits=ReplicaLimits(polling=PollingSettings()), token=user and f"ghp_{user}"),
    )
    harness.run(harness.request(OPERATOR_GRANT, runs.Enroll("coder")))
    harness.comment("gerivdb", "r199#3", "Depends on gerivdb/r198#2")
    for name, number in (("r199", 3), ("r197", 2)):
        harness.act(acts.AddLabel("gerivdb", RepoName("gerivdb", name), number, "agent-ready"))
    harness.wait(3 * MINUTE).run_until_idle()
    for number in range(REPOSITORIES):
        harness.act(acts.CloseIssue("gerivdb", RepoName("gerivdb", f"r{number}"), 2))
    woke = harness.now = Instant(harness.now + 10 * HOUR)
    if restarts:
        harness.crash_and_restart()

    answer = harness.run(harness.request(OPERATOR_GRANT, runs.Next("coder", "laptop", EVERYBODY, wait=50)))
    started = (harness.now - woke) / 1000
    while harness.replica.freshness.find_staleness(harness.state.repositories):
        assert harness.wait(500).now < woke + 5 * MINUTE
    print(f"\nwork goes on after {started} s; all is read after {(harness.now - woke) / 1000} s")
    assert answer.job.item == "gerivdb/r199#3"
    assert started <= 15
