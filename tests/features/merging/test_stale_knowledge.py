"""What ecos has yet to hear of, or has forgotten, neither merges too much nor stops a request."""

from dataclasses import replace

import pytest

from bot.features.merging.arguments import ListMerge, RequestMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, TimeoutBefore
from bot.lab.sandbox.journal import Requested
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.standing_back import is_standing_back
from bot.vocabulary import HOUR, RepoName
from tests.features.merging.desk import FIRST, MERGING, PULLS, SECOND, Desk
from tests.features.merging.test_merging import retarget, start_waiting
from tests.features.polling.harness import ROUND, PollingHarness
from tests.features.standing_back.harness import Installation, run_together
from tests.replica.harness import place


def test_a_request_right_after_the_merge_of_a_dependency_takes_its_dependents():
    desk = Desk(polls=True)
    desk.do(acts.MergePull, FIRST)
    assert desk.state.items[desk.id(FIRST)].is_open_pull, "ecos has not polled yet"
    desk.merge()
    assert desk.list_stages() == ["merged", "merged"]


def test_a_dependency_that_was_just_closed_without_a_merge_still_stops_them():
    desk = Desk(polls=True)
    desk.do(acts.CloseIssue, desk.issues[0], reason="not_planned")
    desk.merge(SECOND)
    assert desk.list_stages(SECOND) == ["dependency"]


def test_a_dependency_that_somebody_merged_into_another_branch_is_not_done():
    desk = start_waiting(polls=True)
    retarget(desk, FIRST)
    desk.do(acts.MergePull, FIRST)
    desk.end_status(*PULLS[1:])
    desk.settle()
    assert desk.list_merged() == []


def start_with_lost_merge():
    """Return a desk whose first merge did not reach GitHub, and waits to be repeated."""
    desk = Desk(polls=True, plan=FaultPlan(rules=(Rule(TimeoutBefore(), "PUT", "/merge"),)))
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))
    while not any(isinstance(e, Requested) and e.method == "PUT" for e in desk.world.journal):
        desk.wait(1_000)
    return desk


@pytest.mark.parametrize("start", [start_waiting, start_with_lost_merge])
def test_a_copied_ledger_merges_only_for_a_new_request(start):
    desk = start()
    desk.course = replace(desk.course, copied_upto=desk.state.applied)
    desk.now += HOUR
    desk.die()
    desk.end_status()
    desk.settle()
    assert desk.list_stages() == ["moved"] * 3
    assert "restored" in desk.read_last_comment()
    desk.merge()
    assert desk.list_merged() == list(PULLS)


def test_a_merge_that_is_repeated_after_a_sleep_hears_of_a_cancellation_first():
    desk = start_with_lost_merge()
    desk.now += HOUR
    desk.say("anna", desk.plan, "/ecos merge --cancel")
    desk.now += HOUR
    desk.settle()
    assert desk.list_merged() == []


def test_an_edit_before_the_poll_is_no_request():
    desk = Desk(polls=True)
    comment = desk.say("anna", desk.plan, "Soon.")
    desk.now += 5_000
    desk.edit("anna", comment, "/ecos merge")
    desk.settle()
    assert not MERGE_REQUESTS.of(desk.state)


def test_a_skipped_run_hides_no_failure():
    desk = Desk()
    desk.end_checks(FIRST, conclusion="failure")
    desk.end_checks(FIRST, conclusion="skipped")
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == ["checks-failed"]


def test_a_run_that_skipped_the_draft_is_no_pass():
    desk = Desk(draft=True)
    repo = place(FIRST).repo
    desk.act(acts.OpenPull("anna", repo, "Other", "", 901, {"b.py": "1"}))
    desk.end_checks("DevTools#901")
    desk.end_checks(FIRST, conclusion="skipped")
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == ["waiting"]


def test_a_private_dependency_counts_for_who_sees_it():
    desk = Desk()
    vault = RepoName("gerivdb", "Vault")
    desk.act(acts.OpenPull("anna", vault, "First", f"Blocks gerivdb/{FIRST}", 900, {"a": "1"}))
    desk.settle()
    assert [row.item for row in desk.ask(ListMerge(FIRST)).left_out] == [f"gerivdb/{FIRST}"]


def test_a_request_ends_when_its_installation_stands_back():
    first, repo = PollingHarness("anna", policy=MERGING), place(FIRST).repo
    first.act(acts.OpenPull("anna", repo, "Work", "", 900, {"a.py": "1"}))
    first.act(acts.SetStatus("anna", repo, "ci", "pending", 900))
    first.catch_up()
    first.say("anna", FIRST, "/ecos merge")
    first.catch_up()
    second = Installation(first, copied=True)
    run_together(first, second)
    first.say("anna", FIRST, "/ecos status")
    run_together(first, second, duration=4 * ROUND)
    stages = {
        is_standing_back(each.state): request.pulls[0].stage
        for each in (first, second)
        for request in MERGE_REQUESTS.of(each.state).values()
    }
    assert stages[True] == "moved"
