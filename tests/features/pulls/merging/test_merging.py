"""A merge request merges the commits that a person saw, in order, and stops at a pull request that has changed."""

from copy import replace

import pytest

from bot.api.operation import CallerRight, Tool
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY, Permission
from bot.cli.plans.merge import describe_merge_list
from bot.config.policy import compute_policy_hash
from bot.features.pulls.merging.operations import LIST_OPERATION, REQUEST_OPERATION
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge
from bot.github import ci
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, LateWrite, Rule, TimeoutAfter, TimeoutBefore
from bot.lab.sandbox.journal import Requested
from bot.record.payload import PolicyAdopted
from tests.dashboard.visitor import Visitor
from tests.features.pulls.merging.desk import (
    FIRST,
    MERGE_ENABLED_POLICY,
    PULLS,
    SECOND,
    THIRD,
    MergeHarness,
    build_store,
)
from tests.features.pulls.merging.merging_harness import retarget, start_waiting
from tests.replica.harness import build_test_policy, parse_issue_name

ALL = list(PULLS)


@pytest.mark.parametrize("polls", [False, True])
def test_draft_pull_requests_are_marked_ready_and_merged_in_order(polls):
    desk = MergeHarness(polls=polls, draft=True)
    desk.end_checks()
    desk.merge()
    assert desk.list_merged() == ALL
    assert not any(map(desk.is_open, desk.issues))
    assert desk.read_thread().count("Merged:") == 1
    first, *_, last = desk.list_merges()
    assert last.at - first.at < 30_000, "it waits for no poll"


def test_merging_needs_opt_in_and_is_unavailable_to_agents():
    desk = MergeHarness(policy=replace(MERGE_ENABLED_POLICY, merge=False))
    with pytest.raises(UserMistake, match="merge: true"):
        desk.merge()
    desk.comment_and_settle("anna", desk.plan, "/ecos merge")
    desk.settle()
    assert "Merging is off" in desk.read_thread()
    assert desk.list_merged() == []
    assert LIST_OPERATION.right is REQUEST_OPERATION.right is CallerRight.TERMINAL
    assert not isinstance(REQUEST_OPERATION, Tool)


CHANGES = {
    "new-commit": lambda desk: desk.do(acts.Push, SECOND),
    "retargeted": lambda desk: retarget(desk, SECOND),
    "closed": lambda desk: desk.do(acts.CloseIssue, SECOND),
    "checks-failed": lambda desk: desk.end_checks(SECOND, conclusion="failure"),
    "conflict": lambda desk: desk.act(acts.WriteFile("anna", parse_issue_name(SECOND).repo, "a.py", "2")),
}


@pytest.mark.parametrize("stage", CHANGES)
def test_changed_pull_request_stops_its_own_merge_and_those_of_its_library_and_dependent(stage):
    desk = start_waiting()
    CHANGES[stage](desk)
    desk.end_status()
    desk.settle()
    assert desk.list_merged() == []
    assert desk.list_stages() == ["dependency", stage, "dependency"]
    assert "Nothing was merged" in desk.read_last_comment()


def test_dependency_merged_into_a_side_branch_does_not_unblock_dependents():
    desk = MergeHarness(polls=True)
    retarget(desk, FIRST)
    desk.merge()
    assert desk.list_merged() == [FIRST]


def test_merge_request_is_refused_if_a_commit_was_pushed_after_listing():
    desk = MergeHarness()
    shown = desk.list_shown()
    desk.do(acts.Push, THIRD)
    with pytest.raises(UserMistake, match="has changed"):
        desk.ask(RequestMerge(desk.plan, shown))


def test_merging_with_failed_checks_requires_an_explicit_override():
    desk = MergeHarness()
    desk.end_checks(conclusion="failure")
    desk.merge()
    assert desk.list_merged() == []
    desk.merge(despite_checks=True)
    assert desk.list_merged() == ALL


@pytest.mark.parametrize(("name", "stage"), [("configuration", "checks-failed"), ("dependencies", "merged")])
def test_failed_ecos_configuration_check_blocks_a_merge_but_a_stale_dependency_check_does_not(name, stage):
    desk, ref = MergeHarness(), parse_issue_name(FIRST)
    desk.act(acts.SetStatus("anna", ref.repo, f"ecos / {name}", "failure", ref.number))
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == [stage]


@pytest.mark.parametrize("workflow", ["gate", "ecos"])
@pytest.mark.parametrize(("job", "stage"), [("ecos / dependencies", "merged"), ("tests", "checks-failed")])
def test_failed_workflow_of_any_name_stops_a_merge_unless_its_job_is_the_action(workflow, job, stage):
    desk, ref = MergeHarness(), parse_issue_name(FIRST)
    desk.act(acts.EndWorkflow("anna", ref.repo, workflow, "failure", ref.number, job=job))
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == [stage]


