"""Who gets a repair, and what ``done`` ends. Pure.

A repair is a claim of the issue, which expires like any other. It is in review again once its causes are gone.
"""

from bot.features.claims.barriers import Barriers
from bot.features.claims.facts import ClaimEnded, ClaimRenewed, ClaimStaged, End, ItemClaimed
from bot.features.claims.inbounds import WorkCalled
from bot.features.claims.messages import Reason
from bot.features.claims.repairs.counting import count_failures, count_new_repair, store_count
from bot.features.claims.repairs.facts import RepairBegun, RepairNoted
from bot.frozen import replace
from bot.record.kind import Fact
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.attempts import is_claimed_by_runner
from bot.state.feature_tables.claims import (
    CLAIMS,
    TERMINAL_HOLDER,
    ClaimStage,
    Holder,
    get_stored_marks,
)
from bot.state.feature_tables.repairs import (
    Flaw,
    Request,
    find_pull_to_repair,
    get_repair_state,
    is_open_same_repo_pull,
    list_repair_causes,
    list_repairable_failures,
)
from bot.state.model import State
from bot.vocabulary import HOUR, Duration, Instant, IssueId


def is_first(holder: Holder, item: IssueId, pull: IssueId, state: State) -> bool:
    """Whether the repair goes to ``holder`` before others. The slots of runners are interchangeable."""
    claim = CLAIMS.of(state).get(item)
    if claim and is_claimed_by_runner(item, state):
        return claim.holder.is_same_agent_or_person(holder)
    return (
        claim.holder.is_same(holder)
        if claim
        else get_repair_state(pull, state).maker == holder.agent
    )


def may_take(holder: Holder, item: IssueId, pull: IssueId, state: State, now: Instant) -> bool:
    """Others may once the first is gone: paused, without its claim, or silent for its time since the need arose.

    An agent whose bot account opened ``pull`` without a claim has an hour. The terminal's work may be a person's.
    """
    claim = CLAIMS.of(state).get(item)
    repair = get_repair_state(pull, state)
    if get_stored_marks(item, state).manual_assignees or (
        claim and (claim.stage is not ClaimStage.IN_REVIEW or not claim.holder.agent)
    ):
        return False
    if repair.maker == TERMINAL_HOLDER.agent and holder != TERMINAL_HOLDER:
        return False
    if is_first(holder, item, pull, state):
        return True
    since = min(cause.at for cause in list_repair_causes(pull, state))
    if claim:
        paused = Barriers(claim.holder, state).capacity == 0
        return paused or now >= max(since, claim.seen) + claim.lasting
    unclaimed = not repair.attempts and find_agent_by_bot_login(
        state.items[pull].author.login, state
    )
    return not unclaimed or now >= since + HOUR


def begun(
    call: WorkCalled, lasting: Duration, state: State, now: Instant
) -> tuple[Fact, ...] | Reason:
    """The facts of a claim for the repair of the call's pull request."""
    item = call.item
    pull = find_pull_to_repair(call.item, state)
    if pull is None or pull != call.pull:
        return Reason.NOT_READY
    if not may_take(call.by, item, pull, state, now):
        return Reason.TAKEN
    count = count_failures(pull, state)
    claim = CLAIMS.of(state).get(item)
    repair = count_new_repair(count.repair, pull, state)
    handed = tuple(cause.key for cause in list_repair_causes(pull, state))
    repair = replace(
        repair,
        maker=repair.maker if call.by == TERMINAL_HOLDER else call.by.agent,
        requests=tuple(_bound(r, pull, state, now) for r in repair.requests if r.key in handed),
        handed=handed,
    )
    ended = (ClaimEnded(item, End.REMOVED),) if claim and not claim.holder.is_same(call.by) else ()
    claimed = ItemClaimed(item, call.by, lasting)
    counted = store_count(replace(count, repair=repair), pull, state)
    return *ended, claimed, RepairBegun(item, pull), *counted


def _bound(request: Request, pull: IssueId, state: State, now: Instant) -> Request:
    """A push from now on answers it. That of the repair before does not, even if ecos learns of it later."""
    if request.heads:
        return request
    return replace(request, heads=(state.heads.get(pull, ""),), written=now)


def postponed(item: IssueId, state: State) -> tuple[Fact, ...]:
    """A repair that ends with a question or a blocker does not count as an attempt."""
    claim = CLAIMS.of(state).get(item)
    if not (claim and claim.is_repairing and claim.pull):
        return ()
    repair = get_repair_state(claim.pull, state)
    fewer = replace(repair, attempts=repair.attempts - 1, excusable_after=None)
    return (RepairNoted(claim.pull, fewer),) if repair.attempts else ()


def keep_requests_open(pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Keep the push of a repair that broke off from answering the reviews and commands that it began with.

    Checks and conflicts need no such care: GitHub judges them again for the new commit.
    """
    repair = get_repair_state(pull, state)
    asked = {request.key for request in repair.requests if request.flaw is not Flaw.CONFLICTS}
    unanswered = asked.intersection(repair.handed)
    if not unanswered:
        return ()
    requests = tuple(
        replace(request, heads=()) if request.key in unanswered else request
        for request in repair.requests
    )
    handed = tuple(key for key in repair.handed if key not in unanswered)
    unfinished = replace(repair, requests=requests, handed=handed, excusable_after=None)
    return (RepairNoted(pull, unfinished),)


def finished(call: WorkCalled, state: State) -> tuple[Fact, ...]:
    """What the holder's ``done`` adds. It answers only the causes that the repair began with."""
    claim = CLAIMS.of(state).get(call.item)
    facts = list[Fact]()
    if claim and claim.is_repairing and claim.pull:
        repair = get_repair_state(claim.pull, state)
        answered = (*repair.answered, *repair.handed)
        repair = replace(
            repair,
            requests=tuple(r for r in repair.requests if r.key not in repair.handed),
            handed=(),
            answered=tuple(
                c.key for c in list_repairable_failures(claim.pull, state) if c.key in answered
            ),
        )
        reviewed = ClaimStaged(call.item, ClaimStage.IN_REVIEW, claim.pull)
        facts += RepairNoted(claim.pull, repair), ClaimRenewed(call.item), reviewed
    if call.pull and call.own_pull and is_open_same_repo_pull(call.pull, state):
        repair = get_repair_state(call.pull, state)
        if not repair.maker:
            facts.append(RepairNoted(call.pull, replace(repair, maker=call.by.agent)))
    return tuple(facts)
