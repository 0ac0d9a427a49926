"""Merging in joint runs: CI cannot see an unmerged dependency, and runners skip pull requests that await a merge."""

from copy import replace

import pytest

from bot.features.agents.runs.push_guard import WAITS_TO_MERGE_MESSAGE
from bot.features.agents.runs.shared_run_rules import build_retest_request
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.repair_causes import list_flaw_names
from bot.state.fold.facts import apply_fact
from tests.choice import mark_long_except
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness
from tests.features.pulls.ci.harness import list_reruns, read_brief
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, build_store
from tests.features.pulls.merging.joint_runs_harness import request_merge
from tests.features.pulls.merging.merging_harness import wait_for_merge_call
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow


def deliver_two(polls, **options):
    """Return a harness and two pull requests. The second was built on the first, and its CI has failed."""
    harness = JointHarness(polls=polls, **options)
    harness.add(WEB, harness.issue)
    harness.settle()
    first = harness.join(harness.job())
    harness.settle()
    second = harness.join(harness.job())
    harness.settle()
    end_build(harness, first, "success")
    end_build(harness, second, "failure")
    return harness, first, second


def end_build(harness, pull, conclusion):
    ref = parse_issue_name(pull)
    harness.act(acts.EndWorkflow("anna", ref.repo, "build", conclusion, ref.number))
    harness.settle()


def list_stages(harness):
    return [row.stage for row in harness.ask(ListMerge(harness.plan, only_request=True)).request]


def test_ci_failure_counts_only_after_a_rerun_with_the_dependency_merged():
    harness, _, second = deliver_two(polls=True)
    assert list_flaw_names(harness.get_item_id(second), harness.state) == []
    assert list_reruns(harness) == []
    harness.finish(acts.MergePull, API)
    harness.settle()
    assert list_flaw_names(harness.get_item_id(second), harness.state) == []
    end_build(harness, second, "failure")
    assert list_flaw_names(harness.get_item_id(second), harness.state) == ["checks-failed"]
    assert len(list_reruns(harness)) == 1


def test_ci_that_fails_before_the_runner_reports_its_push_starts_no_repair():
    harness = JointHarness()
    harness.join(harness.job())
    harness.add(WEB)
    harness.settle()
    pull = harness.join(harness.job())
    harness.add(WEB, harness.issue)
    harness.settle()
    dependent = harness.job()
    harness.join(dependent, reports=False)
    end_build(harness, pull, "failure")
    assert harness.next(2).job is None

    harness.end(dependent, AgentAttemptEnding.CRASHED)
    assert harness.job(2).needs_repair == ("checks-failed",)


def test_operator_brief_links_the_failed_workflow_when_the_app_may_not_rerun_it():
    harness, _, second = deliver_two(polls=False)
    harness.finish(acts.MergePull, API)
    harness.settle()
    (line,) = read_brief(harness)
    assert "failed before a dependency was merged" in line
    assert "/actions/runs/" in line
    assert list_flaw_names(harness.get_item_id(second), harness.state) == []


@pytest.mark.guard
@pytest.mark.parametrize(("end", "stage"), [("success", "merged"), ("failure", "checks-failed")])
def test_merge_waits_for_the_ci_rerun_after_its_dependency_is_merged(end, stage):
    harness, _, second = deliver_two(polls=True)
    request_merge(harness, harness.plan)
    harness.settle()
    assert list_stages(harness) == ["merged", "waiting"]
    end_build(harness, second, end)
    assert list_stages(harness) == ["merged", stage]


def test_waiting_merge_links_the_workflow_run_that_ecos_may_not_rerun():
    harness, _, second = deliver_two(polls=False)
    harness.finish(acts.MergePull, API)
    harness.settle()
    request_merge(harness, second)
    (row,) = harness.ask(ListMerge(second, only_request=True)).request
    assert row.stage == "waiting"
    assert f"Press Re-run: https://github.com/gerivdb/{WEB}/actions/runs/" in row.note


