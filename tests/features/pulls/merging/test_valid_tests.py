"""Which earlier test lets a merge go on, and who tests it otherwise."""

import asyncio
from copy import replace

import pytest

from bot.basics.vocabulary import IssueId, PinKind, PinStage
from bot.features.agents.runs.pin_facts import add_result
from bot.features.pulls.merging.predicting.listing import fetch_merge_listing
from bot.features.pulls.merging.predicting.prediction import fetch_prediction, predict_from_state
from bot.features.pulls.merging.request.candidate import Halt
from bot.features.pulls.merging.testing.tested import MAX_AGE_OF_EXCUSE, judge_merge_test
from bot.features.pulls.merging.testing.testers import choose_merge_test, must_test_later
from bot.github.shared_reads import SharedReads, run_in_turn
from bot.record.pins import KeptPin, PinTestInstall
from bot.record.snapshots import Branches
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.merge_tests import (
    MERGE_TESTS,
    MergedFiles,
    MergeTest,
    MergeTestGap,
    MergeTestOutcome,
    UncheckedCommand,
)
from bot.state.feature_tables.merges import AnnouncedMergeTest, LibraryPin, MergeStage, UntestedReason
from bot.state.feature_tables.pull_tests import (
    PULL_TESTS,
    CommitResult,
    PullTests,
    UsedUnmergedLibrary,
    find_pin_stage,
    list_unmoved_pins,
    may_fail_for_old_pins,
)
from tests.features.pulls.merging.canned_harness import HEAD, NEW, TIP, CannedDesk, pin
from tests.features.pulls.merging.judge_harness import APP, ASKED_AT, LIB, REQUEST_ENTRY, list_rows

FILES = MergedFiles(LIB.repo, (TIP, HEAD))
LINT, TYPES = (UncheckedCommand(name, name) for name in ("lint", "types"))
PLAN = AnnouncedMergeTest("coder", commands_digest="now", doubts=("shown",))
RESULT = CommitResult(HEAD, TIP, "coder", commands_digest="now")
EARLIER = REQUEST_ENTRY - 1


def make_test(outcome="passed", **fields):
    return MergeTest(MergeTestOutcome(outcome), **{"files": (FILES,), "entry": REQUEST_ENTRY + 1, **fields})


def find_cause(tests=(), results=(), plan=PLAN):
    desk = CannedDesk(pin(announced_test=plan))
    desk.put(MERGE_TESTS, LIB, tuple(tests))
    desk.put(PULL_TESTS, LIB, PullTests(tuple(results)))
    hold = asyncio.run(judge_merge_test(desk.make_candidate(), desk.send))
    return hold and hold.note.cause


TESTS = {
    "none": ([], "test-due"),
    "passed": ([make_test()], None),
    "failed": ([make_test("failed")], "test-failed"),
    "conflict": ([make_test("conflict")], "test-conflict"),
    "failed after a pass": ([make_test(), make_test("failed")], "test-failed"),
    "could not run": ([make_test("fault")], "test-fault"),
    "had no command": ([make_test("no-command")], "test-fault"),
    "base fails too": ([make_test("base-fails")], "test-fault"),
    "with stand-ins": ([make_test(has_unmerged_libraries=True)], "test-due"),
    "on another base": ([make_test(files=(MergedFiles(LIB.repo, (NEW, HEAD)),))], "test-due"),
    "with another sibling": ([make_test(files=(FILES, MergedFiles(APP.repo, (NEW,))))], "test-due"),
    "with old failures": ([make_test(has_old_failures=True)], None),
    "earlier pass": ([make_test(entry=EARLIER)], None),
    "earlier failure": ([make_test("failed", entry=EARLIER)], "test-due"),
    "earlier failure after a pass": ([make_test(entry=EARLIER - 1), make_test("failed", entry=EARLIER)], "test-due"),
    "pass after an earlier failure": ([make_test("failed", entry=EARLIER), make_test()], None),
    "earlier, with old failures": ([make_test(entry=EARLIER, has_old_failures=True)], "test-due"),
    "of a push, with old failures": ([make_test(entry=EARLIER, has_old_failures=True, unrequested_at=ASKED_AT)], None),
    "of an old push, with old failures": (
        [make_test(entry=EARLIER, has_old_failures=True, unrequested_at=ASKED_AT - MAX_AGE_OF_EXCUSE)],
        "test-due",
    ),
    "only of the files": ([make_test("no-command", is_only_of_files=True)], "test-due"),
    "with a new doubt": ([make_test(doubts=("link",))], "test-fault"),
    "with a doubt of the list": ([make_test(doubts=("shown",))], None),
    "earlier, with another doubt": ([make_test(entry=EARLIER, doubts=("link",))], "test-due"),
    "found no runner": ([make_test("fault", lacks_runner=True)], "test-due"),
    "earlier, with a gap": ([make_test(entry=EARLIER, unchecked_commands=(LINT,))], "test-due"),
    "earlier, with other commands": ([make_test(entry=EARLIER, commands_digest="old")], "test-due"),
}


