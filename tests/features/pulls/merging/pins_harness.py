"""Puts stand-ins and rehearsals of pins into a state, as a runner's reports would."""

from bot.basics.record import replace
from bot.basics.vocabulary import PinKind
from bot.record.pins import PackageChange, PinFate, PinTestInstall, TriedPin
from bot.state.feature_tables.merge_tests import MERGE_TESTS, MergedFiles, MergeTest, MergeTestOutcome
from bot.state.feature_tables.merges import LibraryPin
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests, UsedUnmergedLibrary
from tests.features.pulls.merging.canned_harness import HEAD
from tests.features.pulls.merging.judge_harness import APP, LIB

NEW_SOURCE = PackageChange("leftpad", "3.0", "https://packages.example", has_new_source=True)


def make_rehearsal(fate="release", old_pins_pass=None, library=LIB, **fields):
    return PinTestInstall(
        pins=(TriedPin(library.repo, "shop-lib", PinFate(fate)),), do_old_pins_pass=old_pins_pass, **fields
    )


def make_upgrade(package):
    return PackageChange(package, "1.0", "index", is_removed=True), PackageChange(package, "2.0", "index")


def store_rehearsal(state, test_install, pull=APP, library=LIB, *, obstacle=None, **pin_fields):
    """Say that ``library`` stood in for a pin of ``pull``, and return that pin."""
    head = state.head_commits.get(pull, HEAD)
    pin = replace(LibraryPin(library.repo, "uv", "shop-lib", PinKind.RELEASE), **pin_fields)
    result = CommitResult(head, "base", "coder", unmerged_libraries=(UsedUnmergedLibrary(pin, (library,)),))
    PULL_TESTS.put(state, pull, PullTests((result,), obstacle), 1)
    if test_install:
        outcome = MergeTestOutcome.FAILED if test_install.has_failed else MergeTestOutcome.PASSED
        test = MergeTest(
            outcome, (MergedFiles(pull.repo, ("base", head)),), has_unmerged_libraries=True, test_install=test_install
        )
        MERGE_TESTS.put(state, pull, (test,), 1)
    return pin
