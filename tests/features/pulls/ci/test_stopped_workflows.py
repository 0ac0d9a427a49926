"""The last failure of a workflow stops counting when the workflow no longer runs on the default branch."""

from copy import replace

import pytest

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import DAY, HOUR
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.commits import tip
from bot.lab.sandbox.model.retention import delete_checks_until
from bot.lab.sandbox.wire import Request
from bot.orchestrator.runtime.limits import ReplicaLimits
from tests.features.agents.repairs.repair_harness import NUMBER, WAZAA, RepairHarness
from tests.features.pulls.ci.harness import read_brief
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

FAILURE_ON_MAIN = acts.EndWorkflow("anna", WAZAA, "build", "failure")


def write_workflow(text):
    return acts.WriteFile("anna", WAZAA, ".github/workflows/build.yml", text)


def build_red_plan(workflow_text="on: [push, pull_request]"):
    harness = ReplicaHarness(course=SimulationSettings(limits=ReplicaLimits(finds_plan_files=True)))
    harness.run_until_idle()
    harness.create_issue("anna", "WAZAA", "A part", "Part of #29")
    if workflow_text:
        harness.act(write_workflow(workflow_text))
    harness.act(FAILURE_ON_MAIN)
    harness.run_until_idle()
    assert is_red(harness)
    return harness


def is_red(harness):
    return "Failing workflows" in harness.list_roll_up_texts("WAZAA#29")[0]


@pytest.mark.parametrize(
    ("new_text", "stays_red"),
    [
        (None, False),
        ("on: pull_request", False),
        ("on:\n  pull_request:\n  workflow_dispatch:\njobs:\n  push: {}", False),
        ("on:\n  push:\n    paths: [docs/**]", True),
        ("on:\n  schedule:\n    - cron: 0 0 1 * *", True),
        ("on:\n  push:\n    branches-ignore: [main]", False),
        ("on: [", True),
    ],
)
def test_roll_up_shows_a_failure_only_while_the_workflow_can_run_there(new_text, stays_red):
    harness = build_red_plan()
    harness.act(write_workflow(new_text))
    harness.wait(2 * HOUR)
    assert is_red(harness) == stays_red
    assert harness.warnings == []


def test_failure_outlasts_the_new_list_of_files_after_a_push():
    harness = build_red_plan()
    harness.act(acts.WriteFile("anna", WAZAA, "ROADMAP.md", "- [ ] More"))
    harness.wait(2 * HOUR)
    assert is_red(harness)


def test_failure_of_a_disabled_workflow_does_not_count():
    harness = build_red_plan()
    harness.act(acts.SetWorkflow("anna", WAZAA, enabled=False, path=".github/workflows/build.yml"))
    harness.wait(2 * HOUR)
    assert not is_red(harness)


def test_failure_whose_run_github_has_deleted_counts_until_the_workflow_stops():
    harness = build_red_plan()
    harness.world.store = delete_checks_until(harness.world.store, harness.now)
    harness.wait(2 * HOUR)
    assert is_red(harness)
    harness.act(write_workflow("on: pull_request"))
    harness.wait(2 * HOUR)
    assert not is_red(harness)


def test_failure_of_a_workflow_whose_file_was_never_visible_keeps_counting():
    harness = build_red_plan(workflow_text=None)
    harness.wait(2 * HOUR)
    assert is_red(harness)


@pytest.mark.parametrize(
    ("report", "commits", "stays_red"),
    [
        (acts.EndCheck, "pf-----", False),
        (acts.SetStatus, "f-----", False),
        (acts.EndCheck, "f----", True),
        (acts.SetStatus, "p-f-----", True),
        (acts.EndWorkflow, "f-----", True),
    ],
)
def test_failure_of_another_ci_stops_counting_once_it_is_gone_from_new_commits(report, commits, stays_red):
    """On each of ``commits``, the check passes (p), fails (f) or does not run (-)."""
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.create_issue("anna", "WAZAA", "A part", "Part of #29")
    harness.act(write_workflow("on:\n  push:\n    paths: [docs/**]"))
    for number, result in enumerate(commits):
        harness.act(acts.WriteFile("anna", WAZAA, "notes.txt", str(number)))
        if result != "-":
            harness.act(report("anna", WAZAA, "build", "success" if result == "p" else "failure"))
        harness.run_until_idle()
    harness.wait(2 * HOUR)
    assert is_red(harness)
    harness.wait(DAY)
    assert is_red(harness) == stays_red
    assert harness.warnings == []


@pytest.mark.parametrize("is_webhook_lost", [False, True])
def test_pull_request_does_not_wait_for_a_workflow_that_left_the_base(is_webhook_lost):
    shift = RepairHarness()
    shift.deliver()
    shift.do(write_workflow("on: [push, pull_request]"))
    shift.act(FAILURE_ON_MAIN)
    if is_webhook_lost:
        shift.world.due_webhooks(shift.now)
    shift.do(acts.EndWorkflow("anna", WAZAA, "build", "failure", NUMBER))
    assert shift.repairs() == []
    shift.do(write_workflow("on: pull_request"))
    shift.wait(2 * HOUR)
    assert shift.repairs() == ["checks-failed"]
    assert read_brief(shift) == []


def test_success_of_a_fix_ends_the_failure_although_main_has_moved_on():
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.create_issue("anna", "WAZAA", "A part", "Part of #29")
    harness.act(acts.SetStatus("anna", WAZAA, "preview", "failure"))
    harness.act(acts.WriteFile("anna", WAZAA, "fix.txt", "1"))
    repo = harness.get_item_id("WAZAA#29").repo
    fix = tip(harness.world.store, repo)
    harness.act(acts.WriteFile("anna", WAZAA, "NOTES.md", "1"))
    harness.run_until_idle()
    assert is_red(harness)

    harness.world.store = replace(
        harness.world.store, user_tokens=Map({"ghp_anna": harness.world.store.logins["anna"]})
    )
    body = b'{"state": "success", "context": "preview"}'
    request = Request("POST", f"/repos/{WAZAA}/statuses/{fix}", {}, {"authorization": "Bearer ghp_anna"}, body)
    harness.world.handle(request, harness.now)
    harness.wait(HOUR)
    assert not is_red(harness)
