"""Each webhook is decided once, even if it comes twice, late, out of order, during an outage or while a rule
is broken.
"""

from collections.abc import Callable

import pytest

from bot.basics.vocabulary import Duration
from bot.config.policy import compute_policy_hash
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule, WebhookRates
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.inputs.decision import Decision
from bot.orchestrator.rules import ruleset
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record.payload import Decided, Parked, PolicyAdopted, Received, UnparkChoice, Unparked
from tests.conftest import LONG
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

HOUR = 3_600_000


def story(harness: ReplicaHarness) -> ReplicaHarness:
    """Some days of work: links made, changed and taken back, questions asked."""
    harness.run_until_idle()
    first = harness.comment("tom", "WAZAA#29", "Depends on #31 and FLUENCE#20")
    harness.wait(1_000)
    harness.comment("tom", "FLUENCE#20", "Part-Of: WAZAA#29\n\n/ecos status")
    harness.wait(1_000)
    harness.edit_comment("tom", first, "Depends on #31\n\n/ecos why")
    harness.wait(1_000)
    gone = harness.comment("anna", "ECOYSTEM#236", "Uses: DevTools#162")
    harness.wait(1_000)
    harness.act(acts.DeleteComment("anna", gone))
    harness.act(acts.CloseIssue("tom", parse_issue_name("WAZAA#31").repo, 31))
    harness.run_until_idle()
    return harness


def seen(harness: ReplicaHarness) -> object:
    """What became of it, without ids and times. A reply tells of the moment it was written, so they are counted."""
    return (
        harness.list_links(confirmed=False),
        [len(harness.list_reply_texts(where)) for where in ("WAZAA#29", "FLUENCE#20", "ECOYSTEM#236")],
        harness.list_roll_up_texts("WAZAA#29"),
        harness.list_labels("WAZAA#29"),
    )


@pytest.mark.parametrize("seed", range(12 if LONG else 1))
def test_duplicated_delayed_and_reordered_webhooks_give_same_result(seed: int) -> None:
    rates = WebhookRates(duplicated=0.5, delayed=0.4, reordered=0.4, longest_delay=Duration(600))

    troubled = story(ReplicaHarness(SimulationSettings(seed=seed), FaultSchedule(webhooks=rates, seed=seed)))

    assert seen(troubled) == seen(story(ReplicaHarness()))


def test_redelivered_webhook_is_logged_again_but_decided_once() -> None:
    rates = WebhookRates(duplicated=1.0)
    harness = ReplicaHarness(SimulationSettings(), FaultSchedule(webhooks=rates))
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.run_until_idle()

    causes = [committed.entry.key for committed in harness.history.read() if committed.entry.kind == "received"]
    decided = [payload.cause for payload in harness.list_payloads() if isinstance(payload, Decided)]

    assert len(causes) > len(set(causes))
    assert len(decided) == len(set(decided))
    assert len(harness.list_reply_texts("WAZAA#29")) == 1


def test_comment_is_processed_after_github_outage_of_several_hours() -> None:
    away = FaultSchedule(rules=(Rule(ErrorStatus(503), method="GET", times=10_000),))
    harness = ReplicaHarness(SimulationSettings(limits=ReplicaLimits(longest_retry=Duration(60_000))), away)
    harness.wait(60_000)
    harness.comment("tom", "WAZAA#29", "Depends on #31\n\n/ecos help")
    harness.wait(5 * HOUR)
    assert harness.list_reply_texts("WAZAA#29") == []

    harness.world.faults = FaultSchedule()
    harness.run_until_idle()

    assert len(harness.list_reply_texts("WAZAA#29")) == 1
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in harness.list_links()


def test_event_is_parked_after_outage_limit_and_succeeds_on_manual_retry() -> None:
    harness = ReplicaHarness(
        SimulationSettings(limits=ReplicaLimits(outage=Duration(HOUR), longest_retry=Duration(60_000)))
    )
    harness.run_until_idle()
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(503), method="GET", times=10_000),))
    harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.wait(2 * HOUR)
    (cause,) = [cause for cause, waiting in harness.state.waiting_causes.items() if waiting.parked]
    assert "outage" in str(harness.state.waiting_causes[cause].parked)

    harness.world.faults = FaultSchedule()
    harness.propose(Unparked(cause, UnparkChoice.RETRY, "operator"), cause)
    harness.run_until_idle()

    assert harness.state.waiting_causes.get(cause) is None
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in harness.list_links()


