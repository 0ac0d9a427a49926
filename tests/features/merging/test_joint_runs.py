"""CI of a joint run cannot see an unmerged dependency, and runners leave alone what waits to be merged."""

from dataclasses import replace

import pytest

from bot.features.claims.runs.service.merge_hold import WAITS_TO_MERGE_MESSAGE
from bot.features.merging.arguments import ListMerge, RequestMerge, Shown
from bot.lab.sandbox import acts
from bot.record.clients import AttemptEnding
from bot.state.feature_tables.repairs import list_flaw_names
from tests.features.ci.test_blame import list_reruns, read_brief
from tests.features.claims.runs.crew import NUMBER, WAZAA, RunHarness
from tests.features.claims.runs.joint_crew import API, WEB, JointHarness
from tests.features.merging.desk import MERGING
from tests.replica.harness import place


def deliver_two(polls):
    """Return a harness and two pull requests. The second was built on the first, and its CI has failed."""
    harness = JointHarness(polls=polls)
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
    ref = place(pull)
    harness.act(acts.EndWorkflow("anna", ref.repo, "build", conclusion, ref.number))
    harness.settle()


def request_merge(harness, item):
    harness.policy = replace(harness.policy, merge=True)
    harness.die()
    harness.settle()
    rows = harness.ask(ListMerge(item)).pulls
    harness.ask(RequestMerge(item, tuple(Shown(row.item, row.head, row.base) for row in rows)))
    harness.settle()


def list_stages(harness):
    return [row.stage for row in harness.ask(ListMerge(harness.plan, only_request=True)).request]


def test_a_failure_is_the_works_only_after_one_run_on_the_merged_dependency():
    harness, _, second = deliver_two(polls=True)
    assert list_flaw_names(harness.id(second), harness.state) == []
    assert list_reruns(harness) == []
    harness.finish(acts.MergePull, API)
    harness.settle()
    assert list_flaw_names(harness.id(second), harness.state) == []
    end_build(harness, second, "failure")
    assert list_flaw_names(harness.id(second), harness.state) == ["checks-failed"]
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

    harness.end(dependent, AttemptEnding.CRASHED)
    assert harness.job(2).needs_repair == ("checks-failed",)


def test_an_app_without_the_right_links_the_run():
    harness, _, second = deliver_two(polls=False)
    harness.finish(acts.MergePull, API)
    harness.settle()
    (line,) = read_brief(harness)
    assert "failed before a dependency was merged" in line
    assert "/actions/runs/" in line
    assert list_flaw_names(harness.id(second), harness.state) == []


@pytest.mark.parametrize(("end", "stage"), [("success", "merged"), ("failure", "checks-failed")])
def test_a_request_waits_for_that_run(end, stage):
    harness, _, second = deliver_two(polls=True)
    request_merge(harness, harness.plan)
    harness.settle()
    assert list_stages(harness) == ["merged", "waiting"]
    end_build(harness, second, end)
    assert list_stages(harness) == ["merged", stage]


def test_a_request_links_the_run_that_ecos_may_not_repeat():
    harness, _, second = deliver_two(polls=False)
    harness.finish(acts.MergePull, API)
    harness.settle()
    request_merge(harness, second)
    (row,) = harness.ask(ListMerge(second, only_request=True)).request
    assert row.stage == "waiting"
    assert f"Press Re-run: https://github.com/gerivdb/{WEB}/actions/runs/" in row.note


def test_nothing_joins_a_pull_request_that_waits_to_be_merged():
    harness = JointHarness()
    harness.add(API)
    harness.add(API)
    harness.settle()
    ref = place(harness.join(harness.job()))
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


def test_a_repair_outside_a_joint_run_is_stopped():
    harness, pull = RunHarness(policy=MERGING), f"WAZAA#{NUMBER}"
    harness.deliver(harness.job())
    harness.act(acts.SetStatus("anna", WAZAA, "ci", "pending", NUMBER))
    harness.says("anna", pull, "/ecos repair")
    repair = harness.job(lasting=3600)
    request_merge(harness, pull)
    assert harness.beat(repair).stop is AttemptEnding.STOPPED


@pytest.mark.parametrize("together", [False, True])
def test_a_repair_waits_until_the_request_has_ended(together):
    if together:
        harness = JointHarness()
        pull = harness.join(harness.job())
    else:
        harness, pull = RunHarness(), f"WAZAA#{NUMBER}"
        harness.deliver(harness.job())
    harness.act(acts.SetStatus("anna", WAZAA, "ci", "pending", place(pull).number))
    harness.settle()
    request_merge(harness, pull)
    harness.says("anna", pull, "/ecos repair")
    assert harness.next().job is None
    harness.ask(RequestMerge(pull, cancel=True))
    assert harness.job().turn


def test_an_issue_that_was_held_begins_the_next_round_after_the_merge():
    harness = JointHarness(polls=True)
    harness.add(API)
    harness.settle()
    ref = place(harness.join(harness.job()))
    harness.act(acts.SetStatus("anna", ref.repo, "ci", "pending", ref.number))
    harness.settle()
    request_merge(harness, harness.plan)
    assert harness.next().job is None
    harness.act(acts.SetStatus("anna", ref.repo, "ci", "success", ref.number))
    harness.settle()
    harness.settle()
    assert list_stages(harness) == ["merged"]
    assert harness.job().joint
