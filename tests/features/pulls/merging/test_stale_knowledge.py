"""When ecos's view of GitHub is outdated or restored, it neither merges too much nor wrongly stops a merge."""

from copy import replace

import pytest

from bot.basics.vocabulary import HOUR, RepoName
from bot.features.pulls.merging.guards.check_guard import CHECKS_GRACE_PERIOD
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule, Rule, TimeoutAfter, TimeoutBefore
from bot.lab.sandbox.journal import Requested
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.standing_back import is_standing_back
from tests.features.pulls.merging.desk import FIRST, MERGE_ENABLED_POLICY, PULLS, SECOND, MergeHarness
from tests.features.pulls.merging.merging_harness import retarget, start_waiting, wait_for_merge_call
from tests.features.upkeep.polling.harness import POLL_ROUND_MS, PollingHarness
from tests.features.upkeep.standing_back.harness import Installation, run_together
from tests.replica.harness import parse_issue_name


def test_dependents_are_merged_when_their_dependency_was_merged_since_the_last_poll():
    desk = MergeHarness(polls=True)
    desk.do(acts.MergePull, FIRST)
    assert desk.state.items[desk.get_item_id(FIRST)].is_open_pull, "ecos has not polled yet"
    desk.merge()
    assert desk.list_stages() == ["merged", "merged"]


def test_dependency_closed_as_not_planned_since_the_last_poll_blocks_the_merge():
    desk = MergeHarness(polls=True)
    desk.do(acts.CloseIssue, desk.issues[0], reason="not_planned")
    desk.merge(SECOND)
    assert desk.list_stages(SECOND) == ["dependency"]


def test_dependency_manually_merged_into_another_branch_still_blocks_the_merge():
    desk = start_waiting(polls=True)
    retarget(desk, FIRST)
    desk.do(acts.MergePull, FIRST)
    desk.end_status(*PULLS[1:])
    desk.settle()
    assert desk.list_merged() == []


def start_with_lost_merge():
    """Return a desk whose first merge did not reach GitHub, and waits to be repeated."""
    desk = MergeHarness(polls=True, plan=FaultSchedule(rules=(Rule(TimeoutBefore(), "PUT", "/merge"),)))
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))
    while not any(isinstance(e, Requested) and e.method == "PUT" for e in desk.world.journal):
        desk.wait(1_000)
    return desk


@pytest.mark.parametrize("start", [start_waiting, start_with_lost_merge])
def test_pending_merge_in_a_copied_ledger_stops_and_must_be_requested_again(start):
    desk = start()
    desk.course = replace(desk.course, copied_upto=desk.state.applied_index)
    desk.now += HOUR
    desk.crash_and_restart()
    desk.end_status()
    desk.settle()
    assert desk.list_stages() == ["moved"] * 3
    assert "restored" in desk.read_last_comment()
    desk.merge()
    assert desk.list_merged() == list(PULLS)


def test_merge_retry_after_a_sleep_honours_a_cancellation_written_meanwhile():
    desk = start_with_lost_merge()
    desk.now += HOUR
    desk.comment("anna", desk.plan, "/ecos merge --cancel")
    desk.now += HOUR
    desk.settle()
    assert desk.list_merged() == []


def test_retry_of_a_merge_honours_a_cancellation_that_came_between_its_tries():
    desk = MergeHarness(plan=FaultSchedule(rules=(Rule(TimeoutBefore(), "PUT", "/merge"),)))
    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST)))
    wait_for_merge_call(desk)
    desk.ask(RequestMerge(FIRST, cancel=True))
    desk.settle()
    assert desk.list_merged() == []


def test_draft_is_marked_ready_after_a_sleep_made_the_first_try_too_old():
    faults = FaultSchedule(rules=(Rule(TimeoutBefore(), "POST", "/graphql"),))
    desk = MergeHarness(draft=True, plan=faults)
    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST)))
    while not any(isinstance(e, Requested) and e.path == "/graphql" for e in desk.world.journal):
        desk.wait(100)
    desk.now += HOUR
    desk.settle()
    assert desk.list_stages(FIRST) == ["merged"]


def test_checks_get_time_to_appear_although_the_answer_to_marking_ready_was_lost():
    faults = FaultSchedule(rules=(Rule(TimeoutAfter(), "POST", "/graphql"),))
    desk = MergeHarness(draft=True, plan=faults)
    desk.end_checks(FIRST)
    desk.merge(FIRST)
    (requested,) = MERGE_REQUESTS.of(desk.state)[desk.get_item_id(FIRST)].pulls
    assert 0 < requested.ready_at <= desk.list_merges()[0].at - CHECKS_GRACE_PERIOD


def test_comment_edited_into_a_merge_command_before_the_poll_is_ignored():
    desk = MergeHarness(polls=True)
    comment = desk.comment("anna", desk.plan, "Soon.")
    desk.now += 5_000
    desk.edit_comment("anna", comment, "/ecos merge")
    desk.settle()
    assert not MERGE_REQUESTS.of(desk.state)


def test_skipped_workflow_run_does_not_hide_an_earlier_failure():
    desk = MergeHarness()
    desk.end_checks(FIRST, conclusion="failure")
    desk.end_checks(FIRST, conclusion="skipped")
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == ["checks-failed"]


def test_workflow_skipped_for_a_draft_pull_request_does_not_count_as_passed():
    desk = MergeHarness(draft=True)
    repo = parse_issue_name(FIRST).repo
    desk.act(acts.OpenPull("anna", repo, "Other", "", 901, {"b.py": "1"}))
    desk.end_checks("DevTools#901")
    desk.end_checks(FIRST, conclusion="skipped")
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == ["waiting"]


def test_private_dependency_blocks_the_merge_for_a_requester_who_can_see_it():
    desk = MergeHarness()
    vault = RepoName("gerivdb", "Vault")
    desk.act(acts.OpenPull("anna", vault, "First", f"Blocks gerivdb/{FIRST}", 900, {"a": "1"}))
    desk.settle()
    assert [row.item for row in desk.ask(ListMerge(FIRST)).left_out] == [f"gerivdb/{FIRST}"]


def test_stop_of_a_private_pull_request_stops_its_public_dependent_without_naming_it():
    desk = MergeHarness()
    vault = RepoName("gerivdb", "Vault")
    body = f"Part of gerivdb/{desk.plan}\n\nBlocks gerivdb/{FIRST}"
    desk.act(acts.OpenPull("anna", vault, "First", body, 900, {"a": "1"}))
    desk.end_checks("Vault#900", conclusion="failure")
    desk.settle()
    desk.merge()
    assert desk.list_stages() == ["checks-failed", *["dependency"] * 3]
    assert "Not merged" in desk.read_last_comment()
    assert "Vault" not in desk.read_thread()


def test_pending_merge_ends_when_its_installation_goes_on_standby():
    first, repo = PollingHarness("anna", policy=MERGE_ENABLED_POLICY), parse_issue_name(FIRST).repo
    first.act(acts.OpenPull("anna", repo, "Work", "", 900, {"a.py": "1"}))
    first.act(acts.SetStatus("anna", repo, "ci", "pending", 900))
    first.catch_up()
    first.comment("anna", FIRST, "/ecos merge")
    first.catch_up()
    second = Installation(first, copied=True)
    run_together(first, second)
    first.comment("anna", FIRST, "/ecos status")
    run_together(first, second, duration=4 * POLL_ROUND_MS)
    stages = {
        is_standing_back(each.state): request.pulls[0].stage
        for each in (first, second)
        for request in MERGE_REQUESTS.of(each.state).values()
    }
    assert stages[True] == "moved"
