"""Tests of reading what a pull request says that it reverts."""

import pytest

from bot.text.relations import build_grammar_settings
from bot.text.reverts import find_reverted_number_in_branch, find_reverted_pulls, unwrap_revert_title

GRAMMAR = build_grammar_settings()


def read(title="Bring the old basket back", description="", branch="work"):
    mentions = find_reverted_pulls(title, description, find_reverted_number_in_branch(branch), GRAMMAR)
    return [mention.number for mention in mentions]


@pytest.mark.parametrize(
    "description",
    [
        "Reverts noor/shop#2",
        "Reverts noor/shop#2\r\n\r\nIt is not ready, and #5 might replace it.",
        "The basket was stale. This reverts #2.",
        "This PR reverts https://github.com/noor/shop/pull/2 because it does not work.",
        "This reverts PR #2, which broke #5.",
        "Revert #2",
        "Reverting #2 for now",
        "**Reverts:** #2",
        "## Summary\n- Reverts the changes from #2",
        "This is a revert of #2.",
        "This reverts commit 3adde72bc992 (#2).",
        'Reverts "Do not cache" (#2)',
        "Fixes #9 by reverting #2.",
        "Fixes #9 and reverts #2",
        "Part of #1. Reverts #2.",
        "Rolls back #2.",
        "Annule la PR #2.",
    ],
)
def test_description_that_states_a_revert_names_the_pull_request(description):
    assert read(description=description) == [2]


@pytest.mark.parametrize(
    "description",
    [
        "This does not revert #2.",
        "This doesn't revert #2.",
        "Partially reverts #2",
        "This partly reverts #2.",
        "Reverts #2 partially.",
        "Reverts #2 (in part)",
        "Reverts part of #2",
        "Reverts #2, except for the tests.",
        "Reverts #2's change of the timeout.",
        "Reverts #2 on Windows",
        "Reverts the workaround from #2.",
        "This is a partial revert of #2.",
        "If it breaks, revert #2.",
        "Faster.\n\n## Rollback\nRevert #2",
        "- [ ] Revert #2",
        "We could fix that by reverting #2.",
        "Reverting #2 did not help.",
        "Reverting #2, however, did not help.",
        "Follows #5, which reverts #2.",
        "#5 fixes the crash and reverts #2.",
        "It was reverted in #2.",
        "Reverts #2?",
        "> Reverts #2",
        "`Reverts #2`",
        "<!-- Reverts #2 -->",
        "~~Reverts #2~~",
        "N'annule pas #2.",
    ],
)
def test_description_that_denies_limits_or_only_considers_a_revert_names_nothing(description):
    assert read(description=description) == []


def test_description_may_name_several_pull_requests():
    assert read(description="Reverts #2, #3 and #4.\nReverts #6") == [2, 3, 4, 6]


@pytest.mark.parametrize(
    ("title", "description", "branch", "expected"),
    [
        ("Revert #2", "", "work", [2]),
        ("[shop] fix: revert PR #2 (stale basket)", "", "work", [2]),
        ('Revert "Cache" (#2)', "", "work", [2]),
        ('Revert "Cache (#2)"', "This reverts commit 3adde72.", "work", [2]),
        ('Revert "Merge pull request #2 from noor/cache"', "", "work", [2]),
        ('Revert "Revert "Cache (#2)" (#3)"', "", "work", [3]),
        ('Reapply "Cache (#2)" (#3)', "This reverts commit 3adde72.", "work", [3]),
        ('Reapply "Cache (#2)"', "This reverts commit 3adde72.", "work", []),
        ('Revert "Reapply "Cache (#2)" (#3) (#4)"', "", "work", [4]),
        ('Revert "Cache"', "It was stale.", "revert-2-cache", [2]),
        ('Revert "Cache (#1)"', "", "revert-2-cache", [2]),
        ('Revert "Revert #1"', "Reverts noor/shop#2", "revert-2-revert-1-cache", [2]),
        ('Revert "Partially revert #1"', "Reverts noor/shop#2", "revert-2-partly", [2]),
        ('Revert "Revert "Cache (#2)""', "", "work", []),
        ('Revert "Fix #2"', "", "work", []),
        ('Partially revert "Cache"', "Reverts noor/shop#2", "revert-2-cache", []),
        ('Revert "Cache"', "Partially reverts noor/shop#2", "revert-2-cache", []),
        ('Revert "Cache"', "Reverts noor/shop#2, except for the tests.", "revert-2-cache", []),
        ("Fix the cache", "Better than a revert.", "revert-2-cache", []),
        ("Add a button to revert #2", "", "work", []),
    ],
)
def test_title_and_branch_name_the_pull_request_if_the_description_does_not(title, description, branch, expected):
    assert read(title, description, branch) == expected


@pytest.mark.parametrize(
    ("title", "expected"),
    [
        ("Keep a diary", ("Keep a diary", False)),
        ("Revert the index", ("Revert the index", False)),
        ('Revert "Keep a diary"', ("Keep a diary", True)),
        ('Revert "Keep a diary" (#7)', ("Keep a diary", True)),
        ('Reapply "Keep a diary"', ("Keep a diary", False)),
        ('Revert "Revert "Revert "Keep a diary"""', ("Keep a diary", True)),
        ('Revert "Reapply "Say "hello"""', ('Say "hello"', True)),
        ('Revert "Revert "Keep a di…"', ("Keep a di…", False)),
        ("Retirer « Tenir un journal »", ("Tenir un journal", True)),
        ("Rétablir « Tenir un journal »", ("Tenir un journal", False)),
        ('Revert "A" and add B', ('Revert "A" and add B', False)),
    ],
)
def test_title_of_a_revert_gives_the_title_of_the_work_and_its_direction(title, expected):
    assert unwrap_revert_title(title) == expected
