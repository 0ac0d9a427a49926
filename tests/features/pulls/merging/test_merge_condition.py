"""No view says that a pull request can merge without saying that it must wait first."""

import pytest

from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.features.pulls.merging.predicting.prediction_texts import describe_merge_condition
from bot.features.pulls.merging.request.prediction_data import HaltedPull, MergePrediction
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage
from tests.features.pulls.merging.desk import MergeHarness
from tests.findings.surfaces import Surface, read_terminal

PULL, OTHER = IssueId(RepoId(1), 1), IssueId(RepoId(1), 2)


@pytest.mark.parametrize(
    ("pull", "cause", "words"),
    [
        (PULL, MergeCause.CHECKS_MISSING, "once the checks pass"),
        (PULL, MergeCause.BRANCH_PENDING, "once the waits below are over"),
        (PULL, MergeCause.TURN, ""),
        (OTHER, MergeCause.CHECKS_MISSING, ""),
    ],
)
def test_condition_names_the_wait_of_a_pull_request_that_can_merge(pull, cause, words):
    prediction = MergePrediction((PULL, OTHER), (), (HaltedPull(pull, MergeStage.WAITING, MergeNote(cause)),))

    assert describe_merge_condition([PULL], prediction, Language.ENGLISH) == words


@pytest.mark.slow
def test_terminal_and_comment_say_that_the_checks_must_pass_first():
    desk = MergeHarness()
    assert "can merge." in read_terminal(desk)[Surface.PLAN_SUMMARY]
    desk.start_checks()
    desk.settle()

    desk.comment("anna", desk.plan, "/ecos plan")
    desk.settle()

    assert "can merge once the checks pass." in read_terminal(desk)[Surface.PLAN_SUMMARY]
    assert "can merge in this order, once the checks pass:" in desk.read_thread(desk.plan)
