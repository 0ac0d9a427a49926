"""A request covers a move of pins, and a new rehearsal of it, only as far as its requester has seen them."""

import asyncio
from copy import replace

import pytest

from bot.basics.vocabulary import PinKind, RepoName
from bot.features.pulls.merging.pins.pin_coverage import (
    are_changes_covered,
    judge_new_test_install,
    list_unshown_changes,
)
from bot.features.pulls.merging.request.candidate import AnnouncedCommit
from bot.record.pins import PackageChange, PinFate, PinTestInstall, TriedPin
from bot.record.policy import BaseBranch, Policy
from bot.state.feature_tables.merges import LibraryPin
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests, UsedUnmergedLibrary
from tests.features.pulls.merging.canned_harness import (
    HEAD,
    NEW,
    TIP,
    CannedDesk,
    format_time,
    pin,
    show_branch,
    show_pull,
)
from tests.features.pulls.merging.judge_harness import APP, LIB, NOW, OTHER, list_rows, stop

OLD, MERGE, LATER, SIDE = (digit * 40 for digit in "abcd")
MAIN = [OLD, MERGE, LATER, TIP]
PINS = (LibraryPin(LIB.repo, "uv", "lib", PinKind.COMMIT), LibraryPin(OTHER.repo, "uv", "other", PinKind.RELEASE))
UNITS = PackageChange("units", "2.0", "registry", "hash")
LIBRARY = PackageChange("lib", MERGE, "git", "hash")
SHOWN = PinTestInstall(changes=(UNITS, PackageChange("lib", "", "renamed", has_new_source=True)), do_old_pins_pass=True)
PINNED = pin(APP, pins=PINS, test_install=SHOWN)
CHANGES = {
    "as shown": (UNITS, True),
    "later release": (replace(UNITS, version="2.1"), False),
    "other hash": (replace(UNITS, digest="other"), False),
    "other source": (replace(UNITS, source="mirror"), False),
    "source that was not shown as new": (replace(UNITS, has_new_source=True), False),
    "other package": (replace(UNITS, package="more"), False),
    "removal": (replace(UNITS, is_removed=True), False),
    "library's commit": (LIBRARY, True),
    "library's old tag": (replace(LIBRARY, version="v1", is_removed=True), True),
    "library's branch": (replace(LIBRARY, version="work"), False),
    "branch that looks like a commit": (replace(LIBRARY, version=MERGE[:12]), False),
    "library's fork": (replace(LIBRARY, source="fork", has_new_source=True), False),
    "library's shown source": (replace(LIBRARY, source="renamed", has_new_source=True), True),
    "library's release": (PackageChange("other", "1.1", "registry"), True),
    "library's release from elsewhere": (PackageChange("other", "1.1", "mirror", has_new_source=True), False),
}


@pytest.mark.parametrize(("change", "is_covered"), **list_rows(CHANGES))
def test_move_may_differ_from_its_rehearsal_only_in_the_versions_of_libraries(change, is_covered):
    assert list_unshown_changes([change], PINNED) == ([] if is_covered else [change])


@pytest.mark.parametrize(
    ("named", "version", "is_covered"),
    [("", "1.10", True), ("", "0.9", False), ("2.0", "2.0.0", True), ("2.0", "1.10", False)],
)
def test_release_must_be_the_named_one_or_else_newer(named, version, is_covered):
    changes = [PackageChange("other", "1.2", "registry", is_removed=True), PackageChange("other", version, "registry")]
    requested = replace(PINNED, pins=(replace(PINS[1], release=named),))
    assert list_unshown_changes(changes, requested) == ([] if is_covered else changes[1:])


def make_desk(requested=PINNED, **library_pull):
    """Return a GitHub whose library has the commits ``MAIN``, and ``SIDE`` on a branch after the merge."""
    histories = {commit: MAIN[: position + 1] for position, commit in enumerate(MAIN)} | {SIDE: [OLD, MERGE, SIDE]}
    merged = {"merged_at": format_time(NOW), "merge_commit_sha": MERGE, **library_pull}
    answers = {"lib/pulls/9": show_pull(**merged), "app/pulls/9": show_pull(APP, head=NEW)}
    for first, history in histories.items():
        for second, other_history in histories.items():
            common = [commit for commit in history if commit in other_history]
            answers[f"lib/compare/{first}...{second}"] = {"merge_base_commit": {"sha": common[-1]}}
    desk = CannedDesk(requested, answers=answers)
    stood_in = CommitResult(HEAD, TIP, "kilo", unmerged_libraries=(UsedUnmergedLibrary(PINS[0], (LIB,)),))
    desk.put(PULL_TESTS, APP, PullTests((stood_in, CommitResult(NEW, TIP, "kilo", moved_from=HEAD))))
    return desk


