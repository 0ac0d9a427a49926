"""Decides the calls of runners. The claim, the limits and the attempt are one decision. Pure."""

from collections.abc import Iterator

from bot.features.claims.facts import ClaimEnded, ClaimRenewed, End
from bot.features.claims.hold_facts import QuestionAsked, QuestionPosted
from bot.features.claims.inbounds import Verb, WorkCalled
from bot.features.claims.messages import WorkRefused
from bot.features.claims.repairs import rules as repairs
from bot.features.claims.repairs.counting import count_failures
from bot.features.claims.repairs.facts import RepairNoted
from bot.features.claims.repairs.tracking import maker_of
from bot.features.claims.rules import act
from bot.features.claims.runs import joining
from bot.features.claims.runs.facts import (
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
    RunHeld,
    StartCalled,
    after,
    continued,
)
from bot.features.claims.runs.joint_facts import TogetherCalled
from bot.features.claims.runs.limits import budget_of, is_running
from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Reply
from bot.record.clients import INTERRUPTIONS, NOT_STARTED_ENDINGS, AttemptEnding
from bot.record.fact import Fact, OperatorAnswered
from bot.record.inbound import Inbound
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    PROFILES_PLACEHOLDER_ITEM,
    AgentAttempt,
    Booking,
    InterventionReason,
    ProfilePause,
    Run,
    find_attempt,
    find_booking,
    find_intervention_reason,
    pick_larger_cost,
)
from bot.state.feature_tables.claims import CLAIMS, Claim, Holder, find_closing_items
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS
from bot.state.feature_tables.repairs import (
    Flaw,
    get_repair_state,
    is_open_same_repo_pull,
    list_flaw_names,
    list_open_repair_requests,
)
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.vocabulary import HOUR, Duration, Index, Instant, IssueId

LONGEST_GAP = Duration(60_000)
"""Between two beats in the log."""
_FOR_PEOPLE = {
    AttemptEnding.WORKFLOW_FILES: InterventionReason.WORKFLOW_FILES,
    AttemptEnding.FOREIGN_COMMITS: InterventionReason.FOREIGN_COMMITS,
}
_MAY_BE_OUTAGES = (
    AttemptEnding.NO_CHANGE,
    AttemptEnding.CRASHED,
    AttemptEnding.SILENT,
    AttemptEnding.TESTS_FAILED,
)
"""How the attempt of an agent that could not work ends. The tests fail on the work of an earlier one."""


def called(inbound: Inbound, situation: Situation) -> Decision:
    """The answer has no message: the caller reads in the state what became of its call."""
    state = situation.known
    now = situation.now
    match inbound:
        case StartCalled():
            decision = started(inbound, state, now)
        case BeatCalled():
            decision = Decision(_reported(inbound, state, now))
        case EndCalled():
            decision = _ended(inbound, situation) + Decision(tuple(_give_back(inbound, state)))
        case BaseCalled(profile, runner, repo, failure):
            decision = Decision((BaseTried(profile, runner, repo, failure),))
        case LimitsCalled():
            decision = Decision(chosen(inbound, state, now))
        case _:
            return EMPTY_DECISION
    return decision + Decision((OperatorAnswered(()),))


def claim_of(booking: Booking, state: State) -> Claim | None:
    claim = CLAIMS.of(state).get(booking.item)
    return claim if claim and claim.token == booking.token else None


