"""Decides who may take the repair of a pull request, and which of its causes ``done`` resolves.

A repair is a claim on the issue, which expires like any other. The issue is in review again once the repair's
causes are gone. The functions are pure.
"""

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, Duration, Instant, IssueId
from bot.features.agents.claims.barriers import BarrierChecker
from bot.features.agents.claims.facts import ClaimEnded, ClaimRenewed, ClaimStaged, End, ItemClaimed
from bot.features.agents.claims.inbounds import WorkCalled
from bot.features.agents.claims.messages import WorkRefusalReason
from bot.features.agents.claims.of_repairs.counting import build_count_facts, count_failed_repairs, count_new_repair
from bot.features.agents.claims.of_repairs.facts import RepairBegun, RepairNoted
from bot.record.kind import Fact
from bot.record.reverts import REVERT_PROFILE
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.attempts import are_in_one_chain, is_claimed_by_runner
from bot.state.feature_tables.claims import CLAIMS, TERMINAL_HOLDER, ClaimHolder, ClaimStage
from bot.state.feature_tables.repair_causes import (
    find_pull_to_repair,
    list_postponed_requests,
    list_repair_causes,
    list_repairable_failures,
)
from bot.state.feature_tables.repairs import (
    RepairReason,
    Request,
    get_repair_state,
    is_open_same_repo_pull,
    is_taken_by_person,
)
from bot.state.feature_tables.run_requests import find_script
from bot.state.model import State


def has_repair_priority(holder: ClaimHolder, item: IssueId, pull: IssueId, state: State) -> bool:
    """Return whether the repair of ``pull`` goes to ``holder`` before any other agent.

    The slots of runners are interchangeable in this, and so are a profile and its fallback.
    """
    claim = CLAIMS.of(state).get(item)
    if claim and is_claimed_by_runner(item, state):
        is_fallback = are_in_one_chain(claim.holder.agent, holder.agent, item, state)
        return is_fallback or claim.holder.is_same_agent_or_person(holder)
    return claim.holder.is_same(holder) if claim else get_repair_state(pull, state).maker == holder.agent


def may_take_repair(holder: ClaimHolder, item: IssueId, pull: IssueId, state: State, now: Instant) -> bool:
    """Return whether ``holder`` may take the repair of ``pull`` now.

    The agent with priority may take it at once. Others may once that agent is gone: it is paused, has lost
    its claim, or has been silent for the claim's duration since the repair became necessary. An agent whose
    bot account opened ``pull`` without a claim has an hour. Work from the terminal stays with the terminal,
    since it may be a person's. Nobody has priority at a person's pull request.
    """
    claim = CLAIMS.of(state).get(item)
    if item == pull:
        return claim is None or not claim.is_repairing
    repair = get_repair_state(pull, state)
    if is_taken_by_person(item, state) or (claim and claim.stage is not ClaimStage.IN_REVIEW):
        return False
    if repair.maker == TERMINAL_HOLDER.agent and holder != TERMINAL_HOLDER:
        return False
    if has_repair_priority(holder, item, pull, state):
        return True
    if repair.maker == REVERT_PROFILE and not find_script(item, state):
        return True  # A person has given the revert to agents, so its script does not come back.
    needed_since = min(cause.at for cause in list_repair_causes(pull, state))
    if claim:
        is_paused = BarrierChecker(claim.holder, state).capacity == 0
        return is_paused or now >= max(needed_since, claim.seen) + claim.lasting
    is_unclaimed_bot_pull = not repair.attempts and find_agent_by_bot_login(state.items[pull].author.login, state)
    return not is_unclaimed_bot_pull or now >= needed_since + HOUR


