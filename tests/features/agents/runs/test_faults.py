"""A failing profile or base branch makes work wait without using an issue's attempts, and the wait ends by itself."""

import pytest

from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.faults_harness import report_base
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness, start_polling


def count_attempts(harness):
    return [row.attempts for row in harness.listing().runs]


def test_agent_outage_refunds_the_attempts_that_it_names_but_keeps_their_cost():
    harness = RunHarness()
    first = harness.job()
    harness.end(first, AgentAttemptEnding.CRASHED, seconds=60, dollars=1)
    harness.end(harness.job(), AgentAttemptEnding.CRASHED)
    second = harness.job()
    tokens = (first.token, first.token, second.token)
    harness.end(second, AgentAttemptEnding.AGENT_FAILED, seconds=60, dollars=1, give_back=tokens)

    (row,) = harness.listing().runs
    assert (row.attempts, row.seconds, row.dollars) == (1, 120, 2)
    assert row.ending == "agent-failed"
    assert harness.next().reason == "paused"
    assert harness.listing().profiles[0].paused == "agent-failed"


def test_profile_is_paused_after_the_agent_fails_on_two_different_issues():
    harness = RunHarness(3)
    first = harness.job()
    harness.end(first, AgentAttemptEnding.AGENT_FAILED)
    second = harness.job()
    assert second.item != first.item
    harness.end(second, AgentAttemptEnding.AGENT_FAILED)
    assert "fails even on a trivial task" in harness.next().message

    harness.wait(MINUTE)
    third = harness.job()
    assert third.item not in (first.item, second.item)
    harness.deliver(third)
    assert harness.job().item == first.item
    assert harness.listing().profiles[0].paused is None


@pytest.mark.parametrize("ending", [AgentAttemptEnding.AGENT_FAILED, AgentAttemptEnding.SIGN_IN])
def test_failing_agent_profile_is_retried_with_exponential_backoff(ending):
    harness = RunHarness()
    minutes = []
    for minute in range(17):
        if job := harness.next().job:
            minutes.append(minute)
            harness.end(job, ending)
        harness.wait(MINUTE)
    assert minutes == [0, 1, 3, 7, 15]


def test_failing_base_branch_blocks_jobs_in_its_repository_until_a_pass_is_reported():
    harness = RunHarness(2)
    harness.end(harness.job(), AgentAttemptEnding.BASE_FAILED)
    assert not harness.next().waiting[0].is_due
    harness.wait(MINUTE)
    answer = harness.next()
    assert (answer.job, answer.reason, answer.waiting[0].is_due) == (None, "backoff", True)

    assert report_base(harness, "base-failed")
    harness.wait(MINUTE)
    assert not harness.next().waiting[0].is_due
    assert not report_base(harness, None)
    assert count_attempts(harness) == [0]
    assert not harness.job().despite_base


def test_person_can_start_one_issue_on_a_failing_base():
    harness = RunHarness(2)
    harness.end(harness.job(), AgentAttemptEnding.BASE_FAILED)
    job = harness.job(plan=None, issue=harness.issues[1])
    assert (job.item, job.despite_base) == (f"gerivdb/{harness.issues[1]}", True)
    assert harness.next(2, plan=None, issue=harness.issues[1]).job is None
    harness.deliver(job)
    assert harness.next().job is None


def test_requested_repair_starts_once_on_a_failing_base():
    harness = RunHarness(2)
    harness.deliver(harness.job())
    harness.end(harness.job(), AgentAttemptEnding.BASE_FAILED)
    harness.comment_and_settle("anna", f"WAZAA#{NUMBER}", "/ecos repair")
    harness.wait(1_000)
    repair = harness.job()
    assert repair.pull_request == NUMBER
    harness.end(repair, AgentAttemptEnding.BASE_FAILED)
    assert harness.next().job is None


def test_repair_of_a_pull_request_that_was_just_closed_does_not_start():
    harness = start_polling()
    harness.deliver(harness.job())
    harness.comment_and_settle("anna", f"WAZAA#{NUMBER}", "/ecos repair")
    harness.act(acts.CloseIssue("anna", WAZAA, NUMBER))
    assert "was just merged or closed" in harness.next().message
