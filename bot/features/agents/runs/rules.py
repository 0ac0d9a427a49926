"""Decides the calls of runners: to start, renew or end an attempt, and to change limits.

One decision covers the claim, the limits and the attempt together. This module does no IO.
"""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, Index, Instant, IssueId
from bot.features.agents.claims.facts import ClaimEnded, ClaimRenewed, End
from bot.features.agents.claims.hold_facts import QuestionAsked, QuestionPosted
from bot.features.agents.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.agents.claims.messages import WorkRefused
from bot.features.agents.claims.of_repairs import rules as repairs
from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.features.agents.claims.of_repairs.second_run import doubt_failures
from bot.features.agents.claims.rules import evaluate_work_call
from bot.features.agents.repairs import replies
from bot.features.agents.repairs.tracking import record_pull_maker
from bot.features.agents.runs import fallbacks, push_rules, shared_run_rules
from bot.features.agents.runs.bookings.decisions import charge_lost_review
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.bookings.metering import apply_report, compute_charge
from bot.features.agents.runs.facts import (
    AttemptBegun,
    AttemptCharged,
    AttemptEnded,
    AttemptGivenBack,
    AttemptReported,
    BaseCalled,
    BaseTried,
    BeatCalled,
    EndCalled,
    LimitsCalled,
    LimitsChosen,
    RunLeftToPerson,
    StartCalled,
    apply_attempt_end,
    prepare_run,
)
from bot.features.agents.runs.pin_facts import deliver_result
from bot.features.agents.runs.repair_triggers import list_repair_triggers
from bot.features.agents.runs.shared_run_facts import ProofAmended, TogetherCalled
from bot.features.agents.runs.turns.batches import select_deciding_runs
from bot.features.agents.runs.turns.guard import StartGuard
from bot.features.agents.runs.workflows.facts import decide_to_keep_workflows
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Reply
from bot.record.clients import INTERRUPTIONS, NOT_STARTED_ENDINGS, AgentAttemptEnding
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.state.feature_tables.accounts import PROFILES_PLACEHOLDER_ITEM, find_booking
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt, InterventionReason, Run, find_attempt
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.bookings import AttemptBooking, pick_larger_cost
from bot.state.feature_tables.claims import CLAIMS, Claim, ClaimHolder, find_closing_items
from bot.state.feature_tables.repair_causes import list_flaw_names, list_open_repair_requests
from bot.state.feature_tables.repairs import RepairReason
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.work.graph import find_reachable
from bot.work.status import build_work_for_readers

_NEED_BY_ENDING = {
    AgentAttemptEnding.WORKFLOW_FILES: InterventionReason.WORKFLOW_FILES,
    AgentAttemptEnding.FOREIGN_COMMITS: InterventionReason.FOREIGN_COMMITS,
}
"""The endings of an attempt that always need a person, each with the reason that is recorded."""
_POSSIBLE_OUTAGE_ENDINGS = (
    AgentAttemptEnding.NO_CHANGE,
    AgentAttemptEnding.CRASHED,
    AgentAttemptEnding.SILENT,
    AgentAttemptEnding.TESTS_FAILED,
)
"""The endings that an attempt can have when its agent could not work at all.

Failed tests are among them, because the tests can fail on the work of an earlier attempt.
"""


def decide_runner_call(inbound: Inbound, situation: Situation) -> Decision:
    """Decide a runner's call to start, renew or end an attempt, to report on a base branch, or to change limits.

    The answer has no message: the caller reads in the state what became of its call.
    """
    state = situation.known
    now = situation.now
    match inbound:
        case StartCalled():
            decision = decide_attempt_start(inbound, state, now)
        case BeatCalled():
            decision = Decision(_decide_heartbeat(inbound, state, now))
        case EndCalled():
            decision = _decide_attempt_end(inbound, situation) + Decision(
                tuple(_refund_outage_attempts(inbound, state))
            )
        case BaseCalled(profile, runner, repo, failure):
            decision = Decision((BaseTried(profile, runner, repo, failure),))
        case LimitsCalled():
            decision = Decision(decide_limits_change(inbound, state, now))
        case _:
            return EMPTY_DECISION
    return decision + Decision((TerminalCommandAnswered(()),))


