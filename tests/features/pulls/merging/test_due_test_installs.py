"""When the pins of a pull request are tried, and when a failed rehearsal holds its merge."""

import asyncio

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import ItemState, PinKind, RepoName
from bot.features.agents.repairs.admission import build_feedback_reply
from bot.features.pulls.merging.guards.stored_facts import collect_stored_facts
from bot.features.pulls.merging.testing.tested import judge_merge_test
from bot.record.pins import PinTestInstall
from bot.record.policy import BaseBranch, Policy
from bot.record.snapshots import Branches
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt, Run
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.merge_tests import MERGE_TESTS, MergedFiles, MergeTest, MergeTestOutcome
from bot.state.feature_tables.merges import AnnouncedMergeTest, LibraryPin
from bot.state.feature_tables.pin_test_installs import is_test_install_due
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests, UsedUnmergedLibrary
from bot.state.feature_tables.repairs import REPAIRS, RepairState, Request
from tests.features.pulls.merging.canned_harness import HEAD, NEW, TIP, CannedDesk, pin, show_branch
from tests.features.pulls.merging.judge_harness import APP, LIB, NOW, OTHER, list_rows


def make_rehearsal(outcome="passed", *, app=HEAD, library=HEAD):
    files = (MergedFiles(APP.repo, (TIP, app)), MergedFiles(LIB.repo, (TIP, library)))
    return MergeTest(MergeTestOutcome(outcome), files, test_install=PinTestInstall(has_failed=outcome == "failed"))


def make_desk(tests, *, requested=OTHER, library=ItemState.OPEN, awaits_repair=False):
    desk = CannedDesk(pin(requested))
    stand_in = UsedUnmergedLibrary(LibraryPin(LIB.repo, "uv", "lib", PinKind.COMMIT), (LIB,))
    desk.put(PULL_TESTS, APP, PullTests((CommitResult(HEAD, TIP, "kilo", unmerged_libraries=(stand_in,)),)))
    desk.put(MERGE_TESTS, APP, tuple(tests))
    desk.put(REPAIRS, APP, RepairState(requests=(Request("dependency-changed:1", NOW),) * awaits_repair))
    desk.observe(LIB, library, NOW)
    desk.state.head_commits = desk.state.head_commits.update({APP: HEAD, LIB: HEAD})
    return desk


FAILED = make_rehearsal("failed")
REHEARSALS = {
    "never tried": ([], {}, True),
    "passed": ([make_rehearsal()], {}, False),
    "could not run": ([make_rehearsal("fault")], {}, True),
    "program has moved": ([make_rehearsal(app=NEW)], {}, True),
    "library has moved": ([make_rehearsal(library=NEW)], {}, True),
    "repair is due": ([FAILED], {"awaits_repair": True}, False),
    "repair has changed nothing": ([FAILED], {}, True),
    "failed again": ([FAILED, FAILED], {}, False),
    "a request orders its own": ([], {"requested": APP}, False),
    "library was rejected": ([], {"library": ItemState.CLOSED}, False),
    "real move is due": ([], {"library": ItemState.MERGED}, False),
}


@pytest.mark.parametrize(("tests", "options", "is_due"), **list_rows(REHEARSALS))
def test_pins_are_tried_once_for_the_same_heads(tests, options, is_due):
    assert is_test_install_due(APP, make_desk(tests, **options).state) is is_due


def give_library_a_base(desk, into):
    """Name ``develop`` as the library's base, with the files of ``main``, and let its pull request go ``into`` one."""
    desk.state.policy = Policy(merge=True, base_branches=(BaseBranch(RepoName("acme", "lib"), "develop"),))
    desk.answers["lib/branches/develop"] = show_branch()
    desk.put(BRANCHES, LIB, Branches.from_names(None if into == "main" else into, "work", 0))


@pytest.mark.parametrize("into", ["main", "develop"])
@pytest.mark.parametrize("rehearsed", ["main", "develop"])
def test_pins_are_tried_again_once_the_library_goes_into_another_branch_with_the_same_files(rehearsed, into):
    test = replace(make_rehearsal(), has_unmerged_libraries=True, off_base_pulls=(LIB,) if rehearsed == "main" else ())
    unrequested = make_desk([test])
    give_library_a_base(unrequested, into)
    library = pin(LIB, base=into, is_for_other_base=into == "develop")
    pins = (LibraryPin(LIB.repo, "uv", "lib", PinKind.COMMIT),)
    requested = CannedDesk(library, pin(APP, pins=pins, announced_test=AnnouncedMergeTest("kilo")))
    requested.link(APP, LIB)
    requested.put(MERGE_TESTS, APP, (test,))
    give_library_a_base(requested, into)

    halt = asyncio.run(judge_merge_test(requested.make_candidate(1), requested.send))

    assert is_test_install_due(APP, unrequested.state) is (rehearsed != into)
    assert (halt and halt.note.cause) == ("test-due" if rehearsed != into else None)


@pytest.mark.parametrize(
    ("test", "awaits_repair", "holds"),
    [
        (FAILED, True, True),
        (FAILED, False, False),
        (make_rehearsal(), True, False),
        (make_rehearsal("failed", app=NEW), True, False),
    ],
)
def test_failed_rehearsal_holds_the_merge_until_its_repair_or_a_new_commit(test, awaits_repair, holds):
    desk = make_desk([test], requested=APP, awaits_repair=awaits_repair)
    assert collect_stored_facts(desk.request, desk.audience, NOW).pulls[APP].awaits_pin_repair is holds


@pytest.mark.parametrize(("test", "is_only_tested"), [(FAILED, False), (make_rehearsal(), True)])
def test_reply_to_feedback_promises_no_mere_tests_while_an_agent_repairs_a_failed_test_install(test, is_only_tested):
    desk = make_desk([test], awaits_repair=True)
    attempt = AgentAttempt(2, "kilo", "laptop-1", 1, 7, NOW, repairs=("dependency-changed",))
    desk.put(AGENT_RUNS, APP, Run(NOW, (attempt,), pull=APP))

    assert build_feedback_reply(APP, desk.state).is_being_tested is is_only_tested
