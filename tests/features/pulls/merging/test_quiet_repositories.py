"""Once GitHub has deleted a repository's checks, its workflows say what a merge waits for."""

import pytest

from bot.features.pulls.merging.landings.landing_inspection import MAX_WAIT_FOR_START
from bot.features.pulls.merging.request.arguments import JudgeChecks, ListMerge, RequestMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.model.retention import delete_checks_until
from tests.features.pulls.merging.desk import FIRST, PULLS, SECOND, MergeHarness
from tests.features.pulls.merging.merging_harness import list_notes, wait_for_merge_call
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

REPO = parse_issue_name(FIRST).repo
CI = ".github/workflows/ci.yml"
ON_PULLS = "name: CI\non: pull_request"
ON_MAIN = "name: CI\non: {push: {branches: [main]}}"


def write_on_main(desk, text):
    desk.act(acts.WriteFile("anna", REPO, CI, text))


def delete_all_checks(desk):
    desk.settle()
    desk.world.store = delete_checks_until(desk.world.store, desk.now)


def open_old_red_pull(workflow=ON_PULLS, base="main", **options):
    """Return a desk, and a pull request whose failed run GitHub has deleted."""
    desk = MergeHarness(**options)
    if base == "main":
        write_on_main(desk, workflow)
    else:
        desk.act(acts.OpenPull("anna", REPO, "Base", "", 905, {CI: workflow}, head=base))
    desk.act(acts.OpenPull("anna", REPO, "Old", "", 910, {"src/b.py": "1"}, base=base, head="old"))
    desk.act(acts.EndWorkflow("anna", REPO, "CI", "failure", 910))
    delete_all_checks(desk)
    return desk, f"{REPO.name}#910"


def list_missing(desk, pull):
    return desk.ask(JudgeChecks((pull,))).summaries[0].missing


@pytest.mark.parametrize("polls", [pytest.param(False, marks=pytest.mark.guard), True])
def test_pull_request_whose_red_run_is_deleted_merges_only_after_the_advised_commit_has_passed(polls):
    desk, pull = open_old_red_pull(polls=polls)
    desk.merge(pull)
    assert desk.list_merged() == []
    (row,) = desk.ask(ListMerge(pull, only_request=True)).request
    assert "`CI`" in row.note
    assert "push a commit" in row.note

    desk.do(acts.Push, pull, {})
    desk.act(acts.EndWorkflow("anna", REPO, "CI", "success", 910))
    desk.settle()
    desk.merge(pull)
    assert desk.list_merged() == [pull]


def test_list_announces_the_run_that_the_merge_will_wait_for():
    desk, pull = open_old_red_pull()
    (row,) = desk.ask(ListMerge(pull)).pulls
    assert "`CI`" in str(row)
    assert "--without-ci" in str(row)


def test_merge_without_ci_names_the_workflow_whose_run_is_deleted():
    desk, pull = open_old_red_pull()
    assert "`CI`" in desk.ask(ListMerge(pull, without_ci=True)).pulls[0].unawaited_checks
    desk.merge(pull, without_ci=True)
    assert desk.list_merged() == [pull]


def test_recent_status_of_another_service_does_not_stand_in_for_the_deleted_run():
    desk, pull = open_old_red_pull()
    desk.end_status(FIRST, pull)
    assert list_missing(desk, pull) == ("CI",)


@pytest.mark.parametrize(
    ("workflow", "base", "missing"),
    [
        ("on: {pull_request: {paths: ['src/**']}}", "main", ("ci.yml",)),
        ("on: {pull_request: {paths: ['docs/**']}}", "main", ()),
        ("on: {pull_request: {branches: [develop]}}", "develop", ("ci.yml",)),
        ("on: {pull_request: {branches: [main]}}", "develop", ()),
        ("{name: gate, on: pull_request, jobs: {a: {name: ecos / dependencies}}}", "main", ()),
        ("{name: ecos, on: pull_request, jobs: {a: {name: ecos / dependencies}, tests: {}}}", "main", ("ecos",)),
    ],
)
def test_pull_request_awaits_only_the_workflows_that_its_paths_and_its_base_start(workflow, base, missing):
    assert list_missing(*open_old_red_pull(workflow, base)) == missing


def disable_workflow(desk):
    desk.act(acts.SetWorkflow("anna", REPO, enabled=False, path=CI))


def turn_actions_off(desk):
    desk.act(acts.SetWorkflow("anna", REPO, enabled=False))


def hide_actions(desk):
    desk.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(404), "GET", "/actions/", times=10_000),))


def delete_workflow(desk):
    write_on_main(desk, None)


def start_workflow_only_by_hand(desk):
    write_on_main(desk, "on: workflow_dispatch")


STOPS = [disable_workflow, turn_actions_off, hide_actions, delete_workflow, start_workflow_only_by_hand]


@pytest.mark.parametrize("stop_workflow", STOPS)
def test_pull_request_does_not_await_a_run_that_ecos_will_never_see(stop_workflow):
    desk, pull = open_old_red_pull(polls=True)
    stop_workflow(desk)
    assert list_missing(desk, pull) == ()


def test_pull_request_does_not_await_a_workflow_that_is_newer_than_its_head():
    desk = MergeHarness()
    write_on_main(desk, ON_PULLS)
    assert list_missing(desk, FIRST) == ()


def merge_quiet_library(workflow=ON_MAIN, stop_workflow=None):
    """Ask to merge the plan, and return the desk half a minute before the wait for the library's checks ends."""
    desk = MergeHarness(polls=bool(stop_workflow))
    write_on_main(desk, workflow)
    desk.act(acts.EndWorkflow("anna", REPO, "CI"))
    delete_all_checks(desk)
    if stop_workflow:
        stop_workflow(desk)
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))
    wait_for_merge_call(desk)
    desk.wait(MAX_WAIT_FOR_START - 30_000)
    return desk


@pytest.mark.parametrize(
    ("conclusion", "merged"),
    [pytest.param("failure", [FIRST], marks=pytest.mark.guard), ("success", [*PULLS]), (None, [*PULLS])],
)
def test_dependent_of_a_quiet_library_waits_for_the_run_on_its_branch_to_start(conclusion, merged):
    desk = merge_quiet_library()
    assert desk.list_merged() == [FIRST]
    assert "waits for `CI`" in list_notes(desk)[SECOND]
    if conclusion:
        desk.act(acts.EndWorkflow("anna", REPO, "CI", conclusion))
    desk.settle()
    assert desk.list_merged() == merged


@pytest.mark.parametrize("filters", ["branches: [develop]", "paths-ignore: ['*.py']"])
def test_dependent_does_not_wait_for_a_workflow_whose_filter_leaves_out_the_merge(filters):
    assert SECOND in merge_quiet_library(f"on: {{push: {{{filters}}}}}").list_merged()


def test_dependent_does_not_wait_for_a_disabled_workflow():
    assert SECOND in merge_quiet_library(stop_workflow=disable_workflow).list_merged()