def begin_repair(
    call: WorkCalled, lasting: Duration, state: State, now: Instant
) -> tuple[Fact, ...] | WorkRefusalReason:
    """Return the facts of a claim for the repair of the call's pull request, or the reason for refusing it."""
    item = call.item
    pull = find_pull_to_repair(call.item, state)
    if pull is None or pull != call.pull:
        return WorkRefusalReason.NOT_READY
    if not may_take_repair(call.by, item, pull, state, now):
        return WorkRefusalReason.TAKEN
    count = count_failed_repairs(pull, state)
    claim = CLAIMS.of(state).get(item)
    repair = count_new_repair(count.repair, pull, state)
    postponed = list_postponed_requests(pull, item, state)
    postponed_keys = {request.key for request in postponed}
    handed_causes = tuple(cause.key for cause in list_repair_causes(pull, state) if cause.key not in postponed_keys)
    repair = replace(
        repair,
        maker=repair.maker if call.by == TERMINAL_HOLDER or item == pull else call.by.agent,
        requests=tuple(
            _set_expected_head(request, pull, state, now) for request in repair.requests if request.key in handed_causes
        )
        + tuple(postponed),
        handed=handed_causes,
    )
    ended = (ClaimEnded(item, End.REMOVED),) if claim and not claim.holder.is_same(call.by) else ()
    claimed = ItemClaimed(item, call.by, lasting)
    count_facts = build_count_facts(replace(count, repair=repair), pull, state)
    return *ended, claimed, RepairBegun(item, pull), *count_facts


def _set_expected_head(request: Request, pull: IssueId, state: State, now: Instant) -> Request:
    """Return ``request`` tied to the current head commit, unless it is tied to commits already.

    A push from now on then answers the request. The push of the previous repair does not, even if ecos learns
    of it later.
    """
    if request.heads:
        return request
    return replace(request, heads=(state.head_commits.get(pull, ""),), written=now)


def uncount_postponed_repair(item: IssueId, state: State) -> tuple[Fact, ...]:
    """Return the fact that takes the current repair out of the count, since it ends with a question or a blocker."""
    claim = CLAIMS.of(state).get(item)
    if not (claim and claim.is_repairing and claim.pull):
        return ()
    repair = get_repair_state(claim.pull, state)
    uncounted = replace(repair, attempts=repair.attempts - 1, excusable_after=None)
    return (RepairNoted(claim.pull, uncounted),) if repair.attempts else ()


def keep_requests_open(pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Return the fact that keeps open the reviews and commands with which a repair began that then broke off.

    Otherwise the push of that repair would count as answering them. Checks and conflicts need no such care:
    GitHub judges them again for the new commit.
    """
    repair = get_repair_state(pull, state)
    request_keys = {request.key for request in repair.requests if request.flaw is not RepairReason.CONFLICTS}
    unanswered = request_keys.intersection(repair.handed)
    if not unanswered:
        return ()
    requests = tuple(
        replace(request, heads=()) if request.key in unanswered else request for request in repair.requests
    )
    handed = tuple(key for key in repair.handed if key not in unanswered)
    unfinished = replace(repair, requests=requests, handed=handed, excusable_after=None)
    return (RepairNoted(pull, unfinished),)


def withdraw_push_requests(pull: IssueId, state: State) -> Fact:
    """Return the fact after which no runner may push to the person's ``pull``, until somebody asks again."""
    repair = get_repair_state(pull, state)
    requests = tuple(request for request in repair.requests if not request.allows_push)
    return RepairNoted(pull, replace(repair, requests=requests, handed=()))


def resolve_handed_causes(pull: IssueId, state: State) -> Fact:
    """Return the fact that resolves the causes with which the last repair of ``pull`` began."""
    repair = get_repair_state(pull, state)
    answered = (*repair.answered, *repair.handed)
    resolved = replace(
        repair,
        requests=tuple(request for request in repair.requests if request.key not in repair.handed),
        handed=(),
        answered=tuple(cause.key for cause in list_repairable_failures(pull, state) if cause.key in answered),
    )
    return RepairNoted(pull, resolved)


def finish_repair(call: WorkCalled, state: State) -> tuple[Fact, ...]:
    """Return the facts about repairs that follow from the holder's ``done``.

    A running repair goes back into review, and resolves only the causes that it began with. A pull request of
    the caller's own is recorded as that agent's work.
    """
    claim = CLAIMS.of(state).get(call.item)
    facts = list[Fact]()
    if claim and claim.is_repairing and claim.pull:
        back_in_review = ClaimStaged(call.item, ClaimStage.IN_REVIEW, claim.pull)
        facts += resolve_handed_causes(claim.pull, state), ClaimRenewed(call.item), back_in_review
    if call.pull and call.own_pull and is_open_same_repo_pull(call.pull, state):
        repair = get_repair_state(call.pull, state)
        if not repair.maker:
            facts.append(RepairNoted(call.pull, replace(repair, maker=call.by.agent)))
    return tuple(facts)
