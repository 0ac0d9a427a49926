"""Plays the calls with which a runner has a plan reviewed."""

from itertools import count

from bot.basics.vocabulary import Language
from bot.features.agents.runs.plan_review.report import describe_plan_review
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.plain import from_plain, to_plain
from bot.record.proof import CommitProof, ModelReview, ReviewObjection
from bot.runner_api import runs
from bot.runner_api.jobs import OfferedProfile, OfferedReviewer, ReportJob, TakeJob
from bot.runner_api.plan_reviews import PlanReviewJob
from tests.features.agents.runs.joint_harness import JointHarness
from tests.features.agents.runs.review_harness import begin_review, report_review
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.awareness.needs_harness import view
from tests.runner_calls import EVERYBODY

FINDING = ReviewObjection("Nothing stores the cards.", "WAZAA/1.py:1")


class PlanHarness(JointHarness):
    def __init__(self, **more):
        super().__init__(**more)
        self.runner_names = (f"reviewer-{number}" for number in count())

    def do_issue(self):
        job = self.job()
        begin_review(self, job, dollars=0)
        report_review(self, job, 60, 0)
        return self.join(job)

    def add_dropped_issue(self):
        """A plan of one issue gets no review."""
        self.act_and_settle(acts.CloseIssue, "anna", self.part(), False)

    def do_plan(self):
        self.add_dropped_issue()
        return self.do_issue()

    def push_reviewed_work(self, review=ModelReview(PROFILE)):
        """Do the next attempt, and report the commit that GitHub has, with its ``review``."""
        job = self.job()
        pull = self.join(job, reports=False)
        self.settle()
        commit = self.state.head_commits[self.get_item_id(pull)]
        work = runs.PushedWork(branch=job.joint.branch, commit=commit, proof=CommitProof(review=review))
        self.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=int(pull.partition("#")[2]), delivered=work)
        self.settle()
        return pull

    def ask_for_review(self, *, has_wrapper=False):
        """Ask as a new runner does that is about to end. The lease of a review is kept for ``report``."""
        reviewer = OfferedReviewer(PROFILE, runs.ProfileLimits(), has_wrapper)
        profile = OfferedProfile(name=PROFILE, works_for=EVERYBODY, kinds=("plan_review",), reviewer=reviewer)
        runner = next(self.runner_names)
        result = self.ask(TakeJob(runner=runner, profiles=(profile,), stays=False))
        if result.job:
            self.leased_review = result.job
        else:
            self.ask(TakeJob(runner=runner, stays=False))
        return result

    def take(self, **fields):
        self.settle()
        leased = self.ask_for_review(**fields).job
        return leased and from_plain(PlanReviewJob, leased.order.content)

    def report(self, review=ModelReview(PROFILE, findings=(FINDING,)), dollars=0.25, seconds=120):
        """End the review with ``review``, or with None report its use. Return whether it may go on."""
        report = ReportJob(
            lease=self.leased_review.lease,
            result=to_plain(review),
            seconds=seconds,
            dollars=dollars,
            is_last=review is not None,
        )
        return self.ask(report).may_go_on

    def describe(self, language=Language.ENGLISH):
        return describe_plan_review(self.get_item_id(self.plan), view(self), language)
