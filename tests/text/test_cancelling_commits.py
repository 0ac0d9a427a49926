"""A review shows no separate diffs for a commit and its revert."""

from bot.text.issue_commits import BranchCommit, find_cancelling_commits


def test_dropped_work_and_its_revert_cancel_each_other_but_not_a_redo():
    commits = [
        BranchCommit("work", "Round\n\nEcos-Issue: 5"),
        BranchCommit("drop", "Revert\n\nEcos-Dropped: 5"),
        BranchCommit("redo", "Round\n\nEcos-Issue: 5"),
    ]
    assert find_cancelling_commits(commits) == {"work", "drop"}
