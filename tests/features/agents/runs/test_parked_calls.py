"""A parked call of a runner holds up its own issue. A UserMistake would stop the whole runner."""

import pytest

from bot.basics.errors import OperationFailed
from bot.features.agents.runs.operations import PREVIEW
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.decide import decision_worker
from bot.record.clients import AgentAttemptEnding
from bot.state.views import list_parked_causes
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.run_harness import RunHarness

pytestmark = pytest.mark.slow


def park_call(send_call, monkeypatch):
    """Send a call whose decision is too large for the log."""
    with monkeypatch.context() as patch:
        patch.setattr(decision_worker, "MAX_ENTRY_BYTES", 100)
        with pytest.raises(OperationFailed, match="ecos parked retry"):
            send_call()


def test_other_issues_start_after_a_start_was_parked(monkeypatch):
    harness = RunHarness(2)

    park_call(harness.next, monkeypatch)

    assert harness.job().item.endswith(harness.issues[1])
    idle = harness.next(2)
    assert not idle.job
    assert "ecos parked retry" in idle.message


def test_parked_heartbeat_is_written_once_and_its_issue_does_not_start_again(monkeypatch):
    harness = RunHarness()
    job = harness.job()

    for _ in range(2):
        park_call(lambda: harness.beat(job, 120), monkeypatch)
    harness.end(job, AgentAttemptEnding.STOPPED)

    assert len(list_parked_causes(harness.state)) == 1
    assert not harness.next().job


def test_slot_goes_on_when_the_claim_of_a_parked_ending_has_expired(monkeypatch):
    harness = RunHarness(2)
    job = harness.job(lasting=300)

    def end_attempt():
        return harness.end(job, AgentAttemptEnding.NO_CHANGE, seconds=9, dollars=1)

    for _ in range(2):
        park_call(end_attempt, monkeypatch)
    harness.wait(20 * MINUTE)

    assert end_attempt().message == "The attempt had ended already."
    assert len(list_parked_causes(harness.state)) == 1
    assert harness.job().item.endswith(harness.issues[1])


@pytest.mark.guard
def test_real_cost_replaces_the_assumed_one_while_the_ending_stays_parked(monkeypatch):
    harness = RunHarness()
    harness.limit(dollars=5)
    job = harness.job(lasting=300)

    def end_attempt():
        return harness.end(job, AgentAttemptEnding.NO_CHANGE, seconds=9, dollars=1)

    park_call(end_attempt, monkeypatch)
    harness.wait(20 * MINUTE)
    end_attempt()

    (run,) = harness.listing().runs
    assert (run.dollars, run.assumed_dollars) == (1, 0)


def test_dry_run_says_that_it_skips_an_issue_with_a_parked_call(monkeypatch):
    harness = RunHarness()

    park_call(harness.next, monkeypatch)

    preview = harness.run(harness.request(OPERATOR_GRANT, harness.build_next_request(), PREVIEW))
    assert not preview.jobs
    assert f"{harness.issues[0]} waits, since" in preview.message
    assert "ecos parked retry" in preview.message


@pytest.mark.guard
def test_slot_goes_on_when_the_late_cost_is_parked_too(monkeypatch):
    harness = RunHarness()
    job = harness.job(lasting=300)
    harness.wait(20 * MINUTE)
    monkeypatch.setattr(decision_worker, "MAX_ENTRY_BYTES", 100)

    result = harness.end(job, AgentAttemptEnding.NO_CHANGE, seconds=9, dollars=1)

    assert result.message == "The attempt had ended already."
    assert len(list_parked_causes(harness.state)) == 1
