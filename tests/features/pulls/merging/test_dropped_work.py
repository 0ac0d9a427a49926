"""ecos never merges the work of an issue that is closed as not planned, and only a person with rights drops one."""

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Permission
from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge
from bot.github.own.agent_mark import render_agent_mark
from bot.github.writes.marker import hash_text
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.runner_api.drops import DropIssue
from bot.work.endings import is_dropped
from tests.features.pulls.merging.desk import FIRST, PULLS, SECOND, THIRD, MergeHarness
from tests.features.pulls.merging.merging_harness import list_notes, start_waiting
from tests.replica.harness import parse_issue_name


def test_pull_request_of_an_issue_closed_as_not_planned_is_left_out_before_the_next_poll():
    desk = MergeHarness(polls=True)
    desk.do(acts.CloseIssue, desk.issues[2], completed=False)
    desk.do(acts.CloseIssue, desk.issues[1], completed=True)

    listed = desk.ask(ListMerge(desk.plan))

    assert len(listed.pulls) == 2
    assert f"`ecos drop 'gerivdb/{desk.issues[2]}'`" in listed.left_out[0].note
    desk.comment_and_settle("anna", desk.plan, "/ecos plan")
    assert f"`/ecos drop gerivdb/{desk.issues[2]}`" in desk.read_thread(desk.plan)


def test_issue_closed_after_the_request_stops_its_merge_despite_checks_and_before_the_next_poll():
    desk = MergeHarness(polls=True)
    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST), despite_checks=True))
    desk.do(acts.CloseIssue, desk.issues[0], completed=False)
    desk.settle()

    assert desk.list_merged() == []
    assert "which was dropped" in desk.read_thread(FIRST)


def test_issue_closed_as_not_planned_stops_a_merge_that_waits_for_checks():
    desk = start_waiting()
    desk.do(acts.CloseIssue, desk.issues[0], completed=False)
    desk.settle()

    assert desk.list_stages()[0] == "cancelled"


def test_only_a_new_comment_of_a_person_with_write_rights_drops_an_issue():
    desk = start_waiting()
    issue = desk.issues[2]
    desk.act(acts.SetRole("anna", parse_issue_name(THIRD).repo, "tom", Permission.TRIAGE))
    desk.act(acts.SetRole("anna", parse_issue_name(SECOND).repo, "tom", Permission.WRITE))
    desk.comment_and_settle("tom", issue, "/ecos drop")
    desk.comment_and_settle("tom", SECOND, f"/ecos drop gerivdb/{issue}")
    desk.comment_and_settle("anna", issue, "/ecos drop the index")
    desk.comment_and_settle("anna", issue, f"/ecos drop\n\n{render_agent_mark(hash_text('words'))}")
    desk.comment_and_settle("anna", issue, "Hm.")
    comment = desk.world.store.comments_on(desk.get_item_id(issue))[-1]
    desk.act(acts.EditComment("anna", comment.id, "/ecos drop"))
    desk.settle()
    assert all(map(desk.is_open, (*desk.issues, *PULLS)))

    desk.comment_and_settle("anna", issue, "/ecos drop")

    assert is_dropped(desk.get_item_id(issue), desk.state)
    assert not desk.is_open(THIRD)
    assert "which was dropped" in desk.ask(ListMerge(desk.plan)).request[2].note


def test_drop_of_merged_work_a_plan_or_a_pull_request_is_refused():
    desk = MergeHarness(polls=True)
    other = desk.create_issue("anna", "WAZAA", "Another part")
    desk.do(acts.EditIssue, THIRD, body=f"Closes gerivdb/{other}\nCloses gerivdb/{desk.issues[2]}")
    desk.settle()
    desk.do(acts.MergePull, FIRST)
    refusals = {
        desk.issues[0]: "is merged already",
        SECOND: "is no issue",
        other: "cannot tell which commits",
    }
    for item, words in refusals.items():
        with pytest.raises(UserMistake, match=words):
            desk.ask(DropIssue(item, confirm=True))


def test_pull_request_is_left_out_while_github_fails_to_close_its_dropped_issue():
    desk = MergeHarness()
    desk.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "PATCH", "/issues/", times=1_000),))
    desk.ask(DropIssue(desk.issues[0], confirm=True))

    assert desk.list_shown(FIRST) == ()


def test_issue_closed_as_a_duplicate_keeps_its_pull_request_out_until_it_is_reopened():
    desk = MergeHarness(polls=True)
    desk.do(acts.CloseIssue, desk.issues[0], reason="duplicate")
    assert desk.list_shown(FIRST) == ()
    desk.settle()
    desk.do(acts.ReopenIssue, desk.issues[0])
    assert len(desk.list_shown(FIRST)) == 1


def test_pull_request_that_implements_a_dropped_issue_is_closed_and_an_inferred_one_is_warned_of():
    desk = MergeHarness()
    issue = desk.create_issue("anna", "WAZAA", "More", f"Part of {desk.plan}")
    ref = parse_issue_name(issue)
    desk.act(acts.OpenPull("anna", ref.repo, "Work", f"Implements #{ref.number}", 950, {"b": "1"}))
    desk.act(acts.OpenPull("anna", ref.repo, f"More (#{ref.number})", "", 951, {"c": "1"}))
    desk.settle()
    assert desk.ask(ListMerge("WAZAA#951")).warnings == ()
    desk.do(acts.CloseIssue, issue, completed=False)
    assert desk.list_shown("WAZAA#950") == ()

    desk.ask(DropIssue(issue, confirm=True))
    desk.settle()

    assert not desk.is_open("WAZAA#950")
    assert "was dropped" in desk.ask(ListMerge("WAZAA#951")).warnings[0].note


def test_library_is_held_while_its_dependent_is_left_out_for_dropped_work():
    desk = MergeHarness()
    other = desk.create_issue("anna", "WAZAA", "More", f"Part of {desk.plan}")
    desk.edit_body("anna", THIRD, f"{desk.get_body(THIRD)}\nCloses gerivdb/{other}")
    desk.do(acts.CloseIssue, other, completed=False)
    desk.settle()
    desk.merge()
    assert desk.list_merged() == []
    assert "still has dropped work" in list_notes(desk)[FIRST]


def test_merge_reads_no_issue_of_a_pull_request_singly():
    desk = MergeHarness()
    issue = parse_issue_name(desk.issues[0])
    failure = Rule(ErrorStatus(502), "GET", f"{issue.repo}/issues/{issue.number}$", times=1_000)
    desk.world.faults = FaultSchedule(rules=(failure,))
    desk.merge(FIRST)
    assert desk.list_merged() == [FIRST]