def test_pull_request_without_checks_merges_only_in_a_repository_without_ci():
    desk = MergeHarness()
    desk.end_checks("WAZAA#30")
    desk.merge(FIRST)
    desk.merge(SECOND)
    desk.merge()
    assert desk.list_merged() == [FIRST, SECOND]
    desk.now += DAY
    desk.crash_and_restart()
    desk.settle()
    assert desk.list_stages()[-1] == "expired"
    assert "has not come: `build`" in desk.read_thread()


def test_merge_with_an_admin_token_does_not_bypass_branch_protection():
    desk = MergeHarness(polls=True, store=build_store(admins_pass=True, is_strict=True))
    repo = parse_issue_name(FIRST).repo
    desk.act(acts.RequireCheck("anna", repo, "review"))
    desk.end_checks()
    desk.merge(despite_checks=True)
    assert desk.list_stages() == ["protected", "dependency", "dependency"]


@pytest.mark.parametrize("draft", [False, True])
def test_merging_as_an_app_requires_contents_write_permission(draft):
    desk = MergeHarness(store=build_store("read"), draft=draft)
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == ["forbidden"]
    assert "contents: write" in desk.read_last_comment(FIRST)


@pytest.mark.parametrize(
    "settings",
    [{"merge_methods": ("squash", "rebase")}, {"needs_linear_history": True}, {"rule_merge_methods": ("squash",)}],
)
def test_merge_squashes_with_title_and_body_when_merge_commits_are_not_allowed(settings):
    desk = MergeHarness(store=build_store(**settings))
    desk.edit_body("anna", FIRST, f"{desk.get_body(FIRST)}\nCloses gerivdb/WAZAA#31")
    desk.settle()
    desk.merge(FIRST)
    store = desk.world.store
    made = store.commits[store.issues[desk.get_item_id(FIRST)].branch.merged]
    assert made.message == f"Work (#900)\n\nCloses #{parse_issue_name(desk.issues[0]).number}"


def test_each_list_names_the_method_that_replaces_a_forbidden_one():
    policy = build_test_policy(merge=True, merge_method={"default": "squash", "gerivdb/FLUENCE": "rebase"})
    desk = MergeHarness(store=build_store(merge_methods=("merge", "squash")), policy=policy)
    sentence = "It is merged with the method `merge`, since its repository does not allow `rebase` for this branch."

    merge_list = desk.ask(ListMerge(desk.plan))
    assert [row.method for row in merge_list.pulls] == ["", sentence, ""]
    assert f"   {sentence}" in describe_merge_list(merge_list)
    desk.do(acts.Comment, desk.plan, "/ecos merge")
    desk.settle()

    assert desk.read_thread().count(sentence) == 1
    store = desk.world.store
    commits = [store.commits[store.issues[desk.get_item_id(pull)].branch.merged] for pull in PULLS]
    assert [commit.message.startswith("Merge pull request") for commit in commits] == [False, True, False]


@pytest.mark.parametrize("fault", [TimeoutAfter(), TimeoutBefore(), LateWrite(12_000)])
def test_timed_out_merge_call_is_retried_only_if_it_did_not_take_effect(fault):
    desk = MergeHarness(plan=FaultSchedule(rules=(Rule(fault, "PUT", "/merge"),)))
    desk.merge()
    assert desk.list_stages() == ["merged"] * 3
    sent = {e.number for e in desk.world.journal if isinstance(e, Requested) and e.method == "PUT"}
    assert len(sent) == 3 + isinstance(fault, TimeoutBefore)


@pytest.mark.each_choice(1)
@pytest.mark.long
@pytest.mark.parametrize("fault", [ErrorStatus(502), TimeoutAfter(), LateWrite(12_000)])
@pytest.mark.parametrize("steps", range(0, 60, 3))
def test_pull_requests_are_merged_once_and_in_order_despite_a_crash_at_any_step(fault, steps):
    desk = MergeHarness(draft=True, plan=FaultSchedule(rules=(Rule(fault, "PUT", "/merge"),)))
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))
    for _ in range(steps):
        desk.step()

    desk.crash_and_restart()
    desk.settle()
    desk.settle()

    assert desk.list_merged() == ALL
    assert desk.list_stages() == ["merged"] * 3


