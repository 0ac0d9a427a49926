"""The end of a draft makes a merge wait for checks to appear, unless nothing could bring one."""

import pytest

from bot.features.pulls.merging.guards.check_guard import CHECKS_GRACE_PERIOD
from bot.features.pulls.merging.request.arguments import RequestMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from tests.features.pulls.merging.desk import FIRST, MergeHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

REPO = parse_issue_name(FIRST).repo
WORKFLOW = ".github/workflows/ci.yml"
BY_HAND = "on: workflow_dispatch\n"


def time_merge(desk):
    """Ask to merge the first pull request, and return how long that took."""
    asked_at = desk.now
    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST)))
    desk.settle()
    return desk.list_merges()[0].at - asked_at


@pytest.mark.parametrize("polls", [False, True])
def test_draft_in_a_repository_without_ci_merges_without_waiting_for_checks(polls):
    assert time_merge(MergeHarness(draft=True, polls=polls)) < CHECKS_GRACE_PERIOD


def test_push_in_a_repository_without_ci_still_gives_a_first_check_time_to_appear():
    desk = MergeHarness(draft=True)
    pushed_at = desk.now
    desk.do(acts.Push, FIRST, {"b.py": "2"})
    desk.wait(2_000)
    time_merge(desk)
    assert desk.list_merges()[0].at >= pushed_at + CHECKS_GRACE_PERIOD


def add_workflow_to_base(desk):
    desk.act(acts.WriteFile("anna", REPO, WORKFLOW, BY_HAND))


def add_workflow_to_head(desk):
    desk.do(acts.Push, FIRST, {WORKFLOW: BY_HAND})


def check_earlier_commit_of_base(desk):
    desk.act(acts.SetStatus("anna", REPO, "deploy"))
    for number in range(3):
        desk.act(acts.WriteFile("anna", REPO, f"note{number}.md", "A note"))


def check_pull_into_another_base(desk):
    desk.act(acts.OpenPull("anna", REPO, "Lower", "", 910, {"e": "1"}, head="lower"))
    desk.act(acts.OpenPull("anna", REPO, "Upper", "", 911, {"f": "1"}, base="lower", head="upper"))
    desk.act(acts.EndCheck("anna", REPO, "review", number=911))


def check_head(desk):
    desk.end_status(FIRST)


def hide_check_runs(desk):
    desk.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(404), "GET", "/check-runs", times=10_000),))


@pytest.mark.parametrize(
    "give_sign",
    [
        add_workflow_to_base,
        add_workflow_to_head,
        check_earlier_commit_of_base,
        check_pull_into_another_base,
        check_head,
        hide_check_runs,
    ],
)
def test_any_sign_of_ci_gives_checks_time_to_appear_after_the_draft(give_sign):
    desk = MergeHarness(draft=True, polls=True)
    give_sign(desk)
    desk.settle()
    assert time_merge(desk) >= CHECKS_GRACE_PERIOD


def test_required_check_of_ecos_itself_gives_checks_time_to_appear_after_the_draft():
    desk = MergeHarness(draft=True)
    desk.act(acts.RequireCheck("anna", REPO, "ecos / dependencies"))
    desk.act(acts.SetStatus("anna", REPO, "ecos / dependencies", number=900))
    desk.settle()
    assert time_merge(desk) >= CHECKS_GRACE_PERIOD
