"""Lists the tests of pull requests that a push or a person has requested, and takes a person's request."""

from collections.abc import Iterator

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.consent.facts import ConsentCalled
from bot.features.agents.runs.head_tests.arguments import AskForHeadTest
from bot.features.agents.runs.head_tests.asking import fetch_head_to_test
from bot.features.agents.runs.head_tests.requests import HeadTestAsked
from bot.features.agents.runs.head_tests.scheduling import (
    HEAD_TEST_KIND,
    describe_head_job,
    find_readiness,
    list_due_pulls,
)
from bot.features.agents.runs.service.jobs.merge_tests import MergeTestJobs, build_test_job
from bot.features.pulls.merging.testing.testers import choose_merge_test
from bot.findings.foreign_commits import is_head_test_due
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView
from bot.runner_api.merge_tests import MergeTestJob
from bot.state.feature_tables.branches import find_base
from bot.state.feature_tables.consent import find_request_wait
from bot.state.feature_tables.merge_tests import HEAD_TEST_REQUESTS, MergeTest, find_head_test_request
from bot.state.feature_tables.merges import MergeTestRequest, RequestedPull
from bot.state.feature_tables.pin_test_installs import list_tried_heads
from bot.state.feature_tables.standing_back import is_standing_back
from bot.work.requests import list_test_requests


class HeadTestJobs(MergeTestJobs):
    """The tests of merges for a ``HeadTestRequest``."""

    name = HEAD_TEST_KIND

    def list_jobs(self, view: JobView) -> Iterator[Job]:
        state = view.state
        for pull in list_due_pulls(state):
            test_request = HEAD_TEST_REQUESTS.of(state)[pull]
            readiness = find_readiness(pull, test_request, state, view.now)
            if readiness and (job := describe_head_job(pull, test_request.head, state)):
                asked = (test_request.by, test_request.at) if test_request.by else None
                yield replace(job, requests=tuple(list_test_requests(pull, state, asked)), readiness=readiness)

    async def build_input(self, caller: Caller, lease: Lease) -> MergeTestJob | None:
        state = caller.state
        pull = lease.item
        test_request = find_head_test_request(pull, state)
        if test_request is None or not self.is_wanted(caller, lease):
            return None
        announced_test = choose_merge_test(pull, test_request.head, state, is_trusted=True)
        merge_test_request = MergeTestRequest(list_tried_heads(pull, test_request.head, state), test_request.entry)
        job = build_test_job(
            RequestedPull(pull, test_request.head, "", announced_test=announced_test),
            merge_test_request,
            test_request.entry,
            caller,
        )
        return replace(job, is_asked=test_request.is_asked)

    def mark_test(self, test: MergeTest, pull: IssueId, caller: Caller) -> MergeTest:
        return replace(test, unrequested_at=caller.ports.now(), base=find_base(pull, caller.state))

    def is_wanted(self, caller: Caller, lease: Lease) -> bool:
        is_newest = lease.job.version == caller.state.head_commits.get(lease.item)
        return is_newest and is_head_test_due(lease.item, caller.state)


async def ask_for_head_test(calls: Calls, caller: Caller, arguments: AskForHeadTest) -> bool:
    """Order the test that a pull request's verdict lacks if a runner is there, and return whether one will come.

    Raises Outage and UserMistake.
    """
    pull = caller.resolve_item(arguments.item)
    ports = caller.ports
    if pull not in caller.state.items or is_standing_back(caller.state):
        return False
    job = describe_head_job(pull, caller.state.head_commits.get(pull, ""), caller.state)
    if job is None or ports.job_board.explain_wait(job):
        return False
    if seen := await fetch_head_to_test(pull, caller.state, ports.history.get_text, ports.github.send):
        await calls.submit_and_await_decision(HeadTestAsked(pull, seen))
    if is_head_test_due(pull, calls.replica.state) or find_request_wait(pull, calls.replica.state):
        await calls.submit_and_await_decision(ConsentCalled(pull, DASHBOARD_OPERATOR, is_for_tests=True))
    return is_head_test_due(pull, calls.replica.state)
