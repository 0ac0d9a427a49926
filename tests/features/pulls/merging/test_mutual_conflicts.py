"""Pull requests of one request that conflict with each other are named before the first of them merges."""

import asyncio

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.conflicts.reading import fetch_mutual_conflicts
from bot.features.pulls.merging.guards.judge import Unread, find_next_move, judge_merge
from bot.features.pulls.merging.guards.pull_facts import FactGroup, MutualConflict
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.features.pulls.merging.request.candidate import WAIT, ReadyToMerge
from bot.github.files.comparison import ChangedFile
from bot.github.files.patch_conflicts import list_conflicting_paths
from bot.lab.sandbox import acts
from tests.features.pulls.merging.canned_harness import CannedDesk, pin
from tests.features.pulls.merging.desk import PULLS, MergeHarness
from tests.features.pulls.merging.judge_harness import (
    APP,
    LIB,
    SITE,
    list_rows,
    make_checks,
    make_merge,
    make_pull,
    stop,
    wait,
)
from tests.replica.harness import parse_issue_name


def show_file(patch=None, status="modified", name="a", old=None):
    count = 1 if patch else 0
    fields = {"filename": name, "status": status, "patch": patch, "previous_filename": old}
    return fields | {"additions": count, "deletions": count, "sha": f"id of {patch or old or status}"}


FIRST_LINE = show_file("@@ -1,3 +1,3 @@\n-1\n+one\n 2\n 3")
SECOND_LINE = show_file("@@ -1,3 +1,3 @@\n 1\n-2\n+two\n 3")
THIRD_LINE = show_file("@@ -1,3 +1,3 @@\n 1\n 2\n-3\n+three")
REMOVED = show_file(status="removed")
RENAMED = show_file(status="renamed", name="b", old="a")
CHANGES = {
    "same line": (FIRST_LINE, show_file("@@ -1 +1 @@\n-1\n+un"), True),
    "next line": (FIRST_LINE, SECOND_LINE, True),
    "a line between": (FIRST_LINE, THIRD_LINE, False),
    "another file": (FIRST_LINE, SECOND_LINE | {"filename": "b"}, False),
    "identical": (FIRST_LINE, FIRST_LINE, False),
    "identical, and one more": (FIRST_LINE, show_file("@@ -1,3 +1,3 @@\n-1\n+one\n 2\n-3\n+three"), False),
    "later hunk": (show_file("@@ -1 +1,2 @@\n+0\n 1\n@@ -30 +31 @@\n-x\n+y"), show_file("@@ -30 +29,0 @@\n-x"), True),
    "both append": (show_file("@@ -3 +3,2 @@\n 3\n+x"), show_file("@@ -3,0 +4 @@\n+y"), True),
    "line end": (THIRD_LINE, show_file(THIRD_LINE["patch"] + "\n\\ No newline at end of file"), True),
    "both add": (show_file("@@ -0,0 +1 @@\n+x", "added"), show_file("@@ -0,0 +1 @@\n+y", "added"), True),
    "removed and changed": (REMOVED, FIRST_LINE, True),
    "both remove": (REMOVED, REMOVED, False),
    "renamed and changed": (RENAMED, FIRST_LINE, False),
    "renamed with a change": (RENAMED | {"patch": SECOND_LINE["patch"]}, FIRST_LINE, True),
    "two new names": (RENAMED, RENAMED | {"filename": "c"}, True),
    "renamed to a new file": (RENAMED, show_file("@@ -0,0 +1 @@\n+x", "added", "b"), True),
    "binary": (show_file(), show_file() | {"sha": "other"}, True),
    "only the mode": (show_file(), FIRST_LINE, False),
    "too large to show": (FIRST_LINE | {"patch": None}, SECOND_LINE | {"patch": None}, False),
}


@pytest.mark.parametrize(("ours", "theirs", "has_conflict"), **list_rows(CHANGES))
def test_changes_conflict_as_in_git(ours, theirs, has_conflict):
    for first, second in ((ours, theirs), (theirs, ours)):
        paths = list_conflicting_paths([ChangedFile(**first)], [ChangedFile(**second)])
        assert paths == [first["filename"]] * has_conflict


def show_changes(*files, start="old", commits=()):
    shown = [{"sha": sha, "commit": {"message": ""}, "parents": []} for sha in commits]
    return {"total_commits": len(shown), "commits": shown, "files": [*files], "merge_base_commit": {"sha": start}}


