"""The pure rules of a revert: which commits a rebase has made, and in which sequence repositories go."""

import pytest

from bot.features.agents.reverts.merged_change import count_replayed_commits
from bot.features.agents.reverts.reverted_work import sort_users_first


@pytest.mark.parametrize(
    ("own", "base", "count"),
    [
        ("abc", "cbaxy", 3),
        ("abc", "cax", 2),
        ("abc", "xcba", 0),
        ("aa", "aaaa", 2),
        ("ab", "bax", 2),
        ("ab", "ab", 1),
        ("", "ab", 0),
    ],
)
def test_replayed_commits_are_the_newest_that_repeat_the_messages_in_their_sequence(own, base, count):
    assert count_replayed_commits(own, base) == count


@pytest.mark.parametrize(
    ("uses", "users"),
    [
        ([], {1: (), 2: (), 3: ()}),
        ([(3, 2), (2, 1)], {3: (), 2: (3,), 1: (2,)}),
        ([(2, 1), (1, 2)], {2: (), 3: (), 1: (2,)}),
        ([(1, 1), (9, 2), (2, 9)], {1: (), 2: (), 3: ()}),
    ],
)
def test_users_come_before_their_libraries_and_the_first_use_of_a_cycle_wins(uses, users):
    assert [*sort_users_first([1, 2, 3], uses).items()] == [*users.items()]
