"""Deliveries come twice, late, in any order, while GitHub is away or a rule is broken: each is decided once."""

from collections.abc import Callable

import pytest

from bot.config.policy import policy_hash
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status, WebhookRates
from bot.orchestrator.decide.replay import Outcome, replay
from bot.orchestrator.inputs.decision import Decision
from bot.orchestrator.rules import ruleset
from bot.orchestrator.runtime.limits import Limits
from bot.record.payload import Decided, Parked, ParkedChoice, PolicyAdopted, Received, Unparked
from bot.vocabulary import Duration
from tests.replica.harness import Village, place, policy
from tests.replica.virtual import Course

HOUR = 3_600_000


def story(village: Village) -> Village:
    """Some days of work: links made, changed and taken back, questions asked."""
    village.flow()
    first = village.say("tom", "WAZAA#29", "Depends on #31 and FLUENCE#20")
    village.wait(1_000)
    village.say("tom", "FLUENCE#20", "Part-Of: WAZAA#29\n\n/ecos status")
    village.wait(1_000)
    village.edit("tom", first, "Depends on #31\n\n/ecos why")
    village.wait(1_000)
    gone = village.say("anna", "ECOYSTEM#236", "Uses: DevTools#162")
    village.wait(1_000)
    village.act(acts.DeleteComment("anna", gone))
    village.act(acts.CloseIssue("tom", place("WAZAA#31").repo, 31))
    village.flow()
    return village


def seen(village: Village) -> object:
    """What became of it, without ids and times. A reply tells of the moment it was written, so they are counted."""
    return (
        village.links(confirmed=False),
        [len(village.said(where)) for where in ("WAZAA#29", "FLUENCE#20", "ECOYSTEM#236")],
        village.shown("WAZAA#29"),
        village.labels("WAZAA#29"),
    )


@pytest.mark.parametrize("seed", range(12))
def test_duplicated_delayed_and_reordered_webhooks_end_the_same(seed: int) -> None:
    rates = WebhookRates(duplicated=0.5, delayed=0.4, reordered=0.4, longest_delay=Duration(600))

    troubled = story(Village(Course(seed=seed), FaultPlan(webhooks=rates, seed=seed)))

    assert seen(troubled) == seen(story(Village()))


def test_a_redelivery_stays_in_the_log_and_is_decided_once() -> None:
    rates = WebhookRates(duplicated=1.0)
    village = Village(Course(), FaultPlan(webhooks=rates))
    village.flow()
    village.say("tom", "WAZAA#29", "/ecos help")
    village.flow()

    causes = [one.entry.key for one in village.history.read() if one.entry.kind == "received"]
    decided = [payload.cause for payload in village.payloads() if isinstance(payload, Decided)]

    assert len(causes) > len(set(causes))
    assert len(decided) == len(set(decided))
    assert len(village.said("WAZAA#29")) == 1


def test_github_away_for_hours_loses_nothing() -> None:
    away = FaultPlan(rules=(Rule(Status(503), method="GET", times=10_000),))
    village = Village(Course(limits=Limits(longest_retry=Duration(60_000))), away)
    village.wait(60_000)
    village.say("tom", "WAZAA#29", "Depends on #31\n\n/ecos help")
    village.wait(5 * HOUR)
    assert village.said("WAZAA#29") == []

    village.world.faults = FaultPlan()
    village.flow()

    assert len(village.said("WAZAA#29")) == 1
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in village.links()


def test_an_outage_beyond_the_limit_parks_and_a_retry_heals() -> None:
    village = Village(Course(limits=Limits(outage=Duration(HOUR), longest_retry=Duration(60_000))))
    village.flow()
    village.world.faults = FaultPlan(rules=(Rule(Status(503), method="GET", times=10_000),))
    village.say("tom", "WAZAA#29", "Depends on #31")
    village.wait(2 * HOUR)
    (cause,) = [cause for cause, one in village.state.waiting.items() if one.parked]
    assert "outage" in str(village.state.waiting[cause].parked)

    village.world.faults = FaultPlan()
    village.propose(Unparked(cause, ParkedChoice.RETRY, "operator"), cause)
    village.flow()

    assert village.state.waiting.get(cause) is None
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in village.links()


