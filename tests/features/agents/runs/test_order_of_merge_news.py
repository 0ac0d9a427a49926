"""GitHub reports a merge and the closing of its issue separately. What ecos says does not depend on their order."""

import pytest

from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Context
from bot.state.feature_tables.claims import CLAIMS, ClaimStage
from bot.state.feature_tables.taken import find_taken_reason
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, WAZAA, RunHarness

pytestmark = pytest.mark.slow

PULL = f"WAZAA#{NUMBER}"


@pytest.fixture
def run():
    return RunHarness()


def hold_back_webhooks(run, event):
    """From now on, keep the webhooks of the type ``event`` from reaching ecos."""
    receive = run.receive
    run.receive = lambda webhook: None if webhook.event == event else receive(webhook)


def describe_issue_as_blocker(run):
    """Return what an agent learns about the run's issue from the context of an issue that depends on it."""
    dependent = run.create_issue("anna", "WAZAA", "Next", f"Depends-On: gerivdb/{run.issue}")
    run.settle()
    (blocker,) = run.call(PROFILE, Context(dependent))["blockers"]
    return blocker


@pytest.mark.parametrize("is_pull_known", [True, False])
def test_blocker_names_its_pull_request_before_ecos_has_heard_of_the_merge(run, is_pull_known):
    job = run.job()
    if is_pull_known:
        run.deliver(job)
        hold_back_webhooks(run, "pull_request")
    else:
        hold_back_webhooks(run, "pull_request")
        run.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER)
        run.act(run.build_open_pull_act(job))
    run.act_and_settle(acts.MergePull, "anna", PULL)

    blocker = describe_issue_as_blocker(run)

    assert (blocker["state"], blocker.get("pull_request")) == ("closed", f"gerivdb/{PULL}")


def test_blocker_that_a_person_closed_does_not_name_its_unmerged_pull_request(run):
    run.deliver(run.job())
    run.act_and_settle(acts.CloseIssue, "anna", run.issue)

    blocker = describe_issue_as_blocker(run)

    assert (blocker["state"], blocker.get("pull_request")) == ("closed", None)


def test_merged_pull_request_stays_the_agents_work_while_its_issue_is_open(run):
    run.deliver(run.job())
    hold_back_webhooks(run, "issues")
    run.act_and_settle(acts.MergePull, "anna", PULL)

    issue = run.get_item_id(run.issue)
    taken = find_taken_reason(issue, run.state)
    assert issue not in CLAIMS.of(run.state)
    assert (taken.stage, taken.by) == (ClaimStage.MERGED, PROFILE)


def test_pull_request_that_ecos_first_sees_as_merged_is_the_agents_work(run):
    job = run.job()
    receive = run.receive
    hold_back_webhooks(run, "pull_request")
    run.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER)
    run.act(run.build_open_pull_act(job))
    run.settle()
    run.receive = receive
    hold_back_webhooks(run, "issues")
    run.act_and_settle(acts.MergePull, "anna", PULL)

    taken = find_taken_reason(run.get_item_id(run.issue), run.state)
    assert (taken.stage, taken.by) == (ClaimStage.MERGED, PROFILE)


def test_blocker_names_its_merged_pull_request_while_another_one_is_open(run):
    job = run.job()
    run.deliver(job)
    run.act(acts.OpenPull("tom", WAZAA, "Another fix", f"Closes #{job.number}", NUMBER + 1))
    run.act_and_settle(acts.MergePull, "anna", PULL)

    assert describe_issue_as_blocker(run).get("pull_request") == f"gerivdb/{PULL}"
