"""Deliveries come twice, late, in any order, while GitHub is away or a rule is broken: each is decided once."""

from collections.abc import Callable

import pytest

from bot.config.policy import compute_policy_hash
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status, WebhookRates
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.inputs.decision import Decision
from bot.orchestrator.rules import ruleset
from bot.orchestrator.runtime.limits import Limits
from bot.record.payload import Decided, Parked, ParkedChoice, PolicyAdopted, Received, Unparked
from bot.vocabulary import Duration
from tests.conftest import LONG
from tests.replica.harness import ReplicaHarness, place, policy
from tests.replica.virtual import Course

HOUR = 3_600_000


def story(harness: ReplicaHarness) -> ReplicaHarness:
    """Some days of work: links made, changed and taken back, questions asked."""
    harness.flow()
    first = harness.say("tom", "WAZAA#29", "Depends on #31 and FLUENCE#20")
    harness.wait(1_000)
    harness.say("tom", "FLUENCE#20", "Part-Of: WAZAA#29\n\n/ecos status")
    harness.wait(1_000)
    harness.edit("tom", first, "Depends on #31\n\n/ecos why")
    harness.wait(1_000)
    gone = harness.say("anna", "ECOYSTEM#236", "Uses: DevTools#162")
    harness.wait(1_000)
    harness.act(acts.DeleteComment("anna", gone))
    harness.act(acts.CloseIssue("tom", place("WAZAA#31").repo, 31))
    harness.flow()
    return harness


def seen(harness: ReplicaHarness) -> object:
    """What became of it, without ids and times. A reply tells of the moment it was written, so they are counted."""
    return (
        harness.links(confirmed=False),
        [len(harness.said(where)) for where in ("WAZAA#29", "FLUENCE#20", "ECOYSTEM#236")],
        harness.shown("WAZAA#29"),
        harness.labels("WAZAA#29"),
    )


@pytest.mark.parametrize("seed", range(12 if LONG else 4))
def test_duplicated_delayed_and_reordered_webhooks_end_the_same(seed: int) -> None:
    rates = WebhookRates(duplicated=0.5, delayed=0.4, reordered=0.4, longest_delay=Duration(600))

    troubled = story(ReplicaHarness(Course(seed=seed), FaultPlan(webhooks=rates, seed=seed)))

    assert seen(troubled) == seen(story(ReplicaHarness()))


def test_a_redelivery_stays_in_the_log_and_is_decided_once() -> None:
    rates = WebhookRates(duplicated=1.0)
    harness = ReplicaHarness(Course(), FaultPlan(webhooks=rates))
    harness.flow()
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.flow()

    causes = [one.entry.key for one in harness.history.read() if one.entry.kind == "received"]
    decided = [payload.cause for payload in harness.payloads() if isinstance(payload, Decided)]

    assert len(causes) > len(set(causes))
    assert len(decided) == len(set(decided))
    assert len(harness.said("WAZAA#29")) == 1


def test_github_away_for_hours_loses_nothing() -> None:
    away = FaultPlan(rules=(Rule(Status(503), method="GET", times=10_000),))
    harness = ReplicaHarness(Course(limits=Limits(longest_retry=Duration(60_000))), away)
    harness.wait(60_000)
    harness.say("tom", "WAZAA#29", "Depends on #31\n\n/ecos help")
    harness.wait(5 * HOUR)
    assert harness.said("WAZAA#29") == []

    harness.world.faults = FaultPlan()
    harness.flow()

    assert len(harness.said("WAZAA#29")) == 1
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in harness.links()


def test_an_outage_beyond_the_limit_parks_and_a_retry_heals() -> None:
    harness = ReplicaHarness(
        Course(limits=Limits(outage=Duration(HOUR), longest_retry=Duration(60_000)))
    )
    harness.flow()
    harness.world.faults = FaultPlan(rules=(Rule(Status(503), method="GET", times=10_000),))
    harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.wait(2 * HOUR)
    (cause,) = [cause for cause, one in harness.state.waiting.items() if one.parked]
    assert "outage" in str(harness.state.waiting[cause].parked)

    harness.world.faults = FaultPlan()
    harness.propose(Unparked(cause, ParkedChoice.RETRY, "operator"), cause)
    harness.flow()

    assert harness.state.waiting.get(cause) is None
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in harness.links()