@pytest.fixture
def broken_rule(monkeypatch: pytest.MonkeyPatch) -> Callable[[], None]:
    """A rule that raises for every text; call it to mend the rule."""

    def raises(*_: object) -> Decision:
        raise ZeroDivisionError

    whole = ruleset.RULES
    monkeypatch.setattr(ruleset, "RULES", (*whole, raises))
    return lambda: monkeypatch.setattr(ruleset, "RULES", whole)


def test_a_rule_that_raises_parks_its_cause_and_the_lane_goes_on(
    broken_rule: Callable[[], None],
) -> None:
    village = Village()
    village.wait(60_000)
    village.say("tom", "WAZAA#29", "/ecos help")
    village.wait(60_000)
    parked = [payload for payload in village.payloads() if isinstance(payload, Parked)]
    assert parked
    assert all("ZeroDivisionError" in one.reason for one in parked)

    broken_rule()
    village.say("tom", "WAZAA#29", "/ecos status")
    village.wait(60_000)
    assert len(village.said("WAZAA#29")) == 1

    for one in parked[:-1]:
        village.propose(Unparked(one.cause, ParkedChoice.DROP, "operator"), one.cause)
    village.propose(Unparked(parked[-1].cause, ParkedChoice.RETRY, "operator"), parked[-1].cause)
    village.flow()
    assert len(village.said("WAZAA#29")) == 2
    assert not village.state.waiting


def test_a_decision_whose_grounds_moved_is_made_again() -> None:
    """Another policy is on its way into the log while a decision is made on the old one."""
    village = Village(Course(commit=500))
    village.flow()
    village.say("tom", "WAZAA#29", "Depends on #31")
    while not village.state.waiting:
        village.step()
    other = policy(blocked_label="waits")
    village.propose(PolicyAdopted(policy_hash(other), other), "policy")
    village.flow()

    outcomes = [one.outcome for one in replay(village.history.read(), village.history.text)]
    assert Outcome.VOID in outcomes
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in village.links()
    assert village.labels("WAZAA#29") == ["waits"]


def test_every_cause_that_was_received_ends_decided() -> None:
    village = story(Village())

    received = {one.entry.key for one in village.history.read() if one.entry.kind == "received"}
    decided = {payload.cause for payload in village.payloads() if isinstance(payload, Decided)}

    assert any(isinstance(payload, Received) for payload in village.payloads())
    assert received == decided


@pytest.mark.parametrize("crashes", [frozenset[int](), frozenset((60,)), frozenset((61, 62))])
def test_another_policy_is_followed_everywhere_at_once(crashes: frozenset[int]) -> None:
    village = Village()
    village.flow()
    village.say("tom", "WAZAA#29", "Depends on #31")
    village.say("tom", "WAZAA#30", "Depends on FLUENCE#20")
    village.flow()
    assert village.labels("WAZAA#29") == village.labels("WAZAA#30") == ["blocked"]

    village.course = Course(crashes=frozenset(len(village.effects) + nth - 60 for nth in crashes))
    village.policy = policy(blocked_label="waits", master_issues=["gerivdb/WAZAA#30"])
    village.propose(PolicyAdopted(policy_hash(village.policy), village.policy), "policy")
    village.flow()
    assert village.crashes == len(crashes)
    assert village.labels("WAZAA#29") == village.labels("WAZAA#30") == ["waits"]
    assert village.shown("WAZAA#29") == []
    assert len(village.shown("WAZAA#30")) == 1

    village.policy = policy(blocked_label=None, master_issues=["gerivdb/WAZAA#30"])
    village.propose(PolicyAdopted(policy_hash(village.policy), village.policy), "policy")
    village.flow()
    assert village.labels("WAZAA#29") == village.labels("WAZAA#30") == []
    assert len(village.shown("WAZAA#30")) == 1
