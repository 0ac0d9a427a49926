"""Work is done once it is in the base that the policy names, and ecos closes the issues that GitHub leaves open."""

from copy import replace

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.record.policy import BaseBranch
from bot.runner_api import agent_tools as tools
from tests.work.gate import GateHarness

pytestmark = pytest.mark.slow


def open_gate(**keys):
    """Return a harness in which ``WAZAA`` has the base ``develop``, and the name of that branch's pull request."""
    gate = GateHarness(base_branches={"gerivdb/WAZAA": "develop"}, **keys)
    return gate, gate.pull(head="develop")


@pytest.mark.guard
def test_dependency_is_met_in_the_base_or_the_default_branch_and_in_no_other():
    gate, _ = open_gate()
    feature = gate.pull(head="feature", base="develop")
    pulls = [gate.pull(base=base) for base in ("develop", None, "feature")]
    waiting = [gate.pull(f"Depends-On: {pull}", repo="FLUENCE") for pull in pulls]

    for pull in pulls:
        gate.merge(pull)
    assert [*map(gate.passes, waiting)] == [True, True, False]

    gate.merge(feature)
    assert gate.passes(waiting[2])


def test_branch_with_the_same_name_is_a_side_branch_in_another_repository():
    gate, _ = open_gate()
    gate.pull(repo="FLUENCE", head="develop")
    pull = gate.pull("Closes #20", repo="FLUENCE", base="develop")
    gate.merge(pull)
    assert gate.is_open("FLUENCE#20")
    assert not gate.passes(gate.pull(f"Depends-On: {pull}"))


def test_pull_request_for_the_base_is_not_stacked_on_the_release_of_that_branch():
    gate, release = open_gate()
    assert release.partition("#")[2] not in gate.summary(gate.pull(base="develop"))


def test_merge_into_the_base_closes_issues_without_close_issues_but_no_plan():
    gate, _ = open_gate()
    pull = gate.pull("Closes #31\nCloses FLUENCE#20\nCloses #29", base="develop")
    assert "**At the merge, ecos closes**" in gate.summary(pull)

    gate.merge(pull)

    assert [*map(gate.is_open, ("WAZAA#31", "FLUENCE#20", "WAZAA#29"))] == [False, False, True]
    assert ["I am closing this issue" in reply for reply in gate.list_reply_texts("WAZAA#31")] == [True]


def test_merge_into_the_default_branch_still_needs_close_issues():
    gate, _ = open_gate()
    gate.merge(gate.pull("Closes FLUENCE#20"))
    assert gate.is_open("FLUENCE#20")


@pytest.mark.guard
def test_merge_into_the_base_closes_no_issue_for_which_the_merger_lacks_rights():
    gate, _ = open_gate()
    gate.merge(gate.pull("Closes FLUENCE#20", base="develop"), by="renobot")
    assert gate.is_open("FLUENCE#20")


def test_done_tool_closes_issue_at_the_merge_into_the_base():
    gate, _ = open_gate()
    pull = gate.pull(base="develop")
    token = gate.call("ada", tools.Claim("WAZAA#31"))["token"]
    gate.call("ada", tools.Done("WAZAA#31", token, pull_request=pull))
    gate.merge(pull)
    assert not gate.is_open("WAZAA#31")


def test_base_follows_its_renamed_repository():
    gate, _ = open_gate()
    pull = gate.pull("Closes #31", base="develop")
    gate.act(acts.RenameRepository("anna", RepoName("gerivdb", "WAZAA"), "Bus"))
    gate.settle()
    gate.merge(pull.replace("WAZAA", "Bus"))
    assert not gate.is_open("Bus#31")


@pytest.mark.guard
def test_new_base_makes_earlier_merges_done_but_closes_their_issues_only_at_the_release():
    gate = GateHarness()
    release = gate.pull(head="develop")
    pull = gate.pull(base="develop")
    token = gate.call("ada", tools.Claim("WAZAA#31"))["token"]
    gate.call("ada", tools.Done("WAZAA#31", token, pull_request=pull))
    gate.merge(pull)
    waiting = gate.pull(f"Depends-On: {pull}", repo="FLUENCE")

    gate.policy = replace(gate.policy, base_branches=(BaseBranch(RepoName("gerivdb", "WAZAA"), "develop"),))
    gate.crash_and_restart()
    gate.settle()
    assert gate.passes(waiting)
    assert gate.is_open("WAZAA#31")

    gate.merge(release)
    assert not gate.is_open("WAZAA#31")
