"""Whose unmerged commits a run has."""

import pytest

from bot.runner.pushes.ownership import (
    COPY_TRAILER,
    Operator,
    Push,
    UnmergedCommit,
    list_commits_of_others,
    list_commits_without_push,
)

ME, BOB = "me@example.com", "bob@example.com"
OPERATOR = Operator(account=1, addresses={ME})


@pytest.mark.parametrize(
    ("author", "committer", "message", "pushes", "is_of_other"),
    [
        (ME, ME, "", [("first", 1), ("second", 1)], False),
        (ME, ME, "", [], False),
        (ME, "noreply@github.com", "", [("second", 1)], False),
        (ME, ME, "", [("first", 1), ("first", 2), ("merged", 2), ("second", 1)], False),
        (ME, ME, f"Explain {COPY_TRAILER}", [], False),
        (BOB, ME, "", [("second", 1)], True),
        (ME, BOB, "", [("second", 1)], True),
        ("noreply@github.com", "noreply@github.com", "", [], True),
        (ME, ME, "", [("first", 2), ("second", 1)], True),
        (ME, ME, "", [("first", None), ("second", 1)], True),
        (ME, ME, f"Copy it\n\n{COPY_TRAILER}\n", [("second", 1)], True),
    ],
)
def test_commit_below_the_operators_is_anothers_if_they_wrote_amended_or_first_pushed_it(
    author, committer, message, pushes, is_of_other
):
    first = UnmergedCommit("first", ("merged",), author, committer, message)
    second = UnmergedCommit("second", ("first",), ME, ME)

    others = list_commits_of_others([second, first], [Push("merged", *push) for push in pushes], OPERATOR)

    assert others == [first] * is_of_other


def test_push_brings_all_its_new_commits_also_those_below_a_merge():
    hidden = UnmergedCommit("hidden", ("merged",), ME, ME)
    merge = UnmergedCommit("merge", ("hidden", "merged"), ME, ME)

    assert list_commits_of_others([merge, hidden], [Push("merged", "merge", 2)], OPERATOR) == [merge, hidden]


@pytest.mark.parametrize(
    ("moves", "unlisted"),
    [
        ([], ["second", "first"]),
        ([("merged", "first")], ["second"]),
        ([("first", "second")], ["first"]),
        ([("merged", "second")], []),
        ([("merged", "first"), ("first", "second"), ("first", "second")], []),
    ],
)
def test_push_of_the_operator_vouches_only_for_the_commits_that_it_has_brought(moves, unlisted):
    commits = [UnmergedCommit("second", ("first",), ME, ME), UnmergedCommit("first", ("merged",), ME, ME)]

    found = list_commits_without_push(commits, [Push(*move, OPERATOR.account) for move in moves])

    assert [commit.sha for commit in found] == unlisted
