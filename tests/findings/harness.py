"""A night of a runner's work on a plan, with the proofs that the test chooses."""

import re
from copy import replace

from bot.cli.client.ledger import LedgerView
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.review.builder import describe_review
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import (
    CommitProof,
    EarlierTestsCheck,
    EarlierTestsOutcome,
)
from bot.runner.publishing.description import Report, add_issue_section, update_verdicts
from bot.runner_api import runs
from bot.runner_api.pins import PassedTests
from tests.features.agents.runs.plan_review_harness import PlanHarness
from tests.features.agents.runs.run_harness import PROFILE, WAZAA
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, build_store

SOUND = CommitProof(EarlierTestsCheck(EarlierTestsOutcome.NOT_NEEDED))
WEAKENED = CommitProof(
    EarlierTestsCheck(EarlierTestsOutcome.FAIL, ("test_vat",), ("test_shop.py",)), "Output of test_shop"
)


class Night(PlanHarness):
    """A joint run. ``description`` is what a runner would write from the jobs that it gets."""

    def __init__(self, policy=MERGE_ENABLED_POLICY, **more):
        super().__init__(policy=policy, store=build_store(), **more)
        self.description = ""
        self.path = f"/review/gerivdb/{self.plan.replace('#', '/')}"
        self.merge_path = self.path.replace("review", "merge")

    def push(
        self,
        proof,
        *,
        summary="",
        dies=False,
        leaves_requests_open=False,
        tests=("make",),
        only_in_workspace=False,
        files=None,
    ):
        job = self.job()
        self.pull = self.join(job, reports=False, files=files)
        branch = self.world.store.issues[self.get_item_id(self.pull)].branch
        commit = branch.head
        work = runs.PushedWork(branch=job.joint.branch, commit=commit, summary=summary, tests=tests, proof=proof)
        if dies:
            self.ask(runs.Beat(PROFILE, job.token, pushing=work))
            self.end(job, AgentAttemptEnding.PUSH_FAILED)
        else:
            number = self.get_item_id(self.pull).number
            ending = AgentAttemptEnding.PULL_REQUEST
            passed = PassedTests(commit=commit, base=branch.base, only_in_workspace=True) if only_in_workspace else None
            self.end(job, ending, pull_request=number, delivered=work, broke_off=leaves_requests_open, passed=passed)
        report = Report(profile=PROFILE, summary=summary, tests=[*tests], commit=commit, proof=proof or CommitProof())
        report = replace(report, only_in_workspace=only_in_workspace)
        self.description = update_verdicts(job, report, add_issue_section(self.description, job, report, ""))
        self.settle()
        return commit

    def repair(self, proof, **more):
        self.act(acts.Comment("anna", WAZAA, self.get_item_id(self.pull).number, "/ecos repair"))
        self.settle()
        return self.push(proof, **more)

    def read_review(self):
        audience = LedgerView(self.history, self.state).build_audience()
        return describe_review(self.get_item_id(self.plan), audience, audience.language, NO_LIVE_FACTS)

    def list_verdicts(self):
        """List the verdicts in the order of the issues, once it is sure that the pull request has the same."""
        verdicts = [issue.verdict for issue in self.read_review().pull_requests[0].issues]
        words = [verdict.words for verdict in verdicts]
        assert re.findall("(?m)^## Verdict: (.*)", self.description) == words
        assert all(reason.words in self.description for verdict in verdicts for reason in verdict.reasons)
        return words

    def is_merge_warned(self):
        listing = self.ask(ListMerge(self.plan))
        assert listing.pulls
        return any("earlier tests" in row.note for row in listing.warnings)


def test_repair_that_only_answers_no_request_is_not_shown_as_broken_off():
    night = Night()
    night.push(CommitProof(broke_off=True), leaves_requests_open=True)
    night.repair(SOUND, leaves_requests_open=True)

    (issue,) = night.read_review().pull_requests[0].issues

    assert [delivery.broke_off for delivery in issue.deliveries] == [True, False]
