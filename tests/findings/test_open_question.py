"""An agent's open question is one warning, and hides no other."""

import pytest

from bot.features.pulls.merging.request.arguments import ListMerge
from bot.findings.kinds import FindingKind
from tests.dashboard.visitor import Visitor
from tests.findings import cases
from tests.findings.harness import WEAKENED, Night
from tests.findings.surfaces import has_review_in_comment, read_markdown

pytestmark = pytest.mark.slow


def test_question_of_an_issue_without_a_pull_request_is_one_warning():
    night = cases.start_night(FindingKind.MISSING)
    cases.ask(night, cases.QUESTION)

    (warning,) = night.ask(ListMerge(night.plan)).warnings

    assert "has a question" in warning.note
    assert "none of the pull requests to merge" in warning.note
    assert "would leave out 1 issue" in Visitor(night, "anna").html(night.path)


def test_question_of_an_issue_in_a_pull_request_leaves_out_no_issue():
    night = cases.start_night(FindingKind.QUESTION)

    assert "would leave out" not in Visitor(night, "anna").html(night.path)


def test_comment_of_a_plan_that_waits_for_an_answer_has_the_other_warnings():
    night = Night()
    night.comment_and_settle("anna", night.plan, "/ecos track")
    night.push(WEAKENED)
    cases.fail_build(night)
    cases.ask(night, cases.QUESTION)
    cases.pass_build(night)
    night.comment_and_settle("anna", night.pull, "Weigh in kilograms.")

    comment = read_markdown(night.list_roll_up_texts(night.plan)[-1])

    assert not has_review_in_comment(night)
    assert "test_vat" in comment
    assert "a comment by anna that nobody has answered" in comment
    assert comment.count("has a question") == 1
