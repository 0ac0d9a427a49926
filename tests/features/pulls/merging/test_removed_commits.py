"""A pull request is not merged with a commit that a forced push has removed from its base."""

import asyncio

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import DAY, Language
from bot.features.pulls.merging.remote.removed_commits import judge_removed_commits
from bot.features.pulls.merging.request.candidate import WAIT_FOR_GITHUB
from bot.features.pulls.merging.texts import lay_out_note
from tests.features.pulls.merging.canned_harness import HEAD, TIP, CannedDesk, format_time
from tests.features.pulls.merging.judge_harness import LIB, NOW, list_rows, stop

BROUGHT = f"lib/compare/{TIP}...{HEAD}"
REMOVED = "lib/compare/after...before"
SHARED = f"lib/compare/{HEAD}...before"


def compare(*commits, total=0, at=NOW):
    """Return a comparison. Each of ``commits`` is a line with its id and those of its parents."""
    text = {"message": "", "committer": {"date": format_time(at)}}
    rows = [
        {"sha": sha, "commit": text, "parents": [{"sha": parent} for parent in parents]}
        for sha, *parents in map(str.split, commits)
    ]
    return {"total_commits": total or len(rows), "commits": rows}


def part_at(commit):
    return {"merge_base_commit": {"sha": commit}}


def make_desk(answers):
    push = {"before": "before", "after": "after", "timestamp": format_time(NOW)}
    return CannedDesk(answers={"lib/activity": [push], REMOVED: compare("a root", "b a", "before b"), **answers})


def stop_with_merges(*commits):
    return stop("refused", "removed-commit-and-merges", names=["main", *commits])


STOP = stop("refused", "removed-commit", names=["main", "b"])
WITH_REMOVED = compare("a root", "b a", "work b")
BRANCHES = {
    "no forced push": ({"lib/activity": []}, None),
    "began after the push": ({BROUGHT: compare("work after")}, None),
    "began on a removed commit": ({BROUGHT: WITH_REMOVED}, STOP),
    "base has them again": ({BROUGHT: compare("work b")}, None),
    "base was merged in": ({BROUGHT: compare("a root", "work root", "merge work a")}, stop_with_merges("a")),
    "two removed branches": (
        {BROUGHT: compare("a root", "b root", "merge a b"), REMOVED: compare("a root", "b root")},
        stop_with_merges("a", "b"),
    ),
    "push is older than all commits": ({BROUGHT: compare("work after", at=NOW + 2 * DAY), REMOVED: 500}, None),
    "clock was ahead": ({BROUGHT: compare("a root", "b a", at=NOW + DAY)}, STOP),
    "removed commits are cut": (
        {BROUGHT: WITH_REMOVED, REMOVED: compare("before x", total=300), SHARED: part_at("b")},
        STOP,
    ),
    "own commits are cut": ({BROUGHT: compare("work x", total=300), SHARED: part_at("b")}, stop_with_merges("b")),
    "cut, and the base has what they share": (
        {BROUGHT: compare("work x", total=300), SHARED: part_at("root"), f"lib/compare/{TIP}...root": part_at("root")},
        None,
    ),
    "whole history was replaced": ({BROUGHT: WITH_REMOVED, REMOVED: 404, SHARED: part_at("b")}, STOP),
    "head is not shown yet": ({}, WAIT_FOR_GITHUB),
}


def judge(desk, base="main"):
    return asyncio.run(judge_removed_commits(HEAD, base, desk.remote))


@pytest.mark.parametrize(("answers", "halt"), **list_rows(BRANCHES))
def test_branch_stops_only_if_it_would_bring_back_a_removed_commit(answers, halt):
    assert judge(make_desk(answers)) == halt


def test_worker_stops_for_a_removed_commit():
    assert make_desk({BROUGHT: WITH_REMOVED}).judge() == STOP


def test_nothing_merges_while_github_fails_to_list_forced_pushes():
    with pytest.raises(Outage):
        make_desk({"lib/activity": 500}).judge()


@pytest.mark.parametrize("language", Language)
def test_command_in_the_message_quotes_the_name_of_the_base(language):
    note = stop("refused", "removed-commit", names=["$(x)", "b"]).note
    assert "`git rebase --onto 'origin/$(x)' b`" in lay_out_note(note, LIB, CannedDesk().audience, language)


@pytest.mark.parametrize("language", Language)
def test_message_has_no_command_that_would_keep_one_of_two_removed_branches(language):
    assert "`git" not in lay_out_note(stop_with_merges("a", "b").note, LIB, CannedDesk().audience, language)
