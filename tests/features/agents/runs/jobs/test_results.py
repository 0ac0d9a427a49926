"""What the jobs that a merge waits for are told, and which of their results are stored."""

from copy import replace

import pytest
from msgspec import structs

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import ItemKind, ItemState, PinKind, PinStage
from bot.features.agents.runs.pin_facts import PinsHeldUp
from bot.features.agents.runs.service.jobs.merge_tests import MergeTestJobs
from bot.features.agents.runs.service.jobs.pins import PinJobs
from bot.features.agents.runs.service.pin_test_install_results import read_tried_locks
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import JobView
from bot.record.merge_tests import RepositoryPattern
from bot.record.pins import KeptPin, PinTestInstall
from bot.runner_api.merge_tests import ReportedFiles, ReportMergeTest
from bot.runner_api.pins import LockPatches, PassedTests, PinTarget, ReportPins
from bot.state.feature_tables.claims import CLAIMS, Claim
from bot.state.feature_tables.landings import LANDINGS, BranchHealth, BranchObservation, Landing
from bot.state.feature_tables.merge_tests import MERGE_TESTS, MergedFiles, MergeTest, MergeTestOutcome
from bot.state.feature_tables.merges import (
    MERGE_REQUESTS,
    AnnouncedMergeTest,
    LibraryPin,
    MergeCause,
    MergeNote,
    MergeRequest,
    MergeTestRequest,
    RequestedPull,
)
from bot.state.feature_tables.pull_tests import (
    PULL_TESTS,
    CommitResult,
    PinObstacle,
    PullTests,
    UsedUnmergedLibrary,
    find_pin_obstacle,
    find_pin_stage,
)
from bot.state.fold.facts import apply_fact
from tests.api.caller_harness import AccessHarness, RecordingCalls, build_agent_rows
from tests.features.agents.runs.booking_harness import LASTING, PROFILE, SLOT, TOKEN
from tests.orchestrator.jobs.harness import build_job, build_taker
from tests.state.harness import ANNA, API, ISSUE, NOW, PULL, WEB, WEB_ISSUE, build_state, change_item

pytestmark = pytest.mark.anyio
REQUEST_ENTRY = 50
LIBRARY_PULL = WEB_ISSUE
PIN = LibraryPin(WEB, "uv", "web", PinKind.COMMIT)
STOOD_IN = CommitResult("head", "base", PROFILE, unmerged_libraries=(UsedUnmergedLibrary(PIN, (LIBRARY_PULL,)),))
PIN_LEASE = Lease("lease", build_job(), build_taker(PROFILE))
REPORT = ReportMergeTest(PROFILE, "acme/api#9", REQUEST_ENTRY, "passed", ReportedFiles(API, ("base", "head"), "tree"))


def request_merge(head="head", **requested):
    return (
        MERGE_REQUESTS,
        PULL,
        MergeRequest(ANNA, NOW, (RequestedPull(PULL, head, "main", **requested),), entry=REQUEST_ENTRY),
    )


async def lease_merge_test(last_test_entry=0):
    order = MergeTestRequest(((LIBRARY_PULL, "library"), (PULL, "head")), after=last_test_entry)
    state = build_state(
        *build_agent_rows(),
        request_merge(note=MergeNote(MergeCause.TEST_DUE, test=order), announced_test=AnnouncedMergeTest(PROFILE)),
        (MERGE_TESTS, PULL, (MergeTest(MergeTestOutcome.PASSED, (), entry=last_test_entry),)),
    )
    kind = MergeTestJobs(RecordingCalls(), None)
    [job] = kind.list_jobs(JobView(state, lambda _: None, NOW))
    taker = build_taker(PROFILE, patterns=(RepositoryPattern("*", has_tests=True, commands_digest="ran"),))
    return kind, await AccessHarness(state).build_caller(), Lease("lease", job, taker)


async def test_test_of_a_merge_is_stored_with_its_siblings_its_excuses_and_the_commands_that_ran():
    kind, caller, lease = await lease_merge_test()
    report = structs.replace(
        REPORT,
        siblings=(ReportedFiles(WEB, ("library",)),),
        has_unmerged_libraries=True,
        has_old_failures=True,
        unchecked_commands=("lint",),
    )

    assert await kind.record_result(caller, lease, report)

    [test] = (call.test for call in kind.calls.submitted)
    assert test.files == (MergedFiles(API, ("base", "head"), "tree"), MergedFiles(WEB, ("library",)))
    assert (test.has_unmerged_libraries, test.has_old_failures, test.commands_digest) == (True, True, "ran")
    assert [command.words for command in test.unchecked_commands] == ["lint"]
    assert WEB in lease.job.repos


@pytest.mark.parametrize(("last_test_entry", "order", "counts"), [(40, 50, True), (40, 40, False), (60, 50, False)])
async def test_report_for_an_earlier_request_or_test_does_not_count(last_test_entry, order, counts):
    kind, caller, lease = await lease_merge_test(last_test_entry)
    assert await kind.record_result(caller, lease, structs.replace(REPORT, order=order)) is counts
    assert bool(kind.calls.submitted) is counts


async def test_report_with_the_files_of_another_repository_is_refused():
    kind, caller, lease = await lease_merge_test()
    with pytest.raises(UserMistake, match="`files` must be those"):
        await kind.record_result(caller, lease, structs.replace(REPORT, files=ReportedFiles(WEB, ("library",))))


def land_library(health):
    return LANDINGS, LIBRARY_PULL, Landing(NOW, 1, BranchObservation(BranchHealth(health)))


