"""Closing the issue of a stuck script or copy ends its pull request, unless that has anything else."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.agents.claims.of_repairs.facts import ConflictSeen
from bot.features.agents.runs.drops.given_up import may_close_with_issue
from bot.features.pulls.merging.request.repair_advice import may_offer_repair
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from tests.features.agents.runs.batch_harness import BatchHarness

pytestmark = [pytest.mark.slow, pytest.mark.guard]
ISSUE, PULL = "shop-0#1", "shop-0#50"
SHOP = RepoName("gerivdb", "shop-0")


class Script(BatchHarness):
    """A script has opened ``PULL`` for ``ISSUE``."""

    def __init__(self, **more):
        super().__init__(1, **more)
        self.approve()
        job = self.job()
        self.act(acts.OpenPull("anna", SHOP, "Policy", "Closes #1", 50, {"a": "1"}, head=job.joint.branch))
        self.settle()
        self.pull = self.get_item_id(PULL)
        work = runs.PushedWork(branch=job.joint.branch, commit=self.state.head_commits[self.pull])
        self.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=50, delivered=work)
        self.settle()

    def find_conflict(self):
        self.run(self.log_calls.submit_and_await_decision(ConflictSeen(self.pull, self.state.head_commits[self.pull])))

    def ask_person(self):
        self.find_conflict()
        self.end(self.job(), AgentAttemptEnding.REFUSED)
        self.settle()

    def close_issue(self, **more):
        self.act(acts.CloseIssue("anna", SHOP, 1, **more))
        self.settle()

    def push_as_person(self):
        self.act(acts.Push("anna", SHOP, 50, {"mine": "1"}))


@pytest.mark.parametrize("completed", [True, False])
def test_closing_the_issue_after_its_question_closes_the_pull_request(completed):
    harness = Script()
    harness.ask_person()
    assert not may_offer_repair(harness.pull, harness.state)
    assert not may_close_with_issue(harness.pull, harness.get_item_id(ISSUE), harness.state)
    harness.close_issue(completed=completed)

    assert not harness.is_open(PULL)


def test_closing_the_issue_before_its_repair_closes_the_pull_request_once():
    harness = Script()
    harness.find_conflict()
    harness.close_issue()
    assert not harness.is_open(PULL)

    harness.act_and_settle(acts.ReopenIssue, "anna", PULL)
    harness.crash_and_restart()
    harness.tell("I still want it.", ISSUE)
    assert harness.is_open(PULL)


def test_pull_request_that_is_in_order_stays_open():
    harness = Script()
    harness.close_issue()

    assert harness.is_open(PULL)


def test_pull_request_of_an_agent_stays_open():
    harness = Script(is_script=False)
    harness.find_conflict()
    harness.close_issue()

    assert harness.is_open(PULL)


def test_pull_request_with_a_persons_commit_stays_open():
    harness = Script()
    harness.push_as_person()
    harness.settle()
    harness.find_conflict()
    harness.close_issue()

    assert harness.is_open(PULL)


def test_pull_request_stays_open_after_a_push_that_ecos_has_not_heard_of():
    harness = Script()
    harness.ask_person()
    harness.world.faults = FaultSchedule(drop_next=10)
    harness.push_as_person()
    harness.world.faults = FaultSchedule()
    harness.close_issue()

    assert harness.is_open(PULL)


def test_pull_request_that_closes_another_issue_stays_open():
    harness = Script()
    harness.ask_person()
    other = harness.create_issue("anna", "shop-0", "Mine")
    harness.act(acts.EditIssue("anna", SHOP, 50, body=f"Closes #1\nCloses #{other.partition('#')[2]}"))
    harness.settle()
    harness.close_issue()

    assert harness.is_open(PULL)
