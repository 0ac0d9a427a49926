"""Decides what becomes of a push whose attempt fails or disappears afterwards. This module does no IO.

A runner announces each push. If its work then shows up in a pull request, ecos records what the end of the
attempt would have recorded. Until then the issue is free, and the next attempt publishes it without an agent.
"""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, ItemState
from bot.features.agents.claims.of_repairs import rules as repairs
from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.features.agents.repairs.tracking import record_pull_maker
from bot.features.agents.runs import shared_run_rules
from bot.features.agents.runs.bookings.limits import has_running_attempt
from bot.features.agents.runs.facts import EndCalled
from bot.features.agents.runs.pin_facts import UndeliveredResultChanged, deliver_result
from bot.features.agents.runs.push_facts import (
    PendingPushChanged,
    PushAbandoned,
    PushCalled,
    PushCompleted,
    PushedWorkFound,
)
from bot.features.agents.runs.shared_run_facts import MemberChanged
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.clients import PUBLISHING_FAULTS, AgentAttemptEnding
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.state.feature_tables.accounts import PROFILES_PLACEHOLDER_ITEM, find_booking
from bot.state.feature_tables.attempts import AGENT_RUNS, Run
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.claims import CLAIMS, find_closing_pull
from bot.state.feature_tables.pending_pushes import PENDING_PUSHES, PendingPush
from bot.state.feature_tables.pull_tests import UNDELIVERED_RESULTS
from bot.state.feature_tables.pushed_commits import PushedCommit
from bot.state.feature_tables.repairs import get_repair_state
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, has_state, list_run_members
from bot.state.keys import make_item_key
from bot.state.model import State

_PUSH_ENDINGS = PUBLISHING_FAULTS | {AgentAttemptEnding.VANISHED}
"""The endings after which the work of a runner that announces no pushes may be on GitHub."""


def find_pull_for_pending_push(issue: IssueId, state: State) -> IssueId | None:
    """Return the pull request that may have the work of an attempt at ``issue`` which has ended without naming one."""
    push = PENDING_PUSHES.of(state).get(issue)
    if push is None or has_running_attempt(issue, state):
        return None
    if push.repaired_pull:
        return push.repaired_pull
    pull = find_closing_pull(issue, state)
    if pull is None and push.member:
        # The plan's pull request may have been merged before its description named the issue.
        pulls = (member.pull for member in list_run_members(push.member.plan, state).values())
        in_repo = (other for other in pulls if other and other.repo == issue.repo)
        return max((other for other in in_repo if has_state(other, ItemState.MERGED, state)), default=None)
    return pull.id if pull and pull.id.repo == issue.repo else None


def is_push_abandoned(issue: IssueId, state: State) -> bool:
    """Return whether nothing will complete a push for ``issue``, since the issue and its attempts have ended."""
    return not (has_state(issue, ItemState.OPEN, state) or has_running_attempt(issue, state))


def decide_push(inbound: Inbound, situation: Situation) -> Decision:
    """Record the announcement of a push, complete the push, or forget it."""
    state = situation.known
    match inbound:
        case PushCalled():
            return Decision((*_decide_announcement(inbound, state), TerminalCommandAnswered(())))
        case PushedWorkFound():
            return Decision(_decide_completion(inbound, situation))
        case PushAbandoned(issue) if is_push_abandoned(issue, state):
            return Decision((PendingPushChanged(issue, None), UndeliveredResultChanged(issue, None)))
        case _:
            return EMPTY_DECISION


def _decide_announcement(call: PushCalled, state: State) -> Iterator[Fact]:
    booking = find_booking(call.profile, call.token, state)
    if booking is None or booking.item != call.item:
        return
    yield PendingPushChanged(call.item, _build_push(call.profile, booking, call.pushed, state))
    if call.result:
        yield UndeliveredResultChanged(call.item, call.result)


def _build_push(profile: str, booking: AttemptBooking, pushed: PushedCommit | None, state: State) -> PendingPush:
    claim = CLAIMS.of(state).get(booking.item)
    repaired_pull = claim.pull if claim and booking.is_repair else None
    return PendingPush(
        profile=profile,
        runner=booking.runner,
        token=booking.token,
        pushed=pushed,
        member=SHARED_RUN_MEMBERS.of(state).get(booking.item),
        repaired_pull=repaired_pull,
        repaired_causes=get_repair_state(repaired_pull, state).handed if repaired_pull else (),
    )


