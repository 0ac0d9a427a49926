"""An answer that cannot change is asked for only once in a while."""

from copy import replace

import pytest

from bot.basics.vocabulary import HOUR
from bot.github.port import Call, GitHubAnswer, NoAnswer
from bot.orchestrator.runtime.lasting_answers import LastingAnswers

CALL = Call(1, "GET", "/repos/acme/api/contents/docs", (("ref", "a" * 40),), is_lasting=True)


@pytest.mark.parametrize(("status", "is_kept"), [(200, True), (404, True), (403, False), (502, False), (None, False)])
def test_only_a_clear_answer_is_kept_and_only_for_an_hour_and_its_own_installation(status, is_kept):
    answers = LastingAnswers()
    outcome = GitHubAnswer(status, {}, {}) if status else NoAnswer("timeout", sent=True)
    answers.remember(CALL, outcome, 0)

    assert answers.find_answer(CALL, HOUR - 1) == (outcome if is_kept else None)
    assert answers.find_answer(CALL, HOUR) is None
    assert answers.find_answer(replace(CALL, installation=2), 1) is None


def test_answer_that_may_change_is_not_kept():
    answers = LastingAnswers()
    call = replace(CALL, is_lasting=False)
    answers.remember(call, GitHubAnswer(200, {}, {}), 0)
    assert answers.find_answer(call, 1) is None