@pytest.fixture
def broken_rule(monkeypatch: pytest.MonkeyPatch) -> Callable[[], None]:
    """A rule that raises for every text; call it to mend the rule."""

    def raises(*_: object) -> Decision:
        raise ZeroDivisionError

    whole = ruleset.RULES.rows
    monkeypatch.setattr(ruleset.RULES, "rows", (*whole, raises))
    return lambda: monkeypatch.setattr(ruleset.RULES, "rows", whole)


def test_exception_in_rule_parks_the_event_without_blocking_later_events(broken_rule: Callable[[], None]) -> None:
    harness = ReplicaHarness()
    harness.wait(60_000)
    harness.comment("tom", "WAZAA#29", "/ecos help")
    harness.wait(60_000)
    parked = [payload for payload in harness.list_payloads() if isinstance(payload, Parked)]
    assert parked
    assert all("ZeroDivisionError" in parked_entry.reason for parked_entry in parked)

    broken_rule()
    harness.comment("tom", "WAZAA#29", "/ecos status")
    harness.wait(60_000)
    assert len(harness.list_reply_texts("WAZAA#29")) == 1

    for parked_entry in parked[:-1]:
        harness.propose(Unparked(parked_entry.cause, UnparkChoice.DROP, "operator"), parked_entry.cause)
    harness.propose(Unparked(parked[-1].cause, UnparkChoice.RETRY, "operator"), parked[-1].cause)
    harness.run_until_idle()
    assert len(harness.list_reply_texts("WAZAA#29")) == 2
    assert not harness.state.waiting_causes


def test_decision_is_redone_when_policy_changes_before_its_commit() -> None:
    """Another policy is on its way into the log while a decision is made on the old one."""
    harness = ReplicaHarness(SimulationSettings(commit=500))
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Depends on #31")
    while not harness.state.waiting_causes:
        harness.step()
    other = build_test_policy(blocked_label="waits")
    harness.propose(PolicyAdopted(compute_policy_hash(other), other), "policy")
    harness.run_until_idle()

    outcomes = [replayed.outcome for replayed in replay_decisions(harness.history.read(), harness.history.get_text)]
    assert ReplayOutcome.VOID in outcomes
    assert ("WAZAA#29", "depends-on", "WAZAA#31") in harness.list_links()
    assert harness.list_labels("WAZAA#29") == ["waits"]


def test_every_received_event_is_eventually_decided() -> None:
    harness = story(ReplicaHarness())

    received = {committed.entry.key for committed in harness.history.read() if committed.entry.kind == "received"}
    decided = {payload.cause for payload in harness.list_payloads() if isinstance(payload, Decided)}

    assert any(isinstance(payload, Received) for payload in harness.list_payloads())
    assert received == decided


@pytest.mark.parametrize("crashes", [frozenset[int](), frozenset((60,)), frozenset((61, 62))])
def test_policy_change_updates_all_labels_and_rollups_even_after_crashes(crashes: frozenset[int]) -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", "Depends on #31")
    harness.comment("tom", "WAZAA#30", "Depends on FLUENCE#20")
    harness.run_until_idle()
    assert harness.list_labels("WAZAA#29") == harness.list_labels("WAZAA#30") == ["blocked"]

    harness.course = SimulationSettings(crashes=frozenset(len(harness.effects) + nth - 60 for nth in crashes))
    harness.policy = build_test_policy(blocked_label="waits", master_issues=["gerivdb/WAZAA#30"])
    harness.propose(PolicyAdopted(compute_policy_hash(harness.policy), harness.policy), "policy")
    harness.run_until_idle()
    assert harness.crashes == len(crashes)
    assert harness.list_labels("WAZAA#29") == harness.list_labels("WAZAA#30") == ["waits"]
    assert harness.list_roll_up_texts("WAZAA#29") == []
    assert len(harness.list_roll_up_texts("WAZAA#30")) == 1

    harness.policy = build_test_policy(blocked_label=None, master_issues=["gerivdb/WAZAA#30"])
    harness.propose(PolicyAdopted(compute_policy_hash(harness.policy), harness.policy), "policy")
    harness.run_until_idle()
    assert harness.list_labels("WAZAA#29") == harness.list_labels("WAZAA#30") == []
    assert len(harness.list_roll_up_texts("WAZAA#30")) == 1
