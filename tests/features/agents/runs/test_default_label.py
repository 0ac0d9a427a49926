"""A runner needs the label `agent-ready` or a request, unless the policy says `label: false`."""

from copy import replace

import pytest

from bot.features.agents.claims.barriers import list_agent_issues
from bot.features.agents.runs.turn import TurnCause
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.replica.loosened_guards import describe_loosened_guards
from bot.runner_api import runs
from bot.runner_api.agent_tools import Claim
from tests.features.agents.runs.requests_harness import LABEL
from tests.features.agents.runs.run_harness import NUMBER, POLICY, PROFILE, WAZAA, RunHarness
from tests.features.oversight.awareness.needs_harness import find_turn
from tests.replica.harness import build_test_policy


@pytest.mark.parametrize(
    ("rules", "label"),
    [
        (None, "agent-ready"),
        ({"label": None}, "agent-ready"),
        ({"approve_filed": True}, "agent-ready"),
        ({"label": "go"}, "go"),
        ({"label": "false"}, "false"),
        ({"label": False}, None),
    ],
)
def test_runner_needs_a_label_unless_the_policy_says_false(rules, label):
    policy = build_test_policy(agent_rules=rules)
    warnings = [*describe_loosened_guards(build_test_policy(), policy)]

    assert policy.agent_rules.runner_label == label
    assert len(warnings) == (label != "agent-ready")


def test_runner_starts_only_labelled_and_requested_issues_under_a_policy_without_rules():
    harness = RunHarness(3, needs_label=True)
    labelled, requested, left_alone = harness.issues
    assert "without the label agent-ready" in harness.next(plan=None).message
    assert harness.next(plan=None, issue=left_alone).job is None
    assert list_agent_issues(harness.state) == []

    harness.act_and_settle(acts.AddLabel, "anna", labelled, LABEL)
    harness.ask(runs.Request(requested))

    assert {harness.job(slot, plan=None).item for slot in (1, 2)} == {f"gerivdb/{labelled}", f"gerivdb/{requested}"}
    assert harness.next(3).job is None
    assert find_turn(harness, left_alone).cause is TurnCause.NO_LABEL


def test_joint_run_starts_no_unlabelled_issue_under_a_policy_without_rules():
    harness = RunHarness(needs_label=True)
    harness.ask(runs.Together(harness.plan, together=True))

    assert "1 without the label agent-ready" in harness.next().message


def test_removing_the_default_label_stops_the_agent_and_holds_back_repairs():
    harness = RunHarness(2, needs_label=True)
    for issue in harness.issues:
        harness.act_and_settle(acts.AddLabel, "anna", issue, LABEL)
    harness.deliver(harness.job())
    running = harness.job()
    for issue in harness.issues:
        harness.act_and_settle(acts.RemoveLabel, "anna", issue, LABEL)
    harness.act(acts.SetStatus("anna", WAZAA, "tests", "failure", NUMBER))
    harness.settle()

    assert harness.ask(runs.Beat(PROFILE, running.token, 1)).stop is AgentAttemptEnding.STOPPED
    assert harness.next(2).job is None


def test_maintainer_who_sets_the_default_label_approves_the_text_of_an_outsider():
    harness = RunHarness(needs_label=True)
    wish = harness.create_issue("rita", "WAZAA", "A wish")
    harness.settle()
    harness.act_and_settle(acts.AddLabel, "anna", wish, LABEL)

    assert harness.job(plan=None).item == f"gerivdb/{wish}"


def test_agent_that_connects_by_itself_needs_no_label_and_has_the_next_turn():
    policy = replace(POLICY, agent_rules=replace(POLICY.agent_rules, approve_filed=True))
    harness = RunHarness(2, policy=policy, needs_label=True)

    assert harness.call("ada", Claim(harness.issue))["ok"]
    assert find_turn(harness, harness.issues[1]).cause is TurnCause.QUEUED