@pytest.fixture
def broken_rule(monkeypatch: pytest.MonkeyPatch) -> Callable[[], None]:
    """A rule that raises for every text; call it to mend the rule."""

    def raises(*_: object) -> Decision:
        raise ZeroDivisionError

    whole = ruleset.RULES.rows
    monkeypatch.setattr(ruleset.RULES, "rows", (*whole, raises))
    return lambda: monkeypatch.setattr(ruleset.RULES, "rows", whole)


def test_a_rule_that_raises_parks_its_cause_and_the_lane_goes_on(
    broken_rule: Callable[[], None],
) -> None:
    harness = ReplicaHarness()
    harness.wait(60_000)
    harness.say("tom", "WAZAA#29", "/ecos help")
    harness.wait(60_000)
    parked = [payload for payload in harness.payloads() if isinstance(payload, Parked)]
    assert parked
    assert all("ZeroDivisionError" in one.reason for one in parked)

    broken_rule()
    harness.say("tom", "WAZAA#29", "/ecos status")
    harness.wait(60_000)
    assert len(harness.said("WAZAA#29")) == 1

    for one in parked[:-1]:
        harness.propose(Unparked(one.cause, ParkedChoice.DROP, "operator"), one.cause)
    harness.propose(Unparked(parked[-1].cause, ParkedChoice.RETRY, "operator"), parked[-1].cause)
    harness.flow()
    assert len(harness.said("WAZAA#29")) == 2
    assert not harness.state.waiting


def test_a_decision_whose_grounds_moved_is_made_again() -> None:
    """Another policy is on its way into the log while a decision is made on the old one."""
    harness = ReplicaHarness(Course(commit=500))
    harness.flow()
    harness.say("tom", "WAZAA#29", "Depends on #31")
    while not harness.state.waiting:
        harness.step()
    other = policy(blocked_label="waits")
    harness.propose(PolicyAdopted(compute_policy_hash(other), other), "policy")
    harness.flow()

    outcomes = [
        one.outcome for one in replay_decisions(harness.history.read(), harness.history.get_text)
    ]
    assert ReplayOutcome.VOID in outcomes
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in harness.links()
    assert harness.labels("WAZAA#29") == ["waits"]


def test_every_cause_that_was_received_ends_decided() -> None:
    harness = story(ReplicaHarness())

    received = {one.entry.key for one in harness.history.read() if one.entry.kind == "received"}
    decided = {payload.cause for payload in harness.payloads() if isinstance(payload, Decided)}

    assert any(isinstance(payload, Received) for payload in harness.payloads())
    assert received == decided


@pytest.mark.parametrize("crashes", [frozenset[int](), frozenset((60,)), frozenset((61, 62))])
def test_another_policy_is_followed_everywhere_at_once(crashes: frozenset[int]) -> None:
    harness = ReplicaHarness()
    harness.flow()
    harness.say("tom", "WAZAA#29", "Depends on #31")
    harness.say("tom", "WAZAA#30", "Depends on FLUENCE#20")
    harness.flow()
    assert harness.labels("WAZAA#29") == harness.labels("WAZAA#30") == ["blocked"]

    harness.course = Course(crashes=frozenset(len(harness.effects) + nth - 60 for nth in crashes))
    harness.policy = policy(blocked_label="waits", master_issues=["gerivdb/WAZAA#30"])
    harness.propose(PolicyAdopted(compute_policy_hash(harness.policy), harness.policy), "policy")
    harness.flow()
    assert harness.crashes == len(crashes)
    assert harness.labels("WAZAA#29") == harness.labels("WAZAA#30") == ["waits"]
    assert harness.shown("WAZAA#29") == []
    assert len(harness.shown("WAZAA#30")) == 1

    harness.policy = policy(blocked_label=None, master_issues=["gerivdb/WAZAA#30"])
    harness.propose(PolicyAdopted(compute_policy_hash(harness.policy), harness.policy), "policy")
    harness.flow()
    assert harness.labels("WAZAA#29") == harness.labels("WAZAA#30") == []
    assert len(harness.shown("WAZAA#30")) == 1