def fail_pins(head="head", entry=REQUEST_ENTRY + 1):
    return PULL_TESTS, PULL, PullTests((STOOD_IN,), PinObstacle(head, PinStage.FAILS, NOW, entry=entry))


async def build_pinning_caller(*rows, library=ItemState.MERGED):
    state = build_state(*build_agent_rows(), (PULL_TESTS, PULL, PullTests((STOOD_IN,))), land_library("fine"), *rows)
    state = change_item(state, LIBRARY_PULL, kind=ItemKind.PULL_REQUEST, state=library)
    state.head_commits = state.head_commits.set(PULL, "head")
    return await AccessHarness(state).build_caller()


REPAIRING = (CLAIMS, ISSUE, Claim(SLOT, TOKEN, LASTING, NOW, pull=PULL))
PINS = {
    "library is merged": ("merged", [], "head"),
    "library is open": ("open", [request_merge()], None),
    "library was rejected": ("closed", [], None),
    "wanted despite the rejection": ("closed", [request_merge()], "head"),
    "library's checks run": ("merged", [land_library("pending"), request_merge()], None),
    "library's branch is red": ("merged", [land_library("red")], None),
    "despite checks": ("merged", [land_library("red"), request_merge(despite_checks=True)], "head"),
    "repair may not push": ("merged", [REPAIRING, request_merge()], "head"),
    "request knows a newer head": ("merged", [request_merge("newer")], "newer"),
    "has failed": ("merged", [fail_pins(), request_merge()], None),
    "failed before the request": ("merged", [fail_pins(entry=REQUEST_ENTRY - 1), request_merge()], "head"),
    "another head has failed": ("merged", [fail_pins("older")], "head"),
}


@pytest.mark.parametrize(("library", "rows", "head"), PINS.values(), ids=list(PINS))
async def test_pins_move_once_their_library_is_merged_and_its_branch_is_fine(library, rows, head):
    caller = await build_pinning_caller(*rows, library=ItemState(library))
    order = await PinJobs(None, None).build_input(caller, PIN_LEASE)
    assert (order and order.head) == head


async def test_pin_job_has_the_named_release_and_only_commits_without_stand_ins_as_finished():
    results = PullTests((CommitResult("earlier", "base", PROFILE), STOOD_IN))
    caller = await build_pinning_caller((PULL_TESTS, PULL, results), request_merge(pins=(replace(PIN, release="2"),)))

    order = await PinJobs(None, None).build_input(caller, PIN_LEASE)

    assert (order.libraries[0].release, order.finished_commits) == ("2", ("earlier",))


@pytest.mark.parametrize(("stage", "after"), [("release", "due"), ("fault", "fault")])
async def test_report_that_the_releases_exist_ends_only_the_wait_for_them(stage, after):
    kind = PinJobs(RecordingCalls(), None)
    caller = await build_pinning_caller(
        (PULL_TESTS, PULL, PullTests((STOOD_IN,), PinObstacle("head", PinStage(stage), NOW)))
    )

    await kind.record_result(caller, PIN_LEASE, ReportPins(PROFILE, "acme/api#9", "head"))

    for call in kind.calls.submitted:
        apply_fact(PinsHeldUp(PULL, call.obstacle), caller.state, 1, NOW)
    assert find_pin_stage(PULL, "head", caller.state) == after
    assert (find_pin_obstacle(PULL, "head", caller.state) is None) is (after == "due")


@pytest.mark.parametrize(("moved", "parent"), [((), ""), ((PinTarget("web", "2"),), "head")])
async def test_commit_counts_as_a_runners_own_only_if_it_moves_pins(moved, parent):
    kind = PinJobs(RecordingCalls(), None)
    report = ReportPins(PROFILE, "acme/api#9", "head", PassedTests(commit="new", base="base"), moved)

    await kind.record_result(await build_pinning_caller(), PIN_LEASE, report)

    assert [call.result.moved_from for call in kind.calls.submitted] == [parent]


@pytest.mark.parametrize(
    ("rows", "may_keep"), [([], False), ([request_merge()], True), ([request_merge(awaits_pins=True)], False)]
)
async def test_runner_may_keep_a_pin_only_for_a_request_that_does_not_wait(rows, may_keep):
    kind = PinJobs(RecordingCalls(), None)
    caller = await build_pinning_caller(*rows)
    passed = PassedTests(commit="head", base="base")
    report = ReportPins(PROFILE, "acme/api#9", "head", passed, kept=(KeptPin(WEB, "web"),))

    assert (await kind.build_input(caller, PIN_LEASE)).accepts_old_pins is may_keep
    assert await kind.record_result(caller, PIN_LEASE, report) is may_keep
    assert [call.result.kept_pins for call in kind.calls.submitted] == [report.kept] * may_keep


@pytest.mark.parametrize(
    ("change", "is_given"), [({}, True), ({"remote_agent": ""}, True), ({"remote_agent": "other"}, False)]
)
async def test_lock_files_that_a_token_has_reported_go_to_no_other_agent(change, is_given):
    kind, caller, lease = await lease_merge_test()
    await kind.record_result(
        caller, lease, structs.replace(REPORT, test_install=PinTestInstall(), tried_locks=LockPatches("patch"))
    )
    [test] = (call.test for call in kind.calls.submitted)
    assert test.remote_agent == caller.holder.agent

    state = build_state(*build_agent_rows(), (MERGE_TESTS, PULL, (replace(test, **change),)))
    reader = await AccessHarness(state, texts={test.tried_locks: test.tried_locks}).build_caller()

    assert read_tried_locks(PULL, reader) == LockPatches("patch" if is_given else "")