STACKED = {
    "lib/compare/main...one": show_changes(FIRST_LINE, commits=["one"]),
    "lib/compare/main...two": show_changes(SECOND_LINE, commits=["one", "two"]),
    "lib/compare/one...two": show_changes(SECOND_LINE),
    "lib/compare/two...one": show_changes(),
}
NEWER_START = {"lib/compare/main...two": show_changes(SECOND_LINE, start="new")}
READINGS = {
    "one start": ({}, True),
    "GitHub fails": ({"lib/compare/main...one": 500}, False),
    "stacked": (STACKED, False),
    "stacked and squashed": (STACKED | {"lib": {"default_branch": "main", "allow_merge_commit": False}}, True),
    "lines have moved": (
        NEWER_START
        | {"lib/compare/one...two": show_changes(THIRD_LINE), "lib/compare/two...one": show_changes(FIRST_LINE)},
        False,
    ),
    "lines have stayed": (
        NEWER_START
        | {"lib/compare/one...two": show_changes(SECOND_LINE), "lib/compare/two...one": show_changes(FIRST_LINE)},
        True,
    ),
}
LATER = replace(pin(IssueId(LIB.repo, 10)), head="two")


def read_conflicts(desk, position=1):
    return asyncio.run(fetch_mutual_conflicts(desk.make_candidate(position), desk.remote))


@pytest.mark.parametrize(("answers", "has_conflict"), **list_rows(READINGS))
def test_changes_are_compared_from_the_commit_at_which_the_merge_will_start(answers, has_conflict):
    usual = {"lib/compare/main...one": show_changes(FIRST_LINE), "lib/compare/main...two": show_changes(SECOND_LINE)}
    desk = CannedDesk(replace(pin(), head="one"), LATER, answers=usual | answers)
    assert read_conflicts(desk) == (MutualConflict(LIB, ("a",)),) * has_conflict


@pytest.mark.parametrize("earlier", [pin(APP), replace(pin(), base="side")])
def test_pull_request_that_is_alone_on_its_base_costs_no_request(earlier):
    desk = CannedDesk(earlier, LATER)
    assert (read_conflicts(desk, 0), read_conflicts(desk), desk.calls) == ((), (), [])


def make_conflicting(pull, earlier):
    return make_pull(pull, mutual_conflicts=(MutualConflict(earlier, ("a",)),))


CONFLICT = stop("conflict", "test-conflict", LIB, names=["a"])
EARLIER_PULLS = {
    "can merge": ({}, CONFLICT, CONFLICT),
    "waits for a check": ({"checks": make_checks(tests="running")}, wait("queued", LIB), CONFLICT),
    "is not read": ({"unread": [FactGroup.CHECKS]}, Unread(LIB, FactGroup.CHECKS), CONFLICT),
    "will stop": ({"checks": make_checks(tests="failed")}, WAIT, None),
}


@pytest.mark.parametrize(("facts", "next_move", "foreseen"), **list_rows(EARLIER_PULLS))
def test_later_pull_request_stops_only_if_the_earlier_one_can_merge(facts, next_move, foreseen):
    merge = make_merge(make_pull(**facts), make_conflicting(APP, LIB))
    assert (find_next_move(APP, merge), judge_merge(merge)[APP]) == (next_move, foreseen)


def test_conflict_with_a_pull_request_that_stops_for_a_conflict_holds_nothing():
    merge = make_merge(make_pull(), make_conflicting(APP, LIB), make_conflicting(SITE, APP))
    assert judge_merge(merge) == {LIB: None, APP: CONFLICT, SITE: None}
    assert find_next_move(LIB, merge) == ReadyToMerge("tip")


def test_list_names_the_conflict_and_the_merge_does_as_it_said():
    desk = MergeHarness()
    for number in (950, 960):
        issue = parse_issue_name(desk.create_issue("anna", "WAZAA", "More", f"Part of {desk.plan}"))
        desk.act(acts.OpenPull("anna", issue.repo, "More", f"Closes #{issue.number}", number, {"NEWS": f"{number}\n"}))
    desk.settle()

    [stopping] = [row for row in desk.ask(ListMerge(desk.plan)).pulls if row.will_stop]
    desk.merge()

    assert stopping.item == "gerivdb/WAZAA#960"
    assert "has a conflict with WAZAA#950 in `NEWS`. That one goes first." in stopping.note
    assert sorted(desk.list_merged()) == [*PULLS, "WAZAA#950"]
