"""Logs that no runner takes a test for which nothing should wait: that of a head, or the check of a merge's files."""

from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from bot.basics.vocabulary import HOUR, Instant, IssueId
from bot.features.agents.runs.head_tests.check import is_check_pending
from bot.features.agents.runs.head_tests.scheduling import describe_head_job, list_due_pulls
from bot.features.agents.runs.merge_test_facts import MergeTestCalled
from bot.features.pulls.merging.testing.testers import describe_test_job, map_due_tests
from bot.orchestrator.jobs.board import CHECK_INTERVAL, JobBoard
from bot.orchestrator.jobs.job import Job
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import ItemRefreshSweepDue
from bot.record.payload import Received
from bot.state.feature_tables.merge_tests import (
    HEAD_TEST_REQUESTS,
    MERGE_TESTS,
    MergedFiles,
    MergeTest,
    MergeTestOutcome,
    find_fault_since,
)
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.model import State

CHECKS_FOR_HEAD = 12
"""In how many checks in a row the test of a head must have found no runner. One may be starting."""
CHECKS_FOR_FILES = 2
"""The same for the files of a merge. ``ecos merge`` connects its own runner only after its request."""
MAX_WAIT_FOR_RESULT = HOUR
"""After this time, a test that no runner is working on counts as untaken, whoever is connected."""


class _AwaitedTest(NamedTuple):
    pull: IssueId
    head: str
    job: Job | None
    since: Instant
    max_checks: int

    def is_untaken(self, board: JobBoard, now: Instant) -> bool:
        if self.job is None or board.explain_wait(self.job):
            return True
        return now - self.since > MAX_WAIT_FOR_RESULT and board.find_lease(self.job.subject) is None


def _list_awaited_tests(state: State) -> Iterator[_AwaitedTest]:
    of_merges = map_due_tests(state)
    for pull, (request, requested, test_request) in of_merges.items():
        if (owner := requested.announced_test.file_checker) and not find_fault_since(pull, request.entry, state):
            job = describe_test_job(pull, owner, state, [other for other, _ in test_request.heads[:-1]])
            yield _AwaitedTest(pull, requested.head, job, request.at, CHECKS_FOR_FILES)
    for pull in list_due_pulls(state):
        ordered = HEAD_TEST_REQUESTS.of(state)[pull]
        if not find_fault_since(pull, ordered.entry, state):
            head_job = describe_head_job(pull, ordered.head, state)
            yield _AwaitedTest(pull, ordered.head, head_job, ordered.at, CHECKS_FOR_HEAD)


class UntakenTestWatcher(FeatureWorker):
    """The background worker that looks at the board regularly while such a test waits. It asks GitHub nothing."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(HEAD_TEST_REQUESTS.of)
        context.watch_state(MERGE_REQUESTS.of, changed)
        context.watch_state(MERGE_TESTS.of, changed)
        context.watch_state(lambda state: state.policy, changed)
        context.watch_state(lambda state: state.head_commits, changed)
        was_on = True
        misses = Counter[tuple[IssueId, Instant]]()
        next_check = context.now
        while True:
            is_on = context.state.policy.test_pull_requests
            if was_on and not is_on:
                await self._end_pending_checks()
            was_on = is_on
            awaited = [*_list_awaited_tests(context.state)]
            if awaited and context.now >= next_check:
                next_check = Instant(context.now + CHECK_INTERVAL)
                untaken = [test for test in awaited if test.is_untaken(context.job_board, context.now)]
                misses = Counter({(test.pull, test.since): misses[test.pull, test.since] + 1 for test in untaken})
                for test in untaken:
                    if misses[test.pull, test.since] >= test.max_checks and not context.is_upgrading:
                        await self._log_lack_of_runner(test)
            await changed.wait(next_check if awaited else None)

    async def _end_pending_checks(self) -> None:
        state = self._context.state
        for pull in sorted(pull for pull in HEAD_TEST_REQUESTS.of(state) if is_check_pending(pull, state)):
            cause = f"tests-off:{pull.repo}/{pull.number}@{state.applied_index}"
            await self._context.propose(Received(ItemRefreshSweepDue((pull,))), cause)

    async def _log_lack_of_runner(self, awaited: _AwaitedTest) -> None:
        context = self._context
        pull = awaited.pull
        test = MergeTest(MergeTestOutcome.FAULT, (MergedFiles(pull.repo, (awaited.head,)),), lacks_runner=True)
        cause = f"untaken-test:{pull.repo}/{pull.number}@{context.state.applied_index}"
        await context.propose(Received(MergeTestCalled(pull, test)), cause)
        await context.wait_for_decision(cause)