COMMITS = {
    "the merge": (MERGE, {}, True),
    "a descendant": (LATER, {}, True),
    "before the merge": (OLD, {}, False),
    "on another branch": (SIDE, {}, False),
    "unknown": (NEW, {}, False),
    "library is not merged": (MERGE, {"merged_at": None}, False),
}


@pytest.mark.parametrize("was_shown", [False, True])
@pytest.mark.parametrize(("commit", "library_pull", "is_covered"), **list_rows(COMMITS))
def test_pin_must_name_the_merge_or_a_descendant_on_the_default_branch(commit, library_pull, is_covered, was_shown):
    changes = (replace(LIBRARY, version=commit),)
    requested = replace(PINNED, test_install=PinTestInstall(changes=changes) if was_shown else None)
    desk = make_desk(requested, **library_pull)
    assert asyncio.run(are_changes_covered(changes, requested, desk.state, desk.send)) is is_covered


@pytest.mark.parametrize(("base", "is_covered"), [("develop", True), ("other", False)])
def test_pin_may_name_a_commit_of_the_base_that_the_policy_names(base, is_covered):
    desk = make_desk(base="develop")
    desk.state.policy = Policy(base_branches=(BaseBranch(RepoName("acme", "lib"), base),))
    desk.answers |= {"lib/branches/main": show_branch(OLD), "lib/branches/develop": show_branch(TIP)}
    assert asyncio.run(are_changes_covered([LIBRARY], PINNED, desk.state, desk.send)) is is_covered


@pytest.mark.parametrize(
    ("toolchain", "tagged", "is_covered"), [("go", MERGE, True), ("go", OLD, False), ("uv", MERGE, False)]
)
def test_only_go_may_name_the_merge_by_its_tag(toolchain, tagged, is_covered):
    requested = replace(PINNED, pins=(replace(PINS[0], toolchain=toolchain),))
    desk = make_desk(requested)
    desk.answers["lib/compare/v1.1.0...v1.1.0"] = {"merge_base_commit": {"sha": tagged}}
    changes = [replace(LIBRARY, version="1.1.0")]
    assert asyncio.run(are_changes_covered(changes, requested, desk.state, desk.send)) is is_covered


@pytest.mark.parametrize(("test_install", "next_move"), [(SHOWN, AnnouncedCommit(NEW)), (None, stop("new-commit"))])
def test_commit_with_a_package_that_nobody_saw_stops_the_merge(test_install, next_move, monkeypatch):
    async def read_diff(*_):
        return {LIBRARY, UNITS}

    monkeypatch.setattr("bot.features.pulls.merging.predicting.fact_reader.fetch_package_changes", read_diff)
    assert make_desk(replace(PINNED, test_install=test_install)).judge(APP) == next_move


UNMOVABLE = (TriedPin(LIB.repo, "lib", PinFate.UNMOVABLE),)
NEW_REHEARSALS = {
    "the same": ({}, {}, None),
    "fewer changes": ({"changes": ()}, {}, None),
    "further package": ({"changes": (replace(UNITS, package="more"),)}, {}, ("more",)),
    "none was shown": ({"changes": (UNITS,)}, {"test_install": None}, ("units",)),
    "further library": ({"pins": (TriedPin(APP.repo, "more", PinFate.MOVES),)}, {}, ("more",)),
    "pin cannot move": ({"pins": UNMOVABLE}, {}, ("lib",)),
    "that was shown": ({"pins": UNMOVABLE}, {"test_install": replace(SHOWN, pins=UNMOVABLE)}, None),
    "pin from a registry": ({"pins": (TriedPin(OTHER.repo, "other", PinFate.RELEASE),)}, {}, None),
    "release is needed now": ({"do_old_pins_pass": False}, {}, ()),
    "the request waits anyway": ({"do_old_pins_pass": False}, {"awaits_pins": True}, None),
    "commit will need a review": ({"needs_review": True}, {}, ()),
}


@pytest.mark.parametrize(("found", "request_fields", "names"), **list_rows(NEW_REHEARSALS))
def test_new_rehearsal_stops_the_merge_if_it_finds_what_the_list_did_not_show(found, request_fields, names):
    hold = judge_new_test_install(replace(SHOWN, **found), replace(PINNED, **request_fields))
    assert hold == (None if names is None else stop("checks-failed", "pins-changed", names=names))


@pytest.mark.parametrize(
    ("library", "stops"), [({}, False), ({"pins": PINS}, True), ({"pins": PINS, "awaits_pins": True}, False)]
)
def test_first_rehearsal_stops_the_merge_if_it_needs_a_release_that_a_library_would_not_wait_for(library, stops):
    hold = judge_new_test_install(
        PinTestInstall(do_old_pins_pass=False), replace(PINNED, test_install=None), [pin(**library)]
    )
    assert bool(hold) is stops