def test_pending_merge_resumes_after_a_restart_until_cancelled():
    desk = start_waiting()
    desk.crash_and_restart()
    desk.do(acts.MergePull, FIRST)
    desk.settle()
    assert desk.ask(RequestMerge(desk.plan, cancel=True))
    desk.end_status(SECOND, THIRD)
    desk.settle()
    assert desk.list_stages() == ["merged", "cancelled", "cancelled"]


def test_turning_merging_off_stops_a_pending_merge():
    desk = start_waiting()
    desk.policy = replace(MERGE_ENABLED_POLICY, merge=False)
    desk.propose(PolicyAdopted(compute_policy_hash(desk.policy), desk.policy), "policy")
    desk.end_status()
    desk.settle()
    assert desk.list_merged() == []
    assert desk.list_stages() == ["turned-off"] * 3


def test_newly_added_dependency_stops_a_pending_merge():
    desk = start_waiting(polls=True)
    desk.edit_body("anna", FIRST, f"{desk.get_body(FIRST)}\n\nDepends on gerivdb/WAZAA#31")
    desk.end_status()
    desk.settle()
    assert desk.list_stages() == ["dependency"] * 3


def test_outsiders_pull_request_is_skipped_in_a_plan_merge_but_can_be_merged_individually():
    desk = MergeHarness()
    issue = desk.create_issue("anna", "WAZAA", "More", f"Part of {desk.plan}")
    closes = f"Closes #{parse_issue_name(issue).number}"
    desk.act(acts.OpenPull("tom", parse_issue_name(issue).repo, "Mine", closes, 950, {"b": "1"}, fork=True))
    desk.settle()
    assert [row.item for row in desk.ask(ListMerge(desk.plan)).left_out] == ["gerivdb/WAZAA#950"]
    desk.merge()
    assert desk.list_merged() == ALL
    desk.merge("WAZAA#950")
    assert desk.list_merged() == [*ALL, "WAZAA#950"]


def test_requesters_permission_is_rechecked_before_each_merge():
    desk = MergeHarness()
    repo = parse_issue_name(FIRST).repo
    desk.act(acts.SetRole("anna", repo, "tom", Permission.WRITE))
    desk.start_checks()
    desk.comment("tom", FIRST, "/ecos merge")
    desk.settle()
    desk.act(acts.SetRole("anna", repo, "tom", Permission.TRIAGE))
    desk.end_status()
    desk.settle()
    assert desk.list_stages(FIRST) == ["no-right"]


def test_merge_page_merges_only_the_commits_it_displayed():
    desk = MergeHarness()
    page = f"/merge/gerivdb/{desk.plan.replace('#', '/')}"
    anna = Visitor(desk, "anna")
    shown = anna.json(page)["shown"]
    assert "To merge, each after" in anna.html(page)
    assert Visitor(desk, "tom").post(page, shown=shown).status_code == 403
    desk.act(acts.SetRole("anna", parse_issue_name(THIRD).repo, "rita", Permission.WRITE))
    assert Visitor(desk, "rita").post(page, shown=shown).status_code == 400
    assert anna.post(page, shown="[1]").status_code == 400
    desk.do(acts.Push, THIRD)
    assert anna.post(page, shown=shown).status_code == 400
    desk.start_checks(THIRD)
    assert anna.post(page, shown=anna.json(page)["shown"]).status_code == 303
    desk.settle()
    assert "Cancel the merge" in anna.html(page)
    anna.post(page, do="cancel")
    assert desk.list_stages() == ["cancelled"] * 3


@pytest.mark.parametrize(
    ("tests_end", "run_end"), [("success", "success"), ("failure", "failure"), ("skipped", "failure")]
)
def test_workflow_whose_action_failed_passes_only_if_its_other_job_passed(tests_end, run_end):
    jobs = [
        ci.WorkflowJob(id=1, name="ecos / dependencies", conclusion="failure"),
        ci.WorkflowJob(id=2, name="tests", conclusion=tests_end),
    ]

    assert ci.conclude_run("failure", jobs) == run_end


@pytest.mark.parametrize("name", ["ecos", "ecos / test"])
def test_failed_job_that_is_only_named_like_ecos_keeps_its_workflow_failed(name):
    jobs = [
        ci.WorkflowJob(id=1, name=name, conclusion="failure"),
        ci.WorkflowJob(id=2, name="lint", conclusion="success"),
    ]

    assert ci.conclude_without_own_jobs(jobs) is None


def test_plan_with_nothing_to_wait_for_merges_in_few_round_trips():
    """Time is simulated here, and a call to GitHub takes 0.2 s on average."""
    desk = MergeHarness()
    desk.end_checks()
    desk.settle()
    asked_at = desk.now
    desk.merge()
    assert desk.list_merged() == list(PULLS)
    assert desk.list_merges()[-1].at - asked_at < 20_000
