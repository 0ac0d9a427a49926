"""Which work is reviewed, which mend is pushed, and which review is published with it."""

import asyncio
from copy import replace

import pytest

from bot.record.draft import CrewFault
from bot.record.proof import ModelReview, ReviewFailure
from bot.runner import meter
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.reviewing.review_run import ReviewRun
from bot.runner.folder import SavedAttempt
from bot.runner.saved_reviews import SavedReviews, WorkBeforeFix
from bot.runner_api.reviews import BeginReview, ReportReview, ReviewAllowance
from tests.runner.scripted.repository import TOKEN

pytestmark = pytest.mark.anyio
OBJECTS = f"- exited OBJECTION: {TOKEN}"


@pytest.fixture(autouse=True)
def add_reviewer(attempt):
    attempt.repository.configure(reviewer_profile=AgentLaunchProfile("judge"))


def describe_review(result):
    review = result.delivered.proof.review
    return "fails" if review.failure else "".join(finding.text for finding in review.findings)


@pytest.mark.parametrize("turn", [0, 1])
@pytest.mark.parametrize(
    ("mends", "reviews", "pushed", "published"),
    [
        ((), [""], "work", ""),
        (("mend",), ["first", ""], "mend", ""),
        (("mend",), ["first", "second"], "mend", "second"),
        (("mend",), ["first", "fails"], "mend", "fails"),
        ((OBJECTS,), ["first", "second"], "work", "second"),
        ((OBJECTS,), ["first", "fails"], "work", "first"),
        *(((mend,), ["first"], "work", "first") for mend in ("-", "base", "red", "secret", "mend crashed")),
        (("unwanted",), ["first", ""], "work", "first"),
    ],
)
async def test_only_a_finished_and_passing_mend_is_pushed_and_always_with_the_review_of_its_files(
    attempt, repository, *, turn, mends, reviews, pushed, published
):
    repository.runs = {"red": "+a -b"}
    attempt.reviews = [*reviews]

    result = await attempt.run("work", *mends, repair_number=turn)

    assert (attempt.workspace.pushes, describe_review(result), attempt.reviews) == ([pushed], published, [])
    assert result.delivered.proof.review.objection == ("***" if OBJECTS in mends else "")
    assert attempt.files.read_saved_attempt().before_mend is None


@pytest.mark.parametrize(("turn", "text", "published"), [(0, "text", ""), (1, "text", "fails"), (0, "older", "fails")])
async def test_saved_review_holds_only_for_its_turn_and_its_text_of_the_issue(attempt, turn, text, published):
    attempt.files.save_attempt(SavedAttempt(reviews=SavedReviews(turn, text, ModelReview("judge"), tree="work")))
    attempt.reviews = ["fails"]
    assert describe_review(await attempt.run("work")) == published


@pytest.mark.parametrize(("has_finished", "pushed"), [(True, "mend"), (False, "work")])
async def test_restarted_runner_takes_back_a_half_done_mend(attempt, has_finished, pushed):
    record = attempt.workspace.record
    before = WorkBeforeFix(replace(record, commit="work"), "", has_finished)
    attempt.files.save_attempt(SavedAttempt(10, "judge", before_mend=before))
    record.commit = "mend"
    attempt.reviews = [""]

    await attempt.run()

    assert attempt.workspace.pushes == [pushed]


async def test_reviewer_does_not_start_without_an_allowance(attempt):
    attempt.answers[BeginReview] = ReviewAllowance(fault=CrewFault.AGENT_LIMIT)
    assert (await attempt.run("work")).delivered.proof.review.failure is ReviewFailure.LIMIT


async def test_reviewer_is_stopped_when_the_bot_says_so_and_its_cost_is_reported(attempt, monkeypatch):
    async def review_slowly(*_):
        await asyncio.sleep(5)
        return ModelReview("judge")

    monkeypatch.setattr(meter, "REPORT_INTERVAL_SECONDS", 0)
    monkeypatch.setattr(ReviewRun, "run", review_slowly)
    attempt.answers[ReportReview] = False

    assert describe_review(await attempt.run("work")) == "fails"
    assert [row.is_last for row in attempt.requests if isinstance(row, ReportReview)] == [False, True]
