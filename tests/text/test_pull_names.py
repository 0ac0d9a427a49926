"""Tests of finding the issue that a pull request works on from its title or its branch name."""

import pytest

from bot.basics.vocabulary import UserId
from bot.orchestrator.inputs.name_lookup import get_thread_grammar
from bot.record.observed import AppIdentitySeen
from bot.state.model import State
from bot.text.pull_names import find_issue_number_in_branch, find_issues_in_title

GRAMMAR = get_thread_grammar(State(), AppIdentitySeen("ecos", UserId(1), "github.com"), None)


def claimed_by(title: str) -> list[int]:
    return [mention.number for mention in find_issues_in_title(title, GRAMMAR)]


@pytest.mark.parametrize(
    "title",
    [
        "Round totals (#3)",
        "Let users log in (#3)",
        "#3: round totals",
        "[#3] Round totals",
        "fix(#3): round totals",
        "Fix #3",
        "Issue 3: round totals",
        "Rounding for acme/shop#3",
        "Part 2 of issue #3",
        "Remove the workaround (#3)",
        "Round totals (#3), after #4 and #5",
        "Follow-up to #4, fixes #3",
        "Correction de l'issue #3",
        "Arrondir les totaux (ticket #3)",
    ],
)
def test_pull_request_title_naming_an_issue_counts_as_work_on_that_issue(title: str) -> None:
    assert claimed_by(title) == [3]


@pytest.mark.parametrize(
    "title",
    [
        "Revert #3",
        'Revert "Round totals (#3)"',
        "Round taxes, follow-up to #3",
        "Round taxes (#3 follow-up)",
        "Round taxes (needs #3)",
        "Round taxes (depends on #3, #4)",
        "Unblocks #3",
        "Prepare for #3",
        "Fix a crash caused by #3",
        "Round taxes (see also #3)",
        "Round taxes (does not fix #3)",
        "Suite de #3",
        "Arrondir les taxes (nécessite l'issue #3)",
        "Annule #3",
        "Use the colour `#333`",
    ],
)
def test_pull_request_title_merely_citing_an_issue_does_not_count_as_work_on_it(title: str) -> None:
    assert claimed_by(title) == []


@pytest.mark.parametrize(
    ("branch", "number"),
    [
        ("12-totals", 12),
        ("fix/12-python-3", 12),
        ("mira/issue12", 12),
        ("totals_12", 12),
        ("phase-2/#12-totals", 12),
        ("release/1.2.0", 0),
        ("mira-patch-1", 0),
        ("revert-12-totals", 0),
        ("oauth2", 0),
        ("feat/utf-8-issue-12", 12),
        ("2026-01-03-fix-12", 12),
        ("mira/2026-01-03/12-totals", 12),
        ("12-fix-404", 12),
    ],
)
def test_first_plausible_issue_number_is_extracted_from_branch_name(branch: str, number: int) -> None:
    assert find_issue_number_in_branch(branch) == number