def find_booking_claim(booking: AttemptBooking, state: State) -> Claim | None:
    """Return the claim that belongs to a running attempt, or None if that claim has ended or been replaced."""
    claim = CLAIMS.of(state).get(booking.item)
    return claim if claim and claim.token == booking.token else None


def decide_attempt_start(call: StartCalled, state: State, now: Instant) -> Decision:
    """Decide whether a slot may start the attempt that it asks for, and claim the issue if so.

    A refused start gives an empty decision. If the agent run needs a person, the decision posts the question
    instead.
    """
    item = call.item
    profile = call.by.agent
    slot = call.by.instance
    budget = build_budget(profile, state, now, call.declared)
    is_repair = call.pull is not None
    is_slot_busy = any(other.slot == slot for other in budget.account.running)
    if is_slot_busy or budget.find_runner_obstacle(call.runner, item):
        return EMPTY_DECISION
    if profile in call.chain[1:] and not fallbacks.has_free_slot(budget, call.runner):
        return EMPTY_DECISION
    guard = StartGuard(budget, call.runner, call.closed, named_issue=call.plan)
    if guard.find_obstacle(item, call.joint, call.basis, is_repair=is_repair):
        return EMPTY_DECISION
    if not is_repair and not shared_run_rules.is_start_in_chosen_run(item, call.joint, call.basis, state):
        return EMPTY_DECISION
    shares_pull = not shared_run_rules.needs_new_pull(item, call.joint, state)
    claim_call = WorkCalled(item, WorkCallVerb.CLAIM, call.by, lasting=call.lasting, pull=call.pull)
    if isinstance(claim_facts := evaluate_work_call(claim_call, state, now), WorkRefused):
        return EMPTY_DECISION
    run = prepare_run(item, call.pull, state, now).continue_with(profile, call.chain)
    if need := budget.find_need_for_person(run, is_repair=is_repair):
        return _decide_question(call, need, call.by, item)
    number = run.attempts[-1].number + 1 if run.attempts else 1
    repair_reasons = tuple(list_flaw_names(call.pull, state)) if call.pull else ()
    attempt = AgentAttempt(
        number=number,
        profile=profile,
        slot=slot,
        slots=budget.limits["slots"],
        token=Index(0),
        began=now,
        repairs=repair_reasons,
        triggers=list_repair_triggers(call.pull, item, state) if call.pull else (),
    )
    booking = AttemptBooking(
        item=item,
        token=Index(0),
        runner=call.runner,
        slot=slot,
        digest=call.digest,
        lasting=call.lasting,
        seen=now,
        is_repair=is_repair,
    )
    most_time, most_cost = budget.compute_allowance(run)
    booking = replace(booking, most_time=most_time, most_cost=most_cost, declared=call.declared)
    booking = replace(booking, shares_pull=shares_pull)
    begun = AttemptBegun(item, attempt, booking, call.plan, call.skills, call.chain)
    membership_facts = () if is_repair else shared_run_rules.decide_member_start(item, call.joint, call.basis, state)
    return Decision(
        (*(_adapt_repair_fact_to_runner(fact, run, state) for fact in claim_facts), begun, *membership_facts)
    )


def _adapt_repair_fact_to_runner(fact: Fact, run: Run, state: State) -> Fact:
    """Adapt a fact that starts a repair to a runner's attempt, and return any other fact unchanged.

    The repair's count of attempts follows the agent run's count of repairs, which a person's answer resets.
    """
    if not isinstance(fact, RepairNoted) or fact.repair is None:
        return fact
    # A request that outlasted the last repair stays unbound to a commit: ecos may yet learn of that repair's
    # push. The runner itself reports when it has answered.
    requests = tuple(list_open_repair_requests(fact.item, state))
    repair = replace(fact.repair, attempts=run.used.repairs + 1, requests=requests)
    return replace(fact, repair=repair)


