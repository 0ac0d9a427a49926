"""A pending repair or a later request for changes stops a merge, and unanswered comments are a warning before it."""

import re

import pytest

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import Permission
from bot.features.pulls.merging.observed.pending_repairs import find_item_with_pending_repair
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.features.pulls.merging.workers.write import is_merge_under_way
from bot.github.own.agent_mark import render_agent_mark
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.state.feature_tables.repairs import REPAIRS, get_repair_state
from tests.features.agents.runs.joint_harness import JointHarness
from tests.features.pulls.merging.desk import FIRST, MergeHarness, build_store
from tests.features.pulls.merging.joint_runs_harness import request_merge
from tests.replica.harness import parse_issue_name

REVIEWER, OUTSIDER = "tom", "stranger"


def make_desk():
    desk = MergeHarness()
    desk.act(acts.SetRole("anna", parse_issue_name(FIRST).repo, REVIEWER, Permission.TRIAGE))
    return desk


def set_status(harness, pull, state):
    ref = parse_issue_name(pull)
    harness.act(acts.SetStatus("anna", ref.repo, "ci", state, ref.number))
    harness.settle()


def deliver_with_running_check():
    harness = JointHarness(store=build_store())
    pull = harness.join(harness.job())
    set_status(harness, pull, "pending")
    return harness, pull


def read_progress(harness, item):
    (row,) = harness.ask(ListMerge(item, only_request=True)).request
    return row


def wait_for_check():
    desk = make_desk()
    desk.start_checks(FIRST)
    desk.merge(FIRST)
    return desk


def pass_check_before_ecos_hears(desk):
    """Hold back the webhooks of all that has happened, let the check pass, and return those webhooks."""
    held_back = desk.world.due_webhooks(desk.now)
    desk.end_status(FIRST)
    desk.settle()
    return held_back


def test_repair_after_the_request_stops_the_merge_and_goes_to_an_agent():
    harness, pull = deliver_with_running_check()
    request_merge(harness, harness.plan)

    harness.comment_and_settle("anna", harness.issue, "/ecos repair this drops the table of users")
    set_status(harness, pull, "success")

    assert "That stops the merge" in harness.list_reply_texts(harness.issue)[-1]
    assert read_progress(harness, harness.plan).stage == "changes-requested"
    assert "after you asked for the merge" in harness.list_reply_texts(harness.plan)[-1]
    assert harness.job().needs_repair == ("repair-requested",)


@pytest.mark.parametrize("is_read_late", [False, True])
def test_earlier_repair_stops_a_merge_and_still_goes_to_an_agent(is_read_late):
    harness, pull = deliver_with_running_check()
    harness.comment("anna", pull, "/ecos repair round half to even")
    held_back = harness.world.due_webhooks(harness.now) if is_read_late else ()
    harness.settle()

    request_merge(harness, harness.plan)
    for webhook in held_back:
        harness.receive(webhook)
    set_status(harness, pull, "success")

    assert read_progress(harness, harness.plan).stage == "changes-requested"
    assert any("stops the merge" in text for text in harness.list_reply_texts(pull)) is is_read_late
    assert harness.job().needs_repair == ("repair-requested",)


def ask_for_repair(harness, pull):
    harness.comment_and_settle("anna", pull, "/ecos repair round half to even")


def ask_in_review(harness, pull):
    ref = parse_issue_name(pull)
    harness.act(acts.SetRole("anna", ref.repo, REVIEWER, Permission.TRIAGE))
    harness.act(acts.Review(REVIEWER, ref.repo, ref.number, "No.", verdict="changes_requested"))
    harness.settle()


def start_repair(harness, pull):
    ask_for_repair(harness, pull)
    harness.job()


def ask_on_plan(harness, _):
    harness.comment("anna", harness.plan, "/ecos repair round half to even")
    harness.settle()


@pytest.mark.parametrize("begin", [ask_for_repair, ask_in_review, start_repair, ask_on_plan])
def test_repair_that_waits_or_runs_stops_a_merge_until_the_named_command_calls_it_off(begin):
    harness, pull = deliver_with_running_check()
    begin(harness, pull)
    set_status(harness, pull, "success")

    request_merge(harness, harness.plan)
    harness.settle()
    assert read_progress(harness, harness.plan).stage == "changes-requested"

    (command,) = re.findall("Cancel the repair: `(.*?)`", "".join(harness.list_reply_texts(harness.plan)))
    harness.comment_and_settle("anna", harness.plan, command)
    request_merge(harness, harness.plan)
    harness.settle()
    assert read_progress(harness, harness.plan).stage == "merged"