def test_without_an_adoption_review_merge_and_brief_ask_a_person_for_the_rerun():
    harness, _, _ = deliver_two(polls=True, policy=replace(MERGE_ENABLED_POLICY, adopted=()))
    anna = Visitor(harness, "anna")
    plan = f"gerivdb/{harness.plan.replace('#', '/')}"
    assert "rerun failed CI" in anna.html(f"/preflight/{plan}")
    for page in ("review", "merge"):
        assert f'press Re-run: <a href="https://github.com/gerivdb/{WEB}/actions/runs/' in anna.html(f"/{page}/{plan}")

    request_merge(harness, harness.plan)
    harness.settle()

    _, waiting = harness.ask(ListMerge(harness.plan, only_request=True)).request
    assert "Press Re-run: " in waiting.note
    assert any("Press Re-run: " in line for line in read_brief(harness))
    assert list_reruns(harness) == []


@pytest.mark.guard
def test_runners_add_no_commits_to_a_joint_pull_request_with_a_pending_merge():
    harness = JointHarness()
    harness.add(API)
    harness.add(API)
    harness.settle()
    ref = parse_issue_name(harness.join(harness.job()))
    harness.act(acts.SetStatus("anna", ref.repo, "ci", "pending", ref.number))
    harness.settle()
    running = harness.job()
    request_merge(harness, harness.plan)
    beat = harness.beat(running)
    assert (beat.stop, beat.stale) == (None, WAITS_TO_MERGE_MESSAGE)
    assert "waits to be merged" in harness.next(2).message
    harness.ask(RequestMerge(harness.plan, cancel=True))
    assert not harness.beat(running).stale
    assert harness.job(2)


def make_retest_due(harness, pull):
    """Have ``pull`` tested again, which is the one kind of repair that stops no merge."""
    state = harness.state
    noted = build_retest_request(harness.get_item_id(pull), "1", state, harness.now)
    apply_fact(noted, state, state.applied_index, harness.now)


@pytest.mark.guard
def test_merge_request_stops_a_running_retest_outside_a_joint_run():
    harness, pull = RunHarness(policy=MERGE_ENABLED_POLICY, store=build_store()), f"WAZAA#{NUMBER}"
    harness.deliver(harness.job())
    harness.act(acts.SetStatus("anna", WAZAA, "ci", "pending", NUMBER))
    harness.settle()
    make_retest_due(harness, pull)
    repair = harness.job(lasting=3600)
    request_merge(harness, pull)
    assert harness.beat(repair).stop is AgentAttemptEnding.STOPPED


@pytest.mark.guard
@pytest.mark.parametrize("together", [False, True])
def test_retest_does_not_start_until_the_pending_merge_has_ended(together):
    if together:
        harness = JointHarness()
        pull = harness.join(harness.job())
    else:
        harness, pull = RunHarness(), f"WAZAA#{NUMBER}"
        harness.deliver(harness.job())
    harness.act(acts.SetStatus("anna", WAZAA, "ci", "pending", parse_issue_name(pull).number))
    harness.settle()
    request_merge(harness, pull)
    make_retest_due(harness, pull)
    assert harness.next().job is None
    harness.ask(RequestMerge(pull, cancel=True))
    assert harness.job().repair_number


@pytest.mark.guard
def test_issue_delayed_by_a_pending_merge_starts_after_the_merge():
    harness = JointHarness(polls=True)
    harness.add(API)
    harness.settle()
    ref = parse_issue_name(harness.join(harness.job()))
    harness.act(acts.SetStatus("anna", ref.repo, "ci", "pending", ref.number))
    harness.settle()
    request_merge(harness, harness.plan)
    assert harness.next().job is None
    harness.act(acts.SetStatus("anna", ref.repo, "ci", "success", ref.number))
    harness.settle()
    harness.settle()
    assert list_stages(harness) == ["merged"]
    assert harness.job().joint


@pytest.mark.parametrize("by_hand", mark_long_except([False, True], False))
def test_ci_runs_again_only_when_the_default_branch_of_the_library_has_passed(by_hand):
    harness, first, _ = deliver_two(polls=True)
    library = parse_issue_name(first)

    def set_publishing(state):
        harness.act(acts.SetStatus("anna", library.repo, "publish", state))

    set_publishing("success")
    if by_hand:
        harness.act(acts.MergePull("anna", library.repo, library.number))
    else:
        request_merge(harness, harness.plan, settles=False)
        wait_for_merge_call(harness)
    for state, rerun_count in (("pending", 0), ("failure", 0), ("success", 1)):
        set_publishing(state)
        harness.settle()
        assert len(list_reruns(harness)) == rerun_count