def _decide_question(
    call: StartCalled | EndCalled, need: InterventionReason, by: ClaimHolder, item: IssueId
) -> Decision:
    """Return the decision that holds the agent run of ``item`` and posts the call's question to a person.

    The decision is empty if the call has no text for ``need``. In that case the next start asks the question.
    """
    if call.question is None or call.need is not need or call.item != item:
        return EMPTY_DECISION
    foreign_head = call.foreign_head if isinstance(call, EndCalled) else ""
    facts = RunLeftToPerson(item, need), QuestionAsked(item, by, call.question, foreign_head=foreign_head)
    return Decision(facts, (Reply(item, (QuestionPosted(by, call.question),)),))


def apply_heartbeat(call: BeatCalled, booking: AttemptBooking, state: State, now: Instant) -> AttemptBooking:
    """Return ``booking`` updated with the heartbeat's time and cost, and with what the limits allow now."""
    run = AGENT_RUNS.of(state).get(booking.item, Run(now))
    budget = build_budget(call.profile, state, now, booking.declared)
    most_time, most_cost = budget.compute_allowance(run, booking)
    return replace(
        apply_report(booking, call.time, call.cost, now),
        digest=call.digest or booking.digest,
        estimated_cost=call.estimated_cost,
        most_time=most_time,
        most_cost=most_cost,
        earlier_cost=booking.largest_allowance,
    )


def _decide_heartbeat(call: BeatCalled, state: State, now: Instant) -> tuple[Fact, ...]:
    """Return the facts that renew the attempt's claim and record its use, or none if the claim has ended."""
    booking = find_booking(call.profile, call.token, state)
    if booking is None or find_booking_claim(booking, state) is None:
        return ()
    new_booking = apply_heartbeat(call, booking, state, now)
    return ClaimRenewed(booking.item), AttemptReported(booking.item, call.profile, new_booking)


def build_attempt_ended(call: EndCalled, booking: AttemptBooking) -> AttemptEnded:
    """Return the fact that ends an attempt, with the time and cost to charge for it."""
    booking = apply_report(booking, call.time, call.cost, booking.seen)
    was_refused_by_provider = call.ending in (AgentAttemptEnding.SIGN_IN, AgentAttemptEnding.QUOTA)
    charge = compute_charge(call.profile, booking, has_reached_model=not was_refused_by_provider)
    pull = call.pull if call.ending is AgentAttemptEnding.PULL_REQUEST else None
    broke_off = call.broke_off and pull is not None
    return AttemptEnded(
        item=booking.item,
        profile=call.profile,
        token=call.token,
        ending=call.ending,
        time=charge.time,
        cost=charge.cost,
        estimated=charge.estimated,
        pull=pull,
        broke_off=broke_off,
        set_up_fault=call.set_up_fault,
        reply=call.reply,
    )


def decide_late_charge(call: EndCalled, state: State) -> tuple[Fact, ...]:
    """Return the fact that records a cost that was reported after its attempt had ended, if it changes anything.

    The reported cost replaces an estimate, or an earlier report that was smaller.
    """
    attempt = find_attempt(AGENT_RUNS.of(state).get(call.item), call.profile, call.token)
    if attempt is None or attempt.ending is None or call.cost is None:
        return ()
    if not attempt.estimated and pick_larger_cost(call.cost, attempt.cost) == attempt.cost:
        return ()
    return (AttemptCharged(call.item, call.profile, call.token, call.cost),)


def find_need_after_attempt(
    ended: AttemptEnded, booking: AttemptBooking, state: State, now: Instant
) -> InterventionReason | None:
    """Return why the agent run needs a person once this attempt has ended, or None if it does not."""
    run = AGENT_RUNS.of(state).get(ended.item)
    if run is None or find_booking_claim(booking, state) is None:
        return None
    if ended.ending in (AgentAttemptEnding.PULL_REQUEST, *NOT_STARTED_ENDINGS, *INTERRUPTIONS):
        return None
    if ended.ending is AgentAttemptEnding.REPLIED:  # If other causes are left, the next start asks.
        return None
    if _doubt_failures(ended, state, now):  # If they fail again, the next start asks.
        return None
    budget = build_budget(ended.profile, state, now, booking.declared)
    run = apply_attempt_end(run, ended, booking.is_repair, now)
    need = _NEED_BY_ENDING.get(ended.ending) or budget.find_need_for_person(run, is_repair=booking.is_repair)
    if need in fallbacks.USED_UP_LIMITS and fallbacks.has_fallback(booking, state, now):
        return None  # If the fallback cannot take over after all, the next start asks.
    return need


