"""Decides what follows when an issue's work leaves its pull request, or returns. This module does no IO."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, ItemState
from bot.features.agents.claims.facts import ClaimEnded, End
from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.features.agents.runs import shared_run_rules
from bot.features.agents.runs.removals.facts import BranchRead, BranchWorkSeen, ReopeningDue, WorkRemoved
from bot.features.agents.runs.shared_run_facts import MemberChanged, MemberLeft, WorkRestored
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.branch_work import LostWork
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.state.feature_tables.attempts import is_claimed_by_runner
from bot.state.feature_tables.branch_inspections import list_delivered_work
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork, is_work_removed
from bot.state.feature_tables.repairs import get_repair_state
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, has_state, list_pull_members
from bot.state.keys import make_item_key
from bot.state.model import State


def decide_branch_work(inbound: Inbound, situation: Situation) -> Decision:
    """Bring the issues of a pull request in step with what its branch has."""
    if not isinstance(inbound, BranchWorkSeen):
        return EMPTY_DECISION
    pull = inbound.item
    if inbound.work.delivered != list_delivered_work(pull, situation.known):
        return EMPTY_DECISION  # A runner has pushed meanwhile, so the branch is read again.
    facts: tuple[Fact, ...] = (BranchRead(pull, inbound.work.inspection),)
    for lost in inbound.work.lost:
        facts += tuple(_decide_loss(lost, pull, situation.with_facts_applied(facts)))
    for issue in inbound.work.kept:
        if is_work_removed(issue, pull, situation.known):
            facts += tuple(_decide_return(issue, pull, situation.with_facts_applied(facts)))
    return Decision(facts)


def _decide_loss(lost: LostWork, pull: IssueId, situation: Situation) -> Iterator[Fact]:
    removed = REMOVED_WORK.of(situation.known).get(lost.issue)
    if removed is None or removed.pull != pull:
        yield from decide_work_removal(lost.issue, pull, situation, lost.commits)
    elif removed.commits != lost.commits:
        yield WorkRemoved(lost.issue, replace(removed, commits=lost.commits))


def _decide_return(issue: IssueId, pull: IssueId, situation: Situation) -> Iterator[Fact]:
    """Yield the facts that put ``issue`` back into ``pull``. If it has begun anew, it joins through that attempt."""
    yield WorkRestored(issue, pull)
    member = REMOVED_WORK.of(situation.known)[issue].member
    if member and issue not in SHARED_RUN_MEMBERS.of(situation.known):
        rejoined = MemberChanged(issue, member)
        yield rejoined
        state = situation.with_facts_applied((rejoined,)).known
        cause = str(situation.cause)
        yield from shared_run_rules.request_tests_of_dependents(issue, pull, cause, state, situation.now)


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
    repair = get_repair_state(pull, state)
    other_requests = tuple(request for request in repair.requests if request.issue != issue)
    if other_requests != repair.requests:
        withdrawn = RepairNoted(pull, replace(repair, requests=other_requests))
        yield withdrawn
        state = situation.with_facts_applied((withdrawn,)).known
    if member:
        cause = str(situation.cause)
        yield from shared_run_rules.request_tests_of_dependents(issue, pull, cause, state, situation.now)
        if members and has_state(pull, ItemState.OPEN, state):
            yield shared_run_rules.build_retest_request(pull, cause, state, situation.now)
    yield MemberLeft(issue)


def list_items_for_removal(issue: IssueId, pull: IssueId, state: State) -> set[IssueId]:
    """Return the items that a decision must read to take ``issue`` out of ``pull``, or to bring it back."""
    removed = REMOVED_WORK.of(state).get(issue)
    member = SHARED_RUN_MEMBERS.of(state).get(issue) or (removed.member if removed else None)
    return {issue, pull, *(shared_run_rules.list_shared_run_items(member.plan, state) if member else ())}


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    items = set[IssueId]()
    if isinstance(inbound, BranchWorkSeen):
        for work in (*inbound.work.delivered, *list_delivered_work(inbound.item, state)):
            items |= list_items_for_removal(work.issue, inbound.item, state)
    elif isinstance(inbound, ReopeningDue) and (removed := REMOVED_WORK.of(state).get(inbound.item)):
        items = {inbound.item, removed.pull, *find_closing_items(inbound.item, state)}
    return map(make_item_key, sorted(items))


NEEDS = DecisionNeeds(_list_read_keys)
