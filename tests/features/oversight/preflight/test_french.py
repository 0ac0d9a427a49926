"""A French preflight quotes a runner's English only after it has said what happened and what to do."""

import pytest

from bot.basics.vocabulary import Language
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.runner_api.preflight.texts import TEXTS, describe_obstacle
from tests.english_words import list_english_lines

DETAIL = "the program `make` is not there"
QUOTATION = f"Détail en anglais : « {DETAIL} »"


@pytest.mark.parametrize(
    "problem",
    [Problem.BROKEN_PROFILE, Problem.NO_SCRIPT, Problem.BROKEN_REVIEWER, Problem.NO_PUSH, Problem.NOT_CHECKED],
)
def test_finding_ends_with_the_quoted_detail(problem):
    text = describe_obstacle(PreflightObstacle(problem, "acme/api", DETAIL), Language.FRENCH)

    assert list_english_lines(text) == []
    assert text.endswith(QUOTATION)


@pytest.mark.parametrize("outcome", ["checks-nothing", "failed", "unproven", "not-run"])
def test_base_test_ends_with_the_quoted_detail(outcome):
    text = TEXTS[Language.FRENCH].base_test(
        outcome=outcome, repository="api", branch="main", detail="x", log="a.log", programs=""
    )

    assert text.endswith("Détail en anglais : « x »")


def test_failed_search_ends_with_the_quoted_fault():
    text = TEXTS[Language.FRENCH].search(stage="failed", profile="kilo", repository="api", fault="x")

    assert text.endswith("Détail en anglais : « x »")