def _doubt_failures(ended: AttemptEnded, state: State, now: Instant) -> tuple[Fact, ...]:
    """Return the facts that have the failed checks run once more, if the attempt was a repair that changed nothing."""
    return doubt_failures(ended.item, state, now) if ended.ending is AgentAttemptEnding.NO_CHANGE else ()


def _decide_attempt_end(call: EndCalled, situation: Situation) -> Decision:
    """Decide the end of an attempt: charge it, settle its claim, and update its shared run."""
    state = situation.known
    if (booking := find_booking(call.profile, call.token, state)) is None:
        return Decision(decide_late_charge(call, state))
    if lost := charge_lost_review(call.profile, booking, situation.now):
        return Decision(lost) + _decide_attempt_end(call, situation.with_facts_applied(lost))
    item = booking.item
    if call.ending is AgentAttemptEnding.VANISHED and push_rules.has_announced_push(booking, state):
        call = replace(call, ending=AgentAttemptEnding.PUSH_FAILED)  # The work had passed.
    ended = build_attempt_ended(call, booking)
    if ended.pull and not call.pushed and _is_retest_attempt(booking, call.profile, state):
        ended = replace(ended, only_tested=True)
    claim_decision = _settle_claim(call, ended, booking, situation)
    if call.reply:
        claim_decision += replies.post_reply(item, call.profile, call.reply, state)
    if call.amended_proof:
        claim_decision += Decision((ProofAmended(item, call.amended_proof, call.lacks_work),))
    # Settling the claim and updating the shared run may both write the repair record of the pull request.
    if item in SHARED_RUN_MEMBERS.of(state):
        state = situation.with_facts_applied(claim_decision.facts).known
    membership_facts = tuple(shared_run_rules.decide_member_end(call, item, ended.pull, state, situation.now))
    test_facts = deliver_result(item, ended.pull, call.result, state) if ended.pull and call.result else ()
    push_facts = push_rules.decide_push_at_attempt_end(call, booking, situation.known)
    return claim_decision + Decision((*membership_facts, *test_facts, *push_facts))


def _is_retest_attempt(booking: AttemptBooking, profile: str, state: State) -> bool:
    """Return whether the attempt began only to run the tests again after a dependency had changed."""
    attempt = find_attempt(AGENT_RUNS.of(state).get(booking.item), profile, booking.token)
    return attempt is not None and attempt.repairs == (RepairReason.DEPENDENCY_CHANGED,)


def _settle_claim(call: EndCalled, ended: AttemptEnded, booking: AttemptBooking, situation: Situation) -> Decision:
    """End the attempt, and put its claim into review or release it."""
    state = situation.known
    item = booking.item
    claim = find_booking_claim(booking, state)
    if ended.pull is not None:
        facts: tuple[Fact, ...] = (ended,)
        if ended.only_tested:
            facts += repairs.uncount_postponed_repair(item, state)
        if call.broke_off and booking.is_repair:
            facts += repairs.keep_requests_open(ended.pull, state)
        push_facts = _decide_pull_delivered(ended.pull, item, claim, situation.with_facts_applied(facts).known)
        return Decision((*facts, *push_facts))
    if claim is None:
        return Decision((ended,))
    if ended.ending is AgentAttemptEnding.REPLIED and claim.pull:
        after_end = situation.with_facts_applied((ended,)).known
        return Decision((ended, *replies.settle_feedback(item, claim.pull, after_end, situation.now)))
    release_facts = (*repairs.uncount_postponed_repair(item, state), ClaimEnded(item, End.RELEASED, waits=True))
    release_facts += tuple(decide_to_keep_workflows(call, booking, claim, state))
    need = find_need_after_attempt(ended, booking, state, situation.now)
    return Decision((ended, *release_facts, *_doubt_failures(ended, state, situation.now))) + (
        _decide_question(call, need, claim.holder, item) if need else EMPTY_DECISION
    )