@pytest.mark.parametrize(
    ("cause", "is_running", "stops"),
    [("run:1:a", True, True), ("run:1:a", False, False), ("dependency-changed:1", True, False)],
)
def test_repair_that_nobody_asked_for_stops_a_merge_only_while_an_agent_may_change_files(cause, is_running, stops):
    harness, pull = deliver_with_running_check()
    set_status(harness, pull, "failure")
    if is_running:
        harness.job()
    state = harness.state
    pull_id = harness.get_item_id(pull)
    REPAIRS.put(state, pull_id, replace(get_repair_state(pull_id, state), handed=(cause,)), state.applied_index)
    assert (find_item_with_pending_repair(pull_id, state) is not None) is stops


def test_repair_of_a_persons_pull_request_stops_its_merge_until_it_is_called_off():
    desk = make_desk()
    desk.comment("anna", FIRST, "/ecos repair not like this")
    desk.settle()
    desk.merge(FIRST, despite_checks=True)
    assert f"`ecos stop 'gerivdb/{FIRST}'`" in read_progress(desk, FIRST).note

    desk.comment("anna", FIRST, "/ecos stop")
    desk.settle()
    assert "can be merged now" in read_progress(desk, FIRST).note
    desk.merge(FIRST)
    assert desk.list_merged() == [FIRST]


@pytest.mark.parametrize("is_on_issue", [False, True])
def test_list_warns_of_a_command_until_ecos_hears_of_it(is_on_issue):
    desk = make_desk()
    desk.wait(5_000)
    desk.comment("anna", desk.issues[0] if is_on_issue else FIRST, "/ecos repair not like this")
    held_back = desk.world.due_webhooks(desk.now)
    assert any("new command" in row.note for row in desk.ask(ListMerge(FIRST)).warnings)

    for webhook in held_back:
        desk.receive(webhook)
    desk.settle()
    assert [row.kind for row in desk.ask(ListMerge(FIRST)).warnings] == ["changes-requested"]


def test_review_after_the_request_stops_the_merge_while_a_check_still_runs():
    desk = wait_for_check()
    desk.do(acts.Review, FIRST, "No.", verdict="changes_requested", by=REVIEWER)
    desk.settle()
    assert desk.list_stages(FIRST) == ["changes-requested"]


def test_review_that_comes_while_the_person_reads_the_list_stops_the_merge():
    desk = make_desk()
    listed_at = desk.ask(ListMerge(FIRST)).listed_at
    desk.do(acts.Review, FIRST, "No.", verdict="changes_requested", by=REVIEWER)
    desk.settle()
    desk.merge(FIRST, listed_at=listed_at)
    assert desk.list_stages(FIRST) == ["changes-requested"]


def test_request_to_merge_overrules_an_earlier_review_that_starts_no_repair():
    desk = make_desk()
    desk.do(acts.Review, FIRST, "No.", verdict="changes_requested", by=REVIEWER)
    desk.settle()
    desk.merge(FIRST)
    assert desk.list_merged() == [FIRST]


@pytest.mark.parametrize("place", ["plan", "issue", "pull", "line", "review"])
def test_merge_waits_for_a_command_that_ecos_has_not_heard_of(place):
    desk = make_desk()
    desk.start_checks(FIRST)
    desk.merge()
    if thread := {"plan": desk.plan, "issue": desk.issues[0], "pull": FIRST}.get(place):
        desk.comment("anna", thread, "/ecos status")
    else:
        desk.do(acts.Review, FIRST, "/ecos status", at_line=place == "line")

    held_back = pass_check_before_ecos_hears(desk)
    assert desk.list_merged() == []
    assert any("the new command on" in row.note for row in desk.ask(ListMerge(desk.plan)).request)

    for webhook in held_back:
        desk.receive(webhook)
    desk.settle()
    assert FIRST in desk.list_merged()


