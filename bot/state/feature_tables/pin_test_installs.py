"""Says which test install of its pins counts for a pull request, and whether another is due.

A test install is part of each test of a merge that has unmerged libraries.
The first such test runs before anybody asks to merge.
"""

from collections.abc import Iterable

from bot.basics.vocabulary import IssueId, ItemState, PinStage
from bot.record.pins import PinTestInstall
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.branches import find_base
from bot.state.feature_tables.merge_tests import MergeTest, MergeTestOutcome, list_finished_tests
from bot.state.feature_tables.merges import is_awaiting_merge
from bot.state.feature_tables.pull_tests import (
    find_pin_stage,
    get_pull_tests,
    list_unmerged_libraries,
    list_unmoved_pins,
)
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from bot.state.feature_tables.repairs import RepairReason
from bot.state.model import State

_STAGES_WITH_TEST_INSTALL = (PinStage.UNMERGED, PinStage.RELEASE, PinStage.FAULT)
MAX_FAILURES_PER_HEADS = 2
"""A repair may find nothing to change. The test install then gets a second chance, and then waits for a request."""


def find_last_test_install(pull: IssueId, head: str, state: State) -> PinTestInstall | None:
    """Return the newest test install of the pins that ``head`` has yet to move. A failure counts only for its
    own commits.
    """
    if not list_unmoved_pins(pull, head, state):
        return None
    current = _list_current_tests(pull, head, state)
    for test in reversed(list_finished_tests(pull, state)):
        if test.test_install and (test in current or not test.test_install.has_failed):
            return test.test_install
    return None


def list_tried_heads(pull: IssueId, head: str, state: State) -> tuple[tuple[IssueId, str], ...]:
    """List the open pull requests that stood in, and last ``pull``, each with its commit."""
    needed = {
        other for unmerged_library in list_unmerged_libraries(pull, head, state) for other in unmerged_library.pulls
    }
    unmerged = (other for other in sorted(needed) if other not in state.items or state.items[other].is_open_pull)
    return (*((other, state.head_commits.get(other, "")) for other in unmerged), (pull, head))


def select_off_base_pulls(pulls: Iterable[IssueId], state: State) -> tuple[IssueId, ...]:
    """Select those of ``pulls`` that go into the default branch, although the policy names a base there."""
    return tuple(pull for pull in pulls if find_configured_base(state, pull.repo) and find_base(pull, state) == "")


def has_test_install_on_other_branch(test: MergeTest, libraries: Iterable[IssueId], state: State) -> bool:
    """Return whether one of the pull requests ``libraries`` has got another base since the test install of ``test``.

    Both branches may have the same files, but a pin that asks for one of them cannot move to the other.
    """
    tested_repos = {files.repo for files in test.files[1:]}
    tested = {pull for pull in libraries if pull.repo in tested_repos}
    off_base = select_off_base_pulls(tested, state)
    return test.test_install is not None and {*off_base} != tested.intersection(test.off_base_pulls)


def is_test_install_due(pull: IssueId, state: State) -> bool:
    """Return whether the newest commits of ``pull`` and its libraries lack a test install. A merge asks for its own."""
    head = state.head_commits.get(pull, "")
    if not head or find_pin_stage(pull, head, state) not in _STAGES_WITH_TEST_INSTALL or is_awaiting_merge(pull, state):
        return False
    if get_pull_tests(pull, state).results[-1].only_in_workspace:
        return False
    needed = (
        state.items.get(other)
        for unmerged_library in list_unmerged_libraries(pull, head, state)
        for other in unmerged_library.pulls
    )
    if any(item and item.state is ItemState.CLOSED for item in needed) or _awaits_retest(pull, state):
        return False
    outcomes = [test.outcome for test in _list_current_tests(pull, head, state)]
    return len(outcomes) < MAX_FAILURES_PER_HEADS and {*outcomes} <= {MergeTestOutcome.FAILED}


def awaits_repair_of_pins(pull: IssueId, head: str, state: State) -> bool:
    """Return whether the test install of ``head`` has failed, and its repair has not ended."""
    test_install = find_last_test_install(pull, head, state)
    return test_install is not None and test_install.has_failed and _awaits_retest(pull, state)


def has_failed_with_pins(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` awaits a repair, and its last test install or the real move of its pins has failed."""
    test_installs = [test.test_install for test in list_finished_tests(pull, state) if test.test_install]
    has_move_failed = find_pin_stage(pull, state.head_commits.get(pull, ""), state) is PinStage.FAILS
    return _awaits_retest(pull, state) and (
        has_move_failed or any(test_install.has_failed for test_install in test_installs[-1:])
    )


def _awaits_retest(pull: IssueId, state: State) -> bool:
    return any(request.flaw is RepairReason.DEPENDENCY_CHANGED for request in list_open_repair_requests(pull, state))


def _list_current_tests(pull: IssueId, head: str, state: State) -> list[MergeTest]:
    """List the tests that had ``head``, and each library's pull request with its newest commit and its base."""
    heads = list_tried_heads(pull, head, state)
    return [
        test
        for test in list_finished_tests(pull, state)
        if all(commit in files.commits for files in test.files for other, commit in heads if other.repo == files.repo)
        if not has_test_install_on_other_branch(test, (other for other, _ in heads), state)
    ]
