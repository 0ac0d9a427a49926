"""Nothing merges unless its checks passed and it is still what the person asked for, up to the last moment."""

from copy import replace

import pytest

from bot.features.agents.runs.pin_facts import PinsCalled
from bot.features.pulls.merging.predicting import fact_reader
from bot.features.pulls.merging.request.arguments import RequestMerge
from bot.features.pulls.merging.request.facts import REQUEST_LIFETIME
from bot.features.pulls.merging.workers import worker
from bot.features.pulls.merging.workers.write import list_pending_merges
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule, TimeoutBefore
from bot.lab.sandbox.journal import Requested
from bot.record.payload import Received
from bot.state.check_judge import CheckOutcome, classify_conclusion
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.feature_tables.pull_tests import CommitResult, find_commit_result
from tests.features.pulls.merging.desk import FIRST, MergeHarness
from tests.features.pulls.merging.merging_harness import push_to_main, retarget, wait_for_merge_call
from tests.replica.harness import parse_issue_name

REPO, NUMBER = parse_issue_name(FIRST).repo, parse_issue_name(FIRST).number


def push(desk):
    desk.do(acts.Push, FIRST)


def change_base(desk):
    retarget(desk, FIRST)


def fail_checks(desk):
    desk.end_checks(FIRST, conclusion="failure")


def change_during_write(desk, change, path_part, monkeypatch):
    """Call ``change`` once, at the first request for ``path_part`` after ecos has decided to merge."""
    handle_request = desk.world.handle
    changes = [change]

    def change_and_handle(request, now):
        if changes and path_part in request.path and list_pending_merges(desk.state):
            changes.pop()(desk)
        return handle_request(request, now)

    monkeypatch.setattr(desk.world, "handle", change_and_handle)


def add_conflict(desk):
    push_to_main(desk, FIRST, "a.py")


def test_only_successful_and_neutral_results_have_passed():
    bad_ends = ["failure", "error", "cancelled", "timed_out", "action_required", "stale"]
    ends = ["success", "neutral", *bad_ends, "startup_failure", "pending", "a new word", None]
    passed = [end for end in ends if classify_conclusion(end) is CheckOutcome.PASSED]
    assert passed == ["success", "neutral"]


@pytest.mark.parametrize(
    ("report", "end"), [(acts.EndWorkflow, "cancelled"), (acts.EndCheck, "timed_out"), (acts.SetStatus, "error")]
)
def test_one_check_that_did_not_pass_stops_a_merge_although_another_passed(report, end):
    desk = MergeHarness()
    desk.end_checks(FIRST)
    desk.act(report("anna", REPO, "tests", end, NUMBER))
    desk.comment_and_settle("anna", FIRST, "/ecos merge")
    desk.settle()
    assert desk.list_stages(FIRST) == ["checks-failed"]


def test_failed_status_that_ecos_may_not_read_holds_up_the_merge():
    desk = MergeHarness()
    desk.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(404), "GET", "/status$", times=1_000),))
    desk.end_checks(FIRST)
    desk.end_status(FIRST, state="failure")
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == ["waiting"]


@pytest.mark.parametrize(("change", "delay"), [(push, 0), (push, 5_000), (change_base, 5_000)])
def test_merge_comment_is_refused_if_ecos_hears_of_a_later_change_before_the_comment(change, delay):
    desk = MergeHarness()
    desk.comment("anna", desk.plan, "/ecos merge")
    late_webhooks = desk.world.due_webhooks(desk.now)
    desk.wait(delay)
    change(desk)
    desk.wait(10_000)

    for webhook in late_webhooks:
        desk.receive(webhook)
    desk.settle()

    assert not MERGE_REQUESTS.of(desk.state)
    assert "after your comment" in desk.read_thread()


def test_merge_comment_that_expired_while_ecos_slept_merges_nothing():
    desk = MergeHarness(polls=True)
    desk.comment("anna", FIRST, "/ecos merge")
    desk.now += REQUEST_LIFETIME
    desk.settle()
    desk.settle()
    assert desk.list_merged() == []
    assert desk.read_last_comment(FIRST) != "/ecos merge", "ecos has answered the comment"


