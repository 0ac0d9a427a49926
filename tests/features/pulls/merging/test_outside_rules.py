"""Who is outside a merge, who tests them, and which of their results hold it."""

import asyncio
from copy import replace

import pytest

from bot.basics.vocabulary import ChangeReach, Language, PinKind, Visibility
from bot.features.pulls.merging.findings.listing import MergeScope, build_known_requested_pulls, list_warnings
from bot.features.pulls.merging.findings.warnings import word_warnings
from bot.features.pulls.merging.outside.announcing import add_outside_dependents, list_pulls_reaching
from bot.features.pulls.merging.outside.guard import judge_dependent_tests
from bot.orchestrator.say.audience import Audience
from bot.record.fact import RepositoryObserved
from bot.record.merge_tests import MergeTestRegistration, RepositoryPattern
from bot.record.policy import Agent
from bot.state.feature_tables.merge_tests import (
    DEPENDENT_TESTS,
    MergedFiles,
    MergeTest,
    MergeTestGap,
    MergeTestOutcome,
    UncheckedCommand,
)
from bot.state.feature_tables.merges import AnnouncedMergeTest, LibraryPin, OutsideDependent, UntestedReason
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES, ManifestSummary, Use
from tests.features.pulls.merging.canned_harness import HEAD, NAMES, NEW, TIP, CannedDesk, pin
from tests.features.pulls.merging.judge_harness import APP, LIB, OTHER, REQUEST_ENTRY, SITE

FOLLOWER = OutsideDependent(APP.repo, follows_branch=True, tester="coder")
USER_FILES = MergedFiles(APP.repo, (TIP,))
LIBRARY_FILES = MergedFiles(LIB.repo, (TIP, HEAD))
LINT = (UncheckedCommand("lint", "lint"),)
REGISTRATION = MergeTestRegistration("coder", (RepositoryPattern("*", has_tests=True),))


def add_use(desk, user, library, *, follows=True):
    use = Use(user.repo, library.repo, "package", PinKind.COMMIT, follows_branch=follows)
    desk.put(MANIFEST_SUMMARIES, user.repo, ManifestSummary(uses=(use,)))


def make_desk(*requested, tests=()):
    """Return a desk on which ``app`` follows ``lib``."""
    desk = CannedDesk(*requested)
    names = tuple(repository.snapshot.name for repository in desk.state.repositories.values())
    desk.state.policy = replace(desk.state.policy, agents=(Agent("coder", repositories=names),))
    add_use(desk, APP, LIB)
    desk.put(DEPENDENT_TESTS, LIB, tuple(tests))
    return desk


def make_test(outcome="passed", **fields):
    usual = {"files": (USER_FILES, LIBRARY_FILES), "entry": REQUEST_ENTRY + 1}
    return MergeTest(MergeTestOutcome(outcome), **usual | fields)


def list_users(desk, *pulls, registrations=(REGISTRATION,), is_named=True):
    return add_outside_dependents(pulls or [pin()], desk.state, lambda _: is_named, registrations)[0].outside_users


def change_repository(desk, pull, **fields):
    desk.tell(RepositoryObserved(replace(desk.state.repositories[pull.repo].snapshot, **fields), 1))


def test_users_without_a_pull_request_are_outside_and_a_pin_ends_the_chain():
    desk = make_desk()
    add_use(desk, SITE, APP)
    add_use(desk, OTHER, LIB, follows=False)

    def map_followers(*pulls):
        return {NAMES[user.repo]: user.follows_branch for user in list_users(desk, *pulls)}

    assert map_followers() == {"app": True, "site": True, "other": False}
    assert map_followers(pin(dependents=(APP,)), pin(APP)) == {"site": True, "other": False}
    assert map_followers(pin(), pin(APP), pin(OTHER)) == {"app": True, "site": True}
    assert map_followers(pin(is_for_side_branch=True)) == {}
    add_use(desk, APP, LIB, follows=False)
    change_repository(desk, OTHER, archived=True)
    assert map_followers() == {"app": False}


def test_follower_is_tested_only_with_a_command_and_with_code_that_may_run_there():
    desk = make_desk()
    untested = (replace(FOLLOWER, tester=""),)

    assert list_users(desk) == (FOLLOWER,)
    assert list_users(desk, pin(announced_test=AnnouncedMergeTest("coder")), registrations=()) == (FOLLOWER,)
    assert list_users(desk, registrations=[replace(REGISTRATION, patterns=())]) == untested
    assert list_users(desk, registrations=[replace(REGISTRATION, is_remote=True)]) == untested
    assert list_users(desk, pin(announced_test=AnnouncedMergeTest(untested=UntestedReason.UNTRUSTED))) == untested
    change_repository(desk, LIB, visibility=Visibility.PRIVATE)
    assert list_users(desk) == untested


