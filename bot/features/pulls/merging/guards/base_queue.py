"""Lets the pull requests of one base take turns with tests and updates, since each merge outdates the others'. Pure.

A pull request waits only for an earlier one. If that one may be waiting for it too, the wait has the cause ``TURN``,
which holds nothing back. So no two wait for each other.
"""

from collections.abc import Collection, Iterator

from bot.basics.vocabulary import HOUR, IssueId
from bot.features.pulls.merging.guards.check_guard import CHECK_OVERDUE_AFTER
from bot.features.pulls.merging.request.candidate import Halt, MergeCandidate, UpdateBranch
from bot.features.pulls.merging.request.dependencies import select_prerequisites
from bot.state.feature_tables.consent import find_request_wait
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.merge_tests import find_last_test_entry
from bot.state.feature_tables.merges import (
    MERGE_REQUESTS,
    MergeCause,
    MergeNote,
    MergeRequest,
    MergeStage,
    RequestedPull,
)
from bot.state.feature_tables.pull_tests import find_pin_stage

MAX_TURN = HOUR
"""How long a test or a check that does not end holds up the unrelated pull requests of its base."""


def judge_queue(candidate: MergeCandidate, step: Halt | UpdateBranch, related: Collection[IssueId]) -> Halt | None:
    """Return the wait for another merge that would outdate ``step``, which is a test or an update."""
    for request, other in reversed(list(_list_earlier_on_base(candidate))):
        if other.pull not in related:
            if _is_advancing(request, other, candidate):
                return Halt(MergeStage.WAITING, MergeNote(MergeCause.QUEUED, items=(other.pull,)))
        elif request.entry == candidate.request.entry and not _is_needed_in_advance(candidate, step):
            return Halt(MergeStage.WAITING, MergeNote(MergeCause.TURN, items=(other.pull,)))
    return None


def _list_earlier_on_base(candidate: MergeCandidate) -> Iterator[tuple[MergeRequest, RequestedPull]]:
    """Yield the pull requests of all requests that wait for the candidate's base, and were asked for before it."""
    requested = candidate.requested
    requests = MERGE_REQUESTS.of(candidate.audience.state).values()
    for request in sorted(requests, key=lambda request: request.entry):
        for other in request.waiting_pulls:
            if other.pull == requested.pull:
                return
            if (other.pull.repo, other.base) == (requested.pull.repo, requested.base):
                yield request, other


def _is_needed_in_advance(candidate: MergeCandidate, step: Halt | UpdateBranch) -> bool:
    """Return whether related pull requests need ``step`` before their merge: a first test, or that of a dependent."""
    if isinstance(step, UpdateBranch):
        return False
    pull = candidate.requested.pull
    is_first = find_last_test_entry(pull, candidate.audience.state) < candidate.request.entry
    return is_first or bool(select_prerequisites(pull, candidate.list_waiting_ahead(), candidate.audience))


def _is_advancing(request: MergeRequest, other: RequestedPull, candidate: MergeCandidate) -> bool:
    """Return whether ``other`` is on its way to a merge without a person, a release or a later pull request."""
    state = candidate.audience.state
    began = max(request.at, other.ready_at)
    merge_times = (row.at for pull, row in LANDINGS.of(state).items() if pull.repo == other.pull.repo)
    if candidate.now >= max((began, *merge_times)) + MAX_TURN:
        return False
    if other.note is None:
        return find_pin_stage(other.pull, other.head, state) is None
    match other.note.cause:
        case MergeCause.TEST_DUE:  # The runner of another profile may be away.
            is_same_profile = other.announced_test.profile == candidate.requested.announced_test.profile
            return is_same_profile and find_request_wait(other.pull, state) is None
        case MergeCause.CHECKS_MISSING | MergeCause.REQUIRED_CHECKS_OPEN:
            return bool(other.note.running_checks) or candidate.now < began + CHECK_OVERDUE_AFTER
        case cause:
            return cause in (MergeCause.CHECKS_RUNNING, MergeCause.QUEUED)
