"""Tests of pull requests that are merged into other branches than the default one, and of the issues that a
merge closes.
"""

import pytest

from bot.lab.sandbox import acts
from bot.runner_api import agent_tools as tools
from tests.replica.harness import parse_issue_name
from tests.work.gate import GateHarness

pytestmark = pytest.mark.slow


def test_dependency_on_stacked_pull_request_is_met_once_stack_reaches_default_branch() -> None:
    gate = GateHarness()
    low, middle = gate.pull(head="low"), gate.pull(head="middle", base="low")
    top, fork = gate.pull(base="middle"), gate.pull(by="stranger", fork=True, head="middle")
    waiting = gate.pull(f"Depends-On: {top}", repo="FLUENCE")
    assert gate.passes(top)
    assert middle.replace("#", "\\#") in gate.summary(top)

    for pull in (top, fork, middle):
        gate.merge(pull)
        assert "not yet on the default branch" in gate.summary(waiting)
    gate.merge(low)

    assert gate.passes(waiting)


def test_pull_request_merged_into_already_merged_branch_does_not_meet_dependency() -> None:
    gate = GateHarness()
    low, top = gate.pull(head="low"), gate.pull(base="low")
    gate.merge(low)
    gate.merge(top)
    assert not gate.passes(gate.pull(f"Depends-On: {top}"))


def test_branches_of_stacked_upstream_pull_request_are_fetched_from_github() -> None:
    gate, lib = GateHarness(), parse_issue_name("far/lib#1").repo
    for number, more in ((40, {"head": "low"}), (41, {"base": "low"})):
        gate.act(acts.OpenPull("anna", lib, "Half", number=number, **more))  # type: ignore[arg-type]
    gate.merge("far/lib#41")
    pull = gate.pull("Depends-On: far/lib#41")
    assert not gate.passes(pull)
    gate.merge("far/lib#40")
    gate.press_check_again(pull)
    assert gate.passes(pull)


def test_closes_with_short_repository_name_only_warns_without_close_issues_setting() -> None:
    gate = GateHarness()
    pull = gate.pull("Closes FLUENCE#20")
    assert "Write `Closes gerivdb/FLUENCE#20`" in gate.summary(pull)
    gate.merge(pull)
    assert gate.is_open("FLUENCE#20")


def test_merge_closes_issues_named_in_description_at_merge_time_except_plans() -> None:
    gate = GateHarness(close_issues=True)
    gate.comment_and_settle("anna", "Extension#1", "Part of DevTools#162")
    pull = gate.pull("Closes FLUENCE#20\nCorrige #31\nCloses WAZAA#29\nCloses DevTools#162", by="stranger", fork=True)
    assert "**At the merge, ecos closes** [FLUENCE" in gate.summary(pull)
    assert gate.summary(pull).count("ecos closes no master issue") == 2

    gate.act(acts.MergePull("anna", parse_issue_name(pull).repo, parse_issue_name(pull).number))
    gate.edit_body("stranger", pull, "Closes eco#236")
    gate.settle()

    closed = [
        issue
        for issue in ("FLUENCE#20", "WAZAA#31", "WAZAA#29", "DevTools#162", "ECOYSTEM#236")
        if not gate.is_open(issue)
    ]
    assert closed == ["FLUENCE#20", "WAZAA#31"]
    assert [pull.replace("#", "\\#") in comment for comment in gate.list_reply_texts("FLUENCE#20")] == [True]


@pytest.mark.guard
def test_closing_issue_on_merge_needs_mergers_rights_and_hides_private_pull_request() -> None:
    gate = GateHarness(close_issues=True)
    gate.merge(gate.pull("Closes FLUENCE#20"), by="renobot")
    assert gate.is_open("FLUENCE#20")
    gate.merge(gate.pull("Closes FLUENCE#20", repo="Vault"))
    assert not gate.is_open("FLUENCE#20")
    assert gate.list_reply_texts("FLUENCE#20") == [
        "I am closing this issue, since a pull request that closes it was merged."
    ]


def test_done_tool_closes_issue_once_its_pull_request_reaches_default_branch() -> None:
    gate = GateHarness()
    low, top = gate.pull(head="low"), gate.pull(base="low")
    token = gate.call("ada", tools.Claim("WAZAA#31"))["token"]
    gate.call("ada", tools.Done("WAZAA#31", token, pull_request=top))
    gate.merge(top)
    assert gate.is_open("WAZAA#31")
    gate.merge(low)
    assert not gate.is_open("WAZAA#31")


def test_dependency_is_met_when_branch_reaches_default_after_merge_into_another_branch() -> None:
    gate = GateHarness()
    gate.pull(head="release")
    develop = gate.pull(head="develop")
    change = gate.pull(base="develop")
    gate.merge(change)
    waiting = gate.pull(f"Depends-On: {change}")
    gate.edit_body("anna", develop, f"Depends-On: {change}")
    assert gate.passes(gate.pull(f"Depends-On: {change}", base="develop"))
    assert gate.passes(develop)

    gate.merge(gate.pull(head="develop", base="release"))
    assert not gate.passes(waiting)
    gate.merge(develop)

    assert gate.passes(waiting)