def has_announced_push(booking: AttemptBooking, state: State) -> bool:
    push = PENDING_PUSHES.of(state).get(booking.item)
    return push is not None and push.token == booking.token


def decide_push_at_attempt_end(call: EndCalled, booking: AttemptBooking, state: State) -> Iterator[Fact]:
    """Yield the fact that forgets the push of an attempt that has succeeded, or notes one that was not announced."""
    issue = booking.item
    if issue in PENDING_PUSHES.of(state):
        if call.ending is AgentAttemptEnding.PULL_REQUEST:
            yield PendingPushChanged(issue, None)
    elif call.ending in _PUSH_ENDINGS and not booking.is_repair:
        yield PendingPushChanged(issue, _build_push(call.profile, booking, None, state))


def _decide_completion(found: PushedWorkFound, situation: Situation) -> tuple[Fact, ...]:
    """Return the facts that the attempt's own report of its pull request would have led to."""
    issue = found.item
    state = situation.known
    push = PENDING_PUSHES.of(state).get(issue)
    if push is None or push.token != found.token or has_running_attempt(issue, state):
        return ()
    facts: tuple[Fact, ...] = (PushCompleted(issue, push, found.pull), PendingPushChanged(issue, None))
    # Each step may write the repair record of the pull request, so each must see the one before.
    for decide_step in (_resolve_repair, _record_maker, _restore_membership, _deliver_work):
        facts += tuple(decide_step(found, push, situation.with_facts_applied(facts)))
    return facts


def _resolve_repair(found: PushedWorkFound, push: PendingPush, situation: Situation) -> Iterator[Fact]:
    if not (push.repaired_pull and has_state(found.pull, ItemState.OPEN, situation.known)):
        return
    repair = get_repair_state(found.pull, situation.known)
    # The failure of the attempt may have taken this repair out of the count.
    counted_repairs = AGENT_RUNS.of(situation.known).get(found.item, Run(situation.now)).used.repairs
    repair = replace(repair, handed=push.repaired_causes, attempts=counted_repairs)
    facts: tuple[Fact, ...] = (RepairNoted(found.pull, repair),)
    if push.pushed and push.pushed.broke_off:
        facts += repairs.keep_requests_open(found.pull, situation.with_facts_applied(facts).known)
    yield repairs.resolve_handed_causes(found.pull, situation.with_facts_applied(facts).known)


def _record_maker(found: PushedWorkFound, push: PendingPush, situation: Situation) -> Iterator[Fact]:
    return record_pull_maker(found.pull, situation.known)


def _restore_membership(found: PushedWorkFound, push: PendingPush, situation: Situation) -> Iterator[Fact]:
    """Yield the fact that puts the issue back into its shared run, as one whose attempt is about to end."""
    member = push.member
    if member is None or push.repaired_pull:
        return
    # While the issue was out of the run, nothing noted new commits of what it builds on.
    graph = shared_run_rules.map_needed_repositories(member.plan, situation.known)
    needs_retest = bool(member.needs or graph[found.item.repo])
    yield MemberChanged(found.item, replace(member, needs_retest=needs_retest))


def _deliver_work(found: PushedWorkFound, push: PendingPush, situation: Situation) -> Iterator[Fact]:
    """Yield the facts that store the summary and the test result, and let the issue join its plan's pull request."""
    state = situation.known
    pushed = push.pushed if found.has_commit else None
    call = EndCalled(
        item=found.item,
        profile=push.profile,
        token=push.token,
        ending=AgentAttemptEnding.PULL_REQUEST,
        branch=found.branch,
        pushed=pushed and replace(pushed, pull=found.pull),
    )
    yield from shared_run_rules.decide_member_end(call, found.item, found.pull, state, situation.now)
    if result := UNDELIVERED_RESULTS.of(state).get(found.item):
        yield from deliver_result(found.item, found.pull, result, state)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if not isinstance(inbound, PushCalled | PushedWorkFound | PushAbandoned):
        return
    items = {PROFILES_PLACEHOLDER_ITEM, inbound.item}
    if (claim := CLAIMS.of(state).get(inbound.item)) and claim.pull:
        items.add(claim.pull)
    if isinstance(inbound, PushedWorkFound):
        items.add(inbound.pull)
        if (push := PENDING_PUSHES.of(state).get(inbound.item)) and push.member:
            items.update(push.member.needs, shared_run_rules.list_shared_run_items(push.member.plan, state))
    yield from map(make_item_key, sorted(items))


NEEDS = DecisionNeeds(_list_read_keys)
