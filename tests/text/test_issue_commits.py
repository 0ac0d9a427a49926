"""The messages of a branch's commits say which issues have work on it."""

import pytest

from bot.text.issue_commits import BranchCommit, disarm_closing_words, find_issue_commits, make_subject_distinct

WORK = "Index\n\nEcos-Issue: 3"
REPAIR = "Repair: Index\n\nEcos-Issue: 3"
DROP = "Revert it\n\nEcos-Dropped: 3"


def revert(position, subject="No"):
    return f"{subject}\n\nThis reverts commit {str(position) * 40}."


@pytest.mark.parametrize(
    ("messages", "in_effect"),
    [
        ([WORK, REPAIR], "01"),
        ([WORK, revert(0)], ""),
        ([WORK, revert(0), revert(1)], "0"),
        ([WORK, REPAIR, revert(1)], "0"),
        ([WORK, REPAIR, revert(0)], ""),
        ([WORK, revert(0), WORK], "2"),
        ([WORK, REPAIR, DROP], ""),
        ([WORK, REPAIR, DROP, revert(2)], "01"),
        ([WORK, revert(9)], "0"),
        ([WORK, 'Revert "Index"'], "0"),
        ([WORK, revert(9, 'Revert "Index"')], ""),
        ([WORK, revert(9, 'Revert "Index"'), revert(8, 'Reapply "Index"')], "0"),
        ([f"{WORK}\r\n\r\nSquashed with more"], "0"),
        ([WORK, "Ecos-Dropped: 3\n\nEcos-Issue: 4"], "0"),
    ],
)
def test_issue_has_the_commits_that_no_revert_in_effect_undoes(messages, in_effect):
    commits = [BranchCommit(str(position) * 40, text) for position, text in enumerate(messages)]
    assert "".join(sha[0] for sha in find_issue_commits(commits).get(3, ())) == in_effect


def test_rebased_revert_finds_its_issue_although_agents_chose_one_subject():
    commits = []
    for issue in (1, 2, 3):
        commits.append(BranchCommit(str(issue), f"{make_subject_distinct('Round', commits)}\n\nEcos-Issue: {issue}"))
    assert [*find_issue_commits([*commits, BranchCommit("4", revert(9, 'Revert "Round"'))])] == [2, 3]


@pytest.mark.parametrize(
    ("message", "disarmed"),
    [
        ("Fixes #2, and closes acme/api#31", "Fixes ＃2, and closes acme/api＃31"),
        ("RESOLVED: GH-2", "RESOLVED: GH‑2"),
        ("fix:#2", "fix:＃2"),
        ("fix https://github.com/acme/api/pull/2", "fix https：//github.com/acme/api/pull／2"),
        ("Fix the prefix #2 of @cache", "Fix the prefix #2 of @cache"),
    ],
)
def test_only_references_after_a_closing_keyword_are_disarmed(message, disarmed):
    assert disarm_closing_words(message) == disarmed
