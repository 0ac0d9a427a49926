"""Lets a library merge only if its followers have no new failure and no gap that the list did not name.

Its coroutines raise Outage.
"""

from collections.abc import Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import PinStage
from bot.features.pulls.merging.outside.announcing import list_pulls_reaching
from bot.features.pulls.merging.request.candidate import Halt, MergeCandidate
from bot.features.pulls.merging.testing.tested import FilesAfterMerges
from bot.github.pulls import Send
from bot.state.feature_tables.merge_tests import (
    MergeTest,
    MergeTestOutcome,
    find_last_dependent_test_entry,
    list_tests_of_dependent,
)
from bot.state.feature_tables.merges import (
    DependentTestRequest,
    MergeCause,
    MergeNote,
    MergeStage,
    OutsideDependent,
    RequestedPull,
)
from bot.state.feature_tables.pull_tests import find_pin_stage, list_unmerged_libraries
from bot.state.feature_tables.uses import list_uses
from bot.state.model import State
from bot.work.outside_dependents import find_followers


async def judge_dependent_tests(candidate: MergeCandidate, send: Send, base_commit: str) -> Halt | None:
    """Return the wait for the test of a user outside the merge or the stop after all tests, or ``None`` to go on."""
    requested = candidate.requested
    request = candidate.request
    state = candidate.audience.state
    due = [dependent for dependent in requested.outside_users if dependent.tester and not dependent.failed_at]
    if not due or request.skips_tests(requested):
        return None
    if find_pin_stage(requested.pull, requested.head, state) not in (None, PinStage.UNMERGED):
        return None  # Its pins halt the merge, and may bring another head.
    followers = find_followers(requested.pull.repo, list_uses(state))
    stopping = []
    for dependent in due:
        if dependent.repo not in followers:  # It has got a pin since the request, or ecos no longer serves it.
            continue
        reaching = list_pulls_reaching(dependent.repo, requested, request.pulls, state)
        waiting = [other for other in reaching if other.stage is MergeStage.WAITING]
        files = FilesAfterMerges(candidate, waiting, send, base_commit, is_sibling=True)
        test = await _find_current_test(dependent, waiting, files, candidate)
        if test is None:
            test_request = _build_test_request(dependent, reaching, state)
            return Halt(MergeStage.WAITING, MergeNote(MergeCause.TEST_DUE, user_test=test_request))
        if test.outcome is MergeTestOutcome.FAILED:
            stopping.append(replace(dependent, failed_at=test.entry, failures=test.failures, gap=None))
        elif test.gap and not test.gap.is_covered_by(dependent.gap):
            stopping.append(replace(dependent, gap=test.gap))
    note = MergeNote(MergeCause.TEST_FAILED, users=tuple(stopping))
    return Halt(MergeStage.CHECKS_FAILED, note) if stopping else None


async def _find_current_test(
    dependent: OutsideDependent, pulls: Sequence[RequestedPull], files: FilesAfterMerges, candidate: MergeCandidate
) -> MergeTest | None:
    """Find the test since the request in which ``dependent`` had exactly what the merges of ``pulls`` will give."""
    state = candidate.audience.state
    has_unmoved_pins = any(list_unmerged_libraries(requested.pull, requested.head, state) for requested in pulls)
    libraries = {requested.pull.repo for requested in pulls}
    for test in list_tests_of_dependent(dependent.repo, state):
        if test.entry < candidate.request.entry or not libraries <= {row.repo for row in test.files}:
            continue
        if test.gap and test.gap.outcome:  # The runner may not even have got the files.
            return test
        if (has_unmoved_pins or not test.has_unmerged_libraries) and await files.matches(test):
            return test
    return None


def _build_test_request(
    dependent: OutsideDependent, reaching: Sequence[RequestedPull], state: State
) -> DependentTestRequest:
    uses = list_uses(state)
    changed = {requested.pull.repo for requested in reaching}
    downstream = {repo for library in changed for repo in find_followers(library, uses)} - {dependent.repo}
    between = {repo for repo in downstream if dependent.repo in find_followers(repo, uses)}
    return DependentTestRequest(
        user=dependent.repo,
        tester=dependent.tester,
        libraries=tuple(sorted(changed | between)),
        heads=tuple(
            (requested.pull, requested.head) for requested in reaching if requested.stage is MergeStage.WAITING
        ),
        after=find_last_dependent_test_entry(dependent.repo, state),
    )