@pytest.mark.parametrize(("tests", "cause"), **list_rows(TESTS))
def test_merge_goes_on_only_after_a_pass_with_the_same_files(tests, cause):
    assert find_cause(tests) == cause


FAILURE = make_test("failed", entry=EARLIER, base="")
KNOWN_FAILURES = {
    "on this base": ([FAILURE], True),
    "of an earlier release": ([replace(FAILURE, base=None)], True),
    "before the base moved": ([replace(FAILURE, files=(MergedFiles(LIB.repo, (NEW, HEAD)),))], True),
    "before a check of the files": ([FAILURE, make_test("no-command", is_only_of_files=True)], True),
    "before a pass on another base": ([FAILURE, make_test(base="side")], True),
    "before a pass": ([FAILURE, make_test()], False),
    "on another base": ([replace(FAILURE, base="side")], False),
    "of another head": ([replace(FAILURE, files=(MergedFiles(LIB.repo, (TIP, NEW)),))], False),
}


@pytest.mark.parametrize("untested", UntestedReason)
@pytest.mark.parametrize(("tests", "stops"), **list_rows(KNOWN_FAILURES))
def test_known_failure_stops_a_merge_that_gets_no_test(tests, stops, untested):
    assert find_cause(tests, plan=AnnouncedMergeTest(untested=untested)) == ("test-failed" if stops else None)


def test_known_failure_outweighs_the_result_of_the_commit():
    assert find_cause([FAILURE], results=[RESULT]) == "test-due"


def test_new_test_without_a_command_does_not_end_a_known_failure():
    plan = replace(PLAN, gap=MergeTestGap(outcome=MergeTestOutcome.NO_COMMAND))
    assert find_cause([FAILURE, make_test("no-command")], plan=plan) == "test-failed"


@pytest.mark.parametrize(("tests", "stops"), **list_rows(KNOWN_FAILURES))
@pytest.mark.parametrize("despite_checks", [False, True])
def test_judge_and_predictions_agree_on_a_known_failure(tests, stops, despite_checks):
    desk = build_desk_with_tests(tests, despite_checks=despite_checks)
    stops = stops and not despite_checks

    assert isinstance(desk.judge(), Halt) == stops
    for prediction in list_predictions(desk):
        assert (prediction.will_stop(LIB), prediction.will_test_again(LIB)) == (stops, False)


def test_predictions_stop_at_a_known_failure_and_say_that_a_request_tests_again():
    desk = build_desk_with_tests([replace(FAILURE, profile="coder")], plan=PLAN)

    assert desk.judge().note.cause == "test-due"
    for prediction in list_predictions(desk):
        assert prediction.will_stop(LIB)
        assert prediction.will_test_again(LIB)


def build_desk_with_tests(tests, plan=None, **request):
    desk = CannedDesk(pin(announced_test=plan or AnnouncedMergeTest()), **request)
    desk.put(MERGE_TESTS, LIB, tuple(tests))
    desk.put(BRANCHES, LIB, Branches("", "work"))
    desk.state.head_commits = desk.state.head_commits.set(LIB, HEAD)
    return desk


def list_predictions(desk):
    async def fetch(**options):
        reads = SharedReads(desk.send, run_in_turn)
        listing = await fetch_merge_listing(LIB, desk.audience, reads)
        return await fetch_prediction(LIB, listing, desk.audience, reads, requester=desk.request.by, **options)

    fetched = (asyncio.run(fetch(**options)) for options in ({}, {"is_thorough": True}, {"is_shown": False}))
    return [predict_from_state(LIB, desk.audience), *fetched]


FILE_CHECKS = {
    "none": ([], "test-due"),
    "sound": ([make_test("no-command", is_only_of_files=True, entry=EARLIER)], None),
    "with a new doubt": ([make_test("no-command", is_only_of_files=True, doubts=("link",))], "test-fault"),
    "found no runner": ([make_test("fault", lacks_runner=True)], None),
}


@pytest.mark.parametrize(("tests", "cause"), **list_rows(FILE_CHECKS))
def test_merge_without_a_test_command_waits_for_the_check_of_its_files_only_while_a_runner_is_there(tests, cause):
    assert find_cause(tests, plan=AnnouncedMergeTest(untested=UntestedReason.NO_COMMAND, file_checker="coder")) == cause


@pytest.mark.parametrize(
    ("change", "cause"),
    [
        ({"siblings": ((APP.repo, TIP),)}, None),
        ({"siblings": ((APP.repo, NEW),)}, "test-due"),
        ({"base": NEW}, "test-due"),
        ({"only_in_workspace": True}, "test-due"),
        ({"has_old_failures": True}, "test-due"),
        ({"unchecked_commands": (LINT,)}, "test-due"),
        ({"commands_digest": "old"}, "test-due"),
    ],
)
def test_result_of_the_commit_replaces_the_test_only_if_it_is_whole_and_nothing_has_moved(change, cause):
    assert find_cause(results=[replace(RESULT, **change)]) == cause


