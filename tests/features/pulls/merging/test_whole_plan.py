"""A pull request is merged only if those that depend on it can follow."""

import pytest

from bot.features.pulls.merging.request.arguments import RequestMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule, TimeoutBefore
from tests.features.pulls.merging.desk import FIRST, PULLS, SECOND, THIRD, MergeHarness
from tests.features.pulls.merging.merging_harness import list_notes, push_to_main, wait_for_merge_call
from tests.replica.harness import parse_issue_name


def add_pull_to_plan(desk):
    issue = parse_issue_name(desk.create_issue("anna", "WAZAA", "More", f"Part of {desk.plan}"))
    desk.act(acts.OpenPull("anna", issue.repo, "More", f"Closes #{issue.number}", 950, {"b": "1"}))
    desk.settle()
    return "WAZAA#950"


def make_last_pull_need(desk, item):
    desk.edit_body("anna", THIRD, f"{desk.get_body(THIRD)}\n\nDepends on gerivdb/{item}")
    desk.settle()


def test_conflict_of_indirect_dependent_holds_library_but_not_unrelated_or_named_pull():
    desk = MergeHarness()
    unrelated = add_pull_to_plan(desk)
    push_to_main(desk, THIRD, "a.py")
    desk.merge()
    assert desk.list_merged() == [unrelated]
    assert f"{THIRD} depends on it" in list_notes(desk)[FIRST]
    assert f"ecos merge 'gerivdb/{FIRST}'" in list_notes(desk)[FIRST]
    desk.merge(FIRST)
    assert desk.list_merged() == [unrelated, FIRST]


def test_library_waits_for_the_checks_of_a_draft_that_depends_on_it():
    desk = MergeHarness(draft=True)
    desk.start_checks(THIRD)
    desk.merge()
    assert desk.list_merged() == []
    assert f"{THIRD} can merge too" in list_notes(desk)[FIRST]
    desk.end_status(THIRD)
    desk.settle()
    assert desk.list_merged() == list(PULLS)


@pytest.mark.parametrize("flaw", ["", "has a conflict", "fails"])
def test_dependent_that_is_left_out_holds_the_library_only_if_it_is_broken(flaw):
    desk = MergeHarness()
    make_last_pull_need(desk, "WAZAA#31")
    if flaw == "fails":
        desk.end_checks(THIRD, conclusion="failure")
    elif flaw:
        push_to_main(desk, THIRD, "a.py")
    desk.merge()
    assert desk.list_merged() == ([] if flaw else [FIRST, SECOND])
    assert flaw in list_notes(desk)[FIRST]


@pytest.mark.parametrize("change", ["commit", "review"])
def test_repeated_merge_call_notices_a_change_of_a_dependent(change):
    desk = MergeHarness(plan=FaultSchedule(rules=(Rule(TimeoutBefore(), "PUT", "/merge"),)))
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))
    wait_for_merge_call(desk)
    if change == "commit":
        desk.do(acts.Push, THIRD)
    else:
        desk.do(acts.Review, THIRD, "No", verdict="changes_requested", by="tom")
    desk.settle()
    assert desk.list_merged() == []


@pytest.mark.parametrize("word", ["drop", "review"])
def test_later_word_about_a_dependent_holds_the_library_before_ecos_has_heard_it(word, monkeypatch):
    desk = MergeHarness()
    monkeypatch.setattr(desk.world, "due_webhooks", lambda now: [])
    monkeypatch.setattr(desk.world, "next_due", lambda: None)
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))
    if word == "drop":
        desk.do(acts.CloseIssue, desk.issues[-1], reason="not_planned")
    else:
        desk.do(acts.Review, THIRD, "No", verdict="changes_requested", by="tom")
    desk.settle()
    assert desk.list_merged() == []


def test_failed_check_of_a_dependent_holds_its_library_although_the_token_may_not_read_it():
    desk = MergeHarness(polls=True)
    desk.world.faults = FaultSchedule(token_lacks=("checks=read",))
    desk.act(acts.EndCheck("anna", parse_issue_name(THIRD).repo, "tests", "failure", 900))
    desk.merge()
    assert desk.list_merged() == []
    assert "may not read all checks" in list_notes(desk)[THIRD]


@pytest.mark.long
def test_pull_request_that_github_fails_to_show_holds_no_unrelated_one():
    desk = MergeHarness()
    unrelated = add_pull_to_plan(desk)
    desk.start_checks(FIRST, unrelated)
    desk.merge()
    assert next(iter(list_notes(desk))) == unrelated, "it is judged first"
    desk.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(500), "GET", "/pulls/950$", 1_000),))
    desk.end_status()
    desk.settle()
    assert FIRST in desk.list_merged()
