"""Decides what follows when an issue's work leaves its pull request, or returns. This module does no IO."""

from collections.abc import Iterator

from bot.features.claims.facts import ClaimEnded, End
from bot.features.runs import joint_rules
from bot.features.runs.joint_facts import MemberLeft
from bot.features.runs.removals.facts import WorkRemoved
from bot.orchestrator.inputs.situation import Situation
from bot.record.kind import Fact
from bot.state.feature_tables.attempts import is_claimed_by_runner
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS, has_state, list_pull_members
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork, is_work_removed
from bot.state.model import State
from bot.vocabulary import IssueId, ItemState


def decide_work_removal(
    issue: IssueId, pull: IssueId, situation: Situation, commits: tuple[str, ...] = ()
) -> Iterator[Fact]:
    """Yield the facts that take ``issue`` out of ``pull``, and have all that may build on it tested again.

    Call it once the branch has lost the work, in a decision that reads :func:`list_items_for_removal`.
    There are no facts if the issue is out already. While it stays open, it waits for a person.
    """
    state = situation.known
    if is_work_removed(issue, pull, state):
        return
    members = list_pull_members(pull, state)
    member = members.pop(issue, None)
    yield WorkRemoved(issue, RemovedWork(pull, member, commits))
    if is_claimed_by_runner(issue, state):
        yield ClaimEnded(issue, End.REMOVED)
    if member:
        cause = str(situation.cause)
        yield from joint_rules.request_tests_of_dependents(issue, pull, cause, state, situation.now)
        if members and has_state(pull, ItemState.OPEN, state):
            yield joint_rules.build_retest_request(pull, cause, state, situation.now)
    yield MemberLeft(issue)


def list_items_for_removal(issue: IssueId, pull: IssueId, state: State) -> set[IssueId]:
    """Return the items that a decision must read to take ``issue`` out of ``pull``, or to bring it back."""
    removed = REMOVED_WORK.of(state).get(issue)
    member = JOINT_RUN_MEMBERS.of(state).get(issue) or (removed.member if removed else None)
    return {issue, pull, *(joint_rules.list_joint_run_items(member.plan, state) if member else ())}