@pytest.mark.parametrize(
    ("announced", "unchecked", "cause"), [((LINT, TYPES), (LINT,), None), ((LINT,), (LINT, TYPES), "test-fault")]
)
def test_request_covers_only_the_unchecked_commands_that_were_announced(announced, unchecked, cause):
    plan = replace(PLAN, gap=MergeTestGap(announced))
    assert find_cause([make_test(unchecked_commands=unchecked)], plan=plan) == cause


@pytest.mark.parametrize(
    ("in_workspace", "is_trusted", "untested"),
    [((True, False), True, None), ((False, True), True, "workspace"), ((False,), False, "untrusted")],
)
def test_merge_is_tested_unless_it_is_untrusted_or_its_newest_pass_needed_the_workspace(
    in_workspace, is_trusted, untested
):
    desk = CannedDesk()
    desk.put(PULL_TESTS, LIB, PullTests(tuple(replace(RESULT, only_in_workspace=flag) for flag in in_workspace)))
    assert choose_merge_test(LIB, HEAD, desk.state, is_trusted=is_trusted).untested == untested


def test_one_untrusted_dependency_puts_the_test_off_until_its_merge():
    untrusted = pin(APP, announced_test=AnnouncedMergeTest(untested=UntestedReason.UNTRUSTED))
    assert must_test_later(pin(announced_test=PLAN), [pin(APP), untrusted], CannedDesk().state)


REHEARSALS = {
    "none": ([], "test-due"),
    "by a runner that tries no pins": ([make_test()], None),
    "earlier, without a rehearsal": ([make_test(entry=EARLIER)], "test-due"),
    "earlier rehearsal": ([make_test(entry=EARLIER, test_install=PinTestInstall())], None),
    "failed rehearsal": ([make_test("failed", test_install=PinTestInstall(has_failed=True))], "pins-failed"),
    "rehearsal with news": ([make_test(test_install=PinTestInstall(needs_review=True))], "pins-changed"),
}


@pytest.mark.parametrize(("tests", "cause"), **list_rows(REHEARSALS))
def test_dependent_is_tested_with_its_stand_in_and_its_moved_pins_before_its_library_is_merged(tests, cause):
    desk = CannedDesk(pin(APP), pin(announced_test=PLAN))
    desk.link(LIB, APP)
    stand_in = UsedUnmergedLibrary(LibraryPin(APP.repo, "uv", "app", PinKind.COMMIT), (APP,))
    desk.put(PULL_TESTS, LIB, PullTests((replace(RESULT, base=NEW, unmerged_libraries=(stand_in,)),)))
    desk.put(MERGE_TESTS, LIB, tuple(replace(test, has_unmerged_libraries=True) for test in tests))
    hold = asyncio.run(judge_merge_test(desk.make_candidate(1), desk.send))
    assert (hold and hold.note.cause) == cause


@pytest.mark.parametrize(("head", "stage"), [(HEAD, None), (NEW, PinStage.UNMERGED)])
def test_head_needs_its_pins_moved_until_it_has_passed_without_stand_ins(head, stage):
    unknown_pull = IssueId(APP.repo, 404)
    stand_in = UsedUnmergedLibrary(LibraryPin(APP.repo, "uv", "app", PinKind.COMMIT), (unknown_pull,))
    desk = CannedDesk()
    desk.put(PULL_TESTS, LIB, PullTests((replace(RESULT, commit="first", unmerged_libraries=(stand_in,)), RESULT)))
    assert find_pin_stage(LIB, head, desk.state) is stage


@pytest.mark.parametrize(
    ("request_fields", "is_settled"),
    [({}, True), ({"awaits_pins": True}, False), ({"stage": MergeStage.CHECKS_FAILED}, False), ({"pull": APP}, False)],
)
def test_kept_pin_is_settled_only_for_a_request_that_does_not_wait_for_it(request_fields, is_settled):
    stand_in = UsedUnmergedLibrary(LibraryPin(APP.repo, "uv", "app", PinKind.RELEASE), ())
    results = (replace(RESULT, unmerged_libraries=(stand_in,)),)
    desk = CannedDesk(pin(**request_fields))
    desk.put(PULL_TESTS, LIB, PullTests(add_result(results, replace(RESULT, kept_pins=(KeptPin(APP.repo, "app"),)))))
    desk.state.head_commits = desk.state.head_commits.set(LIB, HEAD)

    assert (find_pin_stage(LIB, HEAD, desk.state) is None) is is_settled
    assert list_unmoved_pins(LIB, HEAD, desk.state) == (stand_in.pin,)
    assert not may_fail_for_old_pins(LIB, desk.state)