def test_request_covers_a_failure_only_for_its_commit_and_if_the_list_names_it():
    desk = make_desk(tests=[make_test("failed")])

    assert list_users(desk)[0].failed_at
    assert not list_users(desk, pin(head=NEW))[0].failed_at
    assert not list_users(desk, is_named=False)[0].failed_at


def test_user_gets_the_libraries_that_a_followed_one_pins_but_not_its_other_dependents():
    pinned_library = pin(OTHER, dependents=(LIB, SITE))
    followed = pin(pins=(LibraryPin(OTHER.repo, "uv", "other", PinKind.COMMIT),), dependents=(SITE,))

    reaching = list_pulls_reaching(APP.repo, followed, [pinned_library, followed, pin(SITE)], make_desk().state)

    assert reaching == [pinned_library, followed]


RESULTS = {
    "none": ({}, [], "waiting"),
    "no tester": ({"tester": ""}, [], None),
    "passed": ({}, [make_test()], None),
    "failed": ({}, [make_test("failed")], "checks-failed"),
    "failure was named": ({"failed_at": 1}, [], None),
    "failed after a named gap": ({"gap": make_test("base-fails").gap}, [make_test("failed")], "checks-failed"),
    "before the request": ({}, [make_test(entry=REQUEST_ENTRY - 1)], "waiting"),
    "user has moved": ({}, [make_test(files=(MergedFiles(APP.repo, (NEW,)), LIBRARY_FILES))], "waiting"),
    "library has moved": ({}, [make_test(files=(USER_FILES, MergedFiles(LIB.repo, (NEW, HEAD))))], "waiting"),
    "without the library": ({}, [make_test(files=(USER_FILES,))], "waiting"),
    "with stand-ins": ({}, [make_test(has_unmerged_libraries=True)], "waiting"),
    "no command": ({}, [make_test("no-command")], "checks-failed"),
    "gap": ({}, [make_test(unchecked_commands=LINT)], "checks-failed"),
    "named gap": ({"gap": MergeTestGap(LINT)}, [make_test(unchecked_commands=LINT)], None),
    "wider gap": ({"gap": MergeTestGap(LINT)}, [make_test("base-fails")], "checks-failed"),
}


@pytest.mark.parametrize(("announced", "tests", "stage"), RESULTS.values(), ids=RESULTS)
def test_merge_goes_on_only_with_a_current_pass_or_what_the_list_named(announced, tests, stage):
    desk = make_desk(pin(outside_users=(replace(FOLLOWER, **announced),)), tests=tests)

    hold = asyncio.run(judge_dependent_tests(desk.make_candidate(), desk.send, TIP))

    assert (hold and hold.stage) == stage


@pytest.mark.parametrize("language", [Language.ENGLISH, Language.FRENCH])
def test_merge_of_a_library_names_the_visible_repositories_with_unread_manifests(language):
    desk = CannedDesk()
    change_repository(desk, OTHER, visibility=Visibility.PRIVATE)

    def describe_warnings():
        audience = Audience(desk.state, lambda _: None, "", desk.state.repositories[LIB.repo].snapshot, desk.now)
        in_merge, in_review = (
            word_warnings(list_warnings(MergeScope(pulls), audience), audience, language)
            for pulls in ([pin(), pin(APP)], build_known_requested_pulls([LIB, APP], audience))
        )
        assert in_review == in_merge
        return {warning.item: warning.words for warning in in_merge}

    assert describe_warnings() == {}
    desk.put(MANIFEST_SUMMARIES, LIB.repo, ManifestSummary(packages=(("lib", "1.0"),)))
    desk.put(MANIFEST_SUMMARIES, APP.repo, ManifestSummary())
    [(pull, words)] = describe_warnings().items()
    assert (pull, "site`" in words, "other" in words) == (LIB, True, False)
    desk.put(MANIFEST_SUMMARIES, SITE.repo, ManifestSummary())
    assert describe_warnings() == {}


@pytest.mark.parametrize(
    ("reach", "requested", "reached"),
    [
        ("all-users", pin(), {"app", "site", "other"}),
        ("checkouts", pin(), {"other"}),
        ("no-user", pin(), set()),
        ("no-user", pin(pins=(LibraryPin(SITE.repo, "uv", "site", PinKind.COMMIT),)), {"app", "site", "other"}),
    ],
)
def test_users_are_named_and_tested_only_if_the_read_change_can_reach_them(reach, requested, reached):
    desk = make_desk()
    add_use(desk, SITE, APP)
    add_use(desk, OTHER, LIB, follows=False)  # A submodule.
    requested = replace(requested, reach=ChangeReach(reach))

    (listed,) = add_outside_dependents([requested], desk.state, lambda _: True, (REGISTRATION,))

    assert {NAMES[user.repo] for user in listed.outside_users} == reached
    assert listed.spares_followers is ("app" not in reached)
