"""The calls of version 0.3.0 for jobs, beside those of today's runners, and what that version left in the log."""

import pytest
from msgspec.structs import replace

from bot.features.agents.runs.plan_review.facts import PlanReviewReported
from bot.features.agents.runs.released.arguments import ListChores, OfferMergeTests, TakePlanReview
from bot.record.clients import AgentAttemptEnding
from bot.record.merge_tests import RepositoryPattern
from bot.runner_api.drops import DropIssue, ReportRevert
from bot.runner_api.jobs import OfferedProfile, OfferedReviewer, ReportJob, TakeJob
from bot.runner_api.runs import End, Enroll, ProfileLimits
from bot.state.feature_tables.attempts import list_job_bookings
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReviewStage
from tests.features.agents.claims.harness import MINUTE, build_grant
from tests.features.agents.runs.joint_harness import API, JointHarness
from tests.features.agents.runs.plan_review_harness import PlanHarness
from tests.features.agents.runs.run_harness import PROFILE

pytestmark = pytest.mark.slow


class RevertHarness(JointHarness):
    """A joint run with one dropped issue, whose revert waits for a runner."""

    def __init__(self):
        super().__init__()
        self.join(self.job())
        self.settle()
        self.ask(DropIssue(self.issue, confirm=True))
        self.settle()

    def take_with_lease(self, profile=PROFILE):
        return self.ask(TakeJob(runner="new", profiles=(OfferedProfile(name=profile, kinds=("revert",)),))).job

    def list_released_reverts(self):
        return self.ask(ListChores(PROFILE)).reverts

    def report_released_revert(self):
        return self.ask(ReportRevert(PROFILE, self.issue, "a" * 40, "out"))


@pytest.mark.guard
def test_released_runner_gets_no_job_that_is_leased_or_belongs_to_another_agent():
    harness = RevertHarness()
    token = build_grant("ada")
    assert harness.list_released_reverts()
    assert not harness.run(harness.request(token, ListChores(PROFILE))).reverts
    assert not harness.run(harness.request(token, ReportRevert(PROFILE, harness.issue, "a" * 40, "out")))

    assert harness.take_with_lease()

    assert not harness.list_released_reverts()
    assert not harness.report_released_revert()
    harness.wait(2 * MINUTE)
    assert harness.list_released_reverts()
    assert harness.report_released_revert()
    assert not harness.report_released_revert()


@pytest.mark.parametrize("profile", [PROFILE, ""], ids=["runner", "command"])
def test_released_runner_leaves_a_new_job_to_a_connected_runner_until_that_has_failed(profile):
    harness = JointHarness()
    harness.join(harness.job())
    harness.settle()
    request = TakeJob(runner="new", profiles=(OfferedProfile(name=PROFILE, kinds=("revert",)),))
    harness.ask(DropIssue(harness.issue, confirm=True))
    assert harness.ask(request).job is None
    while harness.is_open(harness.issue):
        harness.wait(100)
    harness.wait(3_000)

    assert not harness.ask(ListChores(profile)).reverts
    job = harness.ask(request).job
    harness.ask(ReportJob(lease=job.lease, is_last=True, fault="The disk is full."))
    assert harness.ask(ListChores(profile)).reverts


def test_other_profile_gets_the_job_of_a_released_runner_only_when_that_has_stopped_asking():
    harness = RevertHarness()
    harness.ask(Enroll("other"))
    harness.ask(OfferMergeTests(PROFILE, "old", (RepositoryPattern("*", has_tests=True),), has_wrapper=False))

    for _ in range(10):
        assert harness.list_released_reverts()
        harness.wait(5_000)
        assert harness.take_with_lease("other") is None

    harness.wait(MINUTE // 2)
    assert harness.take_with_lease("other")


def test_released_runner_reverts_its_own_work_on_a_branch_that_another_profile_began():
    harness = JointHarness()
    second = harness.add(API)
    harness.settle()
    pull = harness.join(harness.job())
    harness.settle()
    harness.ask(Enroll("other"))
    job = harness.ask(replace(harness.build_next_request(), profile="other")).job
    harness.join(job, reports=False)
    harness.ask(End("other", job.token, AgentAttemptEnding.PULL_REQUEST, pull_request=harness.get_item_id(pull).number))
    harness.settle()
    for issue in (harness.issue, second):
        harness.ask(DropIssue(issue, confirm=True))
        harness.settle()

    assert not harness.ask(ReportRevert(PROFILE, second, "a" * 40, "out"))
    assert harness.ask(ReportRevert(PROFILE, harness.issue, "a" * 40, "out"))
    assert harness.ask(ListChores("other")).reverts
    assert harness.ask(ReportRevert("other", second, "a" * 40, "out"))


def test_review_of_a_plan_waits_for_the_released_runner_that_has_done_the_work():
    harness = PlanHarness()
    harness.ask(Enroll("other"))
    harness.do_plan()
    assert harness.ask_for_review().job is None
    harness.wait(10_000)
    reviewer = OfferedReviewer("other", ProfileLimits(), has_wrapper=True)
    profile = OfferedProfile(name="other", kinds=("plan_review",), reviewer=reviewer)

    assert harness.ask(TakeJob(runner="new", profiles=(profile,), stays=False)).job is None
    assert harness.ask_for_review().job


def test_repeated_call_for_the_review_of_a_plan_gets_the_same_review():
    harness = PlanHarness()
    harness.do_plan()
    job = harness.take()
    request = TakePlanReview(profile=PROFILE, name=harness.review_name, reviewer=PROFILE, limits=ProfileLimits())

    assert harness.ask(request).job == job
    harness.crash_and_restart()
    harness.settle()
    assert harness.ask(request).job == job
    assert harness.run(harness.request(build_grant("ada"), request)).job is None


@pytest.mark.parametrize(
    ("stage", "last_stage"),
    [(PlanReviewStage.RUNNING, PlanReviewStage.FAILED), (PlanReviewStage.DONE, PlanReviewStage.DONE)],
)
def test_undecided_report_of_a_plans_review_is_charged_once_with_its_cost(stage, last_stage):
    harness = PlanHarness()
    harness.do_plan()
    harness.take()

    call = PlanReviewReported(PROFILE, harness.review_name, stage, time=9_000, cost=750_000)
    harness.run(harness.log_calls.submit_and_await_decision(call))
    harness.wait(5 * MINUTE)

    review = PLAN_REVIEWS.of(harness.state)[harness.get_item_id(harness.plan)]
    assert (review.stage, review.total.cost) == (last_stage, 750_000)
    assert not list_job_bookings(harness.state)