@pytest.mark.parametrize(
    ("change", "path_part", "stage"),
    [
        (fail_checks, "/pulls/", "checks-failed"),
        (change_base, "/check-runs", "retargeted"),
        (push, "/merge", "new-commit"),
        (add_conflict, "/merge", "conflict"),
    ],
)
def test_change_between_the_calls_of_a_merge_stops_it(change, path_part, stage, monkeypatch):
    desk = MergeHarness()
    change_during_write(desk, change, path_part, monkeypatch)
    desk.merge(FIRST)

    assert desk.list_merged() == []
    assert desk.list_stages(FIRST) == [stage]


def test_pin_that_a_runner_reports_and_pushes_during_a_look_does_not_stop_the_merge(monkeypatch):
    desk = MergeHarness()
    desk.start_checks(FIRST)
    desk.merge(FIRST)
    pull = desk.get_item_id(FIRST)
    pushes = [push]

    async def report_and_push(*_):
        if pushes:
            pushes.pop()(desk)
            result = CommitResult(desk.world.store.issues[pull].branch.head, "base", "kilo")
            await contexts[0].propose(Received(PinsCalled(pull, result)), "pins")
            await contexts[0].wait_for_decision("pins")

    async def is_reported(commit, candidate, _):
        return find_commit_result(pull, commit, candidate.audience.state) is not None

    contexts = []
    advance_request = worker._advance_request
    monkeypatch.setattr(
        worker, "_advance_request", lambda *given: contexts.append(given[-1]) or advance_request(*given)
    )
    monkeypatch.setattr(worker, "read_ahead_for_judging", report_and_push)
    monkeypatch.setattr(fact_reader, "_is_announced_pin", is_reported)
    desk.settle()

    (requested,) = MERGE_REQUESTS.of(desk.state)[pull].pulls
    assert not pushes
    assert (requested.stage, requested.head) == ("merged", desk.world.store.issues[pull].branch.head)


def test_merge_that_github_refuses_stops_the_merges_that_depend_on_it():
    desk = MergeHarness(plan=FaultSchedule(rules=(Rule(ErrorStatus(405), "PUT", "/merge"),)))
    desk.merge()
    assert desk.list_stages() == ["refused", "dependency", "dependency"]


def test_base_that_moves_during_the_write_is_judged_again(monkeypatch):
    desk = MergeHarness()
    pushed = []
    change_during_write(desk, lambda _: pushed.append(push_to_main(desk, FIRST)), "/check-runs", monkeypatch)
    desk.merge(FIRST)
    assert [
        requested.judged_base for requested in MERGE_REQUESTS.of(desk.state)[desk.get_item_id(FIRST)].pulls
    ] == pushed
    calls = [entry for entry in desk.world.journal if isinstance(entry, Requested) and entry.method == "PUT"]
    assert len(calls) == 1


def test_retry_of_a_merge_does_not_outlive_the_request_that_overrode_its_checks():
    desk = MergeHarness(plan=FaultSchedule(rules=(Rule(TimeoutBefore(), "PUT", "/merge"),)))
    fail_checks(desk)
    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST), despite_checks=True))
    wait_for_merge_call(desk)
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == ["checks-failed"]


def test_merge_is_sent_although_each_answer_of_github_takes_seconds():
    desk = MergeHarness()
    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST)))
    desk.course = replace(desk.course, round_trip=4_000)
    desk.settle()
    desk.settle()
    assert desk.list_merged() == [FIRST]


@pytest.mark.parametrize("is_skipped", [True, False])
def test_many_drafts_without_their_tests_do_not_vouch_for_each_other(is_skipped):
    desk = MergeHarness()
    desk.end_checks(FIRST)
    desk.merge(FIRST)
    plan = desk.create_issue("anna", REPO.name, "The next plan")
    for number in range(950, 956):
        files = {f"{number}.py": "1"}
        desk.act(acts.OpenPull("anna", REPO, "Work", f"Part of gerivdb/{plan}", number, files, draft=True))
        if is_skipped:
            desk.end_checks(f"{REPO.name}#{number}", conclusion="skipped")
    desk.settle()
    desk.ask(RequestMerge(plan, desk.list_shown(plan)))
    desk.wait(45_000)
    assert desk.list_stages(plan) == ["waiting"] * 6