def _refund_outage_attempts(call: EndCalled, state: State) -> Iterator[Fact]:
    """Yield a fact for each earlier attempt that the call blames on an outage, and that can have ended by one."""
    for item, token in dict.fromkeys(call.given_back):
        attempt = find_attempt(AGENT_RUNS.of(state).get(item), call.profile, token)
        if attempt is not None and _may_have_ended_by_outage(attempt):
            yield AttemptGivenBack(item, call.profile, token)


def _may_have_ended_by_outage(attempt: AgentAttempt) -> bool:
    """Return whether an outage can have ended ``attempt``.

    An unfinished repair counts too, since it may have published a merge of its base branch despite the
    outage.
    """
    is_unfinished_repair = bool(attempt.repairs) and attempt.broke_off
    return attempt.ending in _POSSIBLE_OUTAGE_ENDINGS or is_unfinished_repair


def _decide_pull_delivered(pull: IssueId, item: IssueId, claim: Claim | None, state: State) -> Iterator[Fact]:
    """Yield the facts that finish and extend the claim, and record who made ``pull``, after a successful attempt.

    The claim goes into review only when ecos sees the pull request, which may take a while with polling.
    """
    if claim is not None:
        yield from repairs.finish_repair(WorkCalled(item, WorkCallVerb.DONE, claim.holder), state)
        yield ClaimRenewed(item, HOUR)
    yield from record_pull_maker(pull, state)


def decide_limits_change(call: LimitsCalled, state: State, now: Instant) -> tuple[Fact, ...]:
    """Return the fact that changes a profile's limits or its pause.

    There is no fact if an agent tries to raise or remove a limit, or to end a person's pause.
    """
    budget = build_budget(call.profile, state, now)
    raises_limit = any(value > budget.limits.get(name, value) for name, value in call.limits)
    ends_persons_pause = call.paused is False and budget.is_paused_by_person
    if call.by_agent and (raises_limit or ends_persons_pause or call.unset):
        return ()
    kept_limits = {name: value for name, value in budget.account.chosen if name not in call.unset}
    return (LimitsChosen(call.profile, tuple(sorted((kept_limits | dict(call.limits)).items())), call.paused),)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Yield the keys of the state that the decision about a runner's call must read."""
    if isinstance(inbound, TogetherCalled):
        yield make_item_key(inbound.item)
    if not isinstance(inbound, (StartCalled, BeatCalled, EndCalled)):
        return
    item = inbound.item
    if not isinstance(inbound, StartCalled):
        booking = find_booking(inbound.profile, inbound.token, state)
        item = booking.item if booking else item  # it may have been transferred
    run = AGENT_RUNS.of(state).get(item)
    pulls = (run.pull if run else None, None if isinstance(inbound, BeatCalled) else inbound.pull)
    yield from map(
        make_item_key, (PROFILES_PLACEHOLDER_ITEM, item, *find_closing_items(item, state), *filter(None, pulls))
    )
    if isinstance(inbound, StartCalled):
        # Each plan that contains the issue may be stopped, or run together.
        work = build_work_for_readers(state, None)
        yield from map(make_item_key, find_reachable(item, work.find_containing_items))
        if batch := BATCH_ISSUES.of(state).get(item):
            yield from map(make_item_key, select_deciding_runs(batch, state))
    if isinstance(inbound, EndCalled):
        yield from (make_item_key(earlier_item) for earlier_item, _ in inbound.given_back)
    if not isinstance(inbound, BeatCalled):
        member = SHARED_RUN_MEMBERS.of(state).get(item)
        shared_run_plan = inbound.joint if isinstance(inbound, StartCalled) else None
        for plan in filter(None, (shared_run_plan, member.plan if member else None)):
            yield from map(make_item_key, shared_run_rules.list_shared_run_items(plan, state))


NEEDS = DecisionNeeds(_list_read_keys)