def gap(booking: Booking) -> Duration:
    return Duration(min(LONGEST_GAP, booking.lasting // 5))


def started(call: StartCalled, state: State, now: Instant) -> Decision:
    item = call.item
    profile = call.by.agent
    slot = call.by.instance
    budget = budget_of(profile, state, now, call.declared)
    turn = call.pull is not None
    busy = is_running(item, state) or any(b.slot == slot for b in budget.account.running)
    if busy or find_intervention_reason(item, state) or budget.obstacle(call.runner):
        return EMPTY_DECISION
    if budget.find_wait(call.runner, item, is_named=call.plan == item):
        return EMPTY_DECISION
    if call.joint and not joining.is_start_allowed(item, call.joint, call.basis, state):
        return EMPTY_DECISION
    shares_pull = not joining.opens_pull(item, call.joint, state)
    if budget.obstacle_at(item.repo, None if turn or shares_pull else call.closed):
        return EMPTY_DECISION
    claiming = WorkCalled(item, Verb.CLAIM, call.by, lasting=call.lasting, pull=call.pull)
    if isinstance(claimed := act(claiming, state, now), WorkRefused):
        return EMPTY_DECISION
    run = prepare_run(item, call.pull, state, now)
    if need := budget.need(run, turn=turn):
        return _asked(call, need, call.by, item)
    number = run.attempts[-1].number + 1 if run.attempts else 1
    why = tuple(list_flaw_names(call.pull, state)) if call.pull else ()
    attempt = AgentAttempt(
        number=number,
        profile=profile,
        slot=slot,
        slots=budget.limits["slots"],
        token=Index(0),
        began=now,
        repairs=why,
    )
    booking = Booking(
        item=item,
        token=Index(0),
        runner=call.runner,
        slot=slot,
        digest=call.digest,
        lasting=call.lasting,
        seen=now,
        turn=turn,
    )
    most_time, most_cost = budget.allowance(run)
    booking = replace(booking, most_time=most_time, most_cost=most_cost, declared=call.declared)
    booking = replace(booking, shares_pull=shares_pull)
    begun = AttemptBegun(item, attempt, booking, call.plan, call.skills)
    membership = () if turn else joining.begin_member(item, call.joint, call.basis, state)
    return Decision((*(_as_turn(fact, run, state) for fact in claimed), begun, *membership))


def prepare_run(item: IssueId, pull: IssueId | None, state: State, now: Instant) -> Run:
    """Return the run as an attempt finds it. Before a repair of ``pull``, those that succeeded leave its count."""
    run = continued(item, state, now)
    if pull is None:
        return run
    turns = min(run.used.turns, count_failures(pull, state).turns)
    return replace(run, used=replace(run.used, turns=turns))


def _as_turn(fact: Fact, run: Run, state: State) -> Fact:
    """Adapt the start of a repair to a runner. Its count follows that of turns, which an answer resets."""
    if not isinstance(fact, RepairNoted) or fact.repair is None:
        return fact
    # A request that outlasted the last repair stays unbound to a commit: ecos may yet learn of that repair's
    # push. The runner itself reports when it has answered.
    requests = tuple(list_open_repair_requests(fact.item, state))
    repair = replace(fact.repair, attempts=run.used.turns + 1, requests=requests)
    return replace(fact, repair=repair)


def _asked(
    call: StartCalled | EndCalled, need: InterventionReason, by: Holder, item: IssueId
) -> Decision:
    """Nothing if the call has no text for ``need``. Then the next start asks."""
    if call.question is None or call.need is not need or call.item != item:
        return EMPTY_DECISION
    facts = RunHeld(item, need), QuestionAsked(item, by, call.question)
    return Decision(facts, (Reply(item, (QuestionPosted(by, call.question),)),))


def reported(call: BeatCalled, booking: Booking, state: State, now: Instant) -> Booking:
    """``booking`` with the call's totals, which never shrink, and with what the limits allow now."""
    run = AGENT_RUNS.of(state).get(booking.item, Run(now))
    budget = budget_of(call.profile, state, now, booking.declared)
    most_time, most_cost = budget.allowance(run, booking)
    return replace(
        booking,
        digest=call.digest or booking.digest,
        seen=now,
        time=max(call.time, booking.time),
        cost=pick_larger_cost(call.cost, booking.cost),
        most_time=most_time,
        most_cost=most_cost,
        earlier_cost=booking.largest_allowance,
    )


def _reported(call: BeatCalled, state: State, now: Instant) -> tuple[Fact, ...]:
    booking = find_booking(call.profile, call.token, state)
    if booking is None or claim_of(booking, state) is None:
        return ()
    new = reported(call, booking, state, now)
    return ClaimRenewed(booking.item), AttemptReported(booking.item, call.profile, new)


def time_until_lost(booking: Booking, now: Instant) -> int:
    """The most time that the agent of a runner that was killed can have had."""
    if not booking.time:
        return 0
    time = booking.time + max(0, min(now - booking.seen, gap(booking)))
    return time if booking.most_time is None else max(booking.time, min(time, booking.most_time))


def charged(call: EndCalled, booking: Booking) -> AttemptEnded:
    time = max(call.time, booking.time)
    cost = pick_larger_cost(call.cost, booking.cost)
    refused = call.ending in (AttemptEnding.SIGN_IN, AttemptEnding.QUOTA)
    estimated = cost is None and time > 0 and not refused and booking.largest_allowance is not None
    cost = booking.largest_allowance if estimated else cost
    pull = call.pull if call.ending is AttemptEnding.PULL_REQUEST else None
    broke_off = call.broke_off and pull is not None
    return AttemptEnded(
        item=booking.item,
        profile=call.profile,
        token=call.token,
        ending=call.ending,
        time=time,
        cost=cost,
        estimated=estimated,
        pull=pull,
        broke_off=broke_off,
    )


def charged_late(call: EndCalled, state: State) -> tuple[Fact, ...]:
    """The cost of an attempt that has ended. It replaces an estimate, or a smaller report."""
    attempt = find_attempt(AGENT_RUNS.of(state).get(call.item), call.profile, call.token)
    if attempt is None or attempt.ending is None or call.cost is None:
        return ()
    if not attempt.estimated and pick_larger_cost(call.cost, attempt.cost) == attempt.cost:
        return ()
    return (AttemptCharged(call.item, call.profile, call.token, call.cost),)


def need_after(
    ended: AttemptEnded, booking: Booking, state: State, now: Instant
) -> InterventionReason | None:
    run = AGENT_RUNS.of(state).get(ended.item)
    if run is None or claim_of(booking, state) is None:
        return None
    if ended.ending in (AttemptEnding.PULL_REQUEST, *NOT_STARTED_ENDINGS, *INTERRUPTIONS):
        return None
    budget = budget_of(ended.profile, state, now, booking.declared)
    run = after(run, ended, booking.turn, now)
    return _FOR_PEOPLE.get(ended.ending) or budget.need(run, turn=booking.turn)


def _ended(call: EndCalled, situation: Situation) -> Decision:
    state = situation.known
    if (booking := find_booking(call.profile, call.token, state)) is None:
        return Decision(charged_late(call, state))
    item = booking.item
    ended = charged(call, booking)
    if ended.pull and not call.delivery and _is_for_tests(booking, call.profile, state):
        ended = replace(ended, only_tested=True)
    settled = _settle_claim(call, ended, booking, situation)
    # Settling the claim and updating the joint run may both write the repair record of the pull request.
    if item in JOINT_RUN_MEMBERS.of(state):
        state = situation.with_facts_applied(settled.facts).known
    membership = tuple(joining.end_member(call, item, ended.pull, state, situation.now))
    return settled + Decision(membership)


def _is_for_tests(booking: Booking, profile: str, state: State) -> bool:
    """Whether the attempt began only because a dependency had changed."""
    attempt = find_attempt(AGENT_RUNS.of(state).get(booking.item), profile, booking.token)
    return attempt is not None and attempt.repairs == (Flaw.DEPENDENCY_CHANGED,)


def _settle_claim(
    call: EndCalled, ended: AttemptEnded, booking: Booking, situation: Situation
) -> Decision:
    """End the attempt, and put its claim into review or release it."""
    state = situation.known
    item = booking.item
    claim = claim_of(booking, state)
    if ended.pull is not None:
        facts: tuple[Fact, ...] = (ended,)
        if ended.only_tested:
            facts += repairs.postponed(item, state)
        if call.broke_off and booking.turn:
            facts += repairs.keep_requests_open(ended.pull, state)
        delivered = _delivered(ended.pull, item, claim, situation.with_facts_applied(facts).known)
        return Decision((*facts, *delivered))
    if claim is None:
        return Decision((ended,))
    released = *repairs.postponed(item, state), ClaimEnded(item, End.RELEASED, waits=True)
    need = need_after(ended, booking, state, situation.now)
    return Decision((ended, *released)) + (
        _asked(call, need, claim.holder, item) if need else EMPTY_DECISION
    )


def _give_back(call: EndCalled, state: State) -> Iterator[Fact]:
    for item, token in dict.fromkeys(call.given_back):
        attempt = find_attempt(AGENT_RUNS.of(state).get(item), call.profile, token)
        if attempt is not None and _may_be_outage(attempt):
            yield AttemptGivenBack(item, call.profile, token)


def _may_be_outage(attempt: AgentAttempt) -> bool:
    """Whether an outage can have ended ``attempt``. A repair may still have published a merge of its base."""
    is_unfinished_repair = bool(attempt.repairs) and attempt.broke_off
    return attempt.ending in _MAY_BE_OUTAGES or is_unfinished_repair


def _delivered(pull: IssueId, item: IssueId, claim: Claim | None, state: State) -> Iterator[Fact]:
    """The claim goes into review when ecos sees the pull request, which may take a while with polling."""
    if claim is not None:
        yield from repairs.finished(WorkCalled(item, Verb.DONE, claim.holder), state)
        yield ClaimRenewed(item, HOUR)
    repair = get_repair_state(pull, state)
    if (
        is_open_same_repo_pull(pull, state)
        and not repair.maker
        and (maker := maker_of(pull, state))
    ):
        yield RepairNoted(pull, replace(repair, maker=maker))


def chosen(call: LimitsCalled, state: State, now: Instant) -> tuple[Fact, ...]:
    """Nothing if an agent would lift a limit or a person's pause."""
    budget = budget_of(call.profile, state, now)
    raises = any(value > budget.limits.get(name, value) for name, value in call.limits)
    resumes = call.paused is False and budget.pause == ProfilePause()
    if call.by_agent and (raises or resumes or call.unset):
        return ()
    kept = {name: value for name, value in budget.account.chosen if name not in call.unset}
    return (
        LimitsChosen(call.profile, tuple(sorted((kept | dict(call.limits)).items())), call.paused),
    )


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, TogetherCalled):
        yield make_item_key(inbound.item)
    if not isinstance(inbound, (StartCalled, BeatCalled, EndCalled)):
        return
    item = inbound.item
    if not isinstance(inbound, StartCalled):
        booking = find_booking(inbound.profile, inbound.token, state)
        item = booking.item if booking else item  # it may have been transferred
    run = AGENT_RUNS.of(state).get(item)
    pulls = (run and run.pull, None if isinstance(inbound, BeatCalled) else inbound.pull)
    yield from map(
        make_item_key,
        (PROFILES_PLACEHOLDER_ITEM, item, *find_closing_items(item, state), *filter(None, pulls)),
    )
    if isinstance(inbound, EndCalled):
        yield from (make_item_key(earlier) for earlier, _ in inbound.given_back)
    if not isinstance(inbound, BeatCalled):
        member = JOINT_RUN_MEMBERS.of(state).get(item)
        joint = inbound.joint if isinstance(inbound, StartCalled) else None
        for plan in filter(None, (joint, member and member.plan)):
            yield from map(make_item_key, joining.list_run_items(plan, state))


NEEDS = DecisionNeeds(_keys)