@pytest.mark.parametrize("at_line", [False, True])
def test_cancellation_between_two_polls_comes_before_the_merge(at_line, monkeypatch):
    desk = MergeHarness(polls=True)
    handle_request = desk.world.handle
    unsaid = ["/ecos merge --cancel"]

    def cancel_and_handle(request, now):
        if unsaid and is_merge_under_way(desk.get_item_id(FIRST), desk.state):
            desk.do(acts.Review, FIRST, unsaid.pop(), at_line=at_line)
        return handle_request(request, now)

    monkeypatch.setattr(desk.world, "handle", cancel_and_handle)
    desk.start_checks(FIRST)
    desk.merge(FIRST)
    desk.end_status(FIRST)
    desk.settle()
    assert desk.list_stages(FIRST) == ["cancelled"]


def test_repair_of_a_persons_pull_request_stops_its_merge():
    desk = wait_for_check()
    desk.comment_and_settle("anna", FIRST, "/ecos repair not like this")
    assert desk.list_stages(FIRST) == ["changes-requested"]


def test_refused_repair_says_how_to_stop_the_merge():
    desk = wait_for_check()
    desk.comment_and_settle(REVIEWER, FIRST, "/ecos repair not like this")
    assert "still waits to be merged" in desk.list_reply_texts(FIRST)[-1]


def test_list_warns_while_a_comment_of_a_person_with_rights_is_unanswered():
    desk = make_desk()
    ref = parse_issue_name(FIRST)

    def is_warned():
        desk.wait(5_000)
        warnings = desk.ask(ListMerge(FIRST)).warnings
        return any("nobody has answered" in row.note for row in warnings)

    desk.comment(OUTSIDER, FIRST, "Bad.")
    desk.comment("anna", FIRST, "/ecos status")
    assert not is_warned()

    own_remark = desk.act(acts.Review("anna", ref.repo, ref.number, "Negative?", at_line=True))
    assert is_warned()
    desk.act(acts.ResolveThread("anna", own_remark.id))
    assert not is_warned()

    desk.comment(REVIEWER, FIRST, "Why?")
    desk.comment(OUTSIDER, FIRST, f"Done.\n\n{render_agent_mark('ab')}")
    assert is_warned()
    desk.comment("anna", FIRST, "Because.")
    assert not is_warned()

    desk.do(acts.Review, FIRST, "I wonder.", by=REVIEWER)
    assert is_warned()
    desk.do(acts.Review, FIRST, "Fine.", verdict="approved", by=REVIEWER)
    assert not is_warned()

    desk.comment("anna", FIRST, "Round half to even.")
    desk.comment("anna", FIRST, "And test it.")
    assert is_warned()
    desk.comment("anna", FIRST, f"Done.\n\n{render_agent_mark('ab')}")
    assert not is_warned()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("writer", "words", "is_linked", "is_warned"),
    [
        ("anna", "Depends on {}.", False, False),
        ("anna", "Needs to wait for {} to land.", True, False),
        ("anna", "Needs to wait for {} to land.", False, True),
        ("anna", "Depends on {}. The rounding is still wrong.", False, True),
        ("anna", "Round it as in {}.", True, True),
        (REVIEWER, "Depends on {}.", False, True),
    ],
)
def test_authors_sentence_that_has_become_a_dependency_needs_no_answer(writer, words, is_linked, is_warned):
    desk = make_desk()
    awaited = desk.create_issue("anna", "WAZAA", "Print labels", "")
    desk.comment_and_settle(writer, FIRST, words.format(f"gerivdb/{awaited}"))
    if is_linked:
        desk.comment_and_settle("anna", FIRST, f"/ecos link gerivdb/{awaited} as depends-on")
    desk.do(acts.CloseIssue, awaited)
    desk.settle()

    assert any("nobody has answered" in row.note for row in desk.ask(ListMerge(FIRST)).warnings) is is_warned


def test_list_is_not_made_while_github_does_not_show_the_reviews():
    desk = MergeHarness(plan=FaultSchedule(rules=(Rule(ErrorStatus(502), "GET", "/reviews$", 1_000),)))
    with pytest.raises(Outage, match="does not list the comments"):
        desk.ask(ListMerge(FIRST))
