"""Of the results of another CI on the default branch, that of the newest commit counts."""

from itertools import permutations

import pytest

from bot.features.pulls.ci.base_comparison import rank_run
from bot.features.pulls.ci.commit_sequence import list_own_commits, place_on_default_branch
from bot.github.files.comparison import ComparedCommit
from bot.github.objects import parse_shape
from bot.record.snapshots import RunKind, RunSnapshot

COMMITS = ["skipped", "fix", "broken"]


def make_status(number, commit):
    return RunSnapshot(number, 1, number, 1, commit, False, False, False, at=number, kind=RunKind.STATUS)


@pytest.mark.parametrize("commits", sorted({*permutations(["fix", "fix", "broken", "of a merged branch"])}))
def test_last_result_of_the_newest_commit_counts_in_each_order(commits):
    runs = [make_status(number, commit) for number, commit in enumerate(commits, 1)]
    for arrivals in permutations(runs):
        stored = None
        for run in arrivals:
            placed = place_on_default_branch(run, stored, COMMITS)
            if placed.on_default and (stored is None or rank_run(placed) > rank_run(stored)):
                stored = placed
        assert stored.id == max(run.id for run in runs if run.commit == "fix")


def test_commits_of_a_merged_branch_were_never_the_tip():
    parents = {"merge": ["main", "work"], "work": ["first"], "main": ["first"], "first": []}
    listed = [
        {"sha": sha, "commit": {"message": ""}, "parents": [{"sha": parent} for parent in own]}
        for sha, own in parents.items()
    ]
    assert list_own_commits(parse_shape(listed, list[ComparedCommit], "commits")) == ["merge", "main", "first"]
