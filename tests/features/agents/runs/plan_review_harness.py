"""Plays the calls with which a runner has a plan reviewed."""

from itertools import count

from bot.basics.vocabulary import Language
from bot.features.agents.runs.plan_review.report import describe_plan_review
from bot.features.agents.runs.released.arguments import ReportPlanReview, TakePlanReview
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import CommitProof, ModelReview, ReviewObjection
from bot.runner_api import runs
from tests.features.agents.runs.joint_harness import JointHarness
from tests.features.agents.runs.review_harness import begin_review, report_review
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.awareness.needs_harness import view

FINDING = ReviewObjection("Nothing stores the cards.", "WAZAA/1.py:1")


class PlanHarness(JointHarness):
    def __init__(self, **more):
        super().__init__(**more)
        self.names = map(str, count())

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

    def ask_for_review(self, **fields):
        name = next(self.names)
        result = self.ask(
            TakePlanReview(
                profile=PROFILE,
                name=name,
                reviewer=PROFILE,
                limits=runs.ProfileLimits(),
                waits_for_checks=False,
                **fields,
            )
        )
        if result.job:
            self.review_name = name
        return result

    def take(self, **fields):
        self.settle()
        return self.ask_for_review(**fields).job

    def report(self, review=ModelReview(PROFILE, findings=(FINDING,)), dollars=0.25):
        return self.ask(ReportPlanReview(PROFILE, self.review_name, 120, dollars, review))

    def describe(self, language=Language.ENGLISH):
        return describe_plan_review(self.get_item_id(self.plan), view(self), language)
